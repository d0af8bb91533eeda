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
	"fmt"
	"slices"
	"time"

	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/inspect/explain"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// podsTimeout limits the search for the Pods of plain electors, which are only shown.
const podsTimeout = 5 * time.Second

func (r *reading) addIncludePlain(fs *pflag.FlagSet) {
	fs.BoolVar(&r.includePlain, "include-plain", false, "Also show leases that use plain (uncoordinated) leader election. Default: true when the command reads a live cluster and prints text, and false otherwise.")
}

func (r *reading) showsPlain(text bool) bool {
	return r.includePlain || text && len(r.files) == 0 && !r.command.Flags().Changed("include-plain")
}

// elections is leases, with those of plain election if they are to be shown.
func (r *reading) elections(ctx context.Context, on *objects, name string, text bool) ([]types.NamespacedName, error) {
	keys, err := r.leases(on, name)
	if name == "" && r.showsPlain(text) {
		keys = on.Coordinated(on.namespace)
		for _, l := range on.Leases(on.namespace) {
			if protocol.IsElection(l) {
				keys = append(keys, types.NamespacedName{Namespace: l.Namespace, Name: l.Name})
			}
		}
		slices.SortFunc(keys, ledger.CompareKeys)
		keys, err = r.selected(on, slices.Compact(keys))
	}
	if err != nil || on.api == nil {
		return keys, err
	}
	ctx, cancel := context.WithTimeout(ctx, podsTimeout)
	defer cancel()
	unreadable := map[string]bool{}
	for _, key := range keys {
		if x := on.of(key); isPlain(x) && !unreadable[key.Namespace] {
			unreadable[key.Namespace] = on.FetchHolderPod(ctx, on.api.Core, x.Lease) != nil
		}
	}
	return keys, nil
}

// selected returns the leases that --selector matches.
func (r *reading) selected(on *objects, keys []types.NamespacedName) ([]types.NamespacedName, error) {
	if r.selector == "" {
		return keys, nil
	}
	selector, err := labels.Parse(r.selector)
	if err != nil {
		return nil, fmt.Errorf("--selector: %w", err)
	}
	return slices.DeleteFunc(keys, func(key types.NamespacedName) bool {
		l := on.view().Ledger.Known(key).Lease
		return l == nil || !selector.Matches(labels.Set(l.Labels))
	}), nil
}

func isPlain(x *election.Explanation) bool {
	return x.Lease != nil && x.Decision.Reason == election.ReasonNoCandidates && protocol.IsElection(x.Lease)
}

// plain returns nil for a lease that is coordinated.
func (o *objects) plain(x *election.Explanation) *explain.Plain {
	if !isPlain(x) {
		return nil
	}
	p := &explain.Plain{Since: x.Lease.Spec.AcquireTime, Transitions: protocol.Read(x.Lease).Transitions, Adopt: pluginName + " adopt " + x.Key.String()}
	if pod := o.HolderPod(x.Lease); pod != nil {
		p.Pod, p.Node = pod.Name, pod.Spec.NodeName
	}
	return p
}
