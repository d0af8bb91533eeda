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

package config

import (
	"errors"
	"fmt"
	"testing"

	"k8s.io/apimachinery/pkg/util/validation/field"
)

func TestUnreadFieldsAreOmittedWhateverTheWording(t *testing.T) {
	entry := field.NewPath("entry")
	unread := entry.Child("unread")
	reworded := func(err error) error { return fmt.Errorf("in other words, %w", err) }
	for name, test := range map[string]struct {
		add  func(*faults)
		want int
	}{
		"an invalid unread field":       {func(f *faults) { f.inFile(reworded(field.Invalid(unread, "", "bad"))) }, 0},
		"a required, partly read field": {func(f *faults) { f.inFile(reworded(field.Required(entry, ""))) }, 0},
		"an invalid, partly read field": {func(f *faults) { f.inFile(reworded(field.Invalid(entry, "", "bad"))) }, 1},
		"any error of an unread field":  {func(f *faults) { f.inField(unread, errors.New("bad")) }, 0},
		"any error of another field":    {func(f *faults) { f.inField(entry.Child("read"), errors.New("bad")) }, 1},
		"a text that looks like a path": {func(f *faults) { f.inFile(errors.New("entry.unread: bad")) }, 1},
	} {
		got := &faults{of: &Configuration{file: &file{unread: []string{unread.String()}}}}
		test.add(got)
		if len(got.list) != test.want {
			t.Errorf("%s: got %v, want %d faults", name, got.list, test.want)
		}
	}
}
