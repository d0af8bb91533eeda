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
	"fmt"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/kind/guide"
)

// cloudManager has a lease duration that no wait of these tests outlasts, so a new leader after a crash shows fast failover.
var cloudManager = form{
	workload: "aws-cloud-controller-manager", lease: "cloud-controller-manager", identity: "NODE_UUID", system: true, timings: [3]float64{600, 10, 2},
}

const cloudImage = "registry.example.com/provider-aws/cloud-controller-manager"

// startCloudManager runs the DaemonSet that AWS ships, with an image for each node. The Pod on the first node leads.
func (f *field) startCloudManager(nodes []string, images ...string) *contest {
	c := &contest{form: cloudManager}
	var owners []metav1.OwnerReference
	for i, node := range nodes {
		pod := framework.NewPod(metav1.NamespaceSystem, fmt.Sprintf("%s-x7k%dp", c.workload, i), "")
		pod.Labels = map[string]string{"k8s-app": c.workload}
		pod.Spec.NodeName = node
		pod.Spec.HostNetwork = true
		pod.Spec.Containers = []corev1.Container{{Name: c.workload, Image: images[i], Args: []string{"--v=2", "--cloud-provider=aws"}}}
		if owners == nil {
			owners = append(owners, f.own("DaemonSet", c.workload, pod))
		}
		pod.OwnerReferences = owners
		f.must(f.cluster.ReportStarted(f.ctx, pod))
		f.pods[[2]string{c.workload, node}] = pod
		f.join(c, node)
		c.first = c.awaitElector(0)
	}
	return c
}

// adoptionFindings returns the outcomes of doctor's check of adoptions.
func (f *field) adoptionFindings() (outcomes []string) {
	for _, found := range newExaminee(f.arena, framework.AdminUser).examine("-n", metav1.NamespaceSystem).of("adoptions") {
		if found.Severity != checks.OK {
			outcomes = append(outcomes, string(found.Severity)+" "+found.Outcome)
		}
	}
	return outcomes
}

// TestAdoptCloudControllerManager follows that section of docs/reference/adoption.md.
func TestAdoptCloudControllerManager(t *testing.T) {
	t.Parallel()
	f := newField(t, clusterForPolicies(t))
	c := f.startCloudManager([]string{"node-1", "node-2", "node-4"}, cloudImage+":v1.34.1", cloudImage+":v1.35.0", cloudImage+":v1.34.1")

	f.prints(0, "daemonset/aws-cloud-controller-manager OldestMinorVersion", "adopt", "--all", "-n", "kube-system", "--dry-run")
	f.prints(0, "strategy lease-coordinator.dev/OldestMinorVersion", "adopt", c.arena.lease, "--selector=k8s-app="+c.workload, "--dry-run")

	r := newReader(t, f.node, "docs/reference/adoption.md")
	command, shown, err := r.page.SessionAfter("## cloud-controller-manager")
	f.must(err)
	if missing := guide.Missing(shown, r.runs(command.Text)); len(missing) > 0 {
		t.Errorf("the page shows lines that were not printed: %q", missing)
	}
	f.eventually("doctor to be content", func() bool { return len(f.adoptionFindings()) == 0 })
	c.untouched()

	// The standby of the older minor release follows a crashed leader.
	f.eventually("the lease to be reserved", func() bool { return c.get().Annotations[v1alpha1.SuccessorsAnnotation] != "" })
	f.must(c.electors[0].Kill(f.ctx))
	f.must(f.cluster.ReportExited(f.ctx, f.pod(cloudManager, "node-1")))
	c.awaitElector(2)
	if terms := c.electors[1].Said(framework.StartedLeading); len(terms) > 0 {
		t.Errorf("the newer release has led: %v", terms)
	}

	r.types("Otherwise leave it off")
	r.sees("true", r.runs("kubectl -n kube-system get leasepolicy cloud-controller-manager -o jsonpath={.spec.followAnnouncedStops}"))
}

func TestAdoptAllLeavesALoneCloudControllerManagerDrainable(t *testing.T) {
	t.Parallel()
	f := newField(t, clusterForPolicies(t))
	c := f.startCloudManager([]string{"node-1"}, cloudImage+":v1.34.1")
	drain := []string{"drain", "node-1", "-n", "kube-system", "--dry-run"}

	f.prints(0, "it has no standby on another node", "adopt", "--all", "-n", "kube-system", "--yes")
	f.prints(3, "cannot move "+c.arena.lease, drain...)

	f.prints(0, "is adopted", "adopt", "-n", "kube-system", "daemonset/"+c.workload, "--yes")
	f.prints(3, "or 'unadopt' the lease", drain...)
	f.prints(0, "", "unadopt", c.arena.lease, "--yes")
	f.prints(3, "cannot move "+c.arena.lease, drain...)

	// The only node of a control plane cannot be drained anyway.
	adoptAll := []string{"adopt", "--all", "-n", "kube-system", "--dry-run"}
	f.must(f.cluster.ReportStarted(f.ctx, framework.NewStaticPod(metav1.NamespaceSystem, "kube-scheduler", "node-1", "v1.34.1")))
	f.prints(0, "daemonset/"+c.workload+" OldestMinorVersion", adoptAll...)
	f.must(f.cluster.ReportStarted(f.ctx, framework.NewStaticPod(metav1.NamespaceSystem, "kube-scheduler", "node-2", "v1.34.1")))
	f.prints(0, "it has no standby on another node", adoptAll...)

	// A standby counts only once it runs.
	leader := f.pod(cloudManager, "node-1")
	standby := &corev1.Pod{
		Namespace: leader.Namespace, Name: c.workload + "-x7k1p", Labels: leader.Labels, OwnerReferences: leader.OwnerReferences,
		Spec: *leader.Spec.DeepCopy(),
	}
	standby.Spec.NodeName = "node-2"
	f.createAll(standby)
	f.prints(0, "If a standby is starting, repeat this command", adoptAll...)
	f.must(f.cluster.ReportStarted(f.ctx, standby))
	f.prints(0, "daemonset/"+c.workload+" OldestMinorVersion", adoptAll...)

	// Nor does it count while its kubelet is silent.
	f.must(f.cluster.Client().Status().Update(f.ctx, &corev1.Node{Name: "node-2", Status: corev1.NodeStatus{
		Conditions: []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionUnknown}},
	}}))
	f.prints(0, "it has no standby on another node", adoptAll...)
}

// A version rule without versions is adopted all the same, and both remedies end the warning.
func TestAdoptWithoutVersions(t *testing.T) {
	t.Parallel()
	f := newField(t, clusterForPolicies(t))
	const digest = "@sha256:0a1b"
	c := f.startCloudManager([]string{"node-1", "node-2", "node-4"}, cloudImage+":v1.34.1.7", cloudImage+digest, cloudImage+digest)
	retagged, labelled := f.pod(cloudManager, "node-2"), f.pod(cloudManager, "node-4")

	named := "no version can be read from image cloud-controller-manager" + digest + " of Pods " + retagged.Name + ", " + labelled.Name + "."
	f.prints(0, named, "adopt", c.arena.lease, "--dry-run")
	f.prints(0, named+" A Pod without a version ranks last, whatever it runs. Give the image a tag", "adopt", "--all", "-n", "kube-system", "--yes")
	f.eventually("doctor to warn", func() bool { return slices.Equal(f.adoptionFindings(), []string{"warning adopted-versions-needed"}) })

	f.patch(labelled, `{"metadata": {"labels": {"app.kubernetes.io/version": "1.34.1"}}}`)
	retagged.Spec.Containers[0].Image = cloudImage + ":v1.34.1" + digest
	f.must(f.cluster.Client().Update(f.ctx, retagged))
	f.eventually("doctor to be content", func() bool { return len(f.adoptionFindings()) == 0 })
	f.observe(2 * time.Second)
	c.untouched()
}
