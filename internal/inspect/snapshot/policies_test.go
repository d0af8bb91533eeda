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

package snapshot

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/strategy"
	"github.com/lease-coordinator/coordinator/test/support/policystatus"
)

var policyTime = time.Date(2030, 1, 1, 0, 1, 0, 0, time.UTC)

func dumpedPolicy(name, spec string) string {
	return fmt.Sprintf("---\n{apiVersion: lease-coordinator.dev/v1alpha1, kind: LeasePolicy, metadata: {name: %s, generation: 3}, spec: {%s}}\n", name, spec)
}

func dumpedLease(name, holder string) string {
	return fmt.Sprintf(`---
{apiVersion: coordination.k8s.io/v1, kind: Lease, metadata: {name: %s, labels: {lease-coordinator.dev/steered: "true"}},
 spec: {holderIdentity: %s, leaseDurationSeconds: 15, acquireTime: "2030-01-01T00:00:30Z", renewTime: "2030-01-01T00:00:59Z"}}
`, name, holder)
}

// dumpedPod returns a running Pod with the label app=web. metadata has further fields.
func dumpedPod(name, version, metadata string) string {
	return fmt.Sprintf(`---
{apiVersion: v1, kind: Pod, metadata: {name: %[1]s, uid: %[1]s, labels: {app: web}, %[3]s},
 spec: {nodeName: node-%[1]s, containers: [{name: main, image: "web:%[2]s"}]},
 status: {containerStatuses: [{name: main, containerID: "c://%[1]s", state: {running: {startedAt: "2030-01-01T00:00:00Z"}}}]}}
`, name, version, metadata)
}

// statusIn returns the status of the policy "p" of a dump, some time after policyTime.
func statusIn(t *testing.T, dump string, watchesPods bool, stored v1alpha1.LeasePolicyStatus, after time.Duration) v1alpha1.LeasePolicyStatus {
	t.Helper()
	c, err := Read(strings.NewReader(dump))
	if err != nil {
		t.Fatal(err)
	}
	registry, err := strategy.NewRegistry(strategy.BuiltIn()...)
	if err != nil {
		t.Fatal(err)
	}
	settings := &policy.Settings{Strategies: registry, ElectionDuration: election.DefaultElectionDuration, CandidateTTL: election.DefaultCandidateTTL}
	policy := c.Policy(types.NamespacedName{Namespace: "default", Name: "p"}).DeepCopy()
	policy.Status = stored
	view := c.At(policyTime.Add(after), settings)
	return policystatus.Of(policy, view.Ledger, view.Settings, watchesPods, view.Now)
}

const webPods = "pods: {selector: {matchLabels: {app: web}}}"

func TestConditionHasLeader(t *testing.T) {
	led := dumpedLease("l", "a") + dumpedPod("a", "1.2.0", "")
	for spec, want := range map[string]string{
		"leases: [l], " + webPods:                                        "True LeaderElected: Every lease has a leader.",
		"leases: [l, vacant], " + webPods:                                "False LeaderChanging: A leader is being elected for lease vacant.",
		"leases: [vacant], pods: {selector: {matchLabels: {app: none}}}": "False NoLeader: There is no leader for lease vacant.",
		"leases: [l, vacant]":                                            "False NoLeader: There is no leader for lease vacant.",
		"leases: [l, missing], " + webPods:                               `False NoLeader: No Lease in namespace default matches ["missing"].`,
		"leases: [l], pods: {selector: {}}":                              "Unknown InvalidSpec: The policy has no effect.",
	} {
		c := statusIn(t, dumpedPolicy("p", spec)+led+dumpedLease("vacant", `""`), true, v1alpha1.LeasePolicyStatus{}, 0).Conditions[1]
		if got := fmt.Sprintf("%s %s: %s", c.Status, c.Reason, c.Message); got != want || c.Type != v1alpha1.LeasePolicyHasLeader {
			t.Errorf("%s: %s is %s, want %s", spec, c.Type, got, want)
		}
	}
}

func TestReasonsOfPolicies(t *testing.T) {
	expired := strings.NewReplacer("00:00:59Z", "00:00:35Z").Replace
	annotated := func(dump, name, value string) string {
		return strings.Replace(dump, "labels:", fmt.Sprintf("annotations: {%s: %q}, labels:", name, value), 1)
	}
	ofContainer := func(name string) string {
		return dumpedPolicy("p", "leases: [l], pods: {selector: {matchLabels: {app: web}}, container: "+name+"}")
	}
	adopting, led := dumpedPolicy("p", "leases: [l], "+webPods), dumpedLease("l", "a")+dumpedPod("a", "1.2.0", "")
	for name, test := range map[string]struct {
		dump, reason, says string
		// idle is set if the policy is ready for another reason than Coordinated.
		unwatched, idle bool
	}{
		"Pods get Rollout": {dump: adopting + led, reason: v1alpha1.PolicyCoordinated, says: string(v1alpha1.Rollout)},
		"static Pods get the version rule": {
			dump:   adopting + dumpedLease("l", "a") + dumpedPod("a", "1.2.0", "annotations: {kubernetes.io/config.mirror: x}"),
			reason: v1alpha1.PolicyCoordinated, says: "OldestEmulationVersion",
		},
		"one of two Leases is missing":        {dump: dumpedPolicy("p", "leases: [l, m], "+webPods) + led, reason: v1alpha1.PolicyLeaseNotFound, says: `["m"]`, idle: true},
		"a pattern matches nothing":           {dump: dumpedPolicy("p", `leases: ["x*"]`) + led, reason: v1alpha1.PolicyLeaseNotFound, says: `"x*"`, idle: true},
		"one of two patterns matches nothing": {dump: dumpedPolicy("p", `leases: ["l*", "x*"], `+webPods) + led, reason: v1alpha1.PolicyLeaseNotFound, says: `["x*"]`, idle: true},
		"a mistake outweighs a missing Lease": {dump: dumpedPolicy("p", "leases: [a, l], "+webPods) + dumpedLease("l", "a"), reason: v1alpha1.PolicyNoMatchingPods, says: "Lease l:"},
		"scaled to zero":                      {dump: adopting + dumpedLease("l", `""`), reason: v1alpha1.PolicyNoMatchingPods, idle: true},
		"abandoned":                           {dump: adopting + expired(dumpedLease("l", "a")), reason: v1alpha1.PolicyNoMatchingPods, idle: true},
		"abandoned by a Pod that was replaced": {
			dump:   adopting + annotated(expired(dumpedLease("l", "b")), v1alpha1.LastChangeAnnotation, `{"why":"Acquired"}`) + dumpedPod("a", "1.2.0", ""),
			reason: v1alpha1.PolicyCoordinated,
		},
		"abandoned by a stranger":          {dump: adopting + expired(dumpedLease("l", "b")) + dumpedPod("a", "1.2.0", ""), reason: v1alpha1.PolicyHolderNotMatched, idle: true},
		"abandoned, and no Pods are named": {dump: dumpedPolicy("p", "leases: [l]") + expired(led), reason: v1alpha1.PolicyNoCandidates, idle: true},
		"an appointee's LeaseCandidate is gone": {
			dump: dumpedPolicy("p", "leases: [l]") + annotated(led, v1alpha1.LastChangeAnnotation, `{"why": "NoLease", "when": "2030-01-01T00:00:30Z"}`), reason: v1alpha1.PolicyNoCandidates, idle: true,
		},
		"paused":                    {dump: adopting + annotated(led, v1alpha1.PausedAnnotation, "true"), reason: v1alpha1.PolicyOnlyObserved, says: "paused", idle: true},
		"the container is misspelt": {dump: ofContainer("mian") + led, reason: v1alpha1.PolicyContainerNotFound, says: `"mian", so failover is not fast. Set spec.pods.container to one of: main.`},
		"the container is an init container": {
			dump: ofContainer("setup") + strings.Replace(led, "containers:", "initContainers: [{name: setup}], containers:", 1), reason: v1alpha1.PolicyContainerNotFound,
		},
		"the container is a sidecar": {
			dump: ofContainer("side") + led + strings.Replace(dumpedPod("b", "1.2.0", ""), "containers:", "initContainers: [{name: side, restartPolicy: Always}], containers:", 1), reason: v1alpha1.PolicyCoordinated,
		},
		"a rollout renames the container": {dump: ofContainer("next") + led + strings.ReplaceAll(dumpedPod("b", "1.2.0", ""), "main", "next"), reason: v1alpha1.PolicyCoordinated},
		"only a hook lacks the container": {
			dump: ofContainer("next") + dumpedLease("l", `""`) + dumpedPod("b", "1.2.0", "annotations: {helm.sh/hook: test}"), reason: v1alpha1.PolicyCoordinated,
		},
		"a pattern leaves out a lock": {
			dump: dumpedPolicy("p", `leases: ["*"], `+webPods) + led + dumpedLease("lock", v1alpha1.CoordinatorIdentityPrefix+"a"), reason: v1alpha1.PolicyCoordinated,
		},
		"no Pod matches":           {dump: adopting + dumpedLease("l", "a"), reason: v1alpha1.PolicyNoMatchingPods, says: "app=web"},
		"the holder is no Pod":     {dump: adopting + dumpedLease("l", "b") + dumpedPod("a", "1.2.0", ""), reason: v1alpha1.PolicyHolderNotMatched, says: `"b"`},
		"config/pods is missing":   {dump: adopting + led, unwatched: true, reason: v1alpha1.PolicyPodsNotWatched, says: "config/pods"},
		"nothing competes":         {dump: dumpedPolicy("p", "leases: [l]") + led, reason: v1alpha1.PolicyNoCandidates, says: "spec.pods"},
		"the strategy is unknown":  {dump: dumpedPolicy("p", "leases: [l], strategy: Best"), reason: v1alpha1.PolicyUnknownStrategy, says: `"Best"`},
		"another policy wins":      {dump: dumpedPolicy("p", `leases: ["l*"]`) + dumpedPolicy("q", "leases: [l]") + led, reason: v1alpha1.PolicyOverridden, says: "LeasePolicy q"},
		"the coordinator wins":     {dump: dumpedPolicy("p", "leases: [l], ignoreCordons: false") + led, reason: v1alpha1.PolicyOverridden, says: "ignoreCordons"},
		"only a setting is lost":   {dump: dumpedPolicy("p", "leases: [l], ignoreCordons: false, "+webPods) + led, idle: true, reason: v1alpha1.PolicyOverridden, says: "ignoreCordons"},
		"an invalid policy cannot": {dump: adopting + dumpedPolicy("a", "leases: [l], pods: {selector: {}}") + led, reason: v1alpha1.PolicyCoordinated},
	} {
		t.Run(name, func(t *testing.T) {
			status := statusIn(t, test.dump, !test.unwatched, v1alpha1.LeasePolicyStatus{}, 0)
			ready := status.Conditions[0]
			isTrue := ready.Status == "True"
			if ready.Reason != test.reason || !strings.Contains(ready.Message, test.says) || ready.ObservedGeneration != 3 || isTrue != (test.idle || test.reason == v1alpha1.PolicyCoordinated) {
				t.Errorf("got %+v", ready)
			}
			if status.Conditions[1].Reason == v1alpha1.PolicyLeaderChanging {
				// An election becomes overdue by time alone.
				status = statusIn(t, test.dump, !test.unwatched, status, 5*time.Second)
			}
			if later := statusIn(t, test.dump, !test.unwatched, status, 5*time.Second); !reflect.DeepEqual(later, status) {
				t.Errorf("time alone has changed\n%+v into\n%+v", status, later)
			}
		})
	}
}

func TestStatusShowsSkew(t *testing.T) {
	dump := dumpedPolicy("p", "leases: [l], strategy: OldestEmulationVersion, preemption: Never, "+webPods) +
		dumpedLease("l", "a") + dumpedPod("a", "1.3.0", "") + dumpedPod("b", "1.2.0", "")
	want := v1alpha1.LeaseStatus{
		Name: "l", Reason: v1alpha1.PolicyCoordinated, Strategy: "OldestEmulationVersion", Leader: "a", Pod: "a", Node: "node-a", Version: "1.3.0",
		Standbys: 1, VersionSkew: "leader a (1.3.0) is newer than candidate b (1.2.0)", FastFailover: true,
	}
	if got := statusIn(t, dump, true, v1alpha1.LeasePolicyStatus{}, 0).Leases[0]; got != want {
		t.Errorf("got  %+v\nwant %+v", got, want)
	}
}

func TestStatusIsBounded(t *testing.T) {
	dump := dumpedPolicy("p", `leases: ["*"], `+webPods) + dumpedPod("a", "1.2.0", "") + dumpedLease("z", strings.Repeat("é", 5000))
	for i := range v1alpha1.MaxLeaseStatuses {
		dump += dumpedLease(fmt.Sprint("l", i), "a")
	}
	status := statusIn(t, dump, true, v1alpha1.LeasePolicyStatus{}, 0)
	last := status.Leases[len(status.Leases)-1]
	if len(status.Leases) != v1alpha1.MaxLeaseStatuses || status.ReadyLeases != "100/101" || status.Leaders != "a and 1 more" || last.Name != "z" {
		t.Errorf("%d leases, %s ready, led by %s, the last is %s", len(status.Leases), status.ReadyLeases, status.Leaders, last.Name)
	}
	if max(len(last.Leader), len(last.Message), len(status.Conditions[0].Message)) > 1024 {
		t.Errorf("a text is too long: %+v", last)
	}
}

func TestViewKnowsThatASuccessorIsNotReady(t *testing.T) {
	dump := strings.Replace(dumpedLease("l", "a"), `lease-coordinator.dev/steered: "true"`, "", 1)
	for name, version := range map[string]string{"a": "1.3.0", "b": "1.2.0"} {
		dump += strings.Replace(dumpedPod(name, version, `creationTimestamp: "2030-01-01T00:00:00Z"`), "app: web", v1alpha1.CandidateLabel+`: "true"`, 1)
		dump += fmt.Sprintf(`---
{apiVersion: coordination.k8s.io/v1beta1, kind: LeaseCandidate, metadata: {name: %s, ownerReferences: [{kind: Pod, name: %[1]s}]},
 spec: {leaseName: l, binaryVersion: %s, emulationVersion: %[2]s, strategy: OldestEmulationVersion, renewTime: "2030-01-01T00:00:10Z"}}
`, name, version)
	}
	for _, watchesPods := range []bool{true, false} {
		c, err := Read(strings.NewReader(dump))
		registry, unregistered := strategy.NewRegistry(strategy.BuiltIn()...)
		if err != nil || unregistered != nil {
			t.Fatal(err, unregistered)
		}
		c.Coordinator.Recorded, c.Coordinator.WatchesPods = true, watchesPods
		view := c.At(policyTime, &policy.Settings{Strategies: registry, ElectionDuration: time.Second, CandidateTTL: time.Hour})
		if d := view.Explain(view.Coordinated()[0]).Decision; (d.Reason == election.ReasonAwaitingReadiness) != watchesPods {
			t.Errorf("the coordinator watches Pods: %t; got %s", watchesPods, d.Sentence())
		}
	}
}
