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
	"strings"
	"testing"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

func TestOnceFailure(t *testing.T) {
	const failed = `"v1":{"attempts":3,"token":"9","exitCode":4,"at":"2030-01-01T10:00:00Z"}`
	for annotation, want := range map[string]string{
		"":                 "",
		"{":                "",
		"{" + failed + "}": "attempt 3 of v1 failed with exit code 4 at 2030-01-01T10:00:00Z;",
		"{" + failed + `,"v2":{"attempts":1,"token":"12","exitCode":0,"at":"2030-01-01T10:05:00Z"}}`: "",
	} {
		got := onceFailureOf(&coordinationv1.Lease{Annotations: map[string]string{v1alpha1.OnceAnnotation: annotation}})
		if (got == nil) != (want == "") || got != nil && !strings.HasPrefix(got.Sentence, want) {
			t.Errorf("%s: got %+v, want %q", annotation, got, want)
		}
	}
}
