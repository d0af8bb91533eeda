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

// proofOfExit returns how strongly the exit of the holder's container proves the holder's death.
func proofOfExit(inDoubt bool) protocol.Proof {
	if inDoubt {
		return protocol.ProvenIfSilent
	}
	return protocol.Proven
}

// Witness identifies the container in which a holder runs, and recognises a Pod status that proves the holder's death (rule 29). The zero
// value has observed nothing.
//
// A process cannot know its container's ID, and a Pod status may be stale. So the witness takes the ID of the container that was reported
// as running during a renewal. That container's start and finish times must also enclose the term's renewals. Renewal times are compared
// only with the kubelet's timestamps, which come from the same clock.
type Witness struct {
	holderPod, token string
	// firstRenewal is the first observed renewal of the term.
	firstRenewal protocol.Stamp
	containerID  string
	// sawUnconfirmedExit is set once an unconfirmed exit was reported during the term, even if later statuses no longer show that exit.
	sawUnconfirmedExit bool
}

// See updates the witness with the last renewal and the Pod that the renewal names, and returns the resulting proof. Call it whenever
// either changes.
func (w *Witness) See(lease protocol.Lease, pod *corev1.Pod) protocol.Proof {
	if w.holderPod != lease.HolderPod || w.token != lease.Token {
		*w = Witness{holderPod: lease.HolderPod, token: lease.Token, firstRenewal: lease.Renewed}
	}
	status, noProof := HolderContainer(lease, pod)
	if noProof != "" {
		w.containerID = ""
		w.sawUnconfirmedExit = w.sawUnconfirmedExit || noProof == protocol.ExitUnconfirmed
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

// mayBeHolder reports whether the running container, which may be nil, had already started at the first renewal. If the node's clock was
// set back, the start and finish times of an earlier container can enclose that renewal too.
func (w *Witness) mayBeHolder(running *corev1.ContainerStateRunning) bool {
	return running != nil && !running.StartedAt.IsZero() && !running.StartedAt.After(w.firstRenewal.Time())
}

func (w *Witness) exitProvesDeath(exit *corev1.ContainerStateTerminated, lease protocol.Lease) bool {
	if exit == nil || exit.ContainerID != w.containerID || isUnconfirmedExit(exit) {
		return false
	}
	// The kubelet rounds its timestamps down to seconds.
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
	// ContainerNotAnnotated: the Pod has several containers, and v1alpha1.ContainerAnnotation does not name the holder's container.
	ContainerNotAnnotated protocol.NoProof = "ContainerNotAnnotated"
	// ContainerNotReported: the holder runs in an init, sidecar or ephemeral container, or in one that has no status yet.
	ContainerNotReported protocol.NoProof = "ContainerNotReported"

	// ContainerNotFound: the Pod has no container of the name that the operator has given.
	ContainerNotFound protocol.NoProof = "ContainerNotFound"
	// PodsNotWatched: the coordinator runs without config/pods.
	PodsNotWatched protocol.NoProof = "PodsNotWatched"
	// PodNotFound: none of the selected Pods is certain to have the holder's identity.
	PodNotFound protocol.NoProof = "PodNotFound"
	// PodAmbiguous: more than one Pod matches the holder's identity.
	PodAmbiguous protocol.NoProof = "PodAmbiguous"
	// ContainerNotOfTerm: the container that is reported did not run throughout the term.
	ContainerNotOfTerm protocol.NoProof = "ContainerNotOfTerm"
	// PodReadFailed: the coordinator could not read the holder's Pod, which it must do before it accepts an exit as proof.
	PodReadFailed protocol.NoProof = "PodReadFailed"
	// PodNotConfirmed: when the coordinator read the holder's Pod, it was gone, or another Pod matched the holder's identity.
	PodNotConfirmed protocol.NoProof = "PodNotConfirmed"
	// ObservedOnly: the coordinator does not write to the lease.
	ObservedOnly protocol.NoProof = "ObservedOnly"
	// DisabledByPolicy: the LeasePolicy sets spec.fastFailover to false.
	DisabledByPolicy protocol.NoProof = "DisabledByPolicy"
	// PoliciesNotListed: the coordinator has just started, and does not know yet whether a LeasePolicy turns fast failover off.
	PoliciesNotListed protocol.NoProof = "PoliciesNotListed"
)

// HolderContainer returns the status of the container whose exit ends all of the holder's work, or the reason why no such container is
// certain. pod is the Pod that the Lease names; nil if that Pod does not exist.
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
	// A sidecar may hold the lease on behalf of another container, so the Pod's annotation must confirm which container does the work.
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
	containers := containersThatMayRunHolder(spec)
	hasHolderName := func(c corev1.Container) bool { return c.Name == holder.Container }
	// If the Pod has no container of that name, the program uses the environment variable for something else.
	if slices.ContainsFunc(containers, hasHolderName) || slices.ContainsFunc(spec.InitContainers, hasHolderName) {
		// If the environment variable was copied between containers, another container may report the same name.
		nameVariable := corev1.EnvVar{Name: protocol.ContainerVariable, Value: holder.Container}
		claimsSameName := func(c corev1.Container) bool { return !hasHolderName(c) && slices.Contains(c.Env, nameVariable) }
		return holder.Container, !slices.ContainsFunc(containers, claimsSameName)
	}
	if len(containers) != 1 {
		return "", false
	}
	return containers[0].Name, true
}

func sharesProcesses(pod *corev1.Pod) bool {
	return pod.Spec.HostPID || ptr.Deref(pod.Spec.ShareProcessNamespace, false)
}

// containersThatMayRunHolder returns the long-running containers and the ephemeral containers, which kubectl debug adds.
func containersThatMayRunHolder(spec *corev1.PodSpec) []corev1.Container {
	containers := LongRunning(spec)
	for _, c := range spec.EphemeralContainers {
		containers = append(containers, corev1.Container(c.EphemeralContainerCommon))
	}
	return containers
}

// LongRunning returns the regular containers and the sidecars. Other init containers finish before the regular containers start.
func LongRunning(spec *corev1.PodSpec) []corev1.Container {
	containers := slices.Clone(spec.Containers)
	for _, c := range spec.InitContainers {
		if ptr.Deref(c.RestartPolicy, "") == corev1.ContainerRestartPolicyAlways {
			containers = append(containers, c)
		}
	}
	return containers
}

// hasUnconfirmedExit reports whether the current or the last state is an unconfirmed exit. The last state counts because the kubelet starts
// a second container next to a container that it wrongly considers dead.
func hasUnconfirmedExit(s corev1.ContainerStatus) bool {
	return isUnconfirmedExit(s.State.Terminated) || isUnconfirmedExit(s.LastTerminationState.Terminated)
}

// isUnconfirmedExit reports whether the exit may have been assumed rather than observed, so that the container may still be running. An
// exit that the kubelet synthesizes has no container ID. containerd, CRI-O and Docker report code 255 for a container that they have lost
// track of, and CRI-O reports -1 for a missing code. All three may combine these codes with the reasons of real exits.
func isUnconfirmedExit(exit *corev1.ContainerStateTerminated) bool {
	if exit == nil {
		return false
	}
	ordinaryReason := slices.Contains([]string{"Completed", "Error", "OOMKilled"}, exit.Reason)
	ordinaryCode := 0 <= exit.ExitCode && exit.ExitCode < 255
	return exit.ContainerID == "" || !ordinaryReason || !ordinaryCode
}
