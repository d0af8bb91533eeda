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

package protocol

import (
	"bytes"
	"encoding/json"
	"strings"
	"time"
	"unicode/utf8"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// Change says how the holder of a Lease came to lead. Whoever names a holder writes it in the same request.
type Change struct {
	// From is who held the lease before; "" if nobody did, or if that is not known.
	From string `json:"from,omitempty"`
	// Why is the reason of the coordinator's decision (docs/reference/monitoring.md), or one of those below.
	Why string `json:"why"`
	// By is who asked for it, if an operator did.
	By string `json:"by,omitempty"`
	// Asked is set if the former holder released the lease after it was told to yield.
	Asked bool `json:"asked,omitempty"`
	// When is the acquireTime that was written with it, in whole seconds.
	When metav1.Time `json:"when"`
	// Term is one more than the leaseTransitions of an acquisition by plain election, and 0 for an appointment. Clocks differ, so two
	// acquisitions may have the same When.
	Term int64 `json:"term,omitempty"`
	// Leaderless is for how long nobody had led, as far as the Lease shows it. After a crash that counts from the last
	// renewal.
	Leaderless metav1.Duration `json:"leaderless,omitzero"`
	// Estimated is set if the former holder neither released the lease nor handed it over.
	Estimated bool `json:"estimated,omitempty"`
	// Unseen is set if the coordinator was not watching when the gap began or ended. Leaderless then rests on other machines' clocks.
	Unseen bool `json:"unseen,omitempty"`
}

// IsSelfClaim reports whether the holder took the lease itself, also if that fulfilled a request. A candidate does not state Leaderless.
func (c Change) IsSelfClaim() bool {
	return c.Why == ChangeSelfClaimed || c.Why == ChangeRequested && c.Estimated && c.Leaderless.Duration == 0
}

// Correct adjusts Leaderless by how late the coordinator has seen the start and the end of the gap.
func (c *Change) Correct(startDelay, endDelay time.Duration) {
	if startDelay != 0 || endDelay != 0 {
		c.Leaderless.Duration += startDelay - endDelay
		c.Estimated = true
		c.Unseen = true
	}
}

// Reasons of a Change that are not among the coordinator's.
const (
	// ChangeRequested: an operator asked for it.
	ChangeRequested = "Requested"
	// ChangeHandedOver: the former holder was told to yield, and has named its successor itself.
	ChangeHandedOver = "HandedOver"
	// ChangeSelfClaimed: the holder took the lease itself, since no coordinator did anything.
	ChangeSelfClaimed = "SelfClaimed"
	// ChangeAcquired is never written. It stands for a change by plain election, or by another coordinator.
	ChangeAcquired = "Acquired"
	// ChangeInTree is never written to a Lease either. It stands for an appointment by the in-tree coordinator in a history.
	ChangeInTree = "AppointedInTree"
)

// maxChange is how many bytes a Change may have in its annotation.
const maxChange = 250

// LastChange returns how the present holder came to lead. ok is false if the Lease does not say so: somebody may have named
// the holder who leaves the annotation as it is.
func LastChange(l *coordinationv1.Lease) (c Change, ok bool) {
	if l == nil || l.Annotations[v1alpha1.LastChangeAnnotation] == "" {
		return Change{}, false
	}
	if err := json.Unmarshal([]byte(l.Annotations[v1alpha1.LastChangeAnnotation]), &c); err != nil {
		return Change{}, false
	}
	acquired := l.Spec.AcquireTime
	sameTerm := c.Term == 0 || c.Term == int64(ptr.Deref(l.Spec.LeaseTransitions, 0))+1
	return c, sameTerm && !acquired.IsZero() && acquired.Unix() == c.When.Unix()
}

// Notes returns what changes in the annotations of a Lease when the holder is named: the change is noted. A request that
// this fulfils is removed, and so is what kept the last holder in office. r.From is that holder.
func (c Change) Notes(holder string, r Request) Notes {
	notes := Notes{}
	switch {
	case r.FulfilledBy(holder):
		notes = r.Fulfilled()
		c.Why, c.By = ChangeRequested, r.By
	case r.To == "" && !r.HoldUntil.IsZero() && holder != r.From:
		notes = r.Withdrawn()
	}
	notes[v1alpha1.LastChangeAnnotation] = c.text()
	return notes
}

// text returns the change as its annotation has it. Texts that are too long are cut, the longest first.
func (c Change) text() string {
	c.Leaderless.Duration = max(0, c.Leaderless.Round(time.Millisecond))
	for most := maxChange; ; most-- {
		cut := c
		cut.From, cut.Why, cut.By = Shorten(c.From, most), Shorten(c.Why, most), Shorten(c.By, most)
		var text bytes.Buffer
		encoder := json.NewEncoder(&text)
		encoder.SetEscapeHTML(false)
		if err := encoder.Encode(cut); err != nil {
			// JSON cannot express such a year, and no clock shows it.
			return ""
		}
		if line := strings.TrimSpace(text.String()); len(line) <= maxChange {
			return line
		}
	}
}

// Shorten cuts a text to that many bytes, at least 3, between characters.
func Shorten(text string, most int) string {
	if len(text) <= most {
		return text
	}
	const ellipsis = "..."
	end := most - len(ellipsis)
	for end > 0 && !utf8.RuneStart(text[end]) {
		end--
	}
	return text[:end] + ellipsis
}

// Annotate carries out changes to the annotations of a Lease.
func (n Notes) Annotate(l *coordinationv1.Lease) {
	for key, value := range n { //ordered: each by itself
		if value == "" {
			delete(l.Annotations, key)
		} else {
			metav1.SetMetaDataAnnotation(&l.ObjectMeta, key, value)
		}
	}
}
