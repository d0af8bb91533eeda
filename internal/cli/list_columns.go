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
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/duration"
)

// listLayout chooses the columns of the list command. Scripts read columns by position, so only unneeded columns at the end are omitted.
type listLayout struct {
	allNamespaces, wide, showsPlainLeases bool
	// watching keeps all columns, because rows that need them may follow the heading.
	watching bool
}

// listColumn is one column of list.
type listColumn struct {
	heading string
	// cell returns "" if the lease has no value.
	cell func(listed) string
	// neededBy reports whether a lease needs the column. It is nil for a column that is always printed.
	neededBy func(listed) bool
}

// rows returns the heading, and one row for each lease.
func (layout listLayout) rows(list []listed, now time.Time) [][]string {
	columns := layout.columns(now)
	isNeeded := func(c listColumn) bool {
		return c.neededBy == nil || layout.watching || slices.ContainsFunc(list, c.neededBy)
	}
	for !isNeeded(columns[len(columns)-1]) {
		columns = columns[:len(columns)-1]
	}
	rows := make([][]string, len(list)+1)
	for _, column := range columns {
		rows[0] = append(rows[0], column.heading)
		for i, l := range list {
			rows[i+1] = append(rows[i+1], cmp.Or(column.cell(l), "-"))
		}
	}
	return rows
}

// columns returns all columns of the layout, in order. A new column goes last.
func (layout listLayout) columns(now time.Time) (columns []listColumn) {
	add := func(inLayout bool, heading string, cell func(listed) string, neededBy func(listed) bool) {
		if inLayout {
			columns = append(columns, listColumn{heading, cell, neededBy})
		}
	}
	age := func(t *metav1.MicroTime) string {
		if t.IsZero() {
			return ""
		}
		return duration.HumanDuration(max(now.Sub(t.Time), 0).Truncate(time.Second))
	}
	wide, plain := layout.wide, layout.showsPlainLeases
	node := func(l listed) string { return l.Node }
	add(layout.allNamespaces, "NAMESPACE", func(l listed) string { return l.Namespace }, nil)
	add(true, "LEASE", func(l listed) string { return l.Name }, nil)
	add(!wide, "LEADER", func(l listed) string { return host(cmp.Or(l.Leader, "none")) }, nil)
	add(wide, "LEADER", func(l listed) string { return cmp.Or(l.Leader, "none") }, nil)
	add(wide, "NODE", node, nil)
	add(true, "FOR", func(l listed) string { return age(l.stateSince()) }, nil)
	add(wide, "RENEWED", func(l listed) string { return age(l.Renewed) }, nil)
	add(wide, "PREFERRED", func(l listed) string { return l.Preferred }, nil)
	add(wide, "CANDIDATES", func(l listed) string { return l.countText(l.Candidates) }, nil)
	add(true, "OTHERS", func(l listed) string { return l.countText(l.Others) }, nil)
	add(true, "STATE", func(l listed) string { return string(l.State) }, nil)
	add(true, "VERSION", func(l listed) string { return l.Version }, nil)
	add(wide, "NEXT", func(l listed) string { return l.Sentence }, nil)
	add(plain, "ELECTION", listed.electionText, listed.isPlain)
	add(plain, "POD", listed.podText, listed.isPlain)
	add(plain && !wide, "NODE", node, listed.isPlain)
	add(plain, "TRANSITIONS", listed.transitionsText, listed.isPlain)
	add(true, "OTHER-VERSIONS", func(l listed) string { return strings.Join(l.OtherVersions, ",") }, func(l listed) bool { return len(l.OtherVersions) > 0 })
	add(true, "DRAINED", listed.drainsText, func(l listed) bool { return len(l.Drains) > 0 })
	add(wide, "STRATEGY", func(l listed) string { return l.Strategy }, nil)
	return columns
}

// stateSince returns when the leader's term began or, if there is no leader, when the lease became vacant.
func (l listed) stateSince() *metav1.MicroTime {
	if l.Leader == "" {
		return l.VacantSince
	}
	return l.Since
}

func (l listed) countText(candidates int) string {
	if l.OthersUnknown {
		return "?"
	}
	return strconv.Itoa(candidates)
}

func (l listed) electionText() string {
	if l.isPlain() {
		return "plain"
	}
	return "coordinated"
}

func (l listed) podText() string {
	if l.isPlain() {
		return l.Plain.Pod
	}
	return l.pod
}

func (l listed) transitionsText() string {
	if l.isPlain() {
		return strconv.Itoa(int(l.Plain.Transitions))
	}
	return ""
}

func (l listed) drainsText() string {
	var nodes []string
	for _, d := range l.Drains {
		nodes = append(nodes, d.Node)
	}
	return strings.Join(nodes, ",")
}
