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

package status

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"

	"github.com/lease-coordinator/coordinator/internal/election/leadership"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/shell"
	"github.com/lease-coordinator/coordinator/internal/standing"
)

const plugin = "kubectl lease-coordinator "

// firstCommand matches the first command in a remedy.
var firstCommand = regexp.MustCompile("`((?:kubectl|coordinator) [^`]+)`")

func (s *Status) reasons(f Facts) []Reason {
	reasons := []Reason{}
	add := func(applies bool, health Health, found, next string) {
		if applies {
			reasons = append(reasons, Reason{Health: health, Found: found, Next: next})
		}
	}
	add(f.NamespaceIsMissing, Unhealthy, fmt.Sprintf("namespace %q does not exist", f.Namespace), "kubectl get namespaces")
	add(len(s.Coordinators) == 0 && s.CoordinatorsUnknown == "", Unhealthy, "no coordinator is active", plugin+"doctor")
	add(s.missingShards() > 0, Unhealthy, "no coordinator is active for "+protocol.Plural(s.missingShards(), "shard"), plugin+"doctor")
	add(len(f.Unhandled) > 0, Unhealthy, "no active coordinator covers the leases in "+protocol.JoinFirst(f.Unhandled, ", ", 3), plugin+"doctor")
	// A tenant cannot read the coordinator's lock, and asks about its own leases.
	add(s.CoordinatorsUnknown != "" && f.Namespace == "", Unknown, "whether a coordinator is active is unknown, since "+s.CoordinatorsUnknown, plugin+"doctor")
	add(f.LeasesUnknown != "", Unknown, "some leases are unknown, since "+f.LeasesUnknown, plugin+"doctor")
	for _, x := range f.Leases {
		if v := x.Verdict; v.Leader == "" {
			found, next := fmt.Sprintf("Lease %s: no leader: %s", x.Key, v.Why), plugin+"explain "+shell.Quote(x.Key.String())
			add(v.State == leadership.Unknown, Unknown, found, next)
			add(v.State == leadership.Moving && f.AwaitsLeaders, Unhealthy, found, next)
		}
	}
	for _, a := range s.Adoption {
		add(a.State == standing.Starting && f.AwaitsLeaders, Unhealthy, "standing adoption has not looked at the cluster yet", plugin+"doctor")
	}
	for _, finding := range f.Findings {
		reason := Reason{Health: Unhealthy, Finding: finding.Outcome, Object: finding.Object, Found: finding.Found, Next: plugin + "doctor"}
		if finding.Severity == checks.Unchecked {
			reason.Health = Unknown
		}
		if command := firstCommand.FindStringSubmatch(finding.Remedy); command != nil {
			reason.Next = command[1]
		}
		reasons = append(reasons, reason)
	}
	// "Unhealthy" sorts before "Unknown".
	slices.SortStableFunc(reasons, func(a, b Reason) int { return cmp.Compare(a.Health, b.Health) })
	return reasons
}
