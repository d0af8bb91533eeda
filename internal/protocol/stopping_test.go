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
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

func TestWorkStopsBy(t *testing.T) {
	renewed := time.Unix(1000, 0)
	soon := renewed.Add(20 * time.Second)
	for note, want := range map[string]time.Time{
		StoppingNote("a", "7", soon):                      soon,
		StoppingNote("a", "6", soon):                      {},
		StoppingNote("b", "7", soon):                      {},
		StoppingNote("a", "7", renewed.Add(-time.Minute)): {},
		"a 7 soon": {},
	} {
		l := &coordinationv1.Lease{
			Annotations: map[string]string{v1alpha1.FencingTokenAnnotation: "7", v1alpha1.StoppingUntilAnnotation: note},
			Spec: coordinationv1.LeaseSpec{
				HolderIdentity: new("a"), LeaseDurationSeconds: new(int32(15)),
				AcquireTime: new(metav1.NewMicroTime(time.Unix(1, 0))), RenewTime: new(metav1.NewMicroTime(renewed)),
			},
		}
		if got := WorkStopsBy(l); !got.Equal(want) {
			t.Errorf("%q: got %s, want %s", note, got, want)
		}
	}
}
