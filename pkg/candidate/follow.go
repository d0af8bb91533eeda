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

package candidate

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/dynamic"

	"github.com/lease-coordinator/coordinator/internal/kube/httpclient"
)

// watchFor is the shortest life of a watch. Up to as much again is added at random, so that candidates which were started
// together do not reconnect together.
const watchFor = 5 * time.Minute

// follower keeps up with one object, by a list and a watch.
type follower struct {
	api *api
	of  dynamic.ResourceInterface
	// name returns the object's name. When it changes, the watch is to be restarted by renew.
	name func() string
	// see is called with each state of the object, nil if there is none, and its version. previous is the version directly
	// before it, or 0 after a list, which skips versions.
	see func(obj *unstructured.Unstructured, version, previous uint64)
	// shown is the version that see was last called with.
	shown uint64
	// complain is called with errors, and with nil once all is well again.
	complain func(error)
	// again, if set, is called after each list except the first. If it returns an error, run returns that.
	again func() error
	// renew restarts the watch.
	renew <-chan struct{}
	// retry is the longest time between attempts.
	retry time.Duration
	// patience is how long to wait for a watch to begin. It grows while none does, since the server may be slow.
	patience time.Duration
}

// run follows the object until ctx ends, or until the API server refuses to show such objects at all.
func (f *follower) run(ctx context.Context) error {
	pause := f.retry / 4
	for first := true; ; {
		name := f.name()
		version, err := f.list(ctx, name)
		if err == nil {
			f.complain(nil)
			pause = f.retry / 4
			if !first && f.again != nil {
				if err := f.again(); err != nil {
					return err
				}
			}
			first = false
			err = f.watch(ctx, name, version)
		}
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case apierrors.IsNotFound(err), apierrors.IsForbidden(err):
			return err
		case err != nil:
			f.complain(err)
			if err := sleep(ctx, jitter(pause)); err != nil {
				return err
			}
			pause = min(2*pause, f.retry)
		}
	}
}

func (f *follower) list(ctx context.Context, name string) (uint64, error) {
	obj, version, err := f.api.read(ctx, f.of, name)
	if err != nil {
		return 0, fmt.Errorf("reading %s: %w", name, err)
	}
	f.see(obj, version, 0)
	f.shown = version
	return version, nil
}

// errShort says that a watch ended before it was of use, and that the next one should not be started at once.
var errShort = errors.New("the watch ended at once")

// watch watches the object from that version on. It returns nil when it is time for the next list and watch.
func (f *follower) watch(ctx context.Context, name string, version uint64) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	life := watchFor + rand.N(watchFor)
	options := onlyThe(name)
	options.ResourceVersion = fmt.Sprint(version)
	options.AllowWatchBookmarks = true
	seconds := int64(life / time.Second)
	options.TimeoutSeconds = &seconds

	f.patience = max(f.patience, f.api.timeout)
	ctx, setup := httpclient.ObserveSetup(ctx)
	established := time.AfterFunc(f.patience, cancel)
	w, err := f.of.Watch(ctx, options)
	if !established.Stop() {
		f.patience = min(2*f.patience, f.api.patience)
		if err == nil {
			w.Stop()
			err = context.DeadlineExceeded
		}
	}
	if f.api.noted(err, setup) != nil {
		return fmt.Errorf("watching %s: %w", name, err)
	}
	defer w.Stop()
	// In case the server does not end it by then, as it should.
	expired := time.NewTimer(life + f.api.timeout)
	defer expired.Stop()
	for began, events := time.Now(), 0; ; events++ {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-expired.C:
			return nil
		case <-f.renew:
			return nil
		case e, ok := <-w.ResultChan():
			if !ok {
				if events == 0 && time.Since(began) < time.Second {
					return fmt.Errorf("watching %s: %w", name, errShort)
				}
				return nil
			}
			if again, err := f.take(name, e); again || err != nil {
				return err
			}
		}
	}
}

// take handles an event. again says that it is time for the next list and watch.
func (f *follower) take(name string, e watch.Event) (again bool, err error) {
	if e.Type == watch.Error {
		if err := apierrors.FromObject(e.Object); !apierrors.IsResourceExpired(err) && !apierrors.IsGone(err) {
			return false, fmt.Errorf("watching %s: %w", name, err)
		}
		return true, nil
	}
	obj, ok := e.Object.(*unstructured.Unstructured)
	if !ok {
		return false, fmt.Errorf("watching %s: unexpected %T", name, e.Object)
	}
	if e.Type == watch.Bookmark || obj.GetName() != name {
		return false, nil
	}
	version, err := parseObjectVersion(obj.GetResourceVersion())
	if err != nil {
		return false, fmt.Errorf("watching %s: %w", name, err)
	}
	if e.Type == watch.Deleted {
		obj = nil
	}
	f.see(obj, version, f.shown)
	f.shown = version
	return false, nil
}

func jitter(d time.Duration) time.Duration { return d + rand.N(d/2+1) }

// sleep waits, and returns an error if ctx ends first.
func sleep(ctx context.Context, d time.Duration) error {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// sight tells whether a watch shows what is known from the answers to reads and writes. If it does not, its connection may
// be dead.
type sight struct {
	shown, known uint64
	// since is when the watch last showed something, or when it began to lag behind.
	since time.Duration
	// renew restarts the watch.
	renew chan struct{}
}

func newSight() sight { return sight{renew: make(chan struct{}, 1)} }

func (s *sight) learn(version uint64, now time.Duration) {
	if s.known <= s.shown {
		s.since = now
	}
	s.known = max(s.known, version)
}

func (s *sight) show(version uint64, now time.Duration) {
	if version > s.shown {
		s.shown, s.since = version, now
	}
}

func (s *sight) stale(now, grace time.Duration) bool {
	return s.known > s.shown && now-s.since > grace
}

// refresh restarts a watch that is stale.
func (s *sight) refresh(now time.Duration) {
	s.since = now
	poke(s.renew)
}

// forget forgets all versions, since they mean nothing any more.
func (s *sight) forget() { *s = sight{renew: s.renew} }
