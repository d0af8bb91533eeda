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
	"strings"
	"testing"
)

func TestTranscript(t *testing.T) {
	page := Page{"page.md", "```sh\none\n```\n```\n1\n```\n```yaml\na: b\n```\n```sh\ntwo\n```\n```\n2\n```\n"}
	commands, shown := page.Transcript()
	if !strings.HasSuffix(commands.Text, " EXIT\none\ntwo\n") || shown != "1\n2\n" {
		t.Errorf("got the commands %q and the output %q", commands.Text, shown)
	}
}

func TestInOrder(t *testing.T) {
	const shown = "...\nholder  cp-1\nholder  cp-2\n"
	for printed, agrees := range map[string]bool{
		"holder cp-1\nholder    cp-2\n":               true,
		"other\n0:07 holder cp-1\nother\nholder cp-2": true,
		"holder cp-2\nholder cp-1\n":                  false,
		"holder cp-1\nholder cp-1\n":                  false,
		"holder cp-1\nholder cp-22\n":                 false,
		"holder cp-1\nplaceholder cp-2\n":             false,
	} {
		if err := InOrder(shown, printed); (err == nil) != agrees {
			t.Errorf("%q: got %v, want agreement: %t", printed, err, agrees)
		}
	}
}
