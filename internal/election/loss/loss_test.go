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

package loss

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// The last renewal is at second 100.
func at(second int64) time.Time { return time.Unix(second, 0) }

func exited(second int64, reason string) *corev1.Pod {
	exit := &corev1.ContainerStateTerminated{ExitCode: 1, Reason: reason, StartedAt: metav1.Unix(1, 0), FinishedAt: metav1.Unix(second, 0)}
	return &corev1.Pod{Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{Name: "main", State: corev1.ContainerState{Terminated: exit}}}}}
}

func deleted(second int64, conditions ...corev1.PodCondition) *corev1.Pod {
	meta := metav1.ObjectMeta{DeletionTimestamp: new(metav1.Unix(second+30, 0)), DeletionGracePeriodSeconds: new(int64(30))}
	return &corev1.Pod{ObjectMeta: meta, Status: corev1.PodStatus{Conditions: conditions}}
}

func TestCauses(t *testing.T) {
	onLostNode := &corev1.Pod{Status: corev1.PodStatus{
		Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionFalse}}, ContainerStatuses: []corev1.ContainerStatus{{Ready: true}},
	}}
	eviction := corev1.PodCondition{Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue, LastTransitionTime: metav1.Unix(99, 0)}
	stall := Outage{From: at(101), To: at(121), Certain: true}
	for _, test := range []struct {
		name       string
		outage     Outage
		pods       []*corev1.Pod
		superseded bool
		want, says string
	}{
		{name: "silence", want: v1alpha1.EndStoppedRenewing, says: "since the kubelet reported no exit"},
		{name: "an exit at the renew deadline", pods: []*corev1.Pod{exited(112, "Error")}, want: v1alpha1.EndStoppedRenewing, says: "and then container main exited"},
		{name: "the same in a stall", outage: stall, pods: []*corev1.Pod{exited(112, "Error")}, want: v1alpha1.EndAPIServerUnavailable, says: "for 20s"},
		{name: "a crash as a stall begins", outage: stall, pods: []*corev1.Pod{exited(101, "Error")}, want: v1alpha1.EndExited, says: "with code 1"},
		{name: "a stall that begins later", outage: Outage{From: at(108), To: at(130), Certain: true}, want: v1alpha1.EndStoppedRenewing},
		{name: "only the coordinator was cut off", outage: Outage{From: at(101), To: at(121)}, want: v1alpha1.EndUnknown},
		{name: "out of memory", pods: []*corev1.Pod{exited(101, "OOMKilled")}, want: v1alpha1.EndOOMKilled},
		{name: "a deletion", pods: []*corev1.Pod{deleted(99), exited(101, "Error")}, want: v1alpha1.EndPodDeleted},
		{name: "a rollout", pods: []*corev1.Pod{deleted(99)}, superseded: true, want: v1alpha1.EndRolledOut},
		{name: "an eviction", pods: []*corev1.Pod{deleted(99, eviction)}, want: v1alpha1.EndEvicted},
		{name: "a lost node, whose Pod is deleted later", pods: []*corev1.Pod{onLostNode, deleted(160)}, want: v1alpha1.EndNodeLost},
		{name: "a crash, on a node that is lost later", pods: []*corev1.Pod{exited(112, "Error"), onLostNode}, want: v1alpha1.EndStoppedRenewing},
		{name: "a reboot", pods: []*corev1.Pod{exited(140, "Unknown")}, want: v1alpha1.EndNodeLost, says: "restarted"},
	} {
		var term Term
		term.SeeRenewal(protocol.Lease{Holder: "a", Renewed: 100e6, Duration: 15 * time.Second}, 2*time.Second, at(100))
		term.SeeOutage(test.outage)
		for _, pod := range test.pods {
			term.SeePod(pod, test.superseded)
		}
		term.End = protocol.CauseExpired
		if got := term.Loss(); got.Reason != test.want || !strings.Contains(got.Message, test.says) {
			t.Errorf("%s: got %s: %s", test.name, got.Reason, got.Message)
		}
	}
}

func TestOutages(t *testing.T) {
	for name, test := range map[string]struct {
		own, failed bool
		// successor is for how long a new holder turns out to have led.
		successor time.Duration
		certain   bool
	}{
		"a quiet cluster":                    {},
		"the own lock is not renewed either": {own: true, certain: true},
		"a request fails":                    {failed: true, certain: true},
		"another client has taken a lease":   {failed: true, successor: 5 * time.Second},
	} {
		var o Outages
		if o.SeeChange(test.own, at(100)); test.failed {
			o.SeeFailure()
		}
		o.SeeChange(false, at(120))
		if o.SeeNewTerm(test.successor, at(120)); o.Last(at(121)).Certain != test.certain {
			t.Errorf("%s: got %+v", name, o.Last(at(121)))
		}
	}
}

// etcd applies the request that was under way when it stalled.
func TestRenewalThatLandsAfterAStall(t *testing.T) {
	var term Term
	term.SeeRenewal(protocol.Lease{Holder: "a", Renewed: 100e6, Duration: 15 * time.Second}, 2*time.Second, at(100))
	term.SeeOutage(Outage{From: at(101), To: at(121), Certain: true})
	term.SeeRenewal(protocol.Lease{Holder: "a", Renewed: 102e6, Duration: 15 * time.Second}, 2*time.Second, at(121))
	term.SeePod(exited(112, "Error"), false)
	term.End = protocol.CauseExited
	if got := term.Loss(); got.Reason != v1alpha1.EndAPIServerUnavailable || got.Gap != 19*time.Second {
		t.Errorf("got %+v", got)
	}
}
