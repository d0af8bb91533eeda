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

package config

import (
	"os"
	"reflect"
	"regexp"
	"strings"
	"testing"
	"time"

	configv1alpha1 "github.com/lease-coordinator/coordinator/api/config/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/telemetry"
)

const documentation = "../../docs/reference/configuration.md"

func readDocumentation(t *testing.T) string {
	t.Helper()
	content, err := os.ReadFile(documentation)
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}

// The example is accepted, and sets every field there is.
func TestDocumentedExample(t *testing.T) {
	_, rest, _ := strings.Cut(readDocumentation(t), "```yaml\n")
	example, _, found := strings.Cut(rest, "```")
	if !found || !strings.Contains(example, configv1alpha1.Kind) {
		t.Fatalf("no example: %q", example)
	}
	o, err := load(t, example)
	if err != nil {
		t.Fatal(err)
	}
	for _, field := range fieldsOf(reflect.TypeFor[configv1alpha1.CoordinatorConfiguration](), "", true) {
		list, element, isElement := strings.Cut(field, "[].")
		if !isElement && !o.file.sets(list) {
			t.Errorf("the example does not set %s", field)
		}
		if isElement && !o.file.sets(list+"[0]."+element) {
			t.Errorf("the example does not set %s in its first", field)
		}
	}
}

func TestDocumentedNames(t *testing.T) {
	text := readDocumentation(t)
	for _, name := range []string{telemetry.EventConfigurationReloaded, telemetry.EventConfigurationRefused} {
		if !strings.Contains(text, "`"+name+"`") {
			t.Errorf("event %s is not documented", name)
		}
	}
	for _, d := range telemetry.Definitions() {
		if strings.Contains(d.Name, "configuration") && !strings.Contains(text, d.Name) {
			t.Errorf("metric %s is not documented", d.Name)
		}
	}
}

// The reference takes each default from the field's comment.
func TestDocumentedDefaults(t *testing.T) {
	reference, err := os.ReadFile("../../docs/reference/commands.md")
	if err != nil {
		t.Fatal(err)
	}
	compared := 0
	for _, s := range settings {
		row := regexp.MustCompile("(?m)^\\| `" + regexp.QuoteMeta(s.field) + "` \\|.*$").Find(reference)
		if row == nil {
			t.Errorf("%s has no row", s.field)
		}
		stated := regexp.MustCompile(`Default "?([\w:-]+)"?\. \|$`).FindSubmatch(row)
		if stated == nil || string(stated[1]) == "none" {
			// The default depends on where it runs, or there is none.
			continue
		}
		compared++
		got, want := string(stated[1]), strings.Trim(s.text(&NewFlags().Values), `"`)
		if d, err := time.ParseDuration(got); got != want && (err != nil || s.value(&NewFlags().Values) != d) {
			t.Errorf("%s: default %s, not %s", s.field, got, want)
		}
	}
	if compared < len(settings)/2 {
		t.Errorf("only %d of %d defaults were found", compared, len(settings))
	}
}
