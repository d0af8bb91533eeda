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

package story

import (
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// The places of a story. The program runs in Namespace, and its first leader on Node.
const (
	Namespace      = "shop"
	OtherNamespace = "staging"
	Node           = "node-a"
)

var nodes = []string{Node, "node-b", "node-c"}

// quiet is the time after each event.
const quiet = 10 * time.Minute

// world is the state of a story, apart from what the plugin writes.
type world struct {
	Story
	now time.Time
	// program is the workload to which the events happen. It is among workloads, of which the newest is last.
	program   *workload
	workloads []*workload
	claims    map[types.NamespacedName]*claim
	// versions counts the versions that have been deployed.
	versions int
}

type workload struct {
	namespace, name string
	selector        map[string]string
	containers      []container
	// version is that of its images.
	version  int
	replicas int
	created  time.Time
	pods     []*pod
}

type container struct {
	name, binary string
	// lease is the zero value unless the container elects. flag is the Lease that its arguments name, or "".
	lease types.NamespacedName
	flag  string
}

type pod struct {
	name, node string
	created    time.Time
	of         *workload
}

// claim is the state of a Lease.
type claim struct {
	// holder is nil once the Lease is released. It may be a Pod that is gone.
	holder                     *pod
	binary                     string
	created, acquired, renewed time.Time
	transitions                int32
}

// newWorld returns the world before the adoption.
func newWorld(s Story, now time.Time) *world {
	w := &world{Story: s, now: now.Add(-quiet), claims: map[types.NamespacedName]*claim{}, versions: 1}
	w.program = w.deploy(Namespace, "widget", w.selector(), w.containers(Namespace, "widget", "widget"))
	w.pass(time.Minute)
	switch s.Neighbour {
	case Namesake:
		w.deploy(OtherNamespace, "widget", w.selector(), w.containers(OtherNamespace, "widget", "widget"))
	case Canary:
		w.addVersion(false)
	case Green:
		w.addVersion(true)
	case Stranger:
		w.deploy(Namespace, "gadget", w.selector(), w.containers(Namespace, "gadget", "gadget"))
	}
	w.pass(quiet - time.Minute)
	return w
}

// selector returns the selector of the newest version.
func (w *world) selector() map[string]string {
	switch w.Labels {
	case Kubebuilder:
		return map[string]string{"control-plane": "controller-manager"}
	case Mesh:
		return map[string]string{"app": "widget", "version": fmt.Sprint("v", w.versions)}
	case Helm:
		return map[string]string{"app.kubernetes.io/name": "widget", "app.kubernetes.io/version": tag(w.versions)}
	case Crossplane:
		return map[string]string{"pkg.crossplane.io/provider": "widget", "pkg.crossplane.io/revision": "widget-" + revision(w.versions)}
	}
	return map[string]string{"app": "widget"}
}

// containers returns the containers of a program. The names of its Leases begin with prefix.
func (w *world) containers(namespace, program, prefix string) []container {
	if w.Election == InKubeSystem && namespace == Namespace {
		namespace = metav1.NamespaceSystem
	}
	first := container{name: "alpha", binary: program + "d", lease: types.NamespacedName{Namespace: namespace, Name: prefix + "-lock"}}
	second := container{name: "beta", binary: program + "-helper", lease: types.NamespacedName{Namespace: namespace, Name: prefix + "-other-lock"}}
	switch w.Pod {
	case Alone:
		return []container{first}
	case Proxy:
		second = container{name: "kube-rbac-proxy", binary: "kube-rbac-proxy"}
	case OneBinary:
		second.binary = first.binary
	case TwoLeases:
		first.flag, second.flag = first.lease.Name, second.lease.Name
	case Extender:
		second.lease, second.flag = types.NamespacedName{}, first.lease.Name
	}
	return []container{first, second}
}

// deploy adds a workload of the newest version.
func (w *world) deploy(namespace, name string, selector map[string]string, containers []container) *workload {
	added := &workload{namespace: namespace, name: name, selector: selector, containers: containers, version: w.versions, replicas: 2, created: w.now}
	if w.Kind == DaemonSet {
		added.replicas = len(nodes)
	}
	w.workloads = append(w.workloads, added)
	w.replacePods(added)
	return added
}

func (w *world) replacePods(of *workload) {
	of.pods = nil
	for i := range of.replicas {
		name := fmt.Sprintf("%s-%d", of.name, i)
		switch suffix := fmt.Sprintf("%cq%dzx", 'b'+i, of.version); w.Kind {
		case Deployment:
			name = of.replicaSet() + "-" + suffix
		case DaemonSet:
			name = of.name + "-" + suffix
		}
		of.pods = append(of.pods, &pod{name: name, node: nodes[i], created: w.now, of: of})
	}
}

// addVersion deploys the program's next version as another workload.
func (w *world) addVersion(hasOwnLeases bool) *workload {
	w.versions++
	name := fmt.Sprint("widget-mk", w.versions)
	containers := slices.Clone(w.program.containers)
	if hasOwnLeases {
		containers = w.containers(Namespace, "widget", name)
	}
	selector := w.selector()
	if namesNoVersion := len(selector) == 1; namesNoVersion {
		selector["track"] = name
	}
	return w.deploy(Namespace, name, selector, containers)
}

// happen plays an event, and the quiet time after it.
func (w *world) happen(event Event) {
	switch former := w.program; event {
	case Renamed:
		w.program.containers[0].name += "-new"
		fallthrough
	case Rollout:
		w.versions++
		w.program.version = w.versions
		w.release(former)
		w.replacePods(former)
	case SameLease, OwnLease:
		w.addVersion(event == OwnLease)
	case Replaced:
		w.program = w.addVersion(false)
		w.release(former)
		former.pods = nil
		w.workloads = slices.DeleteFunc(w.workloads, func(other *workload) bool { return other == former })
	case ScaledToZero:
		w.release(former)
		former.replicas, former.pods = 0, nil
	case Vanished:
		former.pods = nil
	}
	w.pass(quiet)
}

// release ends the terms of a workload's running Pods.
func (w *world) release(of *workload) {
	for _, c := range w.claims {
		if c.isRenewed() && c.holder.of == of {
			c.holder = nil
		}
	}
}

// pass gives each Lease without a running holder to the oldest workload that competes for it, and lets the holders renew for a while.
func (w *world) pass(duration time.Duration) {
	for _, competitor := range w.workloads {
		for _, c := range competitor.containers {
			if c.lease.Name == "" || len(competitor.pods) == 0 {
				continue
			}
			acquired := w.now.Add(5 * time.Second)
			switch held := w.claims[c.lease]; {
			case held == nil:
				w.claims[c.lease] = &claim{holder: competitor.pods[0], binary: c.binary, created: acquired, acquired: acquired}
			case !held.isRenewed():
				held.holder, held.acquired = competitor.pods[0], acquired
				held.transitions++
			}
		}
	}
	w.now = w.now.Add(duration)
	for _, c := range w.claims {
		if c.isRenewed() {
			c.renewed = w.now.Add(-time.Second)
		}
	}
}

func (c *claim) isRenewed() bool {
	return c.holder != nil && slices.Contains(c.holder.of.pods, c.holder)
}

func (w *workload) replicaSet() string { return w.name + "-" + revision(w.version) }

func tag(version int) string      { return fmt.Sprintf("1.%d.0", version) }
func revision(version int) string { return fmt.Sprintf("7c%df8d5b96", version) }
