// Copyright The lease-coordinator Authors.
//
// Licensed under the Apache License, Version 2.0 (the "License");
// you may not use this file except in compliance with the License.
// You may obtain a copy of the License at
//
//	http://www.apache.org/licenses/LICENSE-2.0
//
// Unless required by applicable law or agreed to in writing, software
// distributed under the License is distributed on an "AS IS" BASIS,
// WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
// See the License for the specific language governing permissions and
// limitations under the License.

package console

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// groupAnnotation has the title of the flags that a flag belongs to.
const groupAnnotation = "lease-coordinator.dev/group"

// Group puts the flags that add adds under a title of their own in the help.
func Group(fs *pflag.FlagSet, title string, add func()) {
	before := map[string]bool{}
	fs.VisitAll(func(f *pflag.Flag) { before[f.Name] = true })
	add()
	fs.VisitAll(func(f *pflag.Flag) {
		if !before[f.Name] {
			f.Annotations = map[string][]string{groupAnnotation: {title}}
		}
	})
}

// groupFlags replaces the lists of flags in the usage of a command and its subcommands. It takes no template: see hack/build.sh.
func groupFlags(root *cobra.Command) {
	usage := root.UsageFunc()
	root.SetUsageFunc(func(c *cobra.Command) error {
		var plain strings.Builder
		out := c.OutOrStderr()
		c.SetOut(&plain)
		err := usage(c)
		c.SetOut(out)
		text := plain.String()
		for _, fs := range []*pflag.FlagSet{c.LocalFlags(), c.InheritedFlags()} {
			if fs.HasAvailableFlags() {
				text = strings.Replace(text, strings.TrimRight(fs.FlagUsages(), " \n"), describe(fs), 1)
			}
		}
		c.Print(text)
		return err
	})
}

// fitHelp makes the help of a command and its subcommands fit into a terminal.
func fitHelp(command *cobra.Command) {
	command.Long = wrapped(command.Long)
	for _, c := range command.Commands() {
		fitHelp(c)
	}
}

// describe lists flags by their groups, each with what it says on lines of its own, as kubectl does.
func describe(fs *pflag.FlagSet) string {
	const indent = "        "
	var titles []string
	groups := map[string]string{}
	fs.VisitAll(func(f *pflag.Flag) {
		if f.Hidden {
			return
		}
		title := strings.Join(f.Annotations[groupAnnotation], "")
		if !slices.Contains(titles, title) {
			titles = append(titles, title)
		}
		name := "    --" + f.Name
		if f.Shorthand != "" {
			name = "-" + f.Shorthand + ", --" + f.Name
		}
		kind, usage := pflag.UnquoteUsage(f)
		if kind != "" {
			name += " " + kind
		}
		if !slices.Contains([]string{"", "0", "0s", "false", "[]"}, f.DefValue) && !strings.Contains(usage, "Default") {
			usage = strings.TrimSuffix(usage, ".") + fmt.Sprintf(". Default: %s.", strings.Trim(f.DefValue, "[]"))
		}
		groups[title] += "  " + name + "\n" + indent + strings.ReplaceAll(refill(usage, Width-len(indent)), "\n", "\n"+indent) + "\n"
	})
	var text strings.Builder
	for _, title := range titles {
		if title != "" {
			fmt.Fprintf(&text, "\n%s\n", title)
		}
		text.WriteString(groups[title])
	}
	return strings.TrimSuffix(text.String(), "\n")
}

// wrapped breaks the lines of each paragraph anew, except for those with indented lines.
func wrapped(text string) string {
	paragraphs := strings.Split(text, "\n\n")
	for i, paragraph := range paragraphs {
		if !strings.HasPrefix(paragraph, " ") && !strings.Contains(paragraph, "\n ") {
			paragraphs[i] = refill(paragraph, Width)
		}
	}
	return strings.Join(paragraphs, "\n\n")
}

// refill breaks a text into lines anew, wherever it had them.
func refill(text string, width int) string {
	return strings.Join(Wrap(strings.Join(strings.Fields(text), " "), width), "\n")
}
