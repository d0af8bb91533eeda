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
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	configv1alpha1 "github.com/lease-coordinator/coordinator/api/config/v1alpha1"
	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/cli"
	"github.com/lease-coordinator/coordinator/internal/cli/cliruntime"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// A cluster has the chart, and its coordinator the chart's own roles. Tenants have what Kubernetes aggregates into view and admin.
func TestLeasePolicy(t *testing.T) {
	t.Parallel()
	cluster := framework.New(t, framework.Options{NoLeaseCandidateAPI: true, NoAudit: true})
	var manifests string
	t.Run("policies are printed before anything is installed", func(t *testing.T) { manifests = printsPolicies(newArenaOn(t, cluster)) })

	newHelm(t, cluster).do("install", committedChart, "--create-namespace", "--set=pods.enabled=true")
	c, err := cluster.Nodes[0].StartCoordinator(t.Context(), framework.CoordinatorOptions{Args: []string{"--watch-pods", "--lease-strategy=pinned=Sticky"}})
	if err != nil {
		t.Fatal(err)
	}
	waitActive(t, t.Context(), c)
	t.Run("what was printed is accepted", func(t *testing.T) {
		a := newArenaOn(t, cluster)
		objects, err := framework.ReadObjects(strings.NewReader(manifests))
		a.must(err)
		for _, o := range objects {
			o.SetNamespace(a.ns)
			a.must(cluster.Client().Create(a.ctx, o, client.DryRunAll, client.FieldValidation("Strict")))
		}
	})
	for name, story := range map[string]func(*arena){
		"validation": policyValidation, "status": policyStatus, "tenants": policyTenants, "adopt --all": adoptsAll, "registered candidates": policyOfCandidates,
		"a StatefulSet gets the label": policyInARollout,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			story(newArenaOn(t, cluster))
		})
	}
}

// policy returns a LeasePolicy of the arena's namespace. spec is YAML, without its braces.
func (a *arena) policy(name, spec string) *unstructured.Unstructured {
	a.Helper()
	object := &unstructured.Unstructured{}
	a.must(yaml.Unmarshal([]byte("spec: {"+spec+"}"), &object.Object))
	object.SetGroupVersionKind(v1alpha1.SchemeGroupVersion.WithKind("LeasePolicy"))
	object.SetNamespace(a.ns)
	object.SetName(name)
	return object
}

// waitPolicy waits until the policy's condition Ready has the reason, and a message with that text. It must be false unless the reason
// is Coordinated.
func (a *arena) waitPolicy(name, reason, text string) v1alpha1.LeasePolicyStatus {
	a.Helper()
	return a.waitReadiness(name, reason == v1alpha1.PolicyCoordinated, reason, text)
}

func (a *arena) waitReadiness(name string, isReady bool, reason, text string) v1alpha1.LeasePolicyStatus {
	a.Helper()
	var policy v1alpha1.LeasePolicy
	ctx, cancel := context.WithTimeout(a.ctx, patience)
	defer cancel()
	if err := framework.WaitFor(ctx, name+" to be "+reason, func(ctx context.Context) (bool, error) {
		object := a.policy(name, "")
		if err := a.cluster.Client().Get(ctx, client.ObjectKeyFromObject(object), object); err != nil {
			return false, err
		}
		policy = v1alpha1.LeasePolicy{}
		err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, &policy)
		ready := meta.FindStatusCondition(policy.Status.Conditions, v1alpha1.LeasePolicyReady)
		return ready != nil && ready.ObservedGeneration == policy.Generation && ready.Reason == reason && strings.Contains(ready.Message, text) &&
			(ready.Status == metav1.ConditionTrue) == isReady, err
	}); err != nil {
		a.Fatalf("%v, with %q: %+v", err, text, policy.Status)
	}
	return policy.Status
}

// heldLease creates a Lease as a plain elector would have renewed it. It lasts as long as the test.
func (a *arena) heldLease(name, holder string) *coordinationv1.Lease {
	a.Helper()
	now := time.Now()
	// If both stamps were whole milliseconds, the Lease would be taken for the Java client's.
	renewed := now.Add(time.Millisecond + time.Microsecond)
	l := &coordinationv1.Lease{Namespace: a.ns, Name: name, Spec: coordinationv1.LeaseSpec{
		HolderIdentity: &holder, LeaseDurationSeconds: new(int32(600)),
		AcquireTime: &metav1.MicroTime{Time: now}, RenewTime: &metav1.MicroTime{Time: renewed},
	}}
	a.must(a.cluster.Client().Create(a.ctx, l))
	return l
}

func (a *arena) patch(object client.Object, patch string) {
	a.Helper()
	a.must(a.cluster.Client().Patch(a.ctx, object, client.RawPatch(types.MergePatchType, []byte(patch))))
}

func (a *arena) renew(l *coordinationv1.Lease) {
	a.Helper()
	a.patch(l, fmt.Sprintf(`{"spec": {"renewTime": %q}}`, time.Now().UTC().Format(metav1.RFC3339Micro)))
}

func (a *arena) releaseAsClientGo(l *coordinationv1.Lease) {
	a.Helper()
	a.patch(l, fmt.Sprintf(`{"spec": {"holderIdentity": "", "leaseDurationSeconds": 1, "acquireTime": %[1]q, "renewTime": %[1]q}}`, time.Now().UTC().Format(metav1.RFC3339Micro)))
}

// deployed creates a Deployment with a ReplicaSet and the running Pods NAME-r1-a and NAME-r1-b.
func (a *arena) deployed(name string) {
	a.Helper()
	set := a.createDeployment(name)
	for _, suffix := range []string{"-a", "-b"} {
		a.must(a.cluster.ReportStarted(a.ctx, newPodOf(set, suffix)))
	}
}

// newPodOf returns a Pod of the ReplicaSet, which is not created yet.
func newPodOf(set *appsv1.ReplicaSet, suffix string) *corev1.Pod {
	pod := framework.NewPod(set.Namespace, set.Name+suffix, "1.2.3")
	pod.Labels = set.Spec.Template.Labels
	pod.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(set, appsv1.SchemeGroupVersion.WithKind("ReplicaSet"))}
	return pod
}

// createDeployment creates a Deployment without Pods, and returns its ReplicaSet.
func (a *arena) createDeployment(name string) *appsv1.ReplicaSet {
	a.Helper()
	template := framework.NewPod(a.ns, "", "1.2.3").Spec
	template.NodeName = ""
	all, revision := map[string]string{"app": name}, map[string]string{"app": name, appsv1.DefaultDeploymentUniqueLabelKey: "r1"}
	deployment := &appsv1.Deployment{Namespace: a.ns, Name: name, Spec: appsv1.DeploymentSpec{
		Selector: &metav1.LabelSelector{MatchLabels: all}, Template: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: all}, Spec: template},
	}}
	a.must(a.cluster.Client().Create(a.ctx, deployment))
	owners := []metav1.OwnerReference{*metav1.NewControllerRef(deployment, appsv1.SchemeGroupVersion.WithKind("Deployment"))}
	set := &appsv1.ReplicaSet{Namespace: a.ns, Name: name + "-r1", OwnerReferences: owners, Spec: appsv1.ReplicaSetSpec{
		Selector: &metav1.LabelSelector{MatchLabels: revision}, Template: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: revision}, Spec: template},
	}}
	a.must(a.cluster.Client().Create(a.ctx, set))
	return set
}

// elsewhere returns the same arena with another namespace.
func (a *arena) elsewhere() *arena {
	other := *a
	other.ns = framework.NewNamespace(a.TB, a.cluster)
	return &other
}

// runsAs runs the plugin with the token of a user.
func (a *arena) runsAs(user string, args ...string) (code int, stdout, stderr string) {
	a.Helper()
	kubeconfig, err := a.node.Kubeconfig(user)
	a.must(err)
	return a.runsWith(kubeconfig, args...)
}

func (a *arena) runsWith(kubeconfig string, args ...string) (code int, stdout, stderr string) {
	var out, errOut strings.Builder
	streams := cli.Streams{In: strings.NewReader(""), Out: &out, ErrOut: &errOut}
	code = cli.Execute(a.ctx, cli.NewPlugin(streams, "leasectl", cliruntime.New), streams, append(args, "--namespace="+a.ns, "--kubeconfig="+kubeconfig))
	return code, out.String(), errOut.String()
}

const aUUID = "_0b5e7c1e-55aa-4c0e-9d0e-2f6a1c3d4e5f"

func printsPolicies(a *arena) string {
	a.deployed("web")
	a.heldLease("web-lock", "web-r1-a"+aUUID)
	want := fmt.Sprintf(`---
apiVersion: lease-coordinator.dev/v1alpha1
kind: LeasePolicy
metadata:
  name: web-lock
  namespace: %s
spec:
  ignoreCordons: true
  leases:
  - web-lock
  pods:
    selector:
      matchLabels:
        app: web
  strategy: Rollout
`, a.ns)
	code, stdout, stderr := a.runsAs(framework.AdminUser, "adopt", "--all", "--dry-run", "-o", "yaml")
	if code != 0 || stdout != want {
		a.Errorf("exit code %d:\n%s%s\nwant:\n%s", code, stdout, stderr, want)
	}
	a.prints(3, "install the coordinator", "adopt", "--all", "--yes", "-n", a.ns)
	return stdout
}

func policyValidation(a *arena) {
	const pods = "leases: [l], pods: "
	for spec, want := range map[string]string{
		`leases: [a.b, "web-*", "db-?", "x[^a-f0]"], strategy: example.com/Mine, minTerm: 1h30m, preemption: Never, ignoreCordons: true`: "",
		pods + `{selector: {matchExpressions: [{key: a, operator: In, values: [b]}, {key: c, operator: Exists}]}}`:                       "",
		``:                   "spec.leases: Required",
		`leases: []`:         "at least 1",
		`leases: [l, l]`:     "Duplicate",
		`leases: [other/l]`:  "must be the name of a Lease",
		`leases: ["web-[a"]`: "must be the name of a Lease",
		"leases: [" + strings.Repeat("l", 254) + "]":                      "253",
		`leases: [l], strategy: "not one"`:                                "must be the name of a strategy",
		`leases: [l], minTerm: -1s`:                                       "must be a duration",
		`leases: [l], minTerm: 3d`:                                        "must be a duration",
		`leases: [l], preemption: sometimes`:                              "Unsupported value",
		pods + `{}`:                                                       "selector: Required",
		pods + `{selector: {}}`:                                           "must not be empty",
		pods + `{selector: {matchExpressions: [{key: a, operator: In}]}}`: "an expression needs",
		pods + `{selector: {matchLabels: {a: b}}, namespace: "../other"}`: "spec.pods.namespace",
	} {
		err := a.cluster.Client().Create(a.ctx, a.policy("p", spec), client.DryRunAll)
		if want == "" && err != nil || want != "" && (!apierrors.IsInvalid(err) || !strings.Contains(err.Error(), want)) {
			a.Errorf("%s: got %v, want %q", spec, err, want)
		}
	}
}

// policyStatus fixes one thing after the other, and then breaks others.
func policyStatus(a *arena) {
	const web = "pods: {selector: {matchLabels: {app: web}}}"
	policy := a.policy("web", "leases: [l], "+web)
	a.createAll(policy, a.policy("invalid", `leases: [l], pods: {selector: {matchLabels: {app: "not a value"}}}`))
	if status := a.waitPolicy("invalid", v1alpha1.PolicyInvalid, "spec.pods.selector"); !isStalled(status) {
		a.Errorf("an invalid policy is not stalled: %+v", status)
	}
	a.waitReadiness("web", true, v1alpha1.PolicyLeaseNotFound, `matches ["l"]`)
	l := a.heldLease("l", "stranger")
	a.renew(l)
	a.waitPolicy("web", v1alpha1.PolicyNoMatchingPods, "app=web")
	a.deployed("web")
	a.waitPolicy("web", v1alpha1.PolicyHolderNotMatched, `"stranger"`)
	a.releaseAsClientGo(l)
	a.waitReadiness("web", true, v1alpha1.PolicyHolderNotMatched, "It has no leader.")
	a.patch(l, fmt.Sprintf(`{"spec": {"holderIdentity": "web-r1-a%s", "leaseDurationSeconds": 600, "leaseTransitions": 1, "acquireTime": %[2]q, "renewTime": %[2]q}}`, aUUID, time.Now().UTC().Format(metav1.RFC3339Micro)))
	var got v1alpha1.LeasePolicyStatus
	obstacle := ""
	a.eventually("fast failover", func() bool {
		a.renew(l)
		got = a.waitPolicy("web", v1alpha1.PolicyCoordinated, "")
		if why := got.Leases[0].FastFailoverMessage; why != obstacle {
			obstacle = why
			a.Logf("fastFailoverMessage: %q", why)
		}
		return got.Leases[0].FastFailover
	})
	want := v1alpha1.LeaseStatus{
		Name: "l", Reason: v1alpha1.PolicyCoordinated, Strategy: string(v1alpha1.Rollout),
		Leader: "web-r1-a", Pod: "web-r1-a", Node: "node-web-r1-a", Version: "1.2.3", Standbys: 1, FastFailover: true,
	}
	if got.Leases[0] != want || got.Leaders != "web-r1-a" || got.ReadyLeases != "1/1" {
		a.Errorf("got %+v, want %+v", got, want)
	}
	a.prints(0, "the default of LeasePolicy web", "explain", a.lease)

	a.patch(policy, `{"spec": {"pods": {"container": "mian"}}}`)
	a.waitPolicy("web", v1alpha1.PolicyContainerNotFound, `"mian"`)
	a.patch(policy, `{"spec": {"pods": {"container": "main"}, "strategy": "Stickie"}}`)
	a.waitPolicy("web", v1alpha1.PolicyUnknownStrategy, `"Stickie"`)
	a.patch(policy, `{"spec": {"strategy": "Sticky"}}`)
	a.waitPolicy("web", v1alpha1.PolicyCoordinated, string(v1alpha1.Sticky))
	a.annotateLease(map[string]any{v1alpha1.PausedAnnotation: v1alpha1.PausedTrue})
	a.waitReadiness("web", true, v1alpha1.PolicyOnlyObserved, "paused")
	a.annotateLease(map[string]any{v1alpha1.PausedAnnotation: nil})

	pattern := a.policy("pattern", `leases: ["l*"], `+web)
	a.heldLease("pinned", "web-r1-a")
	a.createAll(pattern, a.policy("pinned", "leases: [pinned], strategy: Spread, "+web))
	a.waitReadiness("pinned", true, v1alpha1.PolicyOverridden, "--lease-strategy")
	a.waitPolicy("pattern", v1alpha1.PolicyOverridden, "LeasePolicy web")
	a.must(a.cluster.Client().Delete(a.ctx, policy))
	a.waitPolicy("pattern", v1alpha1.PolicyCoordinated, "")
	a.prints(3, "a pattern of LeasePolicy", "unadopt", a.lease, "--yes")
	a.must(a.cluster.Client().Delete(a.ctx, pattern))
	a.eventually("the Lease to be plain again", func() bool { return !protocol.Steered(a.get()) && protocol.PublishedSelection(a.get()).Selector == "" })
	if holder := protocol.HolderOf(a.get()); holder != "web-r1-a"+aUUID {
		a.Errorf("%q leads", holder)
	}
}

func isStalled(s v1alpha1.LeasePolicyStatus) bool {
	return meta.FindStatusCondition(s.Conditions, v1alpha1.LeasePolicyStalled) != nil
}

// startsReplica reports a running Pod with the label app.
func (a *arena) startsReplica(name, app string) *corev1.Pod {
	a.Helper()
	pod := framework.NewPod(a.ns, name, "1.2.3")
	pod.Labels = map[string]string{"app": app}
	a.must(a.cluster.ReportStarted(a.ctx, pod))
	return pod
}

// acquires takes the Lease over, as the plain elector of a Pod does.
func (a *arena) acquires(l *coordinationv1.Lease, pod string) {
	a.Helper()
	a.patch(l, fmt.Sprintf(`{"spec": {"holderIdentity": %q, "leaseDurationSeconds": 600, "leaseTransitions": %d, "acquireTime": %[3]q, "renewTime": %[3]q}}`,
		pod+aUUID, ptr.Deref(l.Spec.LeaseTransitions, 0)+1, time.Now().UTC().Format(metav1.RFC3339Micro)))
	a.renew(l)
}

// policyInARollout applies a label and its policy at once. A StatefulSet stops a Pod before it creates the next, so the old leader renews
// while no Pod has the label, and then while only its standby has it.
func policyInARollout(a *arena) {
	leader, standby := a.startsReplica("db-0", "old"), a.startsReplica("db-1", "old")
	l := a.heldLease("l", leader.Name+aUUID)
	policy := a.policy("db", "leases: [l], pods: {selector: {matchLabels: {app: new}}}")
	a.createAll(policy)
	waits := func(reason string, renewals int) {
		a.Helper()
		for range renewals {
			a.renew(l)
			if status := a.waitPolicy("db", reason, "app=new"); isStalled(status) {
				a.Fatalf("a good rollout is stalled: %+v", status)
			}
			a.observe(time.Second)
		}
	}
	replace := func(pod *corev1.Pod) {
		a.Helper()
		a.must(a.cluster.Client().Delete(a.ctx, pod))
		a.startsReplica(pod.Name, "new")
	}
	waits(v1alpha1.PolicyNoMatchingPods, 10)
	replace(standby)
	waits(v1alpha1.PolicyHolderNotMatched, 2)

	// Older coordinators stalled on such a holder, and one may be replaced at this moment.
	a.must(a.cluster.Client().Status().Patch(a.ctx, policy, client.RawPatch(types.JSONPatchType, []byte(`[{"op": "add", "path": "/status/conditions/-", "value":
		{"type": "Stalled", "status": "True", "reason": "HolderNotMatched", "message": "", "observedGeneration": 1, "lastTransitionTime": "2020-01-01T00:00:00Z"}}]`))))
	a.eventually("the stored condition to be removed", func() bool { return !isStalled(a.waitPolicy("db", v1alpha1.PolicyHolderNotMatched, "")) })

	a.releaseAsClientGo(l)
	replace(leader)
	a.acquires(l, standby.Name)
	a.waitPolicy("db", v1alpha1.PolicyCoordinated, "")
}

func policyOfCandidates(a *arena) {
	policy := a.policy("p", "leases: [l], strategy: NewestBinaryVersion, preemption: Never")
	a.createAll(policy)
	a.allowWorkers()
	old := a.worker("old", "1.36")
	a.waitLeader("old", patience)
	newer := a.worker("new", "1.37", func(o *framework.WorkerOptions) { o.BinaryVersion = "1.99.0" })
	a.eventually("a standby", func() bool { return a.waitPolicy("p", v1alpha1.PolicyCoordinated, "").Leases[0].Standbys == 1 })
	a.observe(2 * time.Second)
	a.led("old")
	a.patch(policy, `{"spec": {"preemption": null}}`)
	a.waitLeader("new", patience)
	a.must(a.cluster.Client().Delete(a.ctx, policy))
	a.waitLeader("old", patience)
	a.alternated(old, newer)
}

// tenant binds a user to all that Kubernetes would aggregate into the roles. These clusters have no controller that does.
func (a *arena) tenant(user string, roles ...string) client.Client {
	a.Helper()
	for _, role := range roles {
		var parts rbacv1.ClusterRoleList
		a.must(a.cluster.Client().List(a.ctx, &parts, client.MatchingLabels{"rbac.authorization.k8s.io/aggregate-to-" + role: "true"}))
		for _, part := range parts.Items {
			a.must(a.cluster.Client().Create(a.ctx, &rbacv1.RoleBinding{
				Namespace: a.ns, GenerateName: "tenant-",
				RoleRef:  rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: part.Name},
				Subjects: []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: user}},
			}))
		}
	}
	a.must(a.node.AwaitRoles(a.ctx))
	api, err := client.New(a.node.ConfigFor(user), client.Options{})
	a.must(err)
	return api
}

// grant gives a user verbs on one resource of the arena's namespace.
func (a *arena) grant(user, group, resource string, verbs ...string) {
	a.Helper()
	name := metav1.ObjectMeta{Namespace: a.ns, Name: user + "-" + resource}
	a.createAll(
		&rbacv1.Role{ObjectMeta: name, Rules: []rbacv1.PolicyRule{{APIGroups: []string{group}, Resources: []string{resource}, Verbs: verbs}}},
		&rbacv1.RoleBinding{
			ObjectMeta: name, RoleRef: rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "Role", Name: name.Name},
			Subjects: []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: user}},
		})
	a.must(a.node.AwaitRoles(a.ctx))
}

func (a *arena) waitForbidden(text string, try func() error) {
	a.Helper()
	a.eventually("a refusal with "+text, func() bool {
		err := try()
		return apierrors.IsForbidden(err) && strings.Contains(err.Error(), text)
	})
}

func policyTenants(a *arena) {
	owner, viewer, reader := framework.PlainUser(0), framework.PlainUser(1), framework.PlainUser(2)
	asOwner, asViewer := a.tenant(owner, "admin", "edit", "view"), a.tenant(viewer, "view")
	other := a.elsewhere()
	a.deployed("web")
	l := a.heldLease("l", "web-r1-a"+aUUID)
	creates := func(api client.Client, spec string) func() error {
		return func() error { return api.Create(a.ctx, a.policy("p", spec), client.DryRunAll) }
	}
	foreign := fmt.Sprintf("leases: [l], pods: {namespace: %s, selector: {matchLabels: {a: b}}}", other.ns)
	a.waitForbidden("may not list Pods", creates(asOwner, foreign))
	a.waitForbidden("may not list Pods", func() error {
		patch := fmt.Sprintf(`{"metadata": {"annotations": {%q: "%s any"}}}`, v1alpha1.AdoptNamespaceAnnotation, other.ns)
		return asOwner.Patch(a.ctx, l.DeepCopy(), client.RawPatch(types.MergePatchType, []byte(patch)), client.DryRunAll)
	})
	other.grant(owner, "", "pods", "list")
	a.eventually("the permission to count", func() bool { return creates(asOwner, foreign)() == nil })

	a.waitForbidden(`cannot create resource "leasepolicies"`, creates(asViewer, "leases: [l]"))
	a.grant(viewer, v1alpha1.Group, "leasepolicies", "create")
	a.waitForbidden(`may neither update nor patch Lease "l"`, creates(asViewer, "leases: [l]"))

	kubeconfig, err := a.node.Kubeconfig(owner)
	a.must(err)
	for _, step := range [][2]string{
		{"adopt l --yes", "by LeasePolicy l"}, {"list", "web-r1-a"}, {"explain l", "set by LeasePolicy l"}, {"history", ""}, {"unadopt l --yes", "deletes LeasePolicy l"},
	} {
		if code, stdout, stderr := a.runsWith(kubeconfig, strings.Fields(step[0])...); code != 0 || !strings.Contains(strings.Join(strings.Fields(stdout), " "), step[1]) || stderr != "" {
			a.Errorf("%s: exit code %d, want %q:\n%s%s", step[0], code, step[1], stdout, stderr)
		}
	}
	a.grant(reader, coordinationv1.GroupName, "leases", "list")
	kubeconfig, err = a.node.Kubeconfig(reader)
	a.must(err)
	a.eventually("a list with warnings", func() bool {
		code, stdout, stderr := a.runsWith(kubeconfig, "list")
		return code == 0 && strings.Contains(stdout, "web-r1-a") && strings.Contains(stderr, "you may not list LeasePolicies")
	})
}

func adoptsAll(a *arena) {
	other := a.elsewhere()
	a.deployed("shop")
	other.deployed("issuer")
	a.heldLease("l", "shop-r1-a"+aUUID)
	a.heldLease("issuer", "issuer-r1-b-external-issuer")
	a.heldLease("opaque", "1699999999-8081-driver")
	// It is on the holder's node, and has nothing to do with the lease.
	bystander := framework.NewPod(a.ns, "proxy", "1.0.0")
	bystander.Spec.HostNetwork, bystander.Spec.NodeName, bystander.Labels = true, "n1", map[string]string{"component": "proxy"}
	a.must(a.cluster.ReportStarted(a.ctx, bystander))
	a.heldLease("of-a-host", "n1"+aUUID)
	for i, version := range []string{"1.37.0", "1.36.0"} {
		pod := framework.NewPod(a.ns, fmt.Sprint("kube-scheduler-n", i+1), version)
		pod.Spec.HostNetwork, pod.Spec.NodeName, pod.Labels = true, fmt.Sprint("n", i+1), map[string]string{"component": "kube-scheduler"}
		a.must(a.cluster.ReportStarted(a.ctx, pod))
	}
	a.heldLease("kube-scheduler", "n2"+aUUID)

	code, stdout, stderr := a.runsAs(framework.AdminUser, "adopt", "--all", "--yes")
	a.Log(stdout, stderr)
	for _, want := range []string{
		"/l deployment/shop Rollout over 600s one retry period", "/issuer deployment/issuer in " + other.ns + " Rollout", "/kube-scheduler static Pods OldestMinorVersion",
		"/opaque cannot be adopted", "/of-a-host cannot be adopted", "created: 3. Ready: 3.",
	} {
		if code != 0 || !strings.Contains(strings.Join(strings.Fields(stdout), " "), want) {
			a.Errorf("exit code %d, want %q", code, want)
		}
	}
	if got := a.waitPolicy("issuer", v1alpha1.PolicyCoordinated, "").Leaders; got != "issuer-r1-b" {
		a.Errorf("%q leads", got)
	}
	a.prints(0, "coordinated already: 3", "adopt", "--all", "--yes", "-n", a.ns)
	a.prints(0, "strategy lease-coordinator.dev/Sticky", "adopt", a.lease, "--strategy=Sticky", "--yes")
	a.waitPolicy("l", v1alpha1.PolicyCoordinated, "Sticky")

	// A pattern adopts Leases that do not exist yet. A policy without Pods adopts none, and another namespace is not meant.
	const later = `leases: ["later-*"], pods: {selector: {matchLabels: {app: later}}}`
	a.createAll(a.policy("pattern", later), a.policy("registered", "leases: [registered]"), other.policy("pattern", later))
	policies := func(of *arena) (names []string) {
		var list v1alpha1.LeasePolicyList
		a.must(a.ownKinds().List(a.ctx, &list, client.InNamespace(of.ns)))
		for _, p := range list.Items {
			names = append(names, p.Name)
		}
		return names
	}
	a.prints(2, "name one LEASE, or pass --all", "unadopt", a.lease, "--all")
	a.prints(2, "--all-namespaces needs --all", "unadopt", a.lease, "-A")
	for _, dryRun := range []string{"--dry-run=client", "--dry-run=server"} {
		if a.prints(0, "This deletes LeasePolicy "+a.ns+"/pattern.", "unadopt", "--all", dryRun, "-n", a.ns); len(policies(a)) != 5 {
			a.Errorf("%s has left %q", dryRun, policies(a))
		}
	}
	a.prints(0, "Returning "+a.lease+" to plain leader election.", "unadopt", "--all", "--yes", "-n", a.ns)
	if left := slices.Concat(policies(a), policies(other)); !slices.Equal(left, []string{"registered", "pattern"}) {
		a.Errorf("unadopt --all has left %q", left)
	}
	a.eventually("the Lease to be plain again", func() bool { return !protocol.Steered(a.get()) && protocol.HolderOf(a.get()) == "shop-r1-a"+aUUID })
}

// Without the CRD, adopt annotates. An annotation that was stored before its admission check reads no other namespace.
func TestAdoptionWithoutLeasePolicy(t *testing.T) {
	t.Parallel()
	a := newArenaOn(t, framework.New(t, framework.Options{NoLeaseCandidateAPI: true, NoAudit: true}))
	other := a.elsewhere()
	other.deployed("issuer")
	a.heldLease("l", "issuer-r1-a"+aUUID)
	planted := a.heldLease("planted", "issuer-r1-a"+aUUID)
	a.patch(planted, fmt.Sprintf(`{"metadata": {"annotations": {%q: "app=issuer", %q: %q}}}`, v1alpha1.AdoptAnnotation, v1alpha1.AdoptNamespaceAnnotation, other.ns))
	definitions, err := framework.BuildKustomization("config/crd")
	a.must(err)
	isOfPolicies := func(o *unstructured.Unstructured) bool { return strings.HasPrefix(o.GetName(), "leasepolicies.") }
	a.must(errors.Join(a.cluster.Apply(a.ctx, slices.DeleteFunc(slices.Clone(definitions), isOfPolicies)...), a.cluster.InstallPods(a.ctx)))
	startCoordinators(t, a.ctx, a.node, 1, "--watch-pods")

	a.prints(0, "is adopted, with selector app=issuer.", "adopt", a.lease, "--yes", "--container=main")
	if got, want := protocol.PublishedSelection(a.get()), (protocol.PodSelection{Namespace: other.ns, Selector: "app=issuer", Container: "main"}); got != want {
		a.Errorf("got %+v, want %+v", got, want)
	}
	if a.must(a.cluster.Client().Get(a.ctx, client.ObjectKeyFromObject(planted), planted)); protocol.Steered(planted) {
		a.Errorf("the planted annotation counts: %v", planted.Annotations)
	}

	// The annotations also carry the default strategy of a workload.
	other.deployed("web")
	other.heldLease("web", "web-r1-a"+aUUID)
	a.prints(0, "is adopted, with selector app=web.", "adopt", "deployment/web", "-n", other.ns, "--yes")
	a.prints(0, "Strategy: "+string(v1alpha1.Rollout), "explain", other.ns+"/web")

	// The coordinator finds the kind without a restart, and the policy takes the place of the annotations.
	a.must(a.cluster.Apply(a.ctx, definitions[slices.IndexFunc(definitions, isOfPolicies)]))
	a.eventually("the kind to be discovered", func() bool {
		_, said := a.node.Leasectl(a.ctx, "adopt", a.lease, "--yes")
		return strings.Contains(strings.Join(strings.Fields(said), " "), "by LeasePolicy l")
	})
	if left := a.get().Annotations[v1alpha1.AdoptAnnotation]; left != "" {
		a.Errorf("the annotation is still %q", left)
	}
}

// A policy that gets no status is taken back, and nothing else is written.
func TestAdoptionWithoutAStatus(t *testing.T) {
	t.Parallel()
	a := newArenaOn(t, framework.New(t, framework.Options{NoLeaseCandidateAPI: true, NoAudit: true}))
	a.must(errors.Join(a.cluster.ApplyKustomization(a.ctx, "config/crd"), a.cluster.InstallPods(a.ctx)))
	a.deployed("web")
	a.heldLease("l", "web-r1-a"+aUUID)

	a.prints(3, "no coordinator has written its status, so the change was taken back", "adopt", a.lease, "--yes", "--timeout=3s")
	if policy := a.policy("l", ""); !apierrors.IsNotFound(a.cluster.Client().Get(a.ctx, client.ObjectKeyFromObject(policy), policy)) {
		a.Error("the policy that got no status was left behind")
	}
	if left := a.get().Annotations[v1alpha1.AdoptAnnotation]; left != "" {
		a.Errorf("the Lease is annotated with %q", left)
	}
}

// statusWrites returns how many requests for the status of a LeasePolicy the API server has had.
func (a *arena) statusWrites() (count int) {
	metrics, err := a.cluster.Clientset().CoreV1().RESTClient().Get().AbsPath("/metrics").DoRaw(a.ctx)
	a.must(err)
	for line := range strings.Lines(string(metrics)) {
		if strings.HasPrefix(line, "apiserver_request_total{") && strings.Contains(line, `resource="leasepolicies"`) && strings.Contains(line, `subresource="status"`) {
			n, err := strconv.Atoi(strings.TrimSpace(line[strings.LastIndex(line, " "):]))
			a.must(err)
			count += n
		}
	}
	return count
}

// Neither renewals nor a new coordinator write a status.
func TestThousandPoliciesAtRest(t *testing.T) {
	t.Parallel()
	const policies, adopted = 1000, 20
	a := newArenaOn(t, framework.New(t, framework.Options{NoLeaseCandidateAPI: true, NoAudit: true}))
	a.must(errors.Join(a.cluster.ApplyKustomization(a.ctx, "config/crd"), a.cluster.InstallPods(a.ctx)))
	a.deployed("web")
	leases := make([]*coordinationv1.Lease, policies)
	workqueue.ParallelizeUntil(a.ctx, 8, policies, func(i int) {
		name, pods := fmt.Sprint("l", i), ""
		if i < adopted {
			pods = ", pods: {selector: {matchLabels: {app: web}}}"
		}
		leases[i] = a.heldLease(name, "web-r1-a"+aUUID)
		a.createAll(a.policy(name, "leases: ["+name+"]"+pods))
	})
	renewAll := func() {
		workqueue.ParallelizeUntil(a.ctx, 8, policies, func(i int) { a.renew(leases[i]) })
		a.observe(2 * time.Second)
	}
	ofEarlierTests := a.statusWrites()
	writes := func() int { return a.statusWrites() - ofEarlierTests }
	first := startCoordinators(t, a.ctx, a.node, 1, "--watch-pods")[0]
	a.waitPolicy("l0", v1alpha1.PolicyCoordinated, "")
	settled := 0
	for before := -1; settled < policies || settled != before; settled = writes() {
		before = settled
		renewAll()
	}
	if settled > policies+3*adopted {
		a.Errorf("%d policies took %d writes", policies, settled)
	}
	renewAll()
	a.must(first.Stop(a.ctx))
	startCoordinators(t, a.ctx, a.node, 1, "--watch-pods")
	a.observe(3 * time.Second)
	renewAll()
	if now := writes(); now != settled {
		a.Errorf("%d writes at rest", now-settled)
	}
	if l := leases[0]; !protocol.Steered(l) {
		a.Errorf("the restart has undone the adoption: %v", l.Labels)
	}
}

// One of the coordinated namespaces is gone with its Role when the coordinator starts. It has no config/pods either.
func TestOneNamespaceIsGone(t *testing.T) {
	t.Parallel()
	a := newArenaOn(t, framework.New(t, framework.Options{NoLeaseCandidateAPI: true, NoAudit: true}))
	gone := a.elsewhere()
	namespaces := a.ns + "," + gone.ns
	newHelm(t, a.cluster).do("install", committedChart, "--create-namespace", "--set=config.namespaces={"+namespaces+"}")
	binding := &rbacv1.RoleBinding{}
	a.must(a.cluster.Client().Get(a.ctx, client.ObjectKey{Namespace: gone.ns, Name: "lease-coordinator"}, binding))
	a.must(a.cluster.Client().Delete(a.ctx, binding))
	c, err := a.node.StartCoordinator(a.ctx, framework.CoordinatorOptions{
		NoWait: true, Args: []string{"--namespaces=" + namespaces, "--leader-elect-resource-namespace=" + framework.CoordinatorNamespace},
	})
	a.must(err)
	a.createAll(a.policy("p", "leases: [other], pods: {selector: {matchLabels: {a: b}}}"))
	a.waitPolicy("p", v1alpha1.PolicyPodsNotWatched, "config/pods")
	a.allowWorkers()
	a.worker("new", "1.37")
	a.waitLeader("new", patience)
	a.worker("old", "1.36")
	a.waitLeader("old", patience)
	waitUnready(a.ctx, t, c, patience, gone.ns)

	binding.ResourceVersion = ""
	a.createAll(binding)
	// client-go's back-off has grown meanwhile.
	waitReady(a.ctx, t, c, 2*time.Minute)
}

// The coordinator lacks the recommended strategy, and has one set for a lease. A user who may not read its lock learns that from the status.
func TestAdoptWritesAStrategyThatTheCoordinatorUses(t *testing.T) {
	t.Parallel()
	cluster := clusterForPolicies(t)
	first := newArenaOn(t, cluster)
	startCoordinators(t, first.ctx, first.node, 1, "--watch-pods", "--strategies=OldestEmulationVersion,Spread", "--lease-strategy=pinned=Spread")
	// It replaces what the coordinator has recorded, so that adopt assumes the defaults.
	defaults := filepath.Join(t.TempDir(), "config.yaml")
	first.must(os.WriteFile(defaults, []byte("{apiVersion: "+configv1alpha1.SchemeGroupVersion.String()+", kind: CoordinatorConfiguration}"), 0o600))
	for name, flags := range map[string][]string{"by its lock": nil, "by the status": {"--config=" + defaults}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := newArenaOn(t, cluster)
			a.deployed("web")
			a.renew(a.heldLease("l", "web-r1-a"+aUUID))
			a.renew(a.heldLease("pinned", "web-r1-a"+aUUID))
			a.prints(0, "Ready: 2.", append([]string{"adopt", "--all", "--yes", "-n", a.ns}, flags...)...)
			a.waitPolicy("pinned", v1alpha1.PolicyCoordinated, string(v1alpha1.Spread))
			a.waitPolicy("l", v1alpha1.PolicyCoordinated, "OldestEmulationVersion")
			policy := a.policy("l", "")
			a.must(cluster.Client().Get(a.ctx, client.ObjectKeyFromObject(policy), policy))
			if got, _, _ := unstructured.NestedString(policy.Object, "spec", "preemption"); got != string(v1alpha1.LeasePreemptionNever) {
				t.Errorf("preemption is %q, so the version rule could end a healthy leader", got)
			}
			if rewritten := policy.GetGeneration() > 1; rewritten != (flags != nil) {
				t.Errorf("the policy has generation %d", policy.GetGeneration())
			}
		})
	}
}
