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

package kstatus

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/cli-utils/pkg/kstatus/status"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	electionpolicy "github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
	"github.com/lease-coordinator/coordinator/internal/strategy"
	"github.com/lease-coordinator/coordinator/test/support/policystatus"
)

const (
	policy = `{apiVersion: lease-coordinator.dev/v1alpha1, kind: LeasePolicy, metadata: {name: p, generation: 3},
 spec: {leases: [l], pods: {selector: {matchLabels: {app: web}}, container: main}}}`
	lease = `{apiVersion: coordination.k8s.io/v1, kind: Lease, metadata: {name: l, labels: {lease-coordinator.dev/steered: "true"}},
 spec: {holderIdentity: web-0, leaseDurationSeconds: 15, acquireTime: "2030-01-01T00:00:30Z", renewTime: "2030-01-01T00:00:59Z"}}`
	pod = `{apiVersion: v1, kind: Pod, metadata: {name: web-0, uid: u, labels: {app: web}}, spec: {containers: [{name: main, image: "web:1.0.0"}]},
 status: {containerStatuses: [{name: main, containerID: "c://1", state: {running: {startedAt: "2030-01-01T00:00:00Z"}}}]}}`
)

func TestDeployToolsAcceptWhatWorks(t *testing.T) {
	with := strings.ReplaceAll
	abandoned := with(lease, "00:00:59Z", "00:00:35Z")
	paused := with(lease, "labels:", fmt.Sprintf(`annotations: {%s: "true"}, labels:`, v1alpha1.PausedAnnotation))
	for name, test := range map[string]struct {
		objects []string
		want    status.Status
	}{
		"a Pod leads":                       {[]string{policy, lease, pod}, status.CurrentStatus},
		"the controller has not started":    {[]string{policy}, status.CurrentStatus},
		"the lease is paused":               {[]string{policy, paused, pod}, status.CurrentStatus},
		"the lease is released":             {[]string{policy, with(lease, "web-0", `""`)}, status.CurrentStatus},
		"the lease is abandoned":            {[]string{policy, abandoned}, status.CurrentStatus},
		"the selector matches no Pod":       {[]string{with(policy, "app: web", "app: wbe"), lease, pod}, status.InProgressStatus},
		"the selector misses the holder":    {[]string{policy, with(lease, "web-0", "other-0"), pod}, status.InProgressStatus},
		"the container is misspelt":         {[]string{with(policy, "main", "mian"), lease, pod}, status.InProgressStatus},
		"the selector is invalid":           {[]string{with(policy, "app: web", "app: not valid")}, status.FailedStatus},
		"the lease is a coordinator's lock": {[]string{policy, with(lease, "web-0", v1alpha1.CoordinatorIdentityPrefix+"a")}, status.FailedStatus},
		"a rollout brings the labels": {
			[]string{policy, with(lease, "web-0", "old-0"), with(pod, "uid: u", `uid: u, creationTimestamp: "2030-01-01T00:00:50Z"`)}, status.InProgressStatus,
		},
		"an old Pod leads until its StatefulSet replaces it": {[]string{policy, lease, with(pod, "app: web", "app: old")}, status.InProgressStatus},
		"a rollout may register candidates":                  {[]string{with(policy, ", pods: {selector: {matchLabels: {app: web}}, container: main}", ""), lease}, status.InProgressStatus},
		"the coordinator may get the strategy":               {[]string{with(policy, "[l]", "[l], strategy: example.com/Own"), lease, pod}, status.InProgressStatus},
		"another policy may be pruned":                       {[]string{with(policy, "[l]", `["l*"]`), with(policy, "name: p", "name: q"), lease, pod}, status.InProgressStatus},
	} {
		t.Run(name, func(t *testing.T) {
			p := judged(t, test.objects)
			expect(t, "as it is", p, test.want)
			if stalled := meta.FindStatusCondition(p.Status.Conditions, v1alpha1.LeasePolicyStalled); stalled != nil {
				if ready := p.Status.Conditions[0]; stalled.Reason != ready.Reason || stalled.Message != ready.Message {
					t.Errorf("%+v does not say why, as %+v does", stalled, ready)
				}
			}
			p.Generation++
			expect(t, "after a change that no coordinator has seen", p, status.InProgressStatus)
			p.Status = v1alpha1.LeasePolicyStatus{}
			expect(t, "where no coordinator runs", p, status.CurrentStatus)
		})
	}
}

// judged returns the policy among the objects, with the status that a coordinator would write.
func judged(t *testing.T, objects []string) *v1alpha1.LeasePolicy {
	t.Helper()
	cluster, err := snapshot.Read(strings.NewReader("---\n" + strings.Join(objects, "\n---\n")))
	if err != nil {
		t.Fatal(err)
	}
	registry, err := strategy.NewRegistry(strategy.BuiltIn()...)
	if err != nil {
		t.Fatal(err)
	}
	settings := &electionpolicy.Settings{Strategies: registry, ElectionDuration: election.DefaultElectionDuration, CandidateTTL: election.DefaultCandidateTTL}
	p := cluster.Policies("")[0].DeepCopy()
	view := cluster.At(time.Date(2030, 1, 1, 0, 1, 0, 0, time.UTC), settings)
	p.Status = policystatus.Of(p, view.Ledger, view.Settings, true, view.Now)
	return p
}

func expect(t *testing.T, when string, p *v1alpha1.LeasePolicy, want status.Status) {
	t.Helper()
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(p)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := status.Compute(&unstructured.Unstructured{Object: content}); err != nil || got.Status != want {
		t.Errorf("%s: got %+v, %v; want %s of %+v", when, got, err, want, p.Status.Conditions)
	}
}
