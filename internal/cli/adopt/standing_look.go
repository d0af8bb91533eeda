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
	"errors"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/controller/workloads"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/leadership"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
	"github.com/lease-coordinator/coordinator/internal/inspect/stale"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/standing"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// look is what standing adoption has found in the cluster.
type look struct {
	standing.Facts
	// skipped says why each plain election is not adopted.
	skipped map[types.NamespacedName]string
	// errs are the failures that make Facts incomplete.
	errs []error
}

// checkReadable returns an error unless it is known which leases are plain, and what the coordinator's settings cover.
func checkReadable(objects *cmdbase.Objects) error {
	switch coordinator := objects.Coordinator; {
	case objects.Only != "", objects.MissesKinds(), !objects.PoliciesListed():
		return errors.New("the Leases, LeaseCandidates and LeasePolicies of all namespaces cannot be listed; apply this release's config/crd and config/adopt, or its chart")
	case !coordinator.Recorded:
		return fmt.Errorf("the coordinator's settings are not known: %s", cmp.Or(coordinator.Assumed, "no coordinator is active"))
	case !coordinator.WatchesPods:
		return errors.New("the coordinator does not watch Pods; install it with config/pods")
	}
	return nil
}

// lookAt finds the facts. last has what the last look found of each workload. progress is called for each election.
func (a *adopter) lookAt(ctx context.Context, objects *cmdbase.Objects, scope standing.Scope, last map[types.UID]standing.Workload, progress func()) (*look, error) {
	if err := checkReadable(objects); err != nil {
		return nil, err
	}
	limited, cancel := objects.WithAnswerTimeout(ctx)
	defer cancel()
	optedOut, err := snapshot.ListOptedOut(limited, objects.API)
	if err != nil {
		return nil, err
	}
	l := &look{Scope: scope, OptedOut: optedOut, skipped: map[types.NamespacedName]string{}}
	outdated := l.judgeStored(limited, objects, last)
	if len(outdated) > 0 {
		objects = objects.Replaced(objects.WithoutAdoptions(outdated))
	}
	if err := a.prepare(ctx, objects); err != nil {
		return nil, err
	}
	isHandled := objects.IsHandled()
	plans, errByLease := a.planElections(ctx, func(yield func(*election.Explanation) bool) {
		for _, x := range a.elections() {
			switch why := scope.WhySkipped(a.electionOf(x), optedOut); {
			case !cmdbase.IsPlain(x):
			case why != "":
				l.skipped[x.Key] = why
			case !isHandled(x.Key.Namespace):
				l.skipped[x.Key] = "no active coordinator handles its namespace"
			case ctx.Err() != nil || !yield(x):
				return
			}
			progress()
		}
	})
	for _, plan := range plans {
		planned := a.planned(plan)
		l.Planned = append(l.Planned, planned)
		if why := scope.WhySkipped(planned.Election, optedOut); why != "" {
			l.skipped[plan.before.Key] = why
		}
	}
	for key, err := range errByLease {
		l.skipped[key] = err.Error()
		// The owner of a Pod may be of any kind, or just deleted.
		if cmdbase.IsFailure(err) && !apierrors.IsForbidden(err) && !apierrors.IsNotFound(err) {
			l.errs = append(l.errs, err)
		}
	}
	for _, failure := range objects.Failures() {
		l.errs = append(l.errs, failure.Err)
	}
	l.IsComplete = len(l.errs) == 0 && len(objects.Unusable()) == 0
	return l, ctx.Err()
}

// judgeStored fills in l.Stored, and returns the policies of standing adoption that no longer fit their lease's holder.
func (l *look) judgeStored(ctx context.Context, objects *cmdbase.Objects, last map[types.UID]standing.Workload) (outdated []types.NamespacedName) {
	withoutPods := map[string][]int{}
	for _, p := range objects.Policies("") {
		stored := standing.Stored{LeasePolicy: p}
		if key := client.ObjectKeyFromObject(p); standing.Owns(p) {
			_, stored.IsSuperseded = objects.Settings.Adopted[key]
			for other := range objects.PolicyIndex().Matching(key) {
				stored.IsSuperseded = stored.IsSuperseded || other.Key != key
			}
			x := objects.Of(key)
			if x.Adoption == nil || len(x.Ranking) == 0 {
				namespace := cmp.Or(p.Spec.Pods.Namespace, p.Namespace)
				withoutPods[namespace] = append(withoutPods[namespace], len(l.Stored))
			}
			if x.Replicas.Unread == "" && isOutdated(x) {
				outdated = append(outdated, key)
			}
		}
		l.Stored = append(l.Stored, stored)
	}
	if len(withoutPods) == 0 {
		return outdated
	}
	for namespace, read := range workloads.ReadAll(ctx, objects.API, slices.Sorted(maps.Keys(withoutPods))) {
		l.errs = append(l.errs, read.Errs...)
		for _, i := range withoutPods[namespace] {
			if stored := &l.Stored[i]; len(read.Errs) == 0 && !hasWorkload(stored.LeasePolicy, read.Workloads) {
				stored.Workload = min(last[stored.UID]+1, standing.Gone)
			}
		}
	}
	return outdated
}

// isOutdated reports whether other Pods hold the lease while none of the selected ones runs, or whether the named container is gone. While
// both old and new Pods run, nothing says which workload is meant to stay.
func isOutdated(x *election.Explanation) bool {
	runs := func(c election.Standing) bool { return c.Pod == nil || c.Pod.State == strategy.PodRunning }
	return stale.NeedsHolderPod(x) && !slices.ContainsFunc(x.Ranking, runs) || x.Adoption != nil && lacksContainer(x)
}

// hasWorkload reports whether the policy selects a Pod, or would select those of a workload.
func hasWorkload(p *v1alpha1.LeasePolicy, all *leadership.Workloads) bool {
	selector, err := protocol.ParseSelector(policy.Parse(p).Pods.Selector)
	return err != nil ||
		slices.ContainsFunc(all.Pods, func(pod *corev1.Pod) bool { return !podinfo.Finished(pod) && selector.Matches(labels.Set(pod.Labels)) }) ||
		slices.ContainsFunc(all.List, func(w leadership.Workload) bool { return selector.Matches(labels.Set(w.Template.Labels)) })
}

// electionOf returns what standing adoption knows of a plain election before it looks for its Pods.
func (a *adopter) electionOf(x *election.Explanation) standing.Election {
	e := standing.Election{Namespace: x.Key.Namespace}
	_, isConfigured := a.objects.Settings.Adopted[x.Key]
	switch set := x.Resolved.Strategy; {
	case x.Resolved.Policy != nil && x.Resolved.Policy.KeepsUnadopted:
		e.CoveredBy = "LeasePolicy " + x.Resolved.Policy.Key.Name + ", which unadopt has left,"
	case x.Resolved.Policy != nil:
		e.CoveredBy = "LeasePolicy " + x.Resolved.Policy.Key.Name
	case isConfigured:
		e.CoveredBy = "adoptedLeases in the coordinator's configuration"
	case set.Value != "" && set.Source != strategy.SourceCoordinator:
		e.CoveredBy = "a strategy of its own"
	case protocol.Read(x.Lease).Paused:
		e.CoveredBy = "a pause"
	}
	return e
}

// planned returns the plan as standing adoption would write it.
func (a *adopter) planned(plan *adoptionPlan) standing.Planned {
	p := standing.Planned{Election: a.electionOf(plan.before), Policy: plan.policy.DeepCopy()}
	p.PodsNamespace, p.IsControlPlane = plan.workload.pods.Namespace, plan.workload.isControlPlane
	if p.Policy.Spec.Strategy == "" && !p.IsControlPlane {
		// The lease follows the coordinator's --strategy, which could otherwise stop the healthy leader of a controller that no operator chose.
		p.Policy.Spec.Preemption = v1alpha1.LeasePreemptionNever
	}
	return p
}

// printStandingSkips says which of the planned leases standing adoption leaves alone, if it is on and the user may know.
func (a *adopter) printStandingSkips(ctx context.Context, plans []*adoptionPlan) {
	if len(plans) == 0 {
		return
	}
	ctx, cancel := a.objects.WithAnswerTimeout(ctx)
	defer cancel()
	adopters, _ := snapshot.ListAdopters(ctx, a.objects.API)
	if len(adopters) == 0 {
		return
	}
	optedOut, err := snapshot.ListOptedOut(ctx, a.objects.API)
	if err != nil {
		cmdbase.Warn(a.Streams, "%v", err)
	}
	for _, plan := range plans {
		e := a.planned(plan).Election
		if !slices.ContainsFunc(adopters, func(i standing.Installation) bool { return i.Scope.WhySkipped(e, optedOut) == "" }) {
			a.Say("Standing adoption skips %s: %s.", plan.before.Key, adopters[0].Scope.WhySkipped(e, optedOut))
		}
	}
}
