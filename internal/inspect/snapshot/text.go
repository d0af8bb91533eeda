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
	"errors"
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
}

// serverWarnings matches the deprecation warnings that kubectl prints first if both of its streams are redirected to
// one file.
var serverWarnings = regexp.MustCompile(`\A(?:Warning: .*\r?\n)+`)

// guess says, for people, what content may be that is not a dump; "" if it cannot tell.
func guess(content []byte) string {
	if !utf8.Valid(content) || bytes.IndexByte(content, 0) >= 0 {
		return " (this looks like an archive or a compressed file, which has to be unpacked first)"
	}
	if hint := console.PasteHint(content); hint != "" {
		return hint
	}
	content = bytes.TrimLeft(content, " \r\n")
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

// normal returns an object with its kind, which the items of a list may lack, and with times as the API server writes
// them. Anything that is not a time stays as it is.
func normal(raw []byte, kind metav1.TypeMeta) ([]byte, error) {
	var object map[string]json.RawMessage
	if err := json.Unmarshal(raw, &object); err != nil {
		return nil, err
	}
	if object == nil {
		return nil, errors.New("it is empty; was the list cut off?")
	}
	object["apiVersion"], object["kind"] = quoted(kind.APIVersion), quoted(kind.Kind)
	for part, layouts := range map[string]map[string]string{
		"metadata": {"creationTimestamp": time.RFC3339, "deletionTimestamp": time.RFC3339},
		"spec":     {"renewTime": metav1.RFC3339Micro, "acquireTime": metav1.RFC3339Micro, "pingTime": metav1.RFC3339Micro},
	} {
		var fields map[string]json.RawMessage
		if json.Unmarshal(object[part], &fields) != nil || fields == nil {
			continue
		}
		if !keepsManagedFields(kind.Kind, fields["managedFields"]) {
			delete(fields, "managedFields")
		}
		for name, layout := range layouts {
			var text string
			if json.Unmarshal(fields[name], &text) != nil {
				continue
			}
			if t, known := parseTime(text); text == "" {
				delete(fields, name)
			} else if known {
				fields[name] = quoted(t.UTC().Format(layout))
			}
		}
		content, err := json.Marshal(fields)
		if err != nil {
			return nil, err
		}
		object[part] = content
	}
	return json.Marshal(object)
}

// keepsManagedFields reports whether they say something that the plugin needs: which program renews a Lease, or which tool applies a
// LeasePolicy. An object is still of use if another program has mangled them.
func keepsManagedFields(kind string, managedFields json.RawMessage) bool {
	return (kind == "Lease" || kind == "LeasePolicy") && json.Unmarshal(managedFields, new([]metav1.ManagedFieldsEntry)) == nil
}

// quoted returns a text as a JSON string.
func quoted(text string) json.RawMessage {
	content, _ := json.Marshal(text)
	return content
}

func parseTime(text string) (time.Time, bool) {
	for _, layout := range timeLayouts {
		if t, err := time.Parse(layout, text); err == nil {
			return t, true
		}
	}
	return time.Time{}, false
}
