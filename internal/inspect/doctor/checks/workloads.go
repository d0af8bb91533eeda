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

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Workloads holds the workloads and all Pods of one namespace.
type Workloads struct {
	// Unknown says why they could not be read. Forbidden is set if the cause is a missing permission.
	Unknown   string
	Forbidden bool
	List      []Workload
	Pods      []*corev1.Pod
}

// Workload is a Deployment, a StatefulSet, a DaemonSet, or a ReplicaSet that belongs to no Deployment.
type Workload struct {
	Kind, Name string
	// Replicas is the desired number of Pods.
	Replicas int
	Template corev1.PodTemplateSpec
}

// NamespacesInDoubt returns the namespaces whose Workloads the checks need: the namespaces of the Pods of coordinated leases that
// no leader renews, and of adoptions whose Lease does not exist.
func (f *Facts) NamespacesInDoubt() (namespaces []string) {
	exam := newExamination(f)
	for _, c := range slices.Concat(exam.contests, exam.deserted) {
		if !exam.renews(c.lease) && !c.runsOnce() {
			namespaces = append(namespaces, c.podNamespace())
		}
	}
	for _, adoption := range exam.adoptionsWithoutLease() {
		namespaces = append(namespaces, adoption.podNamespace())
	}
	slices.Sort(namespaces)
	return slices.Compact(namespaces)
}

// wasCoordinated reports whether a Lease has a field or annotation that only a coordinator or a registered candidate writes.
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

// runsOnce reports whether the lease is that of a command which is meant to end, such as a migration with "candidate exec --once".
func (c *contest) runsOnce() bool { return c.annotation(v1alpha1.OnceAnnotation) != "" }

// hasFinishedItsWork reports whether the replicas need the lease only while they start. A process that still wants it would be a candidate.
func (x *examination) hasFinishedItsWork(c *contest, workloads Workloads, replicaNames []string) bool {
	isReleased := c.lease != nil && protocol.HolderOf(c.lease) == ""
	servesOn := func(pod *corev1.Pod) bool {
		return slices.Contains(replicaNames, pod.Name) && !HasLeft(pod) && podinfo.UnreadySince(pod).IsZero()
	}
	campaignsOnlyAtStart := func(w Workload) bool {
		return campaignsFor(c.key, w.Template.Spec.InitContainers) && !campaignsFor(c.key, podinfo.LongRunning(&w.Template.Spec))
	}
	movedOn := !c.adopted() && isReleased && slices.ContainsFunc(workloads.Pods, servesOn)
	return c.runsOnce() || movedOn || slices.ContainsFunc(workloads.List, campaignsOnlyAtStart)
}

// replicaDemand describes the replicas that are supposed to compete for a lease.
type replicaDemand struct {
	// description is a human-readable text that names what wants a replica, such as a Deployment. It is "" if nothing wants a replica.
	description string
	// pods are the replicas that exist, whether or not they are candidates.
	pods []*corev1.Pod
}

// replicaDemandFor finds the workloads that want a replica for a lease. No object records this link, so it is inferred from the selector of
// an adopted lease, from the names of the last replicas, or from a command line that names the lease.
func (x *examination) replicaDemandFor(c *contest) (demand replicaDemand) {
	workloads := x.Workloads[c.podNamespace()]
	replicaNames := x.knownReplicaNames(c)
	isControlPlaneLease := ledger.ControlPlanePods(c.key) != nil
	if !isControlPlaneLease && x.hasFinishedItsWork(c, workloads, replicaNames) {
		return demand
	}
	var owners []Workload
	for _, w := range workloads.List {
		campaigns := campaignsFor(c.key, podinfo.LongRunning(&w.Template.Spec))
		if w.Replicas > 0 && (c.selectsLabels(w.Template.Labels) || slices.ContainsFunc(replicaNames, w.couldOwnPod) || campaigns) {
			owners = append(owners, w)
			demand.description = cmp.Or(demand.description, fmt.Sprintf("%s %s wants %s", w.Kind, w.Name, plural(w.Replicas, "replica")))
		}
	}
	if isControlPlaneLease {
		// The manifests of static Pods cannot be read through the API, but every cluster needs these components.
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

// knownReplicaNames returns the possible Pod names of a lease's candidates and most recent leaders.
func (x *examination) knownReplicaNames(c *contest) []string {
	lease := protocol.Read(c.lease)
	identities := append(names(c.candidates), lease.Holder, lease.Revoked)
	// The holder Pod annotation begins with the holder's identity and its Pod's name, and may outlast the holder's term.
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

// podOfIdentity returns the identity without the suffix by which an elector tells its processes apart.
func podOfIdentity(identity string) string {
	return podinfo.HostPart(cmp.Or(strategy.HostOf(identity), identity))
}

// generatedChar matches one character of a hash or a random suffix in the name of a Pod.
const generatedChar = `[bcdfghjklmnpqrstvwxz2456789]`

// deploymentSuffix is the ReplicaSet's hash and the Pod's own suffix. They have no vowels, so that they spell no words.
const deploymentSuffix = generatedChar + `{1,10}-` + generatedChar + `{5}`

// podOfDeployment matches the names of a Deployment's Pods, and captures the Deployment's name.
var podOfDeployment = regexp.MustCompile(`^(.+)-` + deploymentSuffix + `$`)

// podSuffixes has, for each kind of workload, the pattern of what follows "<workload name>-" in the names of its Pods.
var podSuffixes = map[string]*regexp.Regexp{
	"Deployment":  regexp.MustCompile(`^` + deploymentSuffix + `$`),
	"ReplicaSet":  regexp.MustCompile(`^` + generatedChar + `{5}$`),
	"DaemonSet":   regexp.MustCompile(`^` + generatedChar + `{5}$`),
	"StatefulSet": regexp.MustCompile(`^[0-9]+$`),
}

// truncatedSuffix matches what is left of the suffix in a Pod name that the API server has shortened.
var truncatedSuffix = regexp.MustCompile(`^` + generatedChar + `{5,15}$`)

// couldOwnPod reports whether the Pod's name has the form that the workload gives to its Pods.
func (w Workload) couldOwnPod(podName string) bool {
	// The API server keeps at most 58 characters of metadata.generateName, and appends five random characters.
	const longestPrefix = 58
	const longestName = longestPrefix + 5
	prefix := w.Name + "-"
	suffix, found := strings.CutPrefix(podName, prefix[:min(len(prefix), longestPrefix)])
	return found && (podSuffixes[w.Kind].MatchString(suffix) || len(podName) == longestName && truncatedSuffix.MatchString(suffix))
}

// campaignsFor reports whether one of the containers names the lease in --election, as the wrapper and the sidecar do.
func campaignsFor(lease types.NamespacedName, containers []corev1.Container) bool {
	return slices.ContainsFunc(containers, func(c corev1.Container) bool {
		words := strings.Fields(strings.ReplaceAll(podinfo.CommandLine(c), "=", " "))
		i := slices.Index(words, "--election")
		return i >= 0 && i+1 < len(words) && (words[i+1] == lease.Name || words[i+1] == lease.String())
	})
}

// competesElsewhere reports whether one of the replicas is a candidate for another lease, and has no failing container. In that case
// the application is running, and no longer uses this lease.
func (x *examination) competesElsewhere(c *contest, demand replicaDemand) bool {
	return slices.ContainsFunc(x.allCandidates(), func(other Candidate) bool {
		return other.Namespace == c.key.Namespace && other.LeaseName != c.key.Name &&
			slices.ContainsFunc(demand.pods, func(pod *corev1.Pod) bool { return pod.Name == podOfIdentity(other.Name) && !hasFailingContainer(pod) })
	})
}

// allCrashLooping reports whether at least one Pod remains, and every remaining Pod is in a crash loop.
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
