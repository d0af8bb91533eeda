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

package checks

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election/leadership"
)

func TestIdleOnlyIfNoReplicaIsWanted(t *testing.T) {
	const replica = "web-6c9f8d7b5-x7k2p"
	workload := func(kind, name string, replicas int, command ...string) leadership.Workload {
		return leadership.Workload{Kind: kind, Name: name, Replicas: replicas, Template: corev1.PodTemplateSpec{
			ObjectMeta: metav1.ObjectMeta{Labels: map[string]string{"app": name}},
			Spec:       corev1.PodSpec{Containers: []corev1.Container{{Command: command}}},
		}}
	}
	web := []leadership.Workload{workload("Deployment", "web", 1)}
	pod := func(change func(*corev1.Pod)) []*corev1.Pod {
		p := &corev1.Pod{
			Namespace: "apps", Name: replica,
			Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}},
		}
		change(p)
		return []*corev1.Pod{p}
	}
	running, looping := pod(func(*corev1.Pod) {}), pod(waiting("CrashLoopBackOff", time.Minute))
	stopping := pod(func(p *corev1.Pod) { p.DeletionTimestamp = new(metav1.NewTime(now.Add(time.Second))) })
	adopted := adoptedBy("", time.Minute, true)
	deserted := func(holder string, age time.Duration) func(*Facts) {
		return all(replaceCandidates(), replaceLease(holder, age, withAnnotation(v1alpha1.FencingTokenAnnotation, "7")))
	}
	inHistory := func(f *Facts) {
		f.Histories.Terms = map[types.NamespacedName][]v1alpha1.LeaseTerm{{Namespace: "apps", Name: "job"}: {{Holder: "n1", Pod: replica}}}
	}
	ranOnce := all(replaceCandidates(), replaceLease("", time.Minute, withAnnotation(v1alpha1.FencingTokenAnnotation, "7"), withAnnotation(v1alpha1.OnceAnnotation, "{}")))
	migrates := workload("Deployment", "web", 1)
	migrates.Template.Spec.InitContainers = []corev1.Container{{Command: []string{"candidate", "exec", "--election=job"}}}
	serving := pod(func(p *corev1.Pod) { p.Status.ContainerStatuses[0].Ready = true })
	ofControlPlane := func(f *Facts) {
		const name = "kube-controller-manager"
		f.Leases.List[0].Namespace = metav1.NamespaceSystem
		f.Leases.List[0].Name = name
		for _, c := range f.Candidates.List {
			c.Namespace = metav1.NamespaceSystem
			c.LeaseName = name
		}
	}
	const vacant, unchecked, ok = "error lease-vacant", "unchecked ", "ok "
	for _, test := range []struct {
		name       string
		change     func(*Facts)
		workloads  leadership.Workloads
		want, says string
	}{
		{"adopted, and no Pod is admitted", adopted, leadership.Workloads{List: web}, vacant, "Deployment web wants 1 replica"},
		{"adopted, and scaled to zero", adopted, leadership.Workloads{List: []leadership.Workload{workload("Deployment", "web", 0), workload("Deployment", "other", 1)}}, idle, ""},
		{"adopted, and the workload may not be read", adopted, leadership.Workloads{Unknown: "forbidden"}, unchecked, "forbidden"},
		{"adopted, and just released", adoptedBy("", time.Second, true), leadership.Workloads{List: web}, electing, ""},
		{"adopted, and being recreated", adopted, leadership.Workloads{List: web, Pods: stopping}, electing, "replaced"},
		{"adopted, and in a crash loop", adoptedWith(eachPod(waiting("CrashLoopBackOff", time.Minute))), leadership.Workloads{}, "warning lease-no-live-candidate", ""},
		{"the last holder names a Deployment", deserted(replica+"_x", time.Minute), leadership.Workloads{List: web}, vacant, "expired"},
		{"the last holder names a StatefulSet", deserted("web-0", time.Minute), leadership.Workloads{List: []leadership.Workload{workload("StatefulSet", "web", 2)}}, vacant, "2 replicas"},
		{"the last holder names a DaemonSet", deserted("web-x7k2p", time.Minute), leadership.Workloads{List: []leadership.Workload{workload("DaemonSet", "web", 2)}}, vacant, ""},
		{"the last holder's name was shortened", deserted(strings.Repeat("a", 58)+"x7k2p", time.Minute), leadership.Workloads{List: []leadership.Workload{workload("Deployment", strings.Repeat("a", 60), 1)}}, vacant, ""},
		{"a deleted workload had a similar name", deserted("web-worker-6c9f8d7b5-x7k2p", time.Minute), leadership.Workloads{List: web}, ok, ""},
		{"the claim still runs", deserted(replica, 10*time.Second), leadership.Workloads{List: web}, ok, ""},
		{"the history names the Pod", all(deserted("", time.Minute), inHistory), leadership.Workloads{List: web}, vacant, ""},
		{"a new Pod is starting", deserted(replica, time.Minute), leadership.Workloads{List: web, Pods: pod(waiting("ContainerCreating", time.Minute))}, electing, "starting"},
		{"a Pod runs, and does not register", deserted(replica, time.Minute), leadership.Workloads{Pods: running}, vacant, "is meant to run"},
		{"the program has moved to another lease", all(deserted(replica, time.Minute), func(f *Facts) {
			f.Candidates.List = []Candidate{newCandidate("apps", replica, "next")}
			f.Leases.List = append(f.Leases.List, newLease("apps", "next", replica, time.Second))
		}), leadership.Workloads{List: web, Pods: running}, ok, ""},
		{"one of a Pod's two wrapped programs cannot start", all(deserted(replica, time.Minute), func(f *Facts) {
			f.Candidates.List = []Candidate{newCandidate("apps", replica, "next")}
			f.Leases.List = append(f.Leases.List, newLease("apps", "next", replica, time.Second))
		}), leadership.Workloads{List: web, Pods: pod(waiting("ImagePullBackOff", time.Minute))}, vacant, ""},
		{"wrapped, and in a crash loop", deserted("", time.Second), leadership.Workloads{List: []leadership.Workload{workload("Deployment", "web", 1, "candidate", "exec", "--election=job")}, Pods: looping}, vacant, "crash loop"},
		{"no candidates, and the workload may not be read", deserted("", time.Minute), leadership.Workloads{Unknown: "forbidden"}, unchecked, ""},
		{"no candidates, and no permission for the workload", deserted("", time.Minute), leadership.Workloads{Unknown: "forbidden", Forbidden: true}, "note workloads-not-read", ""},
		{"a command has run once", all(ranOnce, inHistory), leadership.Workloads{List: web, Pods: running}, ok, ""},
		{"an init container has led", all(deserted("", time.Minute), inHistory), leadership.Workloads{List: []leadership.Workload{migrates}}, ok, ""},
		{"the leader has released, and serves on", all(deserted("", time.Minute), inHistory), leadership.Workloads{List: web, Pods: serving}, ok, ""},
		{"a lease of plain election", all(replaceCandidates(), replaceLease(replica, time.Minute)), leadership.Workloads{List: web}, ok, ""},
		{"a control plane without Pods", all(stopped, ofControlPlane), leadership.Workloads{}, vacant, "expired"},
		{"a control plane without candidates", all(deserted("n1", time.Hour), ofControlPlane), leadership.Workloads{}, vacant, "needs a kube-controller-manager"},
	} {
		t.Run(test.name, func(t *testing.T) {
			facts := healthy()
			test.change(facts)
			facts.Workloads = map[string]*leadership.Workloads{}
			for _, namespace := range facts.NamespacesInDoubt() {
				facts.Workloads[namespace] = &test.workloads
				for key, terms := range facts.Histories.Terms {
					test.workloads.LastTerms = map[string]v1alpha1.LeaseTerm{key.Name: terms[0]}
				}
			}
			found := slices.DeleteFunc(Examine(facts), func(f Finding) bool { return f.Check != "leaders" })
			// Silent candidates have a warning of their own.
			found = slices.DeleteFunc(found, func(f Finding) bool { return f.Outcome == leaseNobody.ID && len(found) > 1 && test.want == vacant })
			if states, why := gentleVerdicts(facts); test.want == electing || test.want == idle {
				if !slices.Equal(states, []string{test.want}) || !strings.Contains(why, test.says) || found[0].Severity != OK {
					t.Errorf("the lease is %q since %s, with %+v; want %s", states, why, found, test.want)
				}
			} else if len(found) != 1 || string(found[0].Severity)+" "+found[0].Outcome != test.want || !strings.Contains(found[0].Found, test.says) {
				t.Errorf("found %+v, want %q that says %q", found, test.want, test.says)
			}
		})
	}
}
