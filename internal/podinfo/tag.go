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
	// prefixedVersion finds the version in a tag such as "release-1.2.3", "amd64-v1.2.3" or "V1.2.3". After any other word, a number
	// without a "v" may be that of a base image, as in "alpine-3.19".
	prefixedVersion = regexp.MustCompile(`^(?:V|release-|version-|[a-z][a-z0-9-]*-v)([0-9]+\.[0-9]+.*)$`)
	// fourthPart splits a tag that has more than three parts, such as "1.2.3.4" or "1.2.3.Final".
	fourthPart = regexp.MustCompile(`^(v?[0-9]+\.[0-9]+\.[0-9]+)\.(.+)$`)
	// versionWithSuffix splits a tag that is a version followed by a suffix, such as "v2024.01-slim" or "3.14.0rc2".
	versionWithSuffix = regexp.MustCompile(`^(v?[0-9]+\.[0-9]+)(\.[0-9]+)?(?:([-_])(.+)|([a-zA-Z].*))$`)
	// preReleaseSuffix matches a suffix that marks a pre-release.
	preReleaseSuffix = regexp.MustCompile(`(?i)^(alpha|beta|rc|pre|dev|snapshot|nightly)`)
	// vendorBuildSuffix matches a suffix that numbers a vendor's builds of one release, such as "eks-1-34-9", "gke.100" or
	// "rke2r1-build20251210".
	vendorBuildSuffix = regexp.MustCompile(`^[a-z]+([.-](0|[1-9][0-9]*))+$|^(k3s|rke2r)[0-9]`)
	// baseImageSuffix matches a suffix that names a base image, such as "alpine-3", which would otherwise look like a vendor build.
	baseImageSuffix = regexp.MustCompile(`^(alpine|debian|ubuntu|ubi)`)
)

// VersionOfTag converts an image tag or a version label to a semantic version, and returns other text unchanged. In a semantic version, a
// suffix after a hyphen marks a pre-release, which is older than the release. In a tag, the suffix usually names the base image, so
// "1.2.3-alpine" is as new as "1.2.3". So is "1.2.3.4", since a semantic version has no place for a fourth number.
func VersionOfTag(tag string) string {
	tag = prefixedVersion.ReplaceAllString(tag, "${1}")
	tag = fourthPart.ReplaceAllString(tag, "${1}_${2}")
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
