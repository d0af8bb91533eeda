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

package cel

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/util/validation/field"
)

func TestGrowthIsRefused(t *testing.T) {
	for expression, isRefused := range map[string]bool{
		"'a'" + strings.Repeat(".replace('a', 'aaaaaaaaaa')", 10):                        true,
		"['a']" + strings.Repeat(".map(s, s.replace('', s))", 3) + "[0]":                 true,
		"size([1]" + strings.Repeat(".map(a, {a: a})", 30) + ")":                         true,
		"[['a']]" + strings.Repeat(".map(a, a + a)", 30) + "[0].join()":                  true,
		"size(optional.of([1])" + strings.Repeat(".optMap(a, [a, a])", 12) + ".value())": true,

		"candidate.name" + strings.Repeat(".replace('.', '-')", 20):                                       false,
		"candidate.name" + strings.Repeat(".replace('z', candidate.zone)", 3):                             false,
		"candidate.name.replace('-', '--').replace('a', lease.name)":                                      false,
		"size(candidate.labels" + strings.Repeat(".filter(k, k != 'a' && k != 'b' && k != 'c')", 9) + ")": false,
		"size(candidate.labels.map(k, k + '=' + candidate.labels[k]).map(k, k + k))":                      false,
	} {
		_, err := Compile(Definition{Name: "example.com/X", Prefer: []string{expression}}, field.NewPath("x"))
		if (err != nil) != isRefused || err != nil && !strings.Contains(err.Error(), errGrowth.Error()) {
			t.Errorf("%s: %v, want a refusal: %t", expression, err, isRefused)
		}
	}
}

func TestReplaceAndJoinAreBounded(t *testing.T) {
	env, err := newEnvironment()
	if err != nil {
		t.Fatal(err)
	}
	for expression, want := range map[string]string{
		"'a.b.c'.replace('.', '--')":    "a--b--c",
		"'a.b.c'.replace('.', '-', 1)":  "a-b.c",
		"'a.b.c'.replace('.', '-', -1)": "a-b-c",
		"['a', 'b'].join('--')":         "a--b",
		"'" + strings.Repeat("a", 1000) + "'.split('').join('" + strings.Repeat("b", 1000) + "')": "join would return more than 512 KiB",
		"'éa'.replace('', '-')": "-é-a-",
		"['" + strings.Repeat("a", 2000) + "'].map(s, s.replace('', s))[0]": "replace would return more than 512 KiB",
	} {
		checked, issues := env.Compile(expression)
		program, err := env.Program(checked)
		if issues.Err() != nil || err != nil {
			t.Fatal(issues.Err(), err)
		}
		if got, _, err := program.Eval(map[string]any{}); fmt.Sprint(got) != want {
			t.Errorf("%.40s: %.40v, %v; want %s", expression, got, err, want)
		}
	}
}
