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

package ledger

import (
	"slices"
	"time"
)

// Source is a list of objects, besides Leases and LeaseCandidates, that decisions depend on.
type Source struct {
	// Kind is for people, in the plural.
	Kind string
	// Namespace is that of the leases which it bears on; "" for all.
	Namespace string
}

// ForbiddenAfter is for how long the API server must have forbidden a list before the coordinator does without it. An API server that is
// starting forbids requests, too.
const ForbiddenAfter = 30 * time.Second

// Await records that a source has yet to be listed. Until Listed is called, its leases only have their vacancies filled.
func (l *Ledger) Await(s Source) { l.unread = append(l.unread, s) }

// Listed records that the ledger has been shown all objects of a source, or that there will be none.
func (l *Ledger) Listed(s Source) {
	if i := slices.Index(l.unread, s); i >= 0 {
		l.unread = slices.Delete(l.unread, i, i+1)
		l.DecideAll()
	}
}

// unreadFor returns election.Snapshot.Unread.
func (l *Ledger) unreadFor(namespace string) string {
	for _, s := range l.unread {
		if s.Namespace == "" || s.Namespace == namespace {
			return s.Kind
		}
	}
	return ""
}
