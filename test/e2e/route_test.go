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

package e2e

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/utils/ptr"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

const leaderLabel = "example.com/leader"

// signpost is one of the ways in which clients find the leader, and every state that it was ever in.
type signpost struct {
	name string
	mu   sync.Mutex
	past []sight
}

// sight is what clients found from one resourceVersion on.
type sight struct {
	version uint64
	found   []string
}

// now returns what clients find at present.
func (s *signpost) now() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.past) == 0 {
		return nil
	}
	return s.past[len(s.past)-1].found
}

// at returns what clients found at that version.
func (s *signpost) at(version uint64) []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	i, _ := slices.BinarySearchFunc(s.past, version+1, func(s sight, v uint64) int { return int(int64(s.version) - int64(v)) })
	if i == 0 {
		return nil
	}
	return s.past[i-1].found
}

// leaders returns whom clients found, one after the other.
func (s *signpost) leaders() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	var all []string
	for _, s := range s.past {
		all = append(all, s.found...)
	}
	return slices.Compact(all)
}

// follow records what a watch says until it ends. see returns what clients find after an event, given what they found before.
func (a *arena) follow(name string, w watch.Interface, err error, see func(found []string, e watch.Event) []string) *signpost {
	a.Helper()
	a.must(err)
	s := &signpost{name: name}
	var reader sync.WaitGroup
	reader.Go(func() {
		for e := range w.ResultChan() {
			object, ok := e.Object.(metav1.Object)
			if !ok && a.ctx.Err() != nil {
				return // The test is over.
			}
			if !ok {
				a.Errorf("watching %s: %v", name, e.Object)
				return
			}
			version, err := strconv.ParseUint(object.GetResourceVersion(), 10, 64)
			if err != nil {
				a.Error(err)
			}
			found := see(s.now(), e)
			if len(found) > 1 {
				a.Errorf("%s leads to %v at once", name, found)
			}
			s.mu.Lock()
			s.past = append(s.past, sight{version, found})
			s.mu.Unlock()
		}
	})
	a.Cleanup(func() {
		w.Stop()
		reader.Wait()
	})
	return s
}

// signposts installs both ways in which clients can find the leader, as the samples have them, and follows them.
func (a *arena) signposts() []*signpost {
	a.Helper()
	for _, sample := range []string{"config/samples/route", "config/samples/route/label"} {
		objects, err := framework.BuildKustomization(sample)
		a.must(err)
		for _, o := range objects {
			o.SetNamespace(a.ns)
			if o.GetKind() == "RoleBinding" {
				o.Object["subjects"] = []any{map[string]any{"apiGroup": rbacv1.GroupName, "kind": rbacv1.UserKind, "name": framework.WorkerUser}}
			}
		}
		a.must(a.cluster.Apply(a.ctx, objects...))
	}
	client := a.cluster.Clientset()
	var all []*signpost
	for _, name := range []string{"web-ipv4", "web-ipv6"} {
		w, err := client.DiscoveryV1().EndpointSlices(a.ns).Watch(a.ctx, metav1.ListOptions{FieldSelector: "metadata.name=" + name, ResourceVersion: framework.AnyVersion})
		all = append(all, a.follow(name, w, err, func(_ []string, e watch.Event) []string {
			var found []string
			for _, endpoint := range e.Object.(*discoveryv1.EndpointSlice).Endpoints {
				found = append(found, endpoint.TargetRef.Name)
			}
			return found
		}))
	}
	w, err := client.CoreV1().Pods(a.ns).Watch(a.ctx, metav1.ListOptions{LabelSelector: leaderLabel, ResourceVersion: framework.AnyVersion})
	return append(all, a.follow("the label", w, err, func(found []string, e watch.Event) []string {
		name := e.Object.(*corev1.Pod).Name
		rest := slices.DeleteFunc(slices.Clone(found), func(n string) bool { return n == name })
		if e.Type == watch.Deleted {
			return rest
		}
		return append(rest, name)
	}))
}

// webs starts workers as if they ran in Pods web-1, web-2 and web-10.
func (a *arena) webs() map[string]*framework.Candidate {
	a.Helper()
	all := map[string]*framework.Candidate{}
	for _, n := range []int{1, 2, 10} {
		pod, err := a.cluster.Clientset().CoreV1().Pods(a.ns).Create(a.ctx, &corev1.Pod{
			Name: fmt.Sprintf("web-%d", n), Labels: map[string]string{"app": "web"},
			Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "web", Image: "web"}}},
		}, metav1.CreateOptions{})
		a.must(err)
		all[pod.Name] = a.worker(pod.Name, "1.37", short, func(o *framework.WorkerOptions) {
			o.Args = append(o.Args, "--service=web:http=8080", "--leader-label="+leaderLabel+"=true")
			o.Env = []string{"POD_NAME=" + pod.Name, "POD_UID=" + string(pod.UID), fmt.Sprintf("POD_IPS=10.0.0.%d,fd00::%d", n, n)}
		})
		a.waitCandidate(pod.Name)
	}
	return all
}

// Clients find the leader and nobody else, by a Service's EndpointSlices and by a label. After a planned hand-off nobody finds
// the former leader: it is gone from there before the lease moves. After a crash it is found until the next one leads, and then
// never again, even if it was only suspended.
func TestRoute(t *testing.T) {
	t.Parallel()
	a := newArena(t, framework.GateOff)
	a.allowWorkers()
	signposts := a.signposts()
	webs := a.webs()

	var led []string
	// leads waits until one of these leads, and clients find it.
	leads := func(among ...string) string {
		t.Helper()
		ctx, cancel := context.WithTimeout(a.ctx, patience)
		defer cancel()
		term, err := a.rec.WaitForLeader(ctx, a.lease, func(t framework.Term) bool { return slices.Contains(among, t.Identity) })
		a.must(err)
		led = append(led, term.Identity)
		a.found(signposts, term.Identity)
		return term.Identity
	}
	leader := leads("web-1", "web-2", "web-10")
	for _, next := range []string{"web-10", "web-1", "web-2"} {
		if next == leader {
			continue
		}
		a.annotateCandidate(next, map[string]any{v1alpha1.PriorityAnnotation: "1"})
		leader = leads(next)
		a.annotateCandidate(next, map[string]any{v1alpha1.PriorityAnnotation: nil})
	}
	planned := a.changes()

	_, err := a.cluster.Clientset().DiscoveryV1().EndpointSlices(a.ns).Patch(a.ctx, "web-ipv4", types.MergePatchType, []byte(`{"endpoints":null}`), metav1.PatchOptions{})
	a.must(err)
	a.found(signposts, leader)

	suspended := webs[leader]
	delete(webs, leader)
	a.must(suspended.Freeze(a.ctx))
	leader = leads(slices.Collect(maps.Keys(webs))...)
	a.must(suspended.Thaw())
	a.observe(3 * time.Second)
	a.found(signposts, leader)

	crashed := webs[leader]
	delete(webs, leader)
	a.must(crashed.Kill(a.ctx))
	leader = leads(slices.Collect(maps.Keys(webs))...)
	a.must(webs[leader].Terminate(a.ctx))
	a.found(signposts)

	for _, s := range signposts {
		if got := s.leaders(); !slices.Equal(got, led) {
			t.Errorf("%s led to %v, although %v have led", s.name, got, led)
		}
		for _, version := range planned {
			if found := s.at(version); len(found) > 0 {
				t.Errorf("%s led to %v when the lease was handed on", s.name, found)
			}
		}
	}
}

// found waits until clients find these leaders, in every way.
func (a *arena) found(signposts []*signpost, want ...string) {
	a.Helper()
	ctx, cancel := context.WithTimeout(a.ctx, patience)
	defer cancel()
	for _, s := range signposts {
		if err := framework.WaitFor(ctx, "clients", func(context.Context) (bool, error) { return slices.Equal(s.now(), want), nil }); err != nil {
			a.Fatalf("%s leads to %v, not to %v", s.name, s.now(), want)
		}
	}
}

// changes returns the versions of the lease in which it had another holder than before.
func (a *arena) changes() []uint64 {
	a.Helper()
	var versions []uint64
	for _, e := range a.rec.Timeline().WritesTo(a.lease) {
		if e.LeaseBefore == nil || e.LeaseAfter == nil || ptr.Equal(e.LeaseBefore.Spec.HolderIdentity, e.LeaseAfter.Spec.HolderIdentity) {
			continue
		}
		version, err := strconv.ParseUint(e.ResourceVersion, 10, 64)
		a.must(err)
		versions = append(versions, version)
	}
	if len(versions) == 0 {
		a.Fatal("the lease has not changed hands")
	}
	return versions
}
