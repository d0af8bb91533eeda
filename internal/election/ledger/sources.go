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
)

// Source is a list of objects, besides Leases and LeaseCandidates, that decisions depend on.
type Source struct {
	// Kind is for people, in the plural.
	Kind string
	// Namespace is that of the leases which it bears on; "" for all.
	Namespace string
}

// Await records that a source has yet to be listed. Until Listed is called, its leases only have their vacancies filled.
func (l *Ledger) Await(s Source) { l.unread = append(l.unread, s) }

// Listed records that the ledger has been shown all objects of a source.
func (l *Ledger) Listed(s Source) {
	if isIt := func(other Source) bool { return other == s }; slices.Contains(l.unread, s) || slices.Contains(l.refused, s) {
		l.unread, l.refused = slices.DeleteFunc(l.unread, isIt), slices.DeleteFunc(l.refused, isIt)
		if s == LabelledPods(s.Namespace) {
			l.seePodsListed(s.Namespace)
		}
		l.DecideAll()
	}
}

// Refused records that the API server keeps refusing a source. Until Listed is called, the ledger makes do with what it knows of it.
func (l *Ledger) Refused(s Source) {
	if !slices.Contains(l.refused, s) {
		l.Listed(s)
		l.refused = append(l.refused, s)
		l.DecideAll()
	}
}

// LabelledPods is the source of the Pods that SeeLabelledPod takes.
func LabelledPods(namespace string) Source { return Source{Kind: "Pods", Namespace: namespace} }

// unreadFor returns election.Snapshot.Unread.
func (l *Ledger) unreadFor(namespace string) string {
	for _, s := range l.unread {
		if s.Namespace == "" || s.Namespace == namespace {
			return s.Kind
		}
	}
	return ""
}
