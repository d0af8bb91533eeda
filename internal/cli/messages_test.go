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

package cli

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// toldOfEdited returns, in one line, what a command says about the dump adopted.yaml after those replacements.
func toldOfEdited(t *testing.T, command string, replacements ...string) string {
	t.Helper()
	dump, err := os.ReadFile("testdata/plugin/adopted.yaml")
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "dump.yaml")
	if err := os.WriteFile(file, []byte(strings.NewReplacer(replacements...).Replace(string(dump))), 0o600); err != nil {
		t.Fatal(err)
	}
	return strings.Join(strings.Fields(string(told(t, append(strings.Fields(command), "-f", file)))), " ")
}

func TestWhatCommandsSayOfAnAdoptedLease(t *testing.T) {
	const refused = "shop/web has no leader, and none is coming on another node"
	const sidecar = `image: "web:1.1.0"}, {name: logs, image: "logs:1.0.0"}`
	onlyOnN1 := []string{"nodeName: n2", "nodeName: n1", "nodeName: n3", "nodeName: n1"}
	for name, test := range map[string]struct {
		command      string
		replacements []string
		says, omits  string
	}{
		"only the drained node could fill a vacancy": {"drain n1 --now 2026-03-02T10:00:20Z", onlyOnN1, refused, "Keep leadership off"},
		"no Pod has wanted the Lease":                {"drain n1 --now 2026-03-02T10:00:31Z", nil, refused, "Keep leadership off"},
		"an election is in progress":                 {"drain n1 --now 2026-03-02T10:00:30Z", nil, "-> web-2", refused},
		"no exit can be proved": {
			"drain n1", []string{"leaseDurationSeconds: 15", "leaseDurationSeconds: 60", `image: "web:1.1.0"}`, sidecar}, ", and up to 1m21s;", "if the leader exits",
		},
		"a drain in a misspelt namespace":    {"drain n1 -n shopp", []string{"items:", "items:\n- {apiVersion: v1, kind: Node, metadata: {name: n1}}"}, `namespace "shopp" has no coordinated lease, so nothing was changed`, "warning: namespace"},
		"an undrain in a misspelt namespace": {"undrain n1 -n shopp", []string{"items:", "items:\n- {apiVersion: v1, kind: Node, metadata: {name: n1}}"}, `namespace "shopp" has no coordinated lease`, "exit code"},
		"a drain in the right namespace":     {"drain n1 -n shop", nil, "web-1 -> web-2", "has no coordinated lease"},
		"a pause":                            {"pause shop/web", nil, "by plain leader election", "no successor"},
		"a drain of negative length":         {"drain n1 --for=-1h", nil, "means for ever", "exit code"},
		"a bar of negative length":           {"bar web-2 --for=-1h", nil, "means for ever", "exit code"},
		"a priority of negative length":      {"priority web-2 5 --for=-1h", nil, "means for ever", "exit code"},
	} {
		if said := toldOfEdited(t, test.command, test.replacements...); !strings.Contains(said, test.says) || strings.Contains(said, test.omits) {
			t.Errorf("%s: want %q, and not %q: %s", name, test.says, test.omits, said)
		}
	}
}

func TestFieldManagersOfADumpAreRead(t *testing.T) {
	const managedBy = `    name: web
    managedFields: [{manager: unknown, operation: Update, time: %s, fieldsType: FieldsV1, fieldsV1: {"f:spec": {"f:renewTime": {}, "f:acquireTime": {}}}}]
`
	for stamp, isOtherClient := range map[string]bool{`"2026-03-02T10:00:00Z"`: true, "mangled": false} {
		said := toldOfEdited(t, "adopt shop/web --selector=app=web --dry-run", "    name: web\n", fmt.Sprintf(managedBy, stamp))
		if strings.Contains(said, "not known to retry") != isOtherClient || strings.Contains(said, "exit code") {
			t.Errorf("with the time %s, the field manager should count: %t: %s", stamp, isOtherClient, said)
		}
	}
}

func TestAdoptKeepsAContainerThatTheLeaseDoesNotShowYet(t *testing.T) {
	const withPolicy = `items:
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeasePolicy
  metadata: {namespace: shop, name: web}
  spec: {leases: [web], pods: {selector: {matchLabels: {app: web}}, container: logs}}
  status: {conditions: [{type: Ready, status: %q}]}`
	for _, ready := range []string{"True", "False"} {
		said := toldOfEdited(t, "adopt shop/web --selector=app=web --strategy=Rollout --dry-run -o=yaml",
			"items:", fmt.Sprintf(withPolicy, ready), `image: "web:1.1.0"}`, `image: "web:1.1.0"}, {name: logs, image: "logs:1.0.0"}`)
		if !strings.Contains(said, "container: logs") || !strings.Contains(said, "kind: LeasePolicy") {
			t.Errorf("a policy with Ready=%s should keep its container: %s", ready, said)
		}
	}
}

func TestAdoptOfAnUnknownLeaseLeadsOn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		got := newSlowServer(t, 0).run(t, "adopt -n shop orders --dry-run")
		if said := strings.Join(strings.Fields(got.stderr), " "); got.code != 1 || !strings.Contains(said, "deployment/orders") || !strings.Contains(said, "list -A") {
			t.Errorf("exit code %d: %s", got.code, said)
		}
	})
}

func TestDrainRefusesAVacancyThatOnlyItsNodeCanFill(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSlowServer(t, 0)
		s.addAdopted("shop", false)
		s.addPod("shop", "operator", "a")
		if got := s.run(t, "drain a --yes"); got.code != 3 || got.took > 0 || !strings.Contains(got.stderr, "has no leader") {
			t.Errorf("exit code %d after %s, want 3 at once:\n%s%s", got.code, got.took, got.stdout, got.stderr)
		}
	})
}

func TestNothingIsRequestedWithoutACoordinator(t *testing.T) {
	for _, command := range []string{"handoff -n shop balancer --yes", "drain b --yes", "drain b --dry-run"} {
		synctest.Test(t, func(t *testing.T) {
			s := newSlowServer(t, 0)
			s.objects["leases"] = nil
			s.addOperator("balancer")
			s.add("nodes", &corev1.Node{Name: "b"})
			s.forbids = func(r *http.Request) bool { return r.Method == http.MethodPatch }
			if got := s.run(t, command); got.code != 3 || !strings.Contains(got.stderr, "no coordinator is active") {
				t.Errorf("%s: exit code %d:\n%s%s", command, got.code, got.stdout, got.stderr)
			}
		})
	}
}

func TestAdoptionAndItsSources(t *testing.T) {
	const policy = `items:
- apiVersion: lease-coordinator.dev/v1alpha1
  kind: LeasePolicy
  metadata: {namespace: shop, name: web, annotations: {meta.helm.sh/release-name: policies}}
  spec: {leases: [web], pods: {selector: {matchLabels: {app: web}}}}`
	if said := toldOfEdited(t, "unadopt shop/web", "items:", policy); !strings.Contains(said, "Helm release policies") || !strings.Contains(said, "pause -n shop web`") {
		t.Errorf("unadopt does not say what Helm undoes, and what lasts: %s", said)
	}
	if said := toldOfEdited(t, "adopt shop/plndr-cp-lock --selector=app=web", "    name: web\n", "    name: plndr-cp-lock\n"); !strings.Contains(said, "kube-vip needs") || !strings.Contains(said, "exit code 3") {
		t.Errorf("adopt does not refuse kube-vip: %s", said)
	}
	synctest.Test(t, func(t *testing.T) {
		s := newSlowServer(t, 0)
		s.add("leasepolicies", &v1alpha1.LeasePolicy{Namespace: "shop", Name: "orders", Spec: v1alpha1.LeasePolicySpec{
			Leases: []string{"orders"}, Pods: &v1alpha1.LeasePolicyPods{Selector: metav1.LabelSelector{MatchLabels: map[string]string{"app": "orders"}}},
		}})
		if got := s.run(t, "adopt --all -n shop --dry-run -o yaml"); got.code != 0 || !strings.Contains(got.stdout, "app: orders") {
			t.Errorf("exit code %d, and the existing policy is not printed:\n%s%s", got.code, got.stdout, got.stderr)
		}
	})
}
