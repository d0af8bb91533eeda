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
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

const (
	deployPage   = "docs/tasks/deploy.md"
	uninstalling = "## Uninstalling"
)

// TestDeployPage installs from a clone, upgrades, rolls back and uninstalls as the page says. There is no container engine: echo stands for
// docker, Helm does not wait for Pods, and the coordinator is a process with the chart's roles.
func TestDeployPage(t *testing.T) {
	t.Parallel()
	a := newArenaOn(t, framework.New(t, framework.Options{NoLeaseCandidateAPI: true, NoAudit: true}))
	h, user := newHelm(t, a.cluster), newReader(t, a.node, deployPage)
	user.folder = h.root
	user.env = append(user.env, "HELM_CACHE_HOME="+h.folder, "HELM_CONFIG_HOME="+h.folder, "CONTAINER_TOOL=echo docker")
	withoutPods := []string{"helm ", h.program + " ", " --wait", ""}
	const (
		image    = "registry.example.com/lease-coordinator:dev"
		template = "kubectl -n lease-coordinator-system get deployment lease-coordinator -o jsonpath={.spec.template.spec}"
	)

	user.sees("\ndocker push "+image, user.types("# Install", withoutPods...))
	installed := user.runs(template)
	user.sees(`"image":"`+image+`"`, installed)
	user.sees("--watch-pods", installed)

	const (
		installPolicies = "install the admission policies"
		policies        = "kubectl get validatingadmissionpolicies,validatingadmissionpolicybindings -o name"
	)
	before := user.runs(policies)
	user.sees("validatingadmissionpolicybinding.admissionregistration.k8s.io/lease-coordinator-helm-candidates", before)
	user.types(installPolicies, withoutPods...)
	after := user.runs(policies)
	for _, kind := range []string{"validatingadmissionpolicy", "validatingadmissionpolicybinding"} {
		for _, name := range []string{"lease-coordinator-helm-pods", "lease-coordinator-helm-leases"} {
			object := kind + ".admissionregistration.k8s.io/" + name + "\n"
			if strings.Contains(before, object) || !strings.Contains(after, object) {
				t.Errorf("the command has not added %s", object)
			}
		}
	}
	user.types(installPolicies, append(withoutPods, "enabled=true", "enabled=false")...)
	if got, want := user.runs(policies+"; "+template), before+installed; got != want {
		t.Errorf("the undo has left %s, want %s", got, want)
	}

	user.types("## Upgrading the coordinator", append(withoutPods, "tag=next", "tag=next,config.dryRun=true")...)
	user.sees("dryRun: true", user.runs("kubectl -n lease-coordinator-system get configmap lease-coordinator -o jsonpath={.data}"))
	user.types("### Rolling back", withoutPods...)
	if got := user.runs(template); got != installed {
		t.Errorf("the rollback has left %s, want %s", got, installed)
	}

	coordinator, err := a.node.StartCoordinator(a.ctx, framework.CoordinatorOptions{Args: []string{"--watch-pods"}})
	a.must(err)
	waitActive(t, a.ctx, coordinator)
	a.deployed("web")
	a.renew(a.heldLease("adopted", "web-r1-a"+aUUID))
	a.createAll(a.policy("p", "leases: [adopted], pods: {selector: {matchLabels: {app: web}}}"))
	a.waitPolicy("p", v1alpha1.PolicyCoordinated, "")
	a.must(coordinator.Stop(a.ctx))

	const foreign = "example.com/lease-owner"
	annotations := map[string]any{foreign: "shop", v1alpha1.DrainAnnotationPrefix + "n1": `{"node":"n1"}`}
	for _, name := range v1alpha1.LeaseAnnotations() {
		annotations[name] = "1"
	}
	a.heldLease("l", "leader")
	a.annotateLease(annotations)

	// It empties a namespace that is deleted.
	_, err = a.node.StartControllerManager(a.ctx, framework.ComponentOptions{Plain: true, Args: []string{"--use-service-account-credentials"}})
	a.must(err)
	user.waits = patience
	// The coordinator leaves a label on a Lease, and operators leave marks on Pods.
	user.runs("kubectl -n " + a.ns + " label lease l " + v1alpha1.SteeredLabel + "=true")
	user.runs("kubectl -n " + a.ns + " annotate pods --all " + v1alpha1.PriorityAnnotation + "=10 " + v1alpha1.IneligibleAnnotation + "=drill")
	block, err := user.page.After(uninstalling)
	a.must(err)
	block, err = block.With("helm ", h.program+" ")
	a.must(err)
	user.folder = t.TempDir()
	user.runs("sh -eu " + user.has("uninstall.sh", block.Text))

	kept := slices.Sorted(maps.Keys(a.get().Annotations))
	if want := []string{foreign, v1alpha1.FencingTokenAnnotation, v1alpha1.OnceAnnotation}; !slices.Equal(kept, want) {
		t.Errorf("the Lease keeps %q, want %q", kept, want)
	}
	a.annotateLease(map[string]any{v1alpha1.FencingTokenAnnotation: nil, v1alpha1.OnceAnnotation: nil})
	a.eventually("nothing of ours to be left", func() bool {
		left, err := framework.Mentions(a.ctx, a.node.Config(), "lease-coordinator")
		t.Logf("left: %q, %v", left, err)
		// The framework has created that role, for its own candidates.
		return err == nil && slices.Equal(left, []string{"clusterroles /e2e-candidate"})
	})
}

// cleansUpAfterProcesses runs the block for uninstalling where the coordinators were processes, with no release and no namespace.
func (a *arena) cleansUpAfterProcesses() {
	a.Helper()
	user := newReader(a, a.node, deployPage)
	script, err := user.page.After(uninstalling)
	a.must(err)
	for _, command := range []string{"helm", "kubectl delete namespace"} {
		script, err = script.Without(command)
		a.must(err)
	}
	user.runs(script.Text)
}
