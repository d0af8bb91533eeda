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

package sidecar

import (
	"context"
	"errors"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/watch"
	watchtools "k8s.io/client-go/tools/watch"
	"k8s.io/utils/ptr"

	"github.com/lease-coordinator/coordinator/internal/agent/leaseclient"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/pkg/candidate"
)

const (
	userAgent = "lease-coordinator-sidecar"
	// readTimeout is for one read of the Lease, and retryPause follows a watch that has ended.
	readTimeout, retryPause = 5 * time.Second, 500 * time.Millisecond
	watchSeconds            = 600
)

// leaseReader has the methods of leaseclient.Client that write nothing.
type leaseReader interface {
	Read(context.Context) (*coordinationv1.Lease, error)
	Watch(ctx context.Context, timeoutSeconds int64) (watch.Interface, error)
}

// watcher is the elector of a sidecar with --watch. It leads whenever another process of its Pod does.
type watcher struct {
	lease leaseReader
	pod   *corev1.Pod
	log   logr.Logger
	// changed is called when Holder may have changed. lead runs for each of this Pod's terms.
	changed  func()
	lead     func(ctx context.Context, token string, isValid func() bool)
	canRoute func() error

	latest atomic.Pointer[sighting]
}

func (w *watcher) sighting() sighting { return ptr.Deref(w.latest.Load(), sighting{}) }

// Run follows the Lease until ctx is done, or it names a holder that is refused.
func (w *watcher) Run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	defer running.Wait()
	defer cancel()
	leases := make(chan *coordinationv1.Lease)
	running.Go(func() { w.follow(ctx, leases) })
	term, endTerm := "", func() {}
	defer func() { endTerm() }()
	var expiry <-chan time.Time
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-expiry:
		case l := <-leases:
			next, err := w.sighting().after(l, w.pod, time.Now())
			if err != nil {
				return err
			}
			w.latest.Store(&next)
			expiry = time.After(time.Until(next.until))
		}
		w.changed()
		if present := w.sighting().ownTermAt(time.Now()); present != term {
			endTerm()
			term, endTerm = present, w.begin(ctx, present)
		}
	}
}

// begin runs lead for a term until end is called, which waits for it. It does nothing for the term "".
func (w *watcher) begin(ctx context.Context, term string) (end func()) {
	if term == "" {
		w.log.Info("This Pod no longer leads")
		return func() {}
	}
	w.log.Info("This Pod leads", "identity", w.Identity())
	ctx, cancel := context.WithCancel(ctx)
	var leading sync.WaitGroup
	leading.Go(func() { w.lead(ctx, term, func() bool { return w.sighting().ownTermAt(time.Now()) == term }) })
	return func() {
		cancel()
		leading.Wait()
	}
}

// follow sends each version of the Lease, and an empty one while there is none, until ctx is done.
func (w *watcher) follow(ctx context.Context, leases chan<- *coordinationv1.Lease) {
	for logged := ""; ctx.Err() == nil; sleep(ctx, retryPause) {
		switch err := w.followOnce(ctx, leases); {
		case err == nil || ctx.Err() != nil:
			logged = ""
		case err.Error() != logged:
			logged = err.Error()
			w.log.Error(err, "Could not follow the Lease")
		}
	}
}

// followOnce reads the Lease, and watches it until the watch ends or is silent for half a claim, as one on a dead connection is.
func (w *watcher) followOnce(ctx context.Context, leases chan<- *coordinationv1.Lease) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	silence := time.AfterFunc(readTimeout, cancel)
	defer silence.Stop()
	send := func(l *coordinationv1.Lease) {
		claim := protocol.DefaultClaim
		if protocol.HeldBy(l) != "" {
			claim = protocol.Read(l).Claim()
		}
		silence.Reset(claim / 2)
		select {
		case leases <- l:
		case <-ctx.Done():
		}
	}
	first, err := w.lease.Read(ctx)
	if err != nil {
		return err
	}
	send(first)
	events, err := w.lease.Watch(ctx, watchSeconds)
	if err != nil {
		return err
	}
	err = leaseclient.Until(ctx, events, func(l *coordinationv1.Lease) (bool, error) {
		send(l)
		return false, nil
	})
	if ctx.Err() != nil || errors.Is(err, watchtools.ErrWatchClosed) {
		return nil
	}
	return err
}

// Holder returns who leads at this moment.
func (w *watcher) Holder() candidate.Holder { return w.sighting().holderAt(time.Now()) }

// Identity returns the holder's identity if that runs in this Pod, and otherwise "".
func (w *watcher) Identity() string {
	if s := w.sighting(); s.isOwn {
		return s.holder.Identity
	}
	return ""
}

// Leader returns the holder that was last seen.
func (w *watcher) Leader() string { return w.sighting().holder.Identity }

var errNotRead = errors.New("the Lease has not been read yet; the log says why")

// CanLead returns an error until the Lease has been read, and traffic could be routed.
func (w *watcher) CanLead() error {
	if w.latest.Load() == nil {
		return errNotRead
	}
	return w.canRoute()
}

// Check finds nothing that a restart would mend.
func (*watcher) Check(*http.Request) error { return nil }

// Withdraw does nothing, since a watcher never stands.
func (*watcher) Withdraw() {}

// Return does nothing either.
func (*watcher) Return() {}

func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}
