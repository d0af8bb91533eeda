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

# .ci/tests.sh NAME prints a choice of tests for the Makefile: a regular expression for go test's -run or -skip, or a list of packages.
# Each NAME is a function below.
set -euo pipefail
cd "$(dirname "$0")/.."
go=${GO:-go}

# These take seconds each, so make test-short and make test leave them to make test-packages.
slow=(
  TestMutationsAreCaught TestShrink TestUpgradeCycles TestLeaseEditedByHand TestModel TestManyLeasesLoseTheirLeaders TestShards
  TestKilled TestStopped TestSlowServer TestDeadConnections TestServerWithoutAnswers TestLostConnections
)

# The simulation of make test. A landing plays the random runs again, with more seeds.
scripted_simulation=(TestKnownFaults TestRegressions)
random_simulation=(TestRandomRuns TestDenseRuns)

# The end-to-end tests of make test: the ordinary day of each product.
everyday_e2e=(TestLibraryOnOurKindCoordinated TestLeasectl TestDrain TestAdoptAsTyped TestOnce TestRoute)

# The end-to-end tests that a landing adds to those. A test that is in neither list is periodic.
landing_e2e=(
  TestKEPWalkthrough TestBootstrap               # the path of KEP-4355
  TestSkewedUpgrade                              # a skewed upgrade
  TestAdoptPage TestCatalogue                    # adoption
  TestAdoptionBindsOnlyCompetitors
  TestStatus TestDryRunRecordsGaps               # status and report
  TestLeaderLeavesBeforeItsAPIServerStops        # announced stops
  TestGuardHoldsADrainForTheHandOff              # the guard
  TestGuardByHelm
  TestChart TestManifestsStartTheCoordinator     # the chart and the manifests
  TestTenantsAreKeptApart                        # the admission policies
  TestExecAnswersProbes                          # the wrapper
  TestReleasedAndCurrentShareALease              # old and new processes on one lease
  TestReusedClusterIsLikeNew                     # the reuse of clusters, on which the others rely
)

# The end-to-end tests of make test-releases.
releases_e2e=(TestReleases TestKubernetesSpecs TestSkewedUpgradeOfBinaries)

# Every test that reports to docs/reference/compatibility.md. make test-e2e names one that is missing here.
compatibility_e2e=(
  TestCompatibility TestComponents TestInTreeYield TestLibraryOnOurKindCoordinated TestGateWithoutNativeKind TestVersionToCome
)

# exactly NAME... prints a regular expression for these tests and no others.
exactly() {
  local IFS='|'
  echo "^($*)\$"
}

slow-tests() { exactly "${slow[@]}"; }
scripted-simulation-tests() { exactly "${scripted_simulation[@]}"; }
quick-simulation-tests() { exactly "${random_simulation[@]}" "${scripted_simulation[@]}"; }
everyday-e2e-tests() { exactly "${everyday_e2e[@]}"; }
landing-e2e-tests() { exactly "${landing_e2e[@]}"; }
releases-e2e-tests() { exactly "${releases_e2e[@]}"; }
compatibility-e2e-tests() { exactly "${compatibility_e2e[@]}"; }
# What the periodic list skips, since another stage runs it.
other-stages-e2e-tests() { exactly "${everyday_e2e[@]}" "${landing_e2e[@]}" "${releases_e2e[@]}"; }

unit-packages() { "$go" list -e ./... | grep -Ev '/test/(e2e|internal/framework|kind|released/comparison)$'; }

# After make demo, make test has five minutes on two cores. So it runs nothing that compiles much more than the demo did: no Helm,
# kubectl or earlier release, and not these two packages, which alone import client-go's fake clientset. The slowest packages come first.
quick-packages() {
  "$go" list -e ./pkg/... ./cmd/... ./internal/... ./api/... | grep -Ev '/internal/(coordinator/capabilities|kube/leaseapi)$'
}

# packages_with REGEXP lists the packages of the product that have a test file which matches.
packages_with() {
  git grep --untracked -lE "$1" -- {api,cmd,internal,pkg}'/*_test.go' | sed 's,\(.*\)/.*,./\1,' | xargs "$go" list
}

# The packages in which make test runs fewer cases.
shortened_packages() { packages_with 'testing\.Short'; }

# The packages that a landing runs whole, since make test has shortened them or left them out.
remaining-packages() {
  shortened_packages
  unit-packages | grep -vxF "$(quick-packages)"
}

# The other packages in which make test skips tests.
slow-packages() {
  local IFS='|'
  packages_with "^func (${slow[*]})[^A-Za-z]" | grep -vxF "$(shortened_packages)"
}

# The packages in which the code or a test starts a goroutine, or uses SQLite. They are found, not listed, so that none is forgotten.
# The benchmarks and the demo are not shipped.
concurrent-packages() {
  local module side_modules=()
  for module in hack/*/go.mod; do
    side_modules+=(":!${module%/go.mod}")
  done
  git grep --untracked -lE '^\s*go [a-zA-Z(]|\.Go\(|AfterFunc\(|sqlite' -- '*.go' "${side_modules[@]}" | xargs -n1 dirname | sort -u |
    grep -Ev '^test/(e2e|internal/framework|kind|released/comparison|simulation)$|^test/(benchmark|demo)|testdata' | sed 's,^,./,'
}

if [[ $# -ne 1 || $1 != *-* ]] || ! declare -F "$1" >/dev/null; then
  echo "usage: $0 NAME, where NAME is one of:" >&2
  compgen -A function | grep -e - >&2
  exit 2
fi
"$1"
