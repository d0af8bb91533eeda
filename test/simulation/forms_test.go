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

package simulation

import (
	"slices"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/test/support/catalogue"
	model "github.com/lease-coordinator/coordinator/test/support/kubelet"
)

// form is how some real controllers elect.
type form struct {
	name string
	spec CandidateSpec
	// unprovable says that no exit can be tied to the holder, and that adoption can only do no harm.
	unprovable bool
}

// specOf returns a replica that uses plain election as the elector does.
func specOf(e catalogue.Elector, traits ...func(*CandidateSpec)) CandidateSpec {
	spec := CandidateSpec{
		Plain: true, Identity: Identity(e.Identity), Lease: e.LeaseDuration, RenewDeadline: e.RenewDeadline, Retry: e.RetryPeriod,
		Releases: e.Releases, StaysUp: e.StaysUp, Restart: SameName, RestartAfter: time.Second,
	}
	for _, trait := range traits {
		trait(&spec)
	}
	return spec
}

// catalogued returns a replica of the catalogue's controller that holds the Lease.
func catalogued(lease string, traits ...func(*CandidateSpec)) CandidateSpec {
	return specOf(catalogue.ElectorOf(lease), traits...)
}

// ofLibrary returns a replica that has a client library's usual timings, and no particular controller's.
func ofLibrary(identity Identity, traits ...func(*CandidateSpec)) CandidateSpec {
	return specOf(catalogue.Elector{
		Identity: catalogue.Identity(identity), LeaseDuration: 15 * time.Second, RenewDeadline: 10 * time.Second, RetryPeriod: 2 * time.Second,
	}, traits...)
}

func releases(s *CandidateSpec) { s.Releases = true }
func staysUp(s *CandidateSpec)  { s.StaysUp = true }
func static(s *CandidateSpec)   { s.Static = true }
func sidecars(s *CandidateSpec) { s.Sidecars = 3 }
func java(s *CandidateSpec)     { s.Client = Java }
func dotNet(s *CandidateSpec)   { s.Client = DotNet }

func rust(s *CandidateSpec) {
	s.Client = Rust
	s.RenewDeadline, s.Retry = 9*time.Second, 5*time.Second
}

// forms has one controller of the catalogue for each way to elect, then the control plane and the other client libraries. The names are
// those of the rows in the last release's results.
var forms = []form{
	{name: "controller-runtime", spec: catalogued("operator.keda.sh")},
	{name: "Karpenter", spec: catalogued("karpenter-leader-election")},
	{name: "Kyverno", spec: catalogued("kyverno")},
	// As it is configured. The real one never cancels its election, so it does not release.
	{name: "cluster-autoscaler", spec: catalogued("cluster-autoscaler", releases)},
	{name: "cert-manager", spec: catalogued("cert-manager-controller")},
	{name: "cainjector", spec: catalogued("cert-manager-cainjector-leader-election")},
	{name: "Crossplane", spec: catalogued("crossplane-leader-election-core")},
	{name: "Flux", spec: catalogued("kustomize-controller-leader-election")},
	{name: "ingress-nginx", spec: catalogued("ingress-nginx-leader")},
	{name: "Tekton", spec: catalogued("tekton-pipelines-webhook.webhookcertificates.00-of-01")},
	// OpenTelemetry's operator has the timings of OpenShift's.
	{name: "OpenShift", spec: catalogued("9f7554c3.opentelemetry.io")},
	{name: "Cilium", spec: catalogued("cilium-operator-resource-lock")},
	{name: "kube-vip", spec: catalogued("plndr-cp-lock")},
	{name: "CSI sidecar", spec: catalogued("external-resizer-nfs-csi-k8s-io", sidecars)},
	{name: "csi-provisioner 5", spec: catalogued("ebs-csi-aws-com", sidecars), unprovable: true},
	{name: "kube-scheduler", spec: ofLibrary(NodeAndRandom, releases, static)},
	{name: "dotNET", spec: ofLibrary(PodAndRandom, dotNet)},
	{name: "Java", spec: ofLibrary(PodAndRandom, java), unprovable: true},
	{name: "Spring", spec: ofLibrary(PodName, java, staysUp), unprovable: true},
	{name: "Rust", spec: ofLibrary(PodName, rust)},
	{name: "Rust with a random identity", spec: ofLibrary(PodAndRandom, rust)},
}

// occasion is an ordinary event in the life of a controller.
type occasion struct {
	name string
	play func(*stage)
	// strategy is Rollout, unless it is set.
	strategy coordinationv1.CoordinatedLeaseStrategy
	// replaces says that Pods are deleted, which does not happen to static ones.
	replaces bool
	// reserves says that a vacancy may be kept from a Pod that would have taken it.
	reserves bool
	// oneChange says that the leader changes only once, and recovers that the targets for the time without a leader apply.
	oneChange, recovers bool
}

// crash kills the leader, whose container then backs off.
func crash(s *stage) {
	s.leader().RestartAfter = 10 * time.Second
	s.leader().kill()
}

func rollTo(r revision) func(*stage) { return func(s *stage) { s.app.revision = r } }

func outageOf(length func(timing) time.Duration) func(*stage) {
	return func(s *stage) {
		s.server.goAway(length(s.timing()), false)
		s.Run(length(s.timing()))
	}
}

func withoutCoordinator(event func(*stage)) func(*stage) {
	return func(s *stage) {
		for _, c := range s.coordinators {
			c.kill(0)
		}
		event(s)
	}
}

var occasions = []occasion{
	{name: "crash", play: crash, oneChange: true, recovers: true},
	{name: "restart in place", play: func(s *stage) { s.leader().kill() }, oneChange: true, recovers: true},
	{name: "exit", play: func(s *stage) { s.leader().shutDown() }, oneChange: true, recovers: true},
	{name: "rollout", play: rollTo(nextRevision), replaces: true, reserves: true, oneChange: true, recovers: true},
	{name: "rollout of the same version", play: rollTo(restartedRevision), replaces: true, reserves: true, oneChange: true, recovers: true},
	{name: "rollback", play: rollTo(previousRevision), replaces: true, reserves: true, oneChange: true, recovers: true},
	{
		name: "rollback by the default strategy", play: rollTo(previousRevision), strategy: v1alpha1.OldestEmulationVersion,
		replaces: true, reserves: true, oneChange: true, recovers: true,
	},
	{name: "crash in a stuck rollout", replaces: true, oneChange: true, play: func(s *stage) {
		s.app.revision = unpullableRevision
		s.Run(30 * time.Second)
		crash(s)
	}},
	{name: "scaling", replaces: true, play: func(s *stage) {
		s.app.replicas += 2
		s.Run(time.Minute)
		s.app.replicas -= 2
	}},
	{name: "node drain", replaces: true, oneChange: true, play: func(s *stage) {
		evicted := s.leader()
		s.cordon(evicted.host())
		s.Run(time.Second)
		s.app.delete(evicted)
	}},
	{name: "lost node", oneChange: true, play: func(s *stage) {
		s.leader().lose()
		s.Run(model.NodeGracePeriod + tolerated)
	}},
	{name: "short outage", play: outageOf(func(t timing) time.Duration { return t.renewDeadline / 3 })},
	{name: "long outage", play: outageOf(func(t timing) time.Duration { return 2 * t.lease })},
	{name: "crash without a coordinator", play: withoutCoordinator(crash), reserves: true},
	{name: "rollout without a coordinator", play: withoutCoordinator(rollTo(nextRevision)), replaces: true, reserves: true},
}

func leaderless(o outcome) time.Duration { return o.leaderless }

func median(outcomes []outcome, of func(outcome) time.Duration) time.Duration {
	var all []time.Duration
	for _, o := range outcomes {
		all = append(all, of(o))
	}
	slices.Sort(all)
	return all[len(all)/2].Round(time.Millisecond)
}

// The models fail over as the real electors were measured to, with plain election.
func TestModelsOfPlainElection(t *testing.T) {
	for _, test := range []struct {
		form, occasion string
		replicas       int
		least, most    time.Duration
	}{
		{"controller-runtime", "crash", 3, 14 * time.Second, 20 * time.Second},
		{"cainjector", "restart in place", 1, time.Minute, 95 * time.Second},
		{"Karpenter", "rollout", 3, 0, 5 * time.Second},
		{"Kyverno", "restart in place", 1, time.Second, 3 * time.Second},
		{"Java", "crash", 3, 15 * time.Second, 23 * time.Second},
		{"dotNET", "crash", 3, 13 * time.Second, 19 * time.Second},
	} {
		f := forms[slices.IndexFunc(forms, func(f form) bool { return f.name == test.form })]
		o := occasions[slices.IndexFunc(occasions, func(o occasion) bool { return o.name == test.occasion })]
		var outcomes []outcome
		for seed := range uint64(5) {
			outcomes = append(outcomes, trial{seed: seed + 1, template: f.spec, replicas: test.replicas, event: o.play}.play(false))
			if got := outcomes[seed]; got.violation != nil || got.exits == 0 || got.overlaps > 0 {
				t.Errorf("%+v: got %+v, want a change of leader", test, got)
			}
		}
		if got := median(outcomes, leaderless); got < test.least || got > test.most {
			t.Errorf("%+v: %s without a leader", test, got)
		}
	}
}
