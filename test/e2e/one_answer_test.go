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

package e2e

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	configv1alpha1 "github.com/lease-coordinator/coordinator/api/config/v1alpha1"
	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
	"github.com/lease-coordinator/coordinator/internal/inspect/explain"
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// troubled is a lease with a policy of the same name, and what every source has to say about it.
type troubled struct {
	name string
	// versions are those of its Pods NAME-0, NAME-1 and so on. holder begins the identity in its Lease.
	versions    []string
	holder      string
	annotations map[string]string
	spec        v1alpha1.LeasePolicySpec

	leader   string
	standbys int
	// reasons are those that the decision may have, and ready is the reason of the policy's condition.
	reasons []election.Reason
	ready   string
	// findings are doctor's warnings and errors about the Lease.
	findings []string
}

// TestOneAnswer compares list, explain, doctor, the policy's status and the coordinator's own view.
func TestOneAnswer(t *testing.T) {
	t.Parallel()
	cluster := framework.New(t, framework.Options{NoLeaseCandidateAPI: true})
	if err := errors.Join(cluster.ApplyKustomization(t.Context(), "config/crd"), cluster.InstallPods(t.Context())); err != nil {
		t.Fatal(err)
	}
	coordinator := startCoordinators(t, t.Context(), cluster.Nodes[0], 1, "--watch-pods")[0]
	a := newArenaOn(t, cluster)
	type reasons = []election.Reason
	equal, never := []string{"1.0.0", "1.0.0", "1.0.0"}, v1alpha1.LeasePreemptionNever
	const coordinated = v1alpha1.PolicyCoordinated
	leases := []troubled{
		{name: "well", versions: equal, holder: "well-2", leader: "well-2", standbys: 2, reasons: reasons{election.ReasonOptimal}, ready: coordinated},
		{name: "typo", holder: "typo-0", leader: "typo-0_x", reasons: reasons{election.ReasonUnsteerable}, ready: v1alpha1.PolicyNoMatchingPods, findings: []string{"adopted-only-observed"}},
		{name: "stranger", versions: equal, holder: "vm", leader: "vm_x", standbys: 3, reasons: reasons{election.ReasonUnsteerable}, ready: v1alpha1.PolicyHolderNotMatched, findings: []string{"adopted-only-observed"}},
		{name: "vacant", versions: equal, standbys: 3, reasons: reasons{election.ReasonAwaitingAcquisition}, ready: coordinated, findings: []string{"lease-vacant"}},
		{name: "paused", versions: equal, holder: "paused-0", annotations: map[string]string{v1alpha1.PausedAnnotation: "true"},
			leader: "paused-0", standbys: 2, reasons: reasons{election.ReasonPaused}, ready: v1alpha1.PolicyOnlyObserved},
		{name: "skewed", versions: []string{"1.1.0", "1.0.0"}, holder: "skewed-0", spec: v1alpha1.LeasePolicySpec{Strategy: "OldestEmulationVersion", Preemption: never},
			leader: "skewed-0", standbys: 1, reasons: reasons{election.ReasonPreemptionNever}, ready: coordinated, findings: []string{"leader-too-new"}},
		{name: "tainted", versions: []string{"2.0.0", "1.0.0"}, holder: "tainted-0", spec: v1alpha1.LeasePolicySpec{Strategy: "NewestBinaryVersion", IgnoreCordons: new(false)},
			leader: "tainted-0", standbys: 1, reasons: reasons{election.ReasonOptimal}, ready: coordinated, findings: []string{"leader-drained"}},
		{name: "exempt", versions: equal, holder: "exempt-0", spec: v1alpha1.LeasePolicySpec{IgnoreCordons: new(true)},
			leader: "exempt-0", standbys: 2, reasons: reasons{election.ReasonOptimal}, ready: coordinated},
		{name: "mistyped", versions: equal, holder: "mistyped-0", spec: v1alpha1.LeasePolicySpec{Strategy: "Newestt"},
			leader: "mistyped-0", standbys: 2, reasons: reasons{election.ReasonOptimal}, ready: v1alpha1.PolicyUnknownStrategy},
	}
	for _, name := range []string{"tainted", "exempt"} {
		a.createAll(&corev1.Node{
			Name: "node-" + name + "-0",
			Spec: corev1.NodeSpec{Taints: []corev1.Taint{{Key: "ToBeDeletedByClusterAutoscaler", Effect: corev1.TaintEffectNoSchedule}}},
		})
	}
	for _, l := range leases {
		a.createTroubled(l)
	}
	leases = append(leases, a.restartOnProbation())

	ctx, cancel := context.WithTimeout(a.ctx, patience)
	defer cancel()
	var disagreement error
	if framework.WaitFor(ctx, "one answer", func(context.Context) (bool, error) {
		disagreement = a.disagreement(coordinator, leases)
		return disagreement == nil, nil
	}) != nil {
		t.Fatal(disagreement)
	}
	for policy, want := range map[string]float64{"well": 1, "typo": 0} {
		got, served, err := coordinator.Metric(a.ctx, "coordinated_leader_election_policy_ready", map[string]string{"policy": policy})
		if err != nil || !served || got != want {
			t.Errorf("the metric of policy %s is %v (served: %t), want %v: %v", policy, got, served, want, err)
		}
	}
}

// ownKinds returns a client that knows this project's kinds.
func (a *arena) ownKinds() client.Client {
	a.Helper()
	api, err := client.New(a.node.Config(), client.Options{Scheme: leaseapi.NewScheme()})
	a.must(err)
	return api
}

func (a *arena) createTroubled(l troubled) {
	a.Helper()
	for i, version := range l.versions {
		pod := framework.NewPod(a.ns, fmt.Sprint(l.name, "-", i), version)
		pod.Labels = map[string]string{"app": l.name}
		a.must(a.cluster.ReportStarted(a.ctx, pod))
	}
	lease := &coordinationv1.Lease{
		Namespace: a.ns, Name: l.name, Annotations: l.annotations,
		Spec: coordinationv1.LeaseSpec{HolderIdentity: new(""), RenewTime: new(metav1.NowMicro()), LeaseDurationSeconds: new(int32(1))},
	}
	if l.holder != "" {
		lease.Spec.HolderIdentity, lease.Spec.LeaseDurationSeconds = new(l.holder+"_x"), new(int32(300))
		lease.Spec.AcquireTime = &metav1.MicroTime{Time: time.Now().Add(-time.Second)}
	}
	l.spec.Leases, l.spec.Pods = []string{l.name}, &v1alpha1.LeasePolicyPods{Selector: metav1.LabelSelector{MatchLabels: map[string]string{"app": l.name}}}
	a.createAll(lease)
	if l.holder != "" {
		// Only a renewal shows a coordinator that has just started that the holder is alive.
		a.renew(lease)
	}
	a.must(a.ownKinds().Create(a.ctx, &v1alpha1.LeasePolicy{Namespace: a.ns, Name: l.name, Spec: l.spec}))
}

// restartOnProbation has a better candidate restart under its name when, by its timestamps, its probation is over.
func (a *arena) restartOnProbation() troubled {
	a.Helper()
	a.allowWorkers()
	a.must(a.ownKinds().Create(a.ctx, &v1alpha1.LeasePolicy{Namespace: a.ns, Name: "l", Spec: v1alpha1.LeasePolicySpec{Leases: []string{"l"}}}))
	a.worker("new", "1.37")
	a.waitLeader("new", patience)
	a.annotateLease(map[string]any{v1alpha1.PreemptionAnnotation: v1alpha1.PreemptionNever})
	old := a.worker("old", "1.36")
	a.waitKinds("old", patience, ourKind)
	const probation = 30 * time.Second
	a.observe(probation)
	a.must(old.Kill(a.ctx))
	instance := func() string {
		var c v1alpha1.LeaseCandidate
		a.must(a.ownKinds().Get(a.ctx, client.ObjectKey{Namespace: a.ns, Name: "old"}, &c))
		return c.Annotations[v1alpha1.InstanceAnnotation]
	}
	before := instance()
	a.must(old.Start())
	a.eventually("the restarted candidate", func() bool { return instance() != before })
	record := fmt.Sprintf(`{"losses":[{"candidate":"old","at":%q,"count":1}]}`, time.Now().Add(-time.Hour).UTC().Format(time.RFC3339))
	a.annotateLease(map[string]any{v1alpha1.RecordAnnotation: record, v1alpha1.PreemptionAnnotation: nil})
	return troubled{
		name: "l", leader: "new", standbys: 1, reasons: []election.Reason{election.ReasonHoldOff, election.ReasonProbation},
		ready: v1alpha1.PolicyCoordinated, findings: []string{"candidate-held-off", "leader-too-new"},
	}
}

// disagreement returns where a source differs from what is expected; nil if none does.
func (a *arena) disagreement(coordinator *framework.Coordinator, leases []troubled) error {
	var faults []error
	var report doctor.Report
	var list []struct {
		Name, Leader string
		Others       int
	}
	// Warnings may follow the document.
	decode := func(text string, into any) {
		if err := json.NewDecoder(strings.NewReader(text)).Decode(into); err != nil {
			faults = append(faults, fmt.Errorf("%w: %s", err, text))
		}
	}
	run := func(into any, args ...string) {
		_, said := a.node.Leasectl(a.ctx, append(args, "--namespace="+a.ns, "-o=json")...)
		decode(said, into)
	}
	run(&list, "list")
	run(&report, "doctor", "--watch=0")
	problemsOf := func(object string) (outcomes []string) {
		for _, f := range report.Findings {
			if f.Object == object && f.Severity != checks.Note {
				outcomes = append(outcomes, f.Outcome)
			}
		}
		slices.Sort(outcomes)
		return outcomes
	}
	for _, l := range leases {
		expect := func(what string, got, want any) {
			if fmt.Sprint(got) != fmt.Sprint(want) {
				faults = append(faults, fmt.Errorf("%s: %s is %v, want %v", l.name, what, got, want))
			}
		}
		var listed []any
		for _, row := range list {
			if row.Name == l.name {
				listed = []any{row.Leader, row.Others}
			}
		}
		expect("list's leader and standbys", listed, []any{l.leader, l.standbys})

		var explained, own explain.Explanation
		run(&explained, "explain", l.name)
		_, body := fetch(a.ctx, a, strings.TrimSuffix(coordinator.MetricsURL(false), "/metrics")+explain.HandlerPath+"/"+a.ns+"/"+l.name+"?o=json", "")
		decode(body, &own)
		for source, x := range map[string]explain.Explanation{"explain": explained, "the coordinator": own} {
			expect(source+"'s holder", x.Holder, l.leader)
			if !slices.Contains(l.reasons, x.Reason) {
				expect(source+"'s reason", fmt.Sprint(x.Reason, ": ", x.Sentence), l.reasons)
			}
		}
		order := func(x explain.Explanation) (names []string) {
			for _, c := range x.Ranking {
				names = append(names, c.Name)
			}
			return append(names, x.Strategy)
		}
		expect("explain's ranking and strategy", order(explained), order(own))

		var policy v1alpha1.LeasePolicy
		a.must(a.ownKinds().Get(a.ctx, client.ObjectKey{Namespace: a.ns, Name: l.name}, &policy))
		var status []any
		if ready := meta.FindStatusCondition(policy.Status.Conditions, v1alpha1.LeasePolicyReady); ready != nil && len(policy.Status.Leases) == 1 {
			status = []any{ready.Reason, policy.Status.Leases[0].Leader, policy.Status.Leases[0].Standbys, policy.Status.Leases[0].VersionSkew != ""}
		}
		expect("the policy's reason, leader, standbys and skew", status, []any{l.ready, l.leader, l.standbys, slices.Contains(l.findings, "leader-too-new")})

		expect("doctor on the Lease", problemsOf("Lease "+a.ns+"/"+l.name), l.findings)
		expect("whether doctor faults the policy", len(problemsOf("LeasePolicy "+a.ns+"/"+l.name)) > 0,
			l.ready != v1alpha1.PolicyCoordinated && l.annotations[v1alpha1.PausedAnnotation] == "")
	}
	return errors.Join(faults...)
}

// answer is what a source says of a lease.
type answer struct {
	leader, strategy string
	fastFailover     bool
}

// TestOneAnswerUnderSettings compares list, explain, the policy's status and the metrics where the coordinator's flags, its configuration
// file and a policy each set a strategy. By default settings, every leader would have to yield to its older standby.
func TestOneAnswerUnderSettings(t *testing.T) {
	t.Parallel()
	cluster := framework.New(t, framework.Options{NoLeaseCandidateAPI: true})
	if err := errors.Join(cluster.ApplyKustomization(t.Context(), "config/crd"), cluster.InstallPods(t.Context())); err != nil {
		t.Fatal(err)
	}
	a := newArenaOn(t, cluster)
	file := filepath.Join(t.TempDir(), "config.yaml")
	a.must(os.WriteFile(file, []byte(`apiVersion: `+configv1alpha1.SchemeGroupVersion.String()+`
kind: CoordinatorConfiguration
leaseStrategies: [{lease: by-file, strategy: Sticky}]
`), 0o600))
	flags := []string{"--config=" + file, "--lease-strategy=by-flag=NewestBinaryVersion"}
	const sticky, newest, tenant = "lease-coordinator.dev/Sticky", string(v1alpha1.NewestBinaryVersion), "tenant"
	a.grant(tenant, coordinationv1.GroupName, "leases", "list")
	a.grant(tenant, v1alpha1.Group, "leasepolicies", "list")
	a.grant(tenant, corev1.GroupName, "pods", "list")
	agree := func(coordinator *framework.Coordinator, want map[string]answer) {
		t.Helper()
		ctx, cancel := context.WithTimeout(a.ctx, patience)
		defer cancel()
		var faults []error
		if framework.WaitFor(ctx, "one answer", func(context.Context) (bool, error) {
			faults = nil
			for name, want := range want {
				// Fast failover for these Pods' names takes a known time between renewals. The status follows only a visible change.
				lease := &coordinationv1.Lease{Namespace: a.ns, Name: name}
				a.renew(lease)
				a.patch(lease, fmt.Sprintf(`{"metadata": {"annotations": {"renewed": %q}}}`, lease.ResourceVersion))
				faults = append(faults, a.statusDiffers(name, want), a.metricsDiffer(coordinator, name, want),
					a.pluginDiffers(name, want, false), a.pluginDiffers(name, want, true, "--as="+tenant))
			}
			return errors.Join(faults...) == nil, nil
		}) != nil {
			t.Fatal(errors.Join(faults...))
		}
	}

	blind := startCoordinators(t, t.Context(), cluster.Nodes[0], 1, flags...)[0]
	for name, strategy := range map[string]string{"by-flag": "OldestEmulationVersion", "by-file": "", "by-policy": "NewestBinaryVersion"} {
		a.createTroubled(troubled{name: name, versions: []string{"2.0.0", "1.0.0"}, holder: name + "-0", spec: v1alpha1.LeasePolicySpec{Strategy: strategy}})
	}
	agree(blind, map[string]answer{"by-file": {leader: "by-file-0_x"}, "by-policy": {leader: "by-policy-0_x"}})

	a.must(blind.Stop(a.ctx))
	agree(startCoordinators(t, t.Context(), cluster.Nodes[0], 1, append(flags, "--watch-pods")...)[0], map[string]answer{
		"by-flag": {"by-flag-0", newest, true}, "by-file": {"by-file-0", sticky, true}, "by-policy": {"by-policy-0", newest, true},
	})
}

func differs(source, lease string, got, want answer) error {
	if got == want {
		return nil
	}
	return fmt.Errorf("%s: %s says %+v, want %+v", lease, source, got, want)
}

func (a *arena) statusDiffers(lease string, want answer) error {
	var policy v1alpha1.LeasePolicy
	a.must(a.ownKinds().Get(a.ctx, client.ObjectKey{Namespace: a.ns, Name: lease}, &policy))
	var got answer
	for _, s := range policy.Status.Leases {
		got = answer{s.Leader, s.Strategy, s.FastFailover}
	}
	return differs("the status", lease, got, want)
}

func (a *arena) metricsDiffer(coordinator *framework.Coordinator, lease string, want answer) error {
	const prefix = "coordinated_leader_election_lease_"
	_, held, heldErr := coordinator.Metric(a.ctx, prefix+"holder_info", map[string]string{"lease": lease, "holder": want.leader, "strategy": want.strategy})
	fast, _, err := coordinator.Metric(a.ctx, prefix+"fast_failover", map[string]string{"lease": lease})
	// A lease that is not coordinated has no series.
	if coordinated := want.strategy != ""; coordinated && !held || want.fastFailover != (fast == 1) {
		err = errors.Join(err, fmt.Errorf("%s: holder_info matches: %t, and fast_failover is %v; want %+v", lease, held, fast, want))
	}
	return errors.Join(heldErr, err)
}

// pluginDiffers runs list and explain. Neither may predict a change of leader.
func (a *arena) pluginDiffers(lease string, want answer, assumes bool, flags ...string) error {
	run := func(command string) *json.Decoder {
		_, said := a.node.Leasectl(a.ctx, append([]string{command, lease, "--namespace=" + a.ns, "-o=json"}, flags...)...)
		// Warnings may precede the document.
		return json.NewDecoder(strings.NewReader(said[max(0, strings.IndexAny(said, "[{")):]))
	}
	var x explain.Explanation
	var list []struct{ Leader, Sentence string }
	source := fmt.Sprint("the plugin with flags ", flags)
	if err := errors.Join(run("explain").Decode(&x), run("list").Decode(&list)); err != nil {
		return fmt.Errorf("%s: %s: %w", lease, source, err)
	}
	stays := x.Reason == election.ReasonOptimal || want.strategy == "" && x.Reason == election.ReasonUnsteerable
	if !stays || (x.Assumed != "") != assumes || len(list) != 1 || list[0].Leader != x.Holder || list[0].Sentence != x.Sentence {
		return fmt.Errorf("%s: %s explains %q, assumes %q and lists %+v", lease, source, x.Sentence, x.Assumed, list)
	}
	return differs(source, lease, answer{x.Holder, x.Strategy, x.ProofOfDeath != nil && x.ProofOfDeath.FastFailover}, want)
}
