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
	"encoding/json"
	"slices"
	"strings"
	"testing"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/internal/inspect/explain"
)

// The commands agree about what can be adopted and how, and take a workload as kubectl's users name it.
func TestAdoptAsTyped(t *testing.T) {
	t.Parallel()
	f := newField(t, clusterForPolicies(t))
	f.deployed("web")
	f.heldLease("web-lock", "web-r1-a"+aUUID)
	f.heldLease("a-provider", "ip-172-16-0-9"+aUUID)
	for _, of := range []form{{workload: "db", kind: "StatefulSet"}, {workload: "agent", kind: "DaemonSet"}} {
		f.heldLease(of.workload+"-1", f.pod(of, quietNode).Name)
	}
	f.heldLease("db-2", f.pod(form{workload: "db"}, quietNode).Name)
	f.heldLease("by-operator", f.pod(form{workload: "postgres", kind: byOperator}, quietNode).Name)
	f.heldLease("by-node", quietNode)
	f.inNamespace(metav1.NamespaceSystem).heldLease("certs", f.pod(form{workload: "certs"}, quietNode).Name+aUUID)
	f.createAll(&coordinationv1.Lease{Namespace: f.ns, Name: "vacant"})
	in := func(code int, text, line string) {
		t.Helper()
		f.prints(code, text, append(strings.Fields(line), "-n", f.ns)...)
	}

	_, output := f.node.Leasectl(f.ctx, "list", "-A", "--include-plain", "-o=json")
	var listed []struct {
		Namespace, Name string
		Plain           explain.Plain
	}
	f.must(json.NewDecoder(strings.NewReader(output)).Decode(&listed))
	var suggested []string
	for _, l := range listed {
		lease := l.Namespace + "/" + l.Name
		if l.Plain.Adopt == "" {
			f.prints(3, strings.TrimPrefix(l.Plain.WhyNotAdopt, "adopt refuses it: "), "adopt", lease, "--dry-run")
			f.prints(0, l.Plain.WhyNotAdopt, "explain", lease, "-o=wide")
			continue
		}
		suggested = append(suggested, l.Name)
		f.prints(0, "strategy lease-coordinator.dev/Rollout.", append(strings.Fields(l.Plain.Adopt)[1:], "--dry-run")...)
		f.prints(0, "To adopt: "+l.Plain.Adopt, "explain", lease)
	}
	slices.Sort(suggested)
	if got := strings.Join(suggested, " "); len(listed) != 9 || got != "agent-1 certs db-1 db-2 web-lock" {
		t.Errorf("list suggests %s:\n%s", got, output)
	}
	in(0, "To coordinate a plain election: leasectl adopt "+f.ns+"/agent-1", "list")
	in(0, "strategy lease-coordinator.dev/Rollout.", "adopt lease/web-lock --dry-run")

	for _, web := range []string{"deployment/web", "deploy/web", "Deployment.apps/web", "deployments.v1.apps/web", "deploy web", "rs/web-r1"} {
		in(0, "strategy: Rollout", "adopt --dry-run -o yaml "+web)
	}
	in(0, "Adopting "+f.ns+"/agent-1", "adopt daemonset/agent --dry-run")
	in(0, "Adopting kube-system/certs with selector app=certs in namespace "+f.ns, "adopt deploy/certs --dry-run")
	in(1, `"none" not found`, "adopt deploy/none --dry-run")
	in(2, "is not TYPE/NAME", "adopt deploy/ --dry-run")
	f.pod(form{workload: "idle"}, quietNode)
	in(1, "no Lease names a Pod of deploy/idle", "adopt deploy/idle --dry-run")
	in(0, f.ns+"/db-2 is adopted", "adopt sts/db --yes")
	in(2, "includes several Leases; name one of "+f.ns+"/db-1, "+f.ns+"/db-2", "explain sts/db")
	in(0, "deletes LeasePolicy db-2", "unadopt statefulset/db --yes")
	in(0, "is adopted, with selector app=web", "adopt deploy/web --yes")
	for _, command := range []string{"list", "explain", "history", "handoff --dry-run"} {
		in(0, "web-r1-", command+" deploy/web")
		in(0, "web-r1-", command+" lease web-lock")
	}

	in(0, f.ns+"/web-lock", "plan deploy/web node-web-r1-a-")

	// NAMESPACE/NAME keeps its meaning.
	f.createAll(&corev1.Namespace{Name: "deploy"})
	f.inNamespace("deploy").heldLease("web", "somebody")
	f.prints(0, "somebody", "list", "deploy/web")
	in(0, "web-lock", "list deploy/web")
}

// inNamespace returns the same arena in another namespace.
func (a *arena) inNamespace(namespace string) *arena {
	other := *a
	other.ns = namespace
	return &other
}
