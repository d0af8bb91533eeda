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

package policies

import (
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// Readiness yields the stored Ready condition of each policy, and nothing unless the coordinator is active. A policy whose status has not
// been written for its current generation is reported as pending.
func (c *Controller) Readiness(yield func(types.NamespacedName, metav1.Condition) bool) {
	if !c.Active() {
		return
	}
	for key, cached := range c.snapshot() {
		ready := meta.FindStatusCondition(cached.status.Conditions, v1alpha1.LeasePolicyReady)
		if ready == nil || ready.ObservedGeneration != cached.policy.Generation {
			ready = &metav1.Condition{Status: metav1.ConditionUnknown, Reason: v1alpha1.PolicyPending}
		}
		if !yield(key, *ready) {
			return
		}
	}
}
