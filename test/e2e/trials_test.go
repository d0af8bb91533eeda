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
	"slices"
	"strings"
	"sync"
	"testing"

	corev1 "k8s.io/api/core/v1"
)

// TestTrialsWithoutACoordinator checks the two cases in which a wrapper names itself the preferred holder, under config/policy.
func TestTrialsWithoutACoordinator(t *testing.T) {
	t.Parallel()
	site := newIncidentSite(t)
	coordinator := startCoordinators(t, t.Context(), site.cluster.Nodes[0], 1, append(patientLock(site.cluster), "--watch-pods")...)[0]

	plays := map[string]func(i *incident, stopCoordinator func()){
		"a release that has failed finishes its rollout": failedReleaseFinishes,
		"another release relieves a leader that hangs":   anotherReleaseRelievesLeader,
	}
	// The incidents share the coordinator, which stops once none needs it.
	var needed sync.WaitGroup
	needed.Add(len(plays))
	stop := sync.OnceValue(func() error {
		needed.Wait()
		return coordinator.Stop(t.Context())
	})
	var all together
	for name, play := range plays {
		all.run(t, name, func(t *testing.T) {
			done := sync.OnceFunc(needed.Done)
			defer done()
			i := site.newIncident(t)
			play(i, func() {
				done()
				i.must(stop())
			})
		})
	}
	all.Wait()
}

func failedReleaseFinishes(i *incident, stopCoordinator func()) {
	setFault := i.readsFaultFromSecret()
	i.begin()
	setFault("exits")
	i.must(i.deploy(i.Context(), nextRelease))
	i.awaitFailedTrial()
	i.waitFor("the old release to serve again", servedBy(firstRelease))
	stopCoordinator()
	i.holds("no Pod of the release is ready", func(now twinSample) bool { return countReady(now.pods, nextRelease) == 0 })

	// A container reads the Secret when it starts.
	setFault("")
	for _, pod := range i.latestSample().pods {
		if releaseOf(&pod) == nextRelease {
			i.must(i.client.Delete(i.Context(), &pod))
		}
	}
	i.waitFor("the release to replace all Pods", func(now twinSample) bool {
		return servedBy(nextRelease)(now) && i.rolloutIn(now) == rolloutComplete
	})
}

func anotherReleaseRelievesLeader(i *incident, stopCoordinator func()) {
	i.replicas = 1
	// With a liveness check, the kubelet would end the leader first.
	command := slices.DeleteFunc(i.program().Command, func(word string) bool {
		return strings.HasPrefix(word, "--liveness-check=") || strings.HasPrefix(word, "--startup-limit=")
	})
	i.program().Command = slices.Insert(command, slices.Index(command, "--"), "--startup-limit=3s")
	setFault := i.readsFaultFromSecret()
	i.begin()
	first := i.latestSample().pods[0]
	stopCoordinator()

	setFault("hangs")
	i.must(i.client.Delete(i.Context(), &first))
	var hung corev1.Pod
	i.waitFor("its replacement to run", func(now twinSample) bool {
		if len(now.pods) != 1 {
			return false
		}
		hung = now.pods[0]
		return hung.UID != first.UID && hung.Status.Phase == corev1.PodRunning
	})
	i.holds("nothing serves", func(now twinSample) bool { return !now.answered })

	setFault("")
	// Otherwise the rollout would end the leader, by deleting its Pod.
	i.deployment.Spec.MinReadySeconds, i.deployment.Spec.ProgressDeadlineSeconds = 300, new(int32(600))
	i.must(i.deploy(i.Context(), nextRelease))
	i.waitFor("the next release to serve", servedBy(nextRelease))
	i.holds("the former leader's container runs on", func(now twinSample) bool {
		return containsPods(now.pods, []corev1.Pod{hung}) && !slices.ContainsFunc(now.pods, hasRestarted)
	})
}

func servedBy(release twinRelease) func(twinSample) bool {
	return func(now twinSample) bool {
		return now.answered && now.working != nil && releaseOf(now.working) == release
	}
}

func hasRestarted(pod corev1.Pod) bool { return restartsOf(&pod) > 0 }
