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

package pods

import (
	"context"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
)

// retryPeriod is the time between attempts to watch. An informer's back-off would grow to a minute while an API server restarts.
const retryPeriod = 2 * time.Second

// mirror is a cache.ReflectorStore that keeps only what convert returns. Unlike an informer, it shows a list all at once.
type mirror[Object client.Object, Kept any] struct {
	convert func(Object) Kept
	// changed is given all objects, and the names of those that may have changed or gone.
	changed func(all map[types.NamespacedName]Kept, names []types.NamespacedName)
	// refused, if set, is called when permissions are missing.
	refused func(error)

	all map[types.NamespacedName]Kept
}

func (m *mirror[Object, Kept]) run(ctx context.Context, from *cache.ListWatch, kind Object) {
	follow(ctx, from, kind, m, m.refused)
}

// follow lists and watches into the store until ctx is done. refused, if set, is called when permissions are missing.
func follow(ctx context.Context, from cache.ListerWatcher, kind client.Object, into cache.ReflectorStore, refused func(error)) {
	logged := ""
	wait.JitterUntilWithContext(ctx, func(ctx context.Context) {
		r := cache.NewReflectorWithOptions(from, kind, into, cache.ReflectorOptions{Backoff: &wait.Backoff{Duration: retryPeriod, Jitter: 1}})
		err := r.ListAndWatchWithContext(ctx)
		if err == nil || ctx.Err() != nil {
			logged = ""
			return
		}
		if logged != err.Error() {
			logged = err.Error()
			log.FromContext(ctx).Error(err, "Watch failed; retrying", "kind", r.TypeDescription())
		}
		if refused != nil && apierrors.IsForbidden(err) {
			refused(err)
		}
	}, retryPeriod, 1, false)
}

func (m *mirror[Object, Kept]) put(object Object) types.NamespacedName {
	delete(object.GetAnnotations(), corev1.LastAppliedConfigAnnotation)
	name := client.ObjectKeyFromObject(object)
	m.all[name] = m.convert(object)
	return name
}

func (m *mirror[Object, Kept]) Add(object any) error { return m.Update(object) }

func (m *mirror[Object, Kept]) Update(object any) error {
	m.changed(m.all, []types.NamespacedName{m.put(object.(Object))})
	return nil
}

func (m *mirror[Object, Kept]) Delete(object any) error {
	name := client.ObjectKeyFromObject(object.(Object))
	delete(m.all, name)
	m.changed(m.all, []types.NamespacedName{name})
	return nil
}

func (m *mirror[Object, Kept]) Replace(objects []any, _ string) error {
	names := slices.Collect(maps.Keys(m.all))
	m.all = map[types.NamespacedName]Kept{}
	for _, object := range objects {
		names = append(names, m.put(object.(Object)))
	}
	m.changed(m.all, names)
	return nil
}

func (*mirror[Object, Kept]) Resync() error { return nil }
