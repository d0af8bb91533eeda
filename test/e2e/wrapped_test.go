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
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// TestWrappedInAPod follows what docs/tasks/any-program.md says of a Pod.
func TestWrappedInAPod(t *testing.T) {
	t.Parallel()
	site := newIncidentSite(t)
	startCoordinators(t, t.Context(), site.cluster.Nodes[0], 1, append(patientLock(site.cluster), "--watch-pods")...)
	var all together
	for name, play := range map[string]func(*incident){
		"a former leader restarts, and stays barred": formerLeaderStaysBarred,
		"the first rollout stops the unwrapped Pods": firstRolloutStopsUnwrappedPods,
		"a program without a port rolls out":         programWithoutAPortRollsOut,
	} {
		all.run(t, name, func(t *testing.T) {
			i := site.newIncident(t)
			i.reader = i.reader.on(programPage)
			play(i)
		})
	}
	all.Wait()
}

func formerLeaderStaysBarred(i *incident) {
	i.begin()
	barred := i.latestSample().working.DeepCopy()
	if code, output := i.cluster.Nodes[0].Leasectl(i.Context(), "bar", barred.Name, "--namespace="+i.namespace, "--reason=its disk is bad", "--yes"); code != 0 {
		i.Fatal(output)
	}
	i.waitFor("its container to restart, and to be ready", func(now twinSample) bool {
		return slices.ContainsFunc(now.pods, func(pod corev1.Pod) bool { return pod.UID == barred.UID && hasRestarted(pod) && containersReady(&pod) })
	})
	i.must(i.client.Delete(i.Context(), i.latestSample().working))
	i.holds("the barred Pod does not lead", func(now twinSample) bool { return now.working == nil || now.working.UID != barred.UID })
	i.waitFor("a new Pod to serve", servedBy(firstRelease))
	var object v1alpha1.LeaseCandidate
	i.must(i.client.Get(i.Context(), client.ObjectKeyFromObject(barred), &object))
	if object.Annotations[v1alpha1.IneligibleAnnotation] != "its disk is bad" || object.Spec.RenewTime == nil {
		i.Errorf("its LeaseCandidate is %+v", object)
	}
}

func firstRolloutStopsUnwrappedPods(i *incident) {
	i.replicas = 1
	i.deployment.Spec.Strategy.Type = appsv1.RollingUpdateDeploymentStrategyType
	unwrapped := i.workloadOf(firstRelease).(*appsv1.Deployment)
	program := &unwrapped.Spec.Template.Spec.Containers[0]
	program.Command = program.Command[slices.Index(program.Command, "--")+1:]
	program.LivenessProbe, program.ReadinessProbe = nil, nil
	// As long as its Pod stops, it would run beside a wrapped one.
	program.Lifecycle = &corev1.Lifecycle{PreStop: &corev1.LifecycleHandler{Sleep: &corev1.SleepAction{Seconds: 20}}}
	i.must(i.prepare(i.Context(), 2))
	i.must(i.client.Create(i.Context(), unwrapped))
	i.waitFor("the unwrapped program to run", func(now twinSample) bool { return now.working != nil })

	wrapped := i.workloadOf(nextRelease).(*appsv1.Deployment)
	wrapped.APIVersion, wrapped.Kind = "apps/v1", "Deployment"
	manifest, err := yaml.Marshal(wrapped)
	i.must(err)
	i.reader.types("If the program already runs without", "my-program.yaml", i.reader.has("wrapped.yaml", string(manifest)),
		"my-program", wrapped.Name, "kubectl ", "kubectl --namespace="+i.namespace+" ")
	i.waitFor("the wrapped program to serve", servedBy(nextRelease))
	if outcome := i.takeOutcome(rolloutComplete, 0); outcome.overlaps > 0 {
		i.Errorf("both programs ran in %d samples", outcome.overlaps)
	}
}

func programWithoutAPortRollsOut(i *incident) {
	var portless corev1.Container
	i.must(yaml.UnmarshalStrict([]byte(i.block(programPage, "For a program without a port", "yaml")), &portless))
	// The server stands for the program. Only the test knows of its port.
	program := i.program()
	own := program.Command[slices.Index(program.Command, "--"):]
	program.Command = slices.Concat(portless.Command[:slices.Index(portless.Command, "--")], []string{"--service=web:http=8080"}, own)
	program.LivenessProbe, program.ReadinessProbe = portless.LivenessProbe, portless.ReadinessProbe
	i.begin()
	result, err := i.rollOutBroken(i.Context())
	i.must(err)
	if i.waitFor("the first release to serve again", servedBy(firstRelease)); result != rolloutStopped {
		i.Errorf("the broken rollout is %s", result)
	}
	_, err = i.rollOut(i.Context(), nextRelease)
	i.must(err)
}
