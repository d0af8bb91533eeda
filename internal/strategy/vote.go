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

package strategy

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/blang/semver/v4"
	coordinationv1 "k8s.io/api/coordination/v1"
)

// AskedFor returns the strategy that the voters with the highest binary version request (rule 3). If those voters disagree, it returns a
// description of the conflict instead. Both results are "" if there are no voters.
func AskedFor(voters []*Candidate) (_ coordinationv1.CoordinatedLeaseStrategy, conflict string) {
	if len(voters) == 0 {
		return "", ""
	}
	voters = slices.SortedFunc(slices.Values(voters), func(a, b *Candidate) int {
		return cmp.Or(voteWeight(b).Compare(voteWeight(a)), cmp.Compare(a.Name, b.Name))
	})
	first := voters[0]
	for _, c := range voters {
		if c.Strategy != first.Strategy && voteWeight(c).EQ(voteWeight(first)) {
			return "", fmt.Sprintf("%s: %s, %s: %s", first.Name, first.Strategy, c.Name, c.Strategy)
		}
	}
	return first.Strategy, ""
}

// voteWeight returns the binary version, which decides whose vote counts. As in the in-tree coordinator, an invalid version counts as the
// lowest. The strategy decides separately whether such a candidate can be ranked.
func voteWeight(c *Candidate) semver.Version {
	if c.Binary.Err != nil {
		return semver.Version{}
	}
	return c.Binary.Semver
}
