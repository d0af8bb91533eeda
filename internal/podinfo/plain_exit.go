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

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// PlainWitness is a Witness for a holder that does not say where it runs (rule 29). The zero value has seen nothing.
//
// It binds the term to the only Pod that fits the holder's identity, and to the containers that ran there when the term began. The
// holder is dead once all of them have exited. After a doubt about that binding, the holder must also have missed a renewal.
type PlainWitness struct {
	// renewal is the last one.
	renewal protocol.Lease
	// since is a time at which the holder's process was already running, by the clock of its node. It is at most startLag after began.
	since, began time.Time

	podName, podUID string
	// namesPod is set if the identity has the name of the Pod itself, and not only that of its node.
	perProcess, namesPod bool
	// doubted is set once the reports of this term have shown a process that may be the holder, and whose exit will not be reported: a
	// container that was lost, or another Pod that fits.
	doubted bool
	// containers are those in which the holder may run, and running the IDs that they were reported to have at the time since.
	containers, running []string

	// obstacle is why the last report allows no proof.
	obstacle protocol.NoProof
	// exit is set once all of the containers have exited.
	exit *plainExit
}

type plainExit struct {
	// at is in whole seconds, rounded down.
	at time.Time
	// sawRunning is set if the container had been reported as running during the term.
	sawRunning bool
	// notRestarted is how well the reports have shown that no other process started in the same second.
	notRestarted protocol.Proof
}

// Evidence is what a PlainWitness is shown.
type Evidence struct {
	// Renewal is the holder's last.
	Renewal protocol.Lease
	// Appointed is set if a coordinator wrote the acquireTime, by a clock of its own.
	Appointed bool
	// Pods are all that compete for the lease, including those that have finished.
	Pods []*corev1.Pod
	// Vanished reports whether one of them no longer exists. Optional.
	Vanished func(*corev1.Pod) bool
	// Container is the one that the operator has named for this lease; "" if none.
	Container string
	// SharedPod is set if the holder's Pod has another lease, too. Its ContainerAnnotation may then be about that one.
	SharedPod bool
}

// See takes the last renewal and the Pods, whenever either changes. Without a renewal, the last one still counts.
func (w *PlainWitness) See(s Evidence) {
	switch l, last := s.Renewal, w.renewal; {
	case !l.Renewal():
	case l.Holder != last.Holder || l.Acquired != last.Acquired:
		*w = PlainWitness{renewal: l, since: l.Acquired.Time()}
		if s.Appointed || l.Acquired == 0 {
			w.since = l.Renewed.Time()
		}
		w.began = w.since
	case l.Renewed != last.Renewed:
		if w.renewal = l; w.exit != nil && !w.perProcess {
			// It has arrived after the exit was reported. Its stamp may say otherwise, if the node's clock was set back.
			w.beginAtRenewal()
		} else if w.exitMayPrecedeTerm() {
			w.exit = nil
		}
	}
	w.seePods(s)
	switch {
	case w.mayBeCarriedOn():
		// Any process of the host may use a node's name.
		w.doubted = w.doubted || w.obstacle == ContainerNotOfTerm && !w.namesPod
		w.beginAtRenewal()
		w.seePods(s)
	case w.mayPrecedeItsStart():
		w.since = w.began.Add(min(startLag, w.renewal.Renewed.Time().Sub(w.began)))
		w.seePods(s)
	}
}

// startLag is how long a process may have run at its container's startedAt. containerd takes that time after it has started the process.
const startLag = 2 * time.Second

// mayPrecedeItsStart reports whether no container fits the term, perhaps only because the holder acquired the lease within startLag.
func (w *PlainWitness) mayPrecedeItsStart() bool {
	noContainerFits := w.obstacle == ContainerNotOfTerm || w.obstacle == protocol.ExitUnconfirmed
	return noContainerFits && w.perProcess && w.since.Before(w.renewal.Renewed.Time())
}

// mayBeCarriedOn reports whether a later process of the same identity may have carried on the term, as it does after a crash or a reboot.
func (w *PlainWitness) mayBeCarriedOn() bool {
	containerGone := w.renewedAfterExit() || w.obstacle == protocol.ExitUnconfirmed || w.obstacle == ContainerNotOfTerm
	return containerGone && !w.perProcess && w.since.Before(w.renewal.Renewed.Time())
}

// beginAtRenewal binds the term anew, to the containers that ran at the last renewal.
func (w *PlainWitness) beginAtRenewal() {
	renewed := w.renewal.Renewed.Time()
	*w = PlainWitness{renewal: w.renewal, since: renewed, began: renewed, doubted: w.doubted}
}

// Proof returns what the reports so far show about the holder's death.
func (w *PlainWitness) Proof() protocol.Proof {
	if w.exit == nil || !w.exit.sawRunning || w.renewedAfterExit() {
		return protocol.Unproven
	}
	// A write from the second of the exit may be by the next process: an acquisition, or a renewal under the same identity.
	mayBeByNextProcess := w.exitMayPrecedeTerm() || !w.perProcess && !w.renewal.Renewed.Time().Before(w.exit.at)
	if mayBeByNextProcess {
		return min(proofOfExit(w.doubted), w.exit.notRestarted)
	}
	return proofOfExit(w.doubted)
}

func (w *PlainWitness) exitMayPrecedeTerm() bool { return w.exit != nil && !w.exit.at.After(w.since) }

// Outlook returns what would prove the present holder dead.
func (w *PlainWitness) Outlook() Outlook {
	o := Outlook{Pod: w.podName, Containers: w.containers, NoProof: w.obstacle, Proof: proofOfExit(w.doubted)}
	switch {
	case w.renewal.Holder == "":
		o.NoProof = protocol.NotRenewed
	case w.renewedAfterExit():
		o.NoProof = ContainerNotOfTerm
	}
	return o
}

func (w *PlainWitness) renewedAfterExit() bool {
	return w.exit != nil && !w.renewal.Renewed.Time().Before(w.exit.at.Add(time.Second))
}

func (w *PlainWitness) seePods(s Evidence) {
	if w.exit == nil {
		w.awaitExit(s)
	}
	isHolders := func(p *corev1.Pod) bool { return string(p.UID) == w.podUID }
	if i := slices.IndexFunc(s.Pods, isHolders); i >= 0 && w.exit != nil {
		w.exit.notRestarted = max(w.exit.notRestarted, w.rulesOutRestart(s.Pods[i]))
	}
}

// rulesOutRestart returns how well the Pod shows that none of the holder's containers was started again in the second of the exit. That
// an exit is the last state to be reported does not show that.
func (w *PlainWitness) rulesOutRestart(pod *corev1.Pod) protocol.Proof {
	ofTerm := func(s corev1.ContainerState) bool {
		return s.Terminated != nil && slices.Contains(w.running, s.Terminated.ContainerID)
	}
	// The kubelet stamps that condition before it restarts a container. It may not report a back-off until that is over.
	noticedLater := slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return ContainersUnready(c) && c.LastTransitionTime.After(w.exit.at)
	})
	proof := protocol.Proven
	for _, s := range statusesOf(pod, w.containers) {
		replaced := ofTerm(s.LastTerminationState)
		startedAfter := func(t time.Time) bool {
			return replaced && s.State.Running != nil && s.State.Running.StartedAt.After(t)
		}
		stayedDown := ofTerm(s.State) && (Finished(pod) || noticedLater)
		backsOff := replaced && s.State.Waiting != nil && s.State.Waiting.Reason == "CrashLoopBackOff"
		switch {
		case stayedDown, backsOff, startedAfter(w.exit.at.Add(startLag)):
		case startedAfter(w.exit.at) && !w.perProcess:
			proof = protocol.ProvenIfSilent
		default:
			return protocol.Unproven
		}
	}
	return proof
}

// statusesOf returns those of the named containers.
func statusesOf(pod *corev1.Pod, containers []string) []corev1.ContainerStatus {
	statuses := slices.Concat(pod.Status.ContainerStatuses, pod.Status.InitContainerStatuses, pod.Status.EphemeralContainerStatuses)
	return slices.DeleteFunc(statuses, func(s corev1.ContainerStatus) bool { return !slices.Contains(containers, s.Name) })
}

func (w *PlainWitness) awaitExit(s Evidence) {
	pod, noProof := w.holderPod(s.Pods)
	ambiguous := noProof == PodAmbiguous
	if ambiguous && s.Vanished != nil {
		if existing, obstacle := w.holderPod(slices.DeleteFunc(slices.Clone(s.Pods), s.Vanished)); obstacle == "" {
			pod, noProof = existing, ""
		}
	}
	anotherPodFits := ambiguous || noProof == "" && w.podUID != "" && string(pod.UID) != w.podUID
	if w.doubted = w.doubted || anotherPodFits; noProof == "" {
		w.podName, w.podUID, w.containers = pod.Name, string(pod.UID), possibleContainers(pod, s)
		w.perProcess = PerProcess(w.renewal.Holder, HostsOf(pod), w.podUID)
		w.namesPod = protocol.Fit(w.renewal.Holder, OwnHostsOf(pod)...) > 0
		noProof = w.seeStatuses(pod)
	}
	w.obstacle = noProof
}

// holderPod returns the only Pod that fits the identity.
func (w *PlainWitness) holderPod(pods []*corev1.Pod) (*corev1.Pod, protocol.NoProof) {
	irrelevant := func(p *corev1.Pod) bool { return string(p.UID) != w.podUID && Finished(p) && !ReportedRunning(p) }
	fitting, fit := BestFits(w.renewal.Holder, slices.DeleteFunc(slices.Clone(pods), irrelevant), HostsOf)
	switch {
	case len(fitting) == 0, namesLongerHost(w.renewal.Holder, fit):
		return nil, PodNotFound
	case len(fitting) > 1:
		return nil, PodAmbiguous
	}
	return fitting[0], ""
}

// seeStatuses looks for the exit of all containers that ran at the beginning of the term.
func (w *PlainWitness) seeStatuses(pod *corev1.Pod) protocol.NoProof {
	statuses := statusesOf(pod, w.containers)
	w.doubted = w.doubted || slices.ContainsFunc(statuses, mayBeLost)
	switch {
	case sharesProcesses(pod):
		return ProcessesShared
	case !slices.ContainsFunc(mayRunHolder(&pod.Spec), func(c corev1.Container) bool { return slices.Contains(w.containers, c.Name) }):
		return ContainerNotFound
	case slices.ContainsFunc(statuses, w.mayHaveLostHolder):
		return protocol.ExitUnconfirmed
	case len(statuses) != len(w.containers):
		return ContainerNotReported
	}
	stillRuns := false
	for _, s := range statuses {
		if running := s.State.Running; running != nil && !running.StartedAt.After(w.since) {
			stillRuns = true
			if !slices.Contains(w.running, s.ContainerID) {
				w.running = append(w.running, s.ContainerID)
			}
		}
	}
	if stillRuns {
		return ""
	}
	last := w.lastExit(statuses)
	// Another container may have acquired the lease before its startedAt.
	mayHaveAcquired := func(s corev1.ContainerStatus) bool {
		return s.State.Running != nil && s.LastTerminationState.Terminated != last && !s.State.Running.StartedAt.After(w.began.Add(startLag))
	}
	if last == nil || slices.ContainsFunc(statuses, mayHaveAcquired) {
		return ContainerNotOfTerm
	}
	w.exit = &plainExit{at: last.FinishedAt.Time, sawRunning: slices.Contains(w.running, last.ContainerID)}
	for _, s := range statuses {
		// From its start on, a restarted container may have written the renewals.
		if running := s.State.Running; running != nil && !w.perProcess && running.StartedAt.Time.Before(w.exit.at) {
			w.exit.at = running.StartedAt.Time
		}
	}
	return ""
}

// mayHaveLostHolder reports whether the status has an unconfirmed exit, and no later container that ran at the beginning of the term.
func (w *PlainWitness) mayHaveLostHolder(s corev1.ContainerStatus) bool {
	runsSinceBefore := s.State.Running != nil && !s.State.Running.StartedAt.After(w.since)
	ranSinceBefore := s.State.Terminated != nil && !s.State.Terminated.StartedAt.After(w.since)
	return unconfirmed(s.State.Terminated) || unconfirmed(s.LastTerminationState.Terminated) && !runsSinceBefore && !ranSinceBefore
}

// lastExit returns the last exit of a container that may have run at the beginning of the term; nil if there is none.
func (w *PlainWitness) lastExit(statuses []corev1.ContainerStatus) (last *corev1.ContainerStateTerminated) {
	for _, s := range statuses {
		for _, exit := range []*corev1.ContainerStateTerminated{s.State.Terminated, s.LastTerminationState.Terminated} {
			if exit == nil || exit.StartedAt.After(w.since) {
				continue
			}
			// A whole term can fit into the second of the exit.
			mayHaveRenewed := slices.Contains(w.running, exit.ContainerID) && exit.FinishedAt.Add(time.Second).After(w.renewal.Renewed.Time())
			ranThen := exit.FinishedAt.After(w.since) || mayHaveRenewed
			if ranThen && (last == nil || exit.FinishedAt.After(last.FinishedAt.Time)) {
				last = exit
			}
		}
	}
	return last
}

// possibleContainers returns the container that the operator has named, or else all. A guess is never enough for a proof.
func possibleContainers(pod *corev1.Pod, s Evidence) (names []string) {
	if s.Container != "" {
		return []string{s.Container}
	}
	all, annotated := mayRunHolder(&pod.Spec), pod.Annotations[v1alpha1.ContainerAnnotation]
	otherElects := slices.ContainsFunc(all, func(c corev1.Container) bool { return c.Name != annotated && Elects(c) })
	if annotated != "" && !s.SharedPod && !otherElects {
		return []string{annotated}
	}
	for _, c := range all {
		names = append(names, c.Name)
	}
	return names
}
