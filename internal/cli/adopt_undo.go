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
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// NewUnadopt returns the command unadopt.
func NewUnadopt(streams Streams, cluster Cluster) *cobra.Command {
	o := newOperation(streams, cluster)
	command := &cobra.Command{
		Use:   "unadopt LEASE",
		Short: "Return a lease to plain leader election",
		Long: `Undo 'adopt', so that a lease uses plain (uncoordinated) leader election again. unadopt removes the lease from its
LeasePolicy, and deletes the policy if no other lease is left in it. unadopt also removes everything that
lease-coordinator has written on the Lease. The current leader keeps leading. The command works even if no coordinator is
running.` + operationCodes,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			on, x, err := o.leaseOf(cmd.Context(), args)
			if err != nil {
				return err
			}
			return o.unadopt(cmd.Context(), on, x)
		},
	}
	command.ValidArgsFunction = o.completeLease
	o.addFlags(command)
	return command
}

func (o *operation) unadopt(ctx context.Context, on *objects, x *election.Explanation) error {
	policies, err := policiesWithout(on, x.Key)
	if err != nil {
		return err
	}
	if x.Adoption == nil && len(policies) == 0 && (x.Lease == nil || x.Lease.Annotations[v1alpha1.AdoptAnnotation] == "") {
		o.say("%s is not adopted.", x.Key)
		return nil
	}
	if x.Resolved.Pods.Source == strategy.SourceCoordinator && x.Lease.Annotations[v1alpha1.AdoptAnnotation] == "" {
		warn(o.streams, "a coordinator adopts it again while its configuration has it in adoptedLeases, or a LeasePolicy that you may not read names it")
	}
	o.say("Returning %s to plain leader election.", x.Key)
	for _, p := range policies {
		if len(p.Spec.Leases) == 0 {
			o.say("This deletes LeasePolicy %s.", p.Name)
		} else {
			o.say("This removes it from LeasePolicy %s.", p.Name)
		}
	}
	if o.dryRun == "client" || on.config == nil {
		return nil
	}
	if err := o.agreed(); err != nil {
		return err
	}
	api, err := dynamic.NewForConfig(on.config)
	if err != nil {
		return failed(err)
	}
	for _, p := range policies {
		if len(p.Spec.Leases) == 0 {
			err = deletePolicy(ctx, api, p, o.serverDryRun())
		} else {
			_, err = writePolicy(ctx, api, p, o.serverDryRun())
		}
		if err != nil {
			return asOutcome(err)
		}
	}
	if x.Adoption == nil && len(x.Ranking) > 0 || x.Lease == nil {
		// What is on the Lease belongs to its registered candidates.
		return o.write(ctx, on.config, requestRemoval(x), o.serverDryRun()...)
	}
	edit := snapshot.Edit{Lease: x.Key, Annotations: map[string]*string{}, Labels: map[string]*string{v1alpha1.SteeredLabel: nil}}
	// The coordinator may have written more since the Lease was read.
	for _, name := range slices.Concat(v1alpha1.LeaseAnnotations(), slices.Collect(maps.Keys(x.Lease.Annotations))) {
		if strings.HasPrefix(name, v1alpha1.Group+"/") || strings.HasPrefix(name, v1alpha1.DrainAnnotationPrefix) {
			edit.Annotations[name] = nil
		}
	}
	return o.write(ctx, on.config, []snapshot.Edit{edit}, o.serverDryRun()...)
}

// requestRemoval returns the edit that removes only the annotations that ask for an adoption, if the Lease has them.
func requestRemoval(x *election.Explanation) []snapshot.Edit {
	if x.Lease == nil || x.Lease.Annotations[v1alpha1.AdoptAnnotation] == "" {
		return nil
	}
	return []snapshot.Edit{annotating(x.Key, protocol.PodSelection{}.Request(""))}
}

// policiesWithout returns the policies that adopt the lease, as they are to be without it. Each would take the place of the one before.
func policiesWithout(on *objects, lease types.NamespacedName) (policies []*v1alpha1.LeasePolicy, _ error) {
	for p := range on.PolicyIndex().Matching(lease) {
		if p.Pods.Selector == "" {
			break
		}
		rest := on.Policy(p.Key).DeepCopy()
		rest.Spec.Leases = slices.DeleteFunc(rest.Spec.Leases, func(name string) bool { return name == lease.Name })
		if policy.Parse(rest).Matches(lease) {
			return nil, refused("a pattern of LeasePolicy %s matches %s; edit or delete that policy", p.Key, lease.Name)
		}
		policies = append(policies, rest)
	}
	return policies, nil
}
