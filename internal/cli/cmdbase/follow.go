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

package cmdbase

import (
	"context"
	"errors"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/watch"
	coordinationv1client "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/tools/cache"
	watchtools "k8s.io/client-go/tools/watch"
)

// Follow lists and watches the selected Leases, and calls handle for each listed Lease and each change. It stops when handle returns true
// or an error, or when ctx is done. A deleted Lease is passed with only its namespace and name, so its UID is empty.
func Follow(ctx context.Context, leases coordinationv1client.LeaseInterface, selector fields.Selector, handle func(*coordinationv1.Lease) (done bool, err error)) error {
	leaseWatcher := &cache.ListWatch{WatchFuncWithContext: func(ctx context.Context, options metav1.ListOptions) (watch.Interface, error) {
		options.FieldSelector = selector.String()
		return leases.Watch(ctx, options)
	}}
	for {
		list, err := leases.List(ctx, metav1.ListOptions{FieldSelector: selector.String()})
		if err != nil {
			return err
		}
		for i := range list.Items {
			if done, err := handle(&list.Items[i]); done || err != nil {
				return err
			}
		}
		_, err = watchtools.Until(ctx, list.ResourceVersion, leaseWatcher, func(event watch.Event) (bool, error) {
			lease, ok := event.Object.(*coordinationv1.Lease)
			if !ok {
				return false, apierrors.FromObject(event.Object)
			}
			if event.Type == watch.Deleted {
				lease = &coordinationv1.Lease{Namespace: lease.Namespace, Name: lease.Name}
			}
			return handle(lease)
		})
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if !errors.Is(err, watchtools.ErrWatchClosed) && !apierrors.IsResourceExpired(err) && !apierrors.IsGone(err) {
			return err
		}
	}
}
