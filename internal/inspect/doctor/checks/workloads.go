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
	"regexp"
	"slices"
	"strings"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// Workloads are those of one namespace, with all its Pods.
type Workloads struct {
	Unknown string
	List    []Workload
	Pods    []*corev1.Pod
}

// Workload is a Deployment, a StatefulSet, a DaemonSet, or a ReplicaSet that belongs to no Deployment.
type Workload struct {
	Kind, Name string
	// Replicas is how many Pods it wants.
	Replicas int
	Template corev1.PodTemplateSpec
}

// NamespacesWithStaleLeases returns the namespaces whose Workloads the checks need: those of the coordinated leases that nobody renews.
func (f *Facts) NamespacesWithStaleLeases() (namespaces []string) {
	exam := newExamination(f)
	for _, c := range slices.Concat(exam.contests, exam.deserted) {
		if !exam.renews(c.lease) {
			namespaces = append(namespaces, c.podNamespace())
		}
	}
	slices.Sort(namespaces)
	return slices.Compact(namespaces)
}

// wasCoordinated reports whether a coordinator or a registered candidate has left its mark on a Lease.
func wasCoordinated(l *coordinationv1.Lease) bool {
	lease := protocol.Read(l)
	_, hasLastChange := protocol.LastChange(l)
	return lease.Coordinated || lease.Token != "" || lease.HolderPod != "" || hasLastChange
}

func (c *contest) podNamespace() string {
	if c.adopted() {
		return cmp.Or(c.explanation.Adoption.Namespace, c.key.Namespace)
	}
	return c.key.Namespace
}

// replicaDemand is what is meant to lead a lease.
type replicaDemand struct {
	// description says, for people, what asks for a replica; "" if nothing does.
	description string
	// pods are the replicas that exist, whether or not they are candidates.
	pods []*corev1.Pod
}

// replicaDemandFor finds the workload of a lease. Nothing records it, so it is told by the selector of an adopted lease, by the names of the
// last replicas, or by a command that names the lease.
func (x *examination) replicaDemandFor(c *contest) (demand replicaDemand) {
	workloads := x.Workloads[c.podNamespace()]
	replicaNames := x.knownReplicaNames(c)
	var owners []Workload
	for _, w := range workloads.List {
		if w.Replicas > 0 && (c.selectsLabels(w.Template.Labels) || slices.ContainsFunc(replicaNames, w.couldOwnPod) || w.campaignsFor(c.key)) {
			owners = append(owners, w)
			demand.description = cmp.Or(demand.description, fmt.Sprintf("%s %s wants %s", w.Kind, w.Name, plural(w.Replicas, "replica")))
		}
	}
	isControlPlaneLease := ledger.ControlPlanePods(c.key) != nil
	if isControlPlaneLease {
		// The manifests of static Pods cannot be read, and no cluster does without these.
		demand.description = "the cluster needs a " + c.key.Name
	}
	for _, pod := range workloads.Pods {
		wasReplica := !c.adopted() && slices.Contains(replicaNames, pod.Name)
		if wasReplica && !HasLeft(pod) {
			demand.description = cmp.Or(demand.description, "Pod "+pod.Name+" is meant to run")
		}
		isOwned := slices.ContainsFunc(owners, func(w Workload) bool { return w.couldOwnPod(pod.Name) })
		if wasReplica || isOwned || isControlPlaneLease && podinfo.ControlPlaneComponent(pod) == c.key.Name {
			demand.pods = append(demand.pods, pod)
		}
	}
	return demand
}

// selectsLabels reports whether Pods with these labels compete for an adopted lease.
func (c *contest) selectsLabels(podLabels labels.Set) bool {
	if !c.adopted() {
		return false
	}
	selector, err := protocol.ParseSelector(c.explanation.Adoption.Selector)
	return err == nil && selector.Matches(podLabels)
}

// knownReplicaNames returns what may be the names of the Pods of a lease's candidates and last leaders.
func (x *examination) knownReplicaNames(c *contest) []string {
	lease := protocol.Read(c.lease)
	identities := append(names(c.candidates), lease.Holder, lease.Revoked)
	// The annotation begins with the holder and its Pod, and may outlast the term.
	if words := strings.Fields(lease.HolderPod); len(words) > 1 {
		identities = append(identities, words[1])
	}
	if c.lease != nil {
		change, _ := protocol.LastChange(c.lease)
		identities = append(identities, change.From)
	}
	if terms := x.Histories.Terms[c.key]; len(terms) > 0 {
		identities = append(identities, terms[0].Holder, terms[0].Pod)
	}
	for i, identity := range identities {
		identities[i] = podOfIdentity(identity)
	}
	return identities
}

// processSuffix matches what electors append to the name of their host.
var processSuffix = regexp.MustCompile(`(_.*|-[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12})$`)

func podOfIdentity(identity string) string { return processSuffix.ReplaceAllString(identity, "") }

// generatedChar is a character of a hash or a random suffix in the name of a Pod.
const generatedChar = `[bcdfghjklmnpqrstvwxz2456789]`

// podSuffixes match what each kind of workload appends to its name and a dash, to name a Pod.
var podSuffixes = map[string]*regexp.Regexp{
	"Deployment":  regexp.MustCompile(`^` + generatedChar + `{1,10}-` + generatedChar + `{5}$`),
	"ReplicaSet":  regexp.MustCompile(`^` + generatedChar + `{5}$`),
	"DaemonSet":   regexp.MustCompile(`^` + generatedChar + `{5}$`),
	"StatefulSet": regexp.MustCompile(`^[0-9]+$`),
}

// truncatedSuffix matches what is left of the suffix in a name that the API server has shortened.
var truncatedSuffix = regexp.MustCompile(`^` + generatedChar + `{5,15}$`)

// couldOwnPod reports whether the workload gives its Pods couldOwnPod like this one.
func (w Workload) couldOwnPod(podName string) bool {
	// The API server keeps this much of metadata.generateName, and appends five characters.
	const longestPrefix, longestName = 58, 63
	prefix := w.Name + "-"
	suffix, found := strings.CutPrefix(podName, prefix[:min(len(prefix), longestPrefix)])
	return found && (podSuffixes[w.Kind].MatchString(suffix) || len(podName) == longestName && truncatedSuffix.MatchString(suffix))
}

// campaignsFor reports whether the workload runs the wrapper or the sidecar for that lease.
func (w Workload) campaignsFor(lease types.NamespacedName) bool {
	return slices.ContainsFunc(slices.Concat(w.Template.Spec.InitContainers, w.Template.Spec.Containers), func(c corev1.Container) bool {
		words := strings.Fields(strings.ReplaceAll(podinfo.CommandLine(c), "=", " "))
		i := slices.Index(words, "--election")
		return i >= 0 && i+1 < len(words) && (words[i+1] == lease.Name || words[i+1] == lease.String())
	})
}

// competesElsewhere reports whether one of the replicas is a candidate for another lease. Its program runs then, and has given this one up.
func (x *examination) competesElsewhere(c *contest, demand replicaDemand) bool {
	return slices.ContainsFunc(x.allCandidates(), func(other Candidate) bool {
		return other.Namespace == c.key.Namespace && other.LeaseName != c.key.Name &&
			slices.ContainsFunc(demand.pods, func(pod *corev1.Pod) bool { return pod.Name == podOfIdentity(other.Name) && !isCrashLooping(pod) })
	})
}

// allCrashLooping reports whether there are replicas, and each of them waits to be restarted once more.
func allCrashLooping(pods []*corev1.Pod) bool {
	remainingPods := slices.DeleteFunc(slices.Clone(pods), HasLeft)
	return len(remainingPods) > 0 && !slices.ContainsFunc(remainingPods, func(pod *corev1.Pod) bool { return !isCrashLooping(pod) })
}

func isCrashLooping(pod *corev1.Pod) bool {
	return slices.ContainsFunc(slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses), func(s corev1.ContainerStatus) bool {
		failedAgain := s.RestartCount > 0 && s.State.Terminated != nil && s.State.Terminated.ExitCode != 0
		return failedAgain || s.State.Waiting != nil && s.State.Waiting.Reason == "CrashLoopBackOff"
	})
}
