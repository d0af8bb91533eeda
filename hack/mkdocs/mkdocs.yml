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

# The site of the manual. `make docs` builds it with build.sh; the menu comes from the tables of docs/README.md.
site_name: lease-coordinator
docs_dir: ../../docs
site_dir: ../../bin/docs
strict: true
hooks: [hooks.py]
validation:
  nav: {omitted_files: warn}
  links: {anchors: warn, absolute_links: warn, unrecognized_links: warn}

theme:
  name: material
  font: false
  features: [content.code.copy, navigation.footer, navigation.sections, search.highlight, toc.integrate]
  palette:
  - media: "(prefers-color-scheme: light)"
    scheme: default
  - media: "(prefers-color-scheme: dark)"
    scheme: slate

# The site loads nothing from the network, and works from file://.
plugins: [search, offline]
extra_css: [assets/site.css]
extra_javascript: [assets/mermaid.js]
extra:
  polyfills: [assets/iframe-worker.js]
  source_url: https://github.com/lease-coordinator/coordinator/blob/main/

markdown_extensions:
- tables
- pymdownx.highlight
- pymdownx.superfences:
    custom_fences:
    - {name: mermaid, class: mermaid, format: !!python/name:pymdownx.superfences.fence_code_format }
- toc:
    permalink: true
    # GitHub's anchors, so that a link works in both places.
    slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
