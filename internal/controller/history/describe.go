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

package history

import (
	"cmp"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/term"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// UpToDate returns the stored terms of a lease with what the Lease itself shows now.
func UpToDate(stored []v1alpha1.LeaseTerm, l *coordinationv1.Lease, x *election.Explanation) []v1alpha1.LeaseTerm {
	if present, ok := term.Shown(l); ok {
		stored = term.Add(stored, place(present, x), nil)
	}
	return term.Settle(stored, l, x.VacantSince())
}

// describer adds to a term what only the candidates and the coordinator's choice say about it.
func describer(x *election.Explanation) term.Describer {
	return func(t v1alpha1.LeaseTerm, c term.Choice) v1alpha1.LeaseTerm {
		if c.Candidate == x.NameOf(t.Holder) && t.Reason != protocol.ChangeInTree {
			if t.Sentence = c.Sentence; t.Reason == protocol.ChangeRequested {
				t.ByReason = c.ByReason
			}
		}
		return place(t, x)
	}
}

// statusOf summarizes terms for kubectl's columns.
func statusOf(terms []v1alpha1.LeaseTerm) v1alpha1.LeaseHistoryStatus {
	switch {
	case len(terms) == 0:
		return v1alpha1.LeaseHistoryStatus{}
	case terms[0].Ended.IsZero():
		return v1alpha1.LeaseHistoryStatus{Leader: terms[0].Holder, Since: terms[0].Acquired, Terms: terms}
	}
	return v1alpha1.LeaseHistoryStatus{Since: terms[0].Ended, Terms: terms}
}

// place adds what only the candidate knows to its term.
func place(t v1alpha1.LeaseTerm, x *election.Explanation) v1alpha1.LeaseTerm {
	name := x.NameOf(t.Holder)
	for _, c := range x.Ranking {
		if c.Name != name {
			continue
		}
		if c.Pod != nil {
			t.Pod = name
		}
		if t.Node = c.Node; !c.Binary.Unreleased() {
			t.Version = c.Binary.Text
		}
	}
	return t
}

// Sentence says why a term began, for people.
func Sentence(t v1alpha1.LeaseTerm) string {
	switch {
	case t.By != "" && t.ByReason != "":
		return "requested by " + t.By + ": " + t.ByReason
	case t.By != "":
		return "requested by " + t.By
	case t.Sentence != "":
		return t.Sentence
	}
	switch t.Reason {
	case protocol.ChangeSelfClaimed:
		return "acquired without a coordinator"
	case protocol.ChangeHandedOver:
		return "the former leader was told to yield"
	case protocol.ChangeInTree:
		return "appointed by the in-tree coordinator"
	case "", protocol.ChangeAcquired:
		return "acquired by plain election"
	}
	return cmp.Or(election.Reason(t.Reason).Meaning(), t.Reason)
}

// gapCauses complete a sentence about a leader that did not renew.
var gapCauses = map[string]string{
	v1alpha1.EndAPIServerUnavailable: "the API server was unavailable to all leaders",
	v1alpha1.EndAPIServerRestarted:   "kube-apiserver restarted on its node",
	v1alpha1.EndEtcdRestarted:        "etcd restarted on its node",
	v1alpha1.EndStoppedRenewing:      term.StoppedAlone,
	v1alpha1.EndUnknown:              "the cause is unknown",
	v1alpha1.EndShutDown:             "it shut down",
	v1alpha1.EndOOMKilled:            "its container was killed for running out of memory",
	v1alpha1.EndExited:               "its container exited",
	v1alpha1.EndNodeLost:             "its node stopped reporting, or restarted",
}

// GapSentence says how long a gap was, and why, for people.
func GapSentence(g v1alpha1.RenewalGap) string {
	return "did not renew for " + g.Duration.Round(time.Second).String() + ": " + cmp.Or(gapCauses[g.Reason], g.Reason)
}

// Survived returns the gaps after which the term went on.
func Survived(t v1alpha1.LeaseTerm) []v1alpha1.RenewalGap {
	gaps := t.RenewalGaps()
	if n := len(gaps); n > 0 && gaps[n-1].Reason == t.EndReason {
		return gaps[:n-1]
	}
	return gaps
}
