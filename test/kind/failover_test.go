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
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/kustomize/api/types"

	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/kind/cluster"
)

func installWithPods(t *testing.T, c *cluster.Cluster, image cluster.Image) {
	d := &deployment{Cluster: c, image: image}
	must(t, c.Apply(t.Context(), render(t, types.Kustomization{
		Resources: []string{"config/default"}, Components: []string{"config/pods"}, Images: []types.Image{d.instead(coordinatorName)},
	})))
	d.rolledOut(t, coordinatorSpace, coordinatorName)
}

const workersAccess = `{"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "RoleBinding", "metadata": {"name": "workers", "namespace": "default"},
	"roleRef": {"kind": "ClusterRole", "name": "cluster-admin"}, "subjects": [{"kind": "ServiceAccount", "name": "default"}]}`

const workers = `
apiVersion: apps/v1
kind: Deployment
metadata: {name: %[1]s, namespace: default}
spec:
  replicas: 2
  selector: {matchLabels: {app.kubernetes.io/name: %[1]s}}
  template:
    metadata: {labels: {app.kubernetes.io/name: %[1]s, lease-coordinator.dev/candidate: "true"}}
    spec:
      tolerations: [{key: node-role.kubernetes.io/control-plane}]
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app.kubernetes.io/name: %[1]s}}}
      securityContext: {runAsUser: 0}
      containers:
      - name: main
        image: %[2]s
        args: ["--lease=%[1]s", "--work-log=/work/%[1]s", %[3]s]
        env:
        - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: POD_UID, valueFrom: {fieldRef: {fieldPath: metadata.uid}}}
        - {name: POD_NAMESPACE, value: default}
        resources: {limits: {memory: 96Mi}}
        volumeMounts: [{name: work, mountPath: /work}]
      volumes: [{name: work, hostPath: {path: /var/work, type: DirectoryOrCreate}}]
`

// Both kill process $0 of container $1. The second joins its cgroup, and takes more memory than is left there. The
// ballast keeps any one process from filling the cgroup, or the kernel would kill that instead of a small container.
var deaths = map[string]string{
	"SIGKILL": `kill -9 $0`,
	"OOM": `echo 1000 >/proc/$0/oom_score_adj
limit=$(find /sys/fs/cgroup -path "*$1*" \( -name memory.limit_in_bytes -o -name memory.max \) | head -1)
sh -ec 'echo $$ >$0/cgroup.procs; ballast=$(yes | head -c 4m); head -c 300m /dev/zero | tail >/dev/null' "$(dirname "$limit")" || true`,
}

// Real kubelets report deaths, of the library's leaders and beside them of plain electors. All is judged by the workers' own journals.
func TestFailover(t *testing.T) {
	const lanes, rounds = 5, 4
	c, err := cluster.Up(t.Context(), cluster.Options{Name: "failover", Nodes: 3})
	must(t, err)
	d := &deployment{Cluster: c, client: c.Clientset()}
	t.Cleanup(func() { d.end(t) })
	defer d.report(t)
	leases := d.startWorkers(t, lanes)
	for death, script := range deaths {
		gaps := map[string][]time.Duration{}
		for range rounds {
			for i, gap := range d.kill(t, leases, script, death == "OOM") {
				system, _, _ := strings.Cut(leases[i], "-")
				gaps[system] = append(gaps[system], gap)
			}
		}
		for system, all := range gaps {
			slices.Sort(all)
			d.measure(death+", "+system, fmt.Sprintf("leaderless for %s (median of %d), at most %s", all[len(all)/2], len(all), slices.Max(all)))
		}
		if ours, plain := gaps["library"][lanes*rounds/2], gaps["plain"][lanes*rounds/2]; ours > plain/4 {
			t.Errorf("%s: %s with proof of death, %s without", death, ours, plain)
		}
	}
	d.kubectl(t, append([]string{"delete", "deployment"}, leases[:lanes]...)...)
	t.Run("kubectl drain", func(t *testing.T) {
		leader, before := d.leader(t, leases[lanes]), len(d.terms(t, leases[lanes]))
		d.kubectl(t, "drain", leader.Spec.NodeName, "--ignore-daemonsets", "--timeout=2m")
		d.kubectl(t, "uncordon", leader.Spec.NodeName)
		d.leader(t, leases[lanes])
		if terms := d.terms(t, leases[lanes]); len(terms) != before+1 {
			t.Errorf("terms %v, want one more than %d", terms, before)
		}
	})
	for _, lease := range leases[lanes:] {
		t.Run("no proof", func(t *testing.T) { d.withoutProof(t, lease) })
	}
}

// startWorkers returns the names of the leases, the plain ones first.
func (d *deployment) startWorkers(t *testing.T, lanes int) (leases []string) {
	image, err := cluster.CoordinatorImage(t.Context(), t.TempDir(), "v0.0.0-kind")
	must(t, err)
	must(t, d.Load(t.Context(), image.Archive))
	installWithPods(t, d.Cluster, image)
	must(t, d.Apply(t.Context(), []byte(workersAccess)))
	for _, s := range [][3]string{{"plain", "candidate", `"--coordinated=false"`}, {"library", "worker", ""}} {
		image, err := cluster.ProgramImage(t.Context(), t.TempDir(), s[1])
		must(t, err)
		must(t, d.Load(t.Context(), image.Archive))
		for i := range lanes {
			leases = append(leases, fmt.Sprint(s[0], "-", i))
			must(t, d.Apply(t.Context(), fmt.Appendf(nil, workers, leases[len(leases)-1], image.Name, s[2])))
		}
	}
	return leases
}

// leader returns the holder's Pod, once both replicas have run for some seconds.
func (d *deployment) leader(t *testing.T, lease string) (leader corev1.Pod) {
	t.Helper()
	d.wait(t, "a leader and a standby of "+lease, func(ctx context.Context) (bool, error) {
		l, err := d.client.CoordinationV1().Leases("default").Get(ctx, lease, metav1.GetOptions{})
		list, listErr := d.client.CoreV1().Pods("default").List(ctx, metav1.ListOptions{LabelSelector: "app.kubernetes.io/name=" + lease})
		if cmp.Or(err, listErr) != nil {
			return false, nil
		}
		pods := slices.DeleteFunc(list.Items, func(p corev1.Pod) bool {
			s := p.Status.ContainerStatuses
			return p.DeletionTimestamp != nil || len(s) == 0 || s[0].State.Running == nil || time.Since(s[0].State.Running.StartedAt.Time) < 4*time.Second
		})
		i := slices.IndexFunc(pods, func(p corev1.Pod) bool { return strings.HasPrefix(protocol.HolderOf(l), p.Name) })
		if i >= 0 {
			leader = pods[i]
		}
		return i >= 0 && len(pods) == 2 && time.Since(l.Spec.RenewTime.Time) < 2*time.Second && l.Spec.RenewTime.Sub(l.Spec.AcquireTime.Time) > time.Second, nil
	})
	return leader
}

// worked is a series of one identity's stamps. All nodes share the machine's monotonic clock.
type worked struct {
	who      string
	from, to time.Duration
}

// terms reads a lease's journals. Two that work at once show as many short terms.
func (d *deployment) terms(t *testing.T, lease string) (terms []worked) {
	var stamps []worked
	for _, node := range d.Nodes {
		text, err := d.Exec(t.Context(), node, "sh", "-c", `cat /var/work/$0 2>/dev/null; true`, lease)
		must(t, err)
		for line := range strings.Lines(text) {
			number, who, _ := strings.Cut(strings.TrimSpace(line), " ")
			at, err := strconv.ParseInt(number, 10, 64)
			must(t, err)
			stamps = append(stamps, worked{who, time.Duration(at), time.Duration(at)})
		}
	}
	slices.SortFunc(stamps, func(a, b worked) int { return cmp.Compare(a.from, b.from) })
	for _, s := range stamps {
		if len(terms) == 0 || terms[len(terms)-1].who != s.who {
			terms = append(terms, s)
		}
		terms[len(terms)-1].to = s.to
	}
	return terms
}

// gapAfter returns the time between the two terms around a moment, and asserts that no other has followed.
func (d *deployment) gapAfter(t *testing.T, lease string, at time.Duration) time.Duration {
	t.Helper()
	terms := d.terms(t, lease)
	next := slices.IndexFunc(terms, func(w worked) bool { return w.from > at })
	if next < 1 || next != len(terms)-1 {
		t.Fatalf("%s: terms %v, want exactly one after %s", lease, terms, at)
	}
	return (terms[next].from - terms[next-1].to).Round(10 * time.Millisecond)
}

// kill ends the container of each leader, and returns for how long nobody worked.
func (d *deployment) kill(t *testing.T, leases []string, script string, oom bool) (gaps []time.Duration) {
	var victims []corev1.Pod
	for _, lease := range leases {
		victims = append(victims, d.leader(t, lease))
	}
	earlierKills := d.oomKills(t)
	began, names := framework.Monotonic(), []string{"delete", "pod", "--wait=false"}
	for _, pod := range victims {
		_, id, _ := strings.Cut(pod.Status.ContainerStatuses[0].ContainerID, "://")
		_, err := d.Exec(t.Context(), pod.Spec.NodeName, "sh", "-c", script, d.process(t, pod), id)
		must(t, err)
		must(t, framework.Pause(t.Context(), 2*time.Second))
	}
	for i, lease := range leases {
		// Pods are replaced, since the kubelet restarts their containers ever more slowly.
		if d.leader(t, lease).Name != victims[i].Name {
			names = append(names, victims[i].Name)
		}
		gaps = append(gaps, d.gapAfter(t, lease, began))
	}
	if kills := d.oomKills(t) - earlierKills; oom && kills < len(victims) {
		t.Errorf("the kernel has killed %d processes for lack of memory, want at least %d", kills, len(victims))
	}
	d.kubectl(t, names...)
	return gaps
}

// oomKills returns the count of the kernel, which all nodes share. A Pod's status does not always name that cause.
func (d *deployment) oomKills(t *testing.T) int {
	t.Helper()
	text, err := d.Exec(t.Context(), d.Nodes[0], "awk", `$1 == "oom_kill" {print $2}`, "/proc/vmstat")
	must(t, err)
	kills, err := strconv.Atoi(strings.TrimSpace(text))
	must(t, err)
	return kills
}

// withoutProof stops the leader's kubelet, deletes its Pod by force, and pauses its node.
func (d *deployment) withoutProof(t *testing.T, lease string) {
	leader, began := d.leader(t, lease), framework.Monotonic()
	node := leader.Spec.NodeName
	docker := func(then time.Duration, args ...string) {
		_, err := d.Docker(t.Context(), nil, args...)
		must(t, cmp.Or(err, framework.Pause(t.Context(), then)))
	}
	docker(3*time.Second, "exec", node, "systemctl", "stop", "kubelet")
	d.kubectl(t, "delete", "pod", leader.Name, "--force")
	must(t, framework.Pause(t.Context(), 3*time.Second))
	docker(25*time.Second, "pause", node)
	docker(0, "unpause", node)
	docker(0, "exec", node, "systemctl", "start", "kubelet")
	d.leader(t, lease)
	// The leader may work for 10 s after its last renewal, which is at most 2 s before the pause.
	terms := d.terms(t, lease)
	next := slices.IndexFunc(terms, func(w worked) bool { return w.from > began })
	if next < 1 || terms[next].from-terms[next-1].to < renewDeadline {
		t.Fatalf("%s: terms %v, want a successor of %s once its claim has expired", lease, terms, leader.Name)
	}
	d.measure("without proof, "+lease, terms[next].from-terms[next-1].to)
}
