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

package strategy

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// Pod is what is known of a candidate that cannot be pinged. Readiness is left out, since some controllers tie it to leading.
type Pod struct {
	// Hosts are the names with which its holderIdentity may begin.
	Hosts []string
	// Unavailable completes a sentence on why it cannot be chosen; "" if it can.
	Unavailable string
	// Flapping is set if its container has restarted repeatedly, and last ran only briefly.
	Flapping bool
	// NodeLost is set if its status is outdated, because its kubelet has fallen silent.
	NodeLost bool
	// Program is what its container runs, whatever the version. Pods that compete for one lease run the same.
	Program string
}

// briefly is less than a leader takes to start and be revoked.
const briefly = 10 * time.Second

// FromPod returns the candidate that a Pod is for a lease. Renewed is when its container started.
func FromPod(pod *corev1.Pod, lease string) *Candidate {
	container := electingContainer(pod)
	binary, emulation := versionsOf(pod, container)
	c := NewCandidate(pod, Spec{LeaseName: lease, BinaryVersion: binary, EmulationVersion: emulation, Strategy: v1alpha1.OldestEmulationVersion})
	c.Kind, c.Node, c.ObeysAnnotations = Adopted, pod.Spec.NodeName, false
	c.Pod = &Pod{Hosts: HostsOf(pod), Unavailable: "is not running", Program: programOf(container)}
	for _, status := range pod.Status.ContainerStatuses {
		switch state, last := status.State, status.LastTerminationState.Terminated; {
		case status.Name != container.Name:
		case state.Running != nil && pod.Status.Phase != corev1.PodFailed:
			c.Renewed, c.Pod.Unavailable = state.Running.StartedAt.Time, ""
			c.Pod.NodeLost = status.Ready && slices.ContainsFunc(pod.Status.Conditions, byNodeController)
			c.Pod.Flapping = status.RestartCount > 1 && last != nil && last.FinishedAt.Sub(last.StartedAt.Time) < briefly
		case state.Waiting != nil && state.Waiting.Reason != "":
			c.Pod.Unavailable += " (" + state.Waiting.Reason + ")"
		}
	}
	if electionOff.MatchString(commandLine(container)) {
		c.Pod.Unavailable = "has leader election turned off"
	}
	if pod.DeletionTimestamp != nil {
		c.Pod.Unavailable = "is terminating"
	}
	return c
}

// byNodeController reports whether the condition is what the node controller writes on the Pods of a node that is not ready. It leaves
// the containers' statuses as they are, and unlike the kubelet it gives no reason.
func byNodeController(c corev1.PodCondition) bool {
	return c.Type == corev1.PodReady && c.Status != corev1.ConditionTrue && c.Reason == ""
}

var electionOff = regexp.MustCompile(`(?:^| )--?(?:enable-)?leader-elect(?:ion)?=false(?: |$)`)

func commandLine(c corev1.Container) string {
	return strings.Join(slices.Concat(c.Command, c.Args), " ")
}

// programOf returns the name of the container's command, or else of its image, with its subcommand.
func programOf(c corev1.Container) string {
	words := slices.Concat(c.Command, c.Args)
	if len(c.Command) == 0 {
		image, _, _ := strings.Cut(c.Image, "@")
		image, _, _ = strings.Cut(path.Base(image), ":")
		words = slices.Insert(words, 0, image)
	}
	if len(words) > 1 && len(validation.IsDNS1123Label(words[1])) == 0 {
		return path.Base(words[0]) + " " + words[1]
	}
	return path.Base(words[0])
}

// Holds reports whether a holderIdentity is the Pod's: one of its hosts, alone or before an underscore. config/pods does the same.
func (p *Pod) Holds(identity string) bool {
	host, _, _ := strings.Cut(identity, "_")
	return slices.Contains(p.Hosts, host)
}

// HostsOf returns Pod.Hosts.
func HostsOf(pod *corev1.Pod) []string {
	// The kubelet shortens a host name like this.
	short := strings.TrimRight(pod.Name[:min(len(pod.Name), validation.DNS1123LabelMaxLength)], "-.")
	hosts := []string{pod.Name, cmp.Or(pod.Spec.Hostname, short)}
	if pod.Spec.HostNetwork && pod.Spec.NodeName != "" {
		unqualified, _, _ := strings.Cut(pod.Spec.NodeName, ".")
		hosts = []string{pod.Name, pod.Spec.NodeName, unqualified}
	}
	return slices.Compact(hosts)
}

// defaultContainerAnnotation is kubectl's.
const defaultContainerAnnotation = "kubectl.kubernetes.io/default-container"

// electingContainer returns the one that an annotation names, or else the first with a flag for leader election, or else the first.
func electingContainer(pod *corev1.Pod) (found corev1.Container) {
	elects := func(c corev1.Container) bool {
		return strings.Contains(commandLine(c), "leader-elect")
	}
	for i, c := range pod.Spec.Containers {
		if c.Name == cmp.Or(pod.Annotations[v1alpha1.ContainerAnnotation], pod.Annotations[defaultContainerAnnotation]) {
			return c
		}
		if i == 0 || elects(c) && !elects(found) {
			found = c
		}
	}
	return found
}

var emulatedVersion = regexp.MustCompile(`--emulated-version[= ](?:(?:\S*,)?kube=)?v?([0-9]+\.[0-9]+)`)

// versionsOf ranks Pods without a version as equals, below every release.
func versionsOf(pod *corev1.Pod, c corev1.Container) (binary, emulation string) {
	binary = protocol.Unreleased(v1alpha1.OldestEmulationVersion)
	emulation = binary
	image, _, _ := strings.Cut(c.Image, "@")
	_, tag, _ := strings.Cut(image[strings.LastIndex(image, "/")+1:], ":")
	for _, text := range []string{tag, pod.Labels["app.kubernetes.io/version"]} {
		// Neither can have a "+". Without a dot, it may be a date or a commit.
		if v := ParseVersion(strings.Replace(text, "_", "+", 1)); v.Err == nil && strings.Contains(text, ".") {
			binary, emulation = v.Semver.String(), fmt.Sprintf("%d.%d.0", v.Semver.Major, v.Semver.Minor)
		}
	}
	if flag := emulatedVersion.FindStringSubmatch(commandLine(c)); flag != nil {
		emulation = flag[1] + ".0"
	}
	return binary, emulation
}
