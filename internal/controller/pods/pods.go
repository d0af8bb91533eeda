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

// Package pods shows a ledger the Pods of adopted leases, those that opt in to proof of death, and cordoned nodes. The API server
// selects them, so that all others cost nothing.
package pods

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

const (
	// syncPeriod is how soon a new adoption takes effect.
	syncPeriod = 500 * time.Millisecond
	// maxPerNamespace is how many leases a namespace may have adopted. Each takes a watch.
	maxPerNamespace = 100
)

// Watcher runs on standbys, too. Its exported fields must be set.
type Watcher struct {
	// Core is a client of the core API group.
	Core rest.Interface
	// Namespaces are those that are coordinated; none means all.
	Namespaces []string
	Settings   func() *election.Settings
	Update     func(func(*ledger.Ledger, time.Time))

	// labelled has a *corev1.Pod for each types.NamespacedName, and listed a key for each watched namespace that has been read.
	labelled, listed sync.Map
}

// Labelled returns a Pod with v1alpha1.CandidateLabel, or nil. It returns an error until those Pods have been listed.
func (w *Watcher) Labelled(name types.NamespacedName) (*corev1.Pod, error) {
	_, all := w.listed.Load(metav1.NamespaceAll)
	if _, own := w.listed.Load(name.Namespace); !all && !own {
		return nil, errors.New("the coordinator has not listed Pods; it needs --watch-pods and the permissions of config/pods")
	}
	found, _ := w.labelled.Load(name)
	pod, _ := found.(*corev1.Pod)
	return pod, nil
}

// NeedLeaderElection implements manager.LeaderElectionRunnable.
func (*Watcher) NeedLeaderElection() bool { return false }

type adoption struct {
	key types.NamespacedName
	election.Adoption
}

// nodeSource has the cordons, and the names of the candidates' nodes.
var nodeSource = ledger.Source{Kind: "Nodes"}

// podSource says on which nodes the candidates of a namespace run.
func podSource(namespace string) ledger.Source {
	return ledger.Source{Kind: "Pods", Namespace: namespace}
}

func (w *Watcher) namespaces() []string {
	if len(w.Namespaces) == 0 {
		return []string{metav1.NamespaceAll}
	}
	return w.Namespaces
}

// Await makes the ledger wait for the lists that Start will show it. Call it before the ledger decides anything.
func (w *Watcher) Await() {
	watchesNodes := w.Settings().DrainCordoned
	w.Update(func(l *ledger.Ledger, _ time.Time) {
		l.WatchPods()
		if watchesNodes {
			l.Await(nodeSource)
		}
		for _, namespace := range w.namespaces() {
			l.Await(podSource(namespace))
		}
	})
}

// doWithout returns a mirror's refused, which stops the ledger from waiting for a source that stays forbidden.
func (w *Watcher) doWithout(source ledger.Source) func(error) {
	var since time.Time
	return func(error) {
		w.Update(func(l *ledger.Ledger, now time.Time) {
			if since = cmp.Or(since, now); now.Sub(since) >= ledger.ForbiddenAfter {
				l.Listed(source)
			}
		})
	}
}

// Start implements manager.Runnable.
func (w *Watcher) Start(ctx context.Context) error {
	if w.Settings().DrainCordoned {
		go w.watchNodes(ctx)
	}
	for _, namespace := range w.namespaces() {
		go w.watchLabelled(ctx, namespace)
	}

	running := map[adoption]context.CancelFunc{}
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		wanted := w.adoptions()
		for a, stop := range running {
			if !wanted[a] {
				stop()
				delete(running, a)
			}
		}
		for a := range wanted {
			if running[a] == nil {
				watching, stop := context.WithCancel(ctx)
				running[a] = stop
				go w.watchAdopted(watching, a)
			}
		}
	}, syncPeriod)
	return nil
}

func (w *Watcher) adoptions() map[adoption]bool {
	var selectors map[types.NamespacedName]protocol.PodSelection
	settings := w.Settings()
	w.Update(func(l *ledger.Ledger, _ time.Time) { selectors = l.Adoptions(settings) })
	wanted, count := map[adoption]bool{}, map[string]int{}
	for _, key := range slices.SortedFunc(maps.Keys(selectors), ledger.CompareKeys) {
		a := adoption{key, election.Adoption{PodSelection: selectors[key]}}
		if count[key.Namespace]++; count[key.Namespace] > maxPerNamespace {
			a.Problem = fmt.Sprintf("its namespace has more than %d adopted leases", maxPerNamespace)
		} else if _, err := protocol.ParseSelector(a.Selector); err != nil {
			a.Problem = err.Error()
		}
		wanted[a] = true
	}
	return wanted
}

func (w *Watcher) watchAdopted(ctx context.Context, a adoption) {
	show := func(pods []*corev1.Pod, problem string) {
		w.Update(func(l *ledger.Ledger, now time.Time) {
			if ctx.Err() == nil {
				l.SeePods(a.key, election.Adoption{PodSelection: a.PodSelection, Problem: problem}, pods, now)
			}
		})
	}
	if a.Problem != "" {
		show(nil, a.Problem)
		return
	}
	m := mirror[*corev1.Pod, *corev1.Pod]{
		convert: compact,
		changed: func(all map[types.NamespacedName]*corev1.Pod, _ []types.NamespacedName) {
			show(slices.Collect(maps.Values(all)), "")
		},
		refused: func(err error) { show(nil, "cannot watch its Pods: "+err.Error()) },
	}
	// A finished Pod is watched, too: its last status may prove the holder dead.
	m.run(ctx, w.selected("pods", cmp.Or(a.Namespace, a.key.Namespace), a.Selector, ""), &corev1.Pod{})
}

func (w *Watcher) watchLabelled(ctx context.Context, namespace string) {
	m := mirror[*corev1.Pod, *corev1.Pod]{convert: compact, changed: func(all map[types.NamespacedName]*corev1.Pod, names []types.NamespacedName) {
		for _, name := range names {
			if pod := all[name]; pod != nil {
				w.labelled.Store(name, pod)
			} else {
				w.labelled.Delete(name)
			}
		}
		w.listed.Store(namespace, true)
		w.Update(func(l *ledger.Ledger, now time.Time) {
			for _, name := range names {
				l.SeeLabelledPod(name, all[name], now)
			}
			l.Listed(podSource(namespace))
		})
	}}
	m.refused = w.doWithout(podSource(namespace))
	m.run(ctx, w.selected("pods", namespace, v1alpha1.CandidateLabel+"=true", ""), &corev1.Pod{})
}

func (w *Watcher) selected(resource, namespace, labels, fields string) *cache.ListWatch {
	return cache.NewFilteredListWatchFromClient(w.Core, resource, namespace, func(o *metav1.ListOptions) {
		o.LabelSelector, o.FieldSelector = labels, fields
	})
}
