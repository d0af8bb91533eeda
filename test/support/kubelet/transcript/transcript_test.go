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

package transcript

import (
	"strings"
	"testing"
)

func TestFollows(t *testing.T) {
	of := func(reports string, exits ...string) *Transcript {
		made := &Transcript{exits: exits}
		for report := range strings.FieldsSeq(reports) {
			made.Lines = append(made.Lines, Line{Report: report})
		}
		return made
	}
	model := of("a b c d", "x")
	for name, tc := range map[string]struct {
		kubelet *Transcript
		want    string
	}{
		"the same reports follow":      {of("a b c d", "x"), ""},
		"a report may be skipped":      {of("a d", "x"), ""},
		"another report is a fault":    {of("a e d", "x"), `the model does not report "e" at that point`},
		"another order is a fault":     {of("a c b d", "x"), `the model does not report "b" at that point`},
		"the last must not be skipped": {of("a b c", "x"), `only the model ends with "d"`},
		"an exit must not be left out": {of("a d"), "only the model reports x"},
	} {
		t.Run(name, func(t *testing.T) {
			got := ""
			if err := tc.kubelet.Follows(model); err != nil {
				got = err.Error()
			}
			if got != tc.want {
				t.Errorf("got %q, want %q", got, tc.want)
			}
		})
	}
}
