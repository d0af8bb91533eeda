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

package checks

import (
	"slices"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/leadership"
)

// notInForce are the outcomes below an error which say that one of the user's settings has no effect.
var notInForce = []*Outcome{
	configurationRefused, configurationAwaitsRestart, policyUnready, policyWithoutStatus, policyLeaseNotFound, policyStopsNotFollowed,
	adoptedOnlyObserved, adoptedNotSteered, adoptionLeaseNotFound, leaseMoved, leaseAnnotation,
	strategyIgnored, strategyFailing, strategyWithoutLease, strategyOutsideNamespaces, strategyOfPlainElection,
}

// aboutLeases are the checks that can find an error about a lease, or a setting that is not in force.
var aboutLeases = []string{
	"lease-names", "leaders", "strategies", "lease-annotations", "adoptions", "lease-policies", "decisions", "fencing", "routing", "releases",
}

// JudgedLease is a lease with the verdict on it.
type JudgedLease struct {
	*election.Explanation
	Verdict leadership.Verdict
}

// ExamineLeases returns the coordinated leases, with those that have lost all candidates and should not have. It also returns the
// errors, the settings that are not in force, and what could not be checked and may hide one of those.
func ExamineLeases(f *Facts) (leases []JudgedLease, found []Finding) {
	x := newExamination(f)
	for i, c := range slices.Concat(x.contests, x.deserted) {
		isWanted := c.verdict.State == leadership.Vacant || c.verdict.State == leadership.Moving
		if i < len(x.contests) || isWanted && c.coordinable() && !x.competesElsewhere(&c) {
			leases = append(leases, JudgedLease{c.explanation, c.verdict})
		}
	}
	configuration := findings{check: "coordinator"}
	x.checkConfiguration(&configuration)
	found = configuration.list
	for _, check := range All() {
		if slices.Contains(aboutLeases, check.ID) {
			found = append(found, x.run(check)...)
		}
	}
	return leases, slices.DeleteFunc(found, func(finding Finding) bool {
		// A missing permission is no reason to withhold a verdict from a tenant.
		mayHideOne := len(f.Unread) > 0 && finding.Object == "" || finding.Check == "lease-policies"
		isNotInForce := slices.ContainsFunc(notInForce, func(o *Outcome) bool { return o.ID == finding.Outcome })
		return finding.Severity != Error && !isNotInForce && (finding.Severity != Unchecked || !mayHideOne)
	})
}
