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
func proofOfExit(inDoubt bool) protocol.Proof {
	if inDoubt {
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
	// sawUnconfirmedExit is set once an unconfirmed exit was reported during the term, even if later reports hide it.
	sawUnconfirmedExit bool
}

// See takes the last renewal and the Pod that it names, whenever either changes.
func (w *Witness) See(lease protocol.Lease, pod *corev1.Pod) protocol.Proof {
	if w.holderPod != lease.HolderPod || w.token != lease.Token {
		*w = Witness{holderPod: lease.HolderPod, token: lease.Token, firstRenewal: lease.Renewed}
	}
	status, noProof := HolderContainer(lease, pod)
	if noProof != "" {
		w.containerID, w.sawUnconfirmedExit = "", w.sawUnconfirmedExit || noProof == protocol.ExitUnconfirmed
		return protocol.Unproven
	}
	w.sawUnconfirmedExit = w.sawUnconfirmedExit || hasUnconfirmedExit(*status)
	exited := w.exitProvesDeath(status.State.Terminated, lease) || w.exitProvesDeath(status.LastTerminationState.Terminated, lease)
	if exited && !w.mayBeHolder(status.State.Running) {
		return proofOfExit(w.sawUnconfirmedExit)
	}
	if status.State.Running != nil {
		w.containerID = status.ContainerID
	}
	return protocol.Unproven
}

// Outlook returns what would prove the holder dead; see HolderContainer. The witness may be nil.
func (w *Witness) Outlook(lease protocol.Lease, pod *corev1.Pod) Outlook {
	status, noProof := HolderContainer(lease, pod)
	outlook := Outlook{Pod: lease.Pod().Name, NoProof: noProof}
	if noProof == "" {
		outlook.Containers = []string{status.Name}
		outlook.Proof = proofOfExit(hasUnconfirmedExit(*status) || w != nil && w.sawUnconfirmedExit)
	}
	return outlook
}

// mayBeHolder reports whether a container, nil for none, was already running at the first renewal. If the node's clock was set back, the
// stamps of an earlier container enclose that renewal too.
func (w *Witness) mayBeHolder(running *corev1.ContainerStateRunning) bool {
	return running != nil && !running.StartedAt.IsZero() && !running.StartedAt.After(w.firstRenewal.Time())
}

func (w *Witness) exitProvesDeath(exit *corev1.ContainerStateTerminated, lease protocol.Lease) bool {
	if exit == nil || exit.ContainerID != w.containerID || isUnconfirmedExit(exit) {
		return false
	}
	// The kubelet's stamps are rounded down to seconds.
	firstRenewal := w.firstRenewal.Time()
	lastRenewal := lease.Renewed.Time()
	ranAtFirstRenewal := firstRenewal.Add(maxStartLag).After(exit.StartedAt.Time) && firstRenewal.Before(exit.FinishedAt.Time)
	ranAtLastRenewal := lastRenewal.After(exit.StartedAt.Time) && lastRenewal.Before(exit.FinishedAt.Add(time.Second))
	return ranAtFirstRenewal && ranAtLastRenewal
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
func HolderContainer(lease protocol.Lease, pod *corev1.Pod) (*corev1.ContainerStatus, protocol.NoProof) {
	holder := lease.Pod()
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
	name, certain := holderContainerName(holder, &pod.Spec)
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
	if isUnconfirmedExit(status.State.Terminated) {
		return nil, protocol.ExitUnconfirmed
	}
	return status, ""
}

// holderContainerName returns the name of the container in which the holder runs.
func holderContainerName(holder protocol.Pod, spec *corev1.PodSpec) (name string, certain bool) {
	possibleContainers := containersThatMayRunHolder(spec)
	hasHolderName := func(c corev1.Container) bool { return c.Name == holder.Container }
	// A name that the Pod does not have means something else to the program.
	if slices.ContainsFunc(possibleContainers, hasHolderName) || slices.ContainsFunc(spec.InitContainers, hasHolderName) {
		// Copied variables make a container state the name of another.
		nameVariable := corev1.EnvVar{Name: protocol.ContainerVariable, Value: holder.Container}
		claimsSameName := func(c corev1.Container) bool { return !hasHolderName(c) && slices.Contains(c.Env, nameVariable) }
		return holder.Container, !slices.ContainsFunc(possibleContainers, claimsSameName)
	}
	if len(possibleContainers) != 1 {
		return "", false
	}
	return possibleContainers[0].Name, true
}

func sharesProcesses(pod *corev1.Pod) bool {
	return pod.Spec.HostPID || ptr.Deref(pod.Spec.ShareProcessNamespace, false)
}

// containersThatMayRunHolder returns the long-running containers and those of kubectl debug.
func containersThatMayRunHolder(spec *corev1.PodSpec) []corev1.Container {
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

// hasUnconfirmedExit counts the last state, too: the kubelet starts a second container beside one that it wrongly takes for dead.
func hasUnconfirmedExit(s corev1.ContainerStatus) bool {
	return isUnconfirmedExit(s.State.Terminated) || isUnconfirmedExit(s.LastTerminationState.Terminated)
}

// isUnconfirmedExit reports whether there is an exit that may not have been observed. What the kubelet makes up has no container ID.
// containerd, CRI-O and Docker use code 255 for a container that they have lost track of, and CRI-O -1 for a missing code, all of
// them also with the reasons of real exits.
func isUnconfirmedExit(exit *corev1.ContainerStateTerminated) bool {
	if exit == nil {
		return false
	}
	ordinaryReason := slices.Contains([]string{"Completed", "Error", "OOMKilled"}, exit.Reason)
	ordinaryCode := 0 <= exit.ExitCode && exit.ExitCode < 255
	return exit.ContainerID == "" || !ordinaryReason || !ordinaryCode
}
