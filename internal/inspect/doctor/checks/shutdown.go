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
	"cmp"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/lease-coordinator/coordinator/internal/election/announced"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
)

const shutdownDelayRemedy = "Give kube-apiserver SUBJECT (" + manual + "tasks/upgrade-tools.md#kubeadm)."

var (
	shutdownDelayMissing = &Outcome{
		ID: "shutdown-delay-missing", Severity: Warning,
		When:   "A kube-apiserver has no shutdown delay.",
		Impact: "This kube-apiserver stops without warning. A leader on its node then loses its lease, as with plain leader election.",
		Remedy: shutdownDelayRemedy,
	}
	shutdownDelayShort = &Outcome{
		ID: "shutdown-delay-short", Severity: Warning,
		When:   "A kube-apiserver's shutdown delay, or its Pod's grace period, is too short for the renew deadline of kube-controller-manager or kube-scheduler.",
		Impact: "A leader on its node may be unable to step down in time, and is then not moved. As with plain leader election, it loses its lease unless this kube-apiserver is back within the renew deadline.",
		Remedy: shutdownDelayRemedy + " Or shorten the component's `--leader-elect-renew-deadline`.",
	}
	shutdownNodeUnknown = &Outcome{
		ID: "shutdown-node-unknown", Severity: Warning,
		When:   "No single Node or kube-apiserver Pod has the address that a kube-apiserver advertises.",
		Impact: "No leader is moved when this kube-apiserver announces its stop.",
		Remedy: "Give each kube-apiserver an address of its own node in `--advertise-address`, and not a virtual IP. If it does not run as a static Pod, that must be an address in the Node's status.",
	}
)

var shutdownChecks = []Check{{
	ID: "shutdown-delay", Question: "With `--drain-on-apiserver-shutdown`, does each kube-apiserver announce its stop early enough, and is its node known?",
	Outcomes: []*Outcome{shutdownDelayMissing, shutdownDelayShort, shutdownNodeUnknown}, needs: parts(PartSettings, PartPods, PartControlPlane), run: checkShutdownDelay,
}}

// ControlPlane is read only if the coordinator follows announced stops or runs as static Pods, or if a guard is installed.
type ControlPlane struct {
	announced.ControlPlane
	// Addresses are those in the EndpointSlice default/kubernetes, as host:port.
	Addresses []string
	// Unknown says why the Pods could not be read, and AddressesUnknown why the addresses or the Nodes could not.
	Unknown, AddressesUnknown string
}

func checkShutdownDelay(x *examination, f *findings) {
	plane := x.ControlPlane
	switch {
	case !x.followsAnnouncedStops():
		f.fine("not needed without --drain-on-apiserver-shutdown")
		return
	case plane.Unknown != "":
		f.unchecked(cluster, plane.Unknown)
		return
	case len(plane.Servers) == 0:
		f.unchecked(cluster, "no kube-apiserver runs as a Pod in kube-system")
	}
	checkServerNodes(plane, f)
	var needed time.Duration
	for _, pod := range plane.Components {
		needed = max(needed, announced.NeededDelay(announced.TimingsOf(pod)))
	}
	needed = cmp.Or(needed, announced.NeededDelay(announced.TimingsOf(&corev1.Pod{})))
	for _, pod := range plane.Servers {
		about, remedy := object{"Pod", pod.Namespace, pod.Name}, values{"SUBJECT": shutdownDelayAdvice(needed)}
		switch delay := announced.ShutdownDelay(pod); {
		case delay == 0:
			f.add(shutdownDelayMissing, about, "has no --shutdown-delay-duration", remedy)
		case delay < needed:
			f.add(shutdownDelayShort, about, fmt.Sprintf("serves for %s after it announces its stop, and a leader needs %s to step down", seconds(delay), seconds(needed)), remedy)
		}
	}
	if len(f.list) == 0 {
		f.fine(fmt.Sprintf("%s with a shutdown delay of at least %s", plural(len(plane.Servers), "kube-apiserver"), seconds(needed)))
	}
}

func checkServerNodes(plane ControlPlane, f *findings) {
	if plane.AddressesUnknown != "" {
		f.unchecked(cluster, plane.AddressesUnknown)
		return
	}
	if !slices.ContainsFunc(plane.Components, podinfo.IsStatic) {
		// The coordinator watches the Pods of kube-apiserver only beside static Pods of the components.
		plane.Servers = nil
	}
	for _, address := range plane.Addresses {
		if plane.NodeAt(address) == "" {
			f.add(shutdownNodeUnknown, cluster, "no single node fits the kube-apiserver at "+address)
		}
	}
}

func (x *examination) followsAnnouncedStops() bool {
	return x.Settings != nil && len(x.Settings.DrainOnShutdown) > 0
}

// shutdownDelayAdvice names the settings for a kube-apiserver. It adds the time in which the successor takes over, because the active
// coordinator may depend on the same kube-apiserver.
func shutdownDelayAdvice(needed time.Duration) string {
	const takeOver, exit = 4 * time.Second, 5 * time.Second
	delay := needed + takeOver
	advice := fmt.Sprintf("`--shutdown-delay-duration=%.0fs`", delay.Seconds())
	if delay+exit > announced.DefaultGracePeriod {
		advice += fmt.Sprintf(" and `terminationGracePeriodSeconds: %.0f`", (delay + exit).Seconds())
	}
	return advice
}
