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
	"testing"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// A holder that is still named may be working, so only the whole of fabric8's release counts as one.
func TestReleaseByName(t *testing.T) {
	const acquiredAt = 1000
	for name, test := range map[string]struct {
		seconds, transitions int32
		acquired, notedTerm  int64
		want                 string
	}{
		"fabric8's release":                   {seconds: 1, acquired: acquiredAt + 60, notedTerm: 1},
		"a duration that was edited":          {seconds: 1, acquired: acquiredAt, notedTerm: 1, want: "a"},
		"an acquireTime that was edited":      {seconds: 15, acquired: acquiredAt + 60, notedTerm: 1, want: "a"},
		"an acquisition with a lease of 1 s":  {seconds: 1, acquired: acquiredAt + 60, notedTerm: 1, transitions: 1, want: "a"},
		"a lease whose holders are appointed": {seconds: 1, acquired: acquiredAt + 60, want: "a"},
	} {
		l := &coordinationv1.Lease{Spec: coordinationv1.LeaseSpec{
			HolderIdentity: new("a"), LeaseDurationSeconds: &test.seconds, LeaseTransitions: &test.transitions,
			AcquireTime: new(metav1.MicroTime(metav1.Unix(test.acquired, 0))), RenewTime: new(metav1.MicroTime(metav1.Unix(acquiredAt+60, 1000))),
		}}
		Change{Why: ChangeAcquired, When: metav1.Unix(acquiredAt, 0), Term: test.notedTerm}.Notes("a", Request{}).Annotate(l)
		if got := Read(l).Holder; got != test.want {
			t.Errorf("%s: the holder is %q, want %q", name, got, test.want)
		}
	}
}
