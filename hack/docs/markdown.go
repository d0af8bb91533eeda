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
	"regexp"
	"strings"
)

var markup = strings.NewReplacer(
	`\`, `\\`, "*", `\*`, "_", `\_`, "[", `\[`, "]", `\]`, "|", `\|`, "&", "&amp;", "<", "&lt;", ">", "&gt;", "~", "&#126;",
)

// prose returns text that was written for a terminal or a comment as one line of Markdown that shows the same, also in a table.
// What is between backquotes stays code, and flags become code, so that no renderer makes a dash of their hyphens.
func prose(text string) string {
	parts := strings.Split(strings.Join(strings.Fields(text), " "), "`")
	var b strings.Builder
	for i, part := range parts {
		switch {
		case i%2 == 0:
			b.WriteString(flagName.ReplaceAllString(markup.Replace(part), "$1`$2`"))
		case i == len(parts)-1:
			b.WriteString("\\`" + markup.Replace(part))
		default:
			b.WriteString(code(part))
		}
	}
	return b.String()
}

var flagName = regexp.MustCompile(`(^|[ (])(--[a-z]+(?:-[a-z]+)*(?:=[a-z0-9]+(?:-[a-z]+)*)?)`)

// code returns text as code that does not end a cell of a table. Renderers disagree about an escaped bar between backquotes.
func code(text string) string {
	if strings.Contains(text, "|") {
		return "<code>" + markup.Replace(text) + "</code>"
	}
	return "`" + text + "`"
}

// wrap breaks a paragraph into lines, as those of the other documents.
func wrap(text string) string {
	const width = 125
	var b strings.Builder
	length := 0
	for i, word := range strings.Fields(text) {
		switch {
		case i == 0:
		case length+1+len(word) > width:
			b.WriteByte('\n')
			length = 0
		default:
			b.WriteByte(' ')
			length++
		}
		b.WriteString(word)
		length += len(word)
	}
	return b.String()
}
