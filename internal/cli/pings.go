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
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/election"
)

// readMoving reads the cluster, and returns the leases that a command may move.
type affectedLeasesReader func() (*cmdbase.Objects, []*election.Explanation, error)

// readAfterPings repeats read while a standby of one of its leases has yet to answer a ping: until then, nobody can predict who takes
// over. It waits only as long as one ping may take, since the coordinator may keep sending new ones.
func (o *operation) readAfterPings(ctx context.Context, read affectedLeasesReader) error {
	var deadline time.Time
	for {
		objects, leases, err := read()
		if err != nil {
			return err
		}
		switch standby := pingedStandby(leases); {
		case standby == "" || objects.API == nil:
			return nil
		case deadline.IsZero():
			// The cluster's time is known only to the second.
			deadline = time.Now().Add(objects.Settings.ElectionDuration + time.Second)
			o.Say("Waiting for %s to answer a ping.", host(standby))
		case time.Now().After(deadline):
			return nil
		}
		select {
		case <-ctx.Done():
			return cmdbase.Failed(ctx.Err())
		case <-time.After(pendingPoll):
		}
	}
}

// pingedStandby returns a candidate that does not lead, seems to be alive, and still has time to answer a ping; "" if there is none.
func pingedStandby(leases []*election.Explanation) string {
	for _, explanation := range leases {
		for _, candidate := range explanation.Ranking {
			if candidate.State == election.StateWaiting && candidate.Name != explanation.Leader() && explanation.Live(&candidate) {
				return candidate.Name
			}
		}
	}
	return ""
}

// leaseAfterPings reads the lease that the arguments name; see readAfterPings.
func (o *operation) leaseAfterPings(ctx context.Context, args []string) (objects *cmdbase.Objects, explanation *election.Explanation, err error) {
	err = o.readAfterPings(ctx, func() (_ *cmdbase.Objects, _ []*election.Explanation, err error) {
		objects, explanation, err = o.LeaseOf(ctx, args)
		return objects, []*election.Explanation{explanation}, err
	})
	return objects, explanation, err
}

// candidateAfterPings reads the candidate that the first argument names; see readAfterPings.
func (o *operation) candidateAfterPings(ctx context.Context, args []string) (objects *cmdbase.Objects, candidate *election.Standing, err error) {
	err = o.readAfterPings(ctx, func() (_ *cmdbase.Objects, _ []*election.Explanation, err error) {
		if objects, candidate, err = o.candidateOf(ctx, args); err != nil {
			return nil, nil, err
		}
		return objects, []*election.Explanation{objects.Of(types.NamespacedName{Namespace: candidate.Namespace, Name: candidate.LeaseName})}, nil
	})
	return objects, candidate, err
}

// nodeAfterPings reads the node of that name; see readAfterPings. Only the leases that it leads are waited for.
func (o *operation) nodeAfterPings(ctx context.Context, name string) (node *node, err error) {
	err = o.readAfterPings(ctx, func() (_ *cmdbase.Objects, ledLeases []*election.Explanation, err error) {
		if node, err = o.nodeCalled(ctx, name); err != nil {
			return nil, nil, err
		}
		for _, explanation := range node.leases {
			if node.leads(explanation) {
				ledLeases = append(ledLeases, explanation)
			}
		}
		return node.on, ledLeases, nil
	})
	return node, err
}
