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

// minNodeUpdateInterval is the minimum time between two updates of the ledger's Nodes, because each update visits every candidate.
const minNodeUpdateInterval = 200 * time.Millisecond

// nodeSource identifies the Node watch to the ledger, which needs the names of the nodes and whether they are cordoned.
var nodeSource = ledger.Source{Kind: "Nodes"}

// nodeWatch reports Nodes to the ledger. It watches all Nodes, because no selector can match taints.
type nodeWatch struct {
	*Watcher
	mu    sync.Mutex
	nodes map[string]podcandidate.Node
	// dirty holds one element while there are changes that the ledger has not received.
	dirty chan struct{}
}

func (w *Watcher) watchNodes(ctx context.Context) {
	n := &nodeWatch{Watcher: w, dirty: make(chan struct{}, 1)}
	taints := w.Settings().CordonTaints
	go w.Watches.Add(listwatch.Source{
		Kind: nodeSource.Kind, List: &corev1.NodeList{}, OnRefused: w.refusalHandler(nodeSource),
		Store: &listwatch.Mirror[podcandidate.Node]{
			Keep: func(object client.Object) *podcandidate.Node {
				return new(podcandidate.NodeOf(object.(*corev1.Node), taints))
			},
			Listed: n.applyList, Changed: n.applyEvent,
		},
	}).Run(ctx)
	for {
		select {
		case <-ctx.Done():
			return
		case <-n.dirty:
		}
		n.updateLedger()
		select {
		case <-ctx.Done():
		case <-time.After(minNodeUpdateInterval):
		}
	}
}

func (n *nodeWatch) applyList(_, after map[types.NamespacedName]*podcandidate.Node) {
	n.modify(func() {
		n.nodes = make(map[string]podcandidate.Node, len(after))
		for _, node := range after {
			n.nodes[node.Name] = *node
		}
	})
}

func (n *nodeWatch) applyEvent(before, after *podcandidate.Node, deleted bool) {
	switch {
	case deleted:
		n.modify(func() { delete(n.nodes, after.Name) })
	// Most events are kubelet status updates, which change none of the cached fields.
	case !reflect.DeepEqual(before, after):
		n.modify(func() { n.nodes[after.Name] = *after })
	}
}

func (n *nodeWatch) modify(mutate func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if mutate(); len(n.dirty) == 0 {
		n.dirty <- struct{}{}
	}
}

func (n *nodeWatch) updateLedger() {
	n.mu.Lock()
	nodeList := slices.Collect(maps.Values(n.nodes))
	n.mu.Unlock()
	nodes := podcandidate.NewNodes(nodeList)
	n.Update(func(l *ledger.Ledger, now time.Time) {
		l.SeeNodes(nodes, now)
		l.Listed(nodeSource)
	})
}
