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
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/controller/listwatch"
	"github.com/lease-coordinator/coordinator/internal/election/announced"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
)

// followsGuards reports whether this coordinator handles a lease whose leader should move when a guard Pod is evicted.
func (w *Watcher) followsGuards() bool {
	return slices.ContainsFunc(w.Settings().DrainOnEviction, func(lease types.NamespacedName) bool {
		inNamespaces := len(w.Scope.Namespaces) == 0 || slices.Contains(w.Scope.Namespaces, lease.Namespace)
		return inNamespaces && w.Scope.Shard.Has(lease.Namespace)
	})
}

// watchGuards reports the guard Pods to the ledger until ctx is done. Elections do not wait for the initial list of these Pods.
func (w *Watcher) watchGuards(ctx context.Context) {
	var guards map[types.NamespacedName]*corev1.Pod
	report := func() {
		settings := w.Settings()
		w.Update(func(l *ledger.Ledger, now time.Time) { l.SeeGuards(slices.Collect(maps.Values(guards)), settings, now) })
	}
	w.Watches.Add(listwatch.Source{
		Kind: "Pods", List: &corev1.PodList{}, Namespace: announced.GuardNamespace, Labels: v1alpha1.GuardLabel + "=true",
		Store: &listwatch.Mirror[corev1.Pod]{
			Keep: func(object client.Object) *corev1.Pod { return compact(object.(*corev1.Pod)) },
			Listed: func(_, after map[types.NamespacedName]*corev1.Pod) {
				guards = maps.Clone(after)
				report()
			},
			Changed: func(_, pod *corev1.Pod, deleted bool) {
				if name := client.ObjectKeyFromObject(pod); deleted {
					delete(guards, name)
				} else {
					guards[name] = pod
				}
				report()
			},
		},
	}).Run(ctx)
}
