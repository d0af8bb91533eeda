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

package announced

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/version"

	"github.com/lease-coordinator/coordinator/internal/podcandidate"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

func evictedGuard(node string) *corev1.Pod {
	return &corev1.Pod{
		Namespace: GuardNamespace, UID: types.UID(node), DeletionGracePeriodSeconds: new(int64(20)),
		Spec: corev1.PodSpec{NodeName: node, TerminationGracePeriodSeconds: new(int64(20))},
		Status: corev1.PodStatus{
			Phase: corev1.PodRunning, Conditions: []corev1.PodCondition{{Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue, Reason: evictedByAPI}},
		},
	}
}

// planeOf has the Nodes that the words name. An exclamation mark cordons one.
func planeOf(words string) ControlPlane {
	var nodes []podcandidate.Node
	for word := range strings.FieldsSeq(words) {
		name, cordoned := strings.CutSuffix(word, "!")
		nodes = append(nodes, podcandidate.Node{Name: name, Cordoned: cordoned})
	}
	return ControlPlane{Nodes: podcandidate.NewNodes(nodes)}
}

func candidatesOn(nodes string) (candidates []*strategy.Candidate) {
	for node := range strings.FieldsSeq(nodes) {
		candidates = append(candidates, &strategy.Candidate{Name: "on-" + node, Node: node})
	}
	return candidates
}

func nodesOf(drains []protocol.Drain) string {
	var nodes []string
	for _, d := range drains {
		nodes = append(nodes, d.Node)
	}
	return strings.Join(nodes, " ")
}

func TestChangesByGuards(t *testing.T) {
	ofGuard := []protocol.Drain{{Node: "a", Since: start, Until: start.Add(drainDuration), Announced: true, Guard: true}}
	ofEarlierStop := []protocol.Drain{{Node: "a", Since: start.Add(-4 * time.Minute), Until: start.Add(time.Minute), Announced: true}}
	for name, test := range map[string]struct {
		// change alters the evicted guard of node a.
		change            func(*corev1.Pod)
		nodes, candidates string
		drains            []protocol.Drain
		after             time.Duration
		added, ended      string
	}{
		"a guard is evicted from a cordoned node": {nodes: "a! b", candidates: "a b", added: "a"},
		"its node is not cordoned":                {nodes: "a b!", candidates: "a b"},
		"it is rolled out or uninstalled":         {change: func(p *corev1.Pod) { p.Status.Conditions = nil }, nodes: "a! b", candidates: "a b"},
		"it is preempted":                         {change: func(p *corev1.Pod) { p.Status.Conditions[0].Reason = corev1.PodReasonPreemptionByScheduler }, nodes: "a! b", candidates: "a b"},
		"its eviction has not deleted it":         {change: func(p *corev1.Pod) { p.DeletionGracePeriodSeconds = nil }, nodes: "a! b", candidates: "a b"},
		"it has stopped":                          {change: func(p *corev1.Pod) { p.Status.Phase = corev1.PodSucceeded }, nodes: "a! b", candidates: "a b"},
		"it is a tenant's Pod":                    {change: func(p *corev1.Pod) { p.Namespace = "team" }, nodes: "a! b", candidates: "a b"},
		"there is no other candidate":             {nodes: "a! b", candidates: "a"},
		"its node has no candidate":               {nodes: "a! b c", candidates: "b c"},
		"it is slow to terminate":                 {nodes: "a! b", candidates: "a b", after: departureMemory - 1, added: "a"},
		"it never terminates":                     {nodes: "a! b", candidates: "a b", after: departureMemory},
		"the drain is written once":               {nodes: "a! b", candidates: "a b", drains: ofGuard, after: 15 * time.Second},
		"an earlier stop's drain is renewed":      {nodes: "a! b", candidates: "a b", drains: ofEarlierStop, added: "a"},
		"an operator's drain stays":               {nodes: "a! b", candidates: "a b", drains: []protocol.Drain{{Node: "a"}}},
		"an uncordon ends the drain":              {nodes: "a b", candidates: "a b", drains: ofGuard, ended: "a"},
		"an uncordon ends no other drain":         {nodes: "a b", candidates: "a b", drains: append([]protocol.Drain{{Node: "b"}}, ofEarlierStop...)},
		"the Node is deleted before its machine":  {nodes: "b", candidates: "a b", drains: ofGuard, after: time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			pod := evictedGuard("a")
			if test.change != nil {
				test.change(pod)
			}
			var guards Guards
			now := start.Add(test.after)
			guards.See([]*corev1.Pod{pod}, start)
			guards.See([]*corev1.Pod{pod}, now)
			added, ended := guards.AddTo(Survey{}, planeOf(test.nodes), now).Changes(leaseWith(t, test.drains...), slices.Values(candidatesOn(test.candidates)), now)
			if nodesOf(added) != test.added || nodesOf(ended) != test.ended {
				t.Errorf("adds %v, and ends %v", added, ended)
			}
			if slices.ContainsFunc(added, func(d protocol.Drain) bool { return !d.AllowSkew || !d.Announced || !d.Guard || d.Until.IsZero() }) {
				t.Errorf("adds %+v", added)
			}
		})
	}
}

// The old kube-apiserver serves for as long as its machine is being drained.
func TestServingServerDoesNotEndAGuardsDrain(t *testing.T) {
	lease := leaseWith(t, protocol.Drain{Node: "a", Since: start, Announced: true, Guard: true})
	if asked := afterDepartureOf(plane).ToAsk(lease, plane, start); len(asked) > 0 {
		t.Errorf("asks %v", asked)
	}
	survey := Survey{plane: planeOf("a! b"), serving: []server{{"a", version.MajorMinor(1, 33)}}, stopping: []stop{{node: "b", seenAt: start}}}
	if _, ended := survey.Changes(lease, slices.Values(candidatesOn("a b")), start); len(ended) > 0 {
		t.Errorf("ends %v", ended)
	}
}

func TestGuardsAskForADecisionOnlyIfTheyChange(t *testing.T) {
	var guards Guards
	first, second := evictedGuard("a"), evictedGuard("b")
	for i, step := range []struct {
		pods []*corev1.Pod
		want bool
	}{{[]*corev1.Pod{{}}, false}, {[]*corev1.Pod{first, second}, true}, {[]*corev1.Pod{second, first}, false}, {nil, true}} {
		if got := guards.See(step.pods, start.Add(time.Duration(i)*time.Second)); got != step.want {
			t.Errorf("step %d: %t", i, got)
		}
	}
}

func TestReasonToStayAfterAnEviction(t *testing.T) {
	// The times count seconds from the eviction.
	for name, test := range map[string]struct {
		gracePeriod, renewed int64
		leaves               bool
	}{
		"it has just renewed":                 {gracePeriod: 20, renewed: 2, leaves: true},
		"it has not renewed since":            {gracePeriod: 20, renewed: 0},
		"it can just finish":                  {gracePeriod: 20, renewed: 8, leaves: true},
		"it is too late":                      {gracePeriod: 20, renewed: 9},
		"the drain has cut the grace period":  {gracePeriod: 1, renewed: 2},
		"a longer grace period gives no time": {gracePeriod: 60, renewed: 9},
	} {
		pod := evictedGuard("a")
		pod.DeletionGracePeriodSeconds = &test.gracePeriod
		var guards Guards
		guards.See([]*corev1.Pod{pod}, start)
		var holder protocol.Tracker
		var now time.Time
		for at := test.renewed - 8; at <= test.renewed; at += 2 {
			now = start.Add(time.Duration(at) * time.Second)
			holder.See(protocol.Lease{Exists: true, Holder: "a", Acquired: 1, Renewed: protocol.Stamp(now.UnixMicro()), Duration: protocol.DefaultClaim}, now)
		}
		p := planeOf("a! b")
		p.Components = []*corev1.Pod{podWith("a", "")}
		if why := guards.AddTo(Survey{}, p, now).ReasonToStay(protocol.Drain{Node: "a", Guard: true}, &holder, now); (why == "") != test.leaves {
			t.Errorf("%s: stays because %q", name, why)
		}
	}
}
