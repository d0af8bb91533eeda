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

package checks

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

func TestOffsetComparesOneWrite(t *testing.T) {
	const stamp, mark = `"f:spec":{"f:renewTime":{}}`, `"f:metadata":{"f:annotations":{"f:` + v1alpha1.IneligibleAnnotation + `":{}}}`
	entry := func(manager, fields string) metav1.ManagedFieldsEntry {
		return metav1.ManagedFieldsEntry{Manager: manager, Time: new(metav1.NewTime(now)), FieldsV1: metav1.NewFieldsV1("{" + fields + "}")}
	}
	for name, test := range map[string]struct {
		managed []metav1.ManagedFieldsEntry
		isKnown bool
	}{
		"a renewal":                       {[]metav1.ManagedFieldsEntry{entry("library", stamp)}, true},
		"an operator has barred it":       {[]metav1.ManagedFieldsEntry{entry("library", stamp), entry("kubectl", mark)}, true},
		"it has marked itself since then": {[]metav1.ManagedFieldsEntry{entry("library", stamp+","+mark)}, false},
	} {
		if ahead, isKnown := offset(test.managed, now.Add(-time.Minute), "spec", "renewTime"); isKnown != test.isKnown {
			t.Errorf("%s: the offset is %s, known: %t", name, ahead, isKnown)
		}
	}
}
