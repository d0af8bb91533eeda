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

package podinfo

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// proofOfExit returns the proof that the exit of the holder's container is.
func proofOfExit(doubted bool) protocol.Proof {
	if doubted {
		return protocol.ProvenIfSilent
	}
	return protocol.Proven
}

// Witness ties a term to the container that renews it, to recognise proof of its death (rule 29). The zero value knows none.
//
// A process cannot know its container's ID, and a status may be late. So the ID is the one that was reported as running during a
// renewal, and the report of its exit must enclose the term's renewals. Those are compared with the kubelet's stamps alone, which
// come from the same clock.
type Witness struct {
	holderPod, token string
	// firstRenewal is the first one of the term that was seen.
	firstRenewal protocol.Stamp
	containerID  string
	// lost is set once an unconfirmed exit was reported during the term, even if later reports hide it.
	lost bool
}

// See takes the last renewal and the Pod that it names, whenever either changes.
func (w *Witness) See(l protocol.Lease, pod *corev1.Pod) protocol.Proof {
	if w.holderPod != l.HolderPod || w.token != l.Token {
		*w = Witness{holderPod: l.HolderPod, token: l.Token, firstRenewal: l.Renewed}
	}
	status, noProof := HolderContainer(l, pod)
	if noProof != "" {
		w.containerID, w.lost = "", w.lost || noProof == protocol.ExitUnconfirmed
		return protocol.Unproven
	}
	w.lost = w.lost || mayBeLost(*status)
	exited := w.provenBy(status.State.Terminated, l) || w.provenBy(status.LastTerminationState.Terminated, l)
	if exited && !w.mayBeHolder(status.State.Running) {
		return proofOfExit(w.lost)
	}
	if status.State.Running != nil {
		w.containerID = status.ContainerID
	}
	return protocol.Unproven
}

// Outlook returns what would prove the holder dead; see HolderContainer. The witness may be nil.
func (w *Witness) Outlook(l protocol.Lease, pod *corev1.Pod) Outlook {
	status, noProof := HolderContainer(l, pod)
	o := Outlook{Pod: l.Pod().Name, NoProof: noProof}
	if noProof == "" {
		o.Containers = []string{status.Name}
		o.Proof = proofOfExit(mayBeLost(*status) || w != nil && w.lost)
	}
	return o
}

// mayBeHolder reports whether a container, nil for none, was already running at the first renewal. If the node's clock was set back, the
// stamps of an earlier container enclose that renewal too.
func (w *Witness) mayBeHolder(running *corev1.ContainerStateRunning) bool {
	return running != nil && !running.StartedAt.IsZero() && !running.StartedAt.After(w.firstRenewal.Time())
}

func (w *Witness) provenBy(exit *corev1.ContainerStateTerminated, l protocol.Lease) bool {
	if exit == nil || exit.ContainerID != w.containerID || unconfirmed(exit) {
		return false
	}
	// The kubelet's stamps are rounded down to seconds.
	first := w.firstRenewal.Time()
	last := l.Renewed.Time()
	ranAtFirst := first.Add(startLag).After(exit.StartedAt.Time) && first.Before(exit.FinishedAt.Time)
	ranAtLast := last.After(exit.StartedAt.Time) && last.Before(exit.FinishedAt.Add(time.Second))
	return ranAtFirst && ranAtLast
}

// The values of protocol.NoProof that depend on Pods.
const (
	// PodNotNamed: the Lease does not say in which Pod its holder runs.
	PodNotNamed protocol.NoProof = "PodNotNamed"
	// PodNotLabelled: no Pod of that name in the Lease's namespace has v1alpha1.CandidateLabel.
	PodNotLabelled protocol.NoProof = "PodNotLabelled"
	// PodUIDDiffers: the Pod was replaced, or is the mirror of a static Pod.
	PodUIDDiffers protocol.NoProof = "PodUIDDiffers"
	// ProcessesShared: the Pod shares a process namespace, so the holder's children may outlive its container.
	ProcessesShared protocol.NoProof = "ProcessesShared"
	// ContainerAmbiguous: the holder may run in more than one of the Pod's containers.
	ContainerAmbiguous protocol.NoProof = "ContainerAmbiguous"
	// ContainerNotAnnotated: the Pod has several containers, and v1alpha1.ContainerAnnotation does not name the holder's.
	ContainerNotAnnotated protocol.NoProof = "ContainerNotAnnotated"
	// ContainerNotReported: the holder runs in an init, sidecar or ephemeral container, or in one that has no status yet.
	ContainerNotReported protocol.NoProof = "ContainerNotReported"

	// ContainerNotFound: the Pod has no container of the name that the operator has given.
	ContainerNotFound protocol.NoProof = "ContainerNotFound"
	// PodsNotWatched: the coordinator runs without config/pods.
	PodsNotWatched protocol.NoProof = "PodsNotWatched"
	// PodNotFound: none of the selected Pods is certain to have the holder's identity.
	PodNotFound protocol.NoProof = "PodNotFound"
	// PodAmbiguous: more than one Pod fits the holder's identity.
	PodAmbiguous protocol.NoProof = "PodAmbiguous"
	// ContainerNotOfTerm: the container that is reported did not run throughout the term.
	ContainerNotOfTerm protocol.NoProof = "ContainerNotOfTerm"
	// PodReadFailed: the coordinator could not read the holder's Pod, which it does before it believes an exit.
	PodReadFailed protocol.NoProof = "PodReadFailed"
	// PodNotConfirmed: when the coordinator read the holder's Pod, it was gone, or another Pod fitted the holder's identity.
	PodNotConfirmed protocol.NoProof = "PodNotConfirmed"
	// ObservedOnly: the coordinator does not write to the lease.
	ObservedOnly protocol.NoProof = "ObservedOnly"
)

// HolderContainer returns the status of the container with which all of the holder's work ends, or else why none is certain.
// pod is the one that the Lease names; nil if there is none.
func HolderContainer(l protocol.Lease, pod *corev1.Pod) (*corev1.ContainerStatus, protocol.NoProof) {
	holder := l.Pod()
	switch {
	case holder == protocol.Pod{}:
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
	if len(LongRunning(&pod.Spec)) > 1 && pod.Annotations[v1alpha1.ContainerAnnotation] != name {
		return nil, ContainerNotAnnotated
	}
	i := slices.IndexFunc(pod.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool { return s.Name == name })
	if i < 0 {
		return nil, ContainerNotReported
	}
	status := &pod.Status.ContainerStatuses[i]
	if unconfirmed(status.State.Terminated) {
		return nil, protocol.ExitUnconfirmed
	}
	return status, ""
}

// containerOf returns the name of the container in which the holder runs.
func containerOf(holder protocol.Pod, spec *corev1.PodSpec) (name string, certain bool) {
	possible := mayRunHolder(spec)
	isNamed := func(c corev1.Container) bool { return c.Name == holder.Container }
	// A name that the Pod does not have means something else to the program.
	if slices.ContainsFunc(possible, isNamed) || slices.ContainsFunc(spec.InitContainers, isNamed) {
		// Copied variables make a container state the name of another.
		stated := corev1.EnvVar{Name: protocol.ContainerVariable, Value: holder.Container}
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
	containers := LongRunning(spec)
	for _, c := range spec.EphemeralContainers {
		containers = append(containers, corev1.Container(c.EphemeralContainerCommon))
	}
	return containers
}

// LongRunning returns the regular containers and the sidecars. An init container with any other restart policy ends first.
func LongRunning(spec *corev1.PodSpec) []corev1.Container {
	containers := slices.Clone(spec.Containers)
	for _, c := range spec.InitContainers {
		if ptr.Deref(c.RestartPolicy, "") == corev1.ContainerRestartPolicyAlways {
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
