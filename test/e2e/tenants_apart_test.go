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
	"fmt"
	"slices"
	"testing"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

const tenantsPolicy = "lease-coordinator-tenant-policies"

// trespass is an object that an admission policy must refuse to a tenant, beside a similar one that it must admit. An object with a
// resourceVersion stands for an update.
type trespass struct {
	what, policy      string
	refused, admitted client.Object
}

// trespassesByCreation are those of the user "tenant", who runs in the Pod with the UID "own", and may write only the Leases "own" and "stored".
func (a *arena) trespassesByCreation() []trespass {
	lease := func(name string, annotations map[string]string) client.Object {
		return &coordinationv1.Lease{Namespace: a.ns, Name: name, Annotations: annotations}
	}
	candidate := func(lease string, pod types.UID) client.Object {
		object := candidateOf(v1alpha1.SchemeGroupVersion.WithKind("LeaseCandidate"), a.ns, "candidate", lease)
		object.SetOwnerReferences([]metav1.OwnerReference{{APIVersion: "v1", Kind: "Pod", Name: "pod", UID: pod}})
		return object
	}
	annotated := func(key, value string) client.Object { return lease("own", map[string]string{key: value}) }
	handOffBy := func(user string) client.Object {
		return lease("own", map[string]string{v1alpha1.HandoffToAnnotation: "next", v1alpha1.HandoffByAnnotation: user})
	}
	podsIn := func(namespace string) client.Object {
		return a.policy("policy", "leases: [own], pods: {namespace: "+namespace+", selector: {matchLabels: {app: a}}}")
	}
	paused := map[string]string{v1alpha1.PausedAnnotation: v1alpha1.PausedTrue}
	return []trespass{
		{"a candidate for another's Lease", candidatesPolicy, candidate("other", "own"), candidate("own", "own")},
		{"an annotation on another's Lease", leasesPolicy, lease("other", paused), lease("own", paused)},
		{"a fencing token of its choice", leasesPolicy, annotated(v1alpha1.FencingTokenAnnotation, "1e30"), annotated(v1alpha1.FencingTokenAnnotation, "7")},
		{"a hand-off in another's name", leasesPolicy, handOffBy("admin"), handOffBy("tenant")},
		{"a holder in another's Pod", podsPolicy, annotated(v1alpha1.HolderPodAnnotation, "x pod other"), annotated(v1alpha1.HolderPodAnnotation, "x pod own")},
		{"a candidate of another's Pod", podsPolicy, candidate("own", "other"), candidate("own", "own")},
		{"a LeasePolicy for another's Lease", tenantsPolicy, a.policy("policy", "leases: [other]"), a.policy("policy", "leases: [own]")},
		{"a LeasePolicy for another namespace's Pods", tenantsPolicy, podsIn(metav1.NamespaceSystem), podsIn(a.ns)},
	}
}

// trespassesByUpdate are the same tenant's changes of objects that an administrator has stored.
func (a *arena) trespassesByUpdate() []trespass {
	store := func(object client.Object) client.Object {
		a.must(a.cluster.Client().Create(a.ctx, object))
		return object
	}
	annotated := func(stored client.Object, key, value string) client.Object {
		object := stored.DeepCopyObject().(client.Object)
		object.SetAnnotations(map[string]string{key: value})
		return object
	}
	lease := store(&coordinationv1.Lease{Namespace: a.ns, Name: "stored"})
	token := func(value string) client.Object { return annotated(lease, v1alpha1.FencingTokenAnnotation, value) }
	holderIn := func(uid string) client.Object { return annotated(lease, v1alpha1.HolderPodAnnotation, "x pod "+uid) }
	promoted := func(lease string) client.Object {
		stored := store(candidateOf(v1alpha1.SchemeGroupVersion.WithKind("LeaseCandidate"), a.ns, "for-"+lease, lease))
		return annotated(stored, v1alpha1.PriorityAnnotation, "10")
	}
	policy := store(a.policy("stored", "leases: [stored]"))
	policyFor := func(lease string) client.Object {
		object := a.policy(policy.GetName(), "leases: ["+lease+"]")
		object.SetResourceVersion(policy.GetResourceVersion())
		return object
	}
	return []trespass{
		{"a priority for a candidate of another's Lease", candidatesPolicy, promoted("other"), promoted("own")},
		{"a later fencing token of its choice", leasesPolicy, token(lease.GetResourceVersion() + "0"), token(lease.GetResourceVersion())},
		{"a later holder in another's Pod", podsPolicy, holderIn("other"), holderIn("own")},
		{"a LeasePolicy that turns to another's Lease", tenantsPolicy, policyFor("other"), policyFor("own")},
	}
}

func (a *arena) tenantInAPod() client.Client {
	mayWritePolicies := rbacv1.PolicyRule{APIGroups: []string{v1alpha1.Group}, Resources: []string{"leasepolicies"}, Verbs: []string{"create", "update"}}
	mayRegister(a, a.ctx, a.cluster, a.ns, "tenant", onLeases("create"), onLeases("patch", "own"), onLeases("update", "stored"), mayWritePolicies)
	config := a.node.Config()
	config.Impersonate = rest.ImpersonationConfig{UserName: "tenant", Extra: map[string][]string{"authentication.kubernetes.io/pod-uid": {"own"}}}
	tenant, err := client.New(config, client.Options{})
	a.must(err)
	return tenant
}

// Each trespass is refused. Then each validation in turn becomes a mutant that admits everyone, which must let a trespass through.
func TestTenantsAreKeptApart(t *testing.T) {
	t.Parallel()
	a := newArenaOn(t, framework.New(t, framework.Options{NoLeaseCandidateAPI: true, NoAudit: true}))
	for _, folder := range []string{"config/crd", "config/policy", "config/rbac/tenants"} {
		a.must(a.cluster.ApplyKustomization(a.ctx, folder))
	}
	tenant, trespasses := a.tenantInAPod(), slices.Concat(a.trespassesByCreation(), a.trespassesByUpdate())
	try := func(object client.Object) error {
		object = object.DeepCopyObject().(client.Object)
		if object.GetResourceVersion() != "" {
			return tenant.Update(a.ctx, object, client.DryRunAll)
		}
		return tenant.Create(a.ctx, object, client.DryRunAll)
	}
	awaitRefusals := func() {
		for _, tr := range trespasses {
			a.eventually(tr.policy+" to refuse "+tr.what, func() bool { return refusedBy(try(tr.refused), tr.policy) })
		}
	}
	awaitRefusals()
	for _, tr := range trespasses {
		if err := try(tr.admitted); err != nil {
			t.Errorf("the harmless twin of %s is refused: %v", tr.what, err)
		}
	}

	for _, name := range []string{candidatesPolicy, leasesPolicy, podsPolicy, tenantsPolicy} {
		var policy admissionv1.ValidatingAdmissionPolicy
		a.must(a.cluster.Client().Get(a.ctx, client.ObjectKey{Name: name}, &policy))
		for i, validation := range slices.Clone(policy.Spec.Validations) {
			setExpression := func(expression string) {
				before := policy.DeepCopy()
				policy.Spec.Validations[i].Expression = expression
				a.must(a.cluster.Client().Patch(a.ctx, &policy, client.MergeFrom(before)))
			}
			setExpression("true")
			a.eventually(fmt.Sprintf("a trespass to catch the mutant of validation %d of %s", i, name), func() bool {
				return slices.ContainsFunc(trespasses, func(tr trespass) bool { return tr.policy == name && try(tr.refused) == nil })
			})
			setExpression(validation.Expression)
			awaitRefusals()
		}
	}
}
