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
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/candidacy/trial"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/leadership"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
	"github.com/lease-coordinator/coordinator/internal/kube/rbac"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/standing"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

var now = time.Date(2026, 3, 2, 10, 0, 0, 0, time.UTC)

const native, custom = "leasecandidates.coordination.k8s.io", "leasecandidates.lease-coordinator.dev"

// managedBy is the API server's record of who wrote fields.
func managedBy(manager string, at time.Time, fields string) metav1.ManagedFieldsEntry {
	t := metav1.NewTime(at.Truncate(time.Second))
	return metav1.ManagedFieldsEntry{Manager: manager, Time: &t, FieldsV1: metav1.NewFieldsV1(fields)}
}

// newLease returns a lease that was acquired an hour before now and renewed that long before.
func newLease(namespace, name, holder string, age time.Duration, change ...func(*coordinationv1.Lease)) *coordinationv1.Lease {
	acquired, renewed := metav1.NewMicroTime(now.Add(-time.Hour)), metav1.NewMicroTime(now.Add(-age))
	seconds := int32(15)
	l := &coordinationv1.Lease{
		Namespace: namespace, Name: name, Annotations: map[string]string{}, Labels: map[string]string{},
		Spec: coordinationv1.LeaseSpec{HolderIdentity: &holder, AcquireTime: &acquired, RenewTime: &renewed, LeaseDurationSeconds: &seconds},
	}
	for _, c := range change {
		c(l)
	}
	return l
}

// newCandidate returns a candidate that was created an hour and renewed two minutes before now.
func newCandidate(namespace, name, lease string, change ...func(*metav1.ObjectMeta, *strategy.Spec)) Candidate {
	renewed := metav1.NewMicroTime(now.Add(-2 * time.Minute))
	object := metav1.ObjectMeta{
		Namespace: namespace, Name: name, Annotations: map[string]string{}, Labels: map[string]string{},
		CreationTimestamp: metav1.NewTime(now.Add(-time.Hour)),
	}
	spec := strategy.Spec{
		LeaseName: lease, RenewTime: &renewed, BinaryVersion: "1.37.0", EmulationVersion: "1.37.0",
		Strategy: coordinationv1.OldestEmulationVersion,
	}
	for _, c := range change {
		c(&object, &spec)
	}
	return Candidate{Candidate: strategy.NewCandidate(&object, spec), Resource: native, Managed: object.ManagedFields}
}

func annotated(name, value string) func(*metav1.ObjectMeta, *strategy.Spec) {
	return func(m *metav1.ObjectMeta, _ *strategy.Spec) { m.Annotations[name] = value }
}

func ofStrategy(name coordinationv1.CoordinatedLeaseStrategy) func(*metav1.ObjectMeta, *strategy.Spec) {
	return func(_ *metav1.ObjectMeta, s *strategy.Spec) { s.Strategy = name }
}

func managed(entries ...metav1.ManagedFieldsEntry) func(*metav1.ObjectMeta, *strategy.Spec) {
	return func(m *metav1.ObjectMeta, _ *strategy.Spec) { m.ManagedFields = entries }
}

const (
	ours      = v1alpha1.CoordinatorIdentityPrefix + "n1_0b7f"
	apiServer = "apiserver-x_4b1c"
)

var (
	inTreeKey = types.NamespacedName{Namespace: v1alpha1.InTreeLockNamespace, Name: v1alpha1.InTreeLockName}
	ownKey    = types.NamespacedName{Namespace: "lease-coordinator-system", Name: "lease-coordinator"}
)

func watched(key types.NamespacedName, holder string, renewed bool) Lock {
	l := Lock{Key: key, Lease: newLease(key.Namespace, key.Name, holder, 2*time.Second), Watched: 2 * time.Second, Renewed: renewed}
	if !renewed {
		l.Lease, l.Watched = newLease(key.Namespace, key.Name, holder, time.Minute), 15*time.Second
	}
	return l
}

func decoded(text string) map[string]any {
	var m map[string]any
	if err := json.Unmarshal([]byte(text), &m); err != nil {
		panic(err)
	}
	return m
}

const crdText = `{
	"metadata": {"name": "leasecandidates.lease-coordinator.dev"},
	"spec": {"versions": [{"name": "v1alpha1", "served": true, "storage": true, "schema": {"openAPIV3Schema": {
		"description": "A candidate.", "type": "object", "properties": {"description": {"type": "string", "maxLength": 9}}}}}]},
	"status": {"conditions": [{"type": "Established", "status": "True"}]}
}`

// healthy returns facts about a cluster on which all is well: the gate is off, ours is active, n1 leads a lease that n2
// competes for as well.
func healthy() *Facts {
	registry, err := strategy.NewRegistry(strategy.BuiltIn()...)
	if err != nil {
		panic(err)
	}
	answer := Answer{Version: "v1.37.2", Native: []string{"v1beta1"}, FieldsKept: true}
	return &Facts{
		Now: now,
		Settings: &policy.Settings{
			Strategies: registry, ElectionDuration: election.DefaultElectionDuration, CandidateTTL: election.DefaultCandidateTTL,
			Excluded: []types.NamespacedName{ownKey},
		},
		Replace: false, View: viewOf(snapshot.NewCluster()),
		Answers: []Answer{answer, answer, answer}, APIServers: 3,
		Understood: []string{"v1beta1"}, Removals: map[string]Release{"v1beta1": {1, 39}},
		CRD:        CRD{Shipped: decoded(crdText)},
		InTreeLock: watched(inTreeKey, apiServer, true), OwnLock: watched(ownKey, ours, true),
		Pods:     Pods{List: []Pod{{"lease-coordinator-system", "c-1", "lease-coordinator:v1"}, {"lease-coordinator-system", "c-2", "lease-coordinator:v1"}}},
		Policies: Policies{Installed: []string{"lease-coordinator-candidates"}, Bound: []string{"lease-coordinator-candidates"}},
		Rights: Rights{Subject: "the coordinator", How: "checked by SubjectAccessReview", Reviews: []Review{
			{Right: rbac.Right{Verb: "patch", Group: "coordination.k8s.io", Resource: "leases"}, Allowed: true},
			{Right: rbac.Right{Verb: "patch", Group: "coordination.k8s.io", Resource: "leasecandidates"}, Allowed: true},
		}},
		OwnRights:  []Review{{Right: rbac.Right{Verb: "list", Group: "coordination.k8s.io", Resource: "leases"}, Allowed: true, For: "to see who leads"}},
		Leases:     Leases{List: []*coordinationv1.Lease{newLease("apps", "job", "n1", 2*time.Second)}},
		Candidates: Candidates{List: []Candidate{newCandidate("apps", "n1", "job"), newCandidate("apps", "n2", "job")}},
	}
}

func viewOf(c *snapshot.Cluster) ViewFunc {
	return func(leases []*coordinationv1.Lease, candidates []*strategy.Candidate, fieldsKept bool, settings *policy.Settings, now time.Time) View {
		clocked := c.WithElections(leases, candidates)
		clocked.SetFieldsKept(fieldsKept)
		return clocked.At(now, settings)
	}
}

// adoptedBy makes apps/job an adopted lease with the selector app=web. A Pod is given as name, or as name:containers.
func adoptedBy(holder string, age time.Duration, steered bool, pods ...string) func(*Facts) {
	var dump strings.Builder
	for _, pod := range append(pods, "other") {
		name, sidecar := strings.CutSuffix(pod, ":2")
		app, _, _ := strings.Cut(name, "-")
		containers, statuses := `{"name":"main","image":"`+app+`:1.0.0"}`, `{"name":"main","containerID":"c://1","state":{"running":{"startedAt":"2026-03-02T08:00:00Z"}}}`
		if sidecar {
			containers, statuses = containers+`,{"name":"proxy"}`, statuses+strings.NewReplacer("{\"name", ",{\"name", "main", "proxy", "//1", "//2").Replace(statuses)
		}
		owner := ""
		if leadership.PodOfDeployment.MatchString(name) {
			owner = fmt.Sprintf(`{"kind":"ReplicaSet","name":%q,"controller":true}`, name[:strings.LastIndex(name, "-")])
		}
		fmt.Fprintf(&dump, `{"apiVersion":"v1","kind":"Pod","metadata":{"namespace":"apps","name":%q,"uid":%[1]q,"creationTimestamp":"2026-03-02T08:00:00Z","labels":{"app":%q},"ownerReferences":[%s]},
			"spec":{"containers":[%s]},"status":{"containerStatuses":[%s]}}`, name, app, owner, containers, statuses)
	}
	c, err := snapshot.Read(strings.NewReader(dump.String()))
	if err != nil {
		panic(err)
	}
	return all(replaceCandidates(), func(f *Facts) { f.View = viewOf(c) }, replaceLease(holder, age, func(l *coordinationv1.Lease) {
		if l.Annotations[v1alpha1.AdoptAnnotation] = "app=web"; steered {
			l.Labels[v1alpha1.SteeredLabel], l.Annotations[v1alpha1.SelectorAnnotation] = "true", "app=web"
		}
	}))
}

func onLease(name, value string) func(*Facts) {
	return func(f *Facts) { f.Leases.List[0].Annotations[name] = value }
}

// leasePolicy adds a policy of generation 2, with a status for the given one.
func leasePolicy(generation int64, ready metav1.ConditionStatus) func(*Facts) {
	return func(f *Facts) {
		p := &v1alpha1.LeasePolicy{Namespace: "apps", Name: "web", Generation: 2, CreationTimestamp: metav1.NewTime(now.Add(-time.Minute))}
		p.Status.Conditions = []metav1.Condition{{Type: v1alpha1.LeasePolicyReady, Status: ready, ObservedGeneration: generation, Reason: "NoMatchingPods", Message: "No Pod matches."}}
		f.LeasePolicies.List = append(f.LeasePolicies.List, p)
	}
}

// policyWith adds a ready policy, whose one lease is coordinated and has that status.
func policyWith(spec v1alpha1.LeasePolicySpec, status v1alpha1.LeaseStatus) func(*Facts) {
	return all(leasePolicy(2, metav1.ConditionTrue), func(f *Facts) {
		status.Name = "web"
		status.Reason = cmp.Or(status.Reason, v1alpha1.PolicyCoordinated)
		f.LeasePolicies.List[0].Spec = spec
		f.LeasePolicies.List[0].Status.Leases = []v1alpha1.LeaseStatus{status}
	})
}

var (
	followingStops      = v1alpha1.LeasePolicySpec{FollowAnnouncedStops: new(true)}
	withFastFailover    = v1alpha1.LeasePolicySpec{FastFailover: new(true)}
	withoutFastFailover = v1alpha1.LeasePolicySpec{FastFailover: new(false)}
)

// replaceCandidates replaces the candidates for apps/job.
func replaceCandidates(list ...Candidate) func(*Facts) {
	return func(f *Facts) { f.Candidates.List = list }
}

// replaceLease replaces the lease apps/job.
func replaceLease(holder string, age time.Duration, change ...func(*coordinationv1.Lease)) func(*Facts) {
	return func(f *Facts) {
		f.Leases.List = []*coordinationv1.Lease{newLease("apps", "job", holder, age, change...)}
	}
}

func all(changes ...func(*Facts)) func(*Facts) {
	return func(f *Facts) {
		for _, change := range changes {
			change(f)
		}
	}
}

func answers(change func(i int, a *Answer)) func(*Facts) {
	return func(f *Facts) {
		for i := range f.Answers {
			change(i, &f.Answers[i])
		}
	}
}

func gateIs(on bool) func(*Facts) { return answers(func(_ int, a *Answer) { a.FieldsKept = on }) }

// gateOffFacts: no gate, and so no in-tree coordinator.
var gateOffFacts = all(gateIs(false), func(f *Facts) { f.InTreeLock = Lock{Key: inTreeKey} })

func lastsFor(seconds int32) func(*coordinationv1.Lease) {
	return func(l *coordinationv1.Lease) { l.Spec.LeaseDurationSeconds = &seconds }
}

func withAnnotation(name, value string) func(*coordinationv1.Lease) {
	return func(l *coordinationv1.Lease) { l.Annotations[name] = value }
}

func installed(change func(crd, version map[string]any)) func(*Facts) {
	return func(f *Facts) {
		f.CRD.Installed = decoded(crdText)
		change(f.CRD.Installed, crdVersionOf(f.CRD.Installed, "v1alpha1"))
	}
}

// A healthy cluster has these two notes.
const inTreeNote, lifetimeNote = "in-tree-yield", "candidate-api-limited"

func TestOutcomes(t *testing.T) {
	long := strings.Repeat("x", 254)
	tests := []struct {
		name   string
		change func(*Facts)
		// want are the outcomes besides the two notes of a healthy cluster, which are expected unless listed in but.
		want []string
		but  []string
		// says is part of the texts of the first of want.
		says string
	}{
		{name: "one node's certificate is due", change: all(certified("n1", 9*time.Minute, time.Hour, true), certified("n2", 0, 9000*time.Hour, false)), want: []string{"certificate-expiring"}, says: "n1 expires at 2026-03-02T11:00:00Z"},
		{name: "a certificate was renewed", change: all(certified("n1", time.Minute, 9000*time.Hour, false), certified("n1", 2*time.Minute, time.Hour, true))},
		{name: "a coordinator that warned is gone", change: all(certified("n1", 40*time.Minute, time.Hour, true), certified("n2", 50*time.Minute, -time.Minute, true))},
		{name: "a certificate has expired", change: certified("n1", 50*time.Minute, -45*time.Minute, true), want: []string{"certificate-expired"}, says: "n1 expired at"},
		{name: "kube-apiserver has no shutdown delay", change: followsStopsOf(""), want: []string{"shutdown-delay-missing"}},
		{name: "its delay is short", change: followsStopsOf("--shutdown-delay-duration=5s"), want: []string{"shutdown-delay-short"}, says: "serves for 5s"},
		{name: "no node has its address", change: all(followsStopsOf("--shutdown-delay-duration=20s"), func(f *Facts) { f.ControlPlane.Addresses = []string{"192.0.2.1:6443"} }),
			want: []string{"shutdown-node-unknown"}, says: "192.0.2.1:6443"},
		{name: "a node has no static Pod", change: staticPods(staticOn("cp-1", "")), want: []string{"static-pod-missing"}, says: "kubeconfig on cp-2"},
		{name: "a static Pod lacks a flag", change: staticPods(staticOn("cp-1", oldestMinor), staticOn("cp-2", "")), want: []string{"static-pod-flags-differ"}, says: "not on cp-2"},
		{name: "cordons are ignored beside a guard", change: all(guarded(nil), func(f *Facts) { f.Settings.DrainOnEviction = nil }), want: []string{"guard-ignored"}, says: "ignores cordons"},
		{name: "a guard is not scheduled", change: guarded(unscheduled), want: []string{"guard-missing"}},
		{name: "a guard has no node", change: all(guarded(unscheduled), func(f *Facts) { f.Guards.Nodes = f.Guards.Nodes[1:] }), want: []string{"guard-surplus"}, says: "2 guard Pods for 1"},
		{name: "a guard is too quick", change: guarded(func(p *corev1.Pod) { *p.Spec.TerminationGracePeriodSeconds = 15 }), want: []string{"guard-short"}, says: "sleep for 16 s"},
		{name: "a guard tolerates all taints", change: guarded(func(p *corev1.Pod) { p.Spec.Tolerations[0].Key = "" }), want: []string{"guard-tolerates-cordon"}},
		{name: "a static Pod restarts", change: staticPodUnreadyFor(time.Minute)},
		{name: "a static Pod stays unready", change: staticPodUnreadyFor(time.Hour), want: []string{"static-pod-unready"}, says: "-n kube-system logs lease-coordinator-n1"},
		{name: "a flag takes effect", change: all(gateOffFacts, strategyFlags("apps/*=Sticky"), otherLease("plain", "p", time.Second)), but: []string{inTreeNote}},
		{name: "a flag's lease is misspelt", change: strategyFlags("apps/jbo=Sticky"), want: []string{"strategy-without-lease"}, says: "--lease-strategy=apps/jbo="},
		{name: "a pattern matches nothing yet", change: strategyFlags("team-*/billing=Sticky"), want: []string{"strategy-pattern-unused"}, says: "team-*/billing"},
		{name: "a pattern of names matches nothing yet", change: strategyFlags("kube-system/kube-*=Sticky"), want: []string{"strategy-pattern-unused"}},
		{name: "a default for namespaces meets only plain election", change: all(replaceCandidates(), strategyFlags("a*/*=Sticky")), want: []string{"strategy-pattern-unused"}},
		{name: "a pattern of names meets only plain election", change: all(replaceCandidates(), strategyFlags("apps/j*=Sticky")), want: []string{"strategy-of-plain-election"}},
		{name: "a flag's namespace is not coordinated", change: all(gateOffFacts, strategyFlags("apps/job=Sticky"), handles("other")), want: []string{"strategy-outside-namespaces"}, but: []string{inTreeNote}, says: "Add apps to"},
		{name: "a default's namespace is not coordinated", change: all(gateOffFacts, strategyFlags("apps/*=Sticky"), handles("other")), want: []string{"strategy-pattern-unused"}, but: []string{inTreeNote}, says: "namespace of Lease apps/job"},
		{name: "a flag's namespace is coordinated", change: all(gateOffFacts, strategyFlags("apps/job=Sticky"), handles("other", "apps")), but: []string{inTreeNote}},
		{name: "an adoption is misspelt", change: fileAdopts("ordres", "orders"), want: []string{"adoption-lease-not-found"}, says: "Pod orders-0 runs"},
		{name: "an adoption's controller is not installed", change: fileAdopts("orders", "billing"), want: []string{"adoption-unused"}},
		{name: "an adoption's controller is starting", change: fileAdopts("orders", "orders", waiting("ContainerCreating", time.Minute)), want: []string{"adoption-unused"}},
		{name: "a flag's lease is not adopted", change: all(strategyFlags("plain=Sticky"), otherLease("plain", "p", time.Second)), want: []string{"strategy-of-plain-election"}, says: "adopt apps/plain"},
		{name: "another flag wins", change: all(gateOffFacts, strategyFlags("j*=Spread", "job=Sticky")), want: []string{"strategy-overridden"}, but: []string{inTreeNote}, says: "over --lease-strategy=j*="},
		{name: "a flag wins over a policy", change: all(leasePolicy(2, metav1.ConditionTrue), func(f *Facts) { f.LeasePolicies.List[0].Status.Conditions[0].Reason = v1alpha1.PolicyOverridden }), want: []string{"lease-policy-overridden"}},
		{name: "a policy's lease follows the guard", change: policyWith(followingStops, v1alpha1.LeaseStatus{AnnouncedStops: v1alpha1.StopByGuardEviction})},
		{name: "a policy's lease follows no stop", change: policyWith(followingStops, v1alpha1.LeaseStatus{AnnouncedStopsMessage: "No guard."}), want: []string{"lease-policy-stops-not-followed"}, says: "Lease web: No guard."},
		{name: "a paused lease follows no stop", change: policyWith(followingStops, v1alpha1.LeaseStatus{Reason: v1alpha1.PolicyOnlyObserved})},
		{name: "a policy turns fast failover off", change: policyWith(withoutFastFailover, v1alpha1.LeaseStatus{FastFailoverReason: "DisabledByPolicy"})},
		{name: "a policy asks for fast failover in vain", change: policyWith(withFastFailover, v1alpha1.LeaseStatus{FastFailoverReason: "PodNotNamed", FastFailoverMessage: "No Pod."}), want: []string{"lease-policy-no-fast-failover"}, says: "No Pod."},
		{name: "prefer fails for all", change: customStrategy("", "candidate.labels['x']"), want: []string{"strategy-failing"}, but: []string{inTreeNote}, says: "OldestEmulationVersion applies: prefer[0] `candidate.labels['x']`: no such key: x"},
		{name: "prefer fails for the only eligible one", change: customStrategy("candidate.name == 'n1'", "candidate.labels['x']"), want: []string{"strategy-failing"}, but: []string{inTreeNote}},
		{name: "prefer fails for one", change: customStrategy("", "candidate.name == 'n1' ? '' : candidate.labels['x']"), but: []string{inTreeNote}},
		{name: "eligible fails for all", change: customStrategy("candidate.labels['x'] == 'y'"), want: []string{"lease-no-live-candidate"}, but: []string{inTreeNote}},
		{name: "eligible is false for one, and fails for the other", change: customStrategy("candidate.name == 'n1' && candidate.labels['x'] == 'y'"), want: []string{"lease-no-live-candidate"}, but: []string{inTreeNote}},
		{name: "the file is refused", change: func(f *Facts) { f.Files = []File{{Lock: ownKey, Refusal: "no strategy is called X"}} }, want: []string{"configuration-refused"}, says: "called X"},
		{name: "the file needs a restart", change: func(f *Facts) { f.Files = []File{{Lock: ownKey, AwaitingRestart: []string{"inTree"}}} }, want: []string{"configuration-awaits-restart"}, says: "inTree"},
		{name: "a dry run", change: func(f *Facts) { f.DryRun = true }},
		{name: "three recent crashes", change: termsEnded(v1alpha1.EndExited, time.Minute), want: []string{"leaders-crash"}, says: "3 leaders"},
		{name: "three crashes in half an hour", change: termsEnded(v1alpha1.EndExited, 10*time.Minute), want: []string{"term-lost"}},
		{name: "three leaders are upgraded", change: termsEnded(v1alpha1.EndRolledOut, time.Minute)},
		{name: "etcd is out of space", change: all(gateOffFacts, replaceLease("n1", time.Minute), otherLease("plain", "p", 59*time.Second), func(f *Facts) { f.OwnLock = watched(ownKey, ours, false) }),
			want: []string{"no-lease-renews", electing}, but: []string{inTreeNote}},
		{name: "a release has renamed the Lease", change: all(vacantBeside(time.Hour/2+time.Minute), leaseCreated(0, 24*time.Hour)), want: []string{"lease-moved"}, says: "web-1 holds Lease apps/job-v2"},
		{name: "a leader keeps one of its two Leases", change: all(adoptedBy("web-1_x", time.Hour/2, true, "web-1"), otherLease("second", "web-1_y", time.Second)), want: []string{"lease-vacant"}},
		{name: "all is well", change: func(*Facts) {}},
		{name: "versions of kube-apiserver differ", change: answers(func(i int, a *Answer) {
			if i == 1 {
				a.Version = "v1.36.4"
			}
		}), want: []string{"server-mixed"}, says: "v1.36.4 (1 answer), v1.37.2 (2 answers)"},
		{name: "the oldest supported release", change: answers(func(_ int, a *Answer) { a.Version = "v1.30.0-eks-1" })},
		{name: "the release before", change: answers(func(_ int, a *Answer) { a.Version = "v1.29.15" }), want: []string{"server-too-old"}, says: "the minimum, 1.30"},
		{name: "clocks of kube-apiservers differ by two seconds", change: answers(func(i int, a *Answer) { a.Ahead = time.Duration(i) * time.Second })},
		{name: "clocks of kube-apiservers differ by more", change: answers(func(i int, a *Answer) { a.Ahead = time.Duration(i) * 2 * time.Second }), want: []string{"server-clocks"}, says: "4s"},

		{name: "the gate is off", change: gateOffFacts, but: []string{inTreeNote}},
		{name: "the gate is on for some", change: answers(func(i int, a *Answer) { a.FieldsKept = i == 0 }), want: []string{"gate-mixed"}, says: "mixed: 1 answer kept"},

		{name: "nothing is served", change: all(gateOffFacts, answers(func(_ int, a *Answer) { a.Native = nil })), want: []string{"candidate-api-none"}, but: []string{inTreeNote, lifetimeNote}},
		{name: "only ours is served", change: all(gateOffFacts, answers(func(_ int, a *Answer) { a.Native, a.Custom = nil, []string{"v1alpha1"} })), but: []string{inTreeNote, lifetimeNote}},
		{name: "the gate without the API", change: answers(func(_ int, a *Answer) { a.Native = nil }), want: []string{"candidate-api-missing", "candidate-api-none"}, but: []string{lifetimeNote}},
		{name: "the gate without the API, but ours", change: answers(func(_ int, a *Answer) { a.Native, a.Custom = nil, []string{"v1alpha1"} }), want: []string{"candidate-api-missing"}, but: []string{lifetimeNote}},
		{name: "a version that is not understood", change: answers(func(_ int, a *Answer) { a.Native = []string{"v1alpha1"} }), want: []string{"candidate-api-unknown"}, but: []string{lifetimeNote}},
		{name: "a version that is not understood, and ours", change: answers(func(_ int, a *Answer) { a.Native, a.Custom = []string{"v1alpha1"}, []string{"v1alpha1"} }), want: []string{"candidate-api-unknown"}, but: []string{lifetimeNote}},
		{name: "some serve it", change: answers(func(i int, a *Answer) {
			if i > 0 {
				a.Native = nil
			}
		}), want: []string{"candidate-api-mixed", "candidate-api-missing"}, says: "coordination.k8s.io/v1beta1 (1 of 3 answers)"},

		{name: "the next release ends it", change: answers(func(_ int, a *Answer) { a.Version = "v1.38.1" }), want: []string{"candidate-api-ending"}, but: []string{lifetimeNote}, says: "upgrade to v1.39"},
		{name: "the next release ends it, but ours is there", change: answers(func(_ int, a *Answer) { a.Version, a.Custom = "v1.38.1", []string{"v1alpha1"} })},
		{name: "kube-apiserver knows better when it ends", change: func(f *Facts) {
			f.ServerWarnings = []string{"coordination.k8s.io/v1beta1 LeaseCandidate is deprecated in v1.36+, unavailable in v1.38+"}
		}, want: []string{"candidate-api-ending"}, but: []string{lifetimeNote}, says: "served up to v1.37, as kube-apiserver warns"},
		{name: "a version without an end", change: func(f *Facts) { f.Removals = nil }, but: []string{lifetimeNote}},
		{name: "kube-apiserver knows of no end any more", change: func(f *Facts) {
			f.ServerWarnings = []string{"coordination.k8s.io/v1beta1 LeaseCandidate is deprecated in v1.36+"}
		}, but: []string{lifetimeNote}},
		{name: "it is served after its end", change: answers(func(_ int, a *Answer) { a.Version = "v1.39.0" }), but: []string{lifetimeNote}},
		{name: "an end that was withdrawn, of which kube-apiserver still warns", change: all(answers(func(_ int, a *Answer) { a.Native = []string{"v1alpha2"} }), func(f *Facts) {
			f.Understood, f.Removals = []string{"v1alpha2"}, map[string]Release{"v1alpha2": {1, 38}}
			f.ServerWarnings = []string{"coordination.k8s.io/v1alpha2 LeaseCandidate is deprecated in v1.35+, unavailable in v1.38+"}
		}), but: []string{lifetimeNote}},
		{name: "what outlasts the version that candidates use is of no use to them", change: all(answers(func(_ int, a *Answer) { a.Native = []string{"v1beta1", "v1alpha2"} }), func(f *Facts) {
			f.Understood, f.Removals = []string{"v1alpha2", "v1beta1"}, map[string]Release{"v1alpha2": {1, 38}, "v1beta1": {1, 39}}
		})},

		{name: "every write takes seconds", change: answers(func(i int, a *Answer) { a.WriteTook = time.Duration(i+2) * time.Second }), want: []string{"writes-slow"}, says: "the fastest of 3 writes took 2s"},
		{name: "one write is slow", change: answers(func(i int, a *Answer) { a.WriteTook = 10*time.Millisecond + time.Duration(i)*time.Second })},

		{name: "ours is installed as shipped", change: installed(func(_, v map[string]any) {
			v["schema"].(map[string]any)["openAPIV3Schema"].(map[string]any)["description"] = "Told otherwise."
			v["deprecated"] = false
		})},
		{name: "ours is not established", change: installed(func(crd, _ map[string]any) {
			crd["status"] = decoded(`{"conditions": [{"type": "NamesAccepted", "status": "False", "message": "taken"}]}`)
		}), want: []string{"crd-not-established"}, says: "NamesAccepted is False (taken)"},
		{name: "ours in another version", change: installed(func(_, v map[string]any) { v["name"] = "v2" }), want: []string{"crd-version"}},
		{name: "ours is not served", change: installed(func(_, v map[string]any) { v["served"] = false }), want: []string{"crd-version"}},
		{name: "ours is not as shipped", change: installed(func(_, v map[string]any) {
			v["schema"].(map[string]any)["openAPIV3Schema"].(map[string]any)["properties"].(map[string]any)["description"].(map[string]any)["maxLength"] = 10.0
		}), want: []string{"crd-drift"}, says: "schema.openAPIV3Schema.properties.description.maxLength"},

		{name: "kube-apiserver is not replaced", change: func(f *Facts) { f.Replace, f.OwnLock = true, f.InTreeLock }, want: []string{"in-tree-not-replaced", "coordinator-in-tree"}, but: []string{inTreeNote}},
		{name: "kube-apiserver is replaced", change: func(f *Facts) {
			f.Replace, f.InTreeLock, f.OwnLock = true, watched(inTreeKey, ours, true), watched(inTreeKey, ours, true)
		}, but: []string{inTreeNote}},
		{name: "the in-tree coordinator does not renew", change: func(f *Facts) { f.InTreeLock = watched(inTreeKey, apiServer, false) }, want: []string{"in-tree-silent"}, but: []string{inTreeNote}, says: "did not renew while it was watched for 15s"},
		{name: "the in-tree coordinator was never there", change: func(f *Facts) { f.InTreeLock = Lock{Key: inTreeKey} }, want: []string{"in-tree-silent"}, but: []string{inTreeNote}},
		{name: "the in-tree coordinator is elsewhere", change: gateIs(false), want: []string{"in-tree-elsewhere"}, but: []string{inTreeNote}},

		{name: "no coordinator", change: all(gateOffFacts, func(f *Facts) { f.OwnLock = Lock{Key: ownKey} }), want: []string{"coordinator-none"}, but: []string{inTreeNote}},
		{name: "the coordinator released", change: all(gateOffFacts, func(f *Facts) { f.OwnLock = watched(ownKey, "", true) }), want: []string{"coordinator-none"}, but: []string{inTreeNote}},
		{name: "the coordinator's Pods crash", change: all(gateOffFacts, crashing, func(f *Facts) { f.OwnLock = Lock{Key: ownKey} }),
			want: []string{"coordinator-crashing"}, but: []string{inTreeNote}, says: "exit code 2"},
		{name: "only the new Pod crashes", change: crashing, want: []string{"coordinator-pod-crashing"}, says: "exit code 2"},
		{name: "the coordinator may not work", change: all(gateOffFacts, crashing, func(f *Facts) { f.OwnLock, f.Rights.Reviews[0].Allowed = Lock{Key: ownKey}, false }),
			want: []string{"coordinator-not-permitted", "coordinator-pod-crashing", "rights-missing"}, but: []string{inTreeNote}, says: "may not patch"},
		{name: "the coordinator is dead", change: all(gateOffFacts, func(f *Facts) { f.OwnLock = watched(ownKey, ours, false) }), want: []string{"coordinator-silent"}, but: []string{inTreeNote}},
		{name: "the coordinator is dead by its stamp", change: all(gateOffFacts, func(f *Facts) {
			f.OwnLock = Lock{Key: ownKey, Lease: newLease(ownKey.Namespace, ownKey.Name, ours, 16*time.Second)}
		}), want: []string{"coordinator-silent"}, but: []string{inTreeNote}},
		{name: "the coordinator is alive by its stamp", change: func(f *Facts) {
			f.OwnLock = Lock{Key: ownKey, Lease: newLease(ownKey.Namespace, ownKey.Name, ours, 14*time.Second)}
		}},
		{name: "the in-tree coordinator alone", change: func(f *Facts) { f.OwnLock = Lock{Key: ownKey} }, want: []string{"coordinator-in-tree"}, but: []string{inTreeNote}},
		{name: "ours replaces the in-tree coordinator, unasked", change: func(f *Facts) { f.OwnLock, f.InTreeLock = Lock{Key: ownKey}, watched(inTreeKey, ours, true) }, but: []string{inTreeNote}},
		{name: "somebody else holds the lock", change: func(f *Facts) { f.OwnLock = watched(ownKey, "somebody", true) }, want: []string{"coordinator-foreign"}, but: []string{inTreeNote}},
		{name: "two coordinators", change: func(f *Facts) {
			f.Leases.List = append(f.Leases.List, newLease("other", "lock", ours+"2", 3*time.Second))
		}, want: []string{"coordinators-several"}, says: "other/lock"},
		{name: "a coordinator for each shard", change: func(f *Facts) {
			f.OwnLock = Lock{Key: ownKey}
			for _, shard := range []string{"1-of-2", "2-of-2"} {
				f.Leases.List = append(f.Leases.List, newLease("system", "lock-"+shard, ours, 3*time.Second))
			}
		}},
		{name: "a coordinator for a shard, and one for all", change: func(f *Facts) {
			f.Leases.List = append(f.Leases.List, newLease("system", "lock-1-of-2", ours, 3*time.Second))
		}, want: []string{"coordinators-several"}},
		{name: "one coordinator that is gone", change: func(f *Facts) {
			f.Leases.List = append(f.Leases.List, newLease("other", "lock", ours+"2", time.Minute))
		}},
		{name: "two images", change: func(f *Facts) { f.Pods.List[1].Image = "lease-coordinator:v2" }, want: []string{"coordinator-version-skew"}, says: "1 Pod of lease-coordinator:v2 (lease-coordinator-system/c-2)"},
		{name: "no policy", change: func(f *Facts) { f.Policies = Policies{} }, want: []string{"policy-none"}},
		{name: "bindings to a Lease that exists", change: fencedBy("apps", "job")},
		{name: "bindings to a Lease that does not exist", change: fencedBy("apps", "gone"), want: []string{"fencing-lease-missing"}, says: "does not exist, and is referred to by fencing-pods, fencing-tokens"},
		{name: "a policy for a resource that is not served", change: all(fencedBy("kube-node-lease", "x"), func(f *Facts) { f.Policies.Unmatched = []Unmatched{{"p", "deployments"}} }),
			want: []string{"fencing-matches-nothing"}, says: "matches no deployments"},
		{name: "a route", change: routed(func(*Routes) {})},
		{name: "endpoints of a former selector", change: routed(func(r *Routes) {
			r.Slices = append(r.Slices, r.Slices[0].DeepCopy())
			delete(r.Slices[1].Labels, discoveryv1.LabelManagedBy)
		}), want: []string{"route-other-endpoints"}},
		{name: "routes cannot be read", change: func(f *Facts) { f.Routes.Unknown = "forbidden" }, want: []string{"route-not-read"}},
		{name: "no slice", change: routed(func(r *Routes) { r.Slices = nil }), want: []string{"route-slice-missing"}},
		{name: "a restored slice", change: routed(func(r *Routes) { r.Slices[0].ResourceVersion = "9" }), want: []string{"route-foreign-token"}},
		{name: "another protocol", change: routed(func(r *Routes) { r.Services[0].Spec.Ports[0].Protocol = corev1.ProtocolUDP }), want: []string{"route-port-mismatch"}},
		{name: "a stray label", change: routed(func(r *Routes) { r.Pods[1].Labels = r.Pods[0].Labels }), want: []string{"route-stray-label"}, says: "role=leader, but web-1 leads"},
		{name: "an adopter that does not become ready", change: func(f *Facts) {
			f.Adopters = []standing.Installation{{Since: f.Now.Add(-time.Hour)}}
		}, want: []string{"standing-adoption-failing"}, says: "has not worked since"},
		{name: "an adopter that starts", change: func(f *Facts) { f.Adopters = []standing.Installation{{Since: f.Now}} }},
		{name: "a policy without a binding", change: func(f *Facts) { f.Policies.Bound = nil }, want: []string{"policy-unbound"}, says: "lease-coordinator-candidates"},

		{name: "a permission is missing", change: func(f *Facts) { f.Rights.Reviews[0].Allowed = false }, want: []string{"rights-missing"}, says: "may not patch leases.coordination.k8s.io in all namespaces"},
		{name: "a permission to what is not served is missing", change: func(f *Facts) {
			f.Rights.Reviews[0] = Review{Right: rbac.Right{Verb: "delete", Group: v1alpha1.Group, Resource: "leasecandidates"}}
		}, want: []string{"rights-spare"}},
		{name: "a permission to what is served is missing", change: all(answers(func(_ int, a *Answer) { a.Custom = []string{"v1alpha1"} }), func(f *Facts) {
			f.Rights.Reviews[0] = Review{Right: rbac.Right{Verb: "delete", Group: v1alpha1.Group, Resource: "leasecandidates"}}
		}), want: []string{"rights-missing"}},
		{name: "you lack a right", change: func(f *Facts) { f.OwnRights[0].Allowed = false }, want: []string{"your-rights-missing"}, says: "to see who leads"},

		{name: "a candidate of a node's lease", change: func(f *Facts) {
			f.Candidates.List = append(f.Candidates.List, newCandidate("kube-node-lease", "x", "n1"))
		}, want: []string{"lease-excluded"}, says: "a node's Lease"},
		{name: "a candidate of the coordinator's lock", change: func(f *Facts) {
			f.Candidates.List = append(f.Candidates.List, newCandidate(ownKey.Namespace, "x", ownKey.Name))
		}, want: []string{"lease-excluded"}, says: "lock"},
		{name: "an upper-case lease", change: func(f *Facts) { f.Candidates.List = append(f.Candidates.List, newCandidate("apps", "x", "Job")) }, want: []string{"lease-name-invalid"}, says: "kubectl -n apps delete " + native + " x"},
		{name: "a lease that ends with a dot", change: func(f *Facts) { f.Candidates.List = append(f.Candidates.List, newCandidate("apps", "x", "abc.")) }, want: []string{"lease-name-invalid"}},
		{name: "a lease name of 254 characters", change: func(f *Facts) { f.Candidates.List = append(f.Candidates.List, newCandidate("apps", "x", long)) }, want: []string{"lease-name-invalid"}, says: "253"},
		{name: "a lease name of 253 characters", change: all(replaceCandidates(newCandidate("apps", "n1", long[1:])), func(f *Facts) {
			f.Leases.List = []*coordinationv1.Lease{newLease("apps", long[1:], "n1", time.Second)}
		})},

		{name: "nobody could succeed", change: replaceCandidates(newCandidate("apps", "n1", "job", annotated(v1alpha1.IneligibleAnnotation, "backup"))), want: []string{"lease-no-live-candidate"}, says: "n1 is marked never to lead: backup"},
		{name: "all are dead", change: replaceCandidates(newCandidate("apps", "n1", "job", func(_ *metav1.ObjectMeta, s *strategy.Spec) {
			old := metav1.NewMicroTime(now.Add(-31 * time.Minute))
			s.RenewTime = &old
		})), want: []string{"lease-no-live-candidate"}, says: "has not renewed for 30m"},
		{name: "its clock is wrong, but it is alive", change: replaceCandidates(newCandidate("apps", "n1", "job", func(m *metav1.ObjectMeta, s *strategy.Spec) {
			wrong := metav1.NewMicroTime(now.Add(-time.Hour))
			s.RenewTime = &wrong
			m.ManagedFields = []metav1.ManagedFieldsEntry{managedBy("app", now.Add(-time.Minute), `{"f:spec":{"f:renewTime":{}}}`)}
		})), want: []string{"clock-candidate"}, says: "the clock of n1 is 59m0s behind the API server's"},
		{name: "its clock is ahead", change: replaceCandidates(newCandidate("apps", "n1", "job", func(m *metav1.ObjectMeta, s *strategy.Spec) {
			wrong := metav1.NewMicroTime(now.Add(-time.Minute).Add(3100 * time.Millisecond))
			s.RenewTime = &wrong
			m.ManagedFields = []metav1.ManagedFieldsEntry{managedBy("app", now.Add(-time.Minute), `{"f:spec":{"f:renewTime":{}}}`)}
		})), want: []string{"clock-candidate"}, says: "2.1s ahead of"},
		{name: "its clock is hardly ahead", change: replaceCandidates(newCandidate("apps", "n1", "job", func(m *metav1.ObjectMeta, s *strategy.Spec) {
			wrong := metav1.NewMicroTime(now.Add(-time.Minute).Add(3 * time.Second))
			s.RenewTime = &wrong
			m.ManagedFields = []metav1.ManagedFieldsEntry{managedBy("app", now.Add(-time.Minute), `{"f:spec":{"f:renewTime":{}}}`)}
		}))},
		{name: "the holder's clock is behind", change: replaceLease("n1", time.Minute, func(l *coordinationv1.Lease) {
			l.ManagedFields = []metav1.ManagedFieldsEntry{managedBy("app", now.Add(-time.Second), `{"f:spec":{"f:renewTime":{}}}`)}
		}), want: []string{"clock-candidate"}, says: "the clock of n1 is 59s behind"},
		{name: "this machine's clock", change: func(f *Facts) { f.Ahead = 3 * time.Second }, want: []string{"clock-local"}, says: "3s behind the API server's"},
		{name: "this machine's clock, hardly", change: func(f *Facts) { f.Ahead = -2 * time.Second }},

		{name: "nobody leads", change: replaceLease("n1", time.Hour), want: []string{"lease-vacant"}, says: "the claim of n1 expired"},
		{name: "nobody leads for a moment", change: replaceLease("n1", 2*time.Minute), want: []string{electing}},
		{name: "nobody ever led", change: func(f *Facts) { f.Leases.List = nil }, want: []string{"lease-vacant"}, says: "its first candidate appeared 1h0m0s ago; waiting: 2 candidates"},
		{name: "it was released a minute ago", change: replaceLease("", time.Minute), want: []string{electing}},
		{name: "it was released an hour ago", change: replaceLease("", time.Hour), want: []string{"lease-vacant"}},

		{name: "candidates differ", change: replaceCandidates(newCandidate("apps", "n1", "job"), newCandidate("apps", "n2", "job", ofStrategy(v1alpha1.Sticky))), want: []string{"strategy-conflict"}, says: "n1: OldestEmulationVersion; n2: lease-coordinator.dev/Sticky"},
		{name: "candidates of different versions differ", change: replaceCandidates(newCandidate("apps", "n1", "job"), newCandidate("apps", "n2", "job", ofStrategy(v1alpha1.Sticky), func(_ *metav1.ObjectMeta, s *strategy.Spec) { s.BinaryVersion = "1.36.0" }))},
		{name: "candidates differ, but are overridden", change: all(replaceCandidates(newCandidate("apps", "n1", "job"), newCandidate("apps", "n2", "job", ofStrategy(v1alpha1.Sticky))),
			replaceLease("n1", time.Second, withAnnotation(v1alpha1.StrategyOverrideAnnotation, string(v1alpha1.Sticky))))},
		{name: "an object that cannot be read", change: func(f *Facts) { f.Candidates.Unreadable = []Unreadable{{"apps", "x", native}} }, want: []string{"candidate-unreadable"}, says: "kubectl -n apps delete " + native + " x"},
		{name: "a candidate that never takes up", change: told(
			Event{MissedTakeUp: "n2", By: "c-1", Count: 2, Last: now.Add(-50 * time.Minute)}, Event{MissedTakeUp: "n2", By: "c-2", Count: 1, Last: now.Add(-3 * time.Minute)},
		), want: []string{"candidate-never-takes-up"}, says: "3 times in the last hour, last 3m0s ago"},
		{name: "a candidate that is appointed again", change: all(told(Event{MissedTakeUp: "n1", Count: 1, Last: now.Add(-time.Minute)}),
			replaceLease("n1", time.Second, func(l *coordinationv1.Lease) { l.Spec.AcquireTime = l.Spec.RenewTime })), want: []string{"candidate-never-takes-up", electing}, says: "1 time in"},
		{name: "a leader that is newer than a candidate", change: replaceCandidates(newCandidate("apps", "n1", "job"),
			newCandidate("apps", "n2", "job", func(_ *metav1.ObjectMeta, s *strategy.Spec) { s.EmulationVersion = "1.36.0" })),
			want: []string{"leader-too-new"}, says: "leader n1 (1.37.0) is newer than candidate n2 (1.36.0)"},
		{name: "a drained leader", change: replaceLease("n1", time.Second, func(l *coordinationv1.Lease) {
			metav1.SetMetaDataAnnotation(&l.ObjectMeta, v1alpha1.DrainAnnotationPrefix+"n1", `{"node":"n1"}`)
		}), want: []string{"leader-drained"}, says: "n1 is drained"},
		{name: "a candidate that took up at last", change: told(Event{MissedTakeUp: "n1", Count: 1, Last: now.Add(-time.Minute)})},
		{name: "a candidate that is gone", change: told(Event{MissedTakeUp: "n3", Count: 1, Last: now.Add(-time.Minute)})},
		{name: "two coordinators decide about one lease", change: all(told(Event{By: "c-1", Count: 1, Last: now.Add(-time.Minute)}, Event{By: "d-1", Count: 1, Last: now.Add(-time.Second)}), func(f *Facts) {
			f.Leases.List = append(f.Leases.List, newLease("other", "lock", ours+"2", 3*time.Second))
		}), want: []string{"lease-contended", "coordinators-several"}, says: "coordinated by c-1, d-1"},
		{name: "two replicas decided about one lease", change: told(Event{By: "c-1", Count: 1, Last: now.Add(-time.Minute)}, Event{By: "c-2", Count: 1, Last: now.Add(-time.Second)})},
		{name: "a strategy that the in-tree coordinator ignores", change: replaceLease("n1", time.Second, withAnnotation(v1alpha1.StrategyOverrideAnnotation, "Sticky")),
			want: []string{"strategy-ignored"}, says: "--in-tree=replace"},
		{name: "a zone that the coordinator sees", change: watchesWithSamples(t, false)},
		{name: "a zone that it cannot see", change: watchesWithSamples(t, true), want: []string{"strategy-without-placement"}, says: "ignores cordons"},
		{name: "a foreign strategy", change: replaceCandidates(newCandidate("apps", "n1", "job", ofStrategy("example.com/Other"))), want: []string{"strategy-foreign"}, says: `"example.com/Other"`},
		{name: "one of two asks for a foreign strategy", change: replaceCandidates(newCandidate("apps", "n1", "job"), newCandidate("apps", "n2", "job", ofStrategy("example.com/Other"))), want: []string{"strategy-unknown"}, says: `n2 asks for strategy "example.com/Other"`},
		{name: "a better candidate does not last", but: []string{inTreeNote}, change: all(gateOffFacts,
			replaceCandidates(newCandidate("apps", "n1", "job"), newCandidate("apps", "n2", "job", func(_ *metav1.ObjectMeta, s *strategy.Spec) { s.EmulationVersion = "1.30.0" })),
			replaceLease("n1", time.Second, withAnnotation(v1alpha1.RecordAnnotation, fmt.Sprintf(`{"losses":[{"candidate":"n2","host":"n2","at":%q,"count":4}]}`, now.Add(-time.Minute).UTC().Format(time.RFC3339))))),
			want: []string{"candidate-held-off", "leader-too-new"}, says: "n2 is on probation after it lost the lease, and is held off until"},

		{name: "two kinds", change: func(f *Facts) { f.Candidates.List[1].Resource = custom }},
		{name: "two workloads by label", change: replaceCandidates(newCandidate("apps", "n1", "job", labelled("a", "x")), newCandidate("apps", "n2", "job", labelled("a", "y"))), want: []string{"lease-shared"}, says: "by label a (instance x): n1; a (instance y): n2"},
		{name: "one workload by label, of two programs", change: replaceCandidates(
			newCandidate("apps", "n1", "job", labelled("a", "x"), managed(managedBy("old", now, `{"f:spec":{"f:leaseName":{}}}`))),
			newCandidate("apps", "n2", "job", labelled("a", "x"), managed(managedBy("new", now, `{"f:spec":{"f:leaseName":{}}}`))))},
		{name: "two labels, and none", change: replaceCandidates(newCandidate("apps", "n1", "job", labelled("a", "")), newCandidate("apps", "n2", "job", labelled("b", "")), newCandidate("apps", "n3", "job")), want: []string{"lease-shared"}},
		{name: "a label, and none", change: replaceCandidates(newCandidate("apps", "n1", "job", labelled("a", "")), newCandidate("apps", "n2", "job"))},
		{name: "two programs", change: replaceCandidates(
			newCandidate("apps", "n1", "job", managed(managedBy("one", now, `{"f:spec":{"f:leaseName":{}}}`), managedBy("coordinator", now, `{"f:spec":{"f:pingTime":{}}}`))),
			newCandidate("apps", "n2", "job", managed(managedBy("two", now, `{"f:spec":{"f:leaseName":{}}}`)))), want: []string{"lease-shared"}, says: "by program one: n1; two: n2"},
		{name: "one program, pinged", change: replaceCandidates(
			newCandidate("apps", "n1", "job", managed(managedBy("one", now, `{"f:spec":{"f:leaseName":{}}}`), managedBy("coordinator", now, `{"f:spec":{"f:pingTime":{}}}`))),
			newCandidate("apps", "n2", "job", managed(managedBy("one", now, `{"f:spec":{"f:leaseName":{}}}`))))},
		{name: "a program before and after it came to use the library", change: replaceCandidates(
			newCandidate("apps", "n1", "job", managed(managedBy("one", now, `{"f:spec":{"f:leaseName":{}}}`))),
			newCandidate("apps", "n2", "job", managed(managedBy("lease-coordinator-candidate", now, `{"f:spec":{"f:leaseName":{}}}`))))},
		{name: "two programs, but one is gone", change: replaceCandidates(
			newCandidate("apps", "n1", "job", managed(managedBy("one", now, `{"f:spec":{"f:leaseName":{}}}`))),
			newCandidate("apps", "n2", "job", managed(managedBy("two", now, `{"f:spec":{"f:leaseName":{}}}`)), func(_ *metav1.ObjectMeta, s *strategy.Spec) {
				old := metav1.NewMicroTime(now.Add(-time.Hour))
				s.RenewTime = &old
			}))},
		{name: "two Deployments", change: all(replaceLease("billing-6c9f8d7b5-x7k2p_1", time.Second), replaceCandidates(newCandidate("apps", "billing-6c9f8d7b5-x7k2p_1", "job"), newCandidate("apps", "mailer-7d4b9c6f8b-q5z8w_2", "job"))), want: []string{"lease-shared"}, says: "billing: billing-6c9f8d7b5-x7k2p_1; mailer: mailer-7d4b9c6f8b-q5z8w_2"},
		{name: "two revisions of a Deployment, and its canary", change: all(replaceLease("billing-6c9f8d7b5-x7k2p", time.Second), replaceCandidates(newCandidate("apps", "billing-6c9f8d7b5-x7k2p", "job"), newCandidate("apps", "billing-7d4b9c6f8b-q5z8w", "job"), newCandidate("apps", "billing-canary-7d4b9c6f8b-q5z8x", "job")))},
		{name: "hosts", change: all(replaceLease("master-a_1", time.Second), replaceCandidates(newCandidate("apps", "master-a_1", "job"), newCandidate("apps", "worker-b_2", "job")))},

		{name: "a namespace without a coordinator is examined too", change: all(replaceLease("legacy", time.Second), handles("other")), want: []string{"holder-uncoordinated"}},

		{name: "held by somebody who is none", change: replaceLease("legacy", time.Second), want: []string{"holder-uncoordinated"}, says: "held by legacy, which is not among n1, n2; unless renewed, its claim expires at 2026-03-02T10:00:14Z"},
		{name: "revoked", change: replaceLease(v1alpha1.RevokedHolder, time.Second), want: []string{electing}},

		{name: "no duration", change: replaceLease("n1", time.Second, func(l *coordinationv1.Lease) { l.Spec.LeaseDurationSeconds = nil }), want: []string{"timing-no-duration"}},
		{name: "as short as an election", change: replaceLease("n1", time.Second, lastsFor(5)), want: []string{"timing-short"}, says: "5s"},
		{name: "a second longer than an election", change: replaceLease("n1", time.Second, lastsFor(6))},
		{name: "an appointment is short", change: replaceLease("n1", time.Second, lastsFor(5), func(l *coordinationv1.Lease) { l.Spec.AcquireTime = l.Spec.RenewTime }), want: []string{electing}},
		{name: "five minutes", change: replaceLease("n1", time.Second, lastsFor(300))},
		{name: "longer than five minutes", change: replaceLease("n1", time.Second, lastsFor(301)), want: []string{"timing-long"}},
		{name: "a short take-up", change: all(replaceLease("n1", time.Second, lastsFor(137)), func(f *Facts) { f.Settings.TakeUpTimeout = 45 * time.Second }), want: []string{"timing-take-up"}},
		{name: "a take-up of a third", change: all(replaceLease("n1", time.Second, lastsFor(135)), func(f *Facts) { f.Settings.TakeUpTimeout = 45 * time.Second })},

		{name: "a name that means nothing", change: replaceLease("n1", time.Second, withAnnotation(v1alpha1.Group+"/pause", "true")), want: []string{"lease-annotation-invalid"}, says: "the nearest is annotation lease-coordinator.dev/paused"},
		{name: "a proven leader is stuck", change: startedProven(trial.RecordedRun{Holder: "n1", Since: now.Add(-time.Hour), Overdue: true}, time.Second), want: []string{"leader-overdue"}, says: "n1 started the program of release v2"},
		{name: "a proven leader starts within its limit", change: startedProven(trial.RecordedRun{Holder: "n1", Starting: true}, time.Second)},
		{name: "an earlier leader was stuck", change: startedProven(trial.RecordedRun{Holder: "n2", Since: now.Add(-time.Hour), Overdue: true}, time.Second)},
		{name: "the leader's killed namesake was stuck", change: startedProven(trial.RecordedRun{Holder: "n1", Since: now.Add(-time.Hour - 30*time.Second), Overdue: true}, time.Second)},
		{name: "a stuck leader's claim has expired", change: startedProven(trial.RecordedRun{Holder: "n1", Since: now.Add(-time.Hour), Overdue: true}, time.Hour), want: []string{"lease-vacant"}},
		{name: "a release is on trial", change: released(trial.OnTrial, "n1", 0)},
		{name: "a failed release has Pods", change: all(released(trial.Failed, "", time.Hour), podOfRelease), want: []string{"release-failed"}, says: "exited with code 3"},
		{name: "a failed release was rolled back", change: released(trial.Failed, "", time.Second), want: []string{"release-failed-earlier"}, says: "try again at"},
		{name: "a failed release is being replaced", change: all(replacedRelease, podOfRelease), want: []string{"release-failed-earlier"}, says: "ready while a later release leads"},
		{name: "it has been replaced", change: replacedRelease},
		{name: "a release failed long ago", change: released(trial.Failed, "", time.Hour)},
		{name: "paused", change: replaceLease("n1", time.Second, withAnnotation(v1alpha1.PausedAnnotation, "true"))},
		{name: "not quite paused", change: replaceLease("n1", time.Second, withAnnotation(v1alpha1.PausedAnnotation, "yes")), want: []string{"lease-annotation-invalid"}, says: `"yes" is not "true"`},
		{name: "never preempted", change: replaceLease("n1", time.Second, withAnnotation(v1alpha1.PreemptionAnnotation, "never"))},

		{name: "a candidate does not answer", change: replaceCandidates(newCandidate("apps", "n1", "job"), newCandidate("apps", "n2", "job", func(_ *metav1.ObjectMeta, s *strategy.Spec) {
			ping := metav1.NewMicroTime(now.Add(-6 * time.Second))
			s.PingTime = &ping
		})), want: []string{"candidate-silent"}, says: "kubectl -n apps delete " + native + " n2"},
		{name: "a candidate has restarted under another name", change: replaceCandidates(newCandidate("apps", "n1", "job"), newCandidate("apps", "n2", "job", func(m *metav1.ObjectMeta, s *strategy.Spec) {
			ping := metav1.NewMicroTime(now.Add(-6 * time.Second))
			m.Labels, s.PingTime = map[string]string{corev1.LabelHostname: "two"}, &ping
		}), newCandidate("apps", "n3", "job", func(m *metav1.ObjectMeta, _ *strategy.Spec) {
			m.Labels, m.CreationTimestamp = map[string]string{corev1.LabelHostname: "two"}, metav1.NewTime(now.Add(-10*time.Second))
		}))},
		{name: "a candidate may still answer", change: replaceCandidates(newCandidate("apps", "n1", "job"), newCandidate("apps", "n2", "job", func(_ *metav1.ObjectMeta, s *strategy.Spec) {
			ping := metav1.NewMicroTime(now.Add(-4 * time.Second))
			s.PingTime = &ping
		}))},
		{name: "a priority has ended", change: replaceCandidates(newCandidate("apps", "n1", "job", annotated(v1alpha1.PriorityAnnotation, "10"), annotated(v1alpha1.PriorityUntilAnnotation, "2026-03-02T10:00:00Z"))), want: []string{"priority-over"}, says: "kubectl lease-coordinator priority apps/n1 --clear"},
		{name: "a priority ends in a second", change: replaceCandidates(newCandidate("apps", "n1", "job", annotated(v1alpha1.PriorityAnnotation, "10"), annotated(v1alpha1.PriorityUntilAnnotation, "2026-03-02T10:00:01Z")))},
		{name: "a priority for ever", change: replaceCandidates(newCandidate("apps", "n1", "job", annotated(v1alpha1.PriorityAnnotation, "10"),
			managed(managedBy("kubectl", now.Add(-25*time.Hour), `{"f:metadata":{"f:annotations":{"f:lease-coordinator.dev/priority":{}}}}`)))), want: []string{"priority-lasting"}, says: "priority 10 since 2026-03-01T09:00:00Z"},
		{name: "a priority since yesterday", change: replaceCandidates(newCandidate("apps", "n1", "job", annotated(v1alpha1.PriorityAnnotation, "10"),
			managed(managedBy("kubectl", now.Add(-24*time.Hour), `{"f:metadata":{"f:annotations":{"f:lease-coordinator.dev/priority":{}}}}`))))},
		{name: "a priority that is none", change: replaceCandidates(newCandidate("apps", "n1", "job", annotated(v1alpha1.PriorityAnnotation, "-1"))), want: []string{"candidate-annotation-invalid"}},
		{name: "adopted", change: adoptedBy("web-1_x", time.Second, true, "web-1", "web-2")},
		{name: "adopted, and no Pod matches", change: adoptedBy("web-1_x", time.Second, true), want: []string{"adopted-only-observed"}, says: "no Pod matches selector app=web"},
		{name: "adopted, and the holder is no Pod", change: adoptedBy("vm_x", time.Second, true, "web-1"), want: []string{"adopted-only-observed"}, says: "holder vm_x"},
		{name: "adopted, and no coordinator watches Pods", change: adoptedBy("web-1_x", time.Second, false, "web-1"), want: []string{"adopted-not-steered"}, says: "pods.enabled=true"},
		{name: "adopted by a similar name", change: adoptedBy("web-1-b_x", time.Second, true, "web-1"), want: []string{"adopted-doubtful", "adopted-no-fast-failover"}, says: "does not name that Pod itself"},
		{name: "adopted, during a hand-off", change: all(adoptedBy(v1alpha1.RevokedHolder, time.Second, true, "web-1"), func(f *Facts) {
			f.Leases.List[0].Annotations[v1alpha1.RevokedHolderAnnotation] = "web-1"
		})},
		{name: "adopted, and named after its holder", change: adoptedBy("web-job_x", time.Second, true, "web-job"), want: []string{"adopted-doubtful"}, says: "each Pod probably has a Lease of its own"},
		{name: "adopted, and the version rule has no versions", change: rankingImages("OldestMinorVersion", "web:latest", "web:latest"), want: []string{"adopted-versions-needed"}, says: "app.kubernetes.io/version"},
		{name: "adopted, and the default strategy has none", change: rankingImages("OldestEmulationVersion", "web:latest", "web:latest"), want: []string{"adopted-versions-missing"}, says: "adopt apps/job --strategy Rollout"},
		{name: "adopted, with a sidecar", change: adoptedBy("web-1_x", time.Second, true, "web-1:2"), want: []string{"adopted-no-fast-failover"}, says: "all containers of Pod web-1"},
		{name: "adopted, with a named container beside another", change: namingFlagged("main"), want: []string{"adopted-no-fast-failover"}},
		{name: "adopted, beside a workload with a Lease of its own", change: all(adoptedBy("web-a-5d7f-x2x9q_x", time.Second, true, "web-a-5d7f-x2x9q", "web-b-5d7f-k8m4z"), func(f *Facts) {
			f.Leases.List = append(f.Leases.List, newLease("apps", "shard", "web-b-5d7f-k8m4z_x", time.Second))
		}), want: []string{"adopted-selector-shared", "lease-shared"}, says: "holds Lease apps/shard"},
		{name: "adopted, without acquireTime", change: all(adoptedBy("web-1_x", time.Second, true, "web-1"), func(f *Facts) { f.Leases.List[0].Spec.AcquireTime = nil }),
			want: []string{"adopted-without-acquire-time"}, says: "unadopt apps/job"},
		{name: "adopted, just expired", change: adoptedBy("web-1_x", 25*time.Second, true, "web-1"), want: []string{electing}, says: "expired 10s ago"},
		{name: "adopted, and expired", change: adoptedBy("web-1_x", 26*time.Second, true, "web-1"), want: []string{"lease-vacant"}, says: "the claim of web-1 expired 11s ago"},
		{name: "adopted, and its client is Java's", change: all(adoptedBy("web-1_x", time.Second, true, "web-1"), onLease(v1alpha1.RecordAnnotation, `{"waitsOutVacancy":true}`), func(f *Facts) {
			spec := &f.Leases.List[0].Spec
			spec.RenewTime = new(metav1.NewMicroTime(spec.RenewTime.Add(time.Millisecond)))
		})},
		{name: "adopted, without Pods, and its workload may not be read", change: all(adoptedBy("", time.Minute, true), func(f *Facts) {
			f.Workloads = map[string]*leadership.Workloads{"apps": {Unknown: "forbidden", Forbidden: true}}
		}), want: []string{"workloads-not-read"}},
		{name: "an operator has chosen the leader", but: []string{inTreeNote}, change: all(gateOffFacts, onLease(v1alpha1.HandoffHoldUntilAnnotation, now.Add(time.Minute).Format(time.RFC3339)), func(f *Facts) {
			c := &f.Candidates.List[1]
			c.Candidate = c.Annotated(map[string]string{v1alpha1.PriorityAnnotation: "5", v1alpha1.PriorityUntilAnnotation: now.Add(time.Hour).Format(time.RFC3339)})
		})},
		{name: "adopted, released and scaled to zero", change: adoptedBy("", time.Minute, true), want: []string{idle}, says: "no replica runs"},
		{name: "adopted, and scaled to zero without a release", change: adoptedBy("web-1_x", time.Minute, true), want: []string{idle}},
		{name: "adopted, and the claim of a deleted Pod still runs", change: adoptedBy("web-1_x", 8*time.Second, true, "web-2")},
		{name: "adopted, and the coordinator has marked the Lease of no Pod yet", change: adoptedBy("", time.Minute, false), want: []string{idle}},
		{name: "the last Pods are stopping", change: adoptedWith(eachPod(func(p *corev1.Pod) { p.DeletionTimestamp = new(metav1.NewTime(now)) }))},
		{name: "all Pods have finished", change: vacantWith(func(p *corev1.Pod) { p.Status.Phase = corev1.PodSucceeded }), want: []string{idle}},
		{name: "new Pods pull their image", change: vacantWith(waiting("ContainerCreating", podinfo.LongestStart-time.Second)), want: []string{electing}, says: "Pod web-1 is starting"},
		{name: "new Pods take too long", change: vacantWith(waiting("ContainerCreating", podinfo.LongestStart)), want: []string{"lease-vacant", "lease-no-live-candidate"}},
		{name: "new Pods have no image", change: vacantWith(waiting("ImagePullBackOff", time.Minute)), want: []string{"lease-vacant", "lease-no-live-candidate"}},
		{name: "containers have just started", change: vacantWith(func(p *corev1.Pod) {
			p.Status.ContainerStatuses[0].State.Running.StartedAt = metav1.NewTime(now.Add(-time.Second))
		}), want: []string{electing}},
		{name: "registered, and scaled to zero", change: all(stopped, inPods()), want: []string{idle, "candidate-silent"}},
		{name: "registered, and killed outside Pods", change: stopped, want: []string{"lease-vacant", "lease-no-live-candidate", "candidate-silent"}},
		{name: "registered, and silent in a Pod", change: all(stopped, inPods("n1")), want: []string{"lease-vacant", "lease-no-live-candidate", "candidate-silent"}},
		{name: "a holder that is none has stopped", change: replaceLease("legacy", 8*time.Second)},
		{name: "the coordinator's write to a vacant lease was slow", want: []string{electing}, change: replaceLease("", time.Minute, func(l *coordinationv1.Lease) {
			l.ManagedFields = []metav1.ManagedFieldsEntry{managedBy("coordinator", now.Add(-time.Second), `{"f:spec":{"f:renewTime":{}}}`)}
		})},
		{name: "slow writes look like a clock that is behind", want: []string{"writes-slow"}, says: "no admission webhook covers Leases", change: all(slowUpdate, replaceLease("n1", 11*time.Second, func(l *coordinationv1.Lease) {
			l.ManagedFields = []metav1.ManagedFieldsEntry{managedBy("app", now.Add(-time.Second), `{"f:spec":{"f:renewTime":{}}}`)}
		}))},
		{name: "webhooks cannot be read", change: all(slowUpdate, func(f *Facts) { f.Webhooks.Unknown = "forbidden" }), want: []string{"writes-slow"}, says: "could not read the webhook configurations"},
		{name: "a webhook cannot be called", change: func(f *Facts) { f.Updates = []Update{{Failure: `failed calling webhook "guard"`}} }, want: []string{"writes-fail"}, says: "guard"},
		{name: "a leader survived an outage", change: hadGap(v1alpha1.EndAPIServerUnavailable, 25*time.Second, time.Hour, false), want: []string{"renewals-resumed"}},
		{name: "a leader restarted in an outage, and kept its identity", want: []string{"term-lost-in-outage"}, change: all(hadGap(v1alpha1.EndAPIServerUnavailable, 25*time.Second, time.Hour, false),
			adoptedWith(eachPod(func(p *corev1.Pod) {
				p.Status.ContainerStatuses[0].LastTerminationState.Terminated = &corev1.ContainerStateTerminated{FinishedAt: metav1.NewTime(now.Add(12*time.Second - time.Hour))}
			})))},
		{name: "a new Pod's startup probe has not passed yet", change: adoptedWith(ready("web-1"), unreadyFor("web-2", time.Minute), ofRevision("web-1", "old", 2*time.Hour), ofRevision("web-2", "new", time.Minute),
			eachPod(func(p *corev1.Pod) {
				p.Spec.Containers[0].StartupProbe, p.Status.ContainerStatuses[0].Started = &corev1.Probe{}, new(p.Name == "web-1")
			}))},
		{name: "a later release's name on a Lease", change: onLease(v1alpha1.Group+"/term-budget", "3")},
		{name: "a later release's name on a candidate", change: replaceCandidates(newCandidate("apps", "n1", "job", annotated(v1alpha1.Group+"/capabilities", "x")))},
		{name: "a leader that is too new is being replaced", but: []string{inTreeNote}, change: all(gateOffFacts, replaceCandidates(newCandidate("apps", "n1", "job"),
			newCandidate("apps", "n2", "job", func(_ *metav1.ObjectMeta, s *strategy.Spec) { s.EmulationVersion = "1.36.0" })))},
		{name: "adopted, with a mistyped strategy", change: all(adoptedBy("web-1_x", time.Second, true, "web-1"), onLease(v1alpha1.StrategyOverrideAnnotation, "Newestt")),
			want: []string{"lease-annotation-invalid"}, says: "Newestt"},
		{name: "an adopted Pod has missed its turn", change: all(adoptedBy("web-1_x", time.Second, true, "web-1", "web-2"),
			onLease(v1alpha1.RecordAnnotation, `{"absences":[{"pod":"web-2","started":"2026-03-02T08:00:00Z","at":"2026-03-02T09:00:00Z"}]}`)),
			want: []string{"pod-not-competing"}, says: "did not compete"},
		{name: "a leader's clock is behind, and the Lease has no managedFields", want: []string{"clock-candidate"}, change: all(replaceLease("n1", time.Minute), replaceCandidates(
			newCandidate("apps", "n1", "job", managed(managedBy("n1", now.Add(-time.Minute), `{"f:spec":{"f:renewTime":{}}}`)))))},
		{name: "a policy that locks out its leader", change: fenced(ByUID, "op-1_x", 0), want: []string{"fencing-locks-out-leader"}, says: "earlier release"},
		{name: "an outage ended a term", change: hadGap(v1alpha1.EndAPIServerUnavailable, 25*time.Second, time.Hour, true), want: []string{"term-lost-in-outage"},
			says: "a lease duration of 50s, a renew deadline of 40s"},
		{name: "an outage of last month", change: hadGap(v1alpha1.EndAPIServerUnavailable, 25*time.Second, 30*24*time.Hour, true)},
		{name: "an outage before the cure", change: all(hadGap(v1alpha1.EndAPIServerUnavailable, 25*time.Second, time.Hour, true), replaceLease("n1", time.Second, lastsFor(60)))},
		{name: "an outage ended a term despite a long lease", change: stalledWithLongLease(true), want: []string{"term-lost-in-outage"}, says: "a lease duration of 60s, a renew deadline of 40s"},
		{name: "it restarted a leader with a long lease", change: stalledWithLongLease(false, exitedInStall(time.Hour-time.Minute)), want: []string{"term-lost-in-outage"}},
		{name: "it restarted only another container of that Pod", change: stalledWithLongLease(false, exitedInStall(2*time.Hour))},
		{name: "a leader with a long lease survived it", change: stalledWithLongLease(false)},
		{name: "new Pods have come since", change: stalledWithLongLease(true, eachPod(func(p *corev1.Pod) { p.CreationTimestamp = metav1.NewTime(now.Add(-time.Minute)) }))},
		{name: "a near miss", change: hadGap(v1alpha1.EndStoppedRenewing, 8*time.Second, time.Hour, false), want: []string{"renewals-near-miss"}, says: "did not renew for 8s"},
		{name: "a short gap", change: hadGap(v1alpha1.EndStoppedRenewing, 7*time.Second, time.Hour, false)},
		{name: "a leader ran out of memory", change: hadGap(v1alpha1.EndOOMKilled, time.Minute, time.Hour, true), want: []string{"term-lost"}, says: "1 term lost"},
		{name: "a leader was evicted", change: hadGap(v1alpha1.EndEvicted, time.Minute, time.Hour, true)},
		{name: "an unready leader beside a ready standby", change: adoptedWith(ready("web-2"), unreadyFor("web-1", time.Minute)),
			want: []string{"leader-not-ready"}, says: "standby web-2"},
		{name: "a leader that has just become unready", change: adoptedWith(ready("web-2"), unreadyFor("web-1", time.Second))},
		{name: "nobody is ready", change: adoptedWith(unreadyFor("web-1", time.Minute), unreadyFor("web-2", time.Minute))},
		{name: "only the leader is ready", change: adoptedWith(ready("web-1"), unreadyFor("web-2", time.Minute))},
		{name: "a rollout waits for the leader", want: []string{"rollout-waits-for-leader"}, says: "new Pod web-2", change: adoptedWith(ready("web-1"), unreadyFor("web-2", time.Minute), ofRevision("web-1", "old", 2*time.Hour), ofRevision("web-2", "new", time.Minute))},
		{name: "a revoked Pod has not restarted", want: []string{"revoked-pod-not-restarted"}, says: "delete pod web-2", change: all(adoptedBy("web-1_x", time.Second, true, "web-1", "web-2"),
			onLease(v1alpha1.LastChangeAnnotation, `{"from":"web-2_y","why":"Requested","when":"2026-03-02T09:00:00Z"}`))},
		{name: "a policy is ready", change: leasePolicy(2, metav1.ConditionTrue)},
		{name: "a policy is not ready", change: leasePolicy(2, metav1.ConditionFalse), want: []string{"lease-policy-not-ready"}, says: "NoMatchingPods: No Pod matches."},
		{name: "a ready policy names a Lease that does not exist", want: []string{"lease-policy-lease-not-found"}, says: "wbe", change: all(leasePolicy(2, metav1.ConditionTrue), func(f *Facts) {
			ready := &f.LeasePolicies.List[0].Status.Conditions[0]
			ready.Reason, ready.Message = v1alpha1.PolicyLeaseNotFound, `No Lease in namespace apps matches ["wbe"].`
		})},
		{name: "a policy's status is outdated", change: leasePolicy(1, metav1.ConditionTrue), want: []string{"lease-policy-not-seen"}, says: "generation 2"},
		{name: "marked never to lead", change: replaceCandidates(newCandidate("apps", "n1", "job"), newCandidate("apps", "n2", "job", annotated(v1alpha1.IneligibleAnnotation, "backup")))},
	}
	fired := map[string]bool{}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			facts := healthy()
			facts.Workloads = map[string]*leadership.Workloads{"apps": {}}
			test.change(facts)
			want := slices.Clone(test.want)
			for _, always := range []string{inTreeNote, lifetimeNote} {
				if !slices.Contains(test.but, always) {
					want = append(want, always)
				}
			}
			got, why := gentleVerdicts(facts)
			if len(got) > 0 && len(test.want) > 0 && got[0] == test.want[0] && !strings.Contains(why, test.says) {
				t.Errorf("the verdict %q does not say %q", why, test.says)
			}
			for _, f := range Examine(facts) {
				if f.Severity == Unchecked {
					t.Errorf("%s was not checked: %s", f.Check, f.Found)
				}
				if f.Outcome == "" {
					continue
				}
				got = append(got, f.Outcome)
				fired[f.Outcome] = true
				if len(test.want) > 0 && f.Outcome == test.want[0] && !strings.Contains(f.Found+" "+f.Impact+" "+f.Remedy, test.says) {
					t.Errorf("%s does not say %q: %+v", f.Outcome, test.says, f)
				}
				if p := placeholder.FindString(f.Impact + " " + f.Remedy); p != "" {
					t.Errorf("%s leaves %s: %s %s", f.Outcome, p, f.Impact, f.Remedy)
				}
			}
			slices.Sort(got)
			slices.Sort(want)
			if !slices.Equal(slices.Compact(got), want) {
				t.Errorf("found %q, want %q", got, want)
			}
		})
	}
	for _, c := range All() {
		for _, o := range c.Outcomes {
			if !fired[o.ID] {
				t.Errorf("no test has %s", o.ID)
			}
		}
	}
}

// electing and idle stand for the verdicts on a lease without a leader that lead to no finding.
const electing, idle = string(leadership.Moving), string(leadership.Idle)

// gentleVerdicts returns those verdicts, and the reason for the last.
func gentleVerdicts(f *Facts) (states []string, why string) {
	leases, _ := ExamineLeases(f)
	for _, l := range leases {
		if state := string(l.Verdict.State); l.Verdict.Leader == "" && (state == electing || state == idle) && l.Decision.Reason != election.ReasonExcluded {
			states, why = append(states, state), l.Verdict.Why
		}
	}
	return states, why
}

// certified adds an event that a coordinator recorded that long ago, about a certificate that has that much time left now.
func certified(by string, ago, left time.Duration, due bool) func(*Facts) {
	return func(f *Facts) {
		f.Events.List = append(f.Events.List, Event{
			Namespace: ownKey.Namespace, Lease: ownKey.Name, By: by, Last: now.Add(-ago), Certificate: &Certificate{Expiry: now.Add(left), Due: due},
		})
	}
}

// staticPodUnreadyFor adds a static Pod that has not been ready for that long.
func staticPodUnreadyFor(d time.Duration) func(*Facts) {
	return func(f *Facts) {
		f.Pods.UnreadyStatic = []UnreadyPod{{"kube-system", "lease-coordinator-n1", now.Add(-d)}}
	}
}

// told adds events of coordinators on apps/job.
func told(events ...Event) func(*Facts) {
	return func(f *Facts) {
		for _, e := range events {
			e.Namespace, e.Lease = "apps", "job"
			f.Events.List = append(f.Events.List, e)
		}
	}
}

func labelled(name, instance string) func(*metav1.ObjectMeta, *strategy.Spec) {
	return func(m *metav1.ObjectMeta, _ *strategy.Spec) {
		m.Labels["app.kubernetes.io/name"] = name
		if instance != "" {
			m.Labels["app.kubernetes.io/instance"] = instance
		}
	}
}

// fencedBy has two bindings refer to a Lease.
func fencedBy(namespace, name string) func(*Facts) {
	lease := types.NamespacedName{Namespace: namespace, Name: name}
	return func(f *Facts) { f.Policies.Fencing = []Fencing{{"fencing-tokens", lease}, {"fencing-pods", lease}} }
}

// TestUnknown: facts that could not be read are reported as not checked, and affect no other check.
func TestUnknown(t *testing.T) {
	const no = "forbidden: you"
	leases := []string{"releases", "adoptions", "placement", "readiness", "renewals", "take-ups", "decisions", "clocks", "candidates", "coordinators", "elections", "holders", "lease-annotations", "lease-names", "leaders", "shared-leases", "strategies", "timing"}
	for name, test := range map[string]struct {
		change func(*Facts)
		want   []string
	}{
		"fields":           {answers(func(_ int, a *Answer) { a.FieldsUnknown = no }), []string{"gate", "server"}},
		"kinds":            {answers(func(_ int, a *Answer) { a.KindsUnknown = no }), []string{"candidate-api", "candidate-api-lifetime"}},
		"one answer":       {answers(func(i int, a *Answer) { a.FieldsUnknown, a.KindsUnknown = strings.Repeat(no, i), strings.Repeat(no, i) }), nil},
		"versions":         {answers(func(_ int, a *Answer) { a.Version = "" }), []string{"server"}},
		"crd":              {func(f *Facts) { f.CRD.Unknown = no }, []string{"crd"}},
		"in-tree lock":     {func(f *Facts) { f.InTreeLock = Lock{Key: inTreeKey, Unknown: no} }, []string{"in-tree"}},
		"own lock":         {func(f *Facts) { f.OwnLock = Lock{Key: ownKey, Unknown: no} }, []string{"coordinator"}},
		"pods":             {func(f *Facts) { f.Pods = Pods{Unknown: no} }, []string{"certificates", "coordinator-version", "static-pods"}},
		"policies":         {func(f *Facts) { f.Policies = Policies{Unknown: no} }, []string{"policy", "fencing"}},
		"rights":           {func(f *Facts) { f.Rights = Rights{Unknown: no} }, []string{"rights"}},
		"one right":        {func(f *Facts) { f.Rights.Reviews[1].Unknown = no }, []string{"rights"}},
		"your permissions": {func(f *Facts) { f.OwnRights[0].Unknown = no }, []string{"your-rights"}},
		"leases":           {func(f *Facts) { f.Leases = Leases{Unknown: no} }, leases},
		"candidates":       {func(f *Facts) { f.Candidates = Candidates{Unknown: no} }, append([]string{"priorities", "candidate-annotations"}, slices.DeleteFunc(slices.Clone(leases), func(c string) bool { return c == "coordinators" })...)},
		"LeasePolicies":    {func(f *Facts) { f.LeasePolicies.Unknown = no }, []string{"lease-policies"}},
		"histories":        {func(f *Facts) { f.Histories.Unknown = no }, []string{"renewals"}},
		"events":           {func(f *Facts) { f.Events.Unknown = no }, []string{"certificates", "decisions", "take-ups"}},
		"other namespaces": {func(f *Facts) { f.Leases.Only, f.Candidates.Only = "apps", "apps" }, []string{"elections"}},
		"nothing is known": {func(f *Facts) { *f = Facts{Now: now, Settings: f.Settings} }, []string{"server", "gate", "candidate-api", "candidate-api-lifetime"}},
	} {
		t.Run(name, func(t *testing.T) {
			facts := healthy()
			test.change(facts)
			found := Examine(facts)
			var got []string
			checked := map[string]bool{}
			for _, f := range found {
				checked[f.Check] = true
				if f.Severity == Unchecked {
					got = append(got, f.Check)
				}
			}
			slices.Sort(got)
			slices.Sort(test.want)
			if !slices.Equal(got, test.want) {
				t.Errorf("not checked: %q, want %q", got, test.want)
			}
			for _, c := range All() {
				if !checked[c.ID] {
					t.Errorf("check %s has no row", c.ID)
				}
			}
		})
	}
}

// TestOrder: the findings do not depend on the order of the facts.
func TestOrder(t *testing.T) {
	facts := healthy()
	for i := range 5 {
		name := fmt.Sprintf("x%d", i)
		facts.Candidates.List = append(facts.Candidates.List, newCandidate("apps", name, "Invalid-"+name))
		facts.Leases.List = append(facts.Leases.List, newLease("other", name, ours+name, time.Second))
	}
	want := Examine(facts)
	slices.Reverse(facts.Candidates.List)
	slices.Reverse(facts.Leases.List)
	if got := Examine(facts); !slices.Equal(got, want) {
		t.Errorf("found %+v, want %+v", got, want)
	}
}

// TestTable: programs and the documentation rely on this.
func TestTable(t *testing.T) {
	ids := map[string]string{}
	for _, c := range All() {
		if c.Question == "" || ids[c.ID] != "" {
			t.Errorf("check %s has no question, or is there twice", c.ID)
		}
		ids[c.ID] = c.ID
		for _, o := range c.Outcomes {
			if ids["outcome "+o.ID] != "" {
				t.Errorf("outcome %s is of %s and of %s", o.ID, ids["outcome "+o.ID], c.ID)
			}
			ids["outcome "+o.ID] = c.ID
			for name, text := range map[string]string{"When": o.When, "Impact": o.Impact, "Remedy": o.Remedy} {
				if text == "" || strings.ContainsAny(text, "|\n") || !strings.HasSuffix(text, ".") {
					t.Errorf("%s: %s is no sentence that fits into a table: %q", o.ID, name, text)
				}
			}
			if needsCheckout := strings.Contains(o.Remedy, "config/") || strings.Contains(strings.ReplaceAll(o.Remedy, manual, ""), "docs/"); needsCheckout {
				t.Errorf("%s: the remedy needs a checkout: %s", o.ID, o.Remedy)
			}
			if !slices.Contains(Severities(), o.Severity) || o.Severity == OK || o.Severity == Unchecked {
				t.Errorf("%s: severity %q", o.ID, o.Severity)
			}
		}
	}
	if len(ids) < 50 {
		t.Errorf("only %q", slices.Sorted(maps.Keys(ids)))
	}
}

// routed adds a Service and a label that route to the leader, and changes them.
func routed(change func(*Routes)) func(*Facts) {
	return func(f *Facts) {
		ns := f.Candidates.List[0].Namespace
		f.Leases.List = append(f.Leases.List, newLease(ns, "web", "web-1", 0, withAnnotation(v1alpha1.FencingTokenAnnotation, "10")))
		f.Routes = Routes{
			Services: []*corev1.Service{{Namespace: ns, Name: "web", Spec: corev1.ServiceSpec{Ports: []corev1.ServicePort{{Protocol: corev1.ProtocolTCP}}}}},
			Slices: []*discoveryv1.EndpointSlice{{
				Namespace: ns, Name: "web-ipv4", ResourceVersion: "11", Annotations: map[string]string{v1alpha1.FencingTokenAnnotation: "10"},
				Labels:    map[string]string{discoveryv1.LabelServiceName: "web", discoveryv1.LabelManagedBy: v1alpha1.EndpointSliceManager},
				Endpoints: []discoveryv1.Endpoint{{}}, Ports: []discoveryv1.EndpointPort{{}},
			}},
			Pods: []metav1.ObjectMeta{
				{Namespace: ns, Name: "web-1", Labels: map[string]string{"app": "web", "role": "leader"}, Annotations: map[string]string{"role": ns + "/web 10"}},
				{Namespace: ns, Name: "web-2", Labels: map[string]string{"app": "web"}},
			},
		}
		change(&f.Routes)
	}
}

func crashing(f *Facts) {
	f.Pods.Failing = []FailingPod{{f.Pods.List[0], "container coordinator crashes with exit code 2 (Error, 3 restarts)"}}
}
