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
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/kind/guide"
)

// No kubelet runs here, so the coordinator is a process with the chart's roles, and the test delivers its ConfigMap.
func TestStrategyPage(t *testing.T) {
	t.Parallel()
	a := newArenaOn(t, framework.New(t, framework.Options{NoLeaseCandidateAPI: true, NoAudit: true}))
	h, user := newHelm(t, a.cluster), newReader(t, a.node, "docs/tasks/choose-a-strategy.md")
	user.env = append(user.env, "HELM_CACHE_HOME="+h.folder, "HELM_CONFIG_HOME="+h.folder)
	chart, config := filepath.Join(h.root, committedChart), user.has("config.yaml", "")
	deliver := func() {
		user.runs(`kubectl -n lease-coordinator-system get configmap lease-coordinator -o jsonpath='{.data.config\.yaml}' >next; mv next config.yaml`)
	}
	start := func(args ...string) *framework.Coordinator {
		c, err := a.node.StartCoordinator(a.ctx, framework.CoordinatorOptions{Args: append(args, "--config="+config)})
		a.must(err)
		return waitActive(t, a.ctx, c)
	}
	const check = "## See that it took effect"
	inEffect := func(strategy string) {
		a.eventually(strategy+" to be in effect", func() bool { return strings.Contains(user.types(check), strategy) })
	}
	user.runs(h.program + " install lease-coordinator " + chart + " --namespace lease-coordinator-system --create-namespace")
	deliver()
	coordinator := start()
	user.has("billing.sh", `echo "$LEASE_IDENTITY leads"; exec sleep 600`)
	user.env = append(user.env, "POD_NAME=far", "ZONE=eu-central-1b")
	user.starts("far.log", "put the zone on")
	user.awaits("far.log", "far leads")
	user.env = append(user.env, "POD_NAME=near", "ZONE=eu-central-1a")
	user.starts("near.log", "put the zone on")

	policy, err := user.page.Block("add the field there", "yaml")
	a.must(err)
	t.Run("an adoption stays", func(t *testing.T) { strategyKeepsAdoption(user.with(t), policy) })
	unadopted := regexp.MustCompile(`.*# only for an adopted lease\n`).ReplaceAllString(policy, "")
	user.runs("kubectl apply -f " + user.has("policy.yaml", unadopted))
	inEffect("Sticky")
	user.types("## By Helm values", "helm ", h.program+" ", "charts/lease-coordinator", chart)
	deliver()
	user.awaits("near.log", "near leads")
	inEffect("NearDatabase")

	flag, err := user.page.Block("## By flag", "")
	a.must(err)
	flag = strings.TrimSpace(flag)
	user.types("put the flag in the list `extraArgs`", "helm ", h.program+" ", "charts/lease-coordinator", chart)
	user.sees(flag, user.runs(`kubectl -n lease-coordinator-system get deployment lease-coordinator -o jsonpath='{.spec.template.spec.containers[0].args[-1:]}'`))
	a.must(coordinator.Stop(a.ctx))
	start(flag)
	inEffect("NewestBinaryVersion")
	user.follows(check)
	user.types("## For all leases", "helm ", h.program+" ", "charts/lease-coordinator", chart)
	deliver()
	user.starts("other.log", "put the zone on", "--election=billing", "--election=other")
	a.eventually("a lease without a setting to get the strategy for all", func() bool {
		return strings.Contains(user.runs("kubectl lease-coordinator explain other || true"), "OldestMinorVersion (set for all leases)")
	})
	inEffect("NewestBinaryVersion")
	if left := user.left(); len(left) > 0 {
		t.Errorf("nothing tests %q", left)
	}
	t.Run("the zone of a Pod", func(t *testing.T) {
		framework.NeedsRelease(t, 35, "the zone's label on Pods")
		if zone := zoneOfPod(a.with(t), user.page); zone != "eu-central-1a" {
			t.Errorf("the variable says %q", zone)
		}
	})
}

// strategyKeepsAdoption takes each way of "By policy" on a policy that adopts, and was applied from a file.
func strategyKeepsAdoption(user *reader, printed string) {
	user.Helper()
	const (
		adopting = `{apiVersion: lease-coordinator.dev/v1alpha1, kind: LeasePolicy, metadata: {name: billing},
  spec: {leases: [billing], pods: {selector: {matchLabels: {app: billing}}}}}`
		want = "Sticky for billing"
	)
	for _, way := range []string{user.copies("## By policy"), "kubectl apply -f " + user.has("printed.yaml", printed)} {
		user.runs("kubectl apply -f " + user.has("adopting.yaml", adopting))
		user.runs(way)
		user.sees(want, user.runs("kubectl get leasepolicy billing -o jsonpath='{.spec.strategy} for {.spec.pods.selector.matchLabels.app}'"))
		user.runs("kubectl delete leasepolicy billing")
	}
}

// zoneOfPod returns what the variable on the page says in a Pod of a node in that zone.
func zoneOfPod(a *arena, page guide.Page) string {
	a.Helper()
	text, err := page.Block("a Pod has the zone of its node as a label", "yaml")
	a.must(err)
	container := corev1.Container{Name: "work", Image: "work"}
	a.must(yaml.UnmarshalStrict([]byte(text), &container))
	a.createAll(&corev1.Node{Name: "near", Labels: map[string]string{corev1.LabelTopologyZone: "eu-central-1a"}})
	pod := &corev1.Pod{Namespace: a.ns, Name: "near", Spec: corev1.PodSpec{Containers: []corev1.Container{container}}}
	a.createAll(pod)
	// What kube-scheduler does.
	pods := a.cluster.Clientset().CoreV1().Pods(a.ns)
	a.must(pods.Bind(a.ctx, &corev1.Binding{ObjectMeta: pod.ObjectMeta, Target: corev1.ObjectReference{Kind: "Node", Name: "near"}}, metav1.CreateOptions{}))
	pod, err = pods.Get(a.ctx, pod.Name, metav1.GetOptions{})
	a.must(err)
	// What kubelet does.
	field := container.Env[0].ValueFrom.FieldRef.FieldPath
	return pod.Labels[strings.TrimSuffix(strings.TrimPrefix(field, "metadata.labels['"), "']")]
}
