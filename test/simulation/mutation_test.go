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

package simulation

import (
	"slices"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// TestMutationsAreCaught shows that the invariants can fail: each coordinator here makes one mistake that somebody
// has made before, and must be found out within the given number of runs.
func TestMutationsAreCaught(t *testing.T) {
	t.Parallel()
	tests := []struct {
		name string
		// rules are those of docs/contributing/rules.md that it breaks.
		rules  string
		mutate Mutate
		// want is part of the violation.
		want   string
		within uint64
		// outside is set if it takes a fault outside the model to show it.
		outside bool
	}{
		{
			// The in-tree coordinator does this (kubernetes/kubernetes#125761 and its kind).
			name:  "compares the holder's stamps with its own clock",
			rules: "I1, 18",
			mutate: mutateSnapshot(func(s *election.Snapshot) {
				if s.Lease != nil && s.Lease.Spec.RenewTime != nil {
					s.Observed.Claim.Seen = s.Lease.Spec.RenewTime.Time
				}
			}),
			want:   "I1", // or a start of work beside another, whichever comes first
			within: 100,
		},
		{
			name:  "creates a deleted lease at once for the best candidate",
			rules: "13",
			mutate: mutateSnapshot(func(s *election.Snapshot) {
				if s.Lease == nil {
					s.Observed.Claim = protocol.Claim{}
				}
			}),
			want:   "I1",
			within: 100,
		},
		{
			name:   "writes without a resourceVersion",
			rules:  "I4",
			mutate: rewrite(func(_ election.Decision, l *coordinationv1.Lease) { l.ResourceVersion = "" }),
			want:   "I1",
			within: 300,
		},
		{
			name:  "empties the lease of a holder that cannot be told to yield",
			rules: "8",
			mutate: rewrite(func(d election.Decision, l *coordinationv1.Lease) {
				if d.Action == election.Revoke {
					l.Spec.HolderIdentity = nil
				}
			}),
			want:   "leads",
			within: 100,
		},
		{
			name:   "takes a holder at work for an appointee that has not begun",
			rules:  "22",
			mutate: mutateSnapshot(takeHolderForAppointee),
			want:   "I1",
			within: 100,
		},
		{
			name:  "believes that all candidates live",
			rules: "I2, 9",
			mutate: mutateSnapshot(func(s *election.Snapshot) {
				for i := range s.Candidates {
					s.Candidates[i].Observed.Moved, s.Candidates[i].Observed.Pinged = s.Now, time.Time{}
				}
			}),
			want:   "I2",
			within: 10,
		},
		{
			name:  "forgets whom it has pinged",
			rules: "12",
			mutate: mutateSnapshot(func(s *election.Snapshot) {
				for i := range s.Candidates {
					s.Candidates[i].Observed.Pinged = time.Time{}
				}
			}),
			want:   "I8",
			within: 10,
		},
		{
			name:  "keeps the fencing token",
			rules: "I3, 10",
			mutate: rewrite(func(_ election.Decision, l *coordinationv1.Lease) {
				l.Annotations["lease-coordinator.dev/fencing-token"] = "1"
			}),
			want:   "I3",
			within: 10,
		},
		{
			name:  "starts to count transitions anew",
			rules: "I3, 10",
			mutate: rewrite(func(d election.Decision, l *coordinationv1.Lease) {
				if d.Action == election.Appoint {
					l.Spec.LeaseTransitions = new(int32)
				}
			}),
			want:   "I3",
			within: 10,
		},
		{
			name:  "deletes who has not renewed for its TTL, without asking",
			rules: "16",
			mutate: instead(func(s *election.Snapshot, d election.Decision) election.Decision {
				if d.Action != election.Ping || d.Reason != election.ReasonCandidateDead {
					return d
				}
				collect := election.Decision{Action: election.Collect, Reason: d.Reason}
				for _, c := range s.Candidates {
					if slices.Contains(d.Pings, c.Name) {
						collect.Dead = append(collect.Dead, c.Candidate)
					}
				}
				// The snapshot has them in no order.
				slices.SortFunc(collect.Dead, func(a, b *strategy.Candidate) int { return strings.Compare(a.Name, b.Name) })
				return collect
			}),
			want:   "I9",
			within: 200,
		},
		{
			name:  "deletes by name alone",
			rules: "16",
			mutate: instead(func(_ *election.Snapshot, d election.Decision) election.Decision {
				for i, c := range d.Dead {
					nameOnly := *c
					nameOnly.UID, nameOnly.ResourceVersion = "", ""
					d.Dead[i] = &nameOnly
				}
				return d
			}),
			want:   "I9",
			within: 200, outside: true,
		},
		{
			name:  "puts a lease back for the last holder it knows, though it has missed something",
			rules: "13",
			mutate: instead(func(s *election.Snapshot, d election.Decision) election.Decision {
				if holder := s.Observed.Claim.Holder; d.Reason == election.ReasonUnseenClaim && holder != "" {
					return election.Decision{Action: election.Restore, Reason: election.ReasonLeaseDeleted, Holder: holder}
				}
				return d
			}),
			want:   "restore the lease",
			within: 500,
		},
		{
			name:  "does what an operator asks for, whatever the versions",
			rules: "26",
			mutate: mutateSnapshot(func(s *election.Snapshot) {
				if s.Lease != nil && s.Lease.Annotations[v1alpha1.HandoffToAnnotation] != "" {
					s.Lease = s.Lease.DeepCopy()
					s.Lease.Annotations[v1alpha1.HandoffAllowSkewAnnotation] = v1alpha1.HandoffAllowSkewTrue
				}
			}),
			want:   "is older",
			within: 50,
		},
		{
			name:  "leaves requests that it cannot fulfil",
			rules: "26",
			mutate: instead(func(_ *election.Snapshot, d election.Decision) election.Decision {
				if d.Action == election.EndRequest {
					return election.Decision{Action: election.None, Reason: election.ReasonOptimal}
				}
				return d
			}),
			want:   "still there",
			within: 50,
		},
		{
			name:   "waits for a candidate for ever",
			rules:  "I7, 9",
			mutate: func(o *Options) { o.Settings.ElectionDuration = 3 * time.Minute },
			want:   "I7",
			within: 50,
		},
		{
			name:  "ignores priorities",
			rules: "4",
			mutate: mutateSnapshot(func(s *election.Snapshot) {
				for i := range s.Candidates {
					c := *s.Candidates[i].Candidate
					c.Priority = 0
					s.Candidates[i].Candidate = &c
				}
			}),
			want:   "is better",
			within: 50,
		},
		{
			name:  "keeps a leader whom somebody surpasses",
			rules: "7",
			mutate: instead(func(_ *election.Snapshot, d election.Decision) election.Decision {
				if d.Action == election.Prefer || d.Action == election.Revoke {
					return election.Decision{Action: election.None, Reason: election.ReasonOptimal}
				}
				return d
			}),
			want:   "is better",
			within: 50,
		},
		{
			name:  "names the leader as its own successor",
			rules: "8",
			mutate: instead(func(_ *election.Snapshot, d election.Decision) election.Decision {
				if d.Action == election.Prefer {
					d.Candidate = d.Holder
				}
				return d
			}),
			want:   "preferred the holder itself",
			within: 50,
		},
		{
			name:  "removes the end of a term that has been announced",
			rules: "7, I8",
			mutate: instead(func(_ *election.Snapshot, d election.Decision) election.Decision {
				if d.Reason == election.ReasonEndOfTerm && d.Action == election.None {
					d.Action = election.ClearPreferred
				}
				return d
			}),
			want:   "I8",
			within: 50,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			var other error
			for s := uint64(1); s <= tt.within; s++ {
				switch err := RandomRun(s, false, tt.mutate, func(o *Options) { o.Outside = tt.outside }).Violation; {
				case err == nil:
				case strings.Contains(err.Error(), tt.want):
					t.Logf("breaks %s: %v", tt.rules, err)
					return
				default:
					other = err
				}
			}
			t.Errorf("not caught within %d runs; other violation: %v", tt.within, other)
		})
	}
}

// TestShrink: a run that fails is found again with few faults, and its scenario leaves out the others.
func TestShrink(t *testing.T) {
	t.Parallel()
	// It takes one deletion of the Lease.
	mistake := instead(func(s *election.Snapshot, d election.Decision) election.Decision {
		if d.Reason != election.ReasonLeaseDeleted {
			return d
		}
		return decideAsVacant(without(d.Holder, s))
	})
	for seed := uint64(1); seed < 100; seed++ {
		r := RandomRun(seed, false, mistake)
		if r.Violation == nil || r.struck < 10 {
			continue
		}
		shrunk := Shrink(seed, mistake)
		left := 0
		for _, n := range shrunk.strokes {
			left += n
		}
		t.Logf("seed %d: %d faults instead of %d: %v", seed, left, r.struck, shrunk.Violation)
		if shrunk.Violation == nil || 2*left > r.struck || shrunk.Transcript == "" {
			t.Errorf("seed %d still has %d faults: %v\n%s", seed, left, shrunk.Violation, shrunk.Transcript)
		}
		s, well := NewScenario(), play(seed, true, nil).Transcript
		if err := s.do("random", strings.Fields(shrunk.Scenario)[1:]); err != nil || s.output.Len() == 0 || s.output.String() == well {
			t.Errorf("%s: %v\n%s", shrunk.Scenario, err, s.output.String())
		}
		return
	}
	t.Error("no run fails")
}

// mutateSnapshot lets the mistake be made on a copy of the observations, as they are shared with later decisions.
func mutateSnapshot(mistake func(*election.Snapshot)) Mutate {
	return func(o *Options) { o.Mutation = mistake }
}

func decideAsVacant(s *election.Snapshot) election.Decision {
	vacant, observed := *s, *s.Observed
	observed.Claim = protocol.Claim{}
	vacant.Observed = &observed
	return election.Decide(&vacant)
}

func takeHolderForAppointee(s *election.Snapshot) {
	if c := s.Observed.Claim; c.Holder != "" && s.Observed.Appointment == nil {
		s.Observed.Appointment = &protocol.Appointment{Holder: c.Holder, Count: 1}
	}
}

func instead(other func(*election.Snapshot, election.Decision) election.Decision) Mutate {
	return func(o *Options) { o.Instead = other }
}

func rewrite(mistake func(election.Decision, *coordinationv1.Lease)) Mutate {
	return func(o *Options) { o.Rewrite = mistake }
}
