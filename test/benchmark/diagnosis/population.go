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

package diagnosis

import (
	"fmt"
	"time"
	"uuid"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/test/support/kubelet"
)

const leasesPerNode = 10

func nodeOf(lease int) string { return fmt.Sprint("node-", lease/leasesPerNode) }

// population returns the objects of the Leases with the numbers from first up to end, in batches that must be created in
// order. A third of the Leases each are adopted, have LeaseCandidates, or use plain election. Each has two Pods.
func population(first, end, perNamespace int, now time.Time) [][]client.Object {
	var places, accounts, objects []client.Object
	started := now.Add(-24 * time.Hour)
	for i := first; i < end; i++ {
		key := metav1.ObjectMeta{Namespace: namespaceOf(i / perNamespace), Name: fmt.Sprint("op", i)}
		if i%perNamespace == 0 {
			places = append(places, &corev1.Namespace{Name: key.Namespace})
			accounts = append(accounts, &corev1.ServiceAccount{Namespace: key.Namespace, Name: "default"})
		}
		if i%leasesPerNode == 0 {
			places = append(places, &corev1.Node{Name: nodeOf(i)})
		}
		var pods []*corev1.Pod
		for replica, node := range []string{nodeOf(i), nodeOf(max(0, i-leasesPerNode))} {
			pod := newPod(key.Namespace, key.Name, fmt.Sprintf("%s-r1-%d", key.Name, replica), node)
			pod.Labels["component"] = key.Name
			model := kubelet.New(pod)
			model.Start("main", started)
			pods = append(pods, model.Relist(true, started))
			objects = append(objects, pods[replica])
		}
		holder := pods[0].Name
		if i%3 != 1 {
			holder += "_" + uuid.New().String()
		}
		// Nobody renews, so the claim has to outlast the measurement.
		lease := &coordinationv1.Lease{ObjectMeta: key, Spec: coordinationv1.LeaseSpec{
			HolderIdentity: &holder, LeaseDurationSeconds: new(int32(1800)),
			AcquireTime: new(metav1.NewMicroTime(now.Add(-time.Hour))), RenewTime: new(metav1.NewMicroTime(now)),
		}}
		objects = append(objects, lease)
		switch i % 3 {
		case 0:
			objects = append(objects, historyOf(lease), &v1alpha1.LeasePolicy{ObjectMeta: key, Spec: v1alpha1.LeasePolicySpec{
				Leases: []string{key.Name}, Pods: &v1alpha1.LeasePolicyPods{Selector: metav1.LabelSelector{MatchLabels: map[string]string{"app": key.Name}}},
			}})
		case 1:
			objects = append(objects, historyOf(lease))
			for _, pod := range pods {
				objects = append(objects, &v1alpha1.LeaseCandidate{
					Namespace: key.Namespace, Name: pod.Name, Labels: map[string]string{corev1.LabelHostname: pod.Spec.NodeName},
					Spec: v1alpha1.LeaseCandidateSpec{
						LeaseName: key.Name, BinaryVersion: "1.0.0", EmulationVersion: "1.0.0", Strategy: v1alpha1.OldestEmulationVersion, RenewTime: lease.Spec.RenewTime,
					},
				})
			}
		}
	}
	return [][]client.Object{places, accounts, objects}
}

// historyOf returns ten terms of an hour, which end with the Lease's.
func historyOf(lease *coordinationv1.Lease) *v1alpha1.LeaseHistory {
	h := &v1alpha1.LeaseHistory{Namespace: lease.Namespace, Name: lease.Name}
	gap := metav1.Duration{Duration: 2 * time.Second}
	for i := range 10 {
		acquired := lease.Spec.AcquireTime.Add(-time.Duration(i) * time.Hour)
		t := v1alpha1.LeaseTerm{Holder: *lease.Spec.HolderIdentity, Acquired: &metav1.MicroTime{Time: acquired}, Leaderless: &gap, Reason: "HolderExited"}
		if i > 0 {
			t.Holder, t.EndReason, t.Ended = fmt.Sprint("former-", i), v1alpha1.EndExited, &metav1.MicroTime{Time: acquired.Add(time.Hour - gap.Duration)}
		}
		h.Status.Terms = append(h.Status.Terms, t)
	}
	return h
}
