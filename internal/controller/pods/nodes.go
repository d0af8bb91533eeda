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
	"reflect"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/internal/controller/listwatch"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/podcandidate"
)

// nodesPeriod is the least time between two updates of the ledger, each of which visits every candidate.
const nodesPeriod = 200 * time.Millisecond

// nodeSource has the cordons, and the names of the candidates' nodes.
var nodeSource = ledger.Source{Kind: "Nodes"}

// nodeWatch shows the ledger all Nodes, since no selector matches taints.
type nodeWatch struct {
	*Watcher
	mu  sync.Mutex
	all map[string]podcandidate.Node
	// changed has an element while the ledger is out of date.
	changed chan struct{}
}

func (w *Watcher) watchNodes(ctx context.Context) {
	n := &nodeWatch{Watcher: w, changed: make(chan struct{}, 1)}
	taints := w.Settings().CordonTaints
	go w.Watches.Add(listwatch.Source{
		Kind: nodeSource.Kind, List: &corev1.NodeList{}, Refused: w.refused(nodeSource),
		Store: &listwatch.Mirror[podcandidate.Node]{
			Keep: func(object client.Object) *podcandidate.Node {
				return new(podcandidate.NodeOf(object.(*corev1.Node), taints))
			},
			Listed: n.listed, Changed: n.see,
		},
	}).Run(ctx)
	for {
		select {
		case <-ctx.Done():
			return
		case <-n.changed:
		}
		n.show()
		select {
		case <-ctx.Done():
		case <-time.After(nodesPeriod):
		}
	}
}

func (n *nodeWatch) listed(_, after map[types.NamespacedName]*podcandidate.Node) {
	n.change(func() {
		n.all = make(map[string]podcandidate.Node, len(after))
		for _, node := range after {
			n.all[node.Name] = *node
		}
	})
}

func (n *nodeWatch) see(before, after *podcandidate.Node, deleted bool) {
	switch {
	case deleted:
		n.change(func() { delete(n.all, after.Name) })
	// Most events are a kubelet's status reports.
	case !reflect.DeepEqual(before, after):
		n.change(func() { n.all[after.Name] = *after })
	}
}

func (n *nodeWatch) change(do func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if do(); len(n.changed) == 0 {
		n.changed <- struct{}{}
	}
}

func (n *nodeWatch) show() {
	n.mu.Lock()
	all := slices.Collect(maps.Values(n.all))
	n.mu.Unlock()
	nodes := podcandidate.NewNodes(all)
	n.Update(func(l *ledger.Ledger, now time.Time) {
		l.SeeNodes(nodes, now)
		l.Listed(nodeSource)
	})
}
