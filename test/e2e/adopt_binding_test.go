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
	"strings"
	"sync"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// renewAs lets the Lease's holder begin a term under the name of a program.
func (f *field) renewAs(program string, lease *coordinationv1.Lease) {
	stamp := func(after time.Duration) string { return time.Now().Add(after).UTC().Format(metav1.RFC3339Micro) }
	patch := `{"spec": {"acquireTime": "` + stamp(0) + `", "renewTime": "` + stamp(time.Millisecond+time.Microsecond) + `"}}`
	f.must(f.cluster.Client().Patch(f.ctx, lease, client.RawPatch(types.MergePatchType, []byte(patch)), client.FieldOwner(program)))
}

// typesQuoted runs the first of the plugin's commands that a text quotes.
func (f *field) typesQuoted(text string) {
	f.Helper()
	_, rest, _ := strings.Cut(text, "`kubectl lease-coordinator ")
	command, _, found := strings.Cut(rest, "`")
	if !found {
		f.Fatalf("no command in:\n%s", text)
	}
	f.prints(0, "", append(strings.Fields(strings.ReplaceAll(command, "'", "")), "--yes")...)
}

// inNamespaces returns a function that runs a subtest in a namespace of its own.
func (f *field) inNamespaces(t *testing.T) func(string, func(*testing.T, *field)) {
	return func(namespace string, test func(*testing.T, *field)) {
		t.Run(namespace, func(t *testing.T) {
			own := f.withNamespace(namespace)
			own.TB = t
			test(t, own)
		})
	}
}

func (f *field) withNamespace(namespace string) *field {
	other := *f
	other.arena = f.inNamespace(namespace)
	other.createAll(&corev1.Namespace{Name: namespace})
	return &other
}

func TestAdoptionBindsOnlyCompetitors(t *testing.T) {
	t.Parallel()
	run := newField(t, clusterForPolicies(t)).inNamespaces(t)
	run("extender", extenderNamesTheLease)
	run("moved", mendKeepsTheContainer)
	run("namesake", statefulSetHasANamesake)
	run("operators", operatorsShareASelector)
	run("providers", providersShareASelector)
	run("shards", shardsShareASelector)
	run("tools", neighbourIsScaledToZero)
	run("sets", replicaSetsHaveSimilarNames)
	run("canary", canaryHoldsTheLease)
	run("follower", anotherProgramFollowsOnlyALostLeader)
}

func containers(all ...corev1.Container) func(*corev1.PodSpec) {
	return func(spec *corev1.PodSpec) { spec.Containers = all }
}

func extenderNamesTheLease(t *testing.T, f *field) {
	lease := f.heldLease("gpu", f.release("gpu", map[string]string{"app": "gpu"}, containers(
		corev1.Container{Name: "scheduler", Image: "kube-scheduler:v1.34.3"},
		corev1.Container{Name: "extender", Image: "extender:v2.0.0", Args: []string{"--leader-elect-resource-name=gpu"}},
	)).Name+aUUID)
	f.renewAs("kube-scheduler", lease)
	f.prints(0, "A crash will take as long as today", "adopt", "--all", "-n", f.ns, "--yes", "--timeout=20s")
	if container := f.namedContainer("gpu"); container != "" {
		t.Errorf("the policy names container %s", container)
	}
	// Neither the wrong name nor the right one shortens a claim.
	for _, container := range []string{"extender", "scheduler"} {
		f.prints(0, "A crash will take as long as today", "adopt", "extender/gpu", "--container="+container, "--yes")
		f.eventually("the status to give the cause", func() bool {
			f.renewAs("kube-scheduler", lease)
			return f.waitPolicy("gpu", v1alpha1.PolicyCoordinated, "").Leases[0].FastFailoverReason == string(podinfo.ContainerAmbiguous)
		})
		f.prints(0, "exit (scheduler, extender)", "explain", "extender/gpu")
	}
}

func mendKeepsTheContainer(t *testing.T, f *field) {
	manager := corev1.Container{Name: "manager", Image: "op:v1.0.0"}
	version := func(name string, sibling corev1.Container) *corev1.Pod {
		return f.release(name, map[string]string{"app": name}, containers(manager, sibling))
	}
	lease := f.heldLease("op", version("v1", corev1.Container{Name: "logs", Image: "logs:1"}).Name+aUUID)
	f.prints(0, "is adopted", "adopt", "-n", f.ns, "deployment/v1", "--container=manager", "--yes")
	// Flags are no evidence against the operator's name.
	f.takeOver(lease, version("v2", corev1.Container{Name: "controller", Image: "controller:v2.0.0", Args: []string{"--leader-election-id=op"}}))
	f.prints(0, "is adopted", "adopt", "-n", f.ns, "deployment/v2", "--yes")
	if got := f.namedContainer("op"); got != "manager" {
		t.Errorf("after another adopt, the policy names container %q", got)
	}
}

func statefulSetHasANamesake(t *testing.T, f *field) {
	dev := f.withNamespace("namesake-dev")
	pod := framework.NewPod(dev.ns, "db-0", "1.2.3")
	pod.Labels, pod.Spec.NodeName = map[string]string{"app": "db"}, quietNode
	pod.OwnerReferences = []metav1.OwnerReference{dev.own("StatefulSet", "db", pod)}
	f.must(f.cluster.ReportStarted(f.ctx, pod))
	// The holder's own Pod is gone.
	lease := f.heldLease("db", pod.Name+aUUID)
	f.patch(lease, `{"spec": {"leaseDurationSeconds": 8}}`)
	f.prints(0, "No lease to adopt", "adopt", "--all", "-n", f.ns, "--dry-run")
	f.prints(3, "adopt namesake/db --pods-namespace "+dev.ns, "adopt", "-n", dev.ns, "statefulset/db", "--dry-run")
	f.prints(0, "in namespace "+dev.ns, "adopt", "namesake/db", "--pods-namespace", dev.ns, "--dry-run")

	f.createAll(f.policy("db", "leases: [db], pods: {selector: {matchLabels: {app: db}}}"))
	f.eventually("the Lease to be adopted", func() bool { return f.reread(lease).Annotations[v1alpha1.SelectorAnnotation] != "" })
	f.prints(3, "namesake/db is left alone", "adopt", "-n", dev.ns, "statefulset/db", "--yes")
	f.prints(3, "namesake/db is left alone", "unadopt", "-n", dev.ns, "statefulset/db", "--yes")

	// Only the other namespace's Pod can be renewing.
	f.patch(lease, `{"spec": {"leaseDurationSeconds": 600}}`)
	ctx, stop := context.WithCancel(f.ctx)
	var renewing sync.WaitGroup
	defer renewing.Wait()
	defer stop()
	renewing.Go(func() { wait.UntilWithContext(ctx, func(context.Context) { f.renew(lease) }, time.Second) })
	f.prints(0, "is adopted", "adopt", "-n", dev.ns, "statefulset/db", "--yes")
	if namespace := f.storedPolicy("db").Spec.Pods.Namespace; namespace != dev.ns {
		t.Errorf("the policy selects Pods in namespace %q", namespace)
	}
}

func operatorsShareASelector(_ *testing.T, f *field) {
	operator := func(name, node string) *corev1.Pod {
		return f.release(name, map[string]string{"control-plane": "controller-manager"},
			containers(corev1.Container{Name: "manager", Image: name + ":v1.0.0", Command: []string{"/manager"}}),
			func(spec *corev1.PodSpec) { spec.NodeName = node })
	}
	f.heldLease("backup", operator("backup", drainedNode).Name+aUUID)
	f.heldLease("balancer", operator("balancer", quietNode).Name+aUUID)
	f.prints(0, "No leader is stopped for balancer-r1-a", "adopt", "-n", f.ns, "deployment/backup", "--yes")
	f.prints(0, "operators/balancer is not adopted", "unadopt", "-n", f.ns, "deployment/balancer", "--yes")
	f.prints(0, "is adopted", "adopt", "-n", f.ns, "deployment/balancer", "--yes")
	f.prints(0, "deletes LeasePolicy balancer", "unadopt", "-n", f.ns, "deployment/balancer", "--yes")
	f.storedPolicy("backup")
	f.prints(3, "runs another program", "drain", drainedNode, "-n", f.ns, "--dry-run")
}

// A provider's Leases are also found under its selector less the revision, which its neighbour's Leases have too.
func providersShareASelector(_ *testing.T, f *field) {
	provider := func(name string) *corev1.Pod {
		pod := f.release(name, map[string]string{"pkg.crossplane.io/provider": "aws", "pkg.crossplane.io/revision": "aws-4547"},
			containers(corev1.Container{Name: "manager", Image: name + ":v1.0.0"}))
		lease := f.heldLease(name, pod.Name+aUUID)
		f.prints(0, "selector pkg.crossplane.io/provider=aws, by", "adopt", "providers/"+name, "--yes")
		f.eventually("the Lease to be adopted", func() bool { return f.reread(lease).Annotations[v1alpha1.SelectorAnnotation] != "" })
		return pod
	}
	backup := provider("backup")
	provider("balancer")
	f.prints(0, "providers/backup", "explain", "-n", f.ns, "deployment/backup")
	f.must(f.cluster.Client().Delete(f.ctx, backup, client.GracePeriodSeconds(0)))
	f.prints(3, "leasectl unadopt providers/backup", "unadopt", "-n", f.ns, "deployment/backup", "--yes")
	f.prints(0, "deletes LeasePolicy backup", "unadopt", "providers/backup", "--yes")
	f.storedPolicy("balancer")
}

func shardsShareASelector(t *testing.T, f *field) {
	for name, id := range map[string]string{"main": "", "shard": "a"} {
		pod := f.release(name, map[string]string{"app": "fleet"})
		f.patch(pod, `{"metadata": {"labels": {"shard-id": "`+id+`"}}}`)
		f.heldLease(name, pod.Name+aUUID)
	}
	f.prints(0, "--selector 'app=fleet,shard-id='", "adopt", "--all", "-n", f.ns, "--yes", "--timeout=20s")
	for _, lease := range []string{"main", "shard"} {
		found := f.findingsAbout("Lease shards/" + lease)
		if _, isShared := found["lease-shared"]; isShared {
			t.Errorf("doctor takes %s for a Lease of both workloads", lease)
		}
		if note := found["adopted-selector-shared"]; note.Severity != checks.Note || !strings.Contains(note.Remedy, "A canary") {
			t.Errorf("a guess is no note, or does not mention canaries: %+v", note)
		}
		f.typesQuoted(found["adopted-selector-shared"].Remedy)
		if finding, persists := f.findingsAbout("Lease shards/" + lease)["adopted-selector-shared"]; persists {
			t.Errorf("after its remedy: %s", finding.Found)
		}
	}
}

func neighbourIsScaledToZero(t *testing.T, f *field) {
	pods := map[string]*corev1.Pod{}
	for _, name := range []string{"backup", "balancer"} {
		pods[name] = f.release(name, map[string]string{"control-plane": "controller-manager"}, containers(corev1.Container{Name: "manager", Image: name + ":v1.0.0"}))
		lease := f.heldLease(name, pods[name].Name+aUUID)
		f.prints(0, "is adopted", "adopt", "-n", f.ns, name, "--yes")
		f.eventually("the Lease to be adopted", func() bool { return f.reread(lease).Annotations[v1alpha1.SelectorAnnotation] != "" })
	}
	f.must(f.cluster.Client().Delete(f.ctx, pods["backup"], client.GracePeriodSeconds(0)))
	f.typesFrom(t, "docs/reference/adoption.md", "## Naming a workload")
	f.prints(0, "deletes LeasePolicy balancer", "unadopt", "tools/balancer", "--yes")
	f.storedPolicy("backup")
}

func replicaSetsHaveSimilarNames(_ *testing.T, f *field) {
	for _, name := range []string{"backup", "billing"} {
		pod := framework.NewPod(f.ns, "op-"+name+"-a", "1.2.3")
		pod.Labels = map[string]string{"app": "op"}
		pod.Spec.Containers[0].Image = name + ":1.2.3"
		pod.OwnerReferences = []metav1.OwnerReference{f.own("ReplicaSet", "op-"+name, pod)}
		f.must(f.cluster.ReportStarted(f.ctx, pod))
		f.heldLease(name+"-lock", pod.Name+aUUID)
	}
	f.prints(0, "sets/backup-lock", "explain", "-n", f.ns, "replicaset/op-backup")
}

func canaryHoldsTheLease(_ *testing.T, f *field) {
	lease := f.heldLease("op", f.release("main", map[string]string{"app": "op"}).Name+aUUID)
	f.prints(0, "is adopted", "adopt", "-n", f.ns, "deployment/main", "--yes")
	f.takeOver(lease, f.release("canary", map[string]string{"app": "op", "track": "canary"}))
	f.prints(0, "canary/op", "explain", "-n", f.ns, "deployment/main")
	f.prints(3, "leasectl unadopt canary/op", "unadopt", "-n", f.ns, "deployment/main", "--dry-run")
}

func anotherProgramFollowsOnlyALostLeader(_ *testing.T, f *field) {
	f.heldLease("op", f.release("op", map[string]string{"app": "op"}).Name+aUUID)
	f.release("fork", map[string]string{"app": "op"}, containers(corev1.Container{Name: "main", Image: "fork:1.2.3"}),
		func(spec *corev1.PodSpec) { spec.NodeName = quietNode })
	f.prints(0, "is adopted", "adopt", "-n", f.ns, "deployment/op", "--yes")
	f.prints(0, "op-r1-a -> fork-r1-a", "plan", "follower/op", drainedNode+"-")
	f.prints(3, "runs another program", "handoff", "follower/op", "--dry-run")
}

// findingsAbout returns doctor's findings about an object, by their outcomes.
func (f *field) findingsAbout(object string) map[string]checks.Finding {
	f.Helper()
	_, said := f.node.Leasectl(f.ctx, "doctor", "--watch=0", "-o", "json", patientRequests)
	var report doctor.Report
	f.must(json.Unmarshal([]byte(said), &report))
	found := map[string]checks.Finding{}
	for _, finding := range report.Findings {
		if finding.Object == object {
			found[finding.Outcome] = finding
		}
	}
	return found
}
