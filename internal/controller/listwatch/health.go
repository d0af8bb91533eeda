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

package listwatch

import (
	"fmt"
	"time"
)

const (
	// briefly is how long a watch may be missing before that is a fault.
	briefly = 10 * time.Second
	// usualGap is how long it may take to begin a watch after a list or after the last watch, if nothing is amiss.
	usualGap = 500 * time.Millisecond
	// catchUp is how long a watch takes to show what has changed in a longer gap. The API server does not say when it is done.
	catchUp = time.Second
)

// Health is the state of one watch at one time.
type Health struct {
	// Listed is set once the Store has taken a list.
	Listed bool
	// Err is the last failure since the watch was open; nil if there was none.
	Err error

	kind string
	// blindSince is zero while the watch is open.
	blindSince time.Time
	// gapBegan is when the last list or watch ended, and caughtUp when the last long gap was made up for.
	gapBegan, caughtUp time.Time
}

// Current reports whether the Store has the objects as they are now, as far as that can be known. Only then does it mean anything that
// the Store lacks one.
func (h Health) Current() bool {
	watching := h.blindSince.IsZero() || time.Since(h.gapBegan) < usualGap
	return h.Listed && h.Err == nil && watching && !time.Now().Before(h.caughtUp)
}

func (h *Health) noteList() {
	h.Listed = true
	h.gapBegan = time.Now()
}

func (h *Health) noteWatchBegan() {
	if time.Since(h.gapBegan) >= usualGap {
		h.caughtUp = time.Now().Add(catchUp)
	}
	h.Err = nil
	h.blindSince = time.Time{}
}

func (h *Health) noteWatchEnded() {
	h.blindSince = time.Now()
	h.gapBegan = h.blindSince
}

// SeesWithin reports whether the Store was up to date less than that long ago.
func (h Health) SeesWithin(d time.Duration) bool {
	return h.Listed && (h.blindSince.IsZero() || time.Since(h.blindSince) < d)
}

// Fault says what is missing, and wraps Err; nil if nothing is, or has only just gone missing.
func (h Health) Fault() error {
	switch {
	case h.SeesWithin(briefly):
		return nil
	case h.Listed && h.Err == nil:
		return fmt.Errorf("the watch of %s has ended, and another has not begun", h.kind)
	case h.Listed:
		return fmt.Errorf("the watch of %s has failed: %w", h.kind, h.Err)
	case h.Err == nil:
		return fmt.Errorf("waiting for the list of %s to be complete", h.kind)
	}
	return fmt.Errorf("waiting for the list of %s: %w", h.kind, h.Err)
}
