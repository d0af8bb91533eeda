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

package podcandidate

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

const versionLabel = "app.kubernetes.io/version"

// labelIsStale reports whether all Pods have the same version label although their tags differ, as after kubectl set image.
// containers has the electing container of each Pod.
func labelIsStale(pods []*corev1.Pod, containers []corev1.Container) bool {
	labelDiffers := func(p *corev1.Pod) bool { return p.Labels[versionLabel] != pods[0].Labels[versionLabel] }
	tagDiffers := func(c corev1.Container) bool { return podinfo.TagOf(c.Image) != podinfo.TagOf(containers[0].Image) }
	hasVersion := func(c corev1.Container) bool { return versionOfTag(podinfo.TagOf(c.Image)) != strategy.NoVersion }
	return !slices.ContainsFunc(pods, labelDiffers) && slices.ContainsFunc(containers, tagDiffers) && slices.ContainsFunc(containers, hasVersion)
}

var emulatedVersionFlag = regexp.MustCompile(`--emulated-version[= ](?:(?:\S*,)?kube=)?v?([0-9]+\.[0-9]+)`)

// versionsOf returns the container's binary and emulation versions. The binary version comes from the version label, or else from the image
// tag.
func versionsOf(label string, c corev1.Container) (binary, emulation *strategy.Version) {
	if binary = versionOfTag(label); binary == strategy.NoVersion {
		binary = versionOfTag(podinfo.TagOf(c.Image))
	}
	if flag := emulatedVersionFlag.FindStringSubmatch(podinfo.CommandLine(c)); flag != nil {
		return binary, strategy.ParseVersion(flag[1] + ".0")
	}
	if binary == strategy.NoVersion {
		return strategy.NoVersion, strategy.NoVersion
	}
	return binary, strategy.ParseVersion(fmt.Sprintf("%d.%d.0", binary.Semver.Major, binary.Semver.Minor))
}

func versionOfTag(tag string) *strategy.Version {
	v := strategy.ParseVersion(podinfo.VersionOfTag(tag))
	// A tag without a dot may be a date or a commit hash.
	if v.Err != nil || !strings.Contains(tag, ".") {
		return strategy.NoVersion
	}
	v.Text = v.Semver.String()
	return v
}
