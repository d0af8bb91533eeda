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

"""Lets MkDocs build pages that are written to be read in the repository, too."""

import logging
import os
import posixpath
import re
from pathlib import Path

from mkdocs.structure.files import File

# In strict mode, a warning of this logger fails the build.
log = logging.getLogger("mkdocs.hooks")

LINK = re.compile(r"\[([^\]]*)\]\(([^)\s]+)\)")
NAME = re.compile(r"<code>([^<\s]+)</code>")
LONGEST_NAME = 40
SCRIPTS = {
    "assets/mermaid.js": "@mermaid-js/tiny/dist/mermaid.tiny.js",
    "assets/iframe-worker.js": "iframe-worker/shim/index.js",
}


def on_config(config):
    """Makes the menu from docs/README.md: a section for each heading, and an entry for each link in its table."""
    config.nav = [{"Overview": "README.md"}]
    index = Path(config.docs_dir, "README.md").read_text(encoding="utf-8")
    for section in index.split("\n## ")[1:]:
        heading, *lines = section.splitlines()
        first_cells = " ".join(line.split("|")[1] for line in lines if line.startswith("|"))
        entries = [{title: source_url(target, config) or target} for title, target in LINK.findall(first_cells)]
        config.nav.append({heading: entries})


def on_files(files, config):
    """Adds the scripts that build.sh has installed, and the style sheet."""
    files.append(File.generated(config, "assets/site.css", abs_src_path=str(Path(__file__).with_name("site.css"))))
    for address, source in SCRIPTS.items():
        files.append(File.generated(config, address, abs_src_path=os.path.join(os.environ["NODE_MODULES"], source)))


def on_page_markdown(markdown, page, config, files):
    """Points links that leave docs/ to the repository."""

    def relink(link):
        title, target = link.groups()
        url = source_url(posixpath.join(posixpath.dirname(page.file.src_uri), target), config)
        return f"[{title}]({url})" if url else link.group()

    return LINK.sub(relink, markdown)


def on_page_content(html, page, config, files):
    """Marks the names of fields, flags and metrics, which site.css keeps on one line. Very long ones may break between their words."""

    def mark(code):
        name = code.group(1)
        if len(name) <= LONGEST_NAME:
            return f'<code class="name">{name}</code>'
        return "<code>" + re.sub(r"([_/.])", r"\1<wbr>", name) + "</code>"

    return NAME.sub(mark, html)


def source_url(target, config):
    """Returns the URL of a target, given relative to docs/, that lies outside docs/. Otherwise returns None."""
    target = posixpath.normpath(target)
    if not target.startswith("../"):
        return None
    if not Path(config.docs_dir, target.partition("#")[0]).exists():
        log.warning("A link leads to %s, which does not exist", target)
    return config.extra["source_url"] + target.removeprefix("../")
