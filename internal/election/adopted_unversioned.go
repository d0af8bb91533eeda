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

package election

import (
	"fmt"
	"path"
	"slices"

	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// VersionRemedy tells the user how to give a Pod a version.
const VersionRemedy = "Give the image a tag such as v1.34.3, which may stand before a digest, or give the Pods the label app.kubernetes.io/version."

// MissingVersions returns a message that names an adopted lease's Pods without a version. It returns "" if there are none, or if the
// lease's strategy does not rank by version first.
func (x *Explanation) MissingVersions() string {
	if !ranksByVersion(x.Traits) && !ranksByVersion(strategy.TraitsOf(x.Defined)) {
		return ""
	}
	var pods, images []string
	for _, c := range x.Ranking {
		if c.Pod != nil && competesOrWillCompete(c.Pod) && c.Binary.Unreleased() {
			pods = append(pods, c.Name)
			images = append(images, path.Base(c.Pod.Image))
		}
	}
	if len(pods) == 0 {
		return ""
	}
	slices.Sort(pods)
	slices.Sort(images)
	return fmt.Sprintf("strategy %s ranks by version, but no version can be read from %s of %s", x.Strategy, nounWithNames("image", slices.Compact(images)), nounWithNames("Pod", pods))
}

func ranksByVersion(t strategy.Traits) bool { return t.KeepsVersionRule || t.PrefersNewest }

// competesOrWillCompete reports whether the Pod competes for its lease, or will once it runs.
func competesOrWillCompete(pod *strategy.Pod) bool {
	return !pod.OneOff && (pod.State == strategy.PodRunning || pod.State == strategy.PodStarting)
}

// nounWithNames returns "Pod a", "Pods a, b" or "Pods a, b, c and 2 more".
func nounWithNames(noun string, names []string) string {
	if len(names) != 1 {
		noun += "s"
	}
	return noun + " " + protocol.JoinFirst(names, ", ", 3)
}
