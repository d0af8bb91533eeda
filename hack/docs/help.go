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

package main

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
)

// help is what a command prints for --help.
type help struct {
	description string
	// usage, aliases and examples are without their indentation.
	usage, aliases, examples string
	subcommands              []subcommand
	flags                    []flagGroup
	// sharesFlags says that the command also takes flags that only the command options lists.
	sharesFlags bool
}

type subcommand struct{ name, summary string }

type flagGroup struct {
	title string
	flags []flag
}

type flag struct {
	// name is the long one, and syntax is as in "-o, --output string".
	name, syntax, meaning string
}

var (
	flagLine       = regexp.MustCompile(`^(?:  -\w, |      )(--[\w-]+)(?: \S+)?$`)
	subcommandLine = regexp.MustCompile(`^  ([a-z][a-z-]*) +(\S.*)$`)
)

// parseHelp reads the output of --help.
func parseHelp(text string) (help, error) {
	description, rest, found := strings.Cut(text, "\n\nUsage:\n")
	if !found {
		return help{}, errors.New("the help has no usage")
	}
	h, err := parseSections("Usage:\n" + rest)
	h.description = description
	return h, err
}

// parseSections reads indented lines under titles. A line that it does not understand is an error, so that the page lacks none.
func parseSections(text string) (help, error) {
	const meaningIndent = "        "
	var h help
	var title string
	var last *flag
	for line := range strings.SplitSeq(text, "\n") {
		indented := strings.HasPrefix(line, "  ")
		switch {
		case !indented && strings.HasSuffix(line, ":"):
			title, last = strings.TrimSuffix(line, ":"), nil
		case title == "Usage" && indented:
			h.usage += line[2:] + "\n"
		case title == "Aliases" && indented:
			h.aliases = line[2:]
		case title == "Examples" && (indented || line == ""):
			h.examples += strings.TrimPrefix(line, "  ") + "\n"
		case line == "", strings.HasPrefix(line, `Use "`):
		case strings.HasPrefix(line, "Run `"):
			h.sharesFlags = true
		case h.sharesFlags && !indented:
			// The rest of that sentence.
		case flagLine.MatchString(line):
			if len(h.flags) == 0 || h.flags[len(h.flags)-1].title != title {
				h.flags = append(h.flags, flagGroup{title: title})
			}
			group := &h.flags[len(h.flags)-1]
			group.flags = append(group.flags, flag{name: flagLine.FindStringSubmatch(line)[1], syntax: strings.TrimSpace(line)})
			last = &group.flags[len(group.flags)-1]
		case last != nil && strings.HasPrefix(line, meaningIndent):
			last.meaning = strings.TrimSpace(last.meaning + " " + strings.TrimSpace(line))
		case subcommandLine.MatchString(line):
			match := subcommandLine.FindStringSubmatch(line)
			h.subcommands = append(h.subcommands, subcommand{match[1], match[2]})
		default:
			return help{}, fmt.Errorf("%q under %q is neither a flag nor a command", line, title)
		}
	}
	return h, nil
}
