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
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/lease-coordinator/coordinator/internal/inspect/doctor"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
)

// answer is what a program can rely on in the result of a command: values by their paths, such as "[near].ranking[0].name".
type answer map[string]string

// Paths that are no part of a JSON document.
const (
	exitCode = "exit code"
	// worstOf is followed by an object. A cluster has many leases, so one lease's warning would hide another's from the exit code.
	worstOf = "exit code for "
	// requestsFor is followed by a resource.
	requestsFor = "requests for "
)

// prose names the fields whose wording may change. Only their presence is compared.
var prose = []string{"sentence", "assumed", "why", "warnings", "waiting", "endMessage", "adopt", "whyNotAdopt", "apiServerFirst"}

// readJSON reads any number of JSON documents.
func readJSON(output []byte) (answer, error) {
	var documents []json.RawMessage
	for decoder := json.NewDecoder(bytes.NewReader(output)); decoder.More(); {
		var document json.RawMessage
		if err := decoder.Decode(&document); err != nil {
			return nil, err
		}
		documents = append(documents, document)
	}
	a := answer{}
	for _, document := range documents {
		a.add(leaseOf(document), "", document)
	}
	return a, nil
}

// leaseOf returns "[NAME]" for an object that is about a lease, and "" for any other value.
func leaseOf(value json.RawMessage) string {
	var about struct {
		Lease, Namespace, Name string
		// adopt names a LeasePolicy after its lease.
		Metadata struct{ Name string }
	}
	if json.Unmarshal(value, &about) != nil {
		return ""
	}
	if _, name, found := strings.Cut(about.Lease, "/"); found {
		return "[" + name + "]"
	}
	if about.Metadata.Name != "" {
		return "[" + about.Metadata.Name + "]"
	}
	if about.Namespace != "" {
		return "[" + about.Name + "]"
	}
	return ""
}

func (a answer) add(path, field string, value json.RawMessage) {
	var object map[string]json.RawMessage
	var array []json.RawMessage
	isProse := slices.Contains(prose, field) || field == "reason" && strings.Contains(path, ".ranking[")
	switch text := string(value); {
	case text == "null":
		a[path] = text
	case json.Unmarshal(value, &object) == nil:
		if len(object) == 0 && path != "" {
			a[path] = "{}"
		}
		for name, member := range object {
			a.add(path+"."+name, name, member)
		}
	case json.Unmarshal(value, &array) == nil:
		// Counting for each lease keeps a change in one lease from shifting the others.
		counts := map[string]int{}
		for _, element := range array {
			lease := leaseOf(element)
			a.add(fmt.Sprintf("%s%s[%d]", path, lease, counts[lease]), field, element)
			counts[lease]++
		}
		if len(array) == 0 && !isProse {
			a[path] = "[]"
		}
	case isProse && text == `""`:
	case isProse:
		a[path] = "present"
	default:
		a[path] = strings.Trim(text, `"`)
	}
}

// readHeadings reads the heading of each table. Empty lines separate tables.
func readHeadings(output []byte) (answer, error) {
	a := answer{}
	for i, table := range strings.Split(string(output), "\n\n") {
		heading, _, _ := strings.Cut(table, "\n")
		for j, column := range strings.Fields(heading) {
			a[fmt.Sprintf("table %d column %d", i+1, j+1)] = column
		}
	}
	return a, nil
}

// readFindings reads doctor's JSON.
func readFindings(output []byte) (answer, error) {
	var report doctor.Report
	if err := json.Unmarshal(output, &report); err != nil {
		return nil, err
	}
	a := answer{}
	byObject := map[string]map[checks.Severity]int{}
	for _, f := range report.Findings {
		// A passed check gives way to any finding. The test stops the API server's clock, so this machine's may be ahead.
		if f.Severity == checks.OK || f.Outcome == "clock-local" {
			continue
		}
		object := f.Object[strings.LastIndexByte(f.Object, '/')+1:]
		a[fmt.Sprintf("[%s] %s/%s", object, f.Check, f.Outcome)] = string(f.Severity)
		if byObject[object] == nil {
			byObject[object] = map[checks.Severity]int{}
		}
		byObject[object][f.Severity]++
	}
	for object, summary := range byObject {
		if code := (&doctor.Report{Summary: summary}).ExitCode(); code != 0 {
			a[worstOf+"["+object+"]"] = fmt.Sprint(code)
		}
	}
	return a, nil
}

// differences returns a line for each value that has changed, vanished or appeared. One that appears may be a false alarm.
func differences(released, today answer) (lines []string) {
	value := func(a answer, path string) string {
		if text, found := a[path]; found {
			return text
		}
		if strings.HasPrefix(path, worstOf) || strings.HasPrefix(path, requestsFor) {
			return "0"
		}
		return "absent"
	}
	paths := maps.Clone(released)
	maps.Copy(paths, today)
	for _, path := range slices.Sorted(maps.Keys(paths)) {
		switch was, is := value(released, path), value(today, path); {
		case was == is:
		case !strings.HasPrefix(path, requestsFor):
			lines = append(lines, fmt.Sprintf("%s: %s -> %s", path, was, is))
		case released[exitCode] != today[exitCode]:
			// One of the commands has stopped early.
		case cmp.Or(len(was)-len(is), cmp.Compare(was, is)) < 0:
			lines = append(lines, fmt.Sprintf("more %s: %s -> %s", path, was, is))
		default:
			lines = append(lines, fmt.Sprintf("fewer %s: %s -> %s", path, was, is))
		}
	}
	return lines
}

func TestWhatCountsAsADifference(t *testing.T) {
	finding := func(object, outcome, severity string) string {
		return fmt.Sprintf(`{"check":"c","outcome":%q,"severity":%q,"object":"Lease ns/%s"}`, outcome, severity, object)
	}
	report := func(findings ...string) string { return `{"findings":[` + strings.Join(findings, ",") + `]}` }
	for name, test := range map[string]struct {
		read            func([]byte) (answer, error)
		released, today string
		want            []string
	}{
		"an added field":        {readJSON, `{"a":1}`, `{"a":1,"noCoordinator":true}`, []string{".noCoordinator: absent -> true"}},
		"an added empty object": {readJSON, `{}`, `{"plain":{}}`, []string{".plain: absent -> {}"}},
		"a lost empty array":    {readJSON, `{"a":[]}`, `{}`, []string{".a: [] -> absent"}},
		"an added policy":       {readJSON, `[{"metadata":{"name":"l"}}]`, `[{"metadata":{"name":"k"}},{"metadata":{"name":"l"}}]`, []string{"[k][0].metadata.name: absent -> k"}},
		"a removed field":       {readJSON, `{"a":1}`, `{}`, []string{".a: 1 -> absent"}},
		"another decision":      {readJSON, `{"lease":"ns/l","action":"None"}`, `{"lease":"ns/l","action":"Prefer"}`, []string{"[l].action: None -> Prefer"}},
		"another wording":       {readJSON, `{"sentence":"a","ranking":[{"reason":"a"}]}`, `{"sentence":"b","ranking":[{"reason":"b"}]}`, nil},
		"an added warning":      {readJSON, `{"warnings":[]}`, `{"warnings":["a"]}`, []string{".warnings[0]: absent -> present"}},
		"a lost warning":        {readJSON, `{"warnings":["a"]}`, `{"warnings":[]}`, []string{".warnings[0]: present -> absent"}},
		"an added candidate":    {readJSON, `{"ranking":["a"]}`, `{"ranking":["a","b"]}`, []string{".ranking[1]: absent -> b"}},
		"an added change":       {readJSON, `{"changes":[{"lease":"ns/l"}]}`, `{"changes":[{"lease":"ns/k"},{"lease":"ns/l"}]}`, []string{".changes[k][0].lease: absent -> ns/k"}},
		"a last column":         {readHeadings, "A B\n1 2\n", "A B C\n1 2 3\n", []string{"table 1 column 3: absent -> C"}},
		"an inserted column":    {readHeadings, "A B\n", "A C B\n", []string{"table 1 column 2: B -> C", "table 1 column 3: absent -> B"}},
		"an added note":         {readFindings, report(), report(finding("l", "o", "note")), []string{"[l] c/o: absent -> note"}},
		"a first warning":       {readFindings, report(finding("k", "o", "error")), report(finding("k", "o", "error"), finding("l", "o", "warning")), []string{"[l] c/o: absent -> warning", "exit code for [l]: 0 -> 3"}},
		"a second warning":      {readFindings, report(finding("l", "o", "warning")), report(finding("l", "o", "warning"), finding("l", "p", "warning")), []string{"[l] c/p: absent -> warning"}},
		"a gentler finding":     {readFindings, report(finding("l", "o", "error")), report(finding("l", "p", "warning")), []string{"[l] c/o: error -> absent", "[l] c/p: absent -> warning", "exit code for [l]: 4 -> 3"}},
		"a note that is lost":   {readFindings, report(finding("l", "o", "note")), report(), []string{"[l] c/o: note -> absent"}},
	} {
		t.Run(name, func(t *testing.T) {
			read := func(output string) answer {
				a, err := test.read([]byte(output))
				if err != nil {
					t.Fatal(err)
				}
				return a
			}
			if got := differences(read(test.released), read(test.today)); !slices.Equal(got, test.want) {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}

func TestNumbersOfRequestsDiffer(t *testing.T) {
	released := answer{exitCode: "0", requestsFor + "pods": "9", requestsFor + "nodes": "1"}
	want := []string{"fewer requests for nodes: 1 -> 0", "more requests for pods: 9 -> 10"}
	if got := differences(released, answer{exitCode: "0", requestsFor + "pods": "10"}); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if got := differences(released, answer{exitCode: "1"}); !slices.Equal(got, []string{"exit code: 0 -> 1"}) {
		t.Errorf("got %q, want only the exit code", got)
	}
}
