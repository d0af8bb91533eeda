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
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/lease-coordinator/coordinator/internal/inspect/doctor"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// doctorLimit is for mirror Pods, which come up to a minute late, and for the LeaseCandidates of stopped processes to be noticed.
const doctorLimit = 2 * time.Minute

// doctorFinds checks that doctor soon finds these outcomes and no other problem, and that list suggests adopting no lease whose leader
// was appointed.
func (h *hosts) doctorFinds(t *testing.T, when string, want ...string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), doctorLimit)
	defer cancel()
	var got []string
	err := framework.WaitFor(ctx, "doctor's verdict", func(context.Context) (bool, error) {
		got = h.problems(t, when)
		return slices.Equal(got, want), nil
	})
	if err != nil {
		t.Errorf("%s, doctor finds %q, want %q", when, got, want)
	}
	said, err := h.run(t.Context(), h.Nodes[0], "", "kubectl lease-coordinator list -n kube-system -o wide 2>&1")
	t.Logf("%s, list says (%v):\n%s", when, err, said)
	for _, c := range h.components {
		lease, err := h.Clientset().CoordinationV1().Leases(metav1.NamespaceSystem).Get(t.Context(), string(c.Kind), metav1.GetOptions{})
		if err != nil {
			t.Logf("%s: %v", when, err)
			continue
		}
		// The holder may have changed since list.
		appointed := lease.Spec.Strategy != nil && strings.Contains(said, ptr.Deref(lease.Spec.HolderIdentity, "")+" ")
		if appointed && strings.Contains(said, "adopt "+c.Lease) {
			t.Errorf("%s, list suggests adopting %s, which is coordinated", when, c.Lease)
		}
	}
}

// problems logs doctor's report, and returns the outcomes that make it fail.
func (h *hosts) problems(t *testing.T, when string) (found []string) {
	t.Helper()
	// The error is the exit code, which follows from the findings.
	said, failed := h.run(t.Context(), h.Nodes[0], "", "kubectl lease-coordinator doctor -o json")
	var report doctor.Report
	if err := json.Unmarshal([]byte(said), &report); err != nil {
		t.Logf("%s, doctor printed no report: %v\n%s", when, failed, said)
		return []string{"no report"}
	}
	var all strings.Builder
	for _, f := range report.Findings {
		fmt.Fprintf(&all, "%s %s %s %s: %s\n", f.Severity, f.Check, f.Outcome, f.Object, f.Found)
		switch {
		case f.Severity == checks.OK || f.Severity == checks.Note:
		case f.Check == "renewals" && f.Severity == checks.Warning:
			// It is about the past week. kubeadm restarts etcd and kube-apiserver under each leader, which can really delay its renewals.
		default:
			found = append(found, cmp.Or(f.Outcome, f.Check+" is unchecked"))
		}
	}
	t.Logf("%s, doctor says:\n%s", when, &all)
	return found
}
