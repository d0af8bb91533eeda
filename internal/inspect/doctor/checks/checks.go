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

// Package checks has the checks of coordinator doctor: facts about a cluster in, findings out. Each check is a function in the
// table of All, with every outcome that it can have; docs/reference/doctor.md is generated from that table. It is pure: package doctor
// gathers the facts, and prints the findings.
//
// Who leads a lease, and why, is decided by internal/election, which the checks ask.
package checks

import (
	"cmp"
	"slices"
)

// Check is one question to a cluster.
type Check struct {
	ID string
	// Question is what it asks, as a sentence.
	Question string
	// Outcomes are the problems and notes that it can find.
	Outcomes []*Outcome

	// needs returns the parts without which the check could take a problem for health, or health for a problem.
	needs func(*examination) []Part
	run   func(*examination, *findings)
}

// All returns the checks in the order in which they run.
func All() []Check {
	return slices.Concat(serverChecks, coordinatorChecks, certificateChecks, staticPodChecks, shutdownChecks, guardChecks, rightsChecks, leaseChecks, adoptionChecks, termChecks, troubleChecks, candidateChecks, fencingChecks, routingChecks, releaseChecks)
}

// Examine runs all checks and returns their findings, in the order of the checks, the worst first within each.
func Examine(f *Facts) []Finding {
	x := newExamination(f)
	severities := Severities()
	var all []Finding
	for _, check := range All() {
		found := x.run(check)
		slices.SortStableFunc(found, func(a, b Finding) int {
			return cmp.Or(
				cmp.Compare(slices.Index(severities, a.Severity), slices.Index(severities, b.Severity)),
				cmp.Compare(a.Outcome, b.Outcome), cmp.Compare(a.Object, b.Object),
			)
		})
		all = append(all, found...)
	}
	return all
}
