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
	"strings"

	"github.com/blang/semver/v4"
	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// Version holds a candidate's version, both as text and parsed.
type Version struct {
	// Text is what the candidate wrote.
	Text string
	// Semver is valid only if Err is nil.
	Semver semver.Version
	// Err says why Text is not a version.
	Err error
}

// valid returns an error that names the field if the version did not parse.
func (v *Version) valid(field string) error {
	if v.Err != nil {
		return fmt.Errorf("%s %q is not a version: %w", field, v.Text, v.Err)
	}
	return nil
}

// ParseVersion parses a version as leniently as the in-tree coordinator does ("v1.29.3", "1.29").
//
// Versions are ordered by SemVer 2.0, including vendor builds. What follows a "-" makes a pre-release, below the
// release: 1.31.2-gke.100 < 1.31.2-gke.1000 < 1.31.2, and 1.31.2-eks-<hash> is ordered by its hash, which means nothing
// but is stable. Unlike in SemVer, hyphens separate numbers as dots do: -eks-1-34-9 < -eks-1-34-12. What follows a "+"
// does not count: 1.31.2+k3s1 and 1.31.2+k3s2 are equal, and the older candidate leads.
func ParseVersion(text string) *Version {
	v, err := semver.ParseTolerant(text)
	return &Version{Text: text, Semver: v, Err: err}
}

// none is shown to users in place of a missing version.
const none = "none"

// NoVersion is the version of a Pod that has no version in its label or its image tag. It ranks like a build without a version.
var NoVersion = &Version{Text: none, Semver: semver.MustParse(protocol.HighestUnreleased)}

// Unreleased reports whether v is a placeholder for a missing version. Candidates without a version rank equally, below every release.
func (v *Version) Unreleased() bool { return v == NoVersion || protocol.IsUnreleased(v.Text) }

// ForPeople returns the version's text, or "none" for a placeholder.
func (v *Version) ForPeople() string {
	if v.Unreleased() {
		return none
	}
	return v.Text
}

// UnreleasedVersion returns the placeholder version with which a build that has no version registers. The placeholder ranks last
// under the named strategy, even on an older coordinator that treats it as an ordinary version.
func UnreleasedVersion(name coordinationv1.CoordinatedLeaseStrategy) string {
	if TraitsOf(BuiltInNamed(name)).PrefersNewest {
		return protocol.LowestUnreleased
	}
	return protocol.HighestUnreleased
}

func compareVersions(a, b *semver.Version) int {
	sameRelease := a.Major == b.Major && a.Minor == b.Minor && a.Patch == b.Patch
	if !sameRelease || len(a.Pre) == 0 || len(b.Pre) == 0 {
		return a.Compare(*b)
	}
	return slices.CompareFunc(preReleaseIdentifiers(a), preReleaseIdentifiers(b), compareIdentifiers)
}

func preReleaseIdentifiers(v *semver.Version) (identifiers []string) {
	for _, part := range v.Pre {
		identifiers = append(identifiers, strings.Split(part.String(), "-")...)
	}
	return identifiers
}

// compareIdentifiers compares two pre-release identifiers. Numbers of any length are compared by value, and sort before words.
func compareIdentifiers(a, b string) int {
	aIsWord := strings.Trim(a, "0123456789") != ""
	bIsWord := strings.Trim(b, "0123456789") != ""
	if aIsWord || bIsWord {
		return cmp.Or(cmp.Compare(number(aIsWord), number(bIsWord)), cmp.Compare(a, b))
	}
	a = strings.TrimLeft(a, "0")
	b = strings.TrimLeft(b, "0")
	return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b))
}
