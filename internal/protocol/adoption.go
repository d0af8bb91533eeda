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
	"errors"
	"fmt"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// SteeringPolicy names the admission policy of config/pods, and its binding.
const SteeringPolicy = "lease-coordinator-steering"

// MaxAdoptedPods is the maximum number of Pods that a selector may match. maxSelectorBytes is the maximum length of a selector.
const (
	MaxAdoptedPods   = 250
	maxSelectorBytes = 1024
)

// Steered reports whether a coordinator has marked the Lease, which may be nil, as adopted.
func Steered(lease *coordinationv1.Lease) bool {
	return lease != nil && lease.Labels[v1alpha1.SteeredLabel] != ""
}

// PodSelection says which Pods compete for a lease. The zero value selects none.
type PodSelection struct {
	// Namespace is the namespace of the Pods. "" means the namespace of the Lease.
	Namespace string
	// Selector is a label selector.
	Selector string
	// Container names the container that takes part in the election; "" if the operator has not named one.
	Container string
}

// PublishedSelection returns the selection that the coordinator has published on a Lease.
func PublishedSelection(lease *coordinationv1.Lease) PodSelection {
	return PodSelection{
		Namespace: lease.Annotations[v1alpha1.SelectorNamespaceAnnotation],
		Selector:  lease.Annotations[v1alpha1.SelectorAnnotation],
		Container: lease.Annotations[v1alpha1.SelectorContainerAnnotation],
	}
}

// Notes returns the annotations that publish the selection.
func (s PodSelection) Notes() Notes {
	return Notes{
		v1alpha1.SelectorNamespaceAnnotation: s.Namespace, v1alpha1.SelectorAnnotation: s.Selector, v1alpha1.SelectorContainerAnnotation: s.Container,
	}
}

// ParseSelector parses the selector of an adopted lease's Pods. It refuses one that selects everything.
func ParseSelector(text string) (labels.Selector, error) {
	if len(text) > maxSelectorBytes {
		return nil, fmt.Errorf("the selector is longer than %d bytes", maxSelectorBytes)
	}
	selector, err := labels.Parse(text)
	switch {
	case err != nil:
		return nil, fmt.Errorf("invalid selector %q: %w", text, err)
	case selector.Empty():
		return nil, errors.New("the selector is empty")
	}
	return selector, nil
}

// HolderLeads reports whether the Lease's holder has started to lead. An appointee leads from its first renewal. The elector of an adopted
// lease leads as soon as it has acquired the Lease, and may not renew for half a minute.
func HolderLeads(lease *coordinationv1.Lease) bool {
	state := Read(lease)
	if state.Renewal() || !Steered(lease) {
		return state.Renewal()
	}
	// A coordinator that names a Pod as the holder states the reservation's window as the duration. An elector that renews
	// rarely gets a shorter one, and leads by it without a write.
	isNamedByCoordinator := state.Duration == ReservationOf(lease).Window
	return state.Appointment() && HeldBy(lease) != "" && !isNamedByCoordinator
}
