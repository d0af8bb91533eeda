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

package podinfo

import (
	"cmp"
	"regexp"
	"strings"
)

// TagOf returns the tag of an image reference; "" if it has none.
func TagOf(reference string) string {
	name, _, _ := strings.Cut(reference, "@")
	_, tag, _ := strings.Cut(name[strings.LastIndex(name, "/")+1:], ":")
	return tag
}

var (
	// versionWithSuffix takes apart a tag that is a version with something after it, such as "v2024.01-slim" or "3.14.0rc2".
	versionWithSuffix = regexp.MustCompile(`^(v?[0-9]+\.[0-9]+)(\.[0-9]+)?(?:([-_])(.+)|([a-zA-Z].*))$`)
	// preReleaseSuffix begins the suffix of what comes before a release.
	preReleaseSuffix = regexp.MustCompile(`(?i)^(alpha|beta|rc|pre|dev|snapshot|nightly)`)
	// vendorBuildSuffix is a suffix that counts a vendor's builds of one release, such as "eks-1-34-9", "gke.100" or "rke2r1-build20251210".
	vendorBuildSuffix = regexp.MustCompile(`^[a-z]+([.-](0|[1-9][0-9]*))+$|^(k3s|rke2r)[0-9]`)
	// baseImageSuffix begins a suffix that only looks like that.
	baseImageSuffix = regexp.MustCompile(`^(alpine|debian|ubuntu|ubi)`)
)

// VersionOfTag returns the semantic version that an image's tag or a version label stands for, or else the tag. In semantic versions,
// whatever follows a hyphen is ordered, and older than the release. In tags it usually says what the image is built on, and
// "1.2.3-alpine" is as new as "1.2.3".
func VersionOfTag(tag string) string {
	parts := versionWithSuffix.FindStringSubmatch(tag)
	if parts == nil {
		return tag
	}
	release := parts[1] + cmp.Or(parts[2], ".0")
	separator := parts[3]
	suffix := strings.ReplaceAll(parts[4]+parts[5], "_", "-")
	isVendorBuild := separator == "-" && vendorBuildSuffix.MatchString(suffix) && !baseImageSuffix.MatchString(suffix)
	if isVendorBuild || preReleaseSuffix.MatchString(suffix) {
		return release + "-" + suffix
	}
	return release + "+" + suffix
}
