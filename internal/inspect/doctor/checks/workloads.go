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

// NamespacesInDoubt returns the namespaces whose Workloads the checks need: those of the coordinated leases that nobody renews.
func (f *Facts) NamespacesInDoubt() (namespaces []string) {
	x := newExamination(f)
	for _, c := range slices.Concat(x.contests, x.deserted) {
		if !x.renews(c.lease) {
			namespaces = append(namespaces, c.podNamespace())
		}
	}
	slices.Sort(namespaces)
	return slices.Compact(namespaces)
}

// wasCoordinated reports whether a coordinator or a registered candidate has left its mark on a Lease.
func wasCoordinated(l *coordinationv1.Lease) bool {
	lease := protocol.Read(l)
	_, noted := protocol.LastChange(l)
	return lease.Coordinated || lease.Token != "" || lease.HolderPod != "" || noted
}

func (c *contest) podNamespace() string {
	if c.adopted() {
		return cmp.Or(c.explanation.Adoption.Namespace, c.key.Namespace)
	}
	return c.key.Namespace
}

// demand is what is meant to lead a lease.
type demand struct {
	// wanted says, for people, what asks for a replica; "" if nothing does.
	wanted string
	// pods are the replicas that exist, whether or not they are candidates.
	pods []*corev1.Pod
}

// demandFor finds the workload of a lease. Nothing records it, so it is told by the selector of an adopted lease, by the names of the
// last replicas, or by a command that names the lease.
func (x *examination) demandFor(c *contest) (d demand) {
	all := x.Workloads[c.podNamespace()]
	replicas := x.knownReplicas(c)
	var wanting []Workload
	for _, w := range all.List {
		if w.Replicas > 0 && (c.selects(w.Template.Labels) || slices.ContainsFunc(replicas, w.names) || w.campaignsFor(c.key)) {
			wanting = append(wanting, w)
			d.wanted = cmp.Or(d.wanted, fmt.Sprintf("%s %s wants %s", w.Kind, w.Name, plural(w.Replicas, "replica")))
		}
	}
	ofControlPlane := ledger.ControlPlanePods(c.key) != nil
	if ofControlPlane {
		// The manifests of static Pods cannot be read, and no cluster does without these.
		d.wanted = "the cluster needs a " + c.key.Name
	}
	for _, pod := range all.Pods {
		wasReplica := !c.adopted() && slices.Contains(replicas, pod.Name)
		if wasReplica && !HasLeft(pod) {
			d.wanted = cmp.Or(d.wanted, "Pod "+pod.Name+" is meant to run")
		}
		isOwned := slices.ContainsFunc(wanting, func(w Workload) bool { return w.names(pod.Name) })
		if wasReplica || isOwned || ofControlPlane && podinfo.ControlPlaneComponent(pod) == c.key.Name {
			d.pods = append(d.pods, pod)
		}
	}
	return d
}

// selects reports whether Pods with these labels compete for an adopted lease.
func (c *contest) selects(set labels.Set) bool {
	if !c.adopted() {
		return false
	}
	selector, err := protocol.ParseSelector(c.explanation.Adoption.Selector)
	return err == nil && selector.Matches(set)
}

// knownReplicas returns what may be the names of the Pods of a lease's candidates and last leaders.
func (x *examination) knownReplicas(c *contest) []string {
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

// generated is a character of a hash or a random suffix in the name of a Pod.
const generated = `[bcdfghjklmnpqrstvwxz2456789]`

// podSuffixes match what each kind of workload appends to its name and a dash, to name a Pod.
var podSuffixes = map[string]*regexp.Regexp{
	"Deployment":  regexp.MustCompile(`^` + generated + `{1,10}-` + generated + `{5}$`),
	"ReplicaSet":  regexp.MustCompile(`^` + generated + `{5}$`),
	"DaemonSet":   regexp.MustCompile(`^` + generated + `{5}$`),
	"StatefulSet": regexp.MustCompile(`^[0-9]+$`),
}

// cutSuffix matches what is left of the suffix in a name that the API server has shortened.
var cutSuffix = regexp.MustCompile(`^` + generated + `{5,15}$`)

// names reports whether the workload gives its Pods names like this one.
func (w Workload) names(pod string) bool {
	// The API server keeps this much of metadata.generateName, and appends five characters.
	const longestPrefix, longestName = 58, 63
	prefix := w.Name + "-"
	suffix, found := strings.CutPrefix(pod, prefix[:min(len(prefix), longestPrefix)])
	return found && (podSuffixes[w.Kind].MatchString(suffix) || len(pod) == longestName && cutSuffix.MatchString(suffix))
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
func (x *examination) competesElsewhere(c *contest, d demand) bool {
	return slices.ContainsFunc(x.allCandidates(), func(other Candidate) bool {
		return other.Namespace == c.key.Namespace && other.LeaseName != c.key.Name &&
			slices.ContainsFunc(d.pods, func(pod *corev1.Pod) bool { return pod.Name == podOfIdentity(other.Name) && !crashLoops(pod) })
	})
}

// allCrashLoop reports whether there are replicas, and each of them waits to be restarted once more.
func allCrashLoop(pods []*corev1.Pod) bool {
	present := slices.DeleteFunc(slices.Clone(pods), HasLeft)
	return len(present) > 0 && !slices.ContainsFunc(present, func(pod *corev1.Pod) bool { return !crashLoops(pod) })
}

func crashLoops(pod *corev1.Pod) bool {
	return slices.ContainsFunc(slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses), func(s corev1.ContainerStatus) bool {
		failedAgain := s.RestartCount > 0 && s.State.Terminated != nil && s.State.Terminated.ExitCode != 0
		return failedAgain || s.State.Waiting != nil && s.State.Waiting.Reason == "CrashLoopBackOff"
	})
}
