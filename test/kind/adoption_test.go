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

package kind

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/test/benchmark/figures"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/kind/cluster"
)

// elector is the way in which a well-known controller uses plain leader election.
type elector struct {
	name string
	// program is one of test/programs, and args are its flags besides the timings.
	program string
	args    []string
	// leaseSpace is the Lease's namespace. Pods are in electorSpace.
	leaseSpace                                string
	leaseDuration, renewDeadline, retryPeriod time.Duration
	replicas                                  int
	// lanes is the number of Deployments among which a system's trials are divided. Slow electors need more of them.
	lanes  int
	events []event
}

const electorSpace = "controllers"

var electors = []elector{
	{
		name: "controller-runtime", program: "manager", args: []string{"--release-on-cancel=false"}, leaseSpace: electorSpace,
		leaseDuration: 15 * time.Second, renewDeadline: 10 * time.Second, retryPeriod: 2 * time.Second, replicas: 2, lanes: 4, events: allEvents,
	},
	// A restarted container has its predecessor's identity, and so resumes its lease.
	{
		name: "cert-manager", program: "candidate", leaseSpace: metav1.NamespaceSystem,
		args:          []string{"--coordinated=false", "--release-on-cancel", "--name=$(POD_NAME)-external-cert-manager-controller"},
		leaseDuration: time.Minute, renewDeadline: 40 * time.Second, retryPeriod: 15 * time.Second, replicas: 1, lanes: 5, events: allEvents,
	},
	// Each process has an identity of its own. In rollouts, that makes no difference.
	{
		name: "cainjector", program: "manager", args: []string{"--release-on-cancel"}, leaseSpace: metav1.NamespaceSystem,
		leaseDuration: time.Minute, renewDeadline: 40 * time.Second, retryPeriod: 15 * time.Second, replicas: 1, lanes: 10, events: []event{sigkill},
	},
}

// longestPoll is the longest time between two attempts of a client-go standby.
func (e elector) longestPoll() time.Duration { return e.retryPeriod * 22 / 10 }

// event is something that happens to a Deployment on an ordinary day.
type event string

const (
	sigkill  event = "SIGKILL"
	rollout  event = "rollout"
	rollback event = "rollback"
)

// allEvents are in an order in which SIGKILL always hits a new Pod, whose container the kubelet restarts without a back-off.
var allEvents = []event{sigkill, rollout, rollback}

const (
	// trialsOfEach is how often each event happens to each elector, with and without adoption.
	trialsOfEach = 10
	// failoverTarget is the median time without a leader at which adoption aims, for electors with a standby and client-go's usual timings.
	failoverTarget = 4 * time.Second
	// startTarget is the median time from the start of an only replica to its leading.
	startTarget = 3 * time.Second
)

// lane is one Deployment, and its Lease of the same name.
type lane struct {
	*deployment
	elector
	name    string
	adopted bool
	// rounds is how often each event happens.
	rounds int
	trials []trial
}

// trial is an event and, by the workers' own journals, what it has cost.
type trial struct {
	event        event
	began, ended time.Duration
	leaderless   time.Duration
	// sinceStart is how long the last leader's process had run when it began to lead.
	sinceStart time.Duration
	changes    int
}

// Unmodified electors go through crashes, rollouts and rollbacks under a real kubelet, adopted and beside them not.
func TestAdoption(t *testing.T) {
	d := startForElectors(t)
	defer d.report(t)
	// All kinds at once would saturate the node, and measure how late its kubelet reports.
	for _, e := range electors {
		t.Run(e.name, func(t *testing.T) { d.playElector(t, e) })
	}
}

func (d *deployment) playElector(t *testing.T, e elector) {
	var lanes []*lane
	var manifests [][]byte
	for i := range e.lanes {
		for _, system := range []string{"adopted", "plain"} {
			l := &lane{deployment: d, elector: e, name: fmt.Sprintf("%s-%s-%d", e.name, system, i), adopted: system == "adopted"}
			l.rounds = (trialsOfEach - i + e.lanes - 1) / e.lanes
			lanes, manifests = append(lanes, l), append(manifests, l.manifests())
		}
	}
	must(t, d.Apply(t.Context(), together(manifests...)))
	// Events during the start of all Pods, or all at once, would measure the kubelet's queue.
	d.kubectl(t, "-n", electorSpace, "wait", "deployment", "--all", "--for=condition=Available", "--timeout=5m")
	d.kubectl(t, "wait", "leasepolicy", "--all-namespaces", "--all", "--for=jsonpath={.status.conditions[0].reason}=Coordinated", "--timeout="+patience.String())
	var running sync.WaitGroup
	for _, l := range lanes {
		running.Go(func() { t.Run(l.name, l.play) })
		must(t, framework.Pause(t.Context(), 1500*time.Millisecond))
	}
	running.Wait()
	for _, l := range lanes {
		l.readJournal(t)
	}
	for _, ev := range e.events {
		d.compare(t, e, ev, lanes)
	}
	d.kubectl(t, "delete", "leasepolicy", "--all-namespaces", "--all")
	d.kubectl(t, "-n", electorSpace, "delete", "deployment", "--all")
}

const electorAccess = `
apiVersion: v1
kind: Namespace
metadata: {name: controllers}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: electors}
rules:
- {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, create, update]}
- {apiGroups: [""], resources: [events], verbs: [create, patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: electors}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: electors}
subjects: [{kind: ServiceAccount, name: default, namespace: controllers}]
`

// startForElectors returns a cluster of one node with the coordinator and two versions of each program.
func startForElectors(t *testing.T) *deployment {
	c, err := cluster.Up(t.Context(), cluster.Options{Name: "adoption", Nodes: 1, Version: unattendedTo})
	must(t, err)
	d := &deployment{Cluster: c, client: c.Clientset()}
	t.Cleanup(func() { d.end(t) })
	image, err := cluster.CoordinatorImage(t.Context(), t.TempDir(), "v0.0.0-kind")
	must(t, err)
	must(t, d.Load(t.Context(), image.Archive))
	installWithPods(t, c, image)
	d.loadElectors(t)
	return d
}

// loadElectors gives the node two versions of each program, and their Pods the permissions to elect.
func (d *deployment) loadElectors(t *testing.T) {
	for _, program := range []string{"manager", "candidate"} {
		image, err := cluster.ProgramImage(t.Context(), t.TempDir(), program)
		must(t, err)
		must(t, d.Load(t.Context(), image.Archive))
		const library = "docker.io/library/"
		_, err = d.Exec(t.Context(), d.Nodes[0], "ctr", "-n", "k8s.io", "images", "tag", "--force", library+image.Name, library+programImage(program, newOperator))
		must(t, err)
	}
	must(t, d.Apply(t.Context(), []byte(electorAccess)))
}

func programImage(program, version string) string { return "test-" + program + ":" + version }

const electorDeployment = `
apiVersion: apps/v1
kind: Deployment
metadata: {name: %[1]s, namespace: controllers}
spec:
  replicas: %[2]d
  selector: {matchLabels: {app.kubernetes.io/name: %[1]s}}
  template:
    metadata: {labels: {app.kubernetes.io/name: %[1]s}}
    spec:
      securityContext: {runAsUser: 0}
      containers:
      - name: main
        image: %[3]s
        args: ["%[4]s"]
        env: [{name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]
        # Without a request, a busy node takes many seconds to start the program.
        resources: {requests: {cpu: 10m}}
        volumeMounts: [{name: work, mountPath: /work}]
      volumes: [{name: work, hostPath: {path: /var/work, type: DirectoryOrCreate}}]
`

const electorPolicy = `
apiVersion: lease-coordinator.dev/v1alpha1
kind: LeasePolicy
metadata: {name: %[1]s, namespace: %[2]s}
spec:
  leases: [%[1]s]
  pods: {namespace: controllers, selector: {matchLabels: {app.kubernetes.io/name: %[1]s}}}
  strategy: Rollout
`

func (l *lane) manifests() []byte {
	args := append([]string{
		"--namespace=" + l.leaseSpace, "--lease=" + l.name, "--work-log=/work/" + l.name, "--lease-duration=" + l.leaseDuration.String(),
		"--renew-deadline=" + l.renewDeadline.String(), "--retry-period=" + l.retryPeriod.String(),
	}, l.args...)
	deployment := fmt.Appendf(nil, electorDeployment, l.name, l.replicas, programImage(l.program, oldOperator), strings.Join(args, `", "`))
	if !l.adopted {
		return deployment
	}
	return together(deployment, fmt.Appendf(nil, electorPolicy, l.name, l.leaseSpace))
}

// play has the events happen, and notes when.
func (l *lane) play(t *testing.T) {
	leader := l.recovered(t, oldOperator, 0)
	l.rest(t)
	for range l.rounds {
		for _, ev := range l.events {
			began := framework.Monotonic()
			switch ev {
			case sigkill:
				_, err := l.Exec(t.Context(), leader.Spec.NodeName, "sh", "-c", deaths["SIGKILL"], l.process(t, leader))
				must(t, err)
				l.recovered(t, oldOperator, 1)
			case rollout:
				l.roll(t, newOperator)
			case rollback:
				leader = l.roll(t, oldOperator)
			}
			l.rest(t)
			l.trials = append(l.trials, trial{event: ev, began: began, ended: framework.Monotonic()})
		}
	}
}

// rest lets the leader renew twice, and ends at a random moment between two renewals.
func (l *lane) rest(t *testing.T) {
	must(t, framework.Pause(t.Context(), 2*l.retryPeriod+rand.N(l.retryPeriod)))
}

// roll sets the image, and returns the next leader. An earlier image brings its ReplicaSet back, as kubectl rollout undo does.
func (l *lane) roll(t *testing.T, version string) corev1.Pod {
	patch := fmt.Appendf(nil, `[{"op": "replace", "path": "/spec/template/spec/containers/0/image", "value": %q}]`, programImage(l.program, version))
	_, err := l.client.AppsV1().Deployments(electorSpace).Patch(t.Context(), l.name, types.JSONPatchType, patch, metav1.PatchOptions{})
	must(t, err)
	return l.recovered(t, version, 0)
}

// recovered waits until only Pods of that version are left and run, after that many restarts in all, and until one of them has renewed
// the Lease since the call. It returns that one.
func (l *lane) recovered(t *testing.T, version string, restarts int32) (leader corev1.Pod) {
	t.Helper()
	called := time.Now()
	until := func(what string, cond wait.ConditionWithContextFunc) {
		t.Helper()
		// All lanes poll at once, so not as often as framework.WaitFor does.
		if err := wait.PollUntilContextTimeout(t.Context(), time.Second, 2*patience, false, cond); err != nil {
			t.Fatalf("waiting for %s: %v", what, err)
		}
	}
	var pods []corev1.Pod
	until(fmt.Sprintf("Pods of version %s with %d restarts", version, restarts), func(ctx context.Context) (bool, error) {
		list, err := l.client.CoreV1().Pods(electorSpace).List(ctx, metav1.ListOptions{LabelSelector: "app.kubernetes.io/name=" + l.name})
		if err != nil {
			return false, err
		}
		pods = list.Items
		var restarted int32
		for _, p := range pods {
			if p.Spec.Containers[0].Image != programImage(l.program, version) || !runs(p) {
				return false, nil
			}
			restarted += p.Status.ContainerStatuses[0].RestartCount
		}
		return len(pods) == l.replicas && restarted == restarts, nil
	})
	until("one of the Pods to lead", func(ctx context.Context) (bool, error) {
		lease, err := l.client.CoordinationV1().Leases(l.leaseSpace).Get(ctx, l.name, metav1.GetOptions{})
		if err != nil {
			return false, client.IgnoreNotFound(err)
		}
		i := slices.IndexFunc(pods, func(p corev1.Pod) bool { return strings.HasPrefix(protocol.HolderOf(lease), p.Name) })
		if i < 0 {
			return false, nil
		}
		leader = pods[i]
		return lease.Spec.RenewTime.After(called), nil
	})
	return leader
}

func runs(p corev1.Pod) bool {
	return p.DeletionTimestamp == nil && len(p.Status.ContainerStatuses) == 1 && p.Status.ContainerStatuses[0].State.Running != nil
}

// readJournal completes the trials, and fails if two processes ever worked at once.
func (l *lane) readJournal(t *testing.T) {
	terms := l.terms(t, l.name)
	for i := 1; i < len(terms); i++ {
		term := terms[i]
		// These electors exit when they lose their lease, so a process has one term.
		if slices.ContainsFunc(terms[:i], func(earlier worked) bool { return earlier.who == term.who }) {
			t.Errorf("%s: %s and %s worked at once, at %s", l.name, term.who, terms[i-1].who, term.from)
			return
		}
		during := slices.IndexFunc(l.trials, func(tr trial) bool { return tr.began < term.from && term.from <= tr.ended })
		if during < 0 {
			t.Errorf("%s: %s took over from %s outside any trial", l.name, term.who, terms[i-1].who)
			continue
		}
		_, stamp, _ := strings.Cut(term.who, " ")
		started, err := strconv.ParseInt(stamp, 10, 64)
		must(t, err)
		tr := &l.trials[during]
		tr.changes++
		tr.leaderless += term.from - terms[i-1].to
		tr.sinceStart = term.from - time.Duration(started)
	}
}

// outcome is what the trials of one event have cost one system.
type outcome struct {
	leaderless, sinceStart []time.Duration
	changes                int
}

func median(all []time.Duration) time.Duration {
	return figures.Quantile(slices.Sorted(slices.Values(all)), 0.5)
}

func (o outcome) String() string {
	return fmt.Sprintf("leaderless for %.1f s (median of %d), at most %.1f s; leads %.1f s after its start; %d changes of leader",
		median(o.leaderless).Seconds(), len(o.leaderless), slices.Max(o.leaderless).Seconds(), median(o.sinceStart).Seconds(), o.changes)
}

// compare reports an event with and without adoption, and holds adoption to its targets.
func (d *deployment) compare(t *testing.T, e elector, ev event, lanes []*lane) {
	var ours, plain outcome
	for _, l := range lanes {
		o := &plain
		if l.adopted {
			o = &ours
		}
		for _, tr := range l.trials {
			if tr.event != ev {
				continue
			}
			t.Logf("%s, %s: %d changes, leaderless for %s", l.name, ev, tr.changes, tr.leaderless.Round(time.Millisecond))
			if tr.changes == 0 || l.adopted && tr.changes > 1 {
				t.Errorf("%s, %s: %d changes of leader", l.name, ev, tr.changes)
			}
			o.leaderless, o.sinceStart, o.changes = append(o.leaderless, tr.leaderless), append(o.sinceStart, tr.sinceStart), o.changes+tr.changes
		}
	}
	what := fmt.Sprintf("%s, %s", e.name, ev)
	if len(ours.leaderless) != trialsOfEach || len(plain.leaderless) != trialsOfEach {
		t.Errorf("%s: %d trials with adoption and %d without, want %d each", what, len(ours.leaderless), len(plain.leaderless), trialsOfEach)
	}
	if len(ours.leaderless) == 0 || len(plain.leaderless) == 0 {
		return
	}
	d.measure(what+", adopted", ours)
	d.measure(what+", plain", plain)
	switch {
	case e.replicas > 1:
		if median(ours.leaderless) > failoverTarget {
			t.Errorf("%s: %s; the target is %s without a leader", what, ours, failoverTarget)
		}
	case ev == sigkill:
		if median(ours.sinceStart) > startTarget {
			t.Errorf("%s: %s; the target is to lead %s after the start", what, ours, startTarget)
		}
	default:
		// The new Pod starts while its predecessor still leads, and nothing can make it poll sooner.
		if slices.Max(ours.leaderless) > e.longestPoll() {
			t.Errorf("%s: %s; the target is one poll, %s", what, ours, e.longestPoll())
		}
	}
}
