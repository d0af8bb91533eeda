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
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/support/prerequisite"
)

// The steps of "A controller that is ready only while it leads".
const (
	selectTheLabel      = "First add the permissions"
	wrapTheController   = "Then wrap the controller"
	unwrapTheController = "### Go back"
)

// TestControllerThatIsReadyOnlyAsLeader follows docs/tasks/route-traffic.md, from a running controller whose rollout hangs.
func TestControllerThatIsReadyOnlyAsLeader(t *testing.T) {
	t.Parallel()
	i := newElectingServer(t)
	const nodes = 6
	i.must(i.prepare(i.Context(), nodes))
	i.must(i.client.Create(i.Context(), i.workloadOf(firstRelease)))
	i.waitFor("the leader to serve", servedBy(firstRelease))
	i.must(i.deploy(i.Context(), nextRelease))
	i.holds("the rollout waits, while the old leader serves", func(now twinSample) bool {
		return i.rolloutIn(now) == rolloutUnderWay && servedBy(firstRelease)(now)
	})

	inNamespace := []string{"kubectl ", "kubectl --namespace=" + i.namespace + " "}
	i.reader.types(selectTheLabel, append(inNamespace, "default:web", i.namespace+":web")...)
	i.holds("the old leader still serves", servedBy(firstRelease))
	i.reader.follows(wrapTheController, inNamespace...)
	i.awaitOnlyLeaderSelected()

	i.reader.runs(fmt.Sprintf("kubectl --namespace=%[1]s rollout restart deployment/web; kubectl --namespace=%[1]s rollout status deployment/web", i.namespace))
	i.awaitOnlyLeaderSelected()

	former := i.latestSample().working.DeepCopy()
	webhook := i.breakUpdatesOf(former)
	i.must(i.client.Delete(i.Context(), former))
	leadsWithoutTraffic := func(now twinSample) bool { return now.working != nil && now.working.UID != former.UID && !now.answered }
	i.waitFor("another Pod to lead", leadsWithoutTraffic)
	i.holds("the new leader runs, but gets no traffic", leadsWithoutTraffic)
	i.must(i.client.Delete(i.Context(), webhook))
	i.awaitOnlyLeaderSelected()

	// The restart was another rollout.
	i.reader.types(unwrapTheController, append(inNamespace, "undo deployment/web", "undo deployment/web --to-revision=2")...)
	i.awaitUnwrapped(nextRelease)

	if outcome := i.takeOutcome(rolloutComplete, 0); outcome.overlaps > 0 {
		t.Errorf("two replicas worked at once in %d samples", outcome.overlaps)
	}
}

// The controller's own container meets the namespace's demands, so nothing is inherited by the container that the page adds.
func TestControllerIsWrappedAndUnwrappedInARestrictedNamespace(t *testing.T) {
	t.Parallel()
	i := newElectingServer(t)
	const nodes = 4
	i.must(i.prepare(i.Context(), nodes))
	i.restrictNamespace()
	i.must(i.client.Create(i.Context(), i.workloadOf(firstRelease)))
	i.awaitUnwrapped(firstRelease)

	inNamespace := []string{"kubectl ", "kubectl --namespace=" + i.namespace + " "}
	i.reader.types(selectTheLabel, append(inNamespace, "default:web", i.namespace+":web")...)
	i.reader.follows(wrapTheController, inNamespace...)
	i.awaitOnlyLeaderSelected()
	i.reader.sees("on proof of death, when container manager", i.reader.runs("kubectl lease-coordinator explain "+i.namespace+"/web"))

	i.reader.types(unwrapTheController, inNamespace...)
	i.awaitUnwrapped(firstRelease)
	if outcome := i.takeOutcome(rolloutComplete, 0); outcome.overlaps > 0 {
		t.Errorf("two replicas worked at once in %d samples", outcome.overlaps)
	}
}

// restrictNamespace enforces the Pod Security level restricted and a quota, and makes the program's container comply with both.
func (i *incident) restrictNamespace() {
	i.Helper()
	awaitRefusal := func(cause string) {
		i.Helper()
		i.waitFor("a refusal that says "+cause, func(twinSample) bool {
			pod := &corev1.Pod{Namespace: i.namespace, Name: "probe", Spec: *i.deployment.Spec.Template.Spec.DeepCopy()}
			err := i.client.Create(i.Context(), pod, client.DryRunAll)
			return apierrors.IsForbidden(err) && strings.Contains(err.Error(), cause)
		})
	}
	i.reader.runs("kubectl label namespace " + i.namespace + " pod-security.kubernetes.io/enforce=restricted")
	awaitRefusal("violates PodSecurity")
	i.program().SecurityContext = &corev1.SecurityContext{
		RunAsNonRoot: new(true), AllowPrivilegeEscalation: new(false),
		SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
		Capabilities:   &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
	}

	// No quota controller runs here, so the usage never falls, and the test writes the first status.
	quota := &corev1.ResourceQuota{Namespace: i.namespace, Name: "compute"}
	hard, used := corev1.ResourceList{}, corev1.ResourceList{}
	for _, name := range []corev1.ResourceName{corev1.ResourceRequestsCPU, corev1.ResourceRequestsMemory, corev1.ResourceLimitsCPU, corev1.ResourceLimitsMemory} {
		hard[name], used[name] = resource.MustParse("100G"), resource.MustParse("0")
	}
	quota.Spec.Hard = hard
	i.must(i.client.Create(i.Context(), quota))
	quota.Status = corev1.ResourceQuotaStatus{Hard: hard, Used: used}
	i.must(i.client.Status().Update(i.Context(), quota))
	awaitRefusal("failed quota")
	i.program().Resources.Limits = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("100m"), corev1.ResourceMemory: resource.MustParse("64Mi")}
}

// awaitUnwrapped waits until all replicas run without the wrapper, and the Service answers from one of that release.
func (i *incident) awaitUnwrapped(release twinRelease) {
	i.Helper()
	i.waitFor("the controller to serve by its own election", func(now twinSample) bool {
		isWrapped := func(pod corev1.Pod) bool { return len(pod.Spec.InitContainers) > 0 }
		return servedBy(release)(now) && len(now.pods) == int(i.replicas) && !slices.ContainsFunc(now.pods, isWrapped)
	})
}

// newElectingServer returns the page's controller, not yet installed, in a cluster with a coordinator.
func newElectingServer(t *testing.T) *incident {
	t.Helper()
	if why := framework.NoPodSandboxes(t.Context()); why != nil {
		prerequisite.Missing(t, fmt.Errorf("only root can give each Pod a network of its own: %w", why))
	}
	m := twinManual{t}
	wrapper, err := framework.BuildProgram(t.Context())
	m.must(err)
	controller, err := framework.BuildElectingServer(t.Context())
	m.must(err)
	site := newTwinSite(t, twinPrograms{images: framework.Images{
		Entrypoints: map[string]string{"lease-candidate": wrapper},
		// These kubelets mount no volumes, so all Pods share the file that their init containers install.
		Files: map[string]string{"/manager": controller, "/program/candidate": filepath.Join(t.TempDir(), "candidate")},
	}})
	startCoordinators(t, t.Context(), site.cluster.Nodes[0], 1, append(patientLock(site.cluster), "--watch-pods")...)
	r := newReader(t, site.cluster.Nodes[0], trafficPage)
	r.waits = 2 * time.Minute
	return &incident{twinManual: m, twin: site.newTwin(t, m.install(readObjects(t, "testdata/twins/electing-server.yaml")), 2), reader: r}
}

// awaitOnlyLeaderSelected waits until all replicas are ready, and the Service answers from the only Pod with the label, which leads.
func (i *incident) awaitOnlyLeaderSelected() {
	i.Helper()
	i.waitFor("only the leader to have the label, and to serve", func(now twinSample) bool {
		amiss := slices.ContainsFunc(now.pods, func(pod corev1.Pod) bool {
			leads := now.working != nil && now.working.UID == pod.UID
			return !containersReady(&pod) || leads != (pod.Labels[leaderLabel] == "true")
		})
		return now.answered && len(now.pods) == int(i.replicas) && !amiss
	})
}

// breakUpdatesOf installs a fail-closed webhook for updates of the Pods in a Pod's namespace, whose server answers no review, and waits
// until it refuses one.
func (i *incident) breakUpdatesOf(pod *corev1.Pod) client.Object {
	i.Helper()
	down := httptest.NewUnstartedServer(http.NotFoundHandler())
	// The API server does not trust its certificate, which it would log at each attempt.
	down.Config.ErrorLog = log.New(io.Discard, "", 0)
	down.StartTLS()
	i.Cleanup(down.Close)
	webhook := &admissionv1.ValidatingWebhookConfiguration{
		Name: i.namespace,
		Webhooks: []admissionv1.ValidatingWebhook{{
			Name:              "pods.example.com",
			ClientConfig:      admissionv1.WebhookClientConfig{URL: &down.URL},
			NamespaceSelector: &metav1.LabelSelector{MatchLabels: map[string]string{corev1.LabelMetadataName: i.namespace}},
			Rules: []admissionv1.RuleWithOperations{{
				Operations: []admissionv1.OperationType{admissionv1.Update},
				APIGroups:  []string{""}, APIVersions: []string{"v1"}, Resources: []string{"pods"},
			}},
			FailurePolicy: new(admissionv1.Fail), SideEffects: new(admissionv1.SideEffectClassNone), AdmissionReviewVersions: []string{"v1"},
		}},
	}
	i.must(i.client.Create(i.Context(), webhook))
	i.waitFor("the webhook to apply", func(twinSample) bool {
		patch := client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"labels":{"probe":"true"}}}`))
		return apierrors.IsInternalError(i.client.Patch(i.Context(), pod.DeepCopy(), patch, client.DryRunAll))
	})
	return webhook
}
