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
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// Witness ties a term to the container that renews it, to recognise proof of its death (rule 29). The zero value knows none.
//
// A process cannot know its container's ID, and a status may be late. So the ID is the one that was reported as running during a
// renewal, and the report of its exit must enclose the term's renewals. Those are compared with the kubelet's stamps alone, which
// come from the same clock.
type Witness struct {
	holderPod, token string
	// firstRenewal is the first one of the term that was seen.
	firstRenewal Stamp
	containerID  string
}

// Exited takes the last renewal and the Pod that it names, whenever either changes, and reports whether the holder is proven dead.
func (w *Witness) Exited(l Lease, pod *corev1.Pod) bool {
	if w.holderPod != l.HolderPod || w.token != l.Token {
		*w = Witness{holderPod: l.HolderPod, token: l.Token, firstRenewal: l.Renewed}
	}
	status, noProof := HolderContainer(l, pod)
	if noProof != "" {
		w.containerID = ""
		return false
	}
	exited := w.provenBy(status.State.Terminated, l) || w.provenBy(status.LastTerminationState.Terminated, l)
	if exited && !w.mayBeHolder(status.State.Running) {
		return true
	}
	if status.State.Running != nil {
		w.containerID = status.ContainerID
	}
	return false
}

// mayBeHolder reports whether a container, nil for none, was already running at the first renewal. If the node's clock was set back, the
// stamps of an earlier container enclose that renewal too.
func (w *Witness) mayBeHolder(running *corev1.ContainerStateRunning) bool {
	return running != nil && !running.StartedAt.IsZero() && !running.StartedAt.After(w.firstRenewal.time())
}

func (w *Witness) provenBy(exit *corev1.ContainerStateTerminated, l Lease) bool {
	if exit == nil || exit.ContainerID != w.containerID {
		return false
	}
	// The kubelet's stamps are rounded down to seconds.
	first, last := w.firstRenewal.time(), l.Renewed.time()
	ranAtFirst := first.After(exit.StartedAt.Time) && first.Before(exit.FinishedAt.Time)
	ranAtLast := last.After(exit.StartedAt.Time) && last.Before(exit.FinishedAt.Add(time.Second))
	return ranAtFirst && ranAtLast
}

// NoProof is why no report of the kubelet can prove a holder dead; "" if one can. Programs read the values.
type NoProof string

// The values of NoProof.
const (
	// PodNotNamed: the Lease does not say in which Pod its holder runs.
	PodNotNamed NoProof = "PodNotNamed"
	// PodNotLabelled: no Pod of that name in the Lease's namespace has v1alpha1.CandidateLabel.
	PodNotLabelled NoProof = "PodNotLabelled"
	// PodUIDDiffers: the Pod was replaced, or is the mirror of a static Pod.
	PodUIDDiffers NoProof = "PodUIDDiffers"
	// ProcessesShared: the Pod shares a process namespace, so the holder's children may outlive its container.
	ProcessesShared NoProof = "ProcessesShared"
	// ContainerAmbiguous: the holder may run in more than one of the Pod's containers.
	ContainerAmbiguous NoProof = "ContainerAmbiguous"
	// ContainerNotAnnotated: the Pod has several containers, and v1alpha1.ContainerAnnotation does not name the holder's.
	ContainerNotAnnotated NoProof = "ContainerNotAnnotated"
	// ContainerNotReported: the holder runs in an init, sidecar or ephemeral container, or in one that has no status yet.
	ContainerNotReported NoProof = "ContainerNotReported"
	// ExitUnconfirmed: the kubelet or the runtime may have made up an exit of the container, which may then still run.
	ExitUnconfirmed NoProof = "ExitUnconfirmed"

	// NotRenewed: the plain elector that holds the lease has yet to renew it.
	NotRenewed NoProof = "NotRenewed"
	// PodNotFound: none of the selected Pods is certain to have the holder's identity.
	PodNotFound NoProof = "PodNotFound"
	// PodAmbiguous: more than one Pod has fitted the holder's identity during this term.
	PodAmbiguous NoProof = "PodAmbiguous"
	// ContainerNotOfTerm: the container that is reported did not run throughout the term.
	ContainerNotOfTerm NoProof = "ContainerNotOfTerm"
	// ObservedOnly: the coordinator does not write to the adopted lease.
	ObservedOnly NoProof = "ObservedOnly"
)

// HolderContainer returns the status of the container with which all of the holder's work ends, or else why none is certain.
// pod is the one that the Lease names; nil if there is none.
func HolderContainer(l Lease, pod *corev1.Pod) (*corev1.ContainerStatus, NoProof) {
	holder := l.Pod()
	switch {
	case holder == Pod{}:
		return nil, PodNotNamed
	case pod == nil || pod.Labels[v1alpha1.CandidateLabel] != "true":
		return nil, PodNotLabelled
	case holder.UID != string(pod.UID):
		return nil, PodUIDDiffers
	case sharesProcesses(pod):
		return nil, ProcessesShared
	}
	name, certain := containerOf(holder, &pod.Spec)
	if !certain {
		return nil, ContainerAmbiguous
	}
	// One of several may hold the lease for another, so the Pod has to say that it does not.
	if len(longRunning(&pod.Spec)) > 1 && pod.Annotations[v1alpha1.ContainerAnnotation] != name {
		return nil, ContainerNotAnnotated
	}
	i := slices.IndexFunc(pod.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool { return s.Name == name })
	if i < 0 {
		return nil, ContainerNotReported
	}
	status := &pod.Status.ContainerStatuses[i]
	if mayBeLost(*status) {
		return nil, ExitUnconfirmed
	}
	return status, ""
}

// containerOf returns the name of the container in which the holder runs.
func containerOf(holder Pod, spec *corev1.PodSpec) (name string, certain bool) {
	possible := mayRunHolder(spec)
	isNamed := func(c corev1.Container) bool { return c.Name == holder.Container }
	// A name that the Pod does not have means something else to the program.
	if slices.ContainsFunc(possible, isNamed) || slices.ContainsFunc(spec.InitContainers, isNamed) {
		// Copied variables make a container state the name of another.
		stated := corev1.EnvVar{Name: ContainerVariable, Value: holder.Container}
		posesAsNamed := func(c corev1.Container) bool { return !isNamed(c) && slices.Contains(c.Env, stated) }
		return holder.Container, !slices.ContainsFunc(possible, posesAsNamed)
	}
	if len(possible) != 1 {
		return "", false
	}
	return possible[0].Name, true
}

func sharesProcesses(pod *corev1.Pod) bool {
	return pod.Spec.HostPID || ptr.Deref(pod.Spec.ShareProcessNamespace, false)
}

// mayRunHolder returns the long-running containers and those of kubectl debug.
func mayRunHolder(spec *corev1.PodSpec) []corev1.Container {
	containers := longRunning(spec)
	for _, c := range spec.EphemeralContainers {
		containers = append(containers, corev1.Container(c.EphemeralContainerCommon))
	}
	return containers
}

// longRunning returns the regular containers and the sidecars.
func longRunning(spec *corev1.PodSpec) []corev1.Container {
	containers := slices.Clone(spec.Containers)
	for _, c := range spec.InitContainers {
		if c.RestartPolicy != nil {
			containers = append(containers, c)
		}
	}
	return containers
}

// mayBeLost counts the last state, too: the kubelet starts a second container beside one that it wrongly takes for dead.
func mayBeLost(s corev1.ContainerStatus) bool {
	return unconfirmed(s.State.Terminated) || unconfirmed(s.LastTerminationState.Terminated)
}

// unconfirmed reports whether there is an exit that may not have been observed. What the kubelet makes up has no container ID.
// containerd, CRI-O and Docker use code 255 for a container that they have lost track of, and CRI-O -1 for a missing code, all of
// them also with the reasons of real exits.
func unconfirmed(exit *corev1.ContainerStateTerminated) bool {
	if exit == nil {
		return false
	}
	ordinaryReason := slices.Contains([]string{"Completed", "Error", "OOMKilled"}, exit.Reason)
	ordinaryCode := 0 <= exit.ExitCode && exit.ExitCode < 255
	return exit.ContainerID == "" || !ordinaryReason || !ordinaryCode
}
