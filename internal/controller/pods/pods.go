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

// Package pods shows a ledger the Pods of adopted leases, those that opt in to proof of death, and cordoned nodes. It keeps no
// other Pods, and has the API server leave them out where one label selector can.
package pods

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/podcandidate"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// syncPeriod is how soon a new adoption takes effect. It is multiplied for every leasesPerPeriod adopted leases, since all elections
// wait while the ledger goes through them.
const syncPeriod, leasesPerPeriod = 500 * time.Millisecond, 2000

// Watcher runs on standbys, too. Its exported fields must be set.
type Watcher struct {
	// Core is a client of the core API group.
	Core rest.Interface
	// Namespaces are those that are coordinated; none means all.
	Namespaces []string
	Settings   func() *policy.Settings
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

	all := adoptions{
		source: func(namespace string) cache.ListerWatcherWithContext { return w.selected("pods", namespace, "") },
		show:   w.show,
	}
	for {
		var selections map[types.NamespacedName]protocol.PodSelection
		settings := w.Settings()
		w.Update(func(l *ledger.Ledger, _ time.Time) { selections = l.Adoptions(settings) })
		all.sync(ctx, selections)
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(syncPeriod * time.Duration(max(1, len(selections)/leasesPerPeriod))):
		}
	}
}

// show locks the ledger for one lease at a time, since all elections wait meanwhile.
func (w *Watcher) show(a adoption, pods *podcandidate.PodSet, problem string) {
	w.Update(func(l *ledger.Ledger, now time.Time) {
		l.SeePodSet(a.key, election.Adoption{PodSelection: a.PodSelection, Problem: problem}, pods, now)
	})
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
	m.run(ctx, w.selected("pods", namespace, v1alpha1.CandidateLabel+"=true"), &corev1.Pod{})
}

// selected lists and watches in protobuf. labels is the label selector of all requests that have none of their own.
func (w *Watcher) selected(resource, namespace, labels string) *cache.ListWatch {
	request := func(o metav1.ListOptions) *rest.Request {
		o.LabelSelector = cmp.Or(o.LabelSelector, labels)
		return w.Core.Get().UseProtobufAsDefault().Namespace(namespace).Resource(resource).VersionedParams(&o, metav1.ParameterCodec)
	}
	return &cache.ListWatch{
		ListWithContextFunc: func(ctx context.Context, o metav1.ListOptions) (runtime.Object, error) {
			return request(o).Do(ctx).Get()
		},
		WatchFuncWithContext: func(ctx context.Context, o metav1.ListOptions) (watch.Interface, error) {
			o.Watch = true
			return request(o).Watch(ctx)
		},
	}
}
