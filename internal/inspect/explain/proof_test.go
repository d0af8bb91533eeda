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

package explain

import (
	"errors"
	"math"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

func noPods(types.NamespacedName) (*corev1.Pod, error) { return nil, errors.New("forbidden") }

func TestProofOfDeath(t *testing.T) {
	webWith := func(containers ...string) PodLookup {
		pod := &corev1.Pod{UID: "uid", Labels: map[string]string{v1alpha1.CandidateLabel: "true"}}
		for _, name := range containers {
			pod.Spec.Containers = append(pod.Spec.Containers, corev1.Container{Name: name})
			pod.Status.ContainerStatuses = append(pod.Status.ContainerStatuses, corev1.ContainerStatus{Name: name})
		}
		pods := map[types.NamespacedName]*corev1.Pod{{Namespace: key.Namespace, Name: "web"}: pod}
		return func(name types.NamespacedName) (*corev1.Pod, error) { return pods[name], nil }
	}
	for _, tt := range []struct {
		name, holderPod string
		pods            PodLookup
		reason          protocol.NoProof
		says            string
	}{
		{"one container", "n1 web uid blobs", webWith("main"), "", "when container main of Pod web exits"},
		{"an unrelated variable", "n1 web uid blobs", webWith("main", "proxy"), podinfo.ContainerAmbiguous, "CONTAINER_NAME is missing, names none"},
		{"no annotation", "n1 web uid main", webWith("main", "proxy"), podinfo.ContainerNotAnnotated, v1alpha1.ContainerAnnotation},
		{"an unknown Pod", "n1 other uid", webWith("main"), podinfo.PodNotLabelled, "no Pod other with the label"},
		{"no Pod is named, whether or not Pods can be read", "", noPods, podinfo.PodNotNamed, "does not name its Pod"},
		{"Pods cannot be read", "n1 web uid", noPods, PodsNotRead, "not checked: forbidden"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			f := &election.Explanation{Key: key, Ranking: election.Explain(&newWorld(t, "1.36.0").Snapshot).Ranking, Lease: &coordinationv1.Lease{
				Annotations: map[string]string{v1alpha1.HolderPodAnnotation: tt.holderPod},
				Spec:        coordinationv1.LeaseSpec{HolderIdentity: new("n1"), AcquireTime: &metav1.MicroTime{Time: t0}, RenewTime: &metav1.MicroTime{Time: t0.Add(time.Second)}},
			}}
			held := protocol.Read(f.Lease)
			pod, _ := tt.pods(types.NamespacedName{Namespace: key.Namespace, Name: held.Pod().Name})
			f.Failover = new(podinfo.Witness).Outlook(held, pod)
			x := New(f, tt.pods)
			if got := x.ProofOfDeath; got.Reason != tt.reason || got.Available != (tt.reason == "") {
				t.Errorf("got %+v, want reason %q", got, tt.reason)
			}
			if text := string(x.text(math.MaxInt)); !strings.Contains(text, tt.says) {
				t.Errorf("%q is not in\n%s", tt.says, text)
			}
		})
	}
}
