#!/usr/bin/env bash
# Copyright The lease-coordinator Authors.
#
# Licensed under the Apache License, Version 2.0 (the "License");
# you may not use this file except in compliance with the License.
# You may obtain a copy of the License at
#
#     http://www.apache.org/licenses/LICENSE-2.0
#
# Unless required by applicable law or agreed to in writing, software
# distributed under the License is distributed on an "AS IS" BASIS,
# WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
# See the License for the specific language governing permissions and
# limitations under the License.

# hack/release.sh FOLDER makes everything that a release of $VERSION consists of: binaries for linux on each of ARCHES, the
# kubectl plugin for each of PLUGINS, their bills of materials, container images, manifests and a Helm chart that install the
# image $IMG, and checksums. Same sources, version and IMG, same files, wherever it runs; hack/reproduce.sh checks that. Go is the
# version that the Dockerfile names, which the go command fetches if it is not the one at hand; RELEASE_TOOLCHAIN=local takes
# the one at hand.
set -euo pipefail
if [[ $# -ne 1 || -z ${VERSION:-} ]]; then
  echo "usage: VERSION=v1.2.3 $0 FOLDER" >&2
  exit 2
fi
mkdir -p "$1"
folder=$(cd "$1" && pwd)
cd "$(dirname "$0")/.."

pinned=$(sed -n 's/^FROM .*golang:\([0-9.]*\) .*/\1/p' Dockerfile)
export GOTOOLCHAIN=${RELEASE_TOOLCHAIN:-go${pinned:?the Dockerfile names no version of Go}}
go=${GO:-go}

# The tool runs on this machine, whatever it is.
unset GOOS GOARCH
# The tools share their compiled dependencies with what hack/build.sh builds.
export CGO_ENABLED=0 GOFLAGS='-buildvcs=false -trimpath -gcflags=all=-dwarf=false'
image=${IMG:-lease-coordinator:$VERSION}
# hack/publish.sh pushes the chart beside the image.
charts=
[[ $image != */* ]] || charts=${image%/*}
"$go" run ./hack/render -image "$image" default >"$folder/install.yaml"
"$go" run ./hack/render -image "$image" -part=rest default >"$folder/install-without-crds.yaml"
"$go" run ./hack/render -part=crds default >"$folder/crds.yaml"
"$go" run ./hack/render policy >"$folder/policy.yaml"
"$go" run ./hack/chart -version "$VERSION" -image "$image" ${charts:+-repository "oci://$charts/charts"} "$folder/lease-coordinator-${VERSION#v}.tgz"
binaries=()
for arch in ${ARCHES:-amd64 arm64}; do
  for program in coordinator candidate; do
    binaries+=("$folder/$program-linux-$arch")
    GOOS=linux GOARCH=$arch hack/build.sh "${binaries[-1]}" "$program"
  done
done
# People run the plugin on machines of all sorts.
plugins=${PLUGINS:-linux/amd64 linux/arm64 darwin/amd64 darwin/arm64 windows/amd64}
for platform in $plugins; do
  binaries+=("$folder/leasectl-${platform/\//-}")
  GOOS=${platform%/*} GOARCH=${platform#*/} hack/build.sh "${binaries[-1]}" leasectl
done
"$go" run -C hack/release . -dockerfile ../../Dockerfile -version "$VERSION" "${binaries[@]}"

export GITHUB_REPOSITORY=${GITHUB_REPOSITORY:-lease-coordinator/coordinator}
goreleaser=$(hack/tool.sh goreleaser)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cp -R "$folder" "$work/release"
cp LICENSE "$work/"
sed "s/TARGETS/$(tr '/ ' '_,' <<<"$plugins")/" hack/release/goreleaser.yaml >"$work/.goreleaser.yaml"
cd "$work"
# The manifest is written after the checksums, so it takes a second run to get one.
"$goreleaser" release --snapshot
cp dist/krew/*.yaml release/
"$goreleaser" release --snapshot --clean
cp dist/*.tar.gz dist/krew/*.yaml dist/sha256sums "$folder/"
