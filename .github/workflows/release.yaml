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

name: release
on:
  push:
    tags: [v*]
permissions:
  contents: read
jobs:
  landing:
    uses: ./.github/workflows/stages.yaml
    with:
      name: landing
  periodic:
    uses: ./.github/workflows/stages.yaml
    with:
      name: periodic
      seed: '1'
  release:
    needs: [landing, periodic]
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    permissions:
      contents: write
      packages: write
    steps:
    - uses: actions/checkout@v7
      with: {fetch-depth: 0, persist-credentials: false}
    - uses: actions/setup-go@v7
      # The newest patch release has the fixes of known vulnerabilities.
      with: {go-version: '1.27', check-latest: true}
    - run: docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
      env:
        GH_TOKEN: ${{ github.token }}
    # VERSION, since git describe may name another tag of the same commit.
    - run: make publish VERSION="$GITHUB_REF_NAME" DRAFT=false
      env:
        GH_TOKEN: ${{ github.token }}
        IMG: ${{ vars.IMAGE && format('{0}:{1}', vars.IMAGE, github.ref_name) || '' }}
