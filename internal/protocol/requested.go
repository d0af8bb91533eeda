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

// AdoptionPolicy is the name of an admission policy in config/pods, and of its binding. The policy checks that a user may select Pods in
// another namespace.
const AdoptionPolicy = "lease-coordinator-adoption"

// RequestedSelection returns the Pod selection that a Lease's annotations request. bindingUID is the UID of the AdoptionPolicy binding; ""
// if the binding does not exist.
//
// Admission does not check objects that are already stored. So a request for another namespace counts only if it includes that UID, which
// no client could have written before the policy was installed.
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
