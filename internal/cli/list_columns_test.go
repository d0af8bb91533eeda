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

package cli

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/internal/inspect/explain"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

func TestListHeadings(t *testing.T) {
	const ordinary, ofPlain = "LEASE LEADER FOR OTHERS STATE VERSION", " ELECTION POD NODE TRANSITIONS"
	live := listLayout{showsPlainLeases: true}
	for name, test := range map[string]struct {
		layout listLayout
		lease  listed
		want   string
	}{
		"no version is known":    {live, listed{}, ordinary},
		"a plain election":       {live, listed{Plain: &explain.Plain{}}, ordinary + ofPlain},
		"an upgrade":             {live, listed{OtherVersions: []string{"2.0.0"}}, ordinary + ofPlain + " OTHER-VERSIONS"},
		"a drain in a dump":      {listLayout{}, listed{Drains: []protocol.Drain{{Node: "n1"}}}, ordinary + " OTHER-VERSIONS DRAINED"},
		"a watch on a quiet day": {listLayout{showsPlainLeases: true, watching: true}, listed{}, ordinary + ofPlain + " OTHER-VERSIONS DRAINED"},
		"the wide format": {
			listLayout{allNamespaces: true, wide: true, showsPlainLeases: true}, listed{Plain: &explain.Plain{}},
			"NAMESPACE LEASE LEADER NODE FOR RENEWED PREFERRED CANDIDATES OTHERS STATE VERSION NEXT ELECTION POD TRANSITIONS OTHER-VERSIONS DRAINED STRATEGY",
		},
	} {
		if got := strings.Join(test.layout.rows([]listed{test.lease}, time.Time{})[0], " "); got != test.want {
			t.Errorf("%s: got %s, want %s", name, got, test.want)
		}
	}
}

func TestNoLeaseMovesAColumn(t *testing.T) {
	leases := []listed{
		{Version: "1.0.0"}, {OtherVersions: []string{"2.0.0"}},
		{Drains: []protocol.Drain{{Node: "n1"}}}, {Plain: &explain.Plain{}},
	}
	for flags := range 1 << 3 {
		layout := listLayout{allNamespaces: flags&1 != 0, wide: flags&2 != 0, showsPlainLeases: flags&4 != 0}
		watching := layout
		watching.watching = true
		all := watching.rows(nil, time.Time{})[0]
		for subset := range 1 << len(leases) {
			var list []listed
			for i, l := range leases {
				if subset&(1<<i) != 0 {
					list = append(list, l)
				}
			}
			if heading := layout.rows(list, time.Time{})[0]; !slices.Equal(heading, all[:len(heading)]) {
				t.Errorf("%+v: the heading %q does not begin %q", layout, heading, all)
			}
			for _, row := range watching.rows(list, time.Time{}) {
				if len(row) != len(all) || slices.Contains(row[len(row)-2:], "") {
					t.Errorf("%+v: the row %q does not fit the heading %q", watching, row, all)
				}
			}
		}
	}
}

func TestWatchKeepsItsColumns(t *testing.T) {
	var text strings.Builder
	out := &output{}
	for _, row := range [][]string{{"a-long-name", "Led", "x"}, {"b", "Vacant", "y"}, {"a-longer-name", "Led", "z"}} {
		if err := out.continuedTable(&text, [][]string{{"LEASE", "STATE-OF-IT", "LAST"}, row}); err != nil {
			t.Fatal(err)
		}
		out.noHeaders = true
	}
	const want = "LEASE        STATE-OF-IT  LAST\na-long-name  Led          x\nb            Vacant       y\n" +
		"LEASE          STATE-OF-IT  LAST\na-longer-name  Led          z\n"
	if text.String() != want {
		t.Errorf("got\n%swant\n%s", &text, want)
	}
}
