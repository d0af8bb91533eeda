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

// idlePlane is a control plane that only keeps the time.
type idlePlane struct{ now time.Duration }

func (p *idlePlane) Now() time.Duration   { return p.now }
func (p *idlePlane) Wait(d time.Duration) { p.now += d }
func (*idlePlane) Cordon(string, bool)    {}
func (*idlePlane) Connect(string, bool)   {}
func (*idlePlane) Replace(string, string) {}
func (*idlePlane) Remove(string)          {}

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

// Cluster API cuts its first node off for good when the drain ends, 15 s after the first new machine has joined.
func TestDrainDecidesWhenALeaderIsCutOff(t *testing.T) {
	for quickly, want := range map[bool]time.Duration{false: 40 * s, true: 25 * s} {
		plane := &idlePlane{}
		course := Tool{DrainsQuickly: quickly, steps: clusterAPI}.Upgrade(plane, Patch)
		if led := plane.now - course.Judge([]Span{{"cp-1", Patch.From, 0, plane.now}}).Leaderless; led != want {
			t.Errorf("with a quick drain (%t), cp-1 was connected for %s, want %s", quickly, led, want)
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
