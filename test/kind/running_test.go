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

package kind

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	coordinationv1beta1 "k8s.io/api/coordination/v1beta1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/utils/ptr"
)

// These run at once. None of them makes Pods, so that the scheduler may be away.

func (d *deployment) coordinatesComponents(t *testing.T) {
	candidates, err := d.client.CoordinationV1beta1().LeaseCandidates("kube-system").List(t.Context(), metav1.ListOptions{})
	must(t, err)
	metrics := d.active(t)
	for _, component := range []string{"kube-controller-manager", "kube-scheduler"} {
		its := func(c coordinationv1beta1.LeaseCandidate) bool { return c.Spec.LeaseName == component }
		if !slices.ContainsFunc(candidates.Items, its) {
			t.Errorf("%s has registered no candidate", component)
		}
		terms := d.leaders.of("kube-system/" + component)
		want := fmt.Sprintf("coordinated_leader_election_lease_holder_info{holder=%q,lease=%q,", terms[len(terms)-1].holder, component)
		if !strings.Contains(metrics, want) {
			t.Errorf("the active coordinator does not say %s...", want)
		}
	}

	// The next leader has not led before: the coordinator must name it.
	pod, err := d.client.CoreV1().Pods("kube-system").Get(t.Context(), "kube-scheduler-"+d.Nodes[0], metav1.GetOptions{})
	must(t, err)
	before := len(d.leaders.of(schedulerLease))
	ended := time.Now()
	_, err = d.Exec(t.Context(), d.Nodes[0], "kill", d.process(t, *pod))
	must(t, err)
	next := d.leaders.wait(t, schedulerLease, before, patience)
	d.measure("kube-scheduler ended, the next one appointed", next.since.Sub(ended))
	d.appointed(t, schedulerLease)
	d.wait(t, "the new kube-scheduler to renew its lease", func(ctx context.Context) (bool, error) {
		lease, err := d.client.CoordinationV1().Leases("kube-system").Get(ctx, "kube-scheduler", metav1.GetOptions{})
		return err == nil && renewedBy(lease, next.holder), err
	})
}

// renewedBy reports whether that holder has taken up. An appointment alone states a shorter claim.
func renewedBy(lease *coordinationv1.Lease, holder string) bool {
	return ptr.Deref(lease.Spec.HolderIdentity, "") == holder && ptr.Deref(lease.Spec.LeaseDurationSeconds, 0) == 15
}

func (d *deployment) servesMetrics(t *testing.T) {
	service, err := d.client.CoreV1().Services(coordinatorSpace).Get(t.Context(), "lease-coordinator-metrics", metav1.GetOptions{})
	must(t, err)
	url := fmt.Sprintf("https://%s:%d/metrics", service.Spec.ClusterIP, service.Spec.Ports[0].Port)
	curl := d.from(t, monitoringSpace)
	for _, test := range []struct {
		who, token string
		status     int
	}{
		{"a client without a token", "", http.StatusUnauthorized},
		{"a client without the right", d.token(t, elsewhereSpace, clientName), http.StatusForbidden},
		{"a client with the right", d.token(t, monitoringSpace, clientName), http.StatusOK},
	} {
		args := []string{"--write-out", "\n%{http_code}"}
		if test.token != "" {
			args = append(args, "--header", "Authorization: Bearer "+test.token)
		}
		out, err := curl(append(args, url)...)
		must(t, err)
		end := strings.LastIndex(out, "\n")
		if body, status := out[:end], out[end+1:]; status != fmt.Sprint(test.status) ||
			strings.Contains(body, "\n"+activeMetric+" ") != (test.status == http.StatusOK) {
			t.Errorf("%s gets status %s, want %d, and\n%.300s", test.who, status, test.status, body)
		}
	}
}

func (d *deployment) isolated(t *testing.T) {
	curl := d.from(t, elsewhereSpace)
	reaches := func(pod corev1.Pod, port string) bool {
		_, err := curl("http://" + pod.Status.PodIP + ":" + port + "/healthz")
		return err == nil
	}
	// Whether policies have any effect here is seen from one that lets nobody in.
	policies := d.client.NetworkingV1().NetworkPolicies(operatorSpace)
	_, err := policies.Create(t.Context(), &networkingv1.NetworkPolicy{
		Name: "nobody",
		Spec: networkingv1.NetworkPolicySpec{PolicyTypes: []networkingv1.PolicyType{networkingv1.PolicyTypeIngress}},
	}, metav1.CreateOptions{})
	must(t, err)
	t.Cleanup(func() {
		if err := policies.Delete(context.WithoutCancel(t.Context()), "nobody", metav1.DeleteOptions{}); err != nil {
			t.Error(err)
		}
	})
	operator := d.pods(t, operatorSpace, operatorName)[0]
	for deadline := time.Now().Add(5 * time.Second); reaches(operator, "8081"); {
		if time.Now().After(deadline) {
			t.Skip("the cluster's network plugin does not implement NetworkPolicy")
		}
	}
	for _, pod := range d.pods(t, coordinatorSpace, coordinatorName) {
		for _, port := range []string{"8443", "8081"} {
			if reaches(pod, port) {
				t.Errorf("port %s of %s can be reached from a namespace that is not labelled for it", port, pod.Name)
			}
		}
	}
	// That the others reach it, servesMetrics sees.
}

func (d *deployment) restricted(t *testing.T) {
	_, err := d.client.CoreV1().Pods(coordinatorSpace).Create(t.Context(), &corev1.Pod{
		Name: "root",
		Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "root", Image: d.image.Name}}},
	}, metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
	if !apierrors.IsForbidden(err) || !strings.Contains(err.Error(), `violates PodSecurity "restricted`) {
		t.Errorf("a Pod that may be root in the coordinator's namespace: %v", err)
	}
}

func (d *deployment) answersProbes(t *testing.T) {
	for _, pod := range d.pods(t, coordinatorSpace, coordinatorName) {
		for path, want := range map[string]string{"/healthz": "ok", "/readyz": "[+]coordinating ok"} {
			verbose := map[string]string{"verbose": "true"}
			answer, err := d.client.CoreV1().Pods(pod.Namespace).ProxyGet("http", pod.Name, "8081", path, verbose).DoRaw(t.Context())
			if err != nil || !strings.Contains(string(answer), want) {
				t.Errorf("%s of %s: %v, %q", path, pod.Name, err, answer)
			}
		}
		if status := pod.Status.ContainerStatuses[0]; !status.Ready || status.RestartCount != 0 {
			t.Errorf("%s is ready: %t, after %d restarts", pod.Name, status.Ready, status.RestartCount)
		}
	}
}

func (d *deployment) prioritised(t *testing.T) {
	flow, err := d.client.FlowcontrolV1().FlowSchemas().Get(t.Context(), coordinatorName, metav1.GetOptions{})
	must(t, err)
	for _, test := range []struct {
		namespace, name string
		want            bool
	}{{coordinatorSpace, coordinatorName, true}, {elsewhereSpace, clientName, false}} {
		config := d.as(t, test.namespace, test.name)
		client, err := rest.HTTPClientFor(config)
		must(t, err)
		const leases = "/apis/coordination.k8s.io/v1/leases?limit=1"
		request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, config.Host+leases, nil)
		must(t, err)
		response, err := client.Do(request)
		must(t, err)
		_ = response.Body.Close()
		if got := response.Header.Get("X-Kubernetes-PF-FlowSchema-UID"); (got == string(flow.UID)) != test.want || got == "" {
			t.Errorf("requests of %s/%s are of flow schema %q; ours is %q", test.namespace, test.name, got, flow.UID)
		}
	}
}

func (d *deployment) refusesStrangers(t *testing.T) {
	client, err := kubernetes.NewForConfig(d.as(t, elsewhereSpace, clientName))
	must(t, err)
	_, err = client.CoordinationV1beta1().LeaseCandidates(elsewhereSpace).Create(t.Context(), &coordinationv1beta1.LeaseCandidate{
		Name: "stranger",
		Spec: coordinationv1beta1.LeaseCandidateSpec{
			LeaseName: "other", BinaryVersion: "1.0.0", EmulationVersion: "1.0.0", Strategy: coordinationv1.OldestEmulationVersion,
		},
	}, metav1.CreateOptions{})
	if !apierrors.IsForbidden(err) || !strings.Contains(err.Error(), "may neither update nor patch lease") {
		t.Errorf("a candidate of somebody who may not write the Lease: %v", err)
	}
}

// staysWithinLimits asks after everything above, so that it has seen starts, elections and scrapes.
func (d *deployment) staysWithinLimits(t *testing.T) {
	pods := d.pods(t, coordinatorSpace, coordinatorName)
	for _, pod := range append(pods, d.pods(t, operatorSpace, operatorName)...) {
		for _, status := range pod.Status.ContainerStatuses {
			if status.RestartCount != 0 {
				t.Errorf("%s was restarted %d times: %+v", pod.Name, status.RestartCount, status.LastTerminationState.Terminated)
			}
		}
	}
	limit := float64(pods[0].Spec.Containers[0].Resources.Limits.Memory().Value())
	for i, metrics := range d.metrics(t) {
		memory := value(metrics, "process_resident_memory_bytes")
		d.measure([]string{"active coordinator: RSS", "standby: RSS"}[min(i, 1)], fmt.Sprintf("%.0f MiB", memory/(1<<20)))
		if memory == 0 || memory > limit/2 {
			t.Errorf("a coordinator uses %.0f bytes, more than half of its %.0f", memory, limit)
		}
	}
	// The kubelet knows whether the kernel has held a container up.
	kubelet := d.client.CoreV1().RESTClient().Get().AbsPath("/api/v1/nodes", d.Nodes[0], "proxy/metrics/cadvisor")
	seen, err := kubelet.DoRaw(t.Context())
	must(t, err)
	used := false
	for line := range strings.Lines(string(seen)) {
		if !strings.Contains(line, fmt.Sprintf("namespace=%q", coordinatorSpace)) {
			continue
		}
		used = used || strings.HasPrefix(line, "container_cpu_usage_seconds_total{")
		if strings.HasPrefix(line, "container_cpu_cfs_throttled_periods_total{") && !strings.Contains(line, "} 0 ") {
			t.Errorf("a coordinator was throttled: %s", line)
		}
	}
	if !used {
		t.Error("the kubelet knows nothing of the coordinators' use of the CPU")
	}
}
