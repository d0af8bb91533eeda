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
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	toolscache "k8s.io/client-go/tools/cache"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// samplePeriod is how often a twin gets a request. A busy machine leaves samples out, and so does not add to the counts.
const samplePeriod = 500 * time.Millisecond

// workPort is open in a Pod while its program does the leader's work.
const workPort = "8080"

// twin is one workload in a namespace of its own, and what is seen of it.
type twin struct {
	*twinSite
	installation
	namespace string
	replicas  int32
	// generation is the workload's, after the last deploy.
	generation int64
	// requests counts those that were sent, to take turns among the endpoints.
	requests int

	mu      sync.Mutex
	latest  twinSample
	outcome twinOutcome
	// restarts has those of each Pod that were counted already.
	restarts map[types.UID]int
}

// twinSample is a twin at one moment.
type twinSample struct {
	at   time.Time
	pods []corev1.Pod
	// answered says that a request to the Service succeeded.
	answered bool
	// working is a Pod whose workPort is open; nil for none.
	working *corev1.Pod
	// overlap says that it was open in two Pods at once.
	overlap bool
	// rollout is about the workload's generation observed.
	rollout  rolloutResult
	observed int64
	// policyHasLeader says that every policy is ready and has a leader. It is true without a policy.
	policyHasLeader bool
}

func (s twinSample) String() string {
	text := fmt.Sprintf("the rollout is %s, the Service answers: %t, a replica works: %t, the policy is ready with a leader: %t", s.rollout, s.answered, s.working != nil, s.policyHasLeader)
	for _, pod := range s.pods {
		text += fmt.Sprintf("\n%s: release %s, %s, ready: %t, %d restarts", pod.Name, pod.Labels[versionLabel], pod.Status.Phase, containersReady(&pod), restartsOf(&pod))
	}
	return text
}

// twinOutcome sums up the samples of one column.
type twinOutcome struct {
	result rolloutResult
	// refused counts the requests that failed, and idle the samples in which no replica worked.
	refused, idle int
	// overlaps counts the samples in which two replicas worked.
	overlaps int
	// releases has each release that worked, in order.
	releases []twinRelease
	// took is how long the column lasted for this twin.
	took time.Duration
	// restarts counts only those of good releases. How often a broken one starts is up to the kubelet's back-off.
	restarts int
	// goodPods is how many Pods of a good release there are in the end.
	goodPods int
	// policy has every state that the policy was in, in order.
	policy []string
}

const policyIsReady = "Ready"

// newTwin returns a twin that is not installed yet, and samples it until the test ends.
func (s *twinSite) newTwin(t *testing.T, of installation, replicas int32) *twin {
	w := &twin{twinSite: s, installation: of, namespace: framework.NewNamespace(t, s.cluster), replicas: replicas, restarts: map[types.UID]int{}}
	policies, err := s.cache.GetInformer(t.Context(), &v1alpha1.LeasePolicy{})
	if err == nil {
		// Flux fails at the first bad status, however short-lived, so samples would not do.
		_, err = policies.AddEventHandler(toolscache.ResourceEventHandlerFuncs{
			AddFunc:    func(policy any) { w.notePolicy(policy.(*v1alpha1.LeasePolicy)) },
			UpdateFunc: func(_, policy any) { w.notePolicy(policy.(*v1alpha1.LeasePolicy)) },
		})
	}
	if err != nil {
		t.Fatal(err)
	}
	inBackground(t, func(ctx context.Context) error {
		for ticks := time.Tick(samplePeriod); ctx.Err() == nil; <-ticks {
			now, err := w.sample(ctx)
			if err != nil {
				return err
			}
			w.count(now)
		}
		return nil
	})
	return w
}

// sample does what the twin's users do.
func (w *twin) sample(ctx context.Context) (twinSample, error) {
	now := twinSample{at: time.Now()}
	var pods corev1.PodList
	var endpoints discoveryv1.EndpointSliceList
	var policies v1alpha1.LeasePolicyList
	var deployments appsv1.DeploymentList
	var sets appsv1.StatefulSetList
	var err error
	for _, list := range []client.ObjectList{&pods, &endpoints, &policies, &deployments, &sets} {
		err = errors.Join(err, w.cache.List(ctx, list, client.InNamespace(w.namespace), client.UnsafeDisableDeepCopy))
	}
	now.pods = pods.Items
	now.answered = w.request(ctx, endpoints.Items)
	for _, pod := range now.pods {
		if w.works(ctx, &pod) {
			// The other may have stopped since it was asked.
			now.overlap = now.overlap || now.working != nil && w.works(ctx, now.working)
			now.working = &pod
		}
	}
	now.policyHasLeader = !slices.ContainsFunc(policies.Items, func(p v1alpha1.LeasePolicy) bool {
		return policyState(&p) != policyIsReady || !meta.IsStatusConditionTrue(p.Status.Conditions, v1alpha1.LeasePolicyHasLeader)
	})
	for _, d := range deployments.Items {
		now.observed = d.Status.ObservedGeneration
		now.rollout = deploymentRollout(&d)
	}
	for _, s := range sets.Items {
		now.observed = s.Status.ObservedGeneration
		now.rollout = statefulSetRollout(&s, now.pods)
	}
	return now, err
}

func (w *twin) works(ctx context.Context, pod *corev1.Pod) bool {
	conn, err := w.kubelets.DialContext(ctx, "tcp", net.JoinHostPort(pod.Status.PodIP, workPort))
	return err == nil && conn.Close() == nil
}

// request sends one request to the Service. As kube-proxy does, it takes a terminating endpoint only if none is ready. The port's name is
// the scheme, and a port without a name is for HTTP.
func (w *twin) request(ctx context.Context, endpoints []discoveryv1.EndpointSlice) (answered bool) {
	var ready, terminating []string
	for _, slice := range endpoints {
		for _, port := range slice.Ports {
			scheme := "http"
			if ptr.Deref(port.Name, "") == "https" {
				scheme = "https"
			}
			for _, e := range slice.Endpoints {
				switch url := scheme + "://" + net.JoinHostPort(e.Addresses[0], strconv.Itoa(int(*port.Port))); {
				case ptr.Deref(e.Conditions.Ready, true):
					ready = append(ready, url)
				case ptr.Deref(e.Conditions.Serving, true) && ptr.Deref(e.Conditions.Terminating, false):
					terminating = append(terminating, url)
				}
			}
		}
	}
	urls := ready
	if len(urls) == 0 {
		urls = terminating
	}
	if len(urls) == 0 {
		return false
	}
	w.requests++
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, urls[w.requests%len(urls)], nil)
	if err != nil {
		return false
	}
	response, err := w.toPods.Do(request)
	if err != nil {
		return false
	}
	defer response.Body.Close()
	return response.StatusCode == http.StatusOK
}

func deploymentRollout(d *appsv1.Deployment) rolloutResult {
	switch s, want := d.Status, *d.Spec.Replicas; {
	case s.UpdatedReplicas == want && s.Replicas == want && s.AvailableReplicas == want:
		return rolloutComplete
	case slices.ContainsFunc(s.Conditions, func(c appsv1.DeploymentCondition) bool { return c.Reason == "ProgressDeadlineExceeded" }):
		return rolloutStopped
	}
	return rolloutUnderWay
}

// statefulSetRollout takes a crash loop for the end of a rollout, since a StatefulSet has no deadline.
func statefulSetRollout(set *appsv1.StatefulSet, pods []corev1.Pod) rolloutResult {
	switch s, want := set.Status, *set.Spec.Replicas; {
	case s.UpdatedReplicas == want && s.AvailableReplicas == want && s.CurrentRevision == s.UpdateRevision:
		return rolloutComplete
	case slices.ContainsFunc(pods, func(pod corev1.Pod) bool { return restartsOf(&pod) >= 2 }):
		return rolloutStopped
	}
	return rolloutUnderWay
}

func restartsOf(pod *corev1.Pod) (n int) {
	for _, s := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		n += int(s.RestartCount)
	}
	return n
}

func policyState(policy *v1alpha1.LeasePolicy) string {
	conditions := policy.Status.Conditions
	switch ready := meta.FindStatusCondition(conditions, v1alpha1.LeasePolicyReady); {
	case meta.IsStatusConditionTrue(conditions, v1alpha1.LeasePolicyStalled):
		return "Stalled"
	case ready == nil:
		return "without a status"
	case !meta.IsStatusConditionTrue(conditions, v1alpha1.LeasePolicyReady):
		return "not ready: " + ready.Reason
	}
	return policyIsReady
}

func (w *twin) notePolicy(policy *v1alpha1.LeasePolicy) {
	if policy.Namespace != w.namespace {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.outcome.policy = slices.Compact(append(w.outcome.policy, policyState(policy)))
}

// count adds a sample to the outcome.
func (w *twin) count(now twinSample) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.latest = now
	if !now.answered {
		w.outcome.refused++
	}
	if now.working == nil {
		w.outcome.idle++
	} else {
		w.outcome.releases = slices.Compact(append(w.outcome.releases, twinRelease(now.working.Labels[versionLabel])))
	}
	if now.overlap {
		w.outcome.overlaps++
	}
	w.outcome.goodPods = 0
	for _, pod := range now.pods {
		if twinRelease(pod.Labels[versionLabel]).fault() != "" {
			continue
		}
		w.outcome.restarts += restartsOf(&pod) - w.restarts[pod.UID]
		w.restarts[pod.UID] = restartsOf(&pod)
		if pod.DeletionTimestamp == nil {
			w.outcome.goodPods++
		}
	}
}

func (w *twin) latestSample() twinSample {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.latest
}

// takeOutcome returns the outcome so far, and begins the next one.
func (w *twin) takeOutcome(result rolloutResult, took time.Duration) twinOutcome {
	w.mu.Lock()
	defer w.mu.Unlock()
	outcome := w.outcome
	outcome.result = result
	outcome.took = took
	w.outcome = twinOutcome{policy: slices.Clone(outcome.policy[max(0, len(outcome.policy)-1):])}
	return outcome
}
