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

# make verify-lint applies this to the code that was written since the commit below.
version: "2"
issues:
  new-from-rev: 9c37711
  max-issues-per-linter: 0
  max-same-issues: 0
linters:
  # go vet and staticcheck run on all code by themselves. A landing leaves staticcheck to the periodic list.
  default: none
  enable:
  - bodyclose
  - copyloopvar
  - durationcheck
  - errcheck
  - errorlint
  - ineffassign
  - makezero
  - misspell
  - noctx
  - nolintlint
  - unconvert
  - usestdlibvars
  exclusions:
    presets: [std-error-handling]
