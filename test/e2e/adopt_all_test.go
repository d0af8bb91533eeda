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
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
	"uuid"

	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/rand"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/support/catalogue"
	"github.com/lease-coordinator/coordinator/test/support/kubelet"
)

// Standbys are on quietNode, and leaders begin on the others.
const (
	cordonedNode  = "node-1"
	karpenterNode = "node-2"
	scaledInNode  = "ip-10-0-0-3.ec2.internal"
	drainedNode   = "node-4"
	quietNode     = "node-5"
)

// What runs the Pods of a form, besides the kinds of apps/v1.
const (
	byKubelet  = "Node"
	byOperator = "Cluster"
	noPods     = "none"
)

// Why adopt --all skips a Lease.
const (
	onlyNode   = "names only node"
	noSuchPod  = "cannot be matched to one Pod"
	noElection = "does not look like an election"
)

// form is how a real program uses a Lease.
type form struct {
	// workload names the Pods. Forms with the same workload share them.
	workload string
	// lease defaults to the workload. In it and in identity, POD, NODE and UUID are replaced.
	lease, identity string
	// kind runs the Pods. Default: Deployment.
	kind string
	// node is the leader's. Default: the cordoned and the tainted ones in turn.
	node string
	// timings are the lease duration, the renew deadline and the retry period, in seconds. Default: 15, 10 and 2.
	timings [3]float64
	// system puts the Lease into kube-system; only static Pods are there, too.
	system, hostNetwork, releases, rejoins bool
	// alone has no standby.
	alone bool
	// skipped is the reason that adopt --all gives; "" if it adopts the Lease.
	skipped string
}

// like returns the form with the elector of a Lease of the catalogue.
func like(lease string, f form) form {
	e := catalogue.ElectorOf(lease)
	f.identity = strings.NewReplacer("{pod}", "POD", "{dashed-pod}", "POD", "{node}", "NODE", "{uuid}", "UUID", "{random}", "x7k2p9q4zt").Replace(string(e.Identity))
	f.timings = [3]float64{e.LeaseDuration.Seconds(), e.RenewDeadline.Seconds(), e.RetryPeriod.Seconds()}
	f.releases, f.rejoins = e.Releases, e.StaysUp
	return f
}

var forms = []form{
	like("cert-manager-controller", form{workload: "cert-manager", lease: "cert-manager-controller", system: true}),
	like("cert-manager-cainjector-leader-election", form{workload: "cert-manager-cainjector", system: true}),
	like("external-attacher-leader-ebs-csi-aws-com", form{workload: "ebs-csi", lease: "external-attacher-leader", node: karpenterNode}),
	like("external-resizer-ebs-csi-aws-com", form{workload: "ebs-csi", lease: "external-resizer", node: karpenterNode}),
	{workload: "ebs-csi", lease: "ebs-csi-aws-com", identity: "1766000000000-UUID-ebs-csi-aws-com", node: karpenterNode, timings: [3]float64{15, 10, 5}, skipped: noSuchPod},
	// Also Istio.
	like("ingress-nginx-leader", form{workload: "ingress-nginx"}),
	like("kustomize-controller-leader-election", form{workload: "flux", alone: true}),
	like("tekton-pipelines-webhook.webhookcertificates.00-of-01", form{workload: "tekton", lease: "tekton.taskrun.00-of-02", node: cordonedNode}),
	like("tekton-pipelines-webhook.webhookcertificates.00-of-01", form{workload: "tekton", lease: "tekton.taskrun.01-of-02", node: cordonedNode}),
	like("9f7554c3.opentelemetry.io", form{workload: "openshift-operator"}),
	// Also the other users of controller-runtime's defaults.
	like("operator.keda.sh", form{workload: "keda", node: cordonedNode}),
	like("karpenter-leader-election", form{workload: "karpenter"}),
	like("crossplane-leader-election-core", form{workload: "crossplane"}),
	// Also snapshot-controller and fabric8.
	{workload: "cluster-autoscaler", identity: "POD", node: drainedNode, releases: true},
	{workload: "argo-workflows", identity: "POD", timings: [3]float64{15, 10, 5}},
	like("kyverno", form{workload: "kyverno"}),
	// It stays up after a loss without competing. An exit that no kubelet reports looks the same.
	like("stakater-reloader-lock", form{workload: "reloader"}),
	{workload: "kube-scheduler", identity: "NODE_UUID", kind: byKubelet, node: cordonedNode, system: true, hostNetwork: true},

	like("cilium-operator-resource-lock", form{workload: "cilium-operator", hostNetwork: true, skipped: onlyNode}),
	{workload: "azuredisk-csi", identity: "NODE", node: scaledInNode, hostNetwork: true, timings: [3]float64{15, 10, 5}, skipped: onlyNode},
	{workload: "cloud-controller-manager", identity: "NODE_UUID", kind: "DaemonSet", hostNetwork: true, skipped: onlyNode},
	like("plndr-cp-lock", form{workload: "kube-vip", kind: "DaemonSet", hostNetwork: true, skipped: onlyNode}),
	// Its real renew deadline of 5 s is too short for a busy machine.
	{workload: "cilium", lease: "cilium-l2announce-web", identity: "NODE", kind: "DaemonSet", node: cordonedNode, hostNetwork: true, releases: true, rejoins: true, skipped: onlyNode},
	{workload: "metricbeat", identity: "beats-leader-NODE", kind: "DaemonSet", hostNetwork: true, skipped: noSuchPod},
	{workload: "java-client", identity: "UUID", skipped: noSuchPod},
	{workload: "npm-elector", identity: "elector-POD-1", timings: [3]float64{20, 10, 2}, skipped: noSuchPod},
	{workload: "rke2", identity: "NODE", kind: noPods, node: cordonedNode, system: true, timings: [3]float64{45, 30, 2}, releases: true, skipped: onlyNode},
	{workload: "k3s", lease: "kube-controller-manager", identity: "NODE_UUID", kind: noPods, node: cordonedNode, system: true, skipped: onlyNode},
	{workload: "managed", lease: "cloud-provider", identity: "ip-172-16-0-9_UUID", kind: noPods, system: true, skipped: noSuchPod},

	{workload: "shard", lease: "POD", identity: "POD", alone: true, skipped: noElection},
	{workload: "postgres", identity: "POD", kind: byOperator, alone: true, skipped: "an operator may decide who holds the Lease"},
	{workload: "share-manager", lease: "pvc-0b5e7c1e", identity: "NODE", kind: byOperator, alone: true, skipped: onlyNode},
}

// field is a cluster with Nodes, workloads and a coordinator.
type field struct {
	*arena
	coordinator *framework.Coordinator
	// pods are by workload and node, and owners by workload.
	pods   map[[2]string]*corev1.Pod
	owners map[string]metav1.OwnerReference
}

func clusterForPolicies(t *testing.T) *framework.Cluster {
	cluster := framework.New(t, framework.Options{NoLeaseCandidateAPI: true, NoAudit: true})
	if err := errors.Join(cluster.ApplyKustomization(t.Context(), "config/crd"), cluster.InstallPods(t.Context())); err != nil {
		t.Fatal(err)
	}
	return cluster
}

func newField(t *testing.T, cluster *framework.Cluster) *field {
	f := &field{arena: newArenaOn(t, cluster), pods: map[[2]string]*corev1.Pod{}, owners: map[string]metav1.OwnerReference{}}
	for _, name := range []string{cordonedNode, karpenterNode, scaledInNode, drainedNode, quietNode} {
		f.createAll(&corev1.Node{Name: name, Status: corev1.NodeStatus{
			Conditions: []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}},
		}})
	}
	f.coordinator = startCoordinators(t, f.ctx, f.node, 1, "--watch-pods")[0]
	return f
}

// about returns the same arena with another lease.
func (a *arena) about(namespace, name string) *arena {
	other := *a
	other.lease = namespace + "/" + name
	return &other
}

// own creates a workload of apps/v1 for Pods like this one, and returns the reference to it.
func (f *field) own(kind, name string, pod *corev1.Pod, owners ...metav1.OwnerReference) metav1.OwnerReference {
	object := &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{
		"selector": metav1.LabelSelector{MatchLabels: pod.Labels},
		"template": corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: pod.Labels}, Spec: corev1.PodSpec{Containers: pod.Spec.Containers}},
	}}}
	object.SetGroupVersionKind(appsv1.SchemeGroupVersion.WithKind(kind))
	object.SetNamespace(pod.Namespace)
	object.SetName(name)
	object.SetOwnerReferences(owners)
	f.must(f.cluster.Client().Create(f.ctx, object))
	return *metav1.NewControllerRef(object, object.GroupVersionKind())
}

// pod returns the workload's running Pod on a node, and starts it if there is none.
func (f *field) pod(of form, node string) *corev1.Pod {
	key := [2]string{of.workload, node}
	if f.pods[key] != nil {
		return f.pods[key]
	}
	pod := framework.NewPod(f.ns, of.workload+"-"+rand.String(5), "1.2.3")
	pod.Labels, pod.Spec.NodeName, pod.Spec.HostNetwork = map[string]string{"app": of.workload}, node, of.hostNetwork
	owner, known := f.owners[of.workload]
	switch {
	case of.kind == byKubelet:
		pod.Namespace, pod.Name, pod.Labels = metav1.NamespaceSystem, of.workload+"-"+node, map[string]string{"component": of.workload}
		pod.Annotations = map[string]string{corev1.MirrorPodAnnotationKey: "hash"}
		owner = metav1.OwnerReference{APIVersion: "v1", Kind: of.kind, Name: node, UID: "node", Controller: new(true)}
	case known:
	case of.kind == byOperator:
		owner = metav1.OwnerReference{APIVersion: "v1", Kind: "ConfigMap", Name: of.workload, Controller: new(true)}
		// It stands for a custom resource: an owner without a selector.
		resource := &corev1.ConfigMap{Namespace: f.ns, Name: of.workload}
		f.createAll(resource)
		owner.UID = resource.UID
	case of.kind == "":
		owner = f.own("ReplicaSet", of.workload+"-r1", pod, f.own("Deployment", of.workload, pod))
	default:
		owner = f.own(of.kind, of.workload, pod)
	}
	pod.OwnerReferences, f.owners[of.workload], f.pods[key] = []metav1.OwnerReference{owner}, owner, pod
	f.must(f.cluster.ReportStarted(f.ctx, pod))
	return pod
}

// endPod reports that the workload's Pod on a node has ended for good. It returns what then deletes the Pod and starts the next.
func (f *field) endPod(of form, node string) (replace func()) {
	pod := f.pod(of, node)
	f.must(f.cluster.Report(f.ctx, pod, func(model *kubelet.Pod, now time.Time) {
		// That is how a kubelet ends a Pod that nobody has deleted.
		model.RemoveManifest(now)
		model.Exit(pod.Spec.Containers[0].Name, kubelet.Killed, now)
	}))
	return func() {
		f.must(f.cluster.Client().Delete(f.ctx, pod))
		delete(f.pods, [2]string{of.workload, node})
		f.pod(of, node)
	}
}

// contest is a form at work. Its arena is about its Lease.
type contest struct {
	*arena
	form
	// electors begin with the first leader, and first is the Lease of its term.
	electors []*framework.Candidate
	first    *coordinationv1.Lease
}

// join starts an elector of the contest on a node.
func (f *field) join(c *contest, node string) {
	pod := ""
	if c.kind != noPods {
		pod = f.pod(c.form, node).Name
	}
	fill := strings.NewReplacer("POD", pod, "NODE", strings.ReplaceAll(node, ".", "-"), "UUID", uuid.New().String()).Replace
	if c.arena == nil {
		namespace := f.ns
		if c.system {
			namespace = metav1.NamespaceSystem
		}
		c.arena = f.about(namespace, fill(cmp.Or(c.form.lease, c.workload)))
	}
	c.electors = append(c.electors, c.candidate(fill(c.identity), "1.37", func(o *framework.CandidateOptions) {
		seconds := func(i int) time.Duration { return time.Duration(c.timings[i] * float64(time.Second)) }
		o.LeaseDuration, o.RenewDeadline, o.RetryPeriod = seconds(0), seconds(1), seconds(2)
		o.Plain, o.ReleaseOnCancel, o.Rejoin = true, c.releases, c.rejoins
	}))
}

// awaitElector waits until the elector with that index leads by its own word, and returns the Lease.
func (c *contest) awaitElector(i int) *coordinationv1.Lease {
	c.Helper()
	c.eventually(c.electors[i].Identity+" to lead "+c.arena.lease, func() bool { return len(c.electors[i].Said(framework.StartedLeading)) > 0 })
	return c.get()
}

// inTerm reports whether the Lease still shows the term of the first leader. A holder that is cleared and comes back begins another.
func (c *contest) inTerm() bool {
	now := c.get()
	return protocol.HolderOf(now) == c.electors[0].Identity && now.Spec.AcquireTime.Equal(c.first.Spec.AcquireTime)
}

// untouched asserts that the first leader still leads, and that no elector has exited.
func (c *contest) untouched() {
	c.Helper()
	if !c.inTerm() {
		c.Errorf("%s: the first term is over: %v", c.arena.lease, c.get())
	}
	for i, e := range c.electors {
		terms, ends := len(e.Said(framework.StartedLeading)), len(e.Said(framework.StoppedLeading))
		if !e.Running() || ends > 0 || (terms > 0) != (i == 0) {
			c.Errorf("%s: %s began %d terms and ended %d; running: %t", c.arena.lease, e.Identity, terms, ends, e.Running())
		}
	}
}

// canal has a name like that of the Lease rke2, and is on its holder's host network, but has nothing to do with it.
var canal = form{workload: "rke2-canal", kind: "DaemonSet", hostNetwork: true}

// After adopt --all, what happens to any cluster ends no healthy leader outside the control plane.
func TestAdoptAllIsSafe(t *testing.T) {
	t.Parallel()
	f := newField(t, clusterForPolicies(t))
	unrelated := []form{canal, {workload: "kube-proxy", kind: "DaemonSet", hostNetwork: true}, {workload: "keda-metrics"}, {workload: "cert-manager-webhook"}}
	for _, u := range unrelated {
		f.pod(u, cordonedNode)
		f.pod(u, quietNode)
	}
	contests, locks := f.startForms(), f.takeLocks()
	f.adoptsEvidentElections(contests, locks)
	f.createAll(f.policy("locks", `leases: ["lock-*"], pods: {selector: {matchLabels: {app: migrator}}}`))

	f.patch(&corev1.Node{Name: cordonedNode}, `{"spec": {"unschedulable": true}}`)
	for node, taint := range map[string]string{karpenterNode: "karpenter.sh/disrupted", scaledInNode: "ToBeDeletedByClusterAutoscaler"} {
		f.patch(&corev1.Node{Name: node}, fmt.Sprintf(`{"spec": {"taints": [{"key": %q, "effect": "NoSchedule"}]}}`, taint))
	}
	replaceUnrelated := func() {
		var replacements []func()
		for _, u := range unrelated {
			replacements = append(replacements, f.endPod(u, cordonedNode))
		}
		f.observe(time.Second)
		for _, replace := range replacements {
			replace()
		}
	}
	replaceUnrelated()
	f.must(f.coordinator.Stop(f.ctx))
	f.must(f.coordinator.StartAgain(f.ctx))
	waitActive(t, f.ctx, f.coordinator)
	replaceUnrelated()

	// The control plane's leader does yield to the cordon. That shows when the others would have.
	scheduler, handed, drained := contests["kube-scheduler"], contests["keda"], contests["cluster-autoscaler"]
	f.eventually("the scheduler to be revoked", func() bool { return !scheduler.inTerm() })
	f.observe(slack)
	handed.untouched()
	drained.untouched()

	f.prints(0, "", "handoff", handed.arena.lease, "--to="+quietNode, "--yes", "--wait=false")
	f.prints(0, "", "drain", drainedNode, "--yes")
	moved := []*contest{scheduler, handed, drained}
	for _, c := range moved {
		c.awaitElector(1)
	}
	f.observe(2 * framework.WorkPause)
	for _, c := range contests {
		c.alternated(c.electors...)
		if !slices.Contains(moved, c) {
			c.untouched()
		}
		if l := c.get(); protocol.Steered(l) != (c.skipped == "") || c.skipped != "" && len(l.Annotations) > 0 {
			t.Errorf("%s has labels %v and annotations %v", c.arena.lease, l.Labels, l.Annotations)
		}
	}
	for _, lock := range locks {
		if now := f.about(f.ns, lock.Name).get(); !equality.Semantic.DeepEqual(now.Spec, lock.Spec) {
			t.Errorf("%s was %v, and is %v", lock.Name, &lock.Spec, &now.Spec)
		}
	}
}

// takeLocks returns Leases that a replica holds as plain locks, which never expire.
func (f *field) takeLocks() (locks []*coordinationv1.Lease) {
	migrator := form{workload: "migrator"}
	f.pod(migrator, quietNode)
	for name, spec := range map[string]coordinationv1.LeaseSpec{
		"lock-bare":             {},
		"lock-without-renewal":  {LeaseDurationSeconds: new(int32(1))},
		"lock-without-duration": {RenewTime: new(metav1.NowMicro())},
	} {
		spec.HolderIdentity = new(f.pod(migrator, cordonedNode).Name)
		lock := &coordinationv1.Lease{Namespace: f.ns, Name: name, Spec: spec}
		f.createAll(lock)
		locks = append(locks, lock)
	}
	return locks
}

// startForms returns a contest of each form, by the name of its Lease.
func (f *field) startForms() map[string]*contest {
	contests := map[string]*contest{}
	for i, form := range forms {
		c := &contest{form: form}
		f.join(c, cmp.Or(form.node, []string{cordonedNode, karpenterNode, scaledInNode}[i%3]))
		_, name, _ := strings.Cut(c.arena.lease, "/")
		contests[name] = c
	}
	for _, c := range contests {
		if c.first = c.awaitElector(0); !c.alone {
			f.join(c, quietNode)
		} else if c.skipped != "" {
			// It would seem a better place for the leader, but does not compete.
			f.pod(c.form, quietNode)
		}
	}
	return contests
}

// adoptsEvidentElections runs adopt --all, and checks its verdict on each Lease.
func (f *field) adoptsEvidentElections(contests map[string]*contest, locks []*coordinationv1.Lease) {
	// Former buckets stay behind with their last holder, whose Pod has gone.
	abandoned := f.heldLease("tekton.taskrun.00-of-01", "tekton-gone"+aUUID)
	verdicts := map[string]string{f.ns + "/" + abandoned.Name: noSuchPod}
	for _, c := range contests {
		verdicts[c.arena.lease] = c.skipped
	}
	for _, lock := range locks {
		verdicts[f.ns+"/"+lock.Name] = "a lock that never expires"
	}
	code, output := f.node.Leasectl(f.ctx, "adopt", "--all", "-A", "--yes")
	f.Log(output)
	if code != 0 {
		f.Fatalf("exit code %d", code)
	}
	said, want := strings.Join(strings.Fields(output), " "), []string{}
	for _, lease := range slices.Sorted(maps.Keys(verdicts)) {
		_, reason, skipped := strings.Cut(said, lease+" cannot be adopted: ")
		reason, _, _ = strings.Cut(reason, " cannot be adopted: ")
		if verdicts[lease] == "" {
			want = append(want, lease)
		} else if !skipped || !strings.Contains(reason, verdicts[lease]) {
			f.Errorf("%s: the reason is %q, want %q", lease, reason, verdicts[lease])
		}
		if strings.Contains(reason, "--selector") && !strings.Contains(reason, "can cause two leaders") {
			f.Errorf("%s: --selector is advised without its risk: %s", lease, reason)
		}
	}
	var policies unstructured.UnstructuredList
	policies.SetGroupVersionKind(v1alpha1.SchemeGroupVersion.WithKind("LeasePolicyList"))
	f.must(f.cluster.Client().List(f.ctx, &policies))
	var got []string
	for _, policy := range policies.Items {
		got = append(got, client.ObjectKeyFromObject(&policy).String())
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		f.Fatalf("policies: %v, want %v", got, want)
	}
}

// A restarted coordinator that still waits for a list fills vacancies, and does nothing else.
func TestListedLate(t *testing.T) {
	t.Parallel()
	cluster := clusterForPolicies(t)
	// One after the other, since each restarts the cluster's only coordinator.
	for _, resource := range []string{"leasepolicies", "nodes"} {
		t.Run(resource, func(t *testing.T) { listedLate(newField(t, cluster), resource) })
	}
}

func listedLate(f *field, resource string) {
	kept, vacated, due, adopted := f.about(f.ns, "kept"), f.about(f.ns, "vacated"), f.about(f.ns, "due"), f.about(f.ns, "adopted")
	f.deployed("web")
	f.heldLease("adopted", "web-r1-a"+aUUID)
	f.createAll(
		f.policy("kept", "leases: [kept], strategy: NewestBinaryVersion, preemption: Never"),
		f.policy("adopted", "leases: [adopted], pods: {selector: {matchLabels: {app: web}}}"),
	)
	onlyAppointed := func(o *framework.WorkerOptions) { o.Args = append(o.Args, "--fallback-after=-1s") }
	leaders := map[*arena]*framework.Candidate{}
	for a, name := range map[*arena]string{kept: "kept-new", vacated: "leaving", due: "due-new"} {
		a.allowWorkers()
		leaders[a] = a.worker(name, "1.37", onlyAppointed)
	}
	for a, leader := range leaders {
		a.waitLeader(leader.Identity, patience)
	}
	f.waitPolicy("kept", v1alpha1.PolicyCoordinated, "")
	f.waitPolicy("adopted", v1alpha1.PolicyCoordinated, "")
	// Without the policy, it would rank first.
	keptOld := kept.worker("kept-old", "1.36", onlyAppointed)
	heir := vacated.worker("heir", "1.37", onlyAppointed)
	kept.waitCandidate("kept-old")
	vacated.waitCandidate("heir")

	f.must(f.coordinator.Stop(f.ctx))
	before := adopted.get()
	// Nothing forbids this preemption, but the coordinator cannot know that yet.
	dueOld := due.worker("due-old", "1.36", onlyAppointed)
	due.waitCandidate("due-old")
	var held atomic.Int32
	answered := make(chan struct{})
	answer := sync.OnceFunc(func() { close(answered) })
	proxy, err := framework.StartProxy(f.node, func(c framework.Call) framework.Fault {
		// A watch can stand in for the list.
		if c.Resource == resource && (c.Verb == "list" || c.Verb == "watch") {
			held.Add(1)
			<-answered
		}
		return framework.Fault{}
	})
	f.must(err)
	defer proxy.Close()
	defer answer()
	restarted, err := proxy.Node().StartCoordinator(f.ctx, framework.CoordinatorOptions{NoWait: true, Args: []string{"--watch-pods"}})
	f.must(err)
	defer func() { f.must(restarted.Stop(f.ctx)) }()
	waitActive(f, f.ctx, restarted)

	f.must(leaders[vacated].Stop(f.ctx))
	vacated.waitLeader("heir", patience)
	// Longer than the coordinator waits for the list, and than an election takes.
	f.observe(10 * time.Second)
	if held.Load() == 0 {
		f.Fatalf("no list of %s was delayed", resource)
	}
	due.led("due-new")
	if now := adopted.get(); !protocol.Steered(now) || now.ResourceVersion != before.ResourceVersion {
		f.Errorf("the adopted Lease was %v, and is %v", before, now)
	}

	answer()
	due.waitLeader("due-old", patience)
	f.observe(handOff)
	kept.led("kept-new")
	if now := adopted.get(); !protocol.Steered(now) || protocol.HolderOf(now) != protocol.HolderOf(before) {
		f.Errorf("after the list, the adopted Lease is %v", now)
	}
	f.alternated(leaders[kept], keptOld)
	f.alternated(leaders[vacated], heir)
	f.alternated(leaders[due], dueOld)
}

// An earlier adopt --all has bound the Lease of a host's service to a DaemonSet with a similar name.
func TestWronglyBoundPolicy(t *testing.T) {
	t.Parallel()
	f := newField(t, clusterForPolicies(t))
	f.pod(canal, cordonedNode)
	f.pod(canal, quietNode)
	c := &contest{workload: "rke2", identity: "NODE", kind: noPods, timings: [3]float64{45, 30, 1}}
	f.join(c, cordonedNode)
	c.first = c.awaitElector(0)
	f.createAll(f.policy("rke2", "leases: [rke2], strategy: Rollout, pods: {selector: {matchLabels: {app: rke2-canal}}}"))
	f.eventually("fast failover", func() bool { return f.waitPolicy("rke2", v1alpha1.PolicyCoordinated, "").Leases[0].FastFailover })
	_, stdout, stderr := f.runsAs(framework.AdminUser, "doctor", "-o", "json")
	var report doctor.Report
	if err := json.Unmarshal([]byte(stdout), &report); err != nil || !slices.ContainsFunc(report.Findings, func(found checks.Finding) bool {
		return found.Outcome == "adopted-doubtful" && strings.Contains(found.Object, c.arena.lease)
	}) {
		t.Errorf("doctor has no doubt (%v):\n%s%s", err, stdout, stderr)
	}

	// This proof of death counts only once the holder's retry period is known.
	f.eventually("three renewals", func() bool { return len(c.rec.Timeline().Of(c.arena.lease, framework.LeaseRenewed)) >= 3 })

	// The holder renews after the wrong Pod has exited, so it keeps its Lease.
	c.first = c.get()
	f.join(c, quietNode)
	f.observe(slack)
	replace := f.endPod(canal, cordonedNode)
	f.observe(slack)
	replace()
	f.observe(slack)
	f.waitPolicy("rke2", v1alpha1.PolicyCoordinated, "")
	c.untouched()
	c.alternated(c.electors...)

	// Removing the record ends any verdict, so the manual warns against that for a true one such as this.
	c.arena.annotateLease(map[string]any{v1alpha1.RecordAnnotation: nil})
	f.waitPolicy("rke2", v1alpha1.PolicyCoordinated, "")
}
