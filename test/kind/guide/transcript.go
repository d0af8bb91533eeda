// Copyright The lease-coordinator Authors.
//
// Licensed under the Apache License, Version 2.0 (the "License");
// you may not use this file except in compliance with the License.
// You may obtain a copy of the License at
//
//     http://www.apache.org/licenses/LICENSE-2.0
//
// Unless required by applicable law or agreed to in writing, software
// distributed under the License is distributed on an "AS IS" BASIS,
// WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
// See the License for the specific language governing permissions and
// limitations under the License.

package guide

import (
	"fmt"
	"slices"
	"strings"
)

// Transcript returns all shell commands of the page as one script, for a page whose reader stays in one terminal, and all the output
// that the page shows. The script ends its background jobs when it exits.
func (p Page) Transcript() (commands Script, shown string) {
	commands = Script{"trap 'kill $(jobs -p) 2>/dev/null || :' EXIT\n", p.path}
	for text := p.text; ; {
		language, block, rest, found := cutBlock(text)
		switch {
		case !found:
			return commands, shown
		case language == "sh":
			commands.Text += block
		case language == "":
			shown += block
		}
		text = rest
	}
}

// InOrder returns an error unless each shown line ends a printed line, in the same order. Only spacing may differ. A page marks the
// lines that it leaves out with "...".
func InOrder(shown, printed string) error {
	spaced := func(line string) string { return " " + strings.Join(strings.Fields(line), " ") }
	rest := strings.Split(printed, "\n")
	for line := range strings.Lines(shown) {
		if strings.TrimSpace(line) == "..." {
			continue
		}
		i := slices.IndexFunc(rest, func(got string) bool { return strings.HasSuffix(spaced(got), spaced(line)) })
		if i < 0 {
			return fmt.Errorf("%q was not printed, or too early", strings.TrimSpace(line))
		}
		rest = rest[i+1:]
	}
	return nil
}
