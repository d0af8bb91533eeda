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

package snapshot

import (
	"bytes"
	"encoding/json"
	jsonv2 "encoding/json/v2"
	"fmt"
	"regexp"
	"time"
	"unicode/utf8"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/internal/console"
)

// mistaken are things that are sometimes mistaken for a dump, by what they look like.
var mistaken = []struct {
	looks *regexp.Regexp
	like  string
}{
	{regexp.MustCompile(`^Name:\s`), "what 'kubectl describe' prints"},
	{regexp.MustCompile(`^(NAMESPACE +)?NAME +[A-Z]`), "a table, as 'kubectl get' prints without -o yaml"},
	{regexp.MustCompile(`^([Ee]rror|Unable to connect|No resources found)`), "a message of kubectl"},
	{regexp.MustCompile(`(?m)^ *\t`), "text that is indented by tabs, which YAML forbids"},
	{regexp.MustCompile(`(?m)^\.\.\.`), "a text that was shortened with '...', which ends a YAML document"},
	{regexp.MustCompile("\ufeff"), "several files that were joined with their byte order marks: pass each with a -f of its own"},
	{regexp.MustCompile(`\r[^\n]`), "text whose lines end in a carriage return alone"},
	{regexp.MustCompile(`(?m)^apiVersion:.*\n(?:(?:[^-\n].*|- .*|-?)\n)*apiVersion:`), "several outputs that were joined: put a line with '---' between them"},
}

// guess says, for people, what content may be that is not a dump; "" if it cannot tell.
func guess(content []byte) string {
	if !utf8.Valid(content) || bytes.IndexByte(content, 0) >= 0 {
		return " (this is neither UTF-8 nor UTF-16 with a byte order mark; an archive or a compressed file has to be unpacked first)"
	}
	if hint := console.PasteHint(content); hint != "" {
		return hint
	}
	content = bytes.TrimLeft(withoutPreamble(content), " \r\n")
	for _, m := range mistaken {
		if m.looks.Match(content) {
			return " (this looks like " + m.like + ")"
		}
	}
	return ""
}

// timeLayouts are the forms of a time besides the API server's: with any fraction or none, as Python prints it, and
// without a zone, which YAML takes for UTC.
var timeLayouts = []string{
	time.RFC3339, "2006-01-02 15:04:05Z07:00", "2006-01-02 15:04:05 Z07:00", "2006-01-02 15:04:05 -0700 MST",
	"2006-01-02T15:04:05", "2006-01-02 15:04:05",
}

// lenient reads times in any of timeLayouts. An object is also still of use if another program has mangled its managedFields.
var lenient = jsonv2.JoinOptions(json.DefaultOptionsV1(), jsonv2.WithUnmarshalers(jsonv2.JoinUnmarshalers(
	readingTime(func(t time.Time, into *metav1.Time) { into.Time = t.Truncate(time.Second) }),
	readingTime(func(t time.Time, into **metav1.Time) { *into = &metav1.Time{Time: t.Truncate(time.Second)} }),
	readingTime(func(t time.Time, into *metav1.MicroTime) { into.Time = t.Truncate(time.Microsecond) }),
	readingTime(func(t time.Time, into **metav1.MicroTime) {
		*into = &metav1.MicroTime{Time: t.Truncate(time.Microsecond)}
	}),
	jsonv2.UnmarshalFunc(func(value []byte, entries *[]metav1.ManagedFieldsEntry) error {
		if json.Unmarshal(value, entries) != nil {
			*entries = nil
		}
		return nil
	}),
)))

// readingTime reads a time into a field of type T. Null and an empty text leave the field unset.
func readingTime[T any](set func(time.Time, *T)) *jsonv2.Unmarshalers {
	return jsonv2.UnmarshalFunc(func(value []byte, into *T) error {
		var text string
		if err := json.Unmarshal(value, &text); err != nil || text == "" {
			return err
		}
		for _, layout := range timeLayouts {
			if t, err := time.Parse(layout, text); err == nil {
				set(t.Local(), into)
				return nil
			}
		}
		return fmt.Errorf("parsing time %q: expected a time such as 2006-01-02T15:04:05Z", text)
	})
}
