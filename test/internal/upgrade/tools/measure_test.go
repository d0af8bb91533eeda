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

package tools

import (
	"testing"
	"time"
)

const s = time.Second

func TestJudge(t *testing.T) {
	// The kube-apiserver of cp-1 is away from 10 s to 30 s, and returns newer. The others stay old. The upgrade ends at 75 s.
	course := Tool{steps: func(r *replay) {
		r.Wait(10 * s)
		r.stopAPIServer("cp-1")
		r.Wait(20 * s)
		r.serve("cp-1", r.change.To)
		r.reconnect("cp-1")
		r.Wait(15 * s)
	}}.Upgrade(&idlePlane{}, Minor)
	for name, test := range map[string]struct {
		terms []Span
		want  Result
	}{
		"a leader on another node": {[]Span{{"cp-2", Minor.From, 0, 75 * s}}, Result{}},
		"a leader that is cut off is none, long before it gives up": {
			[]Span{{"cp-1", Minor.From, 0, 22 * s}, {"cp-2", Minor.From, 27 * s, 75 * s}}, Result{Leaderless: 17 * s, Changes: 1},
		},
		"one that outlasts the outage leads again":  {[]Span{{"cp-1", Minor.From, 0, 75 * s}}, Result{Leaderless: 20 * s}},
		"one that is cut off is not too new either": {[]Span{{"cp-1", Minor.To, 0, 75 * s}}, Result{Leaderless: 20 * s, TooNew: 55 * s}},
		"but it is a second leader": {
			[]Span{{"cp-1", Minor.From, 0, 27 * s}, {"cp-2", Minor.From, 25 * s, 75 * s}}, Result{Leaderless: 15 * s, Overlap: 2 * s, Changes: 1},
		},
		"no leader at all": {nil, Result{Leaderless: 75 * s}},
	} {
		if got := course.Judge(test.terms); got != test.want {
			t.Errorf("%s: got %+v, want %+v", name, got, test.want)
		}
	}
}

// evictions is a control plane that notes when each guard is evicted.
type evictions struct {
	idlePlane
	at []time.Duration
}

func (p *evictions) EvictGuard(string) { p.at = append(p.at, p.now) }

// The first node is cut off for good when its drain ends. Cluster API begins that drain after 15 s, when a new machine has joined.
func TestDrainDecidesWhenALeaderIsCutOff(t *testing.T) {
	for _, test := range []struct {
		tool                           Tool
		cutOff, evicted, cutOffGuarded time.Duration
	}{
		{clusterAPIWith("nothing to evict", 0), 16 * s, 15 * s, 36 * s},
		{clusterAPIWith("a Pod that is gone just before the second check", 19*s), 36 * s, 15 * s, 36 * s},
		{clusterAPIWith("one that is not", 20*s), 56 * s, 15 * s, 56 * s},
		{kOpsWith("nothing to evict", kOpsDrain), 5 * s, 0, 22 * s},
		{kOpsWith("on AWS", kOpsDrainOnAWS), 35 * s, 30 * s, 52 * s},
	} {
		plain, guarded := &evictions{}, &evictions{}
		if got := test.tool.Upgrade(plain, Patch).outages[0].Start; got != test.cutOff || len(plain.at) > 0 {
			t.Errorf("%s: cut off after %s, want %s; guards were evicted after %v", test.tool, got, test.cutOff, plain.at)
		}
		if got := test.tool.AsInManual().Upgrade(guarded, Patch).outages[0].Start; got != test.cutOffGuarded {
			t.Errorf("%s, with the guard: cut off after %s, want %s", test.tool, got, test.cutOffGuarded)
		}
		if len(guarded.at) != len(Nodes) || guarded.at[0] != test.evicted {
			t.Errorf("%s: guards were evicted after %v, want one for each node from %s on", test.tool, guarded.at, test.evicted)
		}
	}
}

// A new leader is too new from the moment at which it succeeds the last old one, until kubeadm stops the last old kube-apiserver.
func TestKubeadmIsSkewedWhileItUpgradesTheLastEtcd(t *testing.T) {
	const expiry = 17 * s
	plane := &idlePlane{}
	course := Tool{steps: kubeadm}.Upgrade(plane, Minor)
	lastEtcdStops := course.outages[len(course.outages)-2].Start
	got := course.Judge([]Span{{"cp-3", Minor.From, 0, lastEtcdStops + 10*s}, {"cp-1", Minor.To, lastEtcdStops + expiry, plane.now}})
	if want := (Result{Leaderless: expiry, TooNew: etcdRestartTime + etcdWaitTime - expiry, Changes: 1}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestMedianAndRange(t *testing.T) {
	results := []Result{{3 * s, 0, 0, 1}, {30 * s, 5 * s, 0, 2}, {9 * s, 7 * s, s, 3}, {8 * s, 0, 0, 3}, {11 * s, 90 * s, 0, 1}}
	if got, want := Median(results), (Result{9 * s, 5 * s, s, 2}); got != want {
		t.Errorf("the median is %+v, want %+v", got, want)
	}
	if least, most := Range(results); least != (Result{3 * s, 0, 0, 1}) || most != (Result{30 * s, 90 * s, s, 3}) {
		t.Errorf("the range is %+v to %+v", least, most)
	}
}
