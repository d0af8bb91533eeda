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

package announced

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	netutils "k8s.io/utils/net"
	"k8s.io/utils/ptr"

	"github.com/lease-coordinator/coordinator/internal/podcandidate"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

const (
	// DefaultGracePeriod is how long the kubelet lets a Pod stop, unless the Pod says otherwise.
	DefaultGracePeriod = corev1.DefaultTerminationGracePeriodSeconds * time.Second
	// defaultRenewDeadline is that of kube-controller-manager and kube-scheduler.
	defaultRenewDeadline = 10 * time.Second
	// endpointAnnotation is where kubeadm records the host:port that a kube-apiserver advertises.
	endpointAnnotation = "kubeadm.kubernetes.io/kube-apiserver.advertise-address.endpoint"
)

// ControlPlane has the objects that show where the kube-apiservers run, and with which timings. Any may be missing. Read-only.
type ControlPlane struct {
	Nodes *podcandidate.Nodes
	// Servers has the Pods of kube-apiserver, and Components those that elect a leader.
	Servers, Components []*corev1.Pod
}

// IsServer reports whether the Pod is a kube-apiserver's, by the labels of kubeadm and kOps.
func IsServer(pod *corev1.Pod) bool {
	return pod.Labels["component"] == "kube-apiserver" || pod.Labels["k8s-app"] == "kube-apiserver"
}

// NodeAt returns the node of the kube-apiserver that advertises an address, host:port; "" unless exactly one fits. The Pods count first,
// because a Node with two networks reports the address of only one.
func (p ControlPlane) NodeAt(address string) string {
	var nodes []string
	for _, pod := range p.Servers {
		if advertises(pod, address) && !slices.Contains(nodes, pod.Spec.NodeName) {
			nodes = append(nodes, pod.Spec.NodeName)
		}
	}
	switch len(nodes) {
	case 0:
		return p.Nodes.At(address)
	case 1:
		return nodes[0]
	}
	return ""
}

func advertises(server *corev1.Pod, address string) bool {
	for _, flag := range []string{"advertise-address", "bind-address"} {
		if ip := netutils.ParseIPSloppy(podinfo.Flag(server, flag)); ip != nil && !ip.IsUnspecified() {
			return ip.String() == podcandidate.IPOf(address)
		}
	}
	return server.Annotations[endpointAnnotation] == address
}

// ShutdownDelay returns for how long the Pod's kube-apiserver serves after it has announced its stop; 0 if it announces none.
func ShutdownDelay(server *corev1.Pod) time.Duration {
	return max(0, min(durationFlag(server, "shutdown-delay-duration", 0), GracePeriod(server)))
}

// GracePeriod returns how long the kubelet lets the Pod stop.
func GracePeriod(pod *corev1.Pod) time.Duration {
	return time.Duration(ptr.Deref(pod.Spec.TerminationGracePeriodSeconds, corev1.DefaultTerminationGracePeriodSeconds)) * time.Second
}

func (p ControlPlane) shutdownDelayOn(node string) time.Duration {
	if pod := podOn(node, p.Servers); pod != nil {
		return ShutdownDelay(pod)
	}
	return 0
}

// NeededDelay returns the shortest shutdown delay in which a client-go leader with these timings is replaced: the servers are asked, the
// leader renews once more and gives up, and the kubelet reports its exit.
func NeededDelay(renewDeadline, retryPeriod time.Duration) time.Duration {
	const exitReport = time.Second
	return (quietPeriod + max(AskPeriod, retryPeriod) + retryPeriod + renewDeadline + exitReport).Round(time.Second)
}

// TimingsOf returns those in the flags of a component's Pod, or else their defaults.
func TimingsOf(component *corev1.Pod) (renewDeadline, retryPeriod time.Duration) {
	return durationFlag(component, "leader-elect-renew-deadline", defaultRenewDeadline),
		durationFlag(component, "leader-elect-retry-period", protocol.DefaultRetryPeriod)
}

// workAfterRenewalOn returns how long the holder on that node works after its last renewal. Its flags say so, unless the Lease shows that
// its timings come from elsewhere, such as a configuration file.
func (p ControlPlane) workAfterRenewalOn(node string, holder *protocol.Tracker) time.Duration {
	pod := podOn(node, p.Components)
	if pod != nil && durationFlag(pod, "leader-elect-lease-duration", protocol.DefaultClaim).Truncate(time.Second) == holder.Held.Claim() {
		renewDeadline, retryPeriod := TimingsOf(pod)
		return retryPeriod + renewDeadline
	}
	return protocol.TypicalWorkAfterRenewal(holder.Held.Claim(), holder.Pace)
}

func durationFlag(pod *corev1.Pod, name string, byDefault time.Duration) time.Duration {
	if value, err := time.ParseDuration(podinfo.Flag(pod, name)); err == nil {
		return value
	}
	return byDefault
}

func podOn(node string, pods []*corev1.Pod) *corev1.Pod {
	if i := slices.IndexFunc(pods, func(pod *corev1.Pod) bool { return pod.Spec.NodeName == node }); i >= 0 {
		return pods[i]
	}
	return nil
}
