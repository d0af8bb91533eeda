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
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// StoppingNote returns the value of v1alpha1.StoppingUntilAnnotation.
func StoppingNote(holder, token string, until time.Time) string {
	return holder + " " + token + " " + Timestamp(until)
}

// WorkStopsBy returns when the holder's work must have stopped; zero unless the holder has said that it waits for that. l may be nil.
func WorkStopsBy(l *coordinationv1.Lease) time.Time {
	lease := Read(l)
	if !lease.Renewal() {
		return time.Time{}
	}
	// A plain elector keeps the annotations of the term before its own.
	text, isOfTerm := strings.CutPrefix(l.Annotations[v1alpha1.StoppingUntilAnnotation], lease.Holder+" "+lease.Token+" ")
	until, err := time.Parse(time.RFC3339, text)
	if !isOfTerm || err != nil || lease.Renewed.Time().Sub(until) > time.Second {
		return time.Time{}
	}
	return until
}
