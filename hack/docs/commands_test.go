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
	"reflect"
	"testing"
)

func TestProseStaysText(t *testing.T) {
	for text, want := range map[string]string{
		"{A | B}\n<name> & more":   `{A \| B} &lt;name&gt; &amp; more`,
		"'*' and [a-z](x), a_b":    `'\*' and \[a-z\](x), a\_b`,
		"Pass --dry-run, or `<x>`": "Pass `--dry-run`, or `<x>`",
		"`a|<b>`":                  `<code>a\|&lt;b&gt;</code>`,
		"one ` <alone>":            "one \\` &lt;alone&gt;",
	} {
		if got := prose(text); got != want {
			t.Errorf("prose(%q) = %q, want %q", text, got, want)
		}
	}
}

func TestParseHelp(t *testing.T) {
	const text = `Do it.

Usage:
  p do {A | B} [flags]

Examples:
  p do a

Available Commands:
  again       Do it again

Flags:
  -y, --yes
        Do not ask, as with
        --force
Timing:
      --for duration
        How long.
`
	want := help{
		description: "Do it.", usage: "p do {A | B} [flags]\n", examples: "p do a\n\n",
		subcommands: []subcommand{{"again", "Do it again"}},
		flags: []flagGroup{
			{"Flags", []flag{{"--yes", "-y, --yes", "Do not ask, as with --force"}}},
			{"Timing", []flag{{"--for", "--for duration", "How long."}}},
		},
	}
	if got, err := parseHelp(text); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, %v, want %+v", got, err, want)
	}
	for _, unknown := range []string{"Do it.\n", text + "Something new\n"} {
		if _, err := parseHelp(unknown); err == nil {
			t.Errorf("no error for %q", unknown)
		}
	}
}
