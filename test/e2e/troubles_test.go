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
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/controller/history"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/support/kubelet"
)

// subject is a controller with a leader and a standby, to which something happens.
type subject struct {
	*contest
	field *field
	// leader and standby are the Pods.
	leader, standby *corev1.Pod
}

// gracePeriod keeps a deleted Pod in the API, so that its exit can be reported. It is in seconds.
const gracePeriod = 600

var troubles = []struct {
	name   string
	happen func(*subject)
	// cause is the reason in the first term's history, and findings are doctor's outcomes.
	cause    string
	findings []string
	// slow is set if it takes a lease duration to happen.
	slow bool
}{
	{name: "healthy", happen: func(*subject) {}},
	{name: "crash", happen: func(p *subject) { p.dies(kubelet.Failed) }, cause: v1alpha1.EndExited, findings: []string{"term-lost"}},
	{name: "memory", happen: func(p *subject) { p.dies(kubelet.OOMKilled) }, cause: v1alpha1.EndOOMKilled, findings: []string{"term-lost"}},
	{name: "frozen", happen: func(p *subject) { p.must(p.electors[0].Kill(p.ctx)) }, cause: v1alpha1.EndStoppedRenewing, findings: []string{"term-lost"}},
	{name: "node", slow: true, happen: (*subject).losesNode, cause: v1alpha1.EndNodeLost, findings: []string{"term-lost"}},
	{name: "eviction", cause: v1alpha1.EndEvicted, happen: func(p *subject) {
		p.must(p.cluster.Client().SubResource("eviction").Create(p.ctx, p.leader, &policyv1.Eviction{
			DeleteOptions: &metav1.DeleteOptions{GracePeriodSeconds: new(int64(gracePeriod))},
		}))
		p.dies(kubelet.Completed)
	}},
	{name: "rollout", cause: v1alpha1.EndRolledOut, happen: func(p *subject) {
		p.rollsOut()
		p.must(p.cluster.Client().Delete(p.ctx, p.leader, client.GracePeriodSeconds(gracePeriod)))
		p.dies(kubelet.Completed)
	}},
	{name: "recreate", cause: v1alpha1.EndRolledOut, happen: func(p *subject) {
		p.must(p.cluster.Client().Delete(p.ctx, p.leader, client.GracePeriodSeconds(gracePeriod)))
		p.dies(kubelet.Completed)
		p.awaitCause(v1alpha1.EndPodDeleted)
		p.rollsOut()
	}},
	{name: "stop", happen: func(p *subject) { p.dies(kubelet.Completed) }, cause: v1alpha1.EndShutDown},
	{name: "handoff", slow: true, cause: v1alpha1.EndByCoordinator, findings: []string{"revoked-pod-not-restarted"}, happen: func(p *subject) {
		p.prints(0, "", "handoff", p.arena.lease, "--to="+p.standby.Name, "--yes")
	}},
	{name: "unready", findings: []string{"leader-not-ready"}, happen: func(p *subject) {
		p.isReady(p.standby, corev1.ConditionTrue)
		p.isReady(p.leader, corev1.ConditionFalse)
	}},
	{name: "waiting", findings: []string{"rollout-waits-for-leader"}, happen: func(p *subject) {
		// This controller is ready only while it leads.
		p.isReady(p.standby, corev1.ConditionFalse)
		p.isReady(p.rollsOut(), corev1.ConditionFalse)
	}},
	{name: "rivals", findings: []string{"lease-shared"}, happen: func(p *subject) {
		p.field.pod(form{workload: "other"}, quietNode)
		p.patch(p.policy(p.workload, ""), `{"spec": {"pods": {"selector": {"matchLabels": {"app": "other"}}}}}`)
	}},
}

// troubleChecks are doctor's checks that name a trouble.
var troubleChecks = []string{"renewals", "readiness", "shared-leases"}

// Each trouble is named as the cause, and no other is.
func TestTroubles(t *testing.T) {
	t.Parallel()
	f := newField(t, clusterForPolicies(t))
	var subjects []*subject
	for _, trouble := range troubles {
		subjects = append(subjects, f.admit(form{workload: trouble.name, timings: [3]float64{24, 18, 3}}, true))
	}
	// The Pods of a rollout have to be younger, and a revoked Pod clearly older than its revocation.
	f.observe(10 * time.Second)
	var happening sync.WaitGroup
	for i, trouble := range troubles {
		if p := subjects[i]; trouble.slow {
			happening.Go(func() { t.Run(trouble.name, func(t *testing.T) { trouble.happen(p.during(t)) }) })
		} else {
			trouble.happen(p)
		}
	}
	happening.Wait()
	for i, trouble := range troubles {
		if trouble.cause != "" {
			subjects[i].awaitElector(1)
		}
		subjects[i].awaitCause(trouble.cause)
	}
	found := f.troubleFindings()
	for _, trouble := range troubles {
		if !slices.Equal(found[trouble.name], trouble.findings) {
			t.Errorf("%s: doctor finds %q, want %q", trouble.name, found[trouble.name], trouble.findings)
		}
	}
}

// A trouble of the API server is named as that in the history of each lease, also if it follows another at once, or sets in slowly.
func TestTroublesOfAllLeases(t *testing.T) {
	t.Parallel()
	const hang, timeout = 18 * time.Second, 10 * time.Second
	f := newField(t, clusterForPolicies(t))
	subjects := []*subject{f.admit(form{workload: "billing", rejoins: true}, true), f.admit(form{workload: "shipping", rejoins: true}, true)}
	webhook := &admissionregistrationv1.ValidatingWebhookConfiguration{Name: "policy-engine"}
	var midst []time.Time
	for _, steps := range [][]time.Duration{{timeout}, {timeout}, {2 * time.Second, 3 * time.Second, timeout}} {
		f.silentWebhook(steps[0])
		for _, wait := range steps[1:] {
			f.observe(hang / 3)
			slower := fmt.Appendf(nil, `[{"op": "replace", "path": "/webhooks/0/timeoutSeconds", "value": %.0f}]`, wait.Seconds())
			f.must(f.cluster.Client().Patch(f.ctx, webhook, client.RawPatch(types.JSONPatchType, slower)))
		}
		midst = append(midst, time.Now().Add(hang/2))
		f.observe(hang)
		f.must(f.cluster.Client().Delete(f.ctx, webhook))
		for _, p := range subjects {
			p.awaitRenewal()
			p.awaitRenewal()
		}
	}
	api, err := history.NewClient(f.node.Config())
	f.must(err)
	for _, p := range subjects {
		var causes []string
		p.eventually("each outage in the history of "+p.workload, func() bool {
			terms, err := history.Read(p.ctx, api, client.ObjectKey{Namespace: p.ns, Name: p.workload})
			p.must(err)
			missing := slices.Clone(midst)
			causes = nil
			for _, term := range terms {
				causes = append(causes, cmp.Or(term.EndReason, v1alpha1.EndAPIServerUnavailable))
				for _, gap := range term.RenewalGaps() {
					causes = append(causes, gap.Reason)
					missing = slices.DeleteFunc(missing, func(t time.Time) bool {
						return t.After(gap.Since.Time) && t.Sub(gap.Since.Time) < gap.Duration.Duration
					})
				}
			}
			return len(missing) == 0
		})
		if !slices.Equal(slices.Compact(causes), []string{v1alpha1.EndAPIServerUnavailable}) {
			t.Errorf("%s: the causes are %q", p.workload, causes)
		}
	}
}

// A stall of etcd is named as the cause, and the cure of the manual survives it and still fails over in seconds.
func TestLeaderElectionLost(t *testing.T) {
	t.Parallel()
	const stall = 25 * time.Second
	f := newField(t, clusterForPolicies(t))
	r := newReader(t, f.node, "docs/tasks/leader-election-lost.md")
	r.runs("kubectl config set-context --current --namespace=" + f.ns)
	flags, err := r.page.Block("programs with the same flags", "")
	f.must(err)
	cured := timingsIn(t, flags)
	usual := f.admit(form{workload: "billing"}, true)
	systems := []*subject{
		f.admit(form{workload: "plain-usual"}, false),
		f.admit(form{workload: "plain-cured", timings: cured}, false),
		f.admit(form{workload: "cured", timings: cured}, false),
	}
	adopted := systems[2]
	r.types("Then adopt the Lease", "billing", adopted.workload)
	adopted.awaitFastFailover()

	f.must(f.cluster.Etcd.Freeze(f.ctx))
	f.observe(stall)
	f.must(f.cluster.Etcd.Thaw())
	usual.awaitElector(1)
	systems[0].awaitElector(1)
	// The stall has also cost the coordinator its lock.
	if !f.coordinator.Running() {
		f.must(f.coordinator.StartAgain(f.ctx))
	}
	usual.awaitCause(v1alpha1.EndAPIServerUnavailable)
	r.sees("the API server was unavailable", r.types("Ask for the history"))
	said, _ := r.tries("`doctor` looks at all leases")
	r.sees("renew deadline of", strings.Join(strings.Fields(said), " "))
	if found := f.troubleFindings()[usual.workload]; !slices.Equal(found, []string{"term-lost-in-outage"}) {
		t.Errorf("doctor finds %q", found)
	}
	systems[1].untouched()
	adopted.untouched()

	adopted.awaitFastFailover()
	f.join(systems[0].contest, karpenterNode)
	var crashes []time.Time
	for i, p := range systems {
		leader := max(0, 1-i)
		p.awaitRenewal()
		crashes = append(crashes, time.Now())
		if p.must(p.electors[leader].Kill(p.ctx)); p == adopted {
			p.must(p.cluster.ReportExited(p.ctx, p.leader))
		}
	}
	var leaderless []time.Duration
	for i, p := range systems {
		next := p.awaitElector(len(p.electors) - 1)
		leaderless = append(leaderless, next.Spec.AcquireTime.Sub(crashes[i]))
		t.Logf("%s: %d leader exits in the stall, leaderless for %.1f s after the crash", p.workload, len(p.electors)-2, leaderless[i].Seconds())
	}
	if leaderless[2] > leaderless[1]/2 {
		t.Errorf("adopted, the crash cost %s, and plain %s", leaderless[2], leaderless[1])
	}
	r.sees("lease-coordinator-candidates created", r.types("give elections their own level"))
	if left := r.left(); len(left) > 0 {
		t.Errorf("commands of the page were not run: %v", left)
	}
}

// timingsIn returns the timings in flags of the control plane.
func timingsIn(t *testing.T, flags string) (timings [3]float64) {
	for i, flag := range []string{"--leader-elect-lease-duration=", "--leader-elect-renew-deadline=", "--leader-elect-retry-period="} {
		_, value, _ := strings.Cut(flags, flag)
		if _, err := fmt.Sscanf(value, "%fs", &timings[i]); err != nil {
			t.Fatalf("%s: %v", flag, err)
		}
	}
	return timings
}

// admit starts a controller with a leader and a standby.
func (f *field) admit(of form, adopt bool) *subject {
	const node = drainedNode
	of.identity = "POD_UUID"
	p := &subject{contest: &contest{form: of}, field: f}
	f.join(p.contest, node)
	p.first = p.awaitElector(0)
	f.join(p.contest, quietNode)
	p.leader, p.standby = f.pod(of, node), f.pod(of, quietNode)
	if adopt {
		f.createAll(f.policy(of.workload, fmt.Sprintf("leases: [%s], preemption: Never, pods: {selector: {matchLabels: {app: %[1]s}}}", of.workload)))
		p.awaitFastFailover()
	}
	return p
}

// during returns the subject for a subtest.
func (p *subject) during(t *testing.T) *subject {
	other, c, a := *p, *p.contest, *p.arena
	a.TB, c.arena, other.contest = t, &a, &c
	return &other
}

func (p *subject) awaitFastFailover() {
	p.Helper()
	p.eventually("fast failover", func() bool { return p.waitPolicy(p.workload, v1alpha1.PolicyCoordinated, "").Leases[0].FastFailover })
}

func (p *subject) awaitRenewal() {
	p.Helper()
	before := p.get().Spec.RenewTime
	p.eventually("a renewal", func() bool { return !p.get().Spec.RenewTime.Equal(before) })
}

// awaitCause waits until the history has that cause for the first term, and none for another.
func (p *subject) awaitCause(want string) {
	p.Helper()
	api, err := history.NewClient(p.field.node.Config())
	p.must(err)
	var got []string
	defer func() {
		if p.Failed() {
			p.Logf("%s: the causes are %q", p.workload, got)
		}
	}()
	p.eventually(fmt.Sprintf("cause %q in the history of %s", want, p.workload), func() bool {
		terms, err := history.Read(p.ctx, api, client.ObjectKey{Namespace: p.ns, Name: p.workload})
		p.must(err)
		got = nil
		for _, term := range terms {
			got = append(got, term.EndReason)
		}
		return len(got) > 0 && got[len(got)-1] == want && strings.Join(got, "") == want
	})
}

// dies ends the leader just after a renewal, and reports that as its kubelet would.
func (p *subject) dies(how kubelet.Exit) {
	p.awaitRenewal()
	finished := time.Now()
	p.must(p.electors[0].Kill(p.ctx))
	p.must(p.cluster.Report(p.ctx, p.leader, func(model *kubelet.Pod, _ time.Time) { model.Exit(p.leader.Spec.Containers[0].Name, how, finished) }))
}

// losesNode ends the leader without a report. The node controller marks its Pod only after the failover.
func (p *subject) losesNode() {
	p.must(p.electors[0].Kill(p.ctx))
	p.awaitElector(1)
	p.edits(p.leader, func(pod *corev1.Pod) { kubelet.MarkNodeNotReady(pod, time.Now()) })
}

// rollsOut starts a Pod of a new revision.
func (p *subject) rollsOut() *corev1.Pod {
	owner := p.field.owners[p.workload]
	owner.Name = p.workload + "-r2"
	p.field.owners[p.workload] = owner
	return p.field.pod(p.form, karpenterNode)
}

// isReady reports that a Pod has been ready, or not, for a minute.
func (p *subject) isReady(pod *corev1.Pod, status corev1.ConditionStatus) {
	p.edits(pod, func(pod *corev1.Pod) { pod.Status.ContainerStatuses[0].Ready = status == corev1.ConditionTrue })
	p.edits(pod, func(pod *corev1.Pod) {
		for i := range pod.Status.Conditions {
			pod.Status.Conditions[i].LastTransitionTime = metav1.NewTime(time.Now().Add(-time.Minute))
		}
	})
}

func (p *subject) edits(pod *corev1.Pod, change func(*corev1.Pod)) {
	p.must(p.cluster.Report(p.ctx, pod, func(model *kubelet.Pod, _ time.Time) { model.Edit(change) }))
}

// troubleFindings returns the outcomes of doctor's trouble checks, by workload.
func (f *field) troubleFindings() map[string][]string {
	_, stdout, stderr := f.runsAs(framework.AdminUser, "doctor", "-o", "json")
	var report doctor.Report
	if err := json.Unmarshal([]byte(stdout), &report); err != nil {
		f.Fatalf("%v:\n%s%s", err, stdout, stderr)
	}
	found := map[string][]string{}
	for _, finding := range report.Findings {
		if finding.Outcome != "" && slices.Contains(troubleChecks, finding.Check) {
			_, name, _ := strings.Cut(finding.Object, "/")
			workload, _, _ := strings.Cut(name, "-")
			found[workload] = append(found[workload], finding.Outcome)
			f.Logf("%s: %s: %s", finding.Object, finding.Outcome, finding.Found)
		}
	}
	return found
}
