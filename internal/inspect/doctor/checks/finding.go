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

package checks

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/lease-coordinator/coordinator/internal/shell"
)

// Severity says how much a finding matters.
type Severity string

// Severities, the least first.
const (
	// OK: the check found nothing worth mentioning.
	OK Severity = "ok"
	// Note: probably intended, and worth knowing.
	Note Severity = "note"
	// Unchecked: the check could not be made, usually because a right is missing.
	Unchecked Severity = "unchecked"
	// Warning: it works, until something else happens.
	Warning Severity = "warning"
	// Error: something does not work.
	Error Severity = "error"
)

// Severities lists all severities, the worst first.
func Severities() []Severity { return []Severity{Error, Warning, Unchecked, Note, OK} }

// Finding is one row of the table: the wire form. Programs read it, so a removal needs an upgrade step.
type Finding struct {
	// Check is the check's ID.
	Check string `json:"check"`
	// Outcome is the outcome's ID; "" for OK and Unchecked.
	Outcome  string   `json:"outcome"`
	Severity Severity `json:"severity"`
	// Object is what it is about, as "Kind namespace/name"; "" for the cluster.
	Object string `json:"object"`
	// Found says what was found, Impact what it means for the cluster, and Remedy what to do about it; "" if there is nothing to say.
	Found  string `json:"found"`
	Impact string `json:"impact"`
	Remedy string `json:"remedy"`
}

// Outcome is a problem or a note that a check can find.
type Outcome struct {
	// ID is unique among all outcomes.
	ID       string
	Severity Severity
	// When describes the outcome's condition, for the documentation.
	When string
	// Impact and Remedy are a Finding's, with placeholders for what was found.
	Impact, Remedy string
}

// manual is where remedies link to, since their reader may have no checkout.
const manual = "https://github.com/lease-coordinator/coordinator/blob/main/docs/"

// placeholder matches the words in Outcome.Impact and Outcome.Remedy that are replaced by what was found. Part of a longer word, as in
// POD_NAME, is none.
var placeholder = regexp.MustCompile(`\b(NAMESPACE|NAMES|NAME|RESOURCE|SUBJECT|VERSION)\b`)

// values are what placeholders stand for.
type values map[string]string

// fill replaces the placeholders of a text. Between backquotes, which enclose commands, a value stays one argument.
func (v values) fill(text string) string {
	parts := strings.Split(text, "`")
	for i, part := range parts {
		if i%2 == 0 {
			parts[i] = v.replace(part)
			continue
		}
		var words []string
		for word := range strings.SplitSeq(part, " ") {
			words = append(words, v.arguments(word)...)
		}
		parts[i] = strings.Join(words, " ")
	}
	return strings.Join(parts, "`")
}

// arguments returns what a word of a command becomes. NAMES stands for several arguments.
func (v values) arguments(word string) (quoted []string) {
	filled := []string{v.replace(word)}
	if filled[0] == word {
		return filled
	}
	if word == "NAMES" {
		filled = strings.Fields(filled[0])
	}
	// A LeaseCandidate may be called --all.
	if slices.ContainsFunc(filled, func(argument string) bool { return strings.HasPrefix(argument, "-") }) {
		quoted = []string{"--"}
	}
	for _, argument := range filled {
		quoted = append(quoted, shell.Quote(argument))
	}
	return quoted
}

func (v values) replace(text string) string {
	return placeholder.ReplaceAllStringFunc(text, func(word string) string {
		if value, set := v[word]; set {
			return value
		}
		return word
	})
}

// object is what a finding is about.
type object struct{ kind, namespace, name string }

// cluster is the object of findings that are about no single object.
var cluster = object{}

func (o object) String() string {
	switch {
	case o.kind == "":
		return ""
	case o.namespace == "":
		return o.kind + " " + o.name
	}
	return o.kind + " " + o.namespace + "/" + o.name
}

// findings collects the findings of one check.
type findings struct {
	check string
	list  []Finding
	// omits, if set, reports whether a finding about an object is to be left out.
	omits func(object, Finding) bool
}

func (f *findings) record(about object, finding Finding) {
	finding.Check, finding.Object = f.check, about.String()
	if f.omits == nil || !f.omits(about, finding) {
		f.list = append(f.list, finding)
	}
}

// add adds a finding. NAMESPACE and NAME in the outcome's texts are the object's unless more says otherwise.
func (f *findings) add(outcome *Outcome, about object, found string, more ...values) {
	v := values{}
	if about != cluster {
		v["NAMESPACE"], v["NAME"] = about.namespace, about.name
	}
	for _, m := range more {
		maps.Copy(v, m)
	}
	impact, remedy := v.fill(outcome.Impact), v.fill(outcome.Remedy)
	f.record(about, Finding{
		Outcome: outcome.ID, Severity: outcome.Severity,
		Found: found, Impact: impact, Remedy: remedy,
	})
}

// unchecked adds that something could not be checked, and why.
func (f *findings) unchecked(about object, why string) {
	f.record(about, Finding{Severity: Unchecked, Found: "not checked: " + why})
}

// fine adds that something is as it should be.
func (f *findings) fine(found string) {
	f.record(cluster, Finding{Severity: OK, Found: found})
}
