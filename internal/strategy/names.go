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

package strategy

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// Warning describes an annotation or a label whose name or value is invalid.
type Warning struct {
	// Message is the text for people.
	Message string
	// UnknownName is set if the name resembles no known one. It need not be a mistake: a later release may have written it.
	UnknownName bool
}

// Messages returns the message of each warning.
func Messages(warnings []Warning) []string {
	var messages []string
	for _, warning := range warnings {
		messages = append(messages, warning.Message)
	}
	return messages
}

// LeaseNameWarnings returns, for people, the annotations and labels under this project's prefix that mean nothing on a
// Lease.
func LeaseNameWarnings(annotations, labels map[string]string) []Warning {
	return nameWarnings(annotations, labels, v1alpha1.LeaseAnnotations(), v1alpha1.CandidateAnnotations(), "LeaseCandidate")
}

// candidateNameWarnings is LeaseNameWarnings for a LeaseCandidate of either kind.
func candidateNameWarnings(annotations, labels map[string]string) []Warning {
	return nameWarnings(annotations, labels, v1alpha1.CandidateAnnotations(), v1alpha1.LeaseAnnotations(), "Lease")
}

// longestTypo is by how many letters a misspelt name may differ from the one that was meant.
const longestTypo = 2

// nameWarnings knows the names that count here, and those that count on objects of the other kind.
func nameWarnings(annotations, labels map[string]string, here, there []string, otherKind string) []Warning {
	var warnings []Warning
	warn := func(what, name string) {
		known := nearest(name, slices.Concat(here, there))
		if isTypo := distance(name, known) <= longestTypo || strings.HasPrefix(known, name); !isTypo {
			text := what + " " + name + " is unknown to this release; a later one may have written it"
			warnings = append(warnings, Warning{Message: text, UnknownName: true})
			return
		}
		var why []string
		if known != name {
			why = append(why, "there is none of that name; the nearest is annotation "+known)
		} else if what == "label" {
			why = append(why, "it is an annotation")
		}
		if slices.Contains(there, known) && len(why) == 0 {
			why = append(why, "it is for a "+otherKind)
		} else if slices.Contains(there, known) {
			why = append(why, "for a "+otherKind)
		}
		text := fmt.Sprintf("%s %s does not count: %s", what, name, strings.Join(why, ", "))
		warnings = append(warnings, Warning{Message: text})
	}
	for _, name := range ours(annotations) {
		if !slices.Contains(here, name) && name != v1alpha1.ContainerAnnotation {
			warn("annotation", name)
		}
	}
	for _, name := range ours(labels) {
		if name != v1alpha1.SteeredLabel && name != v1alpha1.CandidateLabel && name != v1alpha1.WrapperLabel {
			warn("label", name)
		}
	}
	return warnings
}

// ours returns the names under this project's prefix, in order.
func ours(of map[string]string) []string {
	var names []string
	//ordered: sorted below
	for name := range of {
		if strings.HasPrefix(name, v1alpha1.Group+"/") {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// nearest returns the known name with the smallest distance.
func nearest(name string, known []string) string {
	return slices.MinFunc(known, func(a, b string) int { return distance(name, a) - distance(name, b) })
}

// distance counts the letters to insert, delete or replace (Levenshtein).
func distance(a, b string) int {
	x, y := []rune(strings.ToLower(a)), []rune(strings.ToLower(b))
	row := make([]int, len(y)+1)
	for j := range row {
		row[j] = j
	}
	for i := range x {
		diagonal := row[0]
		row[0] = i + 1
		for j := range y {
			replaced := diagonal
			if x[i] != y[j] {
				replaced++
			}
			diagonal = row[j+1]
			row[j+1] = min(replaced, row[j]+1, row[j+1]+1)
		}
	}
	return row[len(y)]
}
