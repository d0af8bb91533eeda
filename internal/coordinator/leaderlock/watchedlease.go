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

package leaderlock

import (
	"context"
	"sync"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/resourceversion"
	coordinationv1client "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// Watch connects the lock with the coordinator's watch of Leases.
type Watch struct {
	// Seen returns the Lease as the watch last showed it; nil if it never did.
	Seen func(types.NamespacedName) *coordinationv1.Lease
	// Failed is called with each error.
	Failed func(error)
	// Written is called with the duration of each successful write.
	Written func(took time.Duration)
	// Returned is called with the Lease that the API server returns to each read and write, and must neither keep nor modify it.
	Returned func(client.Object)
}

// watchedLeases reads a Lease from the watch of Leases, so that a standby costs no requests. It asks the API server only
// after a failed write, since the Lease may have changed, and while the watch shows no renewal: the watch may have ended, or
// the API server's versions may have gone back, so that the watch's reader ignores what is new. Only refused, taken and look may
// be called from other goroutines.
type watchedLeases struct {
	coordinationv1client.LeasesGetter
	watch Watch
	// settings is Config.Settings.
	settings func(holder string) (string, error)
	// headStart is how much longer than standbys a kube-apiserver is to wait for the lock; 0 if no kube-apiserver competes for it.
	headStart time.Duration
	ask       bool
	// read is the Lease's version when it was last read, from the watch or from the API server.
	read string

	mu sync.Mutex
	// shown is the Lease in the watch, which has shown it since then.
	shown *coordinationv1.Lease
	since time.Time
	// refusal is the last write's error, and refusedSince the time of the first error since anybody's write succeeded.
	refusal      error
	refusedSince time.Time
	// last is this coordinator's last successful write.
	last lockWrite
}

// lockWrite is the state of a Lease after a write, and the version that the watch showed before it.
type lockWrite struct {
	lease                  types.NamespacedName
	holder, version, shown string
}

// taken reports whether the watch shows that somebody else has written the lock after this coordinator's last write, and
// holds it. That can happen after a deletion, and the elector would notice only when it renews.
func (w *watchedLeases) taken() bool {
	w.mu.Lock()
	last := w.last
	w.mu.Unlock()
	seen := w.watch.Seen(last.lease)
	// A version that was shown before the write may date from before the API server's versions went back.
	if seen == nil || seen.ResourceVersion == last.shown || protocol.HolderOf(seen) == last.holder {
		return false
	}
	order, err := resourceversion.CompareResourceVersion(seen.ResourceVersion, last.version)
	return err == nil && order > 0
}

// look returns the Lease as the watch shows it, nil if it does not, and for how long it has been unchanged.
func (w *watchedLeases) look(key types.NamespacedName) (*coordinationv1.Lease, time.Duration) {
	seen := w.watch.Seen(key)
	w.mu.Lock()
	defer w.mu.Unlock()
	if !sameWrite(seen, w.shown) {
		w.shown, w.since = seen, time.Now()
	}
	return seen, time.Since(w.since)
}

// sameWrite reports whether both are the result of one write. After a restore of etcd, a version alone may repeat.
func sameWrite(a, b *coordinationv1.Lease) bool {
	return a != nil && b != nil && a.ResourceVersion == b.ResourceVersion && a.Spec.RenewTime.Equal(b.Spec.RenewTime)
}

// found records that the Lease was read.
func (w *watchedLeases) found(lease *coordinationv1.Lease) {
	if lease.ResourceVersion != w.read {
		w.read = lease.ResourceVersion
		// Somebody wrote.
		w.wrote(nil)
	}
}

// wrote records the result of a write.
func (w *watchedLeases) wrote(err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if err == nil || apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err) {
		// Somebody else's write succeeded.
		w.refusal = nil
		return
	}
	if w.refusal == nil {
		w.refusedSince = time.Now()
	}
	w.refusal = err
}

// refused returns the error of the last write, nil if it succeeded, and since when all writes have failed.
func (w *watchedLeases) refused() (since time.Time, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.refusedSince, w.refusal
}

// recordSettings puts the settings on a lock that is taken or renewed, and removes them from one that is released.
func (w *watchedLeases) recordSettings(lock *coordinationv1.Lease) {
	delete(lock.Annotations, v1alpha1.SettingsAnnotation)
	holder := protocol.HolderOf(lock)
	if holder == "" || w.settings == nil {
		return
	}
	// The lock matters more than the record, whose absence the plugin reports.
	if settings, err := w.settings(holder); err == nil {
		metav1.SetMetaDataAnnotation(&lock.ObjectMeta, v1alpha1.SettingsAnnotation, settings)
	}
}

// Leases implements coordinationv1client.LeasesGetter.
func (w *watchedLeases) Leases(namespace string) coordinationv1client.LeaseInterface {
	return watchedLease{w.LeasesGetter.Leases(namespace), w, namespace}
}

type watchedLease struct {
	coordinationv1client.LeaseInterface
	leases    *watchedLeases
	namespace string
}

// Get implements coordinationv1client.LeaseInterface. It shows an expired Lease as free: the elector would count from its own
// first look at the last renewal, which may be more than two retry periods late.
func (w watchedLease) Get(ctx context.Context, name string, options metav1.GetOptions) (*coordinationv1.Lease, error) {
	seen, unchanged := w.leases.look(types.NamespacedName{Namespace: w.namespace, Name: name})
	// A live holder renews more often than this.
	if seen != nil && unchanged < protocol.Read(seen).Duration/3 && !w.leases.ask {
		w.leases.found(seen)
		return withoutHeadStart(seen.DeepCopy()), nil
	}
	lease, err := w.LeaseInterface.Get(ctx, name, options)
	if err == nil {
		w.leases.watch.Returned(lease)
		w.leases.found(lease)
		lease = withoutHeadStart(lease)
		if sameWrite(lease, seen) && unchanged >= protocol.Read(lease).Duration {
			lease.Spec.HolderIdentity = nil
		}
	}
	return lease, w.noted(err)
}

// withoutHeadStart modifies a lock that was read, so that the elector waits only for its holder's claim.
func withoutHeadStart(lock *coordinationv1.Lease) *coordinationv1.Lease {
	says := protocol.Read(lock)
	lock.Spec.HolderIdentity = &says.Holder
	lock.Spec.LeaseDurationSeconds = new(int32(says.Duration / time.Second))
	delete(lock.Annotations, v1alpha1.HeadStartAnnotation)
	return lock
}

// Create implements coordinationv1client.LeaseInterface.
func (w watchedLease) Create(ctx context.Context, lease *coordinationv1.Lease, options metav1.CreateOptions) (*coordinationv1.Lease, error) {
	w.leases.recordSettings(lease)
	protocol.GiveHeadStart(lease, w.leases.headStart)
	return w.write(lease.Name, func() (*coordinationv1.Lease, error) { return w.LeaseInterface.Create(ctx, lease, options) })
}

// Update implements coordinationv1client.LeaseInterface.
func (w watchedLease) Update(ctx context.Context, lease *coordinationv1.Lease, options metav1.UpdateOptions) (*coordinationv1.Lease, error) {
	w.leases.recordSettings(lease)
	protocol.GiveHeadStart(lease, w.leases.headStart)
	return w.write(lease.Name, func() (*coordinationv1.Lease, error) { return w.LeaseInterface.Update(ctx, lease, options) })
}

// write carries out a write of this coordinator, and records the result.
func (w watchedLease) write(name string, write func() (*coordinationv1.Lease, error)) (*coordinationv1.Lease, error) {
	last := lockWrite{lease: types.NamespacedName{Namespace: w.namespace, Name: name}}
	if seen := w.leases.watch.Seen(last.lease); seen != nil {
		last.shown = seen.ResourceVersion
	}
	sent := time.Now()
	lease, err := write()
	if w.leases.wrote(err); err == nil {
		w.leases.watch.Written(time.Since(sent))
		w.leases.watch.Returned(lease)
		last.holder, last.version = protocol.HolderOf(lease), lease.ResourceVersion
		w.leases.mu.Lock()
		w.leases.last = last
		w.leases.mu.Unlock()
	}
	return lease, w.noted(err)
}

func (w watchedLease) noted(err error) error {
	w.leases.ask = err != nil
	if err != nil {
		w.leases.watch.Failed(err)
	}
	return err
}
