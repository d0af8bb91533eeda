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

package discovery

import (
	"cmp"
	"context"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// Lister is the List of a client-go client, for one namespace or for all.
type Lister[L runtime.Object] func(context.Context, metav1.ListOptions) (L, error)

// PageSize is the number of objects that client-go requests at a time.
const PageSize = 500

// List calls add with each object, once Collect has them all.
func List[L, Item runtime.Object](ctx context.Context, options metav1.ListOptions, add func(Item), list Lister[L]) error {
	items, err := Collect(ctx, options, Whole[Item], list)
	for _, item := range items {
		add(item)
	}
	return err
}

// Whole keeps every listed object as it is.
func Whole[T any](object T) (T, bool) { return object, true }

// Reach says which namespaces are listed: all or, if that is forbidden, Namespace. With Alone, only that one.
type Reach struct {
	Namespace string
	Alone     bool
}

// CollectIn is Collect for the namespaces in reach. If it has fallen back to one namespace, it returns that one as only.
func CollectIn[L, Item runtime.Object, T any](ctx context.Context, options metav1.ListOptions, reach Reach,
	listerOf func(namespace string) Lister[L], keep func(Item) (T, bool),
) (kept []T, only string, err error) {
	if !reach.Alone {
		if kept, err = Collect(ctx, options, keep, listerOf(metav1.NamespaceAll)); !apierrors.IsForbidden(err) {
			return kept, "", err
		}
		only = reach.Namespace
	}
	if kept, err = Collect(ctx, options, keep, listerOf(reach.Namespace)); err != nil {
		return nil, "", err
	}
	return kept, only, nil
}

// Collect lists all objects page by page, and returns what keep makes of them. If the list takes so long that it expires, it starts over.
// keep returns false to skip an object. A result that points into a typed object keeps its whole page in memory. options.Limit defaults to
// PageSize.
func Collect[L, Item runtime.Object, T any](ctx context.Context, options metav1.ListOptions, keep func(Item) (T, bool), list Lister[L]) (kept []T, err error) {
	options.Limit = cmp.Or(options.Limit, PageSize)
	for {
		page, err := list(ctx, options)
		if apierrors.IsResourceExpired(err) && options.Continue != "" {
			// Start over without pages, as client-go does: they would expire again.
			kept = nil
			options.Continue, options.Limit = "", 0
			continue
		}
		if err != nil {
			return nil, err
		}
		if err := meta.EachListItem(page, func(item runtime.Object) error {
			if value, ok := keep(item.(Item)); ok {
				kept = append(kept, value)
			}
			return nil
		}); err != nil {
			return nil, err
		}
		listMeta, err := meta.ListAccessor(page)
		if err != nil {
			return nil, err
		}
		if options.Continue = listMeta.GetContinue(); options.Continue == "" {
			return kept, nil
		}
	}
}

// Timed returns a Lister that stores the server's time in asOf whenever a first page arrives. All later pages show the objects as they
// were at that time, so their age must be measured from it.
func Timed[L runtime.Object](list Lister[L], clock *Clock, asOf *time.Time) Lister[L] {
	return func(ctx context.Context, options metav1.ListOptions) (L, error) {
		page, err := list(ctx, options)
		if err == nil && options.Continue == "" {
			*asOf = clock.Now()
		}
		return page, err
	}
}
