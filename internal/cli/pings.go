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
type readMoving func() (*cmdbase.Objects, []*election.Explanation, error)

// readAfterPings repeats read while a standby of one of its leases has yet to answer a ping: until then, nobody can predict who takes
// over. It waits only as long as one ping may take, since the coordinator may keep sending new ones.
func (o *operation) readAfterPings(ctx context.Context, read readMoving) error {
	var deadline time.Time
	for {
		on, leases, err := read()
		if err != nil {
			return err
		}
		switch pinged := pingedStandby(leases); {
		case pinged == "" || on.API == nil:
			return nil
		case deadline.IsZero():
			// The cluster's time is known only to the second.
			deadline = time.Now().Add(on.Settings.ElectionDuration + time.Second)
			o.Say("Waiting for %s to answer a ping.", host(pinged))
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
	for _, x := range leases {
		for _, c := range x.Ranking {
			if c.State == election.StateWaiting && c.Name != x.Leader() && x.Live(&c) {
				return c.Name
			}
		}
	}
	return ""
}

// leaseAfterPings reads the lease that the arguments name; see readAfterPings.
func (o *operation) leaseAfterPings(ctx context.Context, args []string) (on *cmdbase.Objects, x *election.Explanation, err error) {
	err = o.readAfterPings(ctx, func() (_ *cmdbase.Objects, _ []*election.Explanation, err error) {
		on, x, err = o.LeaseOf(ctx, args)
		return on, []*election.Explanation{x}, err
	})
	return on, x, err
}

// candidateAfterPings reads the candidate that the first argument names; see readAfterPings.
func (o *operation) candidateAfterPings(ctx context.Context, args []string) (on *cmdbase.Objects, c *election.Standing, err error) {
	err = o.readAfterPings(ctx, func() (_ *cmdbase.Objects, _ []*election.Explanation, err error) {
		if on, c, err = o.candidateOf(ctx, args); err != nil {
			return nil, nil, err
		}
		return on, []*election.Explanation{on.Of(types.NamespacedName{Namespace: c.Namespace, Name: c.LeaseName})}, nil
	})
	return on, c, err
}

// nodeAfterPings reads the node of that name; see readAfterPings. Only the leases that it leads are waited for.
func (o *operation) nodeAfterPings(ctx context.Context, name string) (n *node, err error) {
	err = o.readAfterPings(ctx, func() (_ *cmdbase.Objects, led []*election.Explanation, err error) {
		if n, err = o.nodeCalled(ctx, name); err != nil {
			return nil, nil, err
		}
		for _, x := range n.leases {
			if n.leads(x) {
				led = append(led, x)
			}
		}
		return n.on, led, nil
	})
	return n, err
}
