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

# hack/mkdocs/build.sh FOLDER builds the manual's site into FOLDER. It fails on a broken link or anchor, and on a page that is
# not in the menu. The first run installs the pinned tools: MkDocs from conda-forge or else PyPI, and two scripts from npm.
set -euo pipefail
site=${1:?usage: $0 FOLDER}
here=$(cd "$(dirname "$0")" && pwd)
pins=$(cat "$here/requirements.txt" "$here/package-lock.json" | cksum | cut -d' ' -f1)
tools=${LEASE_COORDINATOR_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/lease-coordinator}/tools/mkdocs-$pins

if [[ ! -e $tools/installed ]]; then
  command -v npm >/dev/null || { echo "docs: npm is needed to install the script that draws diagrams" >&2 && exit 1; }
  # A Python environment cannot be moved, so it is made in place, and marked once it is complete.
  rm -rf "$tools" && mkdir -p "$tools"
  if installer=$(command -v micromamba || command -v mamba || command -v conda) &&
    "$installer" create --quiet --yes --prefix "$tools/env" --override-channels --channel conda-forge --file "$here/requirements.txt" >&2; then
    echo "docs: using MkDocs from conda-forge" >&2
  else
    echo "docs: installing MkDocs with pip" >&2
    python3 -m venv --clear "$tools/env"
    "$tools/env/bin/pip" install --quiet --requirement "$here/requirements.txt"
  fi
  cp "$here/package.json" "$here/package-lock.json" "$tools"
  (cd "$tools" && npm ci --engine-strict --loglevel=error --ignore-scripts --no-audit --no-fund)
  touch "$tools/installed"
fi

[[ $site == /* ]] || site=$PWD/$site
NODE_MODULES=$tools/node_modules PYTHONDONTWRITEBYTECODE=1 NO_MKDOCS_2_WARNING=1 \
  "$tools/env/bin/mkdocs" build --config-file "$here/mkdocs.yml" --site-dir "$site"
