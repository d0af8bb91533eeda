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

package route

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/pkg/fencing"
)

// slice is the EndpointSlice of a Service for one IP family: a slice has addresses of one family only, which cannot be
// changed. The Service has no selector, so that nobody else makes slices for it:
// https://kubernetes.io/docs/concepts/services-networking/service/#services-without-selectors
type slice struct {
	service string
	// ports are as the flag says; if it says nothing, those in the object stay.
	ports []discoveryv1.EndpointPort
	// lastPorts are those that the object last had, in case it is deleted.
	lastPorts []discoveryv1.EndpointPort
	pod       pod
	address   netip.Addr
}

func (s *slice) name() string {
	if s.address.Is4() {
		return s.service + "-ipv4"
	}
	return s.service + "-ipv6"
}

// plan returns what to write for the slice to lead here in the term of that token or, unless leads, nowhere; nil if it does
// so already. What a former leader sent before the term may still be under way, and is refused: the write changes the
// object, at the latest by the token, and each write is for one version of it.
func (s *slice) plan(there *discoveryv1.EndpointSlice, token string, leads bool) (patch, error) {
	if written := there.Annotations[v1alpha1.FencingTokenAnnotation]; fencing.Later(written, token) {
		return nil, fmt.Errorf("%w: annotation %s is %s, and the token of this one %s", errLater, v1alpha1.FencingTokenAnnotation, written, token)
	}
	want := there.DeepCopy()
	metav1.SetMetaDataLabel(&want.ObjectMeta, discoveryv1.LabelServiceName, s.service)
	metav1.SetMetaDataLabel(&want.ObjectMeta, discoveryv1.LabelManagedBy, v1alpha1.EndpointSliceManager)
	metav1.SetMetaDataAnnotation(&want.ObjectMeta, v1alpha1.FencingTokenAnnotation, token)
	if want.Endpoints = nil; leads {
		want.Endpoints = []discoveryv1.Endpoint{s.endpoint()}
	}
	if len(s.ports) > 0 {
		want.Ports = s.portsOver(there.Ports)
	}
	if equality.Semantic.DeepEqual(there, want) {
		return nil, nil
	}
	return patch{
		"metadata":  patch{"resourceVersion": there.ResourceVersion, "labels": want.Labels, "annotations": want.Annotations},
		"endpoints": want.Endpoints,
		"ports":     want.Ports,
	}, nil
}

// portsOver returns the flag's ports, with the protocol and appProtocol that those of the same names have.
func (s *slice) portsOver(there []discoveryv1.EndpointPort) []discoveryv1.EndpointPort {
	ports := slices.Clone(s.ports)
	for i := range ports {
		p := &ports[i]
		for _, old := range there {
			if ptr.Deref(old.Name, "") == ptr.Deref(p.Name, "") {
				p.Protocol, p.AppProtocol = cmp.Or(p.Protocol, old.Protocol), old.AppProtocol
			}
		}
		// As the API server fills it in, so that nothing seems to differ.
		p.Protocol = cmp.Or(p.Protocol, new(corev1.ProtocolTCP))
	}
	return ports
}

func (s *slice) empty() *discoveryv1.EndpointSlice {
	empty := &discoveryv1.EndpointSlice{Name: s.name(), AddressType: discoveryv1.AddressTypeIPv6, Ports: s.lastPorts}
	if s.address.Is4() {
		empty.AddressType = discoveryv1.AddressTypeIPv4
	}
	return empty
}

func (s *slice) endpoint() discoveryv1.Endpoint {
	e := discoveryv1.Endpoint{Addresses: []string{s.address.String()}, Conditions: discoveryv1.EndpointConditions{Ready: new(true)}}
	if s.pod.node != "" {
		// Services with a traffic policy of Local need it.
		e.NodeName = &s.pod.node
	}
	if s.pod.name != "" {
		e.TargetRef = &corev1.ObjectReference{Kind: "Pod", Namespace: s.pod.namespace, Name: s.pod.name, UID: s.pod.uid}
	}
	return e
}
