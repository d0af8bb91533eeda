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

package console

import (
	"strings"
	"testing"
)

func TestAliases(t *testing.T) {
	long := "a: &a " + strings.Repeat("x", 10_000)
	for name, test := range map[string]struct{ text, refusal string }{
		"a few":          {long + "\nb: [*a, *a, *a]", ""},
		"in a text":      {"a: ls * && pwd", ""},
		"of a long text": {long + "\nb: [" + strings.Repeat("*a,", 1000) + "]", "aliases make"},
		"nested":         {long + "\nb: &b [*a,*a,*a,*a,*a]\nc: [*b,*b,*b,*b,*b]", "aliases make"},
		"of itself":      {"a: &a [*a]", "contains itself"},
	} {
		_, err := YAMLToJSON([]byte(test.text))
		if (err == nil) != (test.refusal == "") || err != nil && !strings.Contains(err.Error(), test.refusal) {
			t.Errorf("%s: %v, want %q", name, err, test.refusal)
		}
	}
}
