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
	"time"

	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// TestRecreateInsteadOfTrials follows "Roll out without trials" of docs/tasks/any-program.md. A good release rolls out. A broken one
// never finishes its rollout, and is undone.
func TestRecreateInsteadOfTrials(t *testing.T) {
	t.Parallel()
	site := newIncidentSite(t)
	startCoordinators(t, t.Context(), site.cluster.Nodes[0], 1, append(patientLock(site.cluster), "--watch-pods")...)

	var all together
	all.run(t, "with a trial, for comparison", func(t *testing.T) {
		site.beginAsPrinted(t).rollOutGoodRelease()
	})
	for _, broken := range []twinRelease{brokenRelease, hungRelease} {
		all.run(t, "a release that "+broken.fault(), func(t *testing.T) {
			i := site.beginAsPrinted(t)
			i.switchToRecreate()
			i.rollOutGoodRelease()

			i.reader.sees("rolled back", i.rollOutOrUndo(broken))
			i.waitFor("the good release to serve again", func(now twinSample) bool {
				return servedBy(nextRelease)(now) && countReady(now.pods, nextRelease) == int(i.replicas)
			})
		})
	}
	all.Wait()
}

// beginAsPrinted installs the page's Deployment, with the page's number of replicas.
func (s *twinSite) beginAsPrinted(t *testing.T) *incident {
	i := s.newIncident(t)
	i.reader = i.reader.on(programPage)
	i.reader.waits = 2 * time.Minute
	i.replicas = *i.deployment.Spec.Replicas
	i.begin()
	return i
}

// rollOutGoodRelease also logs the interruption, which the page quotes.
func (i *incident) rollOutGoodRelease() {
	i.Helper()
	i.takeOutcome(rolloutComplete, 0)
	i.reader.sees("successfully rolled out", i.rollOutOrUndo(nextRelease))
	i.waitFor("the good release to serve", servedBy(nextRelease))
	outcome := i.takeOutcome(rolloutComplete, 0)
	i.Logf("no program ran for %s, and requests failed for %s", time.Duration(outcome.idle)*samplePeriod, time.Duration(outcome.refused)*samplePeriod)
}

// switchToRecreate patches the running Deployment, and changes the manifest of later releases, as the page says.
func (i *incident) switchToRecreate() {
	i.Helper()
	i.types("### Roll out without trials")
	var patched appsv1.Deployment
	i.must(i.client.Get(i.Context(), client.ObjectKey{Namespace: i.namespace, Name: i.deployment.Name}, &patched))
	i.deployment.Spec.Strategy, i.deployment.Spec.MinReadySeconds = patched.Spec.Strategy, patched.Spec.MinReadySeconds
	i.program().Command[slices.Index(i.program().Command, "--release=$(RELEASE)")] = "--release=none"
}

// rollOutOrUndo deploys a release, waits for it with the page's command, and returns what that prints.
func (i *incident) rollOutOrUndo(release twinRelease) string {
	i.Helper()
	deployment := i.workloadOf(release).(*appsv1.Deployment)
	// workloadOf shortens the deadline of a broken release, which the page does not.
	deployment.Spec.ProgressDeadlineSeconds = nil
	i.must(i.client.Update(i.Context(), deployment))
	return i.reader.types("So wait with a timeout", "kubectl ", "kubectl --namespace="+i.namespace+" ")
}
