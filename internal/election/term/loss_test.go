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

package term

import (
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

func wantLoss(t *testing.T, losses []Loss, reason, says string) {
	t.Helper()
	if len(losses) != 1 || losses[0].Reason != reason || !strings.Contains(losses[0].Message, says) {
		t.Errorf("got %+v, want one loss: %s, with %q", losses, reason, says)
	}
}

// All other leases are renewed throughout.
func TestCausesOfOneHolder(t *testing.T) {
	onLostNode := &corev1.Pod{Status: corev1.PodStatus{
		Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionFalse}}, ContainerStatuses: []corev1.ContainerStatus{{Ready: true}},
	}}
	eviction := corev1.PodCondition{Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue, LastTransitionTime: metav1.Unix(99, 0)}
	registered := func(name, version string, created int64) *strategy.Candidate {
		return &strategy.Candidate{Name: name, Node: "n1", Binary: strategy.ParseVersion(version), Emulation: strategy.NoVersion, Created: at(created)}
	}
	type pods = []*corev1.Pod
	type candidates = []*strategy.Candidate
	for name, test := range map[string]struct {
		own, others pods
		candidates  candidates
		want, says  string
	}{
		"silence":                       {want: v1alpha1.EndStoppedRenewing, says: "the cause is unknown: check its Pod's log, its credentials and roles, its CPU, and API Priority and Fairness"},
		"an exit at the renew deadline": {own: pods{exited(112, 1, "Error")}, want: v1alpha1.EndStoppedRenewing, says: "later container main exited"},
		"the same with code 0":          {own: pods{exited(112, 0, "Completed")}, want: v1alpha1.EndStoppedRenewing},
		"a crash":                       {own: pods{exited(101, 1, "Error")}, want: v1alpha1.EndExited, says: "with code 1"},
		"a clean stop":                  {own: pods{exited(105, 0, "Completed")}, want: v1alpha1.EndShutDown},
		"a stop by SIGTERM":             {own: pods{exited(101, 143, "Error")}, want: v1alpha1.EndShutDown},
		"out of memory":                 {own: pods{exited(101, 137, "OOMKilled")}, want: v1alpha1.EndOOMKilled},
		"an eviction":                   {own: pods{deleted(99, eviction)}, want: v1alpha1.EndEvicted},
		"a program's own code 255":      {own: pods{exited(101, 255, "Error")}, want: v1alpha1.EndExited, says: "exit code 255 proves nothing"},
		"a reboot":                      {own: pods{exited(140, 255, "Unknown")}, want: v1alpha1.EndNodeLost, says: "restarted"},

		"a lost node, whose Pod is deleted later": {own: pods{onLostNode, deleted(160)}, want: v1alpha1.EndNodeLost},
		"an exit, on a node that is lost later":   {own: pods{exited(112, 1, "Error"), onLostNode}, want: v1alpha1.EndStoppedRenewing},

		"a deletion":                     {own: pods{deleted(99)}, others: pods{replica("r1", 99)}, want: v1alpha1.EndPodDeleted},
		"a rollout, new Pod first":       {own: pods{deleted(99)}, others: pods{replica("r2", 90)}, want: v1alpha1.EndRolledOut},
		"a rollout, old Pod first":       {own: pods{deleted(99)}, others: pods{replica("r1", 50), replica("r2", 110)}, want: v1alpha1.EndRolledOut},
		"a deletion, and then a rollout": {own: pods{deleted(99)}, others: pods{replica("r2", 110), replica("r1", 99)}, want: v1alpha1.EndPodDeleted},

		"a changed manifest":           {own: pods{mirror("1", 1)}, others: pods{mirror("2", 103)}, want: v1alpha1.EndRolledOut},
		"a manifest that changes late": {own: pods{mirror("1", 1)}, others: pods{mirror("2", 140)}, want: v1alpha1.EndStoppedRenewing},
		"a mirror Pod that is deleted": {own: pods{mirror("1", 1)}, others: pods{mirror("2", 1)}, want: v1alpha1.EndStoppedRenewing},

		"an upgraded candidate":            {candidates: candidates{registered("a", "1.36.0", 1), registered("c", "1.37.0", 104)}, want: v1alpha1.EndRolledOut},
		"a restarted candidate":            {candidates: candidates{registered("a", "1.36.0", 1), registered("c", "1.36.0", 104)}, want: v1alpha1.EndStoppedRenewing},
		"a candidate that could not renew": {candidates: resigned(protocol.RenewalFailed), want: v1alpha1.EndStoppedRenewing},
		"a candidate that is unhealthy":    {candidates: resigned(protocol.Unhealthy), want: v1alpha1.EndUnhealthy},
		"a candidate whose work failed":    {candidates: resigned(protocol.Failed), want: v1alpha1.EndExited},
		"a candidate that stops":           {candidates: candidates{{Name: "a", Ineligible: protocol.Resigning}}, want: v1alpha1.EndShutDown},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld()
			term := w.subject.CurrentTerm()
			term.ObserveCandidates(test.candidates, term.Renewed)
			w.renewUntil(116, w.second, w.lock)
			w.passOn("b", w.subject)
			w.report(test.own...)
			term.ObserveOtherPods(test.others)
			wantLoss(t, w.losses(w.subject), test.want, test.says)
		})
	}
}

// The holder releases its lease one second after its last renewal, and the kubelet reports later.
func TestCausesOfARelease(t *testing.T) {
	type pods = []*corev1.Pod
	for name, test := range map[string]struct {
		own        pods
		want, says string
	}{
		"it runs on":               {want: v1alpha1.EndReleased},
		"it exits cleanly":         {own: pods{exited(101, 0, "Completed")}, want: v1alpha1.EndReleased},
		"SIGTERM ends it":          {own: pods{exited(101, 143, "Error")}, want: v1alpha1.EndReleased},
		"it fails":                 {own: pods{exited(101, 1, "Error")}, want: v1alpha1.EndExited, says: "with code 1"},
		"it fails, and cleans up":  {own: pods{exited(108, 2, "Error")}, want: v1alpha1.EndExited, says: "with code 2"},
		"it fails later":           {own: pods{exited(109, 1, "Error")}, want: v1alpha1.EndReleased},
		"it fails in its deletion": {own: pods{deleted(100), exited(101, 1, "Error")}, want: v1alpha1.EndPodDeleted},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld()
			w.now = 101
			w.subject.holder = ""
			w.show(w.subject, w.now, 1)
			w.passOn("b", w.subject)
			w.renewUntil(111, w.all()...)
			w.report(test.own...)
			wantLoss(t, w.losses(w.subject), test.want, test.says)
		})
	}
}

// A loss is compared with the second lease, and with the coordinator's own requests.
func TestCausesAround(t *testing.T) {
	for name, test := range map[string]struct {
		happen     func(*world)
		want, says string
	}{
		"a stall": {want: v1alpha1.EndAPIServerUnavailable, says: "for 20s", happen: func(w *world) {
			w.hangUntil(120)
			w.report(exited(112, 1, "Error"))
		}},
		"a crash as a stall begins": {want: v1alpha1.EndExited, happen: func(w *world) {
			w.hangUntil(120)
			w.report(exited(101, 1, "Error"))
		}},
		"a stall that begins later": {want: v1alpha1.EndStoppedRenewing, happen: func(w *world) {
			w.renewUntil(110, w.second, w.lock)
			w.hangUntil(130)
		}},
		"a webhook that lets patient clients through": {want: v1alpha1.EndAPIServerUnavailable, happen: func(w *world) {
			for range 3 {
				w.hangUntil(w.now + 12)
				w.show(w.second, w.now-10, 15)
			}
		}},
		"a standby, whose first write comes when the lock has expired": {want: v1alpha1.EndAPIServerUnavailable, happen: func(w *world) {
			w.now = 115
			w.hangUntil(130)
		}},
		"slow writes that succeed": {want: v1alpha1.EndAPIServerUnavailable, happen: func(w *world) {
			for range 3 {
				w.now += 8
				w.server.RecordWrite(6*time.Second, at(w.now))
			}
		}},
		"both leaders stop, and the coordinator does not": {want: v1alpha1.EndUnknown, says: "1 of the other leaders stopped", happen: func(w *world) {
			w.renewUntil(120, w.lock)
		}},
		"the other has crashed": {want: v1alpha1.EndStoppedRenewing, happen: func(w *world) {
			w.second.CurrentTerm().ObservePod(exited(101, 1, "Error"))
			w.renewUntil(120, w.lock)
			w.passOn("b", w.second)
		}},
		"only this Lease cannot be written": {want: v1alpha1.EndUnknown, says: "webhooks", happen: func(w *world) {
			w.renewUntil(120, w.second, w.lock)
			w.subject.RecordWriteFailed()
		}},
		"nothing to compare with": {want: v1alpha1.EndUnknown, says: "check its Pod's log", happen: func(w *world) {
			w.server = Server{}
			w.now = 120
		}},
		"the coordinator is cut off with it, and its watch catches up": {want: v1alpha1.EndUnknown, happen: func(w *world) {
			w.hangUntil(120)
			for sent := int64(102); sent <= 120; sent += 2 {
				w.show(w.second, sent, 15)
			}
			w.show(w.lock, 120, 15)
			w.renewUntil(122, w.second, w.lock)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld()
			test.happen(w)
			w.passOn("b", w.subject)
			w.renewUntil(w.now+2, w.subject)
			wantLoss(t, w.losses(w.subject), test.want, test.says)
		})
	}
}

func TestGradualSlowdown(t *testing.T) {
	w := newWorld()
	for _, latency := range []int64{1, 2, 3, 4, 5, 6} {
		sent := w.now + 2
		w.now = sent + latency
		w.server.RecordWrite(time.Duration(latency)*time.Second, at(w.now))
		for _, l := range w.all() {
			w.show(l, sent, 15)
		}
	}
	// The last two renewals have landed after their sender gave up, so its exit follows the last one closely.
	exit := exited(w.subject.CurrentTerm().Stamp.Time().Unix()+3, 1, "Error")
	w.subject.CurrentTerm().ObservePod(exit)
	w.hangUntil(w.now + 30)
	w.passOn("b", w.all()...)
	for _, l := range []*lease{w.subject, w.second} {
		losses := slices.DeleteFunc(w.losses(l), func(l Loss) bool { return l.Resumed })
		wantLoss(t, losses, v1alpha1.EndAPIServerUnavailable, "")
	}
}

// The subject takes 8 s for one renewal, while each write of the coordinator takes 3 s.
func TestGapWhileWritesAreSlow(t *testing.T) {
	for name, test := range map[string]struct {
		othersInterval int64
		want           string
	}{
		"the other leader is slow too": {othersInterval: 4, want: v1alpha1.EndAPIServerUnavailable},
		"the other leader is not":      {othersInterval: 2, want: v1alpha1.EndStoppedRenewing},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld()
			for w.now < 108 {
				w.now += 2
				if w.now%4 == 0 {
					w.server.RecordWrite(3*time.Second, at(w.now))
					w.show(w.lock, w.now, 15)
				}
				if w.now%test.othersInterval == 0 {
					w.show(w.second, w.now, 15)
				}
			}
			w.show(w.subject, w.now, 15)
			w.renewUntil(120, w.all()...)
			wantLoss(t, w.losses(w.subject), test.want, "")
		})
	}
}

func TestSecondOutageSoonAfterTheFirst(t *testing.T) {
	w := newWorld()
	w.hangUntil(125)
	w.passOn("b", w.all()...)
	w.renewUntil(127, w.all()...)
	w.hangUntil(157)
	w.passOn("c", w.all()...)
	w.renewUntil(161, w.all()...)
	for _, l := range []*lease{w.subject, w.second} {
		losses := w.losses(l)
		if len(losses) != 2 {
			t.Fatalf("got %+v", losses)
		}
		wantLoss(t, losses[:1], v1alpha1.EndAPIServerUnavailable, "for 25s")
		wantLoss(t, losses[1:], v1alpha1.EndAPIServerUnavailable, "for 30s")
	}
}

// The holder survives two outages before its pace is known.
func TestGapsEarlyInATerm(t *testing.T) {
	w := newWorld()
	fresh := &lease{holder: "a"}
	w.show(fresh, w.now, 15)
	for range 2 {
		w.hangUntil(w.now + 24)
		w.show(fresh, w.now, 15)
		w.renewUntil(w.now+2, append(w.all(), fresh)...)
	}
	losses := w.losses(fresh)
	if len(losses) != 2 || slices.ContainsFunc(losses, func(l Loss) bool { return !l.Resumed || l.Reason != v1alpha1.EndAPIServerUnavailable }) {
		t.Errorf("got %+v", losses)
	}
}

// The electors renew every 11 s. They write a lease duration only if they acquire the lease themselves, and not if the coordinator names them.
func TestOrdinaryPaceIsNoGap(t *testing.T) {
	w := newWorld()
	slow := &lease{}
	renewAfter := func(seconds int64, duration int32) Changes {
		w.now += seconds
		return w.show(slow, w.now, duration)
	}
	for i, duration := range []int32{15, 8, 4, 2, 15} {
		slow.holder = "pod-" + strconv.Itoa(i)
		slow.acquired = w.now + 1
		slow.transitions++
		renewAfter(1, duration)
		for range 5 {
			if renewAfter(11, duration).Resumed {
				t.Errorf("term %d, with a lease duration of %d s: an ordinary renewal ended a gap", i, duration)
			}
		}
		if !renewAfter(33, duration).Resumed {
			t.Errorf("term %d, with a lease duration of %d s: two missed renewals were no gap", i, duration)
		}
		renewAfter(11, duration)
	}
}

// etcd applies the request that was in flight when it stalled.
func TestRenewalThatLandsAfterAStall(t *testing.T) {
	w := newWorld()
	w.hangUntil(121)
	w.show(w.second, 102, 15)
	w.show(w.subject, 102, 15)
	w.server.RecordWrite(0, at(121))
	w.report(exited(112, 1, "Error"))
	w.passOn("b", w.subject)
	losses := w.losses(w.subject)
	if wantLoss(t, losses, v1alpha1.EndAPIServerUnavailable, ""); losses[0].Gap != 19*time.Second {
		t.Errorf("got %+v", losses)
	}
}

// Each cause is told once, and old losses are forgotten.
func TestUntold(t *testing.T) {
	w := newWorld()
	untold := func() []Loss { return w.subject.TakeUnreportedLosses(&w.subject.tracker, &w.server, at(w.now)) }
	w.renewUntil(120, w.second, w.lock)
	wantLoss(t, untold(), v1alpha1.EndStoppedRenewing, "")
	if w.passOn("b", w.subject); len(untold()) > 0 {
		t.Error("a loss was told again when its term ended")
	}
	w.report(exited(101, 137, "OOMKilled"))
	wantLoss(t, untold(), v1alpha1.EndOOMKilled, "")
	if w.renewUntil(w.now+int64(lossRetention.Seconds())+2, w.all()...); len(w.losses(w.subject)) > 0 {
		t.Errorf("still there: %+v", w.losses(w.subject))
	}
}

func resigned(why protocol.Resignation) []*strategy.Candidate {
	return []*strategy.Candidate{{Name: "a", Ineligible: protocol.Resigning, Annotations: map[string]string{v1alpha1.ResignationAnnotation: string(why)}}}
}
