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

package stale

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

func TestRemedyLeavesOutAnOwnerThatCannotExist(t *testing.T) {
	for _, owner := range []metav1.OwnerReference{{Kind: "StatefulSet", Name: "web;>ran"}, {Kind: "$(ran)", Name: "web"}} {
		owner.APIVersion, owner.Controller = "apps/v1", new(true)
		a := Adoption{Lease: types.NamespacedName{Namespace: "shop", Name: "op"}, Holder: &corev1.Pod{Namespace: "shop", OwnerReferences: []metav1.OwnerReference{owner}}}
		if got := a.Remedy("leasectl"); strings.Contains(got, "ran") {
			t.Errorf("%+v: %s", owner, got)
		}
	}
}
