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
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/support/prerequisite"
)

const trialsPage = "docs/reference/trials.md"

// TestRemedies runs each remedy of "What trials do not protect" as it is printed, through the incident that it is for.
func TestRemedies(t *testing.T) {
	t.Parallel()
	site := newIncidentSite(t)
	startCoordinators(t, t.Context(), site.cluster.Nodes[0], 1, append(patientLock(site.cluster), "--watch-pods")...)

	var all together
	for name, play := range map[string]func(*incident){
		"an init container finds a wrong Secret":     initContainerFindsWrongSecret,
		"the health check finds a wrong Secret":      healthCheckFindsWrongSecret,
		"each release has its own ConfigMap":         releaseHasOwnConfigMap,
		"a broken proxy is a native sidecar":         brokenProxyIsNativeSidecar,
		"a DaemonSet has no readiness check":         daemonSetHasNoReadinessCheck,
		"an undo ends the outages of a slow program": undoEndsOutages,
	} {
		all.run(t, name, func(t *testing.T) { play(site.newIncident(t)) })
	}
	all.Wait()
}

func initContainerFindsWrongSecret(i *incident) {
	i.merge(&i.deployment.Spec.Template, i.block(trialsPage, "### A wrong Secret", "yaml"))
	drainAfterWrongSecret(i)
}

func healthCheckFindsWrongSecret(i *incident) {
	// The page quotes the flag's value for a shell, and a manifest has none.
	flag := strings.ReplaceAll(i.codeAfter("If your image has a shell"), "'", "")
	i.program().Command = slices.Insert(i.program().Command, slices.Index(i.program().Command, "--"), flag)
	drainAfterWrongSecret(i)
}

func drainAfterWrongSecret(i *incident) {
	setFault := i.readsFaultFromSecret()
	i.objects = append(i.objects, &policyv1.PodDisruptionBudget{
		Name: "one-at-a-time",
		Spec: policyv1.PodDisruptionBudgetSpec{Selector: i.deployment.Spec.Selector, MaxUnavailable: new(intstr.FromInt32(1))},
	})
	i.begin()
	good := i.latestSample().pods

	setFault("hangs")
	i.waitFor("the budget to allow the first eviction", func(twinSample) bool { return i.evicts(good[0]) })
	i.waitFor("a new Pod to check the wrong Secret, and the last good Pod to serve", func(now twinSample) bool {
		replaced := slices.ContainsFunc(now.pods, func(pod corev1.Pod) bool {
			hasChecked := restartsOf(&pod) > 0 || pod.Status.Phase == corev1.PodRunning
			return pod.UID != good[0].UID && pod.UID != good[1].UID && hasChecked
		})
		return replaced && now.answered && now.working != nil && now.working.UID == good[1].UID
	})
	i.holds("the budget refuses the next eviction, and the program serves", func(now twinSample) bool { return !i.evicts(good[1]) && now.answered })
}

func releaseHasOwnConfigMap(i *incident) {
	const folder, file = "/var/run/settings", "settings.conf"
	first := &corev1.ConfigMap{Name: "settings-v1", Data: map[string]string{file: ""}}
	i.objects = append(i.objects, first)
	pod := &i.deployment.Spec.Template.Spec
	pod.Volumes = append(pod.Volumes, corev1.Volume{Name: "settings",
		ConfigMap: &corev1.ConfigMapVolumeSource{Name: first.Name}})
	i.program().VolumeMounts = append(i.program().VolumeMounts, corev1.VolumeMount{Name: "settings", MountPath: folder})
	i.program().Args = []string{"--fault-file=" + filepath.Join(folder, file)}
	i.begin()
	good := i.latestSample().pods

	i.reader.has(file, "exits")
	i.types("### A changed ConfigMap")
	i.awaitFailedTrial()
	i.waitFor("the old release to serve again", func(now twinSample) bool { return now.answered })
	if left := i.latestSample().pods; !containsPods(left, good) {
		i.Errorf("a Pod of the old release is gone: %s", i.latestSample())
	}
}

func brokenProxyIsNativeSidecar(i *incident) {
	i.merge(&i.deployment.Spec.Template, i.block(trialsPage, "### A broken proxy", "yaml"))
	proxy := &i.deployment.Spec.Template.Spec.InitContainers[0]
	proxy.Args = []string{"--port=" + proxy.StartupProbe.TCPSocket.Port.String()}
	i.begin()

	// A proxy that hangs needs the startup probe: one that exits might also hold the Pod back by luck.
	proxy.Env = []corev1.EnvVar{{Name: "FAULT", Value: "hangs"}}
	i.must(i.deploy(i.Context(), nextRelease))
	i.waitFor("the broken proxy to run", func(now twinSample) bool {
		return slices.ContainsFunc(now.pods, func(pod corev1.Pod) bool {
			sidecars := pod.Status.InitContainerStatuses
			return releaseOf(&pod) == nextRelease && len(sidecars) > 0 && sidecars[0].State.Running != nil
		})
	})
	i.holds("the old release serves in a ready Pod", func(now twinSample) bool {
		return now.working != nil && releaseOf(now.working) == firstRelease && containersReady(now.working)
	})
}

func daemonSetHasNoReadinessCheck(i *incident) {
	i.stopRolloutOfDaemonSet()
	i.must(i.client.Update(i.Context(), i.daemonSetOf(nextRelease)))
	i.waitFor("a good release to replace all Pods", servesWith(nextRelease, daemonSetNodes))
}

const daemonSetNodes = 3

// stopRolloutOfDaemonSet installs a DaemonSet as the page says, and rolls out a broken release until its trial has failed.
func (i *incident) stopRolloutOfDaemonSet() {
	leftOut := i.codeAfter("In a DaemonSet, leave out")
	i.program().Command = slices.DeleteFunc(i.program().Command, func(word string) bool { return strings.HasPrefix(word, leftOut+"=") })
	i.program().Args = []string{"--start-time=5s"}
	release := slices.IndexFunc(i.program().Env, func(v corev1.EnvVar) bool { return v.Name == "RELEASE" })
	i.program().Env[release].ValueFrom.FieldRef.FieldPath = "metadata.labels['" + appsv1.ControllerRevisionHashLabelKey + "']"
	i.must(i.prepare(i.Context(), daemonSetNodes))
	i.must(i.client.Create(i.Context(), i.daemonSetOf(firstRelease)))
	i.waitFor("the first release to serve", servesWith(firstRelease, daemonSetNodes))

	i.must(i.client.Update(i.Context(), i.daemonSetOf(brokenRelease)))
	i.awaitFailedTrial()
	i.waitFor("the old release to serve again, with all Pods but one", servesWith(firstRelease, daemonSetNodes-1))
}

func (i *incident) daemonSetOf(release twinRelease) *appsv1.DaemonSet {
	d := i.workloadOf(release).(*appsv1.Deployment)
	d.Spec.Template.Spec.Affinity = nil
	return &appsv1.DaemonSet{ObjectMeta: d.ObjectMeta, Spec: appsv1.DaemonSetSpec{Selector: d.Spec.Selector, Template: d.Spec.Template}}
}

func servesWith(release twinRelease, ready int) func(twinSample) bool {
	return func(now twinSample) bool { return now.answered && countReady(now.pods, release) == ready }
}

func undoEndsOutages(i *incident) {
	const startTime = 15 * time.Second
	i.program().Args = []string{"--start-time=" + startTime.String()}
	i.begin()

	// The undo can take two starts, since a second trial can beat the readiness probe. So do not shorten the progress deadline.
	broken := i.workloadOf(brokenRelease).(*appsv1.Deployment)
	broken.Spec.ProgressDeadlineSeconds = i.deployment.Spec.ProgressDeadlineSeconds
	i.must(i.client.Update(i.Context(), broken))
	i.waitFor("the trial to stop the program", func(now twinSample) bool { return now.working == nil })
	stopped := time.Now()
	i.awaitFailedTrial()
	i.types("### A program that starts slowly")
	hasFailedThirdTrial := func(pod corev1.Pod) bool { return releaseOf(&pod) == brokenRelease && restartsOf(&pod) > 2 }
	i.waitFor("the old release to serve, and the broken Pod to go", func(now twinSample) bool {
		if slices.ContainsFunc(now.pods, hasFailedThirdTrial) {
			i.Fatalf("more than one trial has followed the undo: %s", now)
		}
		return now.answered && len(now.pods) == int(i.replicas) && countReady(now.pods, firstRelease) == len(now.pods)
	})
	i.Logf("the program was back %s after it was stopped", time.Since(stopped).Round(time.Second))

	// While the rollout lasted, some of these Pods would have had a trial at once.
	i.reader.runs("kubectl --namespace=" + i.namespace + " scale deployment example-exec --replicas=4")
	i.holds("the program serves", func(now twinSample) bool { return now.answered })
}

// incident is the manual's wrapped server, which a test changes before it calls begin.
type incident struct {
	twinManual
	*twin
	reader *reader
}

// newIncidentSite returns a cluster with config/policy and no coordinator, whose images have the programs that the page names.
func newIncidentSite(t *testing.T) *twinSite {
	if why := framework.NoPodSandboxes(t.Context()); why != nil {
		prerequisite.Missing(t, fmt.Errorf("only root can give each Pod a network of its own: %w", why))
	}
	m := twinManual{t}
	wrapper, err := framework.BuildProgram(t.Context())
	m.must(err)
	server, err := framework.BuildServer(t.Context())
	m.must(err)
	return newTwinSite(t, twinPrograms{images: framework.Images{
		Entrypoints: map[string]string{"my-proxy": server},
		Files: map[string]string{
			"/program/candidate": wrapper, "/whoami": server, "/my-program": server,
			"--health-cmd=/my-program --check": "--health-cmd=" + server + " --check",
		},
	}})
}

func (s *twinSite) newIncident(t *testing.T) *incident {
	m := twinManual{t}
	return &incident{twinManual: m, twin: s.newTwin(t, m.wrappedServer(), 2), reader: newReader(t, s.cluster.Nodes[0], trialsPage)}
}

// begin installs the first release, and waits until it serves.
func (i *incident) begin() {
	i.Helper()
	_, err := i.twin.install(i.Context())
	i.must(err)
}

// readsFaultFromSecret returns a function that sets what the program does wrong in containers that start afterwards; "" for nothing.
func (i *incident) readsFaultFromSecret() (setFault func(string)) {
	secret := &corev1.Secret{Namespace: i.namespace, Name: "credentials"}
	i.program().EnvFrom = []corev1.EnvFromSource{{SecretRef: &corev1.SecretEnvSource{Name: secret.Name}}}
	i.objects = append(i.objects, secret)
	return func(fault string) {
		i.Helper()
		secret.StringData = map[string]string{"FAULT": fault}
		i.must(i.client.Update(i.Context(), secret))
	}
}

// types runs the page's commands after a sentence, in the incident's namespace.
func (i *incident) types(sentence string) {
	i.Helper()
	i.reader.types(sentence, "kubectl ", "kubectl --namespace="+i.namespace+" ")
}

// codeAfter returns the first code span after a sentence of the page.
func (i *incident) codeAfter(sentence string) string {
	i.Helper()
	text, err := os.ReadFile(filepath.Join("../..", trialsPage))
	i.must(err)
	_, rest, _ := strings.Cut(strings.Join(strings.Fields(string(text)), " "), sentence)
	parts := strings.SplitN(rest, "`", 3)
	if len(parts) < 3 {
		i.Fatalf("%s has no code after %q", trialsPage, sentence)
	}
	return parts[1]
}

func (i *incident) waitFor(what string, is func(twinSample) bool) {
	i.Helper()
	i.must(i.await(i.Context(), what, is))
}

// holds checks a condition for longer than a new Pod needs to become ready, or to have its trial.
func (i *incident) holds(what string, is func(twinSample) bool) {
	i.Helper()
	for end, ticks := time.Now().Add(15*time.Second), time.Tick(samplePeriod); time.Now().Before(end); <-ticks {
		if now := i.latestSample(); !is(now) {
			i.Fatalf("it is no longer true that %s: %s", what, now)
		}
	}
}

// awaitFailedTrial waits until a program has exited. That ends its container too, which the kubelet starts again.
func (i *incident) awaitFailedTrial() {
	i.Helper()
	i.waitFor("the trial to fail", func(now twinSample) bool {
		return slices.ContainsFunc(now.pods, hasRestarted)
	})
}

// evicts returns false if a disruption budget refuses.
func (i *incident) evicts(pod corev1.Pod) bool {
	i.Helper()
	// The typed client would wait and retry for as long as the refusal's Retry-After says.
	err := i.cluster.Nodes[0].Clientset().CoreV1().RESTClient().Post().Namespace(pod.Namespace).Resource("pods").Name(pod.Name).SubResource("eviction").
		Body(&policyv1.Eviction{Name: pod.Name}).MaxRetries(0).Do(i.Context()).Error()
	if apierrors.HasStatusCause(err, policyv1.DisruptionBudgetCause) {
		return false
	}
	i.must(err)
	return true
}

func releaseOf(pod *corev1.Pod) twinRelease { return twinRelease(pod.Labels[versionLabel]) }

func countReady(pods []corev1.Pod, release twinRelease) (n int) {
	for _, pod := range pods {
		if releaseOf(&pod) == release && pod.DeletionTimestamp == nil && containersReady(&pod) {
			n++
		}
	}
	return n
}

func containsPods(pods, wanted []corev1.Pod) bool {
	return !slices.ContainsFunc(wanted, func(want corev1.Pod) bool {
		return !slices.ContainsFunc(pods, func(pod corev1.Pod) bool { return pod.UID == want.UID && pod.DeletionTimestamp == nil })
	})
}
