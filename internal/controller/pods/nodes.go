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
	"reflect"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/tools/cache"

	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/podcandidate"
)

const (
	// nodesPerPage bounds how many whole Node objects are in memory at once.
	nodesPerPage = 250
	// nodesPeriod is the least time between two updates of the ledger, each of which visits every candidate.
	nodesPeriod = 200 * time.Millisecond
)

// watchNodes watches all Nodes, since no selector matches taints.
func (w *Watcher) watchNodes(ctx context.Context) {
	w.followNodes(ctx, w.selected("nodes", "", ""))
}

func (w *Watcher) followNodes(ctx context.Context, from *cache.ListWatch) {
	var mu sync.Mutex
	known, changed := map[string]podcandidate.Node{}, make(chan struct{}, 1)
	taints := w.Settings().CordonTaints
	m := mirror[*corev1.Node, podcandidate.Node]{
		convert: func(n *corev1.Node) podcandidate.Node { return podcandidate.NodeOf(n, taints) },
		changed: func(all map[types.NamespacedName]podcandidate.Node, names []types.NamespacedName) {
			mu.Lock()
			defer mu.Unlock()
			// Even a cluster without Nodes has to be shown once.
			differs := len(known) == 0
			for _, name := range names {
				node, exists := all[name]
				// Most events are a kubelet's status reports.
				differs = differs || !reflect.DeepEqual(node, known[name.Name])
				if known[name.Name] = node; !exists {
					delete(known, name.Name)
				}
			}
			if differs && len(changed) == 0 {
				changed <- struct{}{}
			}
		},
		refused: w.doWithout(nodeSource),
	}
	go m.run(ctx, trimmed(from), &corev1.Node{})
	for {
		select {
		case <-ctx.Done():
			return
		case <-changed:
		}
		mu.Lock()
		all := make([]podcandidate.Node, 0, len(known))
		for _, node := range known {
			all = append(all, node)
		}
		mu.Unlock()
		nodes := podcandidate.NewNodes(all)
		w.Update(func(l *ledger.Ledger, now time.Time) {
			l.SeeNodes(nodes, now)
			l.Listed(nodeSource)
		})
		select {
		case <-ctx.Done():
		case <-time.After(nodesPeriod):
		}
	}
}

// trimmed trims each Node as it arrives. A reflector holds the whole list before it hands it on, and a Node has some 10 KiB of
// images, conditions and managed fields.
func trimmed(from *cache.ListWatch) *cache.ListWatch {
	return &cache.ListWatch{
		ListWithContextFunc: func(ctx context.Context, o metav1.ListOptions) (runtime.Object, error) {
			// With resourceVersion 0, the API server ignores the limit.
			o.ResourceVersion, o.ResourceVersionMatch, o.Limit = "", "", nodesPerPage
			page, err := from.ListWithContext(ctx, o)
			if list, ok := page.(*corev1.NodeList); ok && err == nil {
				for i := range list.Items {
					list.Items[i] = *podcandidate.TrimNode(&list.Items[i])
				}
			}
			return page, err
		},
		WatchFuncWithContext: func(ctx context.Context, o metav1.ListOptions) (watch.Interface, error) {
			events, err := from.WatchWithContext(ctx, o)
			if err != nil {
				return nil, err
			}
			return trimEvents(events), nil
		},
	}
}

// trimEvents is like watch.Filter, whose goroutine stays behind if the watch is stopped while an event is pending.
func trimEvents(from watch.Interface) watch.Interface {
	events := make(chan watch.Event)
	to := watch.NewProxyWatcher(events)
	go func() {
		defer close(events)
		defer from.Stop()
		for {
			var e watch.Event
			var open bool
			select {
			case e, open = <-from.ResultChan():
			case <-to.StopChan():
			}
			if !open {
				return
			}
			if node, ok := e.Object.(*corev1.Node); ok && e.Type != watch.Bookmark {
				e.Object = podcandidate.TrimNode(node)
			}
			select {
			case events <- e:
			case <-to.StopChan():
			}
		}
	}()
	return to
}
