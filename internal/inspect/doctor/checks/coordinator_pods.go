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
	"fmt"
	"slices"
)

const readItsLog = "Read its log: `kubectl -n NAMESPACE logs NAME --previous`. If its container has never run, see why: `kubectl -n NAMESPACE describe pod NAME`."

var (
	coordinatorNotPermitted = &Outcome{
		ID: "coordinator-not-permitted", Severity: Error,
		When:   "The coordinator is installed but not active, and it lacks permissions.",
		Impact: coordinatorNone.Impact,
		Remedy: rightsMissing.Remedy,
	}
	coordinatorCrashing = &Outcome{
		ID: "coordinator-crashing", Severity: Error,
		When:   "No coordinator is active, and a Pod of the coordinator keeps exiting or cannot start.",
		Impact: coordinatorNone.Impact,
		Remedy: readItsLog,
	}
	standbyCrashing = &Outcome{
		ID: "coordinator-pod-crashing", Severity: Warning,
		When:   "A Pod of lease-coordinator keeps exiting or cannot start, while a coordinator is active or another error explains why none is.",
		Impact: "That Pod cannot take over. If it is the new Pod of an upgrade, the former version and settings still apply.",
		Remedy: readItsLog,
	}
)

// explainAbsence reports what keeps an installed coordinator from becoming active, missing permissions first. If nothing is known, it
// reports the outcome that it is given.
func (x *examination) explainAbsence(f *findings, otherwise *Outcome) {
	var missing []string
	for _, r := range x.Rights.Reviews {
		if r.Unknown == "" && !r.Allowed && !x.spare(r.Right) {
			missing = append(missing, r.Right.String())
		}
	}
	// Without Pods, the permissions may have been removed with them, or belong to another user.
	lacksRights := len(missing) > 0 && len(x.Pods.List) > 0 && !x.Rights.Guessed
	switch {
	case lacksRights:
		f.add(coordinatorNotPermitted, x.OwnLock.about(), fmt.Sprintf("%s; %s may not %s", x.own.found, x.Rights.Subject, few(missing)))
	case len(x.Pods.Failing) == 0:
		f.add(otherwise, x.OwnLock.about(), x.own.found)
	}
}

// checkFailingPods reports each Pod of the coordinator that keeps exiting or cannot start.
func (x *examination) checkFailingPods(f *findings) {
	outcome := standbyCrashing
	// Where an error explains the absence already, it stays the first finding.
	if x.ours() == "" && !x.inTreeActive() && x.own.unknown == "" && !slices.ContainsFunc(f.list, func(found Finding) bool { return found.Severity == Error }) {
		outcome = coordinatorCrashing
	}
	for _, p := range x.Pods.Failing {
		f.add(outcome, object{"Pod", p.Namespace, p.Name}, p.Failure)
	}
}
