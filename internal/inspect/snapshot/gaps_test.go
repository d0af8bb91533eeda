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

package snapshot_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

func TestGaps(t *testing.T) {
	lease := func(metadata string) string {
		return `{apiVersion: coordination.k8s.io/v1, kind: Lease, metadata: {namespace: ns, name: l, ` + metadata + `}, spec: {holderIdentity: web-1}}`
	}
	adopted := func(strategy string) string {
		return lease(`labels: {lease-coordinator.dev/steered: "true"}, annotations: {lease-coordinator.dev/selector: app=web, lease-coordinator.dev/strategy: ` + strategy + `}`)
	}
	const (
		policy   = `{apiVersion: lease-coordinator.dev/v1alpha1, kind: LeasePolicy, metadata: {namespace: ns, name: p}, spec: {leases: [l], pods: {selector: {matchLabels: {app: web}}}}}`
		pod      = `{apiVersion: v1, kind: Pod, metadata: {namespace: ns, name: web-1, labels: {app: web}}, spec: {nodeName: n1}, status: {containerStatuses: [{state: {running: {startedAt: "2026-01-01T00:00:00Z"}}}]}}`
		node     = `{apiVersion: v1, kind: Node, metadata: {name: n1}}`
		cordoned = `{apiVersion: v1, kind: Node, metadata: {name: n1}, spec: {unschedulable: true}}`
		binding  = `{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicyBinding, metadata: {name: ` + protocol.SteeringPolicy + `}}`
	)
	sticky := adopted("lease-coordinator.dev/Sticky")
	for name, test := range map[string]struct {
		objects []string
		want    string
	}{
		"nothing is missing":          {[]string{sticky, policy, pod, cordoned, binding}, ""},
		"a plain election":            {[]string{lease("")}, ""},
		"unrelated kinds":             {[]string{lease(""), `{apiVersion: v1, kind: Secret}`, `{apiVersion: longhorn.io/v1, kind: Node}`}, ""},
		"the policy names a strategy": {[]string{sticky, pod, node}, "last used strategy lease-coordinator.dev/Sticky, but the dump has no LeasePolicy"},
		"the policy adopts":           {[]string{adopted("OldestEmulationVersion"), pod, node}, "it is adopted, but the dump has no LeasePolicy"},
		"Pods":                        {[]string{sticky, policy, node}, "none of its Pods"},
		"Nodes":                       {[]string{sticky, policy, pod}, "no Nodes"},
		"the binding":                 {[]string{sticky, policy, pod, cordoned}, "no ValidatingAdmissionPolicyBinding"},
		"candidates":                  {[]string{lease(`annotations: {lease-coordinator.dev/strategy: OldestEmulationVersion}`)}, "none of its LeaseCandidates"},
		"Leases":                      {[]string{policy, pod}, "no Leases"},
		"an unknown version":          {[]string{lease(""), strings.Replace(policy, "v1alpha1", "v9", 1)}, "LeasePolicy ns/p is of lease-coordinator.dev/v9"},
		"an unknown kind":             {[]string{lease(""), strings.Replace(policy, "LeasePolicy", "LeaseRule", 1)}, "kind LeaseRule"},
	} {
		t.Run(name, func(t *testing.T) {
			// Each kind is in a file of its own, as tools that gather diagnostics leave them.
			folder, c := t.TempDir(), snapshot.NewCluster()
			for i, object := range test.objects {
				if err := os.WriteFile(filepath.Join(folder, fmt.Sprint(i, ".yaml")), []byte(object), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			if err := c.AddFile(folder); err != nil {
				t.Fatal(err)
			}
			s := settings(t)
			s.DrainCordoned = true
			got := slices.Concat(c.Unusable(), c.At(t0, s).Gaps([]types.NamespacedName{{Namespace: "ns", Name: "l"}}, s))
			if test.want == "" && len(got) > 0 || test.want != "" && (len(got) != 1 || !strings.Contains(got[0], test.want)) {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}

func TestDocsPrintTheDumpCommand(t *testing.T) {
	if text, err := os.ReadFile("../../../docs/reference/kubectl.md"); err != nil || !strings.Contains(string(text), snapshot.DumpCommand) {
		t.Errorf("the manual does not have %q: %v", snapshot.DumpCommand, err)
	}
}

func TestAFolderWithoutObjectsIsNoEmptyCluster(t *testing.T) {
	folder := t.TempDir()
	if err := os.WriteFile(filepath.Join(folder, "leases"), []byte("NAME HOLDER AGE\nweb web-1 1d\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := snapshot.NewCluster().AddFile(folder); err == nil || !strings.Contains(err.Error(), snapshot.DumpCommand) {
		t.Errorf("got %v, want an error that says what to collect", err)
	}
}
