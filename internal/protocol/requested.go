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

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// AdoptionPolicy names the admission policy of config/pods that checks who names Pods of another namespace, and its binding.
const AdoptionPolicy = "lease-coordinator-adoption"

// RequestedSelection returns the Pods that the annotations of a Lease name. binding is the UID of the binding AdoptionPolicy; "" if
// there is none.
//
// Admission checks no object that is already stored. So another namespace counts only together with that UID, which nobody could
// have written before the check was installed.
func RequestedSelection(annotations map[string]string, bindingUID types.UID) PodSelection {
	namespace, uid, _ := strings.Cut(annotations[v1alpha1.AdoptNamespaceAnnotation], " ")
	passedAdmission := bindingUID != "" && types.UID(uid) == bindingUID
	if annotations[v1alpha1.AdoptAnnotation] == "" || namespace != "" && !passedAdmission {
		return PodSelection{}
	}
	return PodSelection{Namespace: namespace, Selector: annotations[v1alpha1.AdoptAnnotation], Container: annotations[v1alpha1.AdoptContainerAnnotation]}
}

// Request returns the annotations from which RequestedSelection reads the selection.
func (s PodSelection) Request(bindingUID types.UID) Notes {
	notes := Notes{v1alpha1.AdoptAnnotation: s.Selector, v1alpha1.AdoptContainerAnnotation: s.Container, v1alpha1.AdoptNamespaceAnnotation: ""}
	if s.Namespace != "" {
		notes[v1alpha1.AdoptNamespaceAnnotation] = s.Namespace + " " + string(bindingUID)
	}
	return notes
}

// IsElection reports whether a Lease is neither a heartbeat nor the lock of a coordinator.
func IsElection(lease *coordinationv1.Lease) bool {
	return lease.Namespace != "kube-node-lease" && lease.Labels["apiserver.kubernetes.io/identity"] == "" &&
		(lease.Namespace != v1alpha1.InTreeLockNamespace || lease.Name != v1alpha1.InTreeLockName) &&
		!strings.HasPrefix(HolderOf(lease), v1alpha1.CoordinatorIdentityPrefix)
}
