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

package ledger

import (
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/announced"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
)

// SeeAPIServers records the addresses, host:port, in the EndpointSlice default/kubernetes.
func (l *Ledger) SeeAPIServers(addresses []string, now time.Time) {
	if changed := l.apiServers.See(addresses, l.controlPlane(), now); changed {
		l.touchStopFollowers()
	}
}

// APIServersToAsk returns the addresses of the kube-apiservers to ask whether they are shutting down, in order. Call it once in each
// announced.AskPeriod, and pass the answers to SeeAnswers. It usually returns none.
func (l *Ledger) APIServersToAsk(settings *policy.Settings, now time.Time) (addresses []string) {
	plane := l.controlPlane()
	for _, key := range l.withStopFollowers(settings.DrainOnShutdown) {
		addresses = append(addresses, l.apiServers.ToAsk(l.Known(key).Lease, plane, now)...)
	}
	slices.Sort(addresses)
	return slices.Compact(addresses)
}

// SeeAnswers records what the kube-apiservers have said, and asks for a decision on each lease that follows them.
func (l *Ledger) SeeAnswers(answers []announced.Answer, settings *policy.Settings, now time.Time) {
	for _, node := range l.apiServers.StoppedBy(answers) {
		for _, key := range l.withStopFollowers(settings.DrainOnShutdown) {
			if state := l.leases[key]; state != nil && state.terms.SeeServerStopped(node, now) {
				l.reconsider(key, state)
			}
		}
	}
	if decideAgain := l.apiServers.SeeAnswers(answers, now); decideAgain {
		l.enqueueIfCoordinated(l.withStopFollowers(settings.DrainOnShutdown))
	}
}

// SeeGuards records all Pods that have v1alpha1.GuardLabel, and asks for a decision on each lease that follows their evictions.
func (l *Ledger) SeeGuards(pods []*corev1.Pod, settings *policy.Settings, now time.Time) {
	if decideAgain := l.guards.See(pods, now); decideAgain {
		l.enqueueIfCoordinated(l.withStopFollowers(settings.DrainOnEviction))
	}
	l.touchStopFollowers()
}

// markStopFollower adds the lease to l.stopFollowers, or removes it.
func (l *Ledger) markStopFollower(key types.NamespacedName, state *lease) {
	if state.Lease != nil && l.policies.For(key).AsksForAnnouncedStops() {
		l.stopFollowers[key] = true
	} else {
		delete(l.stopFollowers, key)
	}
}

// withStopFollowers returns the leases that follow one kind of stop, given those that the coordinator's settings name for it.
func (l *Ledger) withStopFollowers(named []types.NamespacedName) []types.NamespacedName {
	if len(named) == 0 || len(l.stopFollowers) == 0 {
		return named
	}
	keys := slices.Concat(named, slices.SortedFunc(maps.Keys(l.stopFollowers), CompareKeys))
	slices.SortFunc(keys, CompareKeys)
	return slices.Compact(keys)
}

// touchStopFollowers queues a status update for the policies that say which stops their leases follow.
func (l *Ledger) touchStopFollowers() {
	for _, key := range slices.SortedFunc(maps.Keys(l.stopFollowers), CompareKeys) {
		l.touch(key)
	}
}

func (l *Ledger) enqueueIfCoordinated(keys []types.NamespacedName) {
	for _, key := range keys {
		if state := l.leases[key]; state != nil && state.coordinated() {
			l.enqueue(key)
		}
	}
}

// NodeOfAPIServer returns the node of the kube-apiserver at an address, host:port; "" unless exactly one fits.
func (l *Ledger) NodeOfAPIServer(address string) string { return l.controlPlane().NodeAt(address) }

func (l *Ledger) controlPlane() announced.ControlPlane {
	servers := slices.DeleteFunc(slices.Clone(l.serverPods), func(pod *corev1.Pod) bool { return !announced.IsServer(pod) })
	return announced.ControlPlane{Nodes: l.nodes.index, Servers: servers}
}

// controlPlaneFor is controlPlane, with the lease's Pods as the components.
func (l *Ledger) controlPlaneFor(state *lease) announced.ControlPlane {
	plane := l.controlPlane()
	if state.pods != nil {
		plane.Components = state.pods.objects
	}
	return plane
}

// surveyFor returns the announced stops that the lease follows.
func (l *Ledger) surveyFor(s *election.Snapshot, state *lease) (survey announced.Survey) {
	stops := s.Settings.StopsFor(s.Key, s.Declared.Policy)
	if !stops.OnShutdown && !stops.OnEviction {
		return survey
	}
	plane := l.controlPlaneFor(state)
	if stops.OnShutdown {
		survey = l.apiServers.Survey(plane, s.Now)
	}
	if stops.OnEviction {
		survey = l.guards.AddTo(survey, plane, s.Now)
	}
	survey.RunsAnywhere = stops.ByPolicy
	return survey
}

// stopCoverage returns which announced stops would move the lease's leader. It is the zero value unless the lease's policy has the field.
func (l *Ledger) stopCoverage(s *election.Snapshot) (coverage announced.Coverage) {
	state := l.leases[s.Key]
	if p := s.Declared.Policy; p == nil || p.FollowAnnouncedStops == nil || state == nil || l.explains {
		return coverage
	}
	if !l.watchesPods {
		return announced.Coverage{Obstacles: []string{"the coordinator does not watch Pods"}}
	}
	follower := announced.StopAwareLease{ControlPlane: l.controlPlaneFor(state), Holder: &s.Observed.Tracker}
	for _, c := range s.Candidates {
		follower.Candidates = append(follower.Candidates, c.Candidate)
	}
	stops := s.Settings.StopsFor(s.Key, s.Declared.Policy)
	shutdownObstacle := "the coordinator runs without --drain-on-apiserver-shutdown"
	if stops.OnShutdown {
		shutdownObstacle = l.apiServers.Obstacle(follower)
	}
	evictionObstacle := "the coordinator ignores cordons, and with them the guard"
	if stops.OnEviction {
		evictionObstacle = l.guards.Obstacle(follower)
	}
	coverage.Add(v1alpha1.StopByAPIServerShutdown, shutdownObstacle)
	coverage.Add(v1alpha1.StopByGuardEviction, evictionObstacle)
	return coverage
}
