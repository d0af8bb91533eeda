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

// Source is a kind of object, other than Leases and LeaseCandidates, that decisions depend on.
type Source struct {
	// Kind is the plural name of the kind, for use in messages.
	Kind string
	// Namespace is the namespace of the leases that the source affects, or "" for all namespaces.
	Namespace string
}

// Await records that a source has not been listed yet. Until Listed is called, the coordinator only fills vacancies of the affected leases.
func (l *Ledger) Await(s Source) { l.unread = append(l.unread, s) }

// Listed records that all objects of a source have been passed to the ledger.
func (l *Ledger) Listed(s Source) {
	if slices.Contains(l.unread, s) || slices.Contains(l.refused, s) {
		isSource := func(other Source) bool { return other == s }
		l.unread = slices.DeleteFunc(l.unread, isSource)
		l.refused = slices.DeleteFunc(l.refused, isSource)
		if s == LabelledPods(s.Namespace) {
			l.observePodsListed(s.Namespace)
		}
		l.DecideAll()
	}
}

// Refused records that the API server keeps refusing to list a source. Until Listed is called, decisions use the objects already known.
func (l *Ledger) Refused(s Source) {
	if !slices.Contains(l.refused, s) {
		l.Listed(s)
		l.refused = append(l.refused, s)
		l.DecideAll()
	}
}

// LabelledPods returns the Source for the Pods that are passed to SeeLabelledPod.
func LabelledPods(namespace string) Source { return Source{Kind: "Pods", Namespace: namespace} }

// Policies returns the Source for the LeasePolicies that are passed to SeePolicies.
func Policies(namespace string) Source { return Source{Kind: "LeasePolicies", Namespace: namespace} }

// unreadFor returns the Kind of a source that affects the namespace and has not been listed yet, or "" if there is none.
func (l *Ledger) unreadFor(namespace string) string {
	for _, s := range l.unread {
		if s.Namespace == "" || s.Namespace == namespace {
			return s.Kind
		}
	}
	return ""
}
