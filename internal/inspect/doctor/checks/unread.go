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
	"cmp"
	"maps"
	"slices"
)

// Part is a part of the Facts that is read by itself, and can therefore be missing by itself.
type Part int

// The parts of the Facts. Most are named after their field.
const (
	// PartSettings is Facts.Settings, and which lock is the coordinator's.
	PartSettings Part = iota
	// PartUser is the user that the coordinator authenticates as.
	PartUser
	// PartGate is whether the fields of a Lease are kept.
	PartGate
	// PartKinds is which kinds of LeaseCandidate are served.
	PartKinds
	PartCRD
	PartLocks
	PartPods
	PartControlPlane
	PartGuards
	PartPolicies
	PartRoutes
	PartRights
	PartOwnRights
	PartLeases
	PartCandidates
	PartEvents
	PartLeasePolicies
	PartHistories
	// PartSurroundings is the Pods and Nodes behind Facts.View.
	PartSurroundings
	PartWorkloads
	PartAdopters
)

// Unread is a read that failed for another reason than a missing permission, usually because time ran out.
type Unread struct {
	Part Part
	// Namespace is the only namespace for which the part is missing, or "" if it may be missing for any.
	Namespace string
	// Why is the cause, for people.
	Why string
}

// parts returns the needs of a check that always has the same.
func parts(needed ...Part) func(*examination) []Part {
	return func(*examination) []Part { return needed }
}

// electionsAnd returns the needs of a check that looks at contests, which these parts make up, and at the further ones.
func electionsAnd(further ...Part) func(*examination) []Part {
	return parts(append(further, PartSettings, PartCandidates, PartLeases, PartLeasePolicies, PartLocks, PartSurroundings)...)
}

// elections are the needs of a check that looks only at contests.
var elections = electionsAnd()

// installationParts show whether a coordinator is installed.
func installationParts() []Part {
	return []Part{PartSettings, PartLocks, PartLeases, PartPods, PartUser, PartRights}
}

// standsWithout reports whether a finding is an error whose evidence does not depend on the part. The part could at most make it gentler,
// and a gentler finding needs evidence.
func (f Finding) standsWithout(part Part) bool {
	if f.Severity != Error {
		return false
	}
	switch part {
	case PartSurroundings, PartWorkloads, PartHistories, PartEvents, PartGate:
		return true
	case PartSettings:
		return f.Check == "leaders" || f.Outcome == coordinatorSilent.ID || f.Outcome == coordinatorCrashing.ID || f.Outcome == nothingRenews.ID
	case PartLeasePolicies:
		return f.Check == "leaders"
	case PartRoutes:
		return f.Outcome == leaderOverdue.ID
	default:
		return false
	}
}

// run runs a check, as far as the parts that it needs were read. It reports the rest as not checked.
func (x *examination) run(check Check) []Finding {
	found := findings{check: check.ID}
	needs := check.needs(x)
	missing := slices.DeleteFunc(slices.Clone(x.Unread), func(unread Unread) bool { return !slices.Contains(needs, unread.Part) })
	if len(missing) == 0 {
		check.run(x, &found)
		return found.list
	}
	whyByNamespace := map[string]string{}
	for _, unread := range missing {
		whyByNamespace[unread.Namespace] = cmp.Or(whyByNamespace[unread.Namespace], unread.Why)
	}
	whyAnywhere, affected := whyByNamespace[""], x.namespacesThatDependOn(whyByNamespace)
	found.omits = func(about object, finding Finding) bool {
		// A statement about the whole cluster would include the affected namespaces.
		isAffected := whyAnywhere != "" || about.namespace == "" || affected[about.namespace]
		return isAffected && slices.ContainsFunc(missing, func(unread Unread) bool { return !finding.standsWithout(unread.Part) })
	}
	check.run(x, &found)
	found.omits = nil
	if whyAnywhere != "" {
		found.unchecked(cluster, whyAnywhere)
		return found.list
	}
	namespaces := slices.Sorted(maps.Keys(affected))
	firstUnread := slices.Sorted(maps.Keys(whyByNamespace))[0]
	found.unchecked(cluster, "in "+plural(len(namespaces), "namespace")+" ("+few(namespaces)+"): "+whyByNamespace[firstUnread])
	return found.list
}

// namespacesThatDependOn returns the unread namespaces, and those of the leases whose Pods run in them.
func (x *examination) namespacesThatDependOn(unread map[string]string) map[string]bool {
	affected := map[string]bool{}
	for namespace := range unread { //ordered: only fills a set
		affected[namespace] = true
	}
	for i := range x.contests {
		if c := &x.contests[i]; unread[c.explanation.PodNamespace()] != "" {
			affected[c.key.Namespace] = true
		}
	}
	return affected
}
