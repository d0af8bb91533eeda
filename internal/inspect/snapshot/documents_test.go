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
		`{"kind":"A"}{"kind":"List","items":[`: "document 2 is neither YAML nor JSON",
		"kind: A\n--- {kind: [}\n":             "document 2 is neither YAML nor JSON",
	} {
		if _, err := Read(strings.NewReader(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}

func TestTextAfterTheEndOfADocument(t *testing.T) {
	lease := func(name string) string {
		return "apiVersion: coordination.k8s.io/v1\nkind: Lease\nmetadata: {namespace: ns, name: " + name + "}\n"
	}
	for name, test := range map[string]struct {
		rest string
		// leases is 0 if the dump is refused.
		leases int
	}{
		"a remark":                     {"...\nThat is all I have.\n", 1},
		"a remark with colons":         {"...\nNote: taken at: 10:00\n", 1},
		"a remark on the same line":    {"... (shortened)\n", 1},
		"a remark between documents":   {"...\nand the other one\n---\n" + lease("b"), 2},
		"another object":               {"...\n" + lease("b"), 2},
		"the rest of a shortened list": {"...\n  name: x\n- apiVersion: v1\n  kind: Pod\n", 0},
		"the rest of a shortened spec": {"...\n  holderIdentity: a\n", 0},
		"a remark as a document":       {"---\nThat is all I have.\n", 0},
	} {
		cluster, err := Read(strings.NewReader(lease("a") + test.rest))
		if (err != nil) != (test.leases == 0) || err == nil && len(cluster.Leases("")) != test.leases {
			t.Errorf("%s: got the error %v, want %d Leases", name, err, test.leases)
		}
	}
}
