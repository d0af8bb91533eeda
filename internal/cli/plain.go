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

package cli

import (
	"context"
	"errors"
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/lease-coordinator/coordinator/internal/cli/adopt"
	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/inspect/explain"
	"github.com/lease-coordinator/coordinator/internal/inspect/stale"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// leasesToShow is like Reading.Leases, but also returns the leases that use plain election if those are to be shown. It fetches the Pods
// of their holders into objects, and those that show whether an adoption is stale.
func leasesToShow(ctx context.Context, reading *cmdbase.Reading, objects *cmdbase.Objects, name string, isTextOutput bool) ([]types.NamespacedName, error) {
	keys, err := reading.Leases(objects, name)
	if name == "" && reading.ShowsPlain(isTextOutput) {
		keys = objects.Coordinated(objects.Namespace)
		for _, lease := range objects.Leases(objects.Namespace) {
			if protocol.IsElection(lease) {
				keys = append(keys, types.NamespacedName{Namespace: lease.Namespace, Name: lease.Name})
			}
		}
		slices.SortFunc(keys, ledger.CompareKeys)
		keys, err = reading.Selected(objects, slices.Compact(keys))
	}
	if err != nil || objects.API == nil {
		return keys, err
	}
	fetchHolderPods(ctx, objects, keys, cmdbase.IsPlain, cmdbase.PodsTimeout)
	fetchStaleHolderPods(ctx, objects, keys)
	return keys, nil
}

// fetchHolderPods fetches the Pods of the holders of those leases that are wanted. It ignores errors, since all commands work without them.
func fetchHolderPods(ctx context.Context, objects *cmdbase.Objects, keys []types.NamespacedName, wanted func(*election.Explanation) bool, timeout time.Duration) {
	var leases []*coordinationv1.Lease
	for _, key := range keys {
		if explanation := objects.Of(key); wanted(explanation) {
			leases = append(leases, explanation.Lease)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	objects.FetchHolderPods(ctx, objects.API.Core, leases)
}

// plainOf describes a lease that uses plain election, and returns nil for a coordinated lease. Plain election clears spec.strategy, so a
// Lease with that field counts as coordinated even if no LeaseCandidates are served, as happens while the feature gates are being disabled.
func plainOf(objects *cmdbase.Objects, explanation *election.Explanation) *explain.Plain {
	if !cmdbase.IsPlain(explanation) || ptr.Deref(explanation.Lease.Spec.Strategy, "") != "" {
		return nil
	}
	plain := &explain.Plain{Since: explanation.Lease.Spec.AcquireTime, Transitions: protocol.Read(explanation.Lease).Transitions}
	if pod := objects.HolderPod(explanation.Lease); pod != nil {
		plain.Pod = pod.Name
		plain.Node = pod.Spec.NodeName
	}
	return plain
}

// newAdoptionAdvisor returns a function that adds to the description of a plain election either the adopt command line, or the reason
// why the lease cannot be adopted. All calls of that function share one deadline of PodsTimeout.
func newAdoptionAdvisor(reading *cmdbase.Reading, objects *cmdbase.Objects) func(context.Context, types.NamespacedName, *explain.Plain) {
	advisor := adopt.NewAdvisor(reading, objects)
	deadline := time.Now().Add(cmdbase.PodsTimeout)
	return func(ctx context.Context, key types.NamespacedName, plain *explain.Plain) {
		ctx, cancel := context.WithDeadline(ctx, deadline)
		defer cancel()
		var err error
		var doubt *podinfo.Doubt
		switch plain.Adopt, err = advisor.Command(ctx, objects.Of(key)); {
		case errors.As(err, &doubt):
			plain.WhyNotAdopt = "adopt --all skips it: " + doubt.Error()
		case cmdbase.IsRefusal(err):
			plain.WhyNotAdopt = "adopt refuses it: " + err.Error()
		case err != nil:
			plain.WhyNotAdopt = "whether it can be adopted is unknown: " + err.Error()
		}
	}
}

// fetchStaleHolderPods fetches the Pods by which View.StaleAdoption judges these leases. Without a Pod, the policy's status decides.
func fetchStaleHolderPods(ctx context.Context, objects *cmdbase.Objects, keys []types.NamespacedName) {
	if objects.API != nil {
		fetchHolderPods(ctx, objects, keys, stale.NeedsHolderPod, max(cmdbase.PodsTimeout, objects.API.Config.Timeout))
	}
}

// staleWarning says what is wrong with an adoption, and how to mend it.
func staleWarning(reading *cmdbase.Reading, adoption *stale.Adoption) string {
	return adoption.Problem() + ". " + adoption.Remedy(reading.PluginCommand())
}

// warnOfPlainLeases names the leaders that a drain leaves on the node, and the adoptions that it cannot use.
func warnOfPlainLeases(o *cmdbase.Operation, n *node) {
	for _, l := range n.plainLeases() {
		cmdbase.Warn(o.Streams, "cannot move %s/%s: its leader on %s uses plain leader election; see 'adopt'", l.Namespace, l.Name, n.name)
	}
	for _, explanation := range n.leases {
		if adoption := n.on.View().StaleAdoption(explanation); adoption != nil {
			cmdbase.Warn(o.Streams, "%s", staleWarning(o.Reading, adoption))
		}
	}
}
