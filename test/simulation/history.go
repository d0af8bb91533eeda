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

package simulation

import (
	"encoding/json"
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// history is what the Lease's annotation "record" says about earlier terms. The documented bounds depend on it.
type history struct {
	Losses   []failure
	Absences []struct{ Pod string }
	// RevokedFor is the Pod for which the last leader was stopped.
	RevokedFor struct{ Pod string }
	// ObserveOnly says why the lease is left to plain election.
	ObserveOnly string
	// MayNotRetry says that no Pod is refused.
	MayNotRetry bool

	text string
	// failedAt is when Losses last changed.
	failedAt time.Duration
}

// failure is the last failed term of an origin. An expiry has no Cause.
type failure struct {
	Candidate, Host, Cause, At string
	Streak                     int
}

func (h *history) read(lease *coordinationv1.Lease, now time.Duration) {
	if lease == nil || lease.Annotations[v1alpha1.RecordAnnotation] == h.text {
		return
	}
	next := history{text: lease.Annotations[v1alpha1.RecordAnnotation], failedAt: h.failedAt}
	// An empty annotation is no JSON, and records nothing.
	_ = json.Unmarshal([]byte(next.text), &next)
	if !slices.Equal(next.Losses, h.Losses) {
		next.failedAt = now
	}
	*h = next
}

func (h *history) failureOf(c *Candidate) (f failure, failed bool) {
	for _, f := range h.Losses {
		if f.Candidate == c.name || c.Plain && f.Candidate == c.Name || f.Host == c.host() {
			return f, true
		}
	}
	return failure{}, false
}

// absent reports whether the Pod did not compete when it should have (rule 28).
func (h *history) absent(pod string) bool {
	return slices.ContainsFunc(h.Absences, func(a struct{ Pod string }) bool { return a.Pod == pod })
}
