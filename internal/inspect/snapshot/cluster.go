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

// Package snapshot loads Leases and LeaseCandidates from a cluster or a dump, and shows them as a coordinator would know them.
package snapshot

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/podcandidate"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Cluster holds the Leases and LeaseCandidates that were read, in the API server's form.
type Cluster struct {
	leases     map[types.NamespacedName]*coordinationv1.Lease
	candidates map[strategy.ID]*strategy.Candidate
	// pods are some of the Pods, by namespace and name.
	pods     map[string]map[string]*corev1.Pod
	podIndex podIndex
	// searched are the namespaces of which FetchHolderPods has read all Pods.
	searched []string
	// nodes are some of the Nodes, or all if nodesListed.
	nodes       map[string]*corev1.Node
	nodesListed bool
	// hasBinding is set if config/pods is known to be installed, and nodesRead if the API server has answered for the candidates' Nodes.
	hasBinding, nodesRead bool
	// Coordinator is set by the reader of its lock.
	Coordinator Coordinator
	policies    policies
	// hypothetical is set if the policies have yet to be written. Their Pods count then, whether or not a coordinator watches them.
	hypothetical bool
	// podsUnread says why the Pods of an adopted lease could not be listed. It is nil unless the cluster was fetched.
	podsUnread map[types.NamespacedName]string
	// failures are the failed requests for Pods, Nodes and the binding.
	failures []Failure
	// Terms are those of the LeaseHistories in a dump.
	Terms map[types.NamespacedName][]v1alpha1.LeaseTerm
	// Only is the namespace that could be read; "" if all could.
	Only string
	// fetched is the API server's time of the reading, and allLeases is set if that has had the Leases of all namespaces.
	fetched   time.Time
	allLeases bool
	// locks are the coordinators' locks that FetchLocks has found, and locksSearched is set if it could look in all namespaces.
	locks         []*coordinationv1.Lease
	locksSearched bool
	// fieldsKept is what the API server said; nil if it was not asked.
	fieldsKept *bool
	// candidateAPIs are the API versions of the LeaseCandidates that are served or, in a dump, that it has.
	candidateAPIs []string
	// read describes everything that was read.
	read contents
}

// NewCluster returns an empty cluster.
func NewCluster() *Cluster {
	return &Cluster{
		leases:     map[types.NamespacedName]*coordinationv1.Lease{},
		candidates: map[strategy.ID]*strategy.Candidate{},
		pods:       map[string]map[string]*corev1.Pod{},
		podIndex:   newPodIndex(),
		nodes:      map[string]*corev1.Node{},
		Terms:      map[types.NamespacedName][]v1alpha1.LeaseTerm{},
		read:       contents{kinds: map[string]int{}},
	}
}

// addLease keeps the newest copy of a Lease.
func (c *Cluster) addLease(l *coordinationv1.Lease) {
	key := types.NamespacedName{Namespace: l.Namespace, Name: l.Name}
	if old := c.leases[key]; old == nil || !older(l.ResourceVersion, old.ResourceVersion, l.Spec.RenewTime.Before(old.Spec.RenewTime)) {
		c.leases[key] = l
	}
}

// addCandidate keeps the newest copy of a candidate: one object may come in several API versions.
func (c *Cluster) addCandidate(candidate *strategy.Candidate) {
	if candidate.LeaseName == "" {
		c.read.unusable = append(c.read.unusable, fmt.Sprintf("LeaseCandidate %s/%s names no lease: it has no spec.leaseName", candidate.Namespace, candidate.Name))
		return
	}
	key := candidate.ID()
	if old := c.candidates[key]; old == nil || !older(candidate.ResourceVersion, old.ResourceVersion, candidate.Renewed.Before(old.Renewed)) {
		c.candidates[key] = candidate
	}
}

// WithElections returns the cluster with these Leases and LeaseCandidates instead of its own.
func (c *Cluster) WithElections(leases []*coordinationv1.Lease, candidates []*strategy.Candidate) *Cluster {
	next := *c
	next.leases, next.candidates = map[types.NamespacedName]*coordinationv1.Lease{}, map[strategy.ID]*strategy.Candidate{}
	for _, l := range leases {
		next.addLease(l)
	}
	for _, candidate := range candidates {
		next.addCandidate(candidate)
	}
	return &next
}

// older compares resourceVersions, which are increasing numbers (KEP-5504). If they were removed, the renewal times
// decide.
func older(a, b string, renewedBefore bool) bool {
	x, y := protocol.Number(a), protocol.Number(b)
	if x == 0 || y == 0 || x == y {
		return renewedBefore
	}
	return x < y
}

// CandidateAPIs returns the API versions of the LeaseCandidates that are served or, in a dump, that it has.
func (c *Cluster) CandidateAPIs() []string { return slices.Sorted(slices.Values(c.candidateAPIs)) }

// KnowsFieldsKept reports whether FieldsKept has any evidence.
func (c *Cluster) KnowsFieldsKept() bool {
	_, known := c.guessFieldsKept()
	return known || c.fieldsKept != nil
}

// SetFieldsKept says whether the API server keeps spec.strategy and spec.preferredHolder, whatever the objects show.
func (c *Cluster) SetFieldsKept(kept bool) { c.fieldsKept = &kept }

// FieldsKept returns whether the API server keeps spec.strategy and spec.preferredHolder, according to itself or else
// to what coordinators wrote. If none has written anything yet, it returns true.
func (c *Cluster) FieldsKept() bool {
	if c.fieldsKept != nil {
		return *c.fieldsKept
	}
	kept, known := c.guessFieldsKept()
	return kept || !known
}

// guessFieldsKept judges by what a coordinator, ours or the in-tree one, wrote to a Lease.
func (c *Cluster) guessFieldsKept() (kept, known bool) {
	for _, l := range c.leases {
		if protocol.Steered(l) {
			continue
		}
		if l.Spec.Strategy != nil || l.Spec.PreferredHolder != nil {
			return true, true
		}
		_, hasStrategy := l.Annotations[v1alpha1.StrategyAnnotation]
		_, hasPreferred := l.Annotations[v1alpha1.PreferredHolderAnnotation]
		known = known || hasStrategy || hasPreferred
	}
	return false, known
}

// Newest returns the newest stamp of a renewal, an acquisition or a creation; zero if there is none.
func (c *Cluster) Newest() time.Time {
	var newest time.Time
	consider := func(t time.Time) {
		if t.After(newest) {
			newest = t
		}
	}
	for _, l := range c.leases {
		consider(l.CreationTimestamp.Time)
		if l.Spec.RenewTime != nil {
			consider(l.Spec.RenewTime.Time)
		}
		if l.Spec.AcquireTime != nil {
			consider(l.Spec.AcquireTime.Time)
		}
	}
	for _, candidate := range c.candidates {
		consider(candidate.Created)
		consider(candidate.Renewed)
	}
	for _, terms := range c.Terms {
		if len(terms) > 0 && terms[0].Acquired != nil {
			consider(terms[0].Acquired.Time)
		}
	}
	return newest
}

// Coordinated returns the leases of that namespace ("" for all) that have candidates or are adopted, in order.
func (c *Cluster) Coordinated(namespace string) []types.NamespacedName {
	var keys []types.NamespacedName
	for _, candidate := range c.candidates {
		if namespace == "" || candidate.Namespace == namespace {
			keys = append(keys, types.NamespacedName{Namespace: candidate.Namespace, Name: candidate.LeaseName})
		}
	}
	for key, l := range c.leases {
		if c.selectionOf(l).Selector != "" && (namespace == "" || key.Namespace == namespace) {
			keys = append(keys, key)
		}
	}
	slices.SortFunc(keys, ledger.CompareKeys)
	return slices.Compact(keys)
}

// Leases returns all Leases of that namespace ("" for all), in order. Read-only.
func (c *Cluster) Leases(namespace string) []*coordinationv1.Lease {
	var leases []*coordinationv1.Lease
	for _, key := range slices.SortedFunc(maps.Keys(c.leases), ledger.CompareKeys) {
		if namespace == "" || key.Namespace == namespace {
			leases = append(leases, c.leases[key])
		}
	}
	return leases
}

// Candidates returns all candidates, in no order. Read-only.
func (c *Cluster) Candidates() []*strategy.Candidate {
	return slices.Collect(maps.Values(c.candidates))
}

// AmbiguousError says that several namespaces have a lease of that name.
type AmbiguousError struct {
	Name string
	Keys []types.NamespacedName
}

// Error implements error.
func (e *AmbiguousError) Error() string {
	return fmt.Sprintf("lease %q is in several namespaces; name one of %s", e.Name, keysText(e.Keys))
}

// UnknownError says that a lease is not known.
type UnknownError struct {
	Name string
	// Known are those that have candidates.
	Known []types.NamespacedName
}

// Error implements error.
func (e *UnknownError) Error() string {
	if len(e.Known) == 0 {
		return fmt.Sprintf("there is no lease %q, and no lease has candidates", e.Name)
	}
	return fmt.Sprintf("there is no lease %q: those with candidates are %s", e.Name, keysText(e.Known))
}

func keysText(keys []types.NamespacedName) string {
	names := make([]string, 0, len(keys))
	for _, key := range keys {
		names = append(names, key.String())
	}
	return strings.Join(names, ", ")
}

// Find returns the lease called "name", in that namespace unless it is "", or "namespace/name". Leases with candidates
// take precedence over others.
func (c *Cluster) Find(namespace, name string) (types.NamespacedName, error) {
	text := name
	if ns, rest, found := strings.Cut(name, "/"); found {
		namespace, name = ns, rest
	} else if namespace != "" {
		text = namespace + "/" + name
	}
	match := func(keys []types.NamespacedName) (found []types.NamespacedName) {
		for _, key := range keys {
			if key.Name == name && (namespace == "" || key.Namespace == namespace) {
				found = append(found, key)
			}
		}
		return found
	}
	coordinated := c.Coordinated("")
	found := match(coordinated)
	if len(found) == 0 {
		var keys []types.NamespacedName
		for key := range c.leases {
			keys = append(keys, key)
		}
		slices.SortFunc(keys, ledger.CompareKeys)
		found = match(keys)
	}
	switch len(found) {
	case 0:
		return types.NamespacedName{}, &UnknownError{Name: text, Known: coordinated}
	case 1:
		return found[0], nil
	}
	return types.NamespacedName{}, &AmbiguousError{Name: name, Keys: found}
}

// View is a cluster at one time, under one coordinator's settings.
type View struct {
	Now      time.Time
	Settings *policy.Settings
	// AsOf says where Now comes from, for people; "" if that is obvious.
	AsOf string
	// Coordinator is that of the Cluster.
	Coordinator Coordinator
	// Ledger is what a coordinator would know of the cluster.
	Ledger *ledger.Ledger
	// Nodes are those that were read.
	Nodes *podcandidate.Nodes

	pods    map[string]map[string]*corev1.Pod
	cluster *Cluster
}

// At returns the cluster as it is at that time.
func (c *Cluster) At(now time.Time, settings *policy.Settings) *View {
	adopting := *settings
	// What the configuration adopts counts once the coordinator has published it on the Lease.
	adopting.Adopted = nil
	adopting.Assumed = c.Coordinator.Assumed != "" || c.Coordinator.Absent
	v := &View{Now: now, Settings: &adopting, Coordinator: c.Coordinator, Nodes: c.indexNodes(settings), pods: c.pods, cluster: c}
	v.Ledger = v.newLedger()
	if c.Coordinator.Assumed != "" {
		if adopting.Recorded = v.recordedStrategies(); len(adopting.Recorded) > 0 {
			v.Ledger = v.newLedger()
		}
	}
	return v
}

func (v *View) newLedger() *ledger.Ledger {
	c := v.cluster
	l := ledger.FromStamps(slices.Collect(maps.Values(c.leases)), c.Candidates(), c.PolicyIndex(), c.FieldsKept(), v.Settings, v.Now)
	// The ledger places the candidates itself, and only by what the coordinator watches.
	if c.mayWatchPods() {
		c.showLabelledPods(l, v.Now)
	}
	if v.coordinatorMayKnowNodes() {
		l.SeeNodes(v.Nodes, v.Now.Add(-cordonAge))
	}
	c.showAdopted(l, v.Now)
	c.showControlPlanePods(l, v.Now)
	return l
}

// Explain returns what is known of a lease, and what a coordinator would do. The ranking and the decision rest on what the coordinator
// knows. Each candidate's node and zone are those that Place finds, of which the coordinator may not know.
func (v *View) Explain(key types.NamespacedName) *election.Explanation {
	x := v.Ledger.Explain(key, v.Settings, v.Now)
	x.Failover = v.failover(x)
	x.Replicas.Unread = v.podsUnknown(key, x.Adoption)
	if v.cluster.MissesKinds() {
		x.Replicas.Unread = cmp.Or(x.Replicas.Unread, "you may not list its candidates or policies")
	}
	for i := range x.Ranking {
		c := x.Ranking[i].Candidate
		c.Candidate = v.Place(c.Candidate)
	}
	if v.PodWatch(key) == WatchesNoPods {
		x.ApplyPodsNotWatched()
	}
	return x
}

// Coordinated returns the leases that have candidates or are adopted, in order.
func (v *View) Coordinated() []types.NamespacedName { return v.cluster.Coordinated("") }

// Snapshot returns what a decision about the lease depends on.
func (v *View) Snapshot(key types.NamespacedName) *election.Snapshot {
	return v.Ledger.Snapshot(key, v.Settings, v.Now)
}

// PodsUnknown says why the Pods of an adopted lease were not read; "" if they were, or if the lease is not adopted. The lease then
// looks as if its selector matched no Pod.
func (v *View) PodsUnknown(key types.NamespacedName) string {
	return v.podsUnknown(key, v.Snapshot(key).Adoption)
}

func (v *View) podsUnknown(key types.NamespacedName, a *election.Adoption) string {
	switch c := v.cluster; {
	case a == nil || a.Selector == "" || c.whyNoPods(key) != "":
		return ""
	case c.podsUnread == nil && c.read.kinds["Pod"] == 0:
		return "the dump has no Pods"
	}
	return v.cluster.podsUnread[key]
}
