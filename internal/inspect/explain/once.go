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

package explain

import (
	"fmt"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// OnceFailure is the failed attempt of a command that is to succeed once.
type OnceFailure struct {
	Key      string `json:"key"`
	Attempts int    `json:"attempts"`
	ExitCode int    `json:"exitCode"`
	// Sentence also says when the attempt failed, and what happens next.
	Sentence string `json:"sentence"`
}

func onceFailureOf(lease *coordinationv1.Lease) *OnceFailure {
	const maxKey = 63 // of a label value, which --once must be
	// The wrapper reports an annotation that cannot be read.
	records, _ := protocol.ParseOnce(lease.Annotations[v1alpha1.OnceAnnotation])
	key, last := records.Latest()
	if !last.Failed() {
		return nil
	}
	return &OnceFailure{key, last.Attempts, *last.Code, fmt.Sprintf(
		"attempt %d of %s failed with exit code %d at %s; the next replica that leads tries again after the back-off",
		last.Attempts, protocol.Shorten(key, maxKey), *last.Code, protocol.Timestamp(last.At))}
}
