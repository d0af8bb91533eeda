// Copyright The lease-coordinator Authors.
//
// Licensed under the Apache License, Version 2.0 (the "License");
// you may not use this file except in compliance with the License.
// You may obtain a copy of the License at
//
//     http://www.apache.org/licenses/LICENSE-2.0
//
// Unless required by applicable law or agreed to in writing, software
// distributed under the License is distributed on an "AS IS" BASIS,
// WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
// See the License for the specific language governing permissions and
// limitations under the License.

package e2e

import (
	"bytes"
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/cli/fencingpolicy"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// fencedApp is an application whose writes kube-apiserver checks, with two Pods of which either may lead.
type fencedApp struct {
	*arena
	a, b inPod
}

// fencedApp makes the Pods, the Lease and the application's rights.
func (a *arena) fencedApp(t *testing.T, lease string) *fencedApp {
	t.Helper()
	a.lease = a.ns + "/" + lease
	a.must(a.cluster.Client().Create(a.ctx, &corev1.ServiceAccount{Namespace: a.ns, Name: "app"}))
	mayRegister(t, a.ctx, a.cluster, a.ns, "system:serviceaccount:"+a.ns+":app",
		rbacv1.PolicyRule{APIGroups: []string{coordinationv1.GroupName}, Resources: []string{"leases"}, Verbs: []string{"*"}},
		rbacv1.PolicyRule{APIGroups: []string{""}, Resources: []string{"configmaps", "secrets", "replicationcontrollers", "replicationcontrollers/status"}, Verbs: []string{"*"}})
	return &fencedApp{arena: a, a: startPod(t, a.node, a.ns, "a", "app"), b: startPod(t, a.node, a.ns, "b", "app")}
}

// fence applies what coordinator fencing-policy prints, until the test ends.
func (a *arena) fence(args ...string) {
	a.Helper()
	binary, err := framework.BuildCoordinator(a.ctx)
	a.must(err)
	printed, err := exec.CommandContext(a.ctx, binary, append([]string{
		"fencing-policy", "--lease=" + a.lease, "--service-account=" + a.ns + "/app", "--namespaces=" + a.ns,
	}, args...)...).Output()
	a.must(err)
	var objects []*unstructured.Unstructured
	decoder := yaml.NewYAMLOrJSONDecoder(bytes.NewReader(printed), 4096)
	for {
		var o unstructured.Unstructured
		if err := decoder.Decode(&o.Object); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			a.Fatalf("%v in:\n%s", err, printed)
		}
		objects = append(objects, &o)
	}
	a.must(a.cluster.Apply(a.ctx, objects...))
	a.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(a.ctx), moments)
		defer cancel()
		for _, o := range objects {
			// Without the last binding for Leases, kube-apiserver would go by old ones in the tests to come.
			if o.GetName() != "fencing-leases" {
				_ = a.cluster.Client().Delete(ctx, o)
			}
		}
	})
}

// fencedBy reports whether the error is the "no" of that policy of coordinator fencing-policy. It is not while kube-apiserver
// refuses everything in the policy's name, since it has yet to list the Leases that the policy goes by.
func (a *arena) fencedBy(err error, policy string) bool {
	return err != nil && regexp.MustCompile("'"+policy+"."+strings.ReplaceAll(a.lease, "/", ".")+`(\.\w{8})?' with binding`).MatchString(err.Error()) &&
		!strings.Contains(err.Error(), "not yet synced to use for admission")
}

// refused fails unless one of the policies has refused a request. If several do, kube-apiserver names any of them.
func (a *arena) refused(what string, err error, policies ...string) {
	a.Helper()
	if !apierrors.IsForbidden(err) || !slices.ContainsFunc(policies, func(policy string) bool { return a.fencedBy(err, policy) }) {
		a.Errorf("%s: %v, want a refusal by %s", what, err, policies)
	}
}

// allowed fails if a request was refused.
func (a *arena) allowed(what string, err error) {
	a.Helper()
	if err != nil {
		a.Errorf("%s: %v", what, err)
	}
}

// hold writes the Lease as a holder in that Pod does when it takes up, and returns the fencing token.
func (a *arena) hold(p inPod) string {
	a.Helper()
	lease := a.get()
	now := time.Now()
	lease.Spec.HolderIdentity = &p.Name
	lease.Spec.AcquireTime, lease.Spec.RenewTime = new(metav1.NewMicroTime(now.Add(-time.Second))), new(metav1.NewMicroTime(now))
	lease.Annotations = map[string]string{v1alpha1.FencingTokenAnnotation: lease.ResourceVersion, v1alpha1.HolderPodAnnotation: p.said(p.Name)}
	a.must(a.cluster.Client().Update(a.ctx, lease))
	return lease.Annotations[v1alpha1.FencingTokenAnnotation]
}

// configMap is what the application writes, with a fencing token unless that is "".
func configMap(namespace, name, token string) *corev1.ConfigMap {
	o := &corev1.ConfigMap{Namespace: namespace, Name: name}
	if token != "" {
		o.Annotations = map[string]string{v1alpha1.FencingTokenAnnotation: token}
	}
	return o
}

// secret is the same in another kind.
func secret(namespace, name, token string) *corev1.Secret {
	return &corev1.Secret{ObjectMeta: configMap(namespace, name, token).ObjectMeta}
}

// A former leader's writes are refused by the present one's Lease, and by the objects that it has written.
func TestFencingPolicy(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]func(*testing.T){
		"tokens": testFencingTokens, "concurrent writes": testFencingMarks, "pods": testFencingPods, "in Python": testFencingPython, "in Go": testFencingOperator,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t)
		})
	}
}

func testFencingTokens(t *testing.T) {
	app := newArena(t, framework.GateOff).fencedApp(t, "l")
	admin, ctx := app.cluster.Client(), app.ctx
	lease := heldLease(app.ns, "l")
	lease.Annotations = map[string]string{v1alpha1.FencingTokenAnnotation: "9"}
	app.must(admin.Create(ctx, lease))
	app.fence("--by=token", "--resources=configmaps")
	app.eventually("fencing-tokens is enforced", func() bool {
		return app.fencedBy(app.a.Create(ctx, configMap(app.ns, "probe", "8"), client.DryRunAll), "fencing-tokens")
	})
	app.must(app.a.Create(ctx, configMap(app.ns, "left", "9")))
	app.must(app.a.Create(ctx, configMap(app.ns, "taken", "9")))
	app.eventually("fencing-marks is enforced", func() bool {
		return app.fencedBy(admin.Patch(ctx, configMap(app.ns, "left", ""), annotate(t, v1alpha1.FencingTokenAnnotation, "8"), client.DryRunAll), "fencing-marks")
	})
	app.refused("without a token", app.a.Create(ctx, configMap(app.ns, "x", "")), "fencing-tokens")
	app.allowed("somebody else's, without a token", admin.Create(ctx, configMap(app.ns, "others", "")))

	// The successor's has more digits, so as a text it is lower.
	token := app.hold(app.b)
	app.eventually("the former leader creates nothing", func() bool {
		return app.fencedBy(app.a.Create(ctx, configMap(app.ns, "x", "9"), client.DryRunAll), "fencing-tokens")
	})
	app.must(app.b.Update(ctx, configMap(app.ns, "taken", token)))
	app.refused("what the successor has not written yet", app.a.Update(ctx, configMap(app.ns, "left", "9")), "fencing-tokens")
	app.refused("what the successor has written", app.a.Update(ctx, configMap(app.ns, "taken", "9")), "fencing-marks", "fencing-tokens")
	app.refused("applied", app.a.Apply(ctx, client.ApplyConfigurationFromUnstructured(&unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{
			"namespace": app.ns, "name": "taken", "annotations": map[string]any{v1alpha1.FencingTokenAnnotation: "9"},
		},
	}}), client.FieldOwner("app"), client.ForceOwnership), "fencing-marks", "fencing-tokens")
	for what, value := range map[string]any{"lowered": "9", "removed": nil, "made no number": token + "x"} {
		app.refused(what+" by an administrator", admin.Patch(ctx, configMap(app.ns, "taken", ""), annotate(t, v1alpha1.FencingTokenAnnotation, value)), "fencing-marks")
	}
	data := merge(t, map[string]any{"data": map[string]any{"k": "v"}})
	app.allowed("carried along by an administrator", admin.Patch(ctx, configMap(app.ns, "left", ""), data))
	app.refused("a former leader's patch without a token", app.a.Patch(ctx, configMap(app.ns, "taken", ""), data), "fencing-tokens")
	app.refused("a former leader's deletion", app.a.Delete(ctx, configMap(app.ns, "left", "")), "fencing-tokens")
	app.allowed("the leader's patch without a token", app.b.Patch(ctx, configMap(app.ns, "taken", ""), data))
	app.allowed("the leader's deletion", app.b.Delete(ctx, configMap(app.ns, "left", "")))
	outside := clientOf(t, withToken(t, app.node, app.ns, "app", authenticationv1.TokenRequestSpec{}))
	app.allowed("a write from outside a Pod", outside.Patch(ctx, configMap(app.ns, "taken", ""), annotate(t, fencingpolicy.WriteAnnotation, token+"-1")))
}

// testFencingMarks has many write one object at once: whatever order the API server puts them in, no token is followed by a lower one.
func testFencingMarks(t *testing.T) {
	app := newArena(t, framework.GateOff).fencedApp(t, "l")
	admin := app.cluster.Client()
	app.must(admin.Create(app.ctx, heldLease(app.ns, "l")))
	app.must(admin.Create(app.ctx, configMap(app.ns, "c", "1")))
	app.fence("--by=token", "--resources=configmaps")
	app.eventually("the policies are enforced", func() bool {
		return app.fencedBy(admin.Patch(app.ctx, configMap(app.ns, "c", ""), annotate(t, v1alpha1.FencingTokenAnnotation, nil), client.DryRunAll), "fencing-marks")
	})
	type write struct{ version, token uint64 }
	var mu sync.Mutex
	var writes []write
	var refused int
	var writers sync.WaitGroup
	for range 8 {
		writers.Go(func() {
			for i := range uint64(25) {
				token := 1 + i*4 + rand.Uint64N(40)
				o := configMap(app.ns, "c", "")
				err := admin.Patch(app.ctx, o, annotate(t, v1alpha1.FencingTokenAnnotation, strconv.FormatUint(token, 10)))
				mu.Lock()
				switch {
				case err == nil:
					version, _ := strconv.ParseUint(o.ResourceVersion, 10, 64)
					writes = append(writes, write{version, token})
				case app.fencedBy(err, "fencing-marks"):
					refused++
				default:
					app.Errorf("token %d: %v", token, err)
				}
				mu.Unlock()
			}
		})
	}
	writers.Wait()
	slices.SortFunc(writes, func(a, b write) int { return int(a.version) - int(b.version) })
	if !slices.IsSortedFunc(writes, func(a, b write) int { return int(a.token) - int(b.token) }) {
		t.Errorf("a token was lowered: %v", writes)
	}
	if refused == 0 || len(writes) < 2 {
		t.Errorf("%d writes, and %d refused: nothing was tried", len(writes), refused)
	}
}

func testFencingPods(t *testing.T) {
	app := newArena(t, framework.GateOff).fencedApp(t, "l")
	admin, ctx := app.cluster.Client(), app.ctx
	nowhere := clientOf(t, withToken(t, app.node, app.ns, "app", authenticationv1.TokenRequestSpec{}))
	app.must(admin.Create(ctx, heldLease(app.ns, "l")))
	app.hold(app.a)
	app.fence("--resources=configmaps,replicationcontrollers")
	controller := func(name string) *corev1.ReplicationController {
		return &corev1.ReplicationController{
			Namespace: app.ns, Name: name,
			Spec: corev1.ReplicationControllerSpec{Replicas: new(int32(0)), Selector: map[string]string{"a": "b"}, Template: &corev1.PodTemplateSpec{
				Labels: map[string]string{"a": "b"},
				Spec:   corev1.PodSpec{Containers: []corev1.Container{{Name: "app", Image: "app"}}},
			}},
		}
	}
	// What a Pod may do to objects while another one leads, or while it does itself.
	requests := func(c client.Client, check func(what string, err error)) {
		app.Helper()
		o := controller("kept")
		label := merge(t, map[string]any{"metadata": map[string]any{"labels": map[string]any{"by": "x"}}})
		check("create", c.Create(ctx, controller("new"), client.DryRunAll))
		check("patch", c.Patch(ctx, o.DeepCopy(), label))
		check("patch the status", c.Status().Patch(ctx, o.DeepCopy(), merge(t, map[string]any{"status": map[string]any{"replicas": rand.IntN(1000)}})))
		check("delete", c.Delete(ctx, o.DeepCopy(), client.DryRunAll))
		check("delete all", c.DeleteAllOf(ctx, &corev1.ReplicationController{}, client.InNamespace(app.ns), client.DryRunAll))
	}
	refused := func(what string, err error) { app.Helper(); app.refused(what, err, "fencing-pods") }
	app.must(admin.Create(ctx, controller("kept")))
	for _, leader := range []inPod{app.a, app.b} {
		other := app.a
		if leader.Name == "a" {
			other = app.b
		}
		app.hold(leader)
		app.eventually("only the leader writes", func() bool {
			// Deletions have a binding of their own, which may take effect later.
			return app.fencedBy(other.Delete(ctx, controller("kept"), client.DryRunAll), "fencing-pods") &&
				app.fencedBy(other.Create(ctx, controller("probe"), client.DryRunAll), "fencing-pods") && leader.Create(ctx, controller("probe"), client.DryRunAll) == nil
		})
		requests(leader.Client, app.allowed)
		requests(other.Client, refused)
		requests(nowhere, refused)
		requests(admin, app.allowed)
	}

	// Without the Lease nobody knows who leads.
	app.must(admin.Delete(ctx, app.get()))
	app.eventually("nobody creates anything", func() bool {
		return app.fencedBy(admin.Create(ctx, controller("probe"), client.DryRunAll), "fencing-pods")
	})
	newExaminee(app.arena, framework.AdminUser).examine("--watch=0").
		has("fencing", "fencing-lease-missing", checks.Error, "Lease "+app.lease, "fencing-pods."+app.ns+".l")
	app.allowed("a namespace is emptied", admin.DeleteAllOf(ctx, &corev1.ReplicationController{}, client.InNamespace(app.ns)))
}

// testFencingPython has a program that knows of no fencing go on where it was stopped, when another Pod leads.
func testFencingPython(t *testing.T) {
	a := newArena(t, framework.GateOff)
	app := a.fencedApp(t, "example-sidecar")
	a.must(a.cluster.AllowWorkersAs(a.ctx, "config/samples/sidecar", a.ns))
	sidecars, programs := map[string]*framework.Sidecar{}, map[string]*framework.Candidate{}
	for _, p := range []inPod{app.a, app.b} {
		s, err := a.node.StartSidecar(a.ctx, framework.ProgramOptions{
			Namespace: a.ns, Lease: "example-sidecar", Name: p.Name, Args: append([]string{"--lead-on-request"}, shortDurations...),
			Env: []string{"POD_UID=" + string(p.UID), "POD_NAMESPACE=" + a.ns},
		})
		a.must(err)
		a.endWithTest(s.Candidate)
		account := t.TempDir()
		a.must(os.WriteFile(filepath.Join(account, "token"), []byte(p.config.BearerToken), 0o600))
		a.must(os.WriteFile(filepath.Join(account, "ca.crt"), p.config.CAData, 0o600))
		server, err := url.Parse(p.config.Host)
		a.must(err)
		sidecars[p.Name] = s
		programs[p.Name] = a.beside(s, []string{
			"SERVICE_ACCOUNT=" + account, "POD_NAMESPACE=" + a.ns, "PYTHONDONTWRITEBYTECODE=1",
			"KUBERNETES_SERVICE_HOST=" + server.Hostname(), "KUBERNETES_SERVICE_PORT=" + server.Port(),
		}, "python3", example(a, "python/sweep.py"), "--sidecar="+s.Address, "--silence=600")
	}
	expired := func(name string) *corev1.ConfigMap {
		o := configMap(a.ns, name, "")
		o.Labels = map[string]string{"example.com/expires": "1"}
		return o
	}
	gone := func(name string) func() bool {
		return func() bool {
			return apierrors.IsNotFound(a.cluster.Client().Get(a.ctx, types.NamespacedName{Namespace: a.ns, Name: name}, &corev1.ConfigMap{}))
		}
	}
	var former, leader string
	a.eventually("one sweeps", func() bool {
		for name, p := range programs {
			if len(p.LogLines("sweeping")) > 0 {
				former = name
			}
		}
		return former != ""
	})
	leader = map[string]string{"a": "b", "b": "a"}[former]
	a.fence("--resources=configmaps")
	a.must(a.cluster.Client().Create(a.ctx, expired("first")))
	a.eventually("the leader deletes", gone("first"))

	// The whole Pod stops, and another leads. It is busy when only the program of the former leader goes on.
	a.must(programs[former].Freeze(a.ctx))
	a.must(sidecars[former].Freeze(a.ctx))
	a.eventually("the other one sweeps", func() bool { return len(programs[leader].LogLines("sweeping")) > 0 })
	a.must(programs[leader].Freeze(a.ctx))
	a.must(a.cluster.Client().Create(a.ctx, expired("second")))
	a.must(programs[former].Thaw())
	a.eventually("the late request is refused", func() bool {
		return len(programs[former].LogLines("fencing-pods", "which this does not come from")) > 0
	})
	if gone("second")() {
		t.Error("a former leader has deleted something")
	}
	a.must(programs[leader].Thaw())
	a.eventually("the leader deletes", gone("second"))
}

// testFencingOperator has a controller hand over that kube-apiserver knows by Pods and by tokens: the one that leads can work.
func testFencingOperator(t *testing.T) {
	o := &operators{arena: newArena(t, framework.GateOff), perTerm: true, args: []string{"--per-term-manager", "--interval=50ms"}}
	app := o.fencedApp(t, "example-operator")
	o.followStamps()
	inside := func(p inPod) func(*framework.OperatorOptions) {
		return func(options *framework.OperatorOptions) {
			config := clientcmdapi.NewConfig()
			config.Clusters["c"] = &clientcmdapi.Cluster{Server: p.config.Host, CertificateAuthorityData: p.config.CAData}
			config.AuthInfos["app"] = &clientcmdapi.AuthInfo{Token: p.config.BearerToken}
			config.Contexts["c"] = &clientcmdapi.Context{Cluster: "c", AuthInfo: "app"}
			config.CurrentContext = "c"
			file := filepath.Join(t.TempDir(), "kubeconfig")
			o.must(clientcmd.WriteToFile(*config, file))
			options.Args = append(slices.Clone(options.Args), "--kubeconfig="+file)
			options.Env = []string{"POD_NAME=" + p.Name, "POD_UID=" + string(p.UID), "POD_NAMESPACE=" + o.ns}
		}
	}
	first := o.start("a", "1.0.0", inside(app.a))
	o.waitStamp("a")
	o.fence("--by=pod,token", "--resources=configmaps")
	o.eventually("the policies are enforced", func() bool {
		return o.fencedBy(app.b.Create(o.ctx, configMap(o.ns, "probe", strings.Repeat("9", 20)), client.DryRunAll), "fencing-pods")
	})
	second := o.start("b", "1.0.0", inside(app.b))
	o.waitStamp("a")
	// It ends when it finds that it has outlived its claim.
	first.SetRestart(false)
	o.must(first.Freeze(o.ctx))
	o.waitStamp("b")
	o.must(first.Thaw())
	o.waitStamp("b")
	terms := o.terms()
	if len(terms) != 2 || terms[0].by != "a" || terms[1].by != "b" || terms[1].token <= terms[0].token {
		t.Errorf("stamps %+v", terms)
	}
	t.Logf("refused before kube-apiserver knew who leads: %d writes", len(second.LogLines("fencing-")))
}
