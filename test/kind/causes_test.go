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

package kind

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	loss "github.com/lease-coordinator/coordinator/internal/election/term"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/test/kind/record"
)

// checkCauses compares each cause in the histories of the control plane with what the upgrade since that moment did.
func (h *hosts) checkCauses(t *testing.T, began time.Time) {
	t.Helper()
	steps := h.recorder.Since(began).Steps
	for _, lease := range []string{"kube-controller-manager", "kube-scheduler"} {
		history := "kubectl lease-coordinator history -n kube-system " + lease
		h.plugin(t, h.Nodes[0], history+" -o wide")
		var terms []v1alpha1.LeaseTerm
		if err := json.Unmarshal([]byte(h.plugin(t, h.Nodes[0], history+" -o json 2>/dev/null")), &terms); err != nil {
			t.Errorf("%s: reading its history: %v", lease, err)
			continue
		}
		named, announced := 0, 0
		for _, led := range terms {
			node, _, _ := strings.Cut(led.Holder, "_")
			if led.Acquired != nil && led.Acquired.After(began) && led.Pod != lease+"-"+node {
				t.Errorf("%s: the Pod of %s is %q", lease, led.Holder, led.Pod)
			}
			if led.Reason == protocol.ChangeInTree && led.Acquired != nil && led.Acquired.After(began) {
				t.Errorf("%s: kube-apiserver's coordinator appointed %s", lease, led.Holder)
			}
			if strings.Contains(led.Sentence, "announced its stop") {
				announced++
			}
			for _, g := range led.RenewalGaps() {
				if g.Since.After(began) && g.Reason != led.EndReason && !explainsGap(steps, node, g) {
					t.Errorf("%s: nothing that the test did explains the gap of %s at %s: %s", lease, led.Holder, g.Since, g.Reason)
				}
			}
			switch {
			case led.Ended.IsZero() || led.Ended.Time.Before(began):
			case loss.EndedUnseen(led):
				// The upgrade cuts off the coordinators too.
				t.Logf("%s: no coordinator saw the end of %s", lease, led.Holder)
			case explainsEnd(steps, lease, node, led):
				named++
			default:
				t.Errorf("%s: nothing that the test did explains the end of %s at %s: %q: %s", lease, led.Holder, led.Ended, led.EndReason, led.EndMessage)
			}
		}
		if announced == 0 {
			t.Errorf("%s: every kube-apiserver announced its stop, but the history gives that as the reason of no term", lease)
		}
		if named == 0 {
			t.Errorf("%s: every replica was replaced, but the history names no cause", lease)
		}
	}
}

func explainsEnd(steps []record.Step, lease, node string, led v1alpha1.LeaseTerm) bool {
	switch led.EndReason {
	case v1alpha1.EndByCoordinator:
		// The judge of the upgrade explains each such move.
		return true
	case v1alpha1.EndAheadOfServerStop, v1alpha1.EndRolledOut, v1alpha1.EndAPIServerRestarted, v1alpha1.EndEtcdRestarted:
		return workedOn(steps, node, led.Ended.Time)
	case v1alpha1.EndReleased:
		// Only kube-scheduler releases its Lease when it is stopped.
		return lease == "kube-scheduler" && workedOn(steps, node, led.Ended.Time)
	}
	return false
}

func explainsGap(steps []record.Step, node string, g v1alpha1.RenewalGap) bool {
	switch g.Reason {
	case v1alpha1.EndAPIServerRestarted, v1alpha1.EndEtcdRestarted:
		return workedOn(steps, node, g.Since.Time)
	case v1alpha1.EndAPIServerUnavailable:
		// All writes wait briefly while etcd elects a leader.
		return g.Duration.Duration < renewDeadline
	}
	return false
}

// workedOn reports whether a step was taken on the node at that time. A term ends with its last renewal, or when its Lease expires.
func workedOn(steps []record.Step, node string, at time.Time) bool {
	const margin = 20 * time.Second
	return slices.ContainsFunc(steps, func(s record.Step) bool {
		return s.Node == node && at.After(s.Start.Add(-margin)) && at.Before(s.End.Add(margin))
	})
}
