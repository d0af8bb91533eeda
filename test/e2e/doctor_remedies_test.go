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
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// treatment follows doctor's remedies in one namespace. Its workload, Lease and LeasePolicy are called op.
type treatment struct {
	*field
	user *reader
}

func newTreatment(t *testing.T, f *field, namespace string) treatment {
	shared := *f
	shared.arena = f.with(t)
	own := shared.withNamespace(namespace)
	own.lease, own.pods, own.owners = namespace+"/op", map[[2]string]*corev1.Pod{}, map[string]metav1.OwnerReference{}
	return treatment{own, newReader(t, f.node, "docs/reference/doctor.md")}
}

// awaitFindings waits until doctor's findings about the namespace meet a condition.
func (p treatment) awaitFindings(what string, are func([]checks.Finding) bool) {
	p.Helper()
	var report doctor.Report
	err := wait.PollUntilContextTimeout(p.ctx, time.Second, patience, true, func(context.Context) (bool, error) {
		_, said := p.node.Leasectl(p.ctx, "doctor", "--watch=0", "-o", "json", patientRequests)
		report = doctor.Report{}
		err := json.Unmarshal([]byte(said), &report)
		report.Findings = slices.DeleteFunc(report.Findings, func(f checks.Finding) bool { return !strings.Contains(f.Object, " "+p.ns+"/") })
		return err == nil && are(report.Findings), err
	})
	if err != nil {
		p.Fatalf("waiting for %s: %v; doctor finds %+v", what, err, report.Findings)
	}
}

// remedyFor waits for a finding, and returns its remedy.
func (p treatment) remedyFor(outcome string) (remedy string) {
	p.Helper()
	p.awaitFindings(outcome, func(all []checks.Finding) bool {
		i := slices.IndexFunc(all, func(f checks.Finding) bool { return f.Outcome == outcome })
		if i >= 0 {
			remedy = all[i].Remedy
		}
		return i >= 0
	})
	return remedy
}

// isCuredOf waits until the finding has ended, and no warning or error has taken its place.
func (p treatment) isCuredOf(outcome string) {
	p.Helper()
	p.awaitFindings("the end of "+outcome, func(all []checks.Finding) bool {
		return !slices.ContainsFunc(all, func(f checks.Finding) bool {
			return f.Outcome == outcome || slices.Contains([]checks.Severity{checks.Error, checks.Warning, checks.Unchecked}, f.Severity)
		})
	})
}

// quoted returns the first kubectl command in a text that has the verb.
func (p treatment) quoted(text, verb string) string {
	p.Helper()
	for span := range strings.SplitSeq(text, "`") {
		if words := strings.Fields(span); slices.Index(words, "kubectl") == 0 && slices.Contains(words, verb) {
			return strings.Join(words, " ")
		}
	}
	p.Fatalf("no command %s in:\n%s", verb, text)
	return ""
}

// types runs a quoted command, and agrees to what the plugin asks.
func (p treatment) types(text, verb string) string {
	p.Helper()
	command := p.quoted(text, verb)
	if slices.Contains([]string{"adopt", "unadopt", "handoff", "resume"}, verb) && !strings.Contains(command, "--dry-run") {
		command += " --yes"
	}
	return p.user.runs(command)
}

// isCuredBy waits for a finding, runs the commands of its remedy that have these verbs, and waits for its end.
func (p treatment) isCuredBy(outcome string, verbs ...string) {
	p.Helper()
	remedy := p.remedyFor(outcome)
	for _, verb := range verbs {
		p.types(remedy, verb)
	}
	p.isCuredOf(outcome)
}

// leads starts the workload, whose only Pod holds the Lease.
func (p treatment) leads(changes ...func(*corev1.PodSpec)) (*corev1.Pod, *coordinationv1.Lease) {
	pod := p.release("op", map[string]string{"app": "op"}, changes...)
	return pod, p.heldLease("op", pod.Name+aUUID)
}

func (p treatment) adopts(flags ...string) {
	p.Helper()
	p.prints(0, "is adopted", append([]string{"adopt", p.lease, "--yes"}, flags...)...)
}

// declares adopts what the plugin would refuse.
func (p treatment) declares() {
	p.createAll(p.policy("op", "leases: [op], pods: {selector: {matchLabels: {app: op}}}"))
	p.eventually("the Lease to be marked", func() bool { return protocol.Steered(p.get()) })
}

// Each command in a remedy about adoptions and policies runs as it is printed, and the finding ends.
func TestDoctorsRemediesEndTheirFindings(t *testing.T) {
	t.Parallel()
	f := newField(t, clusterForPolicies(t))
	f.must(f.coordinator.Stop(f.ctx))
	f.coordinator = startCoordinators(t, f.ctx, f.node, 1, "--watch-pods", "--lease-strategy=plain/op=Rollout")[0]
	// Each polls doctor, which is no small process.
	slots := make(chan struct{}, 4)
	var all together
	for namespace, play := range map[string]func(treatment){
		"vacant": electionIsTurnedOff, "nobody": noPodCompetes, "deleted": adoptedLeaseIsDeleted, "renamed": releaseRenamesTheLease,
		"missed": selectorMissesTheHolder, "stranger": holderIsNoPod, "owned": leaseHasAnotherOwner,
		"sign": leaseHasNoAcquireTime, "versions": podsHaveNoVersion,
		"unready": leaderIsUnready, "waiting": rolloutWaitsForTheLeader, "plain": strategyIsSetForPlainElection,
	} {
		all.run(t, namespace, func(t *testing.T) {
			slots <- struct{}{}
			defer func() { <-slots }()
			play(newTreatment(t, f, namespace))
		})
	}
	all.Wait()
}

func electionIsTurnedOff(p treatment) {
	_, lease := p.leads()
	p.adopts()
	p.releaseAsClientGo(lease)
	p.isCuredBy("lease-vacant", "explain", "unadopt")
}

func noPodCompetes(p treatment) {
	pod, lease := p.leads()
	p.adopts()
	p.releaseAsClientGo(lease)
	p.must(p.cluster.Client().Delete(p.ctx, pod))
	p.release("single", map[string]string{"app": "op"}, containers(corev1.Container{Name: "main", Image: "app:1.2.3", Args: []string{"--leader-elect=false"}}))
	p.isCuredBy("lease-no-live-candidate", "explain", "unadopt")
}

func adoptedLeaseIsDeleted(p treatment) {
	_, lease := p.leads()
	p.adopts()
	p.must(p.cluster.Client().Delete(p.ctx, lease))
	p.remedyFor("lease-policy-lease-not-found")
	// The remedy says that unadopt needs the Lease.
	p.prints(1, "there is no lease", "unadopt", p.lease, "--yes")
	if code, said := p.node.Leasectl(p.ctx, "unadopt", "-n", p.ns, "deployment/op", "--yes"); code == 0 {
		p.Errorf("unadopt of the workload has found a Lease:\n%s", said)
	}
	p.isCuredBy("lease-policy-lease-not-found", "get", "delete")
}

func releaseRenamesTheLease(p treatment) {
	old, lease := p.leads()
	p.adopts()
	// Creation times have whole seconds, and the next release must be younger than the Lease.
	p.eventually("the next second", func() bool { return time.Since(lease.CreationTimestamp.Time) > time.Second })
	next := p.release("next", map[string]string{"app": "op"})
	p.releaseAsClientGo(lease)
	p.must(p.cluster.Client().Delete(p.ctx, old))
	p.heldLease("renamed", next.Name+aUUID)
	p.isCuredBy("lease-moved", "unadopt", "adopt")
	p.waitPolicy("renamed", v1alpha1.PolicyCoordinated, "")
}

func selectorMissesTheHolder(p treatment) {
	old, lease := p.leads()
	p.adopts()
	for _, next := range []struct{ workload, outcome string }{{"second", "adopted-only-observed"}, {"third", "lease-policy-not-ready"}} {
		pod := p.release(next.workload, map[string]string{"app": next.workload})
		p.takeOver(lease, pod)
		p.must(p.cluster.Client().Delete(p.ctx, old))
		p.user.sees(v1alpha1.PolicyNoMatchingPods, p.types(p.remedyFor("lease-policy-not-ready"), "describe"))
		p.isCuredBy(next.outcome, "adopt")
		old = pod
	}
}

func holderIsNoPod(p treatment) {
	p.release("op", map[string]string{"app": "op"})
	p.heldLease("op", "a-virtual-machine"+aUUID)
	p.createAll(p.policy("op", "leases: [op], pods: {selector: {matchLabels: {app: op}}}"))
	p.isCuredBy("adopted-only-observed", "explain", "unadopt")
}

func leaseHasAnotherOwner(p treatment) {
	_, lease := p.leads()
	p.patch(lease, `{"metadata": {"ownerReferences": [{"apiVersion": "example.com/v1", "kind": "Database", "name": "db", "uid": "db"}]}}`)
	p.declares()
	p.isCuredBy("adopted-doubtful", "unadopt")
}

func leaseHasNoAcquireTime(p treatment) {
	_, lease := p.leads()
	p.patch(lease, `{"spec": {"acquireTime": null}}`)
	p.declares()
	p.isCuredBy("adopted-without-acquire-time", "unadopt")
}

func podsHaveNoVersion(p treatment) {
	p.leads(containers(corev1.Container{Name: "main", Image: "app:latest"}))
	p.adopts("--strategy=OldestEmulationVersion")
	p.isCuredBy("adopted-versions-missing", "adopt")
	p.adopts("--strategy=NewestBinaryVersion")
	p.isCuredBy("adopted-versions-needed", "adopt")
}

func strategyIsSetForPlainElection(p treatment) {
	p.leads()
	p.isCuredBy("strategy-of-plain-election", "adopt")
}

func leaderIsUnready(p treatment) {
	s := p.admit(form{workload: "op"}, true)
	// A revoked Pod must be clearly older than its revocation.
	for range 3 {
		s.awaitRenewal()
	}
	s.isReady(s.standby, corev1.ConditionTrue)
	s.isReady(s.leader, corev1.ConditionFalse)
	p.isCuredBy("leader-not-ready", "handoff")
	s.awaitElector(1)
	p.isCuredBy("revoked-pod-not-restarted", "delete")
}

func rolloutWaitsForTheLeader(p treatment) {
	s := p.admit(form{workload: "op"}, true)
	p.eventually("the next second", func() bool { return time.Since(s.standby.CreationTimestamp.Time) > time.Second })
	// This controller is ready only while it leads.
	s.isReady(s.standby, corev1.ConditionFalse)
	next := s.rollsOut()
	s.isReady(next, corev1.ConditionFalse)
	p.join(s.contest, next.Spec.NodeName)
	p.types(p.remedyFor("rollout-waits-for-leader"), "handoff")
	s.awaitElector(2)
	s.isReady(next, corev1.ConditionTrue)
	p.isCuredOf("rollout-waits-for-leader")
}

// A controller has gone back to plain election, and has left LeaseCandidates of both kinds.
func TestLeftoverCandidatesAreDeletedAsPrinted(t *testing.T) {
	t.Parallel()
	cluster := framework.New(t, framework.Options{NoAudit: true})
	if err := errors.Join(cluster.ApplyKustomization(t.Context(), "config/crd"), cluster.InstallPods(t.Context())); err != nil {
		t.Fatal(err)
	}
	p := newTreatment(t, newField(t, cluster), "leftovers")
	p.leads()
	for name, version := range map[string]string{"native": "coordination.k8s.io/v1beta1", "ours": v1alpha1.SchemeGroupVersion.String()} {
		p.user.runs("kubectl create -f " + p.user.has(name+".yaml", "apiVersion: "+version+"\nkind: LeaseCandidate\n"+
			"metadata: {namespace: "+p.ns+", name: "+name+"}\n"+
			"spec: {leaseName: op, binaryVersion: 1.34.0, emulationVersion: 1.34.0, strategy: OldestEmulationVersion}"))
	}

	advice := p.types(p.remedyFor("holder-uncoordinated"), "adopt")
	if strings.Contains(advice, "coordinated already") {
		t.Errorf("--all counts the lease as coordinated:\n%s", advice)
	}
	if !regexp.MustCompile(`off on every node.*five minutes.*Restarting.* delete leasecandidates`).MatchString(strings.Join(strings.Fields(advice), " ")) {
		t.Errorf("the condition, the cost and the way back do not come before the command:\n%s", advice)
	}
	p.prints(3, p.quoted(advice, "delete"), "adopt", p.lease, "--yes")
	p.types(advice, "delete")
	p.isCuredOf("holder-uncoordinated")
	p.prints(0, "leftovers/op deployment/op Rollout", "adopt", "--all", "-n", p.ns, "--yes")
	p.waitPolicy("op", v1alpha1.PolicyCoordinated, "")
}
