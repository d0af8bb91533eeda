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
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/console"
	"github.com/lease-coordinator/coordinator/internal/inspect/plan"
)

// await follows the leases until each of them is led by somebody else, who has renewed it, and shows how far they are.
func await(ctx context.Context, o *cmdbase.Operation, on *cmdbase.Objects, moves []*plan.Change, c change) error {
	begun, timeout := time.Now(), o.Timeout
	for _, m := range moves {
		namespace, name, _ := strings.Cut(m.Lease, "/")
		timeout = max(timeout, timeoutFor(o, on.Of(types.NamespacedName{Namespace: namespace, Name: name})))
	}
	for _, key := range c.must {
		timeout = max(timeout, timeoutFor(o, on.Of(key)))
	}
	unlimited := ctx
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	for _, m := range moves {
		fmt.Fprintf(o.Streams.Out, "%s:\n", console.Clean(m.Lease))
		namespace, name, _ := strings.Cut(m.Lease, "/")
		is, x := "", on.Of(types.NamespacedName{Namespace: namespace, Name: name})
		hasMoved := func(object *coordinationv1.Lease) (bool, error) {
			l := readLease(object)
			l.Holder = x.NameOf(l.Holder)
			if now := phase(l) + workNote(object); now != is {
				fmt.Fprintf(o.Streams.Out, "%6.1fs  %s\n", time.Since(begun).Seconds(), now)
				is = now
			}
			switch _, open := object.Annotations[v1alpha1.HandoffToAnnotation]; {
			case len(c.must) > 0 && !open && l.Holder == m.From && l.Preferred == "":
				return false, cmdbase.Refused("cannot hand off %s: %s", m.Lease, whyRefused(unlimited, o, on, x.Key, c))
			case !l.Renewal() || l.Holder == m.From:
				return false, nil
			}
			if c.outcome.sawLeader(m.Lease, l.Holder); c.to != "" && l.Holder != c.to {
				return false, console.Ended{Code: cmdbase.ExitAnother, Err: fmt.Errorf("%s leads %s, not %s", l.Holder, m.Lease, c.to)}
			}
			return true, nil
		}
		err := retryUnanswered(ctx, o, begun.Add(timeout), func() error {
			return cmdbase.Follow(ctx, on.API.Coordination.Leases(namespace), fields.OneTermEqualSelector(metav1.ObjectNameField, name), hasMoved)
		})
		var ended console.Ended
		switch {
		case err == nil:
		case errors.As(err, &ended):
			return ended
		case errors.Is(ctx.Err(), context.DeadlineExceeded):
			return console.Ended{Code: cmdbase.ExitUnderWay, Err: fmt.Errorf("the hand-off of %s is still in progress after %s: %s", m.Lease, timeout, cmp.Or(is, "the Lease was not read again in that time"))}
		default:
			return cmdbase.Failed(fmt.Errorf("watching lease %s: %w", m.Lease, err))
		}
	}
	return awaitPending(unlimited, o, begun, timeout, c)
}

// pendingPoll is the time between two readings of the cluster while a change is pending.
const pendingPoll = time.Second

// awaitPending checks the outcome itself, since leaders may have changed in ways that were not predicted.
func awaitPending(ctx context.Context, o *cmdbase.Operation, begun time.Time, timeout time.Duration, c change) error {
	deadline := begun.Add(timeout)
	for c.pending != nil {
		var pending string
		err := retryUnanswered(ctx, o, deadline, func() (err error) {
			pending, err = c.pending(ctx)
			return err
		})
		switch {
		case err != nil, pending == "":
			return err
		case !time.Now().Before(deadline):
			return console.Ended{Code: cmdbase.ExitUnderWay, Err: fmt.Errorf("still in progress after %s: %s", timeout, pending)}
		}
		select {
		case <-ctx.Done():
			return cmdbase.Failed(ctx.Err())
		case <-time.After(min(pendingPoll, time.Until(deadline))):
		}
	}
	return nil
}

// retryUnanswered repeats a reading for as long as it does not reach the API server, until the deadline, and returns its last error. The
// change that is awaited may itself take the server's address away for a while, if that is a virtual IP.
func retryUnanswered(ctx context.Context, o *cmdbase.Operation, deadline time.Time, read func() error) error {
	for attempt := 1; ; attempt++ {
		err := read()
		_, unanswered := errors.AsType[*url.Error](err)
		if !unanswered || ctx.Err() != nil || time.Until(deadline) < pendingPoll {
			return err
		}
		if attempt == 1 {
			cmdbase.Warn(o.Streams, "the API server does not answer; trying again: %v", err)
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(pendingPoll):
		}
	}
}
