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

# hack/compile.sh WHAT FOLDER PACKAGE... compiles packages of the module in FOLDER into Go's cache, and says every ten seconds on
# standard error how far it is. It is a script because it has to speak before any Go program is compiled.
set -euo pipefail

what=$1
cd "$2"
shift 2
go=${GO:-go}
scratch=$(mktemp -d)
# The go command writes to log: a line for each module that it downloads and each package that it begins, and its errors.
log=$scratch/log
# The packages that are not in the cache. The file appears when the downloads are done.
missing=$scratch/missing
touch "$log"
ticks=0

progress() {
  if [[ -e $missing ]]; then
    echo "compiling $what: $(grep -cFxf "$missing" "$log") of $(grep -c . "$missing") packages, ${SECONDS}s so far"
  else
    echo "downloading Go modules for $what: $(grep -c '^go: downloading ' "$log") modules, ${SECONDS}s so far"
  fi
}

# A background job ignores Ctrl-C, so this one ends by itself when the log is gone.
while sleep 1 && [[ -e $log ]]; do
  ((++ticks % 10)) || progress
done >&2 &
trap 'rm -rf "$scratch"' EXIT

fail() {
  grep -v -e '^go: downloading ' -e '^[^ :]*$' "$log" >&2
  exit 1
}

# A main package is stale until it is installed, so those are not counted.
"$go" list -deps -f '{{if and .Stale (ne .Name "main")}}{{.ImportPath}}{{end}}' "$@" >"$scratch/listed" 2>>"$log" || fail
mv "$scratch/listed" "$missing"
[[ -s $missing ]] || exit 0
echo "compiling $what: $(grep -c . "$missing") packages, which Go keeps for the next time" >&2
# Unlike go build, this links nothing. The compiler is a fifth faster if it collects its garbage less often.
GOGC=400 GOMEMLIMIT=1GiB "$go" list -export -v "$@" >/dev/null 2>>"$log" || fail
echo "compiled $what in ${SECONDS}s" >&2
