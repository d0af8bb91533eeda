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
	// adoptTimeout is how long to wait for a coordinator to confirm an adoption. It is longer than a failover of the coordinator takes.
	adoptTimeout = 25 * time.Second
	// statusPollInterval is the time between reads of a policy's status.
	statusPollInterval = 250 * time.Millisecond
)

var errNoStatus = errors.New("no coordinator has written its status")

// adoptOne adopts one lease by writing a LeasePolicy. If a LeasePolicy cannot be used, adoptOne annotates the Lease instead.
func (a *adopter) adoptOne(ctx context.Context, plan *adoptionPlan) error {
	if !a.objects.PoliciesListed() {
		return a.annotate(ctx, plan)
	}
	var err error
	plan.writtenPolicy, err = writePolicy(ctx, a.dynamicClient, plan.policy, a.ServerDryRun())
	// Fall back to annotations only if no policy applies to the lease, because annotations cannot override a policy.
	if apierrors.IsForbidden(err) && plan.before.Resolved.Policy == nil {
		a.Say("Annotating the Lease, since a LeasePolicy cannot be used: %v.", err)
		return a.annotate(ctx, plan)
	}
	if err == nil && a.DryRun == "none" && a.Wait {
		err = a.awaitPolicyOrRevert(ctx, plan)
	}
	if err != nil {
		return withExitCode(err)
	}
	// Remove the annotations of an earlier adoption, which would keep the lease adopted after the policy is deleted.
	return a.Write(ctx, a.objects, editsToRemoveRequest(plan.before), a.ServerDryRun()...)
}

// withExitCode wraps an error from the API server with the exit code for a refusal or for a failure.
func withExitCode(err error) error {
	switch {
	case err == nil, cmdbase.IsRefusal(err):
		return err
	case apierrors.IsForbidden(err), apierrors.IsInvalid(err), apierrors.IsAlreadyExists(err):
		return cmdbase.Refused("%w", err)
	}
	return cmdbase.Failed(err)
}

// writePolicy creates the policy. If the policy has a UID, and so exists already, writePolicy replaces its spec instead.
func writePolicy(ctx context.Context, dynamicClient dynamic.Interface, policy *v1alpha1.LeasePolicy, dryRun []string) (writtenPolicy *unstructured.Unstructured, err error) {
	ctx, cancel := context.WithTimeout(ctx, cmdbase.AnswerTimeout)
	defer cancel()
	policies := dynamicClient.Resource(snapshot.PolicyResource).Namespace(policy.Namespace)
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(policy)
	if err == nil && policy.UID == "" {
		writtenPolicy, err = policies.Create(ctx, &unstructured.Unstructured{Object: content}, metav1.CreateOptions{DryRun: dryRun})
	} else if err == nil {
		// Test the generation rather than the resourceVersion, so that the coordinator's status updates cause no conflict.
		operations := []map[string]any{
			{"op": "test", "path": "/metadata/uid", "value": policy.UID}, {"op": "test", "path": "/metadata/generation", "value": policy.Generation},
			{"op": "replace", "path": "/spec", "value": content["spec"]},
		}
		if policy.Labels[v1alpha1.StandingAdoptionLabel] != "" {
			// The marks of standing adoption belong to the spec that they come with.
			operations = append(operations, map[string]any{"op": "add", "path": "/metadata/labels", "value": policy.Labels},
				map[string]any{"op": "add", "path": "/metadata/annotations", "value": policy.Annotations})
		}
		patch, _ := json.Marshal(operations)
		writtenPolicy, err = policies.Patch(ctx, policy.Name, types.JSONPatchType, patch, metav1.PatchOptions{DryRun: dryRun})
	}
	if err != nil {
		return nil, fmt.Errorf("writing LeasePolicy %s: %w", client.ObjectKeyFromObject(policy), err)
	}
	return writtenPolicy, nil
}

func deletePolicy(ctx context.Context, dynamicClient dynamic.Interface, policy metav1.Object, dryRun []string) error {
	ctx, cancel := context.WithTimeout(ctx, cmdbase.AnswerTimeout)
	defer cancel()
	options := metav1.DeleteOptions{DryRun: dryRun, Preconditions: metav1.NewUIDPreconditions(string(policy.GetUID()))}
	if err := dynamicClient.Resource(snapshot.PolicyResource).Namespace(policy.GetNamespace()).Delete(ctx, policy.GetName(), options); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("deleting LeasePolicy %s/%s: %w", policy.GetNamespace(), policy.GetName(), err)
	}
	return nil
}

// awaitReady polls a policy until it is ready, it is unready for a permanent reason, or ctx is done. It returns the last status that
// describes the written generation, or the zero value if there was no such status.
func awaitReady(ctx context.Context, dynamicClient dynamic.Interface, writtenPolicy *unstructured.Unstructured) (status v1alpha1.LeasePolicyStatus, err error) {
	var ready *metav1.Condition
	transientReasons := []string{v1alpha1.PolicyPending, v1alpha1.PolicyHolderNotMatched, v1alpha1.PolicyNoMatchingPods}
	_ = wait.PollUntilContextCancel(ctx, statusPollInterval, true, func(ctx context.Context) (bool, error) {
		// Read this policy at least once, even if ctx expired during the wait for an earlier policy.
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), cmdbase.AnswerTimeout)
		defer cancel()
		var object *unstructured.Unstructured
		var policy v1alpha1.LeasePolicy
		if object, err = dynamicClient.Resource(snapshot.PolicyResource).Namespace(writtenPolicy.GetNamespace()).Get(ctx, writtenPolicy.GetName(), metav1.GetOptions{}); err == nil {
			err = runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, &policy)
		}
		if condition := meta.FindStatusCondition(policy.Status.Conditions, v1alpha1.LeasePolicyReady); condition != nil && condition.ObservedGeneration >= writtenPolicy.GetGeneration() {
			ready = condition
			status = policy.Status
		}
		return err != nil || ready != nil && (ready.Status == metav1.ConditionTrue || !slices.Contains(transientReasons, ready.Reason)), nil
	})
	if err != nil {
		return status, cmdbase.Failed(fmt.Errorf("reading LeasePolicy %s: %w", client.ObjectKeyFromObject(writtenPolicy), err))
	}
	return status, nil
}

// awaitReadyConditions waits for the status of each written policy, and sets readyCondition in its plan. If the coordinator does not use a
// policy's default strategy, the policy is rewritten with another strategy.
func (a *adopter) awaitReadyConditions(ctx context.Context, queue []*adoptionPlan) error {
	// Rewritten policies go to the end of the queue, so that the coordinator can process them while the other policies are awaited.
	for queue = slices.Clone(queue); len(queue) > 0; queue = queue[1:] {
		plan := queue[0]
		status, err := awaitReady(ctx, a.dynamicClient, plan.writtenPolicy)
		if err != nil {
			return err
		}
		plan.readyCondition = meta.FindStatusCondition(status.Conditions, v1alpha1.LeasePolicyReady)
		triedStrategy := plan.policy.Spec.Strategy
		if ctx.Err() != nil || !plan.reviseStrategy(status) {
			continue
		}
		a.Say("%s: the coordinator does not use strategy %s, so the policy gets %s.", plan.before.Key, triedStrategy, plan.policy.Spec.Strategy)
		revisedPolicy := plan.policy.DeepCopy()
		revisedPolicy.UID = plan.writtenPolicy.GetUID()
		revisedPolicy.Generation = plan.writtenPolicy.GetGeneration()
		if writtenPolicy, err := writePolicy(context.WithoutCancel(ctx), a.dynamicClient, revisedPolicy, nil); err != nil {
			// The policy stays as it was, and is reported as not ready.
			cmdbase.Warn(a.Streams, "%v", err)
		} else {
			plan.writtenPolicy = writtenPolicy
			queue = append(queue, plan)
		}
	}
	return nil
}

// awaitPolicyOrRevert waits for the written policy to become ready. If it does not, the policy is deleted or its previous spec is restored.
func (a *adopter) awaitPolicyOrRevert(ctx context.Context, plan *adoptionPlan) error {
	waitCtx, cancel := context.WithTimeout(ctx, min(a.Timeout, adoptTimeout))
	defer cancel()
	err := a.awaitReadyConditions(waitCtx, []*adoptionPlan{plan})
	writtenPolicy := plan.writtenPolicy
	ready := plan.readyCondition
	switch {
	case err != nil || ctx.Err() != nil:
		return cmp.Or(err, ctx.Err())
	case ready != nil && ready.Status == metav1.ConditionTrue:
		a.Say("%s is adopted, with selector %s, by LeasePolicy %s.", plan.before.Key, plan.after.Adoption.Selector, plan.policy.Name)
		if ready.Reason != v1alpha1.PolicyCoordinated {
			a.Say("%s", ready.Message)
		}
		return nil
	case plan.replacedPolicy == nil:
		err = deletePolicy(ctx, a.dynamicClient, writtenPolicy, nil)
	default:
		previousPolicy := plan.replacedPolicy.DeepCopy()
		previousPolicy.Generation = writtenPolicy.GetGeneration()
		_, err = writePolicy(ctx, a.dynamicClient, previousPolicy, nil)
	}
	switch {
	case err != nil:
		return cmdbase.Failed(fmt.Errorf("the policy did not become ready, and could not be taken back: %w", err))
	case ready == nil:
		return cmdbase.Refused("LeasePolicy %s: %w, so the change was taken back; is the coordinator running?", plan.policy.Name, errNoStatus)
	}
	return cmdbase.Refused("LeasePolicy %s did not become ready, so the change was taken back. %s", plan.policy.Name, ready.Message)
}

// annotationEdit returns the edit that sets the annotations on a Lease. An empty value removes its annotation.
func annotationEdit(lease types.NamespacedName, annotations protocol.Notes) snapshot.Edit {
	edit := snapshot.Edit{Lease: lease, Annotations: map[string]*string{}}
	for name, value := range annotations {
		edit.Annotations[name] = cmdbase.OrNone(value)
	}
	return edit
}

// annotate adopts the lease by annotating the Lease, without a LeasePolicy.
func (a *adopter) annotate(ctx context.Context, plan *adoptionPlan) error {
	pods := plan.after.Adoption.PodSelection
	bindingUID, err := a.adoptionBindingUID(ctx, pods)
	if err != nil {
		return err
	}
	annotations := pods.Request(bindingUID)
	// Remove the selector annotation. The coordinator confirms the adoption by writing that annotation again.
	annotations[v1alpha1.SelectorAnnotation] = ""
	// Without the override annotation, the lease would use its currently configured strategy, or else the default for adopted Pods.
	impliedStrategy := cmp.Or(plan.before.Resolved.Strategy.Value, policy.StrategyRequestedByPods)
	if plannedStrategy := cmp.Or(strategy.FullName(plan.policy.Spec.Strategy), impliedStrategy); a.strategy != "" || plannedStrategy != impliedStrategy {
		annotations[v1alpha1.StrategyOverrideAnnotation] = string(plannedStrategy)
	}
	if plan.policy.Spec.Preemption == v1alpha1.LeasePreemptionNever {
		annotations[v1alpha1.PreemptionAnnotation] = v1alpha1.PreemptionNever
	}
	if ptr.Deref(plan.policy.Spec.IgnoreCordons, false) {
		annotations[v1alpha1.IgnoreCordonsAnnotation] = "true"
	}
	edit := annotationEdit(plan.before.Key, annotations)
	if err := a.Write(ctx, a.objects, []snapshot.Edit{edit}, a.ServerDryRun()...); err != nil || a.DryRun != "none" || !a.Wait {
		return err
	}
	return a.awaitConfirmationOrRevert(ctx, plan.before.Lease, edit)
}

// adoptionBindingUID returns the UID of the binding of the adoption admission policy. The adopt annotation must carry that UID to select
// Pods in another namespace. The result is empty if the Pods are in the Lease's namespace.
func (a *adopter) adoptionBindingUID(ctx context.Context, pods protocol.PodSelection) (types.UID, error) {
	if pods.Namespace == "" {
		return "", nil
	}
	ctx, cancel := context.WithTimeout(ctx, cmdbase.AnswerTimeout)
	defer cancel()
	bindings := admissionregistrationv1.SchemeGroupVersion.WithResource("validatingadmissionpolicybindings")
	binding, err := a.dynamicClient.Resource(bindings).Get(ctx, protocol.AdoptionPolicy, metav1.GetOptions{})
	if apierrors.IsNotFound(err) || apierrors.IsForbidden(err) {
		return "", cmdbase.Refused("without a LeasePolicy, Pods of another namespace need the admission policy of this release's config/pods, and permission to read it: %w", err)
	} else if err != nil {
		return "", cmdbase.Failed(err)
	}
	return binding.GetUID(), nil
}

// awaitConfirmationOrRevert waits for a coordinator to confirm an adoption by annotations, and reverts the edit if the wait times out.
func (a *adopter) awaitConfirmationOrRevert(ctx context.Context, originalLease *coordinationv1.Lease, edit snapshot.Edit) error {
	waitCtx, cancel := context.WithTimeout(ctx, min(a.Timeout, adoptTimeout))
	defer cancel()
	var confirmedLease *coordinationv1.Lease
	err := cmdbase.Follow(waitCtx, a.objects.API.Coordination.Leases(originalLease.Namespace), fields.OneTermEqualSelector(metav1.ObjectNameField, originalLease.Name), func(lease *coordinationv1.Lease) (bool, error) {
		if lease.Annotations[v1alpha1.AdoptAnnotation] == "" {
			return false, cmdbase.Refused("the elector of %s drops annotations, so it cannot be steered", edit.Lease)
		}
		if lease.Annotations[v1alpha1.SelectorAnnotation] != "" {
			confirmedLease = lease
		}
		return confirmedLease != nil, nil
	})
	switch {
	case err == nil:
		a.Say("%s is adopted, with selector %s.", edit.Lease, confirmedLease.Annotations[v1alpha1.SelectorAnnotation])
		return nil
	case cmdbase.IsRefusal(err):
		return err
	case waitCtx.Err() == nil || ctx.Err() != nil:
		return cmdbase.Failed(fmt.Errorf("watching lease %s: %w", edit.Lease, err))
	}
	for name := range edit.Annotations {
		edit.Annotations[name] = cmdbase.OrNone(originalLease.Annotations[name])
	}
	return cmp.Or(a.Write(ctx, a.objects, []snapshot.Edit{edit}),
		cmdbase.Refused("no coordinator has adopted %s, so the change was taken back: does one run with --watch-pods (config/pods), and is the lease not paused?", edit.Lease))
}
