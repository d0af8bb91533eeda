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

package cli

import (
	"slices"

	"github.com/lease-coordinator/coordinator/internal/election"
)

// listedVersions is part of listed. Each version is the binary's, followed by "/" and the emulated one if that is of another minor release.
type listedVersions struct {
	// Version is the leader's; absent if it has none, or nobody leads.
	Version string `json:"version,omitempty"`
	// OtherVersions are those of the live candidates that differ from it, the best candidate's first.
	OtherVersions []string `json:"otherVersions,omitempty"`
}

func versionsOf(x *election.Explanation) (v listedVersions) {
	if leader := x.Leading(); leader != nil {
		v.Version = versionText(leader)
	}
	for i := range x.Ranking {
		text := versionText(&x.Ranking[i])
		if isNew := text != "" && text != v.Version && !slices.Contains(v.OtherVersions, text); isNew && x.Live(&x.Ranking[i]) {
			v.OtherVersions = append(v.OtherVersions, text)
		}
	}
	return v
}

func versionText(c *election.Standing) string {
	binary, emulation := c.Binary.Semver, c.Emulation.Semver
	switch {
	case c.Binary.Err != nil, c.Binary.Unreleased():
		return ""
	case c.Emulation.Err != nil, binary.Major == emulation.Major && binary.Minor == emulation.Minor:
		return c.Binary.Text
	}
	return c.Binary.Text + "/" + c.Emulation.Text
}
