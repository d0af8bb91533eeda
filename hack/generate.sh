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

# Makes every generated file anew. With -check it writes none, and fails where one is not what it would be.
set -euo pipefail
cd "$(dirname "$0")/.."
go=${GO:-go}
out=$(mktemp -d)
bin=$(mktemp -d)
trap 'rm -rf "$out" "$bin"' EXIT

controller-gen() {
  "$go" tool -modfile=hack/tools/go.mod controller-gen "$@"
}

"$go" build -o "$bin/" ./cmd/... ./hack/docs
# Under this name, the plugin's help shows it as a command of kubectl.
mv "$bin/leasectl" "$bin/kubectl-lease_coordinator"

mkdir -p "$out"/{config/fencing,docs/reference,internal/inspect/doctor}
controller-gen rbac:roleName=lease-coordinator,headerFile=hack/boilerplate.yaml.txt paths=./internal/... output:rbac:dir="$out/config/rbac"
controller-gen crd:headerFile=hack/boilerplate.yaml.txt paths=./api/v1alpha1 output:crd:dir="$out/config/crd/bases"
cp "$out/config/crd/bases/lease-coordinator.dev_leasecandidates.yaml" "$out/internal/inspect/doctor/crd.yaml"
for package in api/v1alpha1 api/config/v1alpha1; do
  controller-gen object:headerFile=hack/boilerplate.go.txt paths="./$package" output:object:dir="$out/$package"
done
{
  cat hack/boilerplate.yaml.txt
  echo
  "$bin/coordinator" fencing-policy --lease=example-operator/example-operator --service-account=example-operator/example-operator \
    --resources=configmaps --selector=operator.example.com/stamp=true --by=token,pod |
    # Names that stay let a later version of this file replace an earlier one.
    sed -E 's/(\.example-operator)\.[0-9a-f]{8}$/\1/'
} >"$out/config/fencing/example-operator.yaml"
"$go" run ./hack/chart -version v0.1.0 -image lease-coordinator:latest "$out/charts/lease-coordinator/"
for page in monitoring doctor controllers leasepolicy; do
  "$bin/docs" "$page" >"$out/docs/reference/$page.md"
done
"$bin/docs" commands "$bin" >"$out/docs/reference/commands.md"

if [[ ${1:-} != -check ]]; then
  cp -r "$out/." .
  exit
fi
stale=0
while read -r file; do
  diff -u "$file" "$out/$file" || stale=1
done < <(cd "$out" && find . -type f | sort)
if [[ $stale -ne 0 ]]; then
  echo "not up to date (run make generate)"
  exit 1
fi
