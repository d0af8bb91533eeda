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
	"cmp"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/version"

	"github.com/lease-coordinator/coordinator/internal/podcandidate"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

const a, b, c, virtualIP = "10.0.0.1:6443", "10.0.0.2:6443", "[fd00::3]:6443", "10.0.0.100:6443"

var (
	start = time.Date(2030, time.January, 1, 0, 0, 0, 0, time.UTC)
	plane = ControlPlane{Nodes: podcandidate.NewNodes([]podcandidate.Node{
		{Name: "a", IPs: []string{"10.0.0.1"}}, {Name: "b", IPs: []string{"10.0.0.2"}}, {Name: "c", IPs: []string{"fd00::3"}},
	})}
)

func leaseWith(t *testing.T, drains ...protocol.Drain) *coordinationv1.Lease {
	lease := &coordinationv1.Lease{}
	for _, d := range drains {
		text, err := d.Text()
		if err != nil {
			t.Fatal(err)
		}
		protocol.Notes{protocol.DrainAnnotation(d.Node): text}.Annotate(lease)
	}
	return lease
}

// afterDepartureOf returns servers from whose EndpointSlice the addresses have left at the start.
func afterDepartureOf(plane ControlPlane, left ...string) *Servers {
	s, all := &Servers{}, []string{a, b, c, virtualIP}
	s.See(all, plane, start)
	s.See(slices.DeleteFunc(all, func(address string) bool { return slices.Contains(left, address) }), plane, start)
	return s
}

func changes(t *testing.T, s *Servers, lease *coordinationv1.Lease, answers []Answer, now time.Time) protocol.Notes {
	t.Helper()
	s.SeeAnswers(answers, now)
	added, ended := s.Survey(plane, now).Changes(lease, slices.Values([]*strategy.Candidate{}), now)
	notes := protocol.Notes{}
	maps.Copy(notes, leaseWith(t, added...).Annotations)
	for _, drain := range ended {
		notes[protocol.DrainAnnotation(drain.Node)] = ""
	}
	return notes
}

func TestChanges(t *testing.T) {
	now := start.Add(quietPeriod)
	ours := func(node string, age time.Duration) protocol.Drain {
		return protocol.Drain{Node: node, Since: now.Add(-age), Until: now.Add(drainDuration - age), AllowSkew: true, Announced: true}
	}
	for name, test := range map[string]struct {
		left           []string
		states         map[string]State
		drains         []protocol.Drain
		added, removed []string
	}{
		"a server announces its stop":         {left: []string{a}, states: map[string]State{a: Stopping, b: Serving}, added: []string{"a"}},
		"two do, and one stays":               {left: []string{a, c}, states: map[string]State{a: Stopping, b: Serving, c: Stopping}, added: []string{"a", "c"}},
		"a server has crashed":                {left: []string{a}, states: map[string]State{a: Unknown, b: Serving}},
		"its etcd is slow":                    {left: []string{a}, states: map[string]State{a: Serving, b: Serving}},
		"it has not left":                     {left: []string{c}, states: map[string]State{a: Stopping, b: Serving}},
		"the others stop too, or are gone":    {left: []string{a}, states: map[string]State{a: Stopping, b: Stopping, c: Unknown}},
		"the other has lost its etcd":         {left: []string{a, b}, states: map[string]State{a: Stopping, b: Serving}},
		"no node has the address":             {left: []string{virtualIP}, states: map[string]State{virtualIP: Stopping, b: Serving}, drains: []protocol.Drain{ours("a", time.Minute)}},
		"the drain is written once":           {left: []string{a}, states: map[string]State{a: Stopping, b: Serving}, drains: []protocol.Drain{ours("a", 15*time.Second)}},
		"a second stop renews the drain":      {left: []string{a}, states: map[string]State{a: Stopping, b: Serving}, drains: []protocol.Drain{ours("a", 4*time.Minute)}, added: []string{"a"}},
		"only the latest announcement counts": {left: []string{a}, states: map[string]State{a: Stopping, b: Serving}, drains: []protocol.Drain{ours("b", time.Minute)}, added: []string{"a"}, removed: []string{"b"}},
		"an earlier server is still down":     {left: []string{a, b}, states: map[string]State{a: Stopping, b: Unknown, c: Serving}, drains: []protocol.Drain{ours("b", time.Minute)}, added: []string{"a"}},
		"it returns after the next is down":   {left: []string{a}, states: map[string]State{a: Unknown, b: Serving}, drains: []protocol.Drain{ours("a", time.Second), ours("b", time.Minute)}, removed: []string{"b"}},
		"an operator's drains stay":           {left: []string{a}, states: map[string]State{a: Stopping, b: Serving}, drains: []protocol.Drain{{Node: "a"}, {Node: "b"}}},
		"an operator's drain has expired":     {left: []string{a}, states: map[string]State{a: Stopping, b: Serving}, drains: []protocol.Drain{{Node: "a", Until: now}}, added: []string{"a"}},
	} {
		t.Run(name, func(t *testing.T) {
			var answers []Answer
			for address, state := range test.states {
				answers = append(answers, Answer{Address: address, State: state, Version: version.MajorMinor(1, 33)})
			}
			want := protocol.Notes{}
			for _, node := range test.added {
				want[protocol.DrainAnnotation(node)] = `{"node":"` + node + `","since":"2030-01-01T00:00:01Z","until":"2030-01-01T00:05:01Z",` +
					`"reason":"the kube-apiserver of ` + node + ` announced its stop","allowSkew":true,"announced":true}`
			}
			for _, node := range test.removed {
				want[protocol.DrainAnnotation(node)] = ""
			}
			if got := changes(t, afterDepartureOf(plane, test.left...), leaseWith(t, test.drains...), answers, now); !reflect.DeepEqual(got, want) {
				t.Errorf("got %v, want %v", got, want)
			}
		})
	}
}

func TestUnreadableDrainIsNotOverwritten(t *testing.T) {
	lease := leaseWith(t)
	protocol.Notes{protocol.DrainAnnotation("a"): "true"}.Annotate(lease)
	answers := []Answer{{Address: a, State: Stopping}, {Address: b, State: Serving}}
	if got := changes(t, afterDepartureOf(plane, a), lease, answers, start.Add(quietPeriod)); len(got) > 0 {
		t.Errorf("changes: %v", got)
	}
}

func TestToAsk(t *testing.T) {
	all, drained := []string{a, b, c, virtualIP}, leaseWith(t, protocol.Drain{Node: "b", Until: start.Add(drainDuration), Announced: true})
	for name, test := range map[string]struct {
		lease *coordinationv1.Lease
		after time.Duration
		want  []string
	}{
		"in the quiet period":            {leaseWith(t), quietPeriod - 1, nil},
		"after the quiet period":         {leaseWith(t), quietPeriod, all},
		"while the departure is recent":  {leaseWith(t), departureMemory - 1, all},
		"once it is not":                 {leaseWith(t), departureMemory, nil},
		"while a node is drained":        {drained, drainDuration - 1, []string{b}},
		"once the drain has expired":     {drained, drainDuration, nil},
		"while an operator drains nodes": {leaseWith(t, protocol.Drain{Node: "b"}), departureMemory, nil},
	} {
		if got := afterDepartureOf(plane, a).ToAsk(test.lease, plane, start.Add(test.after)); !slices.Equal(got, test.want) {
			t.Errorf("%s: asks %v, want %v", name, got, test.want)
		}
	}
}

func podWith(node, flags string) *corev1.Pod {
	return &corev1.Pod{Spec: corev1.PodSpec{NodeName: node, Containers: []corev1.Container{{Command: strings.Fields(flags)}}}}
}

func TestNodeAt(t *testing.T) {
	annotated := podWith("e", "--bind-address=0.0.0.0")
	annotated.Annotations = map[string]string{endpointAnnotation: "192.0.2.5:6443"}
	twoNetworks := ControlPlane{Nodes: plane.Nodes, Servers: []*corev1.Pod{
		podWith("a", "--advertise-address=192.0.2.1"), podWith("d", "--advertise-address 2001:db8:0::4"), annotated,
		podWith("b", "--advertise-address=10.0.0.2"), podWith("c", "--advertise-address=10.0.0.2"),
	}}
	for address, want := range map[string]string{
		"192.0.2.1:6443": "a", "[2001:db8::4]:6443": "d", "192.0.2.5:6443": "e", c: "c", b: "", virtualIP: "", "nonsense": "",
	} {
		if got := twoNetworks.NodeAt(address); got != want {
			t.Errorf("%s is on node %q, want %q", address, got, want)
		}
	}
}

func TestReasonToStay(t *testing.T) {
	const long, short = "--leader-elect-lease-duration=60s --leader-elect-renew-deadline=", "--shutdown-delay-duration=10s"
	second := func(n int) time.Time { return start.Add(time.Duration(n) * time.Second) }
	// The times count seconds from the announcement.
	for name, test := range map[string]struct {
		server, component      string
		lease                  time.Duration
		renewed, answered, now int
		state                  State
		leaves                 bool
	}{
		"it has just renewed":                {renewed: 2, answered: 2, now: 2, leaves: true},
		"it may have been stopped too":       {renewed: 0, answered: 2, now: 2},
		"it has missed a renewal":            {renewed: 2, answered: 7, now: 7},
		"it can just finish":                 {renewed: 8, answered: 8, now: 8, leaves: true},
		"it is too late":                     {renewed: 9, answered: 9, now: 9},
		"its server is back":                 {renewed: 2, answered: 2, now: 2, state: Serving},
		"the answer is outdated":             {renewed: 6, answered: 2, now: 6},
		"the delay is short":                 {server: short, renewed: 2, answered: 2, now: 2},
		"its deadline is long":               {component: long + "50s", lease: time.Minute, renewed: 2, answered: 2, now: 2},
		"only its lease is long":             {component: long + "10s", lease: time.Minute, renewed: 2, answered: 2, now: 2, leaves: true},
		"long timings that no flag reveals":  {lease: time.Minute, renewed: 2, answered: 2, now: 2},
		"a delay that suits a long deadline": {server: "--shutdown-delay-duration=30s", component: long + "20s", lease: time.Minute, renewed: 2, answered: 2, now: 2, leaves: true},
	} {
		p := ControlPlane{Nodes: plane.Nodes, Servers: []*corev1.Pod{podWith("a", test.server)}, Components: []*corev1.Pod{podWith("a", test.component)}}
		s := afterDepartureOf(p, a)
		s.SeeAnswers([]Answer{{Address: a, State: cmp.Or(test.state, Stopping)}, {Address: b, State: Serving}}, second(test.answered))
		var holder protocol.Tracker
		for at := test.renewed - 8; at <= test.renewed; at += 2 {
			seen := second(at)
			holder.See(protocol.Lease{Exists: true, Holder: "a", Acquired: 1, Renewed: protocol.Stamp(seen.UnixMicro()), Duration: cmp.Or(test.lease, protocol.DefaultClaim)}, seen)
		}
		now := second(test.now)
		if why := s.Survey(p, now).ReasonToStay(protocol.Drain{Node: "a"}, &holder, now); (why == "") != test.leaves {
			t.Errorf("%s: stays because %q", name, why)
		}
	}
}
