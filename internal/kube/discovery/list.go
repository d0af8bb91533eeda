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
	"context"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/tools/pager"
)

// Lister is the List of a client-go client, for one namespace or for all.
type Lister[L runtime.Object] func(context.Context, metav1.ListOptions) (L, error)

// List lists all objects page by page, and calls add with each once it has them all. If the list takes so long that it
// expires, it starts over.
//
// Given several lists, for example of all namespaces and of one, it uses the first that is not forbidden, and returns which.
func List[L runtime.Object, Item runtime.Object](ctx context.Context, options metav1.ListOptions, add func(Item), lists ...Lister[L]) (which int, err error) {
	for i, list := range lists {
		var all runtime.Object
		all, _, err = pager.New(func(ctx context.Context, options metav1.ListOptions) (runtime.Object, error) {
			return list(ctx, options)
		}).List(ctx, options)
		if apierrors.IsForbidden(err) {
			continue
		}
		if err != nil {
			return i, err
		}
		return i, meta.EachListItem(all, func(item runtime.Object) error {
			add(item.(Item))
			return nil
		})
	}
	return len(lists) - 1, err
}
