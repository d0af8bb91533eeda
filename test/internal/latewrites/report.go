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

package latewrites

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/lease-coordinator/coordinator/pkg/fencing"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// Report says, by receiver, what has become of the leaders' writes.
type Report map[string]Tally

// Tally is a receiver's.
type Tally struct {
	// Accepted counts writes, and Late those of them that came after one of a later leader.
	Accepted, Late int
	// Refused counts former leaders that were refused, and Why is what the last of them was told.
	Refused int
	Why     string
	// Wait is the longest time in which nothing was accepted from a leader that was not suspended.
	Wait time.Duration
}

// What workers say.
const (
	begun    framework.EventKind = "token"
	accepted framework.EventKind = "accepted"
	refused  framework.EventKind = "refused"
	failed   framework.EventKind = "failed"
)

// word is one of them.
type word struct {
	what framework.EventKind
	at   time.Duration
	// receiver and why are "" for the beginning of a term.
	receiver, why string
	token         fencing.Token
}

// Report ends the present leader, and reports on all before. What the next leader writes shows that all of it was taken down.
func (l *Leaders) Report(ctx context.Context, present Term) (Report, error) {
	if err := present.Leader.Stop(ctx); err != nil {
		return nil, err
	}
	if _, err := l.After(ctx, present.Token); err != nil {
		return nil, err
	}
	var words []word
	for _, w := range l.workers {
		for _, what := range []framework.EventKind{begun, accepted, refused, failed} {
			for _, line := range w.Said(what) {
				said := word{what: what, at: time.Duration(line.Monotonic)}
				digits := line.Detail
				if what != begun {
					parts := append(strings.SplitN(line.Detail, " ", 3), "", "")
					said.receiver, digits, said.why = parts[0], parts[1], parts[2]
				}
				var err error
				if said.token, err = fencing.ParseToken(digits); err != nil {
					return nil, fmt.Errorf("reading what %s has said: %w", w.Name(), err)
				}
				words = append(words, said)
			}
		}
	}
	report := judge(words)
	all, err := l.receivers.by(l.lease)
	for receiver, t := range all {
		tally := report[receiver]
		tally.Accepted, tally.Late = t.writes, t.late
		report[receiver] = tally
	}
	return report, err
}

// judge reports what the workers have noticed themselves.
func judge(words []word) Report {
	slices.SortStableFunc(words, func(a, b word) int { return cmp.Compare(a.at, b.at) })
	report := Report{}
	var latest fencing.Token
	// waiting has since when the leader waits, by receiver.
	waiting := map[string]time.Duration{}
	for _, w := range words {
		if w.what == begun {
			// An interrupted term may go on.
			if w.token.Compare(latest) > 0 {
				latest = w.token
				for _, receiver := range All {
					waiting[receiver] = w.at
				}
			}
			continue
		}
		t := report[w.receiver]
		since, waits := waiting[w.receiver]
		switch {
		case w.token != latest && w.what == refused:
			t.Refused++
			t.Why = w.why
		case w.token != latest:
		case w.what != accepted && !waits:
			waiting[w.receiver] = w.at
		case w.what == accepted && waits:
			t.Wait = max(t.Wait, w.at-since)
			delete(waiting, w.receiver)
		}
		report[w.receiver] = t
	}
	return report
}

// Add adds what came of other leases.
func (r Report) Add(other Report) {
	for receiver, o := range other {
		t := r[receiver]
		r[receiver] = Tally{t.Accepted + o.Accepted, t.Late + o.Late, t.Refused + o.Refused, cmp.Or(t.Why, o.Why), max(t.Wait, o.Wait)}
	}
}
