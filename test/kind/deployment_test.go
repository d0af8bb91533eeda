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
	"bytes"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"text/tabwriter"
	"time"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"sigs.k8s.io/kustomize/api/types"

	"github.com/lease-coordinator/coordinator/test/e2e/compatibility"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/kind/cluster"
)

// What config/default and examples/operator/config install.
const (
	coordinatorName   = "lease-coordinator"
	coordinatorSpace  = "lease-coordinator-system"
	operatorName      = "example-operator"
	operatorSpace     = "example-operator"
	operatorLease     = operatorSpace + "/" + operatorName
	schedulerLease    = "kube-system/kube-scheduler"
	controllersLease  = "kube-system/kube-controller-manager"
	oldOperator       = "1.0.0"
	newOperator       = "1.1.0"
	deploymentCluster = "deployment"
)

const (
	// installLimit is how long the first coordinated lease may take, with the images on the node.
	installLimit = 30 * time.Second
	// patience bounds waits whose length is not what a test is about.
	patience = 90 * time.Second
)

// deployment is the coordinator on a cluster of one node, as people install it, and what was measured there.
type deployment struct {
	*cluster.Cluster
	client  kubernetes.Interface
	leaders *leaders
	// image is the coordinator's.
	image cluster.Image

	mu       sync.Mutex
	measures [][2]string
}

// The subtests are one story: each finds the cluster as the one before has left it.
func TestDeployment(t *testing.T) {
	began := time.Now()
	d := startDeployment(t)
	defer d.report(t)
	d.measure("cluster and images", time.Since(began))
	if !t.Run("coordinates within 30 s of its installation", d.install) {
		return
	}
	t.Run("while it runs", func(t *testing.T) {
		for name, test := range map[string]func(*testing.T){
			"coordinates the components of the control plane":       d.coordinatesComponents,
			"serves metrics to whom they are allowed":               d.servesMetrics,
			"is reached only from where its network policy says":    d.isolated,
			"runs under restricted Pod security":                    d.restricted,
			"answers probes":                                        d.answersProbes,
			"has its own priority level":                            d.prioritised,
			"refuses candidates of those who may not write a Lease": d.refusesStrangers,
		} {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				test(t)
			})
		}
	})
	t.Run("refuses an eviction that would leave no coordinator", d.refusesEviction)
	t.Run("changes no leader when it is restarted", d.restart)
	t.Run("changes the leader of an operator once in its rolling update", d.rollOperator)
	t.Run("stays within its limits", d.staysWithinLimits)
	t.Run("leaves the leaders in office when it is removed", d.remove)
	t.Run("coordinates single namespaces", d.coordinatesNamespaces)
	t.Run("leaves nothing", d.leavesNothing)
	d.measure("everything", time.Since(began))
}

func startDeployment(t *testing.T) *deployment {
	t.Helper()
	d := &deployment{}
	folder := t.TempDir()
	var operators [2]cluster.Image
	group, ctx := errgroup.WithContext(t.Context())
	group.Go(func() (err error) {
		d.Cluster, err = cluster.Up(ctx, cluster.Options{Name: deploymentCluster, Nodes: 1, Patches: "config/samples/kubeadm"})
		return err
	})
	group.Go(func() (err error) {
		d.image, err = cluster.CoordinatorImage(ctx, folder, "v0.0.0-kind")
		return err
	})
	for i, version := range []string{oldOperator, newOperator} {
		group.Go(func() (err error) {
			operators[i], err = cluster.OperatorImage(ctx, folder, version)
			return err
		})
	}
	err := group.Wait()
	if d.Cluster != nil {
		t.Cleanup(func() { d.end(t) })
	}
	must(t, err)
	must(t, d.Load(t.Context(), d.image.Archive, operators[0].Archive, operators[1].Archive))
	d.client = d.Clientset()
	if _, err := d.client.CoreV1().Namespaces().Get(t.Context(), coordinatorSpace, metav1.GetOptions{}); !apierrors.IsNotFound(err) {
		t.Fatalf("cluster %s is still as a run that failed has left it (%v); remove it: make kind-down NAME=%[1]s", d.Name, err)
	}
	d.leaders = followLeaders(t, d.client)
	return d
}

// end removes the cluster, after saving what explains a failure.
func (d *deployment) end(t *testing.T) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(t.Context()), patience)
	defer cancel()
	if t.Failed() {
		folder, err := framework.ArtifactsDir(t.Name())
		if err == nil {
			err = d.Save(ctx, folder)
		}
		t.Logf("logs, events and objects: %s (%v)", folder, err)
	}
	if os.Getenv("KEEP") != "" {
		t.Logf("cluster %s is kept: export KUBECONFIG=%s", d.Name, d.Kubeconfig)
		return
	}
	if err := d.Down(ctx); err != nil {
		t.Error(err)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// measure adds a line to the report.
func (d *deployment) measure(what string, value any) {
	if duration, ok := value.(time.Duration); ok {
		value = duration.Round(time.Millisecond)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.measures = append(d.measures, [2]string{what, fmt.Sprint(value)})
}

func (d *deployment) report(t *testing.T) {
	var table strings.Builder
	w := tabwriter.NewWriter(&table, 0, 0, 2, ' ', 0)
	for _, m := range d.measures {
		fmt.Fprintf(w, "%s\t%s\n", m[0], m[1])
	}
	_ = w.Flush()
	t.Logf("measured on Kubernetes %s:\n%s", d.Version, &table)
}

// kubectl runs it as people do, and fails the test if it fails.
func (d *deployment) kubectl(t *testing.T, args ...string) string {
	t.Helper()
	out, err := d.Kubectl(t.Context(), nil, args...)
	must(t, err)
	return out
}

// rolledOut waits until a Deployment is up to date and ready.
func (d *deployment) rolledOut(t *testing.T, namespace, name string) {
	t.Helper()
	d.kubectl(t, "-n", namespace, "rollout", "status", "deployment/"+name, "--timeout="+patience.String())
}

func render(t *testing.T, k types.Kustomization) []byte {
	t.Helper()
	manifests, err := cluster.Render(k)
	must(t, err)
	return manifests
}

// coordinator is config/default with all of its components that need no other software, in the place of the in-tree
// coordinator: the kustomization of docs/reference/installation.md.
func (d *deployment) coordinator(t *testing.T) []byte {
	t.Helper()
	return render(t, types.Kustomization{
		Resources:  []string{"config/default"},
		Components: []string{"config/network-policy", "config/flow-control"},
		Images:     []types.Image{d.instead(coordinatorName)},
		Patches: []types.Patch{{
			Target: &types.Selector{Kind: "Deployment", Name: coordinatorName},
			Patch:  "- op: add\n  path: /spec/template/spec/containers/0/args/-\n  value: --in-tree=replace\n",
		}},
	})
}

// instead has kustomize put the coordinator's image in the place of that one.
func (d *deployment) instead(of string) types.Image {
	name, tag, _ := strings.Cut(d.image.Name, ":")
	return types.Image{Name: of, NewName: name, NewTag: tag}
}

func together(manifests ...[]byte) []byte { return bytes.Join(manifests, []byte("\n---\n")) }

// install applies the coordinator and an operator whose lease it is to coordinate, at once.
func (d *deployment) install(t *testing.T) {
	// Whatever works here works with the policy.
	must(t, d.Apply(t.Context(), render(t, types.Kustomization{Resources: []string{"config/policy"}})))
	must(t, d.Apply(t.Context(), d.clients(t)))
	manifests := together(d.coordinator(t), render(t, types.Kustomization{Resources: []string{"examples/operator/config"}}))
	began := time.Now()
	must(t, d.Apply(t.Context(), manifests))
	took := d.leaders.wait(t, operatorLease, 0, patience).since.Sub(began)
	d.measure("install to first coordinated lease", took)
	if took > installLimit {
		t.Errorf("the first lease was led after %s", took)
	}
	d.appointed(t, operatorLease)
	d.rolledOut(t, coordinatorSpace, coordinatorName)
	d.rolledOut(t, operatorSpace, operatorName)
	d.measure("install to all Pods ready", time.Since(began))
}

// appointed waits for our coordinator to say that it has named the lease's present holder.
func (d *deployment) appointed(t *testing.T, lease string) {
	t.Helper()
	namespace, name, _ := strings.Cut(lease, "/")
	terms := d.leaders.of(lease)
	holder := terms[len(terms)-1].holder
	d.wait(t, "the event that "+holder+" was appointed to "+lease, func(ctx context.Context) (bool, error) {
		events, err := d.client.EventsV1().Events(namespace).List(ctx, metav1.ListOptions{})
		if err != nil {
			return false, err
		}
		for _, e := range events.Items {
			if e.Reason == "LeaderAppointed" && e.Regarding.Name == name && strings.Contains(e.Note, holder) {
				return true, nil
			}
		}
		return false, nil
	})
}

func (d *deployment) wait(t *testing.T, what string, cond func(context.Context) (bool, error)) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	must(t, framework.WaitFor(ctx, what, cond))
}

// pods returns the Pods of a Deployment that are not on their way out.
func (d *deployment) pods(t *testing.T, namespace, name string) []corev1.Pod {
	t.Helper()
	selector := metav1.ListOptions{LabelSelector: "app.kubernetes.io/name=" + name}
	list, err := d.client.CoreV1().Pods(namespace).List(t.Context(), selector)
	must(t, err)
	return slices.DeleteFunc(list.Items, func(p corev1.Pod) bool { return p.DeletionTimestamp != nil })
}

func (d *deployment) refusesEviction(t *testing.T) {
	evict := func(pod corev1.Pod) error {
		return d.client.PolicyV1().Evictions(pod.Namespace).Evict(t.Context(), &policyv1.Eviction{
			Namespace: pod.Namespace, Name: pod.Name,
		})
	}
	pods := d.pods(t, coordinatorSpace, coordinatorName)
	if len(pods) != 2 {
		t.Fatalf("%d Pods", len(pods))
	}
	if err := evict(pods[0]); err != nil {
		t.Fatalf("one of two coordinators may not be evicted: %v", err)
	}
	if err := evict(pods[1]); !apierrors.IsTooManyRequests(err) {
		t.Errorf("evicting the other one as well: %v", err)
	}
}

// restart restarts the coordinators as people do.
func (d *deployment) restart(t *testing.T) {
	began := time.Now()
	d.leaders.keep(t, []string{operatorLease, schedulerLease, controllersLease}, func() {
		d.kubectl(t, "-n", coordinatorSpace, "rollout", "restart", "deployment/"+coordinatorName)
		d.rolledOut(t, coordinatorSpace, coordinatorName)
		d.active(t)
	})
	d.measure("restart of the coordinators, until one is active", time.Since(began))
}

// rollOperator has the operator's Deployment replaced Pod by Pod, and asks its Pods when they worked.
func (d *deployment) rollOperator(t *testing.T) {
	old := d.follow(t, d.pods(t, operatorSpace, operatorName))
	before := len(d.leaders.of(operatorLease))
	d.kubectl(t, "-n", operatorSpace, "set", "image", "deployment/"+operatorName, "operator="+operatorName+":"+newOperator)
	d.rolledOut(t, operatorSpace, operatorName)
	replicas := d.pods(t, operatorSpace, operatorName)
	// The old ones are gone for good when nothing more can be said.
	words := append(old(), d.said(t, replicas)...)

	terms := d.leaders.of(operatorLease)[before-1:]
	if len(terms) != 2 || !slices.ContainsFunc(replicas, func(p corev1.Pod) bool { return p.Name == terms[1].holder }) {
		t.Fatalf("leaders %v, want one change, to one of the new Pods", terms)
	}
	var stopped, started []time.Time
	for _, w := range words {
		switch {
		case w.pod == terms[0].holder && w.stopped:
			stopped = append(stopped, w.at)
		case w.pod == terms[1].holder && !w.stopped:
			started = append(started, w.at)
		}
	}
	if len(stopped) != 1 || len(started) != 1 {
		t.Fatalf("the Pods say %v, want one end and one beginning", words)
	}
	leaderless := started[0].Sub(stopped[0])
	d.measure("operator's rolling update: leaderless", leaderless)
	if leaderless < 0 {
		t.Errorf("two leaders worked at once for %s", -leaderless)
	}
	if told := d.leaders.told[operatorLease]; told == "" {
		t.Error("the leader was never told to make room")
	} else {
		tells(t, d.Cluster, d.Version, compatibility.Replace, compatibility.Library, told)
	}
}

// remove does what docs/tasks/deploy.md says of uninstalling.
func (d *deployment) remove(t *testing.T) {
	d.leaders.keep(t, []string{schedulerLease, controllersLease}, func() {
		manifests := together(d.coordinator(t),
			render(t, types.Kustomization{Resources: []string{"examples/operator/config"}}),
			render(t, types.Kustomization{Resources: []string{"config/policy/leases"}}), d.clients(t))
		// Whether it is all gone is asked in the end.
		d.delete(t, manifests)
		d.wait(t, "the coordinators to end", func(context.Context) (bool, error) {
			list, err := d.client.CoreV1().Pods(coordinatorSpace).List(t.Context(), metav1.ListOptions{})
			return err == nil && len(list.Items) == 0, err
		})
	})
}

func (d *deployment) delete(t *testing.T, manifests []byte) {
	t.Helper()
	_, err := d.Kubectl(t.Context(), bytes.NewReader(manifests), "delete", "--ignore-not-found", "--wait=false", "-f", "-")
	must(t, err)
}

// coordinatesNamespaces installs config/samples/namespaces, with an operator in one of the two.
func (d *deployment) coordinatesNamespaces(t *testing.T) {
	const space = "team"
	manifests := together([]byte(`
apiVersion: v1
kind: Namespace
metadata: {name: team, labels: {pod-security.kubernetes.io/enforce: restricted}}
---
apiVersion: v1
kind: Namespace
metadata: {name: team-jobs, labels: {pod-security.kubernetes.io/enforce: restricted}}
`),
		render(t, types.Kustomization{
			Resources: []string{"config/samples/namespaces"},
			Images:    []types.Image{d.instead("registry.example.com/" + coordinatorName)},
		}),
		render(t, types.Kustomization{
			Namespace: space,
			Resources: []string{"examples/operator/config"},
			Patches: []types.Patch{{
				Target: &types.Selector{Kind: "Namespace"},
				Patch:  "$patch: delete\napiVersion: v1\nkind: Namespace\nmetadata: {name: any}\n",
			}},
		}))
	began := time.Now()
	must(t, d.Apply(t.Context(), manifests))
	const lease = space + "/" + operatorName
	d.leaders.wait(t, lease, 0, patience)
	d.measure("namespaced install to first coordinated lease", time.Since(began))
	d.appointed(t, lease)
	d.rolledOut(t, space, coordinatorName)
	d.delete(t, manifests)
}

// leavesNothing cleans up as docs/tasks/deploy.md says, and then reads every object of the cluster.
func (d *deployment) leavesNothing(t *testing.T) {
	// Their Leases would vanish under the page's loop.
	d.wait(t, "the deleted namespaces to be gone", func(ctx context.Context) (bool, error) {
		list, err := d.client.CoreV1().Namespaces().List(ctx, metav1.ListOptions{})
		return err == nil && !slices.ContainsFunc(list.Items, func(n corev1.Namespace) bool { return n.DeletionTimestamp != nil }), err
	})
	// The manifests are deleted already, and no lease is adopted.
	script, err := openManual(t, "docs/tasks/deploy.md").script(t, "## Uninstalling").Without("helm")
	must(t, err)
	script, err = script.Without("kubectl lease-coordinator")
	must(t, err)
	_, run := terminal(t, d.Cluster)
	run("set -o pipefail\n" + script.Text)
	// The page keeps it on purpose.
	run("kubectl annotate leases --all -A lease-coordinator.dev/fencing-token-")

	var left []string
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	if err := framework.WaitFor(ctx, "everything to be gone", func(ctx context.Context) (bool, error) {
		found, err := framework.Mentions(ctx, d.Config(), coordinatorName, operatorName)
		if err == nil {
			left = found
		}
		return err == nil && len(found) == 0, err
	}); err != nil {
		t.Errorf("%v; left are:\n%s", err, strings.Join(left, "\n"))
	}
}
