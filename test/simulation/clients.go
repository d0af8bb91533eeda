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

package simulation

import (
	"errors"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Client is the library that a plain elector uses. Their loops are client-go's; this file has what differs.
type Client int

const (
	// ClientGo is k8s.io/client-go.
	ClientGo Client = iota
	// Java is the official client, kubernetes-client/java. Only a missing holder is a vacancy; it waits out an empty one.
	Java
	// DotNet is the official client, kubernetes-client/csharp. An empty holder is a vacancy. If the holder is missing, it tries to
	// create the Lease, which fails.
	DotNet
	// Rust is the crate kube-leader-election, polled by a program that exits if it gets an error while it waits. It goes by the Lease's
	// timestamps alone, and patches without a resourceVersion.
	Rust
)

// pollGap returns the time until the next attempt to acquire the lease.
func (e *elector) pollGap() time.Duration {
	if e.client == DotNet || e.client == Rust {
		return e.retry
	}
	if e.client == ClientGo || e.gap == 0 {
		// Java draws its jitter only once.
		e.gap = jitter(e.random, e.retry, jitterFactor)
	}
	return e.gap
}

// onAcquired calls lead as soon as the elector notices that it has acquired the lease. Java checks that once every retry period.
func (e *elector) onAcquired(lead func()) {
	if e.client != Java {
		lead()
		return
	}
	e.later(e.retry-(e.p.w.now-e.since)%e.retry, lead)
}

// attemptByTimestamps is one attempt of Rust.
func (e *elector) attemptByTimestamps(round int, mine record, done func(bool)) {
	finish := func(err error) {
		if errors.Is(err, errReserved) {
			e.p.w.violated("rule 28: %s is refused, although its client does not retry", e.identity)
		}
		switch {
		case e.round != round:
		case err != nil && !e.leading:
			e.stopped()
		default:
			done(err == nil)
		}
	}
	e.get(e.requestTimeout(), func(old record, err error) {
		now := e.p.clock()
		mine.acquire = now
		mine.renew = now
		switch {
		case e.round != round:
		case errors.Is(err, errNotFound):
			e.create(mine, finish)
		case err != nil:
			finish(err)
		case old.holder == e.identity:
			e.patch(func(r *record) { r.renew, r.seconds = now, mine.seconds }, finish)
		case now.After(old.renew.Add(time.Duration(old.seconds) * time.Second)):
			mine.transitions = old.transitions + 1
			e.patch(func(r *record) { *r = mine }, finish)
		case e.leading:
			e.giveUp()
		default:
			done(false)
		}
	})
}

// managedBy returns what the API server records of an elector's write.
func managedBy(manager string) []metav1.ManagedFieldsEntry {
	fields := metav1.NewFieldsV1(`{"f:spec":{"f:acquireTime":{},"f:renewTime":{}}}`)
	return []metav1.ManagedFieldsEntry{{Manager: manager, Operation: metav1.ManagedFieldsOperationUpdate, FieldsV1: fields}}
}

// patch changes the Lease as the server has it, with the elector's identity as field manager.
func (e *elector) patch(change func(*record), done func(error)) {
	e.p.write(e.lease, e.requestTimeout(), func() error {
		stored, err := e.p.w.server.lease(e.lease)
		if err != nil {
			return err
		}
		r := recordOf(stored)
		change(&r)
		l := &coordinationv1.Lease{ObjectMeta: stored.ObjectMeta, Spec: r.spec()}
		l.ManagedFields = managedBy(e.identity)
		_, err = e.p.w.server.updateLease(e.p, l)
		return err
	}, done)
}

// attemptByOwnDuration is one attempt of Java or .NET. Both read first, and wait for their own lease duration from every change of the
// record, whatever duration it states.
func (e *elector) attemptByOwnDuration(round int, mine record, done func(bool)) {
	now := mine.renew
	if e.client == Java {
		mine.renew, mine.acquire = now.Truncate(time.Millisecond), now.Truncate(time.Millisecond)
	}
	e.get(e.requestTimeout(), func(old record, err error) {
		if e.round != round {
			return
		}
		if err != nil && !apierrors.IsNotFound(err) {
			done(false)
			return
		}
		incomplete := err != nil || e.cached.Spec.HolderIdentity == nil || old.acquire.IsZero() || old.renew.IsZero()
		if err != nil || incomplete && e.client == DotNet {
			e.createAs(round, mine, done)
			return
		}
		// Neither client knows these fields.
		if old.preferred, old.strategy = "", ""; old != e.observed {
			e.observe(old)
		}
		vacant := incomplete || old.holder == "" && e.client == DotNet
		switch {
		case e.isLeader():
			mine.acquire, mine.transitions = old.acquire, old.transitions
		case vacant || !now.Before(e.observedAt.Add(e.timing.lease)):
			mine.transitions = old.transitions + 1
		default:
			done(false)
			return
		}
		e.updateAs(round, mine, done)
	})
}
