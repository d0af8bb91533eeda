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

name: test
on:
  pull_request:
  push:
    branches: [main]
permissions:
  contents: read
jobs:
  make:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        target:
        - verify
        - test
        - test-unit
        - test-comparison
        - test-e2e K8S=1.37
        - test-e2e K8S=1.37 RACE=1
        - test-releases
        - test-kind RUN=TestDeployment
    steps:
    - uses: actions/checkout@v5
      with: {fetch-depth: 0, persist-credentials: false}
    - uses: actions/setup-go@v6
      # The newest patch release: some tools in hack/ need a later one than go.mod names.
      with: {go-version: '1.26', check-latest: true}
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
