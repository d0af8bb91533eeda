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

package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/metadata"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// node is what drain and undrain are about: a node, or a single candidate.
type node struct {
	name string
	on   *objects
	// leases are the coordinated ones of the namespace, which is "" for all.
	namespace string
	leases    []*election.Explanation
	// api reads Nodes and Pods; nil if the objects are from files.
	api metadata.Interface
}

// nodeCalled reads the objects, and fails if nothing in the cluster has the name.
func (o *operation) nodeCalled(ctx context.Context, name string) (*node, error) {
	if name == "" {
		return nil, errors.New("the node's name is empty")
	}
	on, err := o.read(ctx, name)
	if err != nil {
		return nil, err
	}
	namespace, name := qualified(o.namespace(), name)
	if on.Only != "" && namespace == "" {
		return nil, refused("you may not list the leases of all namespaces: --namespace=%s drains only those of one", on.Only)
	}
	n := &node{name: name, on: on, namespace: namespace}
	if on.config != nil {
		if n.api, err = metadata.NewForConfig(on.config); err != nil {
			return nil, failed(fmt.Errorf("creating the client: %w", err))
		}
	}
	var nodes []string
	known := false
	for _, key := range on.Coordinated(n.namespace) {
		x := on.of(key)
		n.leases = append(n.leases, x)
		known = known || n.leads(x) || slices.ContainsFunc(x.Ranking, n.has)
		for _, c := range x.Ranking {
			nodes = append(nodes, cmp.Or(c.Node, c.Name))
		}
	}
	if known || len(n.undrain()) > 0 || len(n.plainLeases(ctx)) > 0 {
		return n, nil
	}
	slices.Sort(nodes)
	unknown := fmt.Errorf("no candidate is on node %q, or has that name: nodes are %s", name, cmp.Or(strings.Join(slices.Compact(nodes), ", "), "none"))
	if n.api == nil {
		return nil, unknown
	}
	ctx, cancel := context.WithTimeout(ctx, answerTimeout)
	defer cancel()
	if _, err := n.api.Resource(corev1.SchemeGroupVersion.WithResource("nodes")).Get(ctx, name, metav1.GetOptions{}); err != nil {
		return nil, fmt.Errorf("%w; %w", err, unknown)
	}
	return n, nil
}

func (n *node) has(c election.Standing) bool {
	return !c.Superseded && (c.Node == n.name || c.Name == n.name)
}

func (n *node) leads(x *election.Explanation) bool {
	l := newListed(x)
	return l.Leader == n.name || l.Node == n.name
}

// plainLeases returns the Leases without candidates whose holder is named after the node, or after a Pod on it.
func (n *node) plainLeases(ctx context.Context) []*coordinationv1.Lease {
	hosts := map[string]bool{n.name: true}
	if n.api != nil {
		ctx, cancel := context.WithTimeout(ctx, answerTimeout)
		defer cancel()
		// Draining does not require permission to list Pods.
		onNode := metav1.ListOptions{FieldSelector: fields.OneTermEqualSelector("spec.nodeName", n.name).String()}
		if pods, err := n.api.Resource(corev1.SchemeGroupVersion.WithResource("pods")).Namespace(n.namespace).List(ctx, onNode); err == nil {
			for _, pod := range pods.Items {
				hosts[pod.Name] = true
			}
		}
	}
	return slices.DeleteFunc(n.on.Leases(n.namespace), func(l *coordinationv1.Lease) bool {
		holder := protocol.Read(l).Holder
		host, _, _ := strings.Cut(holder, "_")
		if !hosts[host] && !hosts[strategy.HostOf(holder)] {
			return true
		}
		x := n.on.of(types.NamespacedName{Namespace: l.Namespace, Name: l.Name})
		return x.Decision.Reason != election.ReasonNoCandidates || x.Holder() == ""
	})
}
