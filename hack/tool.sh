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

# hack/tool.sh NAME prints the path of a tool that has dependencies of its own, and compiles the tool if the cache lacks it.
# hack/tools/go.mod pins the other tools.
set -euo pipefail
name=${1:-}
program=$name main=/cmd/$name ldflags=
case $name in
  actionlint) version=1.7.12 module=github.com/rhysd/actionlint ;;
  golangci-lint) version=2.16.0 module=github.com/golangci/golangci-lint/v2 ;;
  # The module proxy lacks a dependency of 2.20.7.
  goreleaser) version=2.20.6 module=github.com/goreleaser/goreleaser/v2 main= ;;
  helm) version=4.3.3 module=helm.sh/helm/v4 ;;
  helm3)
    version=3.22.2 module=helm.sh/helm/v3 program=helm main=/cmd/helm
    # Without a cluster, Helm 3 assumes Kubernetes 1.20, unless its build names the release of its client-go.
    ldflags="-X $module/pkg/chartutil.k8sVersionMinor=37 -X $module/pkg/lint/rules.k8sVersionMinor=37"
    ;;
  kubebuilder) version=4.16.0 module=sigs.k8s.io/kubebuilder/v4 main= ;;
  *) echo "usage: $0 actionlint|golangci-lint|goreleaser|helm|helm3|kubebuilder" >&2 && exit 2 ;;
esac
tools=${LEASE_COORDINATOR_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/lease-coordinator}/tools
tool=$tools/$name-$version
if [[ ! -x $tool ]]; then
  mkdir -p "$tools"
  scratch=$(mktemp -d "$tools/.installing.XXXXXX")
  trap 'rm -rf "$scratch"' EXIT
  echo "tool: compiling $name $version" >&2
  GOBIN=$scratch "${GO:-go}" install -ldflags="-s $ldflags" "$module$main@v$version"
  mv "$scratch/$program" "$tool"
fi
echo "$tool"
