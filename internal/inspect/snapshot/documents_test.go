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
	"encoding/json"
	"reflect"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"
)

// A list that is cut into items means what it means as a whole.
func TestItemByItem(t *testing.T) {
	const block = "apiVersion: v1\nitems:\n- kind: A\n  list:\n  - 1\n  text: |+\n    - x\n\n    # y\n    items:\n\n# z\n-\n  kind: B\n- 3\nkind: List\n"
	for name, test := range map[string]struct {
		text string
		cut  int
	}{
		"as kubectl prints it":  {block, 3},
		"with carriage returns": {strings.ReplaceAll(block, "\n", "\r\n"), 3},
		"indented":              {"kind: List\nitems:\n\n  # c\n  - a: 1\n    b:\n      - 2\n  - a: 2", 2},
		"kyaml":                 {"{\n  kind: \"List\",\n  items: [{\n    a: [{\n      b: 1,\n    }, {\n      b: 2,\n    }],\n  }, {\n    a: 2,\n  }],\n  metadata: {},\n}\n", 2},
		"anchors across items":  {"items:\n- a: &id001 {b: 1}\n- a: *id001\nkind: List\n", 0},
		"an anchor before them": {"x: &x 1\nitems:\n- a: *x\nkind: List\n", 0},
		"on one line":           {"items: [{a: 1}]\nkind: List\n", 0},
		"no items":              {"items:\nkind: List\n", 0},
		"items of a mapping":    {"items:\n  a:\n  - 1\nkind: X\n", 0},
		"nested items":          {"spec:\n  items:\n  - 1\n", 0},
	} {
		t.Run(name, func(t *testing.T) {
			var got, want map[string]any
			d, err := fromYAML([]byte(test.text))
			if err != nil || len(d.items) != test.cut || json.Unmarshal(d.json, &got) != nil || yaml.Unmarshal([]byte(test.text), &want) != nil {
				t.Fatalf("%d items, want %d: %v", len(d.items), test.cut, err)
			}
			var items []any
			for _, text := range d.items {
				var item any
				if err := json.Unmarshal(text, &item); err != nil {
					t.Fatal(err)
				}
				items = append(items, item)
				got["items"] = items
			}
			if !reflect.DeepEqual(got, want) {
				t.Errorf("got %v, want %v", got, want)
			}
		})
	}
}

func TestBrokenPartIsNamed(t *testing.T) {
	for text, want := range map[string]string{
		"items:\n- a: 1\n- a: [\nkind: List\n": "item 2, which begins in line 3",
		`{"kind":"A"}{"kind":"List","items":[`: "document 2 is not valid YAML or JSON",
		"kind: A\n---\n{kind: [}\n":            "document 2 is not valid YAML or JSON",
	} {
		if _, err := Read(strings.NewReader(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}

// A YAML parser would merge some of these, and stop silently after the first object of others.
func TestNoObjectIsLostSilently(t *testing.T) {
	const (
		block = "apiVersion: coordination.k8s.io/v1\nkind: Lease\nmetadata: {namespace: ns, name: NAME}\n"
		flow  = "{apiVersion: coordination.k8s.io/v1, kind: Lease, metadata: {namespace: ns, name: NAME}}\n"
		json  = `{"apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "metadata": {"namespace": "ns", "name": "NAME"}}` + "\n"
		list  = "apiVersion: v1\nitems:\n- " + flow + "kind: List\n"
	)
	forms := []string{block, flow, json, list}
	for _, first := range forms {
		for _, second := range forms {
			for _, between := range []string{"", "---\n", "...\n", "...\n---\n", "--- ", "\r---\r"} {
				text := strings.Replace(first, "NAME", "a", 1) + between + strings.Replace(second, "NAME", "b", 1)
				cluster, err := Read(strings.NewReader(text))
				mustBeRead := between == "---\n" || between == "" && first == json && second == json
				if err != nil && mustBeRead || err == nil && len(cluster.Leases("")) != 2 {
					t.Errorf("%q: not both Leases were read, and the error is %v", text, err)
				}
			}
		}
	}
}

func TestTimesOfAHistoryInOtherSpellings(t *testing.T) {
	want := time.Date(2030, 1, 2, 3, 4, 5, 0, time.UTC)
	for _, spelling := range []string{"2030-01-02T03:04:05Z", "2030-01-02T03:04:05.000Z", "2030-01-02 04:04:05+01:00", "2030-01-02 03:04:05"} {
		cluster, err := Read(strings.NewReader("apiVersion: lease-coordinator.dev/v1alpha1\nkind: LeaseHistory\nmetadata: {namespace: ns, name: l}\n" +
			"status:\n  terms:\n  - holder: a\n    acquired: " + spelling + "\n    ended: " + spelling + "\n"))
		if err != nil {
			t.Fatalf("%s: %v", spelling, err)
		}
		if term := cluster.Terms[types.NamespacedName{Namespace: "ns", Name: "l"}][0]; !term.Acquired.Time.Equal(want) || !term.Ended.Time.Equal(want) {
			t.Errorf("%s is read as %+v", spelling, term)
		}
	}
}

func TestLastLineOfAnyLength(t *testing.T) {
	const lease = `{"apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "metadata": {"namespace": "ns", "name": "l"}}`
	for _, before := range []string{"", "--- # a comment\n", "kind: A\n---\n", "kind: A\n---\nWarning: one\nWarning: two\n"} {
		// 4096 is the size of the reader's buffer.
		for _, length := range []int{4095, 4096, 8192} {
			cluster, err := Read(strings.NewReader(before + lease + strings.Repeat(" ", length-len(lease))))
			if err != nil || len(cluster.Leases("")) != 1 {
				t.Errorf("%d bytes after %q: the Lease was not read, and the error is %v", length, before, err)
			}
		}
	}
}
