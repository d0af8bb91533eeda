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

package options

import (
	"strings"

	"github.com/lease-coordinator/coordinator/internal/podinfo"
)

// Unversioned is the version of a program that was given none. It is older than any release: among replicas without a
// version their age decides, and where a rolling update introduces versions, those without are the old ones.
const Unversioned = "0.0.1"

// remedy is what helps against a version that is none.
const remedy = "give the version with --binary-version=1.2.3, or none at all"

// rank finds the versions by which the strategy ranks the candidate.
func (o *Options) rank(d *draft, getenv func(string) string) {
	var given []string
	for _, flag := range []string{"binary-version", "version-from-env", "version-from-image"} {
		if o.given(flag) {
			given = append(given, "--"+flag+"="+o.set.Lookup(flag).Value.String())
		}
	}
	switch {
	case len(given) > 1:
		d.fault("BinaryVersion", "%s: use only one of these flags to set the version", strings.Join(given, ", "))
	case len(given) == 0:
		d.BinaryVersion = Unversioned
		if d.EmulationVersion != "" {
			d.fault("EmulationVersion", "--emulation-version=%s: the program's own version is needed, too; give it with --binary-version", d.EmulationVersion)
		}
	case o.given("version-from-env"):
		d.BinaryVersion, d.by["BinaryVersion"] = getenv(o.versionFromEnv), given[0]+":"
		if d.BinaryVersion == "" {
			d.fault("BinaryVersion", "%s: the variable is not set, or empty; %s", given[0], remedy)
		}
	case o.given("version-from-image"):
		tag := podinfo.TagOf(o.versionFromImage)
		d.BinaryVersion, d.by["BinaryVersion"] = podinfo.VersionOfTag(tag), given[0]+": the tag"
		if tag == "" {
			d.fault("BinaryVersion", "%s: the image has no tag; %s", given[0], remedy)
		}
	}
}
