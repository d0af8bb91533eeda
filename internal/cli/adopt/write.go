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

package adopt

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/dynamic"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

const (
	// adoptTimeout is how long a coordinator has to confirm an adoption: more than it takes to fail over.
	adoptTimeout = 25 * time.Second
	// statusPoll is the time between reads of a policy's status.
	statusPoll = 250 * time.Millisecond
)

// errNoStatus says that no coordinator has reacted to a policy. An older one, or one with older roles, knows only annotations.
var errNoStatus = errors.New("no coordinator has written its status")

// adoptOne writes the policy where it may, and else annotates the Lease.
func (a *adopter) adoptOne(ctx context.Context, p *adoption) error {
	if !a.on.PoliciesListed() {
		return a.annotate(ctx, p)
	}
	var err error
	p.written, err = writePolicy(ctx, a.api, p.policy, a.ServerDryRun())
	if err == nil && a.DryRun == "none" && a.Wait {
		err = a.awaitPolicy(ctx, p)
	}
	// Annotations cannot override a policy.
	if cannot := apierrors.IsForbidden(err) || errors.Is(err, errNoStatus); cannot && p.before.Resolved.Policy == nil {
		a.Say("Annotating the Lease, since a LeasePolicy cannot be used: %v.", err)
		return a.annotate(ctx, p)
	}
	if err != nil {
		return asOutcome(err)
	}
	// Annotations of an earlier adoption would keep the lease adopted when the policy is deleted.
	return a.Write(ctx, a.on, requestRemoval(p.before), a.ServerDryRun()...)
}

// asOutcome gives an error of the API server its exit code.
func asOutcome(err error) error {
	switch {
	case err == nil, cmdbase.IsRefusal(err):
		return err
	case apierrors.IsForbidden(err), apierrors.IsInvalid(err), apierrors.IsAlreadyExists(err), errors.Is(err, errNoStatus):
		return cmdbase.Refused("%w", err)
	}
	return cmdbase.Failed(err)
}

// writePolicy creates the policy or, if it has been read from the API server, replaces its spec.
func writePolicy(ctx context.Context, api dynamic.Interface, policy *v1alpha1.LeasePolicy, dryRun []string) (written *unstructured.Unstructured, err error) {
	ctx, cancel := context.WithTimeout(ctx, cmdbase.AnswerTimeout)
	defer cancel()
	policies := api.Resource(snapshot.PolicyResource).Namespace(policy.Namespace)
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(policy)
	if err == nil && policy.UID == "" {
		written, err = policies.Create(ctx, &unstructured.Unstructured{Object: content}, metav1.CreateOptions{DryRun: dryRun})
	} else if err == nil {
		// The coordinator writes the status meanwhile, so only a change of the spec is a conflict.
		patch, _ := json.Marshal([]map[string]any{
			{"op": "test", "path": "/metadata/generation", "value": policy.Generation}, {"op": "replace", "path": "/spec", "value": content["spec"]},
		})
		written, err = policies.Patch(ctx, policy.Name, types.JSONPatchType, patch, metav1.PatchOptions{DryRun: dryRun})
	}
	if err != nil {
		return nil, fmt.Errorf("writing LeasePolicy %s: %w", client.ObjectKeyFromObject(policy), err)
	}
	return written, nil
}

func deletePolicy(ctx context.Context, api dynamic.Interface, policy metav1.Object, dryRun []string) error {
	ctx, cancel := context.WithTimeout(ctx, cmdbase.AnswerTimeout)
	defer cancel()
	options := metav1.DeleteOptions{DryRun: dryRun, Preconditions: metav1.NewUIDPreconditions(string(policy.GetUID()))}
	if err := api.Resource(snapshot.PolicyResource).Namespace(policy.GetNamespace()).Delete(ctx, policy.GetName(), options); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("deleting LeasePolicy %s/%s: %w", policy.GetNamespace(), policy.GetName(), err)
	}
	return nil
}

// awaitReady reads a policy until it is ready, or is not for a reason that will not pass by itself, or ctx is done. It returns the
// last status about its present spec, which is zero if there was none.
func awaitReady(ctx context.Context, api dynamic.Interface, written *unstructured.Unstructured) (status v1alpha1.LeasePolicyStatus, err error) {
	var ready *metav1.Condition
	passing := []string{v1alpha1.PolicyPending, v1alpha1.PolicyHolderNotMatched, v1alpha1.PolicyNoMatchingPods}
	_ = wait.PollUntilContextCancel(ctx, statusPoll, true, func(ctx context.Context) (bool, error) {
		// Another policy may have used up the time, and this one is still read once.
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), cmdbase.AnswerTimeout)
		defer cancel()
		var object *unstructured.Unstructured
		var policy v1alpha1.LeasePolicy
		if object, err = api.Resource(snapshot.PolicyResource).Namespace(written.GetNamespace()).Get(ctx, written.GetName(), metav1.GetOptions{}); err == nil {
			err = runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, &policy)
		}
		if c := meta.FindStatusCondition(policy.Status.Conditions, v1alpha1.LeasePolicyReady); c != nil && c.ObservedGeneration >= written.GetGeneration() {
			ready = c
			status = policy.Status
		}
		return err != nil || ready != nil && (ready.Status == metav1.ConditionTrue || !slices.Contains(passing, ready.Reason)), nil
	})
	if err != nil {
		return status, cmdbase.Failed(fmt.Errorf("reading LeasePolicy %s: %w", client.ObjectKeyFromObject(written), err))
	}
	return status, nil
}

// awaitVerdicts sets ready for the written policies. It rewrites those whose default strategy the coordinator does not use.
func (a *adopter) awaitVerdicts(ctx context.Context, open []*adoption) error {
	// Rewritten policies go to the end of the queue, so that the coordinator judges them together.
	for open = slices.Clone(open); len(open) > 0; open = open[1:] {
		p := open[0]
		status, err := awaitReady(ctx, a.api, p.written)
		if err != nil {
			return err
		}
		p.ready = meta.FindStatusCondition(status.Conditions, v1alpha1.LeasePolicyReady)
		tried := p.policy.Spec.Strategy
		if ctx.Err() != nil || !p.chooseAgain(status) {
			continue
		}
		a.Say("%s: the coordinator does not use strategy %s, so the policy gets %s.", p.before.Key, tried, p.policy.Spec.Strategy)
		again := p.policy.DeepCopy()
		again.UID = p.written.GetUID()
		again.Generation = p.written.GetGeneration()
		if written, err := writePolicy(context.WithoutCancel(ctx), a.api, again, nil); err != nil {
			// The policy stays as it was, and is reported as not ready.
			cmdbase.Warn(a.Streams, "%v", err)
		} else {
			p.written, open = written, append(open, p)
		}
	}
	return nil
}

// awaitPolicy takes the policy back unless it becomes ready.
func (a *adopter) awaitPolicy(ctx context.Context, p *adoption) error {
	waiting, cancel := context.WithTimeout(ctx, min(a.Timeout, adoptTimeout))
	defer cancel()
	err := a.awaitVerdicts(waiting, []*adoption{p})
	written := p.written
	ready := p.ready
	switch {
	case err != nil || ctx.Err() != nil:
		return cmp.Or(err, ctx.Err())
	case ready != nil && ready.Status == metav1.ConditionTrue:
		a.Say("%s is adopted, with selector %s, by LeasePolicy %s.", p.before.Key, p.after.Adoption.Selector, p.policy.Name)
		if ready.Reason != v1alpha1.PolicyCoordinated {
			a.Say("%s", ready.Message)
		}
		return nil
	case p.replaces == nil:
		err = deletePolicy(ctx, a.api, written, nil)
	default:
		former := p.replaces.DeepCopy()
		former.Generation = written.GetGeneration()
		_, err = writePolicy(ctx, a.api, former, nil)
	}
	switch {
	case err != nil:
		// Not wrapped: with the policy left behind, annotations are no way out.
		return fmt.Errorf("the policy did not become ready, and could not be taken back: %s", err.Error())
	case ready == nil:
		return errNoStatus
	}
	return cmdbase.Refused("LeasePolicy %s did not become ready, so the change was taken back. %s", p.policy.Name, ready.Message)
}

// annotating returns the edit that writes the notes, and removes those that are empty.
func annotating(lease types.NamespacedName, notes protocol.Notes) snapshot.Edit {
	edit := snapshot.Edit{Lease: lease, Annotations: map[string]*string{}}
	for name, value := range notes {
		edit.Annotations[name] = cmdbase.OrNone(value)
	}
	return edit
}

// annotate adopts the lease by annotations.
func (a *adopter) annotate(ctx context.Context, p *adoption) error {
	pods := p.after.Adoption.PodSelection
	binding, err := a.adoptionBinding(ctx, pods)
	if err != nil {
		return err
	}
	notes := pods.Request(binding)
	// The coordinator confirms by writing it again.
	notes[v1alpha1.SelectorAnnotation] = ""
	// Without the annotation, the lease would have the strategy that is set for it now, or else the one that its Pods ask for.
	implied := cmp.Or(p.before.Resolved.Strategy.Value, policy.AskedByPods)
	if planned := strategy.FullName(p.policy.Spec.Strategy); a.strategy != "" || planned != implied {
		notes[v1alpha1.StrategyOverrideAnnotation] = string(planned)
	}
	if p.policy.Spec.Preemption == v1alpha1.LeasePreemptionNever {
		notes[v1alpha1.PreemptionAnnotation] = v1alpha1.PreemptionNever
	}
	if ptr.Deref(p.policy.Spec.IgnoreCordons, false) {
		notes[v1alpha1.IgnoreCordonsAnnotation] = "true"
	}
	edit := annotating(p.before.Key, notes)
	if err := a.Write(ctx, a.on, []snapshot.Edit{edit}, a.ServerDryRun()...); err != nil || a.DryRun != "none" || !a.Wait {
		return err
	}
	return a.awaitAnnotations(ctx, p.before.Lease, edit)
}

// adoptionBinding returns the UID that an annotation needs to name Pods of another namespace.
func (a *adopter) adoptionBinding(ctx context.Context, pods protocol.PodSelection) (types.UID, error) {
	if pods.Namespace == "" {
		return "", nil
	}
	ctx, cancel := context.WithTimeout(ctx, cmdbase.AnswerTimeout)
	defer cancel()
	bindings := admissionregistrationv1.SchemeGroupVersion.WithResource("validatingadmissionpolicybindings")
	binding, err := a.api.Resource(bindings).Get(ctx, protocol.AdoptionPolicy, metav1.GetOptions{})
	if apierrors.IsNotFound(err) || apierrors.IsForbidden(err) {
		return "", cmdbase.Refused("without a LeasePolicy, Pods of another namespace need the admission policy of this release's config/pods, and permission to read it: %w", err)
	} else if err != nil {
		return "", cmdbase.Failed(err)
	}
	return binding.GetUID(), nil
}

// awaitAnnotations takes the edit back unless a coordinator confirms it.
func (a *adopter) awaitAnnotations(ctx context.Context, before *coordinationv1.Lease, edit snapshot.Edit) error {
	waiting, cancel := context.WithTimeout(ctx, min(a.Timeout, adoptTimeout))
	defer cancel()
	var confirmed *coordinationv1.Lease
	err := cmdbase.Follow(waiting, a.on.API.Coordination.Leases(before.Namespace), fields.OneTermEqualSelector(metav1.ObjectNameField, before.Name), func(l *coordinationv1.Lease) (bool, error) {
		if l.Annotations[v1alpha1.AdoptAnnotation] == "" {
			return false, cmdbase.Refused("the elector of %s drops annotations, so it cannot be steered", edit.Lease)
		}
		if l.Annotations[v1alpha1.SelectorAnnotation] != "" {
			confirmed = l
		}
		return confirmed != nil, nil
	})
	switch {
	case err == nil:
		a.Say("%s is adopted, with selector %s.", edit.Lease, confirmed.Annotations[v1alpha1.SelectorAnnotation])
		return nil
	case cmdbase.IsRefusal(err):
		return err
	case waiting.Err() == nil || ctx.Err() != nil:
		return cmdbase.Failed(fmt.Errorf("watching lease %s: %w", edit.Lease, err))
	}
	for name := range edit.Annotations {
		edit.Annotations[name] = cmdbase.OrNone(before.Annotations[name])
	}
	return cmp.Or(a.Write(ctx, a.on, []snapshot.Edit{edit}),
		cmdbase.Refused("no coordinator has adopted %s, so the change was taken back: does one run with --watch-pods (config/pods), and is the lease not paused?", edit.Lease))
}
