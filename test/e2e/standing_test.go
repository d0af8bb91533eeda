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
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/support/prerequisite"
)

const (
	standingPage = "docs/tasks/adopt-everything.md"
	// adoptedWithin is what the page promises.
	adoptedWithin = 2 * time.Minute
)

// standingSite is a cluster with the chart, in which Kubernetes' own controllers and scheduler run the adopter and the controllers. The
// coordinator is a process with the chart's roles, since the kubelets cannot mount its configuration.
type standingSite struct {
	*arena
	helm        *helm
	user        *reader
	kubelets    *framework.Kubelets
	coordinator *framework.Coordinator
}

func newStandingSite(t *testing.T) *standingSite {
	if why := framework.NoPodSandboxes(t.Context()); why != nil {
		prerequisite.Missing(t, fmt.Errorf("only root can give each Pod a network of its own: %w", why))
	}
	s := &standingSite{arena: newArenaOn(t, framework.New(t, framework.Options{NoLeaseCandidateAPI: true, NoAudit: true}))}
	s.helm, s.user = newHelm(t, s.cluster), newReader(t, s.node, standingPage)
	s.user.folder = s.helm.root
	s.user.env = append(s.user.env, "HELM_CACHE_HOME="+s.helm.folder, "HELM_CONFIG_HOME="+s.helm.folder)
	s.user.types("# Adopt every controller", "helm ", s.helm.program+" ", "--create-namespace --wait", "--create-namespace", "kubectl lease-coordinator status", "# ")
	s.user.runs("kubectl -n lease-coordinator-system scale deployment lease-coordinator --replicas=0")

	var err error
	s.coordinator, err = s.node.StartCoordinator(s.ctx, framework.CoordinatorOptions{Args: []string{"--watch-pods"}})
	s.must(err)
	_, err = s.node.StartScheduler(s.ctx, framework.ComponentOptions{Plain: true, Args: []string{"--leader-elect=false"}})
	s.must(err)
	_, err = s.node.StartControllerManager(s.ctx, framework.ComponentOptions{Plain: true, Args: []string{
		"--leader-elect=false", "--use-service-account-credentials", "--controllers=deployment,replicaset,garbagecollector,namespace,serviceaccount,resourcequota",
	}})
	s.must(err)
	images := framework.Images{Entrypoints: map[string]string{}}
	for name, build := range map[string]func(context.Context) (string, error){"lease-coordinator": framework.BuildCoordinator, "manager": framework.BuildManager} {
		images.Entrypoints[name], err = build(s.ctx)
		s.must(err)
	}
	s.kubelets, err = s.node.StartKubelets(s.ctx, images)
	s.must(err)
	t.Cleanup(func() { s.must(s.kubelets.Stop()) })
	s.must(s.kubelets.AddNode(s.ctx, "worker", map[string]string{corev1.LabelOSStable: "linux"}))
	s.kubectl("create role elect --verb=get,create,update --resource=leases")
	s.kubectl("create rolebinding elect --role=elect --serviceaccount=" + s.ns + ":default")
	return s
}

func (s *standingSite) kubectl(line string) string {
	s.Helper()
	return s.user.runs("kubectl -n " + s.ns + " " + line)
}

// install creates a controller whose Deployment and Lease have that name.
func (s *standingSite) install(name, app string, replicas int32) {
	s.Helper()
	selected := map[string]string{"app": app}
	s.createAll(&appsv1.Deployment{Namespace: s.ns, Name: name, Spec: appsv1.DeploymentSpec{
		Replicas: &replicas, Selector: &metav1.LabelSelector{MatchLabels: selected},
		Template: corev1.PodTemplateSpec{Labels: selected, Spec: corev1.PodSpec{Containers: []corev1.Container{{
			Name: "manager", Image: "manager:1.0.0", Args: []string{"--namespace=" + s.ns, "--lease=" + name, "--work-log=" + os.DevNull},
		}}}},
	}})
}

// state is "none", "unadopted", or the selected app and the reason of the condition Ready.
func (s *standingSite) state(name string) string {
	var p v1alpha1.LeasePolicy
	err := s.ownKinds().Get(s.ctx, client.ObjectKey{Namespace: s.ns, Name: name}, &p)
	s.must(client.IgnoreNotFound(err))
	switch ready := meta.FindStatusCondition(p.Status.Conditions, v1alpha1.LeasePolicyReady); {
	case err != nil:
		return "none"
	case p.Spec.Pods == nil:
		return "unadopted"
	case ready == nil || ready.ObservedGeneration != p.Generation:
		return "written"
	default:
		return p.Spec.Pods.Selector.MatchLabels["app"] + " " + ready.Reason
	}
}

func (s *standingSite) awaits(want map[string]string) {
	s.Helper()
	ctx, cancel := context.WithTimeout(s.ctx, adoptedWithin)
	defer cancel()
	got := map[string]string{}
	if err := wait.PollUntilContextCancel(ctx, time.Second, true, func(context.Context) (bool, error) {
		for name := range want {
			got[name] = s.state(name)
		}
		return maps.Equal(got, want), nil
	}); err != nil {
		s.Fatalf("the policies are %q, want %q", got, want)
	}
}

// crashLeader kills the leader of the arena's lease, and returns the time until the next term.
func (s *standingSite) crashLeader() time.Duration {
	s.Helper()
	holder := protocol.HolderOf(s.get())
	name, _, _ := strings.Cut(holder, "_")
	pod, err := s.cluster.Clientset().CoreV1().Pods(s.ns).Get(s.ctx, name, metav1.GetOptions{})
	s.must(err)
	crashed := time.Now()
	s.must(s.kubelets.Crash(pod, "manager"))
	s.eventually("another leader", func() bool { return !slices.Contains([]string{"", holder}, protocol.HolderOf(s.get())) })
	return s.get().Spec.AcquireTime.Sub(crashed)
}

func TestStandingAdoption(t *testing.T) {
	t.Parallel()
	s := newStandingSite(t)
	s.lease = s.ns + "/orders"
	const coordinated = " " + v1alpha1.PolicyCoordinated

	s.install("orders", "orders", 2)
	s.install("idle", "idle", 1)
	s.install("doomed", "doomed", 1)
	s.awaits(map[string]string{"orders": "orders" + coordinated, "idle": "idle" + coordinated, "doomed": "doomed" + coordinated})
	s.user.sees("standing adoption is on, last looked less than 2 min ago; 0 Leases skipped", singleSpaced(s.user.runs("kubectl lease-coordinator status --wait=1m")))
	// With plain election the Lease would have to expire, at least 13 s after the crash.
	if gap := s.crashLeader(); gap > 10*time.Second {
		t.Errorf("no leader for %s after a crash", gap)
	}

	s.kubectl("scale deployment idle --replicas=0")
	s.kubectl("delete deployment doomed orders")
	s.install("orders", "orders-v2", 2)
	s.awaits(map[string]string{"orders": "orders-v2" + coordinated, "idle": "idle " + v1alpha1.PolicyNoMatchingPods, "doomed": "none"})

	s.user.types("## Leave a controller out", "-n shop", "-n "+s.ns)
	s.kubectl("delete deployment orders --cascade=foreground")
	s.kubectl("delete lease orders")
	s.install("orders", "orders-v3", 2)
	s.kubectl("wait --for=create lease/orders")
	// Whichever look finds this one has seen the other.
	s.install("later", "later", 1)
	s.awaits(map[string]string{"orders": "unadopted", "later": "later" + coordinated})
	s.user.types("To end that", "-n shop", "-n "+s.ns)
	s.awaits(map[string]string{"orders": "orders-v3" + coordinated})

	s.uninstalls()
}

func (s *standingSite) uninstalls() {
	leader := protocol.HolderOf(s.get())
	if code, said := s.node.Leasectl(s.ctx, "uninstall", "--dry-run"); code != 3 || !strings.Contains(said, "is active") || !strings.Contains(said, "delete LeasePolicy "+s.ns+"/later") {
		s.Errorf("uninstall beside a coordinator exits with %d:\n%s", code, said)
	}
	s.must(s.coordinator.Stop(s.ctx))
	s.user.on(deployPage).types(uninstalling, "helm ", s.helm.program+" ")
	s.user.sees("Nothing is left to remove.", s.user.runs("kubectl lease-coordinator uninstall"))
	if now := protocol.HolderOf(s.get()); now != leader {
		s.Errorf("%q leads instead of %q", now, leader)
	}
	s.kubectl("delete events --all")
	left, err := framework.Mentions(s.ctx, s.node.Config(), "lease-coordinator")
	s.must(err)
	// The framework has created that role, for its own candidates.
	if want := []string{"clusterroles /e2e-candidate"}; !slices.Equal(left, want) {
		s.Errorf("left are %q, want %q", left, want)
	}
}
