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
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/test/benchmark/figures"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/kind/cluster"
)

const (
	outOfMemory  event = "OOM"
	deletion     event = "deletion"
	eviction     event = "eviction"
	nodeRestart  event = "restart of the node"
	chartUpgrade event = "upgrade of the chart"
)

// Each of 4 pairs of twins has 8 events in each of 3 rounds. With 2 restarts of the node and 2 upgrades of the chart, that makes 100.
const soakSeed, soakRounds, eventsPerRound = 1, 3, 8

var soakEvents = []event{sigkill, outOfMemory, deletion, eviction, rollout}

// twin is a Deployment of two replicas with client-go's default timings. Another one has the same events under the other system.
type twin struct {
	*lane
	sidecar bool
	events  *rand.Rand
	version string
}

// Ordinary events follow each other as soon as there is a leader again. Two never work at once, and adoption costs no leader exit.
func TestSoak(t *testing.T) {
	c, err := cluster.Up(t.Context(), cluster.Options{Name: "soak", Nodes: 1, Version: unattendedFrom})
	must(t, err)
	d := &deployment{Cluster: c, client: c.Clientset()}
	t.Cleanup(func() { d.end(t) })
	defer d.report(t)
	d.image, err = cluster.CoordinatorImage(t.Context(), t.TempDir(), "v0.0.0-kind")
	must(t, err)
	must(t, d.Load(t.Context(), d.image.Archive))
	d.upgradeChart(t, 0)
	d.loadElectors(t)
	twins := d.startTwins(t)

	var lags []time.Duration
	for round := range soakRounds {
		if round > 0 {
			d.restartUnder(t, twins)
		}
		lags = append(lags, d.timeReactions(t, func() {
			var running sync.WaitGroup
			for _, w := range twins {
				running.Go(func() { t.Run(w.name, w.playRound) })
			}
			if round > 0 {
				t.Run(string(chartUpgrade), func(t *testing.T) { d.upgradeChart(t, round) })
			}
			running.Wait()
		})...)
	}
	must(t, framework.Pause(t.Context(), 5*time.Second))
	for _, w := range twins {
		w.trials[len(w.trials)-1].ended = framework.Monotonic()
		w.readJournal(t)
	}
	for _, ev := range append(slices.Clone(soakEvents), nodeRestart) {
		d.compareTwins(t, twins, ev)
	}
	d.compareTwins(t, twins, append(slices.Clone(soakEvents), nodeRestart)...)
	d.judgeReactions(t, lags)
}

// slowestReaction allows for the missed renewal that a proof of death needs after a reboot, and is far from an expiry.
const slowestReaction = 5 * time.Second

func (d *deployment) judgeReactions(t *testing.T, lags []time.Duration) {
	if len(lags) == 0 {
		t.Fatal("no exit of a leader was reported")
	}
	slices.Sort(lags)
	prompt, _ := slices.BinarySearch(lags, time.Second)
	d.measure("from a reported exit to the end of the claim", fmt.Sprintf("%d of %d within 1 s; %s", prompt, len(lags), spread(lags)))
	if figures.Quantile(lags, 0.95) > slowestReaction {
		t.Errorf("claims stood for %s after the report, want at most %s in 95 of 100", spread(lags), slowestReaction)
	}
}

// upgradeChart installs the chart, or replaces the coordinator's Pods.
func (d *deployment) upgradeChart(t *testing.T, revision int) {
	root, err := framework.RepositoryRoot()
	must(t, err)
	helm, err := exec.CommandContext(t.Context(), filepath.Join(root, "hack/tool.sh"), "helm").Output()
	must(t, err)
	repository, tag, _ := strings.Cut(d.image.Name, ":")
	said, err := exec.CommandContext(t.Context(), strings.TrimSpace(string(helm)), "upgrade", "--install", "--wait", "--kubeconfig", d.Kubeconfig,
		"--namespace", coordinatorSpace, "--create-namespace", coordinatorName, filepath.Join(root, "charts", coordinatorName), "--set", "pods.enabled=true",
		"--set-string", fmt.Sprintf("image.repository=%s,image.tag=%s,podAnnotations.revision=%d", repository, tag, revision)).CombinedOutput()
	if err != nil {
		t.Fatalf("helm: %v\n%s", err, said)
	}
}

// The sidecar elects for a Lease of its own, so that it looks as much like the controller as it can.
const soakSidecar = `      - name: proxy
        image: %[2]s
        args: [--coordinated=false, --namespace=controllers, --lease=%[1]s-sidecar, --name=$(POD_NAME), --lease-duration=120s, --renew-deadline=100s, --retry-period=20s]
        env: [{name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]
`

func (d *deployment) startTwins(t *testing.T) (twins []*twin) {
	identities := []elector{
		{name: "unique", program: "manager", args: []string{"--release-on-cancel=false"}},
		{name: "pod", program: "candidate", args: []string{"--coordinated=false", "--name=$(POD_NAME)"}},
	}
	var manifests [][]byte
	for pair := range 2 * len(identities) {
		e := identities[pair%2]
		e.leaseSpace, e.replicas, e.leaseDuration, e.renewDeadline, e.retryPeriod = electorSpace, 2, 15*time.Second, 10*time.Second, 2*time.Second
		for _, system := range []string{"adopted", "plain"} {
			w := &twin{
				lane:    &lane{deployment: d, elector: e, name: fmt.Sprintf("%s-%s-%d", e.name, system, pair), adopted: system == "adopted"},
				sidecar: pair/2%2 == 1, events: rand.New(rand.NewPCG(soakSeed, uint64(pair))), version: oldOperator,
			}
			twins, manifests = append(twins, w), append(manifests, w.manifests())
		}
	}
	must(t, d.Apply(t.Context(), together(manifests...)))
	d.kubectl(t, "-n", electorSpace, "wait", "deployment", "--all", "--for=condition=Available", "--timeout=5m")
	d.kubectl(t, "wait", "leasepolicy", "--all-namespaces", "--all", "--for=jsonpath={.status.conditions[0].reason}=Coordinated", "--timeout="+patience.String())
	return twins
}

func (w *twin) manifests() []byte {
	const volumes = "      volumes:"
	changes := []string{"requests: {cpu: 10m}", "requests: {cpu: 10m}, limits: {memory: 96Mi}"}
	if w.sidecar {
		sidecar := fmt.Sprintf(soakSidecar, w.name, programImage("candidate", oldOperator))
		changes = append(changes, volumes, sidecar+volumes, "pods: {", "pods: {container: main, ")
	}
	return []byte(strings.NewReplacer(changes...).Replace(string(w.lane.manifests())))
}

// begin starts a trial, and so ends the one before.
func (w *twin) begin(ev event) {
	now := framework.Monotonic()
	if len(w.trials) > 0 {
		w.trials[len(w.trials)-1].ended = now
	}
	w.trials = append(w.trials, trial{event: ev, began: now})
}

func (w *twin) playRound(t *testing.T) {
	pods := w.client.CoreV1().Pods(electorSpace)
	for range eventsPerRound {
		ev := soakEvents[w.events.IntN(len(soakEvents))]
		must(t, framework.Pause(t.Context(), time.Duration(w.events.Int64N(int64(2*w.retryPeriod)))))
		leader := w.awaitLeader(t)
		_, container, _ := strings.Cut(leader.Status.ContainerStatuses[0].ContainerID, "://")
		process := w.process(t, leader)
		w.begin(ev)
		var err error
		switch ev {
		case sigkill, outOfMemory:
			_, err = w.Exec(t.Context(), leader.Spec.NodeName, "sh", "-c", deaths[string(ev)], process, container)
		case deletion:
			err = pods.Delete(t.Context(), leader.Name, metav1.DeleteOptions{})
		case eviction:
			err = pods.EvictV1(t.Context(), &policyv1.Eviction{Namespace: electorSpace, Name: leader.Name})
		default:
			w.version = map[string]string{oldOperator: newOperator, newOperator: oldOperator}[w.version]
			patch := fmt.Appendf(nil, `[{"op": "replace", "path": "/spec/template/spec/containers/0/image", "value": %q}]`, programImage(w.program, w.version))
			_, err = w.client.AppsV1().Deployments(electorSpace).Patch(t.Context(), w.name, types.JSONPatchType, patch, metav1.PatchOptions{})
		}
		must(t, err)
	}
	w.awaitLeader(t)
}

// awaitLeader returns the Pod of the present version that has renewed the Lease since the call, and since its container has started.
func (w *twin) awaitLeader(t *testing.T) (leader corev1.Pod) {
	t.Helper()
	// The kubelet needs that long to report what the last event has done.
	called := time.Now().Add(w.retryPeriod)
	// Errors are expected while the node restarts.
	must(t, wait.PollUntilContextTimeout(t.Context(), time.Second, 3*patience, false, func(ctx context.Context) (bool, error) {
		lease, leaseErr := w.client.CoordinationV1().Leases(electorSpace).Get(ctx, w.name, metav1.GetOptions{})
		if leaseErr != nil || protocol.HolderOf(lease) == "" {
			return false, nil //nolint:nilerr // See above.
		}
		name, _, _ := strings.Cut(protocol.HolderOf(lease), "_")
		pod, podErr := w.client.CoreV1().Pods(electorSpace).Get(ctx, name, metav1.GetOptions{})
		if podErr != nil || pod.DeletionTimestamp != nil || len(pod.Status.ContainerStatuses) == 0 {
			return false, nil //nolint:nilerr // See above.
		}
		leader = *pod
		current := pod.Spec.Containers[0].Image == programImage(w.program, w.version) && pod.Status.ContainerStatuses[0].State.Running != nil
		return current && lease.Spec.RenewTime.After(called) && w.hasTask(ctx, leader), nil
	}))
	return leader
}

// hasTask reports whether the container that the Pod's status names still runs.
func (w *twin) hasTask(ctx context.Context, pod corev1.Pod) bool {
	_, id, _ := strings.Cut(pod.Status.ContainerStatuses[0].ContainerID, "://")
	tasks, err := w.Exec(ctx, pod.Spec.NodeName, "ctr", "-n", "k8s.io", "tasks", "ls", "--quiet")
	return err == nil && strings.Contains(tasks, id)
}

func (d *deployment) restartUnder(t *testing.T, twins []*twin) {
	for _, w := range twins {
		w.begin(nodeRestart)
	}
	_, err := d.Docker(t.Context(), nil, "restart", d.Nodes[0])
	must(t, err)
	twins[0].awaitLeader(t)
}

// compareTwins reports what some kinds of events have cost each system.
func (d *deployment) compareTwins(t *testing.T, twins []*twin, events ...event) {
	what := "all events"
	if len(events) == 1 {
		what = string(events[0])
	}
	outcomes := map[bool]outcome{}
	for _, w := range twins {
		for _, tr := range w.trials {
			if o := outcomes[w.adopted]; slices.Contains(events, tr.event) {
				outcomes[w.adopted] = outcome{leaderless: append(o.leaderless, tr.leaderless), changes: o.changes + tr.changes}
				if len(events) == 1 {
					t.Logf("%s, %s: %d changes, leaderless for %s", w.name, tr.event, tr.changes, tr.leaderless.Round(time.Millisecond))
				}
			}
		}
	}
	ours, plain := outcomes[true], outcomes[false]
	d.measure(what+", adopted", ours.quantiles())
	d.measure(what+", plain", plain.quantiles())
	if len(events) > 1 && (ours.changes > plain.changes || median(ours.leaderless) > median(plain.leaderless)/2) {
		t.Errorf("adopted: %s; plain: %s", ours.quantiles(), plain.quantiles())
	}
}

func (o outcome) quantiles() string {
	if len(o.leaderless) == 0 {
		return "none"
	}
	return fmt.Sprintf("%d events, %d changes of leader; leaderless for %s", len(o.leaderless), o.changes, spread(o.leaderless))
}

func spread(all []time.Duration) string {
	sorted := slices.Sorted(slices.Values(all))
	return fmt.Sprintf("%.1f s (median), %.1f s (95th percentile), %.1f s (worst)",
		figures.Quantile(sorted, 0.5).Seconds(), figures.Quantile(sorted, 0.95).Seconds(), slices.Max(sorted).Seconds())
}
