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
	"strings"
	"testing"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/pkg/candidate"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// inPod is what a process in a Pod has.
type inPod struct {
	*corev1.Pod
	config *rest.Config
	client.Client
}

// startPod makes a Pod, which no kubelet runs, and asks for the token that a kubelet would give it.
func startPod(t *testing.T, node *framework.Node, namespace, name, account string) inPod {
	t.Helper()
	pod := &corev1.Pod{
		Namespace: namespace, Name: name,
		Spec: corev1.PodSpec{ServiceAccountName: account, Containers: []corev1.Container{{Name: "app", Image: "app"}}},
	}
	if err := node.Client().Create(t.Context(), pod); err != nil {
		t.Fatal(err)
	}
	bound := authenticationv1.TokenRequestSpec{BoundObjectRef: &authenticationv1.BoundObjectReference{APIVersion: "v1", Kind: "Pod", Name: name, UID: pod.UID}}
	config := withToken(t, node, namespace, account, bound)
	return inPod{pod, config, clientOf(t, config)}
}

func withToken(t *testing.T, node *framework.Node, namespace, account string, spec authenticationv1.TokenRequestSpec) *rest.Config {
	t.Helper()
	token, err := node.Clientset().CoreV1().ServiceAccounts(namespace).CreateToken(t.Context(), account, &authenticationv1.TokenRequest{Spec: spec}, metav1.CreateOptions{})
	if err != nil {
		t.Fatal(err)
	}
	config := rest.AnonymousClientConfig(node.Config())
	config.BearerToken = token.Status.Token
	return config
}

func clientOf(t *testing.T, config *rest.Config) client.Client {
	t.Helper()
	c, err := client.New(config, client.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// said is what a holder in that Pod says about itself.
func (p inPod) said(holder string) string {
	return holder + " " + p.Name + " " + string(p.UID) + " app"
}

func (p inPod) owner() metav1.OwnerReference {
	return metav1.OwnerReference{APIVersion: "v1", Kind: "Pod", Name: p.Name, UID: p.UID}
}

// A Pod speaks only for itself. This test is not parallel, since the library reads the environment.
func TestPolicyOnPods(t *testing.T) {
	cluster := framework.New(t, framework.Options{APIServerArgs: []string{allCandidateVersions}})
	node, ctx := cluster.Nodes[0], t.Context()
	if err := cluster.ApplyKustomization(ctx, "config/crd"); err != nil {
		t.Fatal(err)
	}
	installPolicy(t, ctx, node)
	ns := framework.NewNamespace(t, cluster)
	if err := node.Client().Create(ctx, &corev1.ServiceAccount{Namespace: ns, Name: "app"}); err != nil {
		t.Fatal(err)
	}
	mayRegister(t, ctx, cluster, ns, "system:serviceaccount:"+ns+":app", rbacv1.PolicyRule{
		APIGroups: []string{coordinationv1.GroupName}, Resources: []string{"leases"}, Verbs: []string{"*"},
	})
	a, b := startPod(t, node, ns, "a", "app"), startPod(t, node, ns, "b", "app")
	nowhere := clientOf(t, withToken(t, node, ns, "app", authenticationv1.TokenRequestSpec{}))

	t.Run("leases", func(t *testing.T) { testPodsOnLeases(t, node, a, b, nowhere) })
	t.Run("candidates", func(t *testing.T) { testPodsOnCandidates(t, node, a, b, nowhere) })
	t.Run("the library", func(t *testing.T) { testPodsOfTheLibrary(t, node, a, b) })
}

// admitted fails unless the policy has allowed or refused a request.
func admitted(t *testing.T, what string, err error, allowed bool) {
	t.Helper()
	switch {
	case allowed && err != nil:
		t.Errorf("%s: %v", what, err)
	case !allowed && (!apierrors.IsForbidden(err) || !refusedBy(err, podsPolicy)):
		t.Errorf("%s: %v, want a refusal by %s", what, err, podsPolicy)
	}
}

func testPodsOnLeases(t *testing.T, node *framework.Node, a, b inPod, nowhere client.Client) {
	ctx := t.Context()
	for _, test := range []struct {
		name, text string
		allowed    bool
	}{
		{"its own Pod", a.said("a"), true},
		{"its own Pod, without a container", strings.TrimSuffix(a.said("a"), " app"), true},
		{"another Pod", b.said("a"), false},
		{"another Pod, and its own UID elsewhere", b.said("a") + " " + string(a.UID), false},
		{"no Pod", "a", false},
		{"nothing", "", false},
		{"a large text", strings.Repeat("a ", 100_000), false},
	} {
		lease := heldLease(a.Namespace, "new")
		lease.Annotations = map[string]string{v1alpha1.HolderPodAnnotation: test.text}
		admitted(t, "created with "+test.name, a.Create(ctx, lease.DeepCopy(), client.DryRunAll), test.allowed)
		admitted(t, "created outside a Pod with "+test.name, nowhere.Create(ctx, lease, client.DryRunAll), true)
	}
	lease := heldLease(a.Namespace, "held")
	lease.Annotations = map[string]string{v1alpha1.HolderPodAnnotation: b.said("b")}
	if err := b.Create(ctx, lease); err != nil {
		t.Fatal(err)
	}
	// Other electors update the whole object.
	lease.Spec.RenewTime = &metav1.MicroTime{Time: time.Now()}
	admitted(t, "carried along", a.Update(ctx, lease), true)
	admitted(t, "changed to its own", a.Patch(ctx, lease, annotate(t, v1alpha1.HolderPodAnnotation, a.said("a"))), true)
	admitted(t, "changed to another", a.Patch(ctx, lease.DeepCopy(), annotate(t, v1alpha1.HolderPodAnnotation, b.said("a"))), false)
	admitted(t, "removed", b.Patch(ctx, lease, annotate(t, v1alpha1.HolderPodAnnotation, nil)), true)
	admitted(t, "set by an operator", node.Client().Patch(ctx, lease, annotate(t, v1alpha1.HolderPodAnnotation, "x")), true)
}

func testPodsOnCandidates(t *testing.T, node *framework.Node, a, b inPod, nowhere client.Client) {
	ctx := t.Context()
	job := metav1.OwnerReference{APIVersion: "batch/v1", Kind: "Job", Name: "j", UID: "1"}
	for _, kind := range policyKinds {
		t.Run(kind.GroupVersion().String(), func(t *testing.T) {
			for _, test := range []struct {
				name    string
				owners  []metav1.OwnerReference
				allowed bool
			}{
				{"no owner", nil, true},
				{"its own Pod", []metav1.OwnerReference{a.owner()}, true},
				{"its own Pod and a Job", []metav1.OwnerReference{a.owner(), job}, true},
				{"another Pod", []metav1.OwnerReference{b.owner()}, false},
				{"both Pods", []metav1.OwnerReference{a.owner(), b.owner()}, false},
			} {
				c := candidateOf(kind, a.Namespace, "new", "l")
				c.SetOwnerReferences(test.owners)
				admitted(t, "created with "+test.name, a.Create(ctx, c.DeepCopy(), client.DryRunAll), test.allowed)
				admitted(t, "created outside a Pod with "+test.name, nowhere.Create(ctx, c, client.DryRunAll), true)
			}
			c := candidateOf(kind, a.Namespace, "held-"+kind.Version, "l")
			c.SetOwnerReferences([]metav1.OwnerReference{b.owner()})
			if err := b.Create(ctx, c); err != nil {
				t.Fatal(err)
			}
			owners := func(owners ...metav1.OwnerReference) client.Patch {
				return merge(t, map[string]any{"metadata": map[string]any{"ownerReferences": owners}})
			}
			admitted(t, "its own added", a.Patch(ctx, c, owners(b.owner(), a.owner())), true)
			admitted(t, "the other removed", a.Patch(ctx, c, owners(a.owner())), true)
			admitted(t, "the other added, and nothing else changed", a.Patch(ctx, c.DeepCopy(), owners(a.owner(), b.owner())), false)
			admitted(t, "the other put in its place", a.Patch(ctx, c.DeepCopy(), owners(b.owner())), false)
			admitted(t, "changed by an operator", node.Client().Patch(ctx, c, owners(b.owner())), true)
		})
	}
}

// testPodsOfTheLibrary has two real candidates hand over, each with the token and the environment of its Pod.
func testPodsOfTheLibrary(t *testing.T, node *framework.Node, a, b inPod) {
	lease := heldLease(a.Namespace, "l")
	lease.Spec.HolderIdentity = nil
	if err := node.Client().Create(t.Context(), lease); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	holders := make(chan candidate.Holder, 100)
	ended := make(chan error, 2)
	run, stop := context.WithCancel(ctx)
	defer stop()
	for _, p := range []inPod{a, b} {
		t.Setenv("POD_NAME", p.Name)
		t.Setenv("POD_UID", string(p.UID))
		t.Setenv("POD_NAMESPACE", p.Namespace)
		t.Setenv("CONTAINER_NAME", "app")
		c, err := candidate.New(candidate.Config{
			RestConfig: p.config, Namespace: p.Namespace, LeaseName: "l", Identity: "of-" + p.Name, BinaryVersion: "1.0", FallbackAfter: -1,
			Lead:     func(ctx context.Context) error { <-ctx.Done(); return nil },
			OnHolder: func(h candidate.Holder) { holders <- h },
		})
		if err != nil {
			t.Fatal(err)
		}
		go func() { ended <- c.Run(run) }()
	}
	// Both are told.
	waitHolder := func(p inPod) {
		t.Helper()
		for n := 0; n < 2; {
			select {
			case h := <-holders:
				if h.Identity == "of-"+p.Name {
					n++
					if h.Pod != p.Name || h.PodUID != string(p.UID) || h.Container != "app" {
						t.Errorf("the holder is %+v, want Pod %s", h, p.UID)
					}
				}
			case <-ctx.Done():
				t.Fatalf("%s does not lead", p.Name)
			}
		}
		if err := node.Client().Get(ctx, client.ObjectKeyFromObject(lease), lease); err != nil {
			t.Fatal(err)
		}
		if got := lease.Annotations[v1alpha1.HolderPodAnnotation]; got != p.said("of-"+p.Name) {
			t.Errorf("the annotation is %q", got)
		}
	}
	for _, p := range []inPod{a, b} {
		if err := framework.WaitFor(ctx, p.Name+" is registered", func(ctx context.Context) (bool, error) {
			c := candidateOf(policyKinds[0], p.Namespace, "of-"+p.Name, "l")
			err := node.Client().Get(ctx, client.ObjectKeyFromObject(c), c)
			return err == nil && len(c.GetOwnerReferences()) == 1 && c.GetOwnerReferences()[0].UID == p.UID, client.IgnoreNotFound(err)
		}); err != nil {
			t.Fatal(err)
		}
	}
	now := metav1.NowMicro()
	lease.Annotations = map[string]string{v1alpha1.FencingTokenAnnotation: lease.ResourceVersion}
	lease.Spec = coordinationv1.LeaseSpec{HolderIdentity: new("of-a"), AcquireTime: &now, RenewTime: &now, LeaseDurationSeconds: new(int32(5)),
		LeaseTransitions: new(int32(1)), Strategy: new(v1alpha1.OldestEmulationVersion)}
	if err := node.Client().Update(ctx, lease); err != nil {
		t.Fatal(err)
	}
	waitHolder(a)
	if err := node.Client().Patch(ctx, lease, annotate(t, v1alpha1.PreferredHolderAnnotation, "of-b")); err != nil {
		t.Fatal(err)
	}
	waitHolder(b)
	stop()
	for range 2 {
		if err := <-ended; err != nil {
			t.Error(err)
		}
	}
}
