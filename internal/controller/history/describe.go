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

// UpToDate returns the stored terms of a lease, updated with the current state of the Lease object.
func UpToDate(stored []v1alpha1.LeaseTerm, lease *coordinationv1.Lease, explanation *election.Explanation) []v1alpha1.LeaseTerm {
	if current, ok := term.Shown(lease); ok {
		stored = term.Add(stored, withCandidateDetails(current, explanation), nil)
	}
	return term.Settle(stored, lease, explanation.VacantSince())
}

// describer returns a term.Describer that adds to a term the candidate's details, and the coordinator's reason for choosing it.
func describer(explanation *election.Explanation) term.Describer {
	return func(t v1alpha1.LeaseTerm, choice term.Choice) v1alpha1.LeaseTerm {
		explainsTerm := choice.AboutFormer || choice.Candidate == explanation.NameOf(t.Holder)
		if explainsTerm && t.Reason != protocol.ChangeInTree {
			if t.Sentence = choice.Sentence; t.Reason == protocol.ChangeRequested {
				t.ByReason = choice.ByReason
			}
		}
		return withCandidateDetails(t, explanation)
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

// withCandidateDetails returns the term with the Pod, node and version of the candidate that holds it.
func withCandidateDetails(t v1alpha1.LeaseTerm, explanation *election.Explanation) v1alpha1.LeaseTerm {
	name := explanation.NameOf(t.Holder)
	for _, candidate := range explanation.Ranking {
		if candidate.Name != name {
			continue
		}
		if candidate.Pod != nil {
			t.Pod = name
		}
		if t.Node = candidate.Node; !candidate.Binary.Unreleased() {
			t.Version = candidate.Binary.Text
		}
	}
	return t
}

// Sentence returns a human-readable explanation of why a term began.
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

// gapCauses maps the reason for a missed renewal to the clause that ends a GapSentence.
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

// GapSentence returns a human-readable description of how long a leader did not renew its lease, and why.
func GapSentence(gap v1alpha1.RenewalGap) string {
	if gap.Reason == v1alpha1.GapUnseen {
		return "no coordinator saw whether it renewed for " + gap.Duration.Round(time.Second).String()
	}
	return "did not renew for " + gap.Duration.Round(time.Second).String() + ": " + cmp.Or(gapCauses[gap.Reason], gap.Reason)
}
