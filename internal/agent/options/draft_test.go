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

package options

import (
	"errors"
	"testing"

	"github.com/lease-coordinator/coordinator/internal/candidacy"
	"github.com/lease-coordinator/coordinator/pkg/candidate"
)

// Flags replace the fields that an error declares, and no word of its text. TestFaults covers the library's real errors.
func TestLibraryErrors(t *testing.T) {
	for _, test := range []struct {
		name string
		err  error
		want string // "" if the error is dropped
	}{
		{"a field's name in the text", &candidacy.FieldError{Field: "Strategy", Problem: errors.New("is no Identity")}, "--strategy is no Identity"},
		{"two fields", &candidacy.FieldError{Field: "RenewDeadline", Problem: errors.New("1s is below"), OtherField: "RetryPeriod", OtherValue: "2s"},
			"--renew-deadline 1s is below --retry-period 2s"},
		{"a field without a flag", &candidacy.FieldError{Field: "Lead", Problem: errors.New("is required")}, "Lead is required"},
		{"a version", &candidacy.FieldError{Field: "BinaryVersion", Problem: errors.New("is odd")}, "--binary-version is odd; " + remedy},
		{"a field that already has a fault", &candidacy.FieldError{Field: "Namespace", Problem: errors.New("is empty")}, ""},
		{"another type of error", errors.New("Namespace or BinaryVersion"), "Namespace or BinaryVersion"},
	} {
		t.Run(test.name, func(t *testing.T) {
			d := newDraft(candidate.Config{})
			d.by["Namespace"] = ""
			d.addLibraryError(test.err)
			var got string
			if err := errors.Join(d.faults...); err != nil {
				got = err.Error()
			}
			if got != test.want {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}
