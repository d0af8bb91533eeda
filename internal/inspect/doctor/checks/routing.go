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
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/resourceversion"
	"k8s.io/utils/ptr"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
)

// Routes holds the objects that route traffic to leaders. Unknown says why they could not be read.
type Routes struct {
	Unknown  string
	Services []*corev1.Service
	Slices   []*discoveryv1.EndpointSlice
	Pods     []metav1.ObjectMeta
}

var (
	routeOtherEndpoints = &Outcome{
		ID: "route-other-endpoints", Severity: Error,
		When:   "A Service that should reach only the leader has other ready endpoints too. Usually they are left over from when the Service had a selector.",
		Impact: "Traffic also goes to replicas that are not the leader, or to Pods that are gone.",
		Remedy: "Remove the Service's selector, and run `kubectl -n NAMESPACE delete endpoints NAME`. Then delete the EndpointSlice that doctor names.",
	}
	routeSliceMissing = &Outcome{
		ID: "route-slice-missing", Severity: Warning,
		When:   "In a namespace that has candidates, a Service has neither a selector nor an EndpointSlice.",
		Impact: "If the candidates name this Service in their flag `--service`, no traffic reaches the leader.",
		Remedy: "Create the EndpointSlices as in " + manual + "tasks/route-traffic.md, or permit the candidates to create endpointslices.",
	}
	routeForeignToken = &Outcome{
		ID: "route-foreign-token", Severity: Warning,
		When:   "An EndpointSlice has a higher fencing token than this cluster has issued, as after a restore from a backup.",
		Impact: "Traffic goes to an outdated address until a leader that uses this release of lease-coordinator rewrites the EndpointSlice.",
		Remedy: "Run `kubectl -n NAMESPACE annotate endpointslice NAME " + v1alpha1.FencingTokenAnnotation + "-`.",
	}
	routePortMismatch = &Outcome{
		ID: "route-port-mismatch", Severity: Error,
		When:   "A Service has a port that the leader's EndpointSlice does not list with the same name and protocol.",
		Impact: "No traffic reaches the leader on that port.",
		Remedy: "Give the port's name and protocol in the candidates' flag `--service`, as in `dns:dns=53/UDP`.",
	}
	routeNotRead = &Outcome{
		ID: "route-not-read", Severity: Note,
		When:   "doctor cannot list Services, EndpointSlices or Pods.",
		Impact: "Routing was not checked.",
		Remedy: "If your candidates use `--service` or `--leader-label`, ask for permission to list these resources.",
	}
	routeLabelOnStandby = &Outcome{
		ID: "route-stray-label", Severity: Error,
		When:   "A Pod that is not the leader has the label that marks the leader (`--leader-label`).",
		Impact: "Traffic that is meant for the leader also reaches that Pod.",
		Remedy: "Remove the label from the Pod and from its template.",
	}
)

var routingChecks = []Check{{
	ID: "routing", Question: "If a Service is meant to send traffic only to the leader, does it do so?",
	Outcomes: []*Outcome{routeOtherEndpoints, routeSliceMissing, routeForeignToken, routePortMismatch, routeLabelOnStandby, routeNotRead}, needs: parts(PartRoutes, PartCandidates, PartLeases), run: checkRouting,
}}

func checkRouting(exam *examination, f *findings) {
	if exam.Routes.Unknown != "" {
		// Most clusters route to no leader, so this does not change the exit code.
		f.add(routeNotRead, cluster, exam.Routes.Unknown)
		return
	}
	slicesByService := map[object][]*discoveryv1.EndpointSlice{}
	hasCandidates := map[string]bool{}
	for _, s := range exam.Routes.Slices {
		service := object{"Service", s.Namespace, s.Labels[discoveryv1.LabelServiceName]}
		slicesByService[service] = append(slicesByService[service], s)
	}
	for _, c := range exam.Candidates.List {
		hasCandidates[c.Namespace] = true
	}
	for _, s := range exam.Routes.Services {
		service := object{"Service", s.Namespace, s.Name}
		switch endpointSlices := slicesByService[service]; {
		case slices.ContainsFunc(endpointSlices, routesToLeader):
			checkEndpointSlices(f, service, s.Spec.Ports, endpointSlices)
		case len(endpointSlices) == 0 && len(s.Spec.Selector) == 0 && s.Spec.Type != corev1.ServiceTypeExternalName && hasCandidates[s.Namespace] &&
			s.Labels["component"] != "apiserver":
			f.add(routeSliceMissing, service, "has neither a selector nor an EndpointSlice")
		}
	}
	checkLeaderLabels(exam, f)
	if len(f.list) == 0 {
		f.fine("no Service or leader label is known to be wrong")
	}
}

func routesToLeader(s *discoveryv1.EndpointSlice) bool {
	return s.Labels[discoveryv1.LabelManagedBy] == v1alpha1.EndpointSliceManager
}

func checkEndpointSlices(f *findings, service object, ports []corev1.ServicePort, endpointSlices []*discoveryv1.EndpointSlice) {
	for _, s := range endpointSlices {
		// A fencing token is a resourceVersion from before the token was written, so it cannot exceed the slice's own resourceVersion.
		token := s.Annotations[v1alpha1.FencingTokenAnnotation]
		if comparison, err := resourceversion.CompareResourceVersion(token, s.ResourceVersion); err == nil && comparison > 0 {
			f.add(routeForeignToken, object{"EndpointSlice", s.Namespace, s.Name}, fmt.Sprintf("has fencing token %s at revision %s", token, s.ResourceVersion))
		}
		if !slices.ContainsFunc(s.Endpoints, func(e discoveryv1.Endpoint) bool { return ptr.Deref(e.Conditions.Ready, true) }) {
			continue
		}
		if !routesToLeader(s) {
			f.add(routeOtherEndpoints, service, "also has ready endpoints in EndpointSlice "+s.Name)
			continue
		}
		for _, servicePort := range ports {
			if !slices.ContainsFunc(s.Ports, func(p discoveryv1.EndpointPort) bool {
				return ptr.Deref(p.Name, "") == servicePort.Name && ptr.Deref(p.Protocol, corev1.ProtocolTCP) == servicePort.Protocol
			}) {
				f.add(routePortMismatch, service, fmt.Sprintf("has %s port %q, which EndpointSlice %s lacks", servicePort.Protocol, servicePort.Name, s.Name))
			}
		}
	}
}

// checkLeaderLabels reports Pods that have the leader's label but do not lead. It recognizes that label by an annotation with the same key,
// whose value is the lease and its fencing token.
func checkLeaderLabels(exam *examination, f *findings) {
	currentTerms := map[string]bool{}
	for _, l := range exam.Leases.List {
		currentTerms[l.Namespace+"/"+l.Name+" "+l.Annotations[v1alpha1.FencingTokenAnnotation]] = true
	}
	for _, leader := range exam.Routes.Pods {
		for _, key := range slices.Sorted(maps.Keys(leader.Labels)) {
			if !currentTerms[leader.Annotations[key]] {
				continue
			}
			leaderLease, _, _ := strings.Cut(leader.Annotations[key], " ")
			for _, p := range exam.Routes.Pods {
				podLease, _, _ := strings.Cut(p.Annotations[key], " ")
				if p.Namespace == leader.Namespace && p.Name != leader.Name && p.Labels[key] == leader.Labels[key] &&
					(podLease == leaderLease || podLease == "" && podinfo.Replicas(p.Labels, leader.Labels)) {
					f.add(routeLabelOnStandby, object{"Pod", p.Namespace, p.Name}, fmt.Sprintf("has label %s=%s, but %s leads", key, p.Labels[key], leader.Name))
				}
			}
		}
	}
}
