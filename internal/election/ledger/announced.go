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
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/election/announced"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
)

// SeeAPIServers records the addresses, host:port, in the EndpointSlice default/kubernetes.
func (l *Ledger) SeeAPIServers(addresses []string, now time.Time) {
	l.apiServers.See(addresses, l.controlPlane(), now)
}

// APIServersToAsk returns the addresses of the kube-apiservers to ask whether they are shutting down, in order. Call it once in each
// announced.AskPeriod, and pass the answers to SeeAnswers. It usually returns none.
func (l *Ledger) APIServersToAsk(settings *policy.Settings, now time.Time) (addresses []string) {
	for _, key := range settings.DrainOnShutdown {
		addresses = append(addresses, l.apiServers.ToAsk(l.Known(key).Lease, l.controlPlane(), now)...)
	}
	slices.Sort(addresses)
	return slices.Compact(addresses)
}

// SeeAnswers records what the kube-apiservers have said, and asks for a decision on each lease that follows them.
func (l *Ledger) SeeAnswers(answers []announced.Answer, settings *policy.Settings, now time.Time) {
	if decideAgain := l.apiServers.SeeAnswers(answers, now); decideAgain {
		l.enqueueIfCoordinated(settings.DrainOnShutdown)
	}
}

// SeeGuards records all Pods that have v1alpha1.GuardLabel, and asks for a decision on each lease that follows their evictions.
func (l *Ledger) SeeGuards(pods []*corev1.Pod, settings *policy.Settings, now time.Time) {
	if decideAgain := l.guards.See(pods, now); decideAgain {
		l.enqueueIfCoordinated(settings.DrainOnEviction)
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

// surveyFor returns the announced stops that the lease follows.
func (l *Ledger) surveyFor(key types.NamespacedName, state *lease, settings *policy.Settings, now time.Time) (survey announced.Survey) {
	followsServers := slices.Contains(settings.DrainOnShutdown, key)
	followsGuards := slices.Contains(settings.DrainOnEviction, key)
	if !followsServers && !followsGuards {
		return survey
	}
	plane := l.controlPlane()
	if state.pods != nil {
		plane.Components = state.pods.objects
	}
	if followsServers {
		survey = l.apiServers.Survey(plane, now)
	}
	if followsGuards {
		survey = l.guards.AddTo(survey, plane, now)
	}
	return survey
}
