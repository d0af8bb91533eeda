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

# Runs a list of .ci/lists.sh with one job for each stage, or a single stage.
name: stages
on:
  workflow_call:
    inputs:
      name:
        description: A list or a stage
        type: string
        required: true
      seed:
        description: The seed of the random stages; by default a new one
        type: string
permissions:
  contents: read
jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      stages: ${{ steps.list.outputs.stages }}
    steps:
    - uses: actions/checkout@v7
      with: {persist-credentials: false}
    - id: list
      shell: bash
      run: |
        stages=$(.ci/run --list "$NAME" | jq --raw-input --null-input --compact-output '[inputs | split(" ")[0]]')
        echo "stages=$stages" >>"$GITHUB_OUTPUT"
      env:
        NAME: ${{ inputs.name }}
  stage:
    name: ${{ matrix.stage }}
    needs: list
    runs-on: ubuntu-24.04
    # Longer than any stage's own timeout, which names the test that hangs.
    timeout-minutes: 210
    strategy:
      fail-fast: false
      matrix:
        stage: ${{ fromJSON(needs.list.outputs.stages) }}
    env:
      STAGE: ${{ matrix.stage }}
      SEED: ${{ inputs.seed || github.run_number }}
      # A runner has a Docker engine, and reaches the official binaries.
      DOCKERD: '0'
      LEASE_COORDINATOR_SOURCES: conda,download,compile
    steps:
    - uses: actions/checkout@v7
      with: {fetch-depth: 0, persist-credentials: false}
    - uses: actions/setup-go@v7
      # The newest patch release has the fixes of known vulnerabilities.
      with: {go-version: '1.27', check-latest: true}
    - uses: actions/setup-node@v7
      with: {node-version: 26}
    # kind's authors publish an image of only some patch releases. kind builds any other from the official binaries.
    - if: startsWith(matrix.stage, 'kind-runbook')
      run: |
        release=$(awk '$1 == "k8s.io/kubernetes" {print $2}' hack/controlplane/v1.36.mod)
        kind=$(go list -C hack/kind -m -f '{{.Path}}@{{.Version}}' sigs.k8s.io/kind)
        docker pull "kindest/node:$release" || go run "$kind" build node-image --type release --image "kindest/node:$release" "$release"
    - if: ${{ !startsWith(matrix.stage, 'e2e') }}
      run: .ci/run "$STAGE"
    # Only root can give Pods and kube-apiservers networks of their own.
    - if: startsWith(matrix.stage, 'e2e')
      run: |
        sudo git config --system --add safe.directory "$PWD"
        # The caches that setup-go has restored, and must be able to save.
        build=$(go env GOCACHE) modules=$(go env GOMODCACHE)
        trap 'sudo chown -R "$USER" "$build" "$modules"' EXIT
        sudo --preserve-env=SEED,LEASE_COORDINATOR_SOURCES env "PATH=$PATH" "GOCACHE=$build" "GOMODCACHE=$modules" .ci/run "$STAGE"
    - if: failure()
      uses: actions/upload-artifact@v7
      with:
        name: artifacts-${{ matrix.stage }}
        path: artifacts
