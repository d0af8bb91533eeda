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
	"context"
	"slices"

	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
)

// explainWithNodes explains the plans again, with the Nodes of their Pods. The coordinator will go by those Nodes, but they are not read
// for a lease that uses plain election. The user need not be allowed to read them.
func (a *adopter) explainWithNodes(ctx context.Context, plans ...*adoptionPlan) {
	var nodeNames []string
	for _, plan := range plans {
		for _, candidate := range plan.after.Ranking {
			nodeNames = append(nodeNames, candidate.Node)
		}
	}
	if a.objects.API == nil || len(nodeNames) == 0 {
		return
	}
	ctx, cancel := a.objects.WithAnswerTimeout(ctx)
	defer cancel()
	err := a.objects.FetchNodesOfPods(ctx, a.objects.API.Core, nodeNames)
	a.explainAfter(plans)
	replacesLeader := func(plan *adoptionPlan) bool { return plan.after.SkewBesideLive() != "" }
	if err != nil && slices.ContainsFunc(plans, replacesLeader) {
		cmdbase.Warn(a.Streams, "assuming that no Pod's node is down: %v", err)
	}
}
