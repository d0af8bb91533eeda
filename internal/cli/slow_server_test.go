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

package cli

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/spf13/cobra"
	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/cli/adopt"
	"github.com/lease-coordinator/coordinator/internal/config"
	"github.com/lease-coordinator/coordinator/test/support/kubelet"
)

// slowServer is a read-only API server for tests in virtual time. It answers each request after the same delay, so the time that a
// command takes counts the requests that waited for one another.
type slowServer struct {
	delay time.Duration
	// hangs, forbids and fails, if set, choose the requests that are never answered, that are forbidden, and that get an internal error.
	hangs, forbids, fails func(*http.Request) bool

	// objects are by resource. The Leases in renewed always look as if they had just been renewed.
	objects map[string][]client.Object
	renewed map[client.Object]bool

	mu                     sync.Mutex
	requests               []string
	inFlight, mostInFlight int
	podsSent               int
}

var slowServerKinds = map[string]string{
	"leases": "Lease", "leasecandidates": "LeaseCandidate", "leasepolicies": "LeasePolicy", "leasehistories": "LeaseHistory", "pods": "Pod", "nodes": "Node",
	"deployments": "Deployment", "replicasets": "ReplicaSet",
}

// newSlowServer returns a server with an active coordinator that watches Pods, and the Nodes a and b.
func newSlowServer(t *testing.T, delay time.Duration) *slowServer {
	t.Helper()
	s := &slowServer{delay: delay, objects: map[string][]client.Object{}, renewed: map[client.Object]bool{}}
	configuration, err := config.NewFlags().Load()
	if err != nil {
		t.Fatal(err)
	}
	configuration.WatchPods = true
	const holder = v1alpha1.CoordinatorIdentityPrefix + "a_1f"
	settings, err := configuration.Record(holder)
	if err != nil {
		t.Fatal(err)
	}
	lock := s.addLease(configuration.LockKey().Namespace, configuration.LockKey().Name, holder)
	lock.Annotations[v1alpha1.SettingsAnnotation] = settings
	s.renewed[lock] = true
	for _, name := range []string{"a", "b"} {
		s.add("nodes", &corev1.Node{Name: name})
	}
	return s
}

// silenceCoordinator ends the renewals of its lock, which is the first Lease.
func (s *slowServer) silenceCoordinator() { delete(s.renewed, s.objects["leases"][0]) }

func (s *slowServer) add(resource string, object client.Object) {
	s.objects[resource] = append(s.objects[resource], object)
}

// addLease adds a Lease that was last renewed ten minutes ago.
func (s *slowServer) addLease(namespace, name, holder string) *coordinationv1.Lease {
	lease := &coordinationv1.Lease{
		Namespace: namespace, Name: name, Labels: map[string]string{}, Annotations: map[string]string{},
		Spec: coordinationv1.LeaseSpec{
			HolderIdentity: &holder, LeaseDurationSeconds: new(int32(15)),
			AcquireTime: new(metav1.NewMicroTime(time.Now().Add(-time.Hour + time.Microsecond))), RenewTime: new(metav1.NewMicroTime(time.Now().Add(-10*time.Minute + time.Microsecond))),
		},
	}
	s.add("leases", lease)
	return lease
}

func (s *slowServer) addPod(namespace, app, node string) {
	started := time.Now().Add(-2 * time.Hour)
	model := kubelet.New(&corev1.Pod{
		Namespace: namespace, Name: app + "-" + node, Labels: map[string]string{"app": app}, CreationTimestamp: metav1.NewTime(started),
		Spec: corev1.PodSpec{NodeName: node, Containers: []corev1.Container{{Name: "main", Image: "app:v1.0.0"}}},
	})
	model.Start("main", started)
	s.add("pods", model.Relist(true, started))
}

// addAdopted adds the adopted lease "operator" with its Deployment. If it is healthy, it has a Pod on each node, and the one on a leads.
// Otherwise its Pods are gone.
func (s *slowServer) addAdopted(namespace string, healthy bool) {
	const app = "operator"
	meta, selector := metav1.ObjectMeta{Namespace: namespace, Name: app}, metav1.LabelSelector{MatchLabels: map[string]string{"app": app}}
	lease := s.addLease(namespace, app, app+"-a_0c96e43a-f02d-48a6-8328-bfc970084689")
	lease.Labels[v1alpha1.SteeredLabel] = "true"
	s.renewed[lease] = healthy
	s.add("leasepolicies", &v1alpha1.LeasePolicy{
		ObjectMeta: meta, Spec: v1alpha1.LeasePolicySpec{Leases: []string{app}, Pods: &v1alpha1.LeasePolicyPods{Selector: selector}},
		Status: v1alpha1.LeasePolicyStatus{Conditions: []metav1.Condition{{Type: v1alpha1.LeasePolicyReady, Status: metav1.ConditionTrue}}},
	})
	s.add("deployments", &appsv1.Deployment{ObjectMeta: meta, Spec: appsv1.DeploymentSpec{
		Replicas: new(int32(2)), Selector: &selector, Template: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: selector.MatchLabels}},
	}})
	if healthy {
		s.addPod(namespace, app, "a")
		s.addPod(namespace, app, "b")
	}
}

// addRegistered adds a lease whose leader has stopped, although its Pod still runs.
func (s *slowServer) addRegistered(namespace string) {
	lease := s.addLease(namespace, "worker", "worker-b")
	s.addPod(namespace, "worker", "b")
	s.add("leasecandidates", &v1alpha1.LeaseCandidate{
		Namespace: namespace, Name: "worker-b",
		Spec: v1alpha1.LeaseCandidateSpec{LeaseName: "worker", BinaryVersion: "1.0.0", EmulationVersion: "1.0.0", Strategy: v1alpha1.OldestEmulationVersion, RenewTime: lease.Spec.RenewTime},
	})
}

// RoundTrip implements http.RoundTripper.
func (s *slowServer) RoundTrip(r *http.Request) (*http.Response, error) {
	s.mu.Lock()
	s.requests = append(s.requests, r.Method+" "+r.URL.Path)
	s.inFlight++
	s.mostInFlight = max(s.mostInFlight, s.inFlight)
	s.mu.Unlock()
	answered := time.After(s.delay)
	if s.hangs != nil && s.hangs(r) {
		answered = nil
	}
	select {
	case <-answered:
	case <-r.Context().Done():
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.inFlight--
	if err := r.Context().Err(); err != nil {
		return nil, err
	}
	w := httptest.NewRecorder()
	w.Header().Set("Content-Type", "application/json")
	answer := s.answer(r)
	if refusal, ok := answer.(*apierrors.StatusError); ok {
		refusal.ErrStatus.TypeMeta = metav1.TypeMeta{APIVersion: "v1", Kind: "Status"}
		w.WriteHeader(int(refusal.ErrStatus.Code))
		answer = refusal.ErrStatus
	}
	err := json.NewEncoder(w).Encode(answer)
	return w.Result(), err
}

// CancelRequest keeps client-go from logging a warning. The request ends with its context.
func (*slowServer) CancelRequest(*http.Request) {}

var resourcePath = regexp.MustCompile(`^/(?:api|apis)/((?:[^/]+/)??v1[a-z0-9]*)(?:/namespaces/([^/]+))?/([^/]+)(?:/([^/]+))?$`)

// answer returns what to encode as the response.
func (s *slowServer) answer(r *http.Request) any {
	resources := func(names ...string) (list metav1.APIResourceList) {
		for _, name := range names {
			list.APIResources = append(list.APIResources, metav1.APIResource{Name: name, Namespaced: true})
		}
		return list
	}
	switch r.URL.Path {
	case "/version":
		return json.RawMessage(`{"gitVersion": "v1.37.0"}`)
	case "/apis/coordination.k8s.io":
		return metav1.APIGroup{Versions: []metav1.GroupVersionForDiscovery{{Version: "v1"}}}
	case "/apis/coordination.k8s.io/v1":
		return resources("leases")
	case "/apis/" + v1alpha1.Group:
		return metav1.APIGroup{Versions: []metav1.GroupVersionForDiscovery{{Version: "v1alpha1"}}}
	case "/apis/" + v1alpha1.Group + "/v1alpha1":
		return resources("leasecandidates", "leasepolicies", "leasehistories")
	}
	parts := resourcePath.FindStringSubmatch(r.URL.Path)
	if parts == nil {
		return apierrors.NewNotFound(schema.GroupResource{}, r.URL.Path)
	}
	apiVersion, namespace, resource, name := parts[1], parts[2], parts[3], parts[4]
	switch {
	case s.fails != nil && s.fails(r):
		return apierrors.NewInternalError(errors.New("etcd has no leader"))
	case s.forbids != nil && s.forbids(r):
		return apierrors.NewForbidden(schema.GroupResource{Resource: resource}, name, fmt.Errorf("not for you"))
	case strings.HasSuffix(resource, "reviews"):
		return json.RawMessage(`{"status": {"allowed": true, "userInfo": {"username": "jane"}}}`)
	case r.Method != http.MethodGet:
		return metav1.TypeMeta{APIVersion: apiVersion, Kind: "Lease"}
	}
	query := r.URL.Query()
	byLabel, err := labels.Parse(query.Get("labelSelector"))
	if err != nil {
		return apierrors.NewBadRequest(err.Error())
	}
	byField, kind := fields.ParseSelectorOrDie(query.Get("fieldSelector")), cmp.Or(slowServerKinds[resource], "Other")
	items := []client.Object{}
	for _, o := range s.objects[resource] {
		set := fields.Set{"metadata.namespace": o.GetNamespace(), "metadata.name": o.GetName()}
		if pod, ok := o.(*corev1.Pod); ok {
			set["spec.nodeName"] = pod.Spec.NodeName
		}
		isNamed := (namespace == "" || namespace == o.GetNamespace()) && (name == "" || name == o.GetName())
		if !isNamed || !byLabel.Matches(labels.Set(o.GetLabels())) || !byField.Matches(set) {
			continue
		}
		if s.renewed[o] {
			o.(*coordinationv1.Lease).Spec.RenewTime = new(metav1.NewMicroTime(time.Now().Add(-time.Microsecond)))
		}
		o.GetObjectKind().SetGroupVersionKind(schema.FromAPIVersionAndKind(apiVersion, kind))
		items = append(items, o)
	}
	switch {
	case resource == "namespaces" && name != "missing":
		return metav1.TypeMeta{APIVersion: apiVersion, Kind: "Namespace"}
	case name != "" && len(items) == 0:
		return apierrors.NewNotFound(schema.GroupResource{Resource: resource}, name)
	case name != "":
		return items[0]
	}
	page := struct {
		metav1.TypeMeta
		Metadata metav1.ListMeta `json:"metadata"`
		Items    []client.Object `json:"items"`
	}{APIVersion: apiVersion, Kind: kind + "List"}
	offset, _ := strconv.Atoi(query.Get("continue"))
	page.Items = items[offset:]
	if limit, _ := strconv.Atoi(query.Get("limit")); limit > 0 && len(page.Items) > limit {
		page.Metadata.Continue = strconv.Itoa(offset + limit)
		if byLabel.Empty() && byField.Empty() {
			page.Metadata.RemainingItemCount = new(int64(len(page.Items) - limit))
		}
		page.Items = page.Items[:limit]
	}
	if resource == "pods" {
		s.podsSent += len(page.Items)
	}
	return page
}

// distinctRequests returns the methods and paths that were requested, in alphabetical order.
func (s *slowServer) distinctRequests() []string {
	return slices.Compact(slices.Sorted(slices.Values(s.requests)))
}

// commandResult is what a command has printed, and how it has ended.
type commandResult struct {
	code           int
	stdout, stderr string
	took           time.Duration
}

// run runs a command line of the plugin against the server.
func (s *slowServer) run(t *testing.T, commandLine string) commandResult {
	t.Helper()
	var stdout, stderr bytes.Buffer
	streams, cluster := Streams{In: strings.NewReader(""), Out: &stdout, ErrOut: &stderr}, slowCluster{Kubeconfig(), s}
	root := &cobra.Command{Use: "plugin"}
	root.AddCommand(NewDoctor(streams, cluster), NewList(streams, cluster), NewExplain(streams, cluster), NewDrain(streams, cluster), NewReport(streams, cluster))
	root.AddCommand(NewStatus(streams, cluster), NewHandoff(streams, cluster), NewPause(streams, cluster), adopt.NewCommand(streams, cluster), adopt.NewUndoCommand(streams, cluster))
	began := time.Now()
	code := Execute(t.Context(), root, streams, append(strings.Fields(commandLine), "--kubeconfig=/dev/null", "--server=http://127.0.0.1:1"))
	return commandResult{code, stdout.String(), stderr.String(), time.Since(began)}
}

// slowCluster is a Cluster whose requests all go to a slowServer.
type slowCluster struct {
	Cluster
	server *slowServer
}

type configLoader = clientcmd.ClientConfig

type slowLoader struct {
	configLoader
	server *slowServer
}

func (c slowCluster) ToRawKubeConfigLoader() clientcmd.ClientConfig {
	return slowLoader{c.Cluster.ToRawKubeConfigLoader(), c.server}
}

func (l slowLoader) ClientConfig() (*rest.Config, error) {
	restConfig, err := l.configLoader.ClientConfig()
	if err == nil {
		restConfig.Transport = l.server
	}
	return restConfig, err
}
