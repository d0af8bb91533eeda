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

# hack/selected.sh REGEXP FILE... fails if -run=REGEXP has selected no test, which go test lets pass. The files have the output of
# go test -v or -json from runs that passed.
set -euo pipefail
run=$1
shift
if [[ $run == */none ]]; then
  # This asks for a test without its subtests. go test counts that as no test.
  grep -q '=== RUN' "$@" && exit
else
  grep -hE '(^|"Output":")ok  ' "$@" | grep -vF '[no tests to run]' >/dev/null && exit
fi
echo "RUN=$run selects no test" >&2
exit 1
