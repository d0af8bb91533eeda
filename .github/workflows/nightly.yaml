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

name: nightly
on:
  schedule:
  - cron: 17 2 * * *
  workflow_dispatch:
permissions:
  contents: read
jobs:
  make:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        target:
        - test-kind RUN=TestUpgrade E2E_TIMEOUT=150m
        - test-kind RUN=TestUpgrade TOPOLOGY=own-node ORDER=leader-last E2E_TIMEOUT=150m
        - test-kind RUN=TestUpgrade SYSTEMS=adopted E2E_TIMEOUT=150m
        - test-kind RUN='TestFailover|TestGettingStarted|TestKEPWalkthrough|TestKubebuilder'
        - test-kind RUN='TestAdoption|TestLostNode'
        - test-kind RUN=TestSoak
        - test-kind RUN='TestKubeletModel|TestWrappedProbes|TestWrappedBrokenRelease'
        - test-upgrade
        - test-upgrade INSTALLATION=adopted
        - test-upgrade INSTALLATION=plain TRIALS=1
        - test-kind RUN=TestMachineRemoval
        - test-kind RUN='TestInstalling|TestPublished'
        - test-releases RELEASES='1.35 1.36 1.37' UPGRADE_TO=1.37
        - test-releases RELEASES=1.38 UPGRADE_TO=1.38
        # Each run has seeds of its own.
        - simulate FIRST=${{ github.run_number }}00000
        - chaos SEED=${{ github.run_number }}
        - test-e2e E2E_TIMEOUT=90m SKIP='^(TestChaos|TestRunbook|TestPublish|TestChartUpgrades|TestThousandPoliciesAtRest|TestMassFailover)$$' DELAY=300ms SEED=${{ github.run_number }}
        - fuzz
        - test-mutants
        - vulncheck
        - verify-darwin
    steps:
    - uses: actions/checkout@v5
      with: {fetch-depth: 0, persist-credentials: false}
    - uses: actions/setup-go@v6
      # The newest patch release: some tools in hack/ need a later one than go.mod names.
      with: {go-version: '1.26', check-latest: true}
    # kind's authors publish an image of only some patch releases. kind builds any other from the official binaries.
    - if: contains(matrix.target, 'RUN=TestUpgrade')
      run: |
        release=$(awk '$1 == "k8s.io/kubernetes" {print $2}' hack/controlplane/v1.36.mod)
        kind=$(go list -C hack/kind -m -f '{{.Path}}@{{.Version}}' sigs.k8s.io/kind)
        docker pull "kindest/node:$release" || go run "$kind" build node-image --type release --image "kindest/node:$release" "$release"
    - if: ${{ !startsWith(matrix.target, 'test-e2e') }}
      run: make ${{ matrix.target }}
    # Only root can give each Pod of TestTwins a network of its own.
    - if: startsWith(matrix.target, 'test-e2e')
      run: |
        sudo git config --system --add safe.directory "$PWD"
        # The caches that setup-go has restored, and must be able to save.
        build=$(go env GOCACHE) modules=$(go env GOMODCACHE)
        trap 'sudo chown -R "$USER" "$build" "$modules"' EXIT
        sudo env "PATH=$PATH" "GOCACHE=$build" "GOMODCACHE=$modules" CI=true make ${{ matrix.target }}
    - if: failure()
      uses: actions/upload-artifact@v4
      with:
        name: artifacts-${{ strategy.job-index }}
        path: artifacts
