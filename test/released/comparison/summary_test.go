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

package comparison

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// difference is one value that two plugins disagree about.
type difference struct {
	// where is a cluster or a story, and change a line from differences.
	where, question, change string
}

func (d difference) String() string { return fmt.Sprintf("%s %s: %s", d.where, d.question, d.change) }

var (
	subscript   = regexp.MustCompile(`\[[^]]*\] ?`)
	jsonField   = regexp.MustCompile(`^\.\w+`)
	policyField = regexp.MustCompile(`^(` + storedPolicy + ` \S+): (absent)?.*?(absent)?$`)
)

// kind returns the change without the objects that it is about. Of the output's JSON, it keeps only the outermost field.
func (d difference) kind() string {
	change := subscript.ReplaceAllString(d.change, "")
	if field := jsonField.FindString(change); field != "" {
		return "output " + field
	}
	if match := policyField.FindStringSubmatch(change); match != nil {
		return fmt.Sprintf("%s: %s -> %s", match[1], cmp.Or(match[2], "a value"), cmp.Or(match[3], "a value"))
	}
	if what, _, _ := strings.Cut(change, ":"); strings.Contains(what, requestsFor) {
		return what
	}
	return strings.Replace(change, " :", ":", 1)
}

// summary returns a paragraph for each kind of difference: its count, the questions that show it, and the first example.
func summary(all []difference) string {
	byKind := map[string][]difference{}
	for _, d := range all {
		kind := d.kind()
		if strings.HasPrefix(d.question, diverged) && strings.HasPrefix(kind, "output ") {
			// Other policies change nearly every field.
			kind = "output, with other policies"
		}
		byKind[kind] = append(byKind[kind], d)
	}
	var text strings.Builder
	for _, kind := range slices.Sorted(maps.Keys(byKind)) {
		questions := map[string]bool{}
		for _, d := range byKind[kind] {
			questions[d.question] = true
		}
		fmt.Fprintf(&text, "%5d  %s\n       in %s\n       as %s\n", len(byKind[kind]), kind, strings.Join(slices.Sorted(maps.Keys(questions)), ", "), byKind[kind][0])
	}
	return text.String()
}

func TestKindsOfDifference(t *testing.T) {
	for change, want := range map[string]string{
		"[l].ranking[0].name: widget-0 -> absent":      "output .ranking",
		"policy [ns/l].pods.container: beta -> absent": "policy .pods.container: a value -> absent",
		"[l] c/o: absent -> note":                      "c/o: absent -> note",
		"names [l]: present -> absent":                 "names: present -> absent",
		"exit code: 0 -> 3":                            "exit code: 0 -> 3",
		"more requests for pods: 9 -> 10":              "more requests for pods",
	} {
		if got := (difference{change: change}).kind(); got != want {
			t.Errorf("%q is of the kind %q, want %q", change, got, want)
		}
	}
}
