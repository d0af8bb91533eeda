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
	// faultGracePeriod is how long a watch may be down before Fault reports an error.
	faultGracePeriod = 10 * time.Second
	// normalWatchGap is the longest normal delay between the end of a list or watch and the start of the next watch.
	normalWatchGap = 500 * time.Millisecond
	// catchUpTime is how long a watch is assumed to need to replay the events of a longer gap. The API server does not signal when the replay
	// is complete.
	catchUpTime = time.Second
)

// Health is the state of one watch at one time.
type Health struct {
	// Listed is true once the Store has received a complete list.
	Listed bool
	// Err is the most recent error, or nil if there has been none since a watch request last succeeded.
	Err error

	kind string
	// unwatchedSince is when the watch went down. It is zero while the watch is open.
	unwatchedSince time.Time
	// gapStart is when the last list or watch ended. caughtUpAt is when the events of the last long gap count as replayed.
	gapStart, caughtUpAt time.Time
}

// Current reports whether the Store is up to date, as far as the client can know. Only then does an object's absence from the Store mean
// that the object does not exist.
func (h Health) Current() bool {
	watching := h.unwatchedSince.IsZero() || time.Since(h.gapStart) < normalWatchGap
	return h.Listed && h.Err == nil && watching && !time.Now().Before(h.caughtUpAt)
}

func (h *Health) recordList() {
	h.Listed = true
	h.gapStart = time.Now()
}

func (h *Health) recordWatchStart() {
	if time.Since(h.gapStart) >= normalWatchGap {
		h.caughtUpAt = time.Now().Add(catchUpTime)
	}
	h.Err = nil
	h.unwatchedSince = time.Time{}
}

func (h *Health) recordWatchEnd() {
	h.unwatchedSince = time.Now()
	h.gapStart = h.unwatchedSince
}

// FreshWithin reports whether the Store was up to date less than maxAge ago.
func (h Health) FreshWithin(maxAge time.Duration) bool {
	return h.Listed && (h.unwatchedSince.IsZero() || time.Since(h.unwatchedSince) < maxAge)
}

// Fault returns an error that describes the missing list or watch, and wraps Err. It returns nil if the objects have been listed and the
// watch is open, or has been down for less than faultGracePeriod.
func (h Health) Fault() error {
	switch {
	case h.FreshWithin(faultGracePeriod):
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
