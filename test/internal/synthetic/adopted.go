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

package synthetic

import (
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	quantity "k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/uuid"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/test/support/kubelet"
)

const (
	pods     = "pods"
	nodes    = "nodes"
	policies = "leasepolicies"

	container = "manager"
)

func itemsOf[T any](objects []client.Object) []T {
	items := make([]T, len(objects))
	for i, object := range objects {
		items[i] = *any(object).(*T)
	}
	return items
}

// serveAdoption adds the kinds that a coordinator with --watch-pods reads. Call it before the server serves.
func (s *store) serveAdoption() {
	s.resources[pods] = newResource(pods, corev1.SchemeGroupVersion.WithKind("Pod"), func(items []client.Object, version string) client.ObjectList {
		return &corev1.PodList{ResourceVersion: version, Items: itemsOf[corev1.Pod](items)}
	})
	s.resources[nodes] = newResource(nodes, corev1.SchemeGroupVersion.WithKind("Node"), func(items []client.Object, version string) client.ObjectList {
		return &corev1.NodeList{ResourceVersion: version, Items: itemsOf[corev1.Node](items)}
	})
	s.resources[policies] = newResource(policies, v1alpha1.SchemeGroupVersion.WithKind("LeasePolicy"), func(items []client.Object, version string) client.ObjectList {
		return &v1alpha1.LeasePolicyList{ResourceVersion: version, Items: itemsOf[v1alpha1.LeasePolicy](items)}
	})
}

// managedFields are those of an adopted Lease. The coordinator keeps them, since the policies name a container.
var managedFields = []metav1.ManagedFieldsEntry{
	managedBy("coordinator", `{"f:metadata":{"f:annotations":{".":{},"f:lease-coordinator.dev/last-change":{},"f:lease-coordinator.dev/selector":{},`+
		`"f:lease-coordinator.dev/selector-container":{},"f:lease-coordinator.dev/strategy":{},"f:lease-coordinator.dev/successors":{},`+
		`"f:lease-coordinator.dev/fencing-token":{}},"f:labels":{".":{},"f:lease-coordinator.dev/steered":{}}}}`),
	managedBy(container, `{"f:spec":{"f:acquireTime":{},"f:holderIdentity":{},"f:leaseDurationSeconds":{},"f:leaseTransitions":{},"f:renewTime":{}}}`),
}

func managedBy(manager, fields string) metav1.ManagedFieldsEntry {
	return metav1.ManagedFieldsEntry{
		Manager: manager, Operation: metav1.ManagedFieldsOperationUpdate, APIVersion: coordinationv1.SchemeGroupVersion.String(),
		Time: new(metav1.Now()), FieldsType: "FieldsV1", FieldsV1: metav1.NewFieldsV1(fields),
	}
}

func identityIn(pod string) string { return pod + "_" + string(uuid.NewUUID()) }

func (p *Population) createAdopted(e *election) error {
	for _, name := range e.candidates {
		if err := p.put(pods, types.NamespacedName{Namespace: e.key.Namespace, Name: name}, newPod(e.key.Name, name, e.renewed.Add(-2*time.Hour))); err != nil {
			return err
		}
	}
	if err := p.put(policies, e.key, &v1alpha1.LeasePolicy{Generation: 1, Spec: v1alpha1.LeasePolicySpec{
		Leases: []string{e.key.Name},
		Pods:   &v1alpha1.LeasePolicyPods{Selector: metav1.LabelSelector{MatchLabels: map[string]string{"app.kubernetes.io/name": e.key.Name}}, Container: container},
	}}); err != nil {
		return err
	}
	e.leader = identityIn(e.leader)
	acquired, renewed := metav1.NewMicroTime(e.renewed.Add(-time.Hour)), metav1.NewMicroTime(e.renewed)
	return p.put(leases, e.key, &coordinationv1.Lease{ManagedFields: managedFields, Spec: coordinationv1.LeaseSpec{
		HolderIdentity: new(e.leader), LeaseDurationSeconds: new(int32(p.claim / time.Second)), AcquireTime: &acquired, RenewTime: &renewed,
		LeaseTransitions: new(int32(0)),
	}})
}

// newPod returns a Pod as the Deployment of an operator's chart makes it, with the status that a kubelet reports.
func newPod(app, name string, started time.Time) *corev1.Pod {
	const revision, digest = "7d9f8c6b5d", "9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08"
	const token = "/var/run/secrets/kubernetes.io/serviceaccount"
	image := "registry.example.com/operators/" + app
	amounts := corev1.ResourceList{corev1.ResourceCPU: quantity.MustParse("100m"), corev1.ResourceMemory: quantity.MustParse("128Mi")}
	resources := corev1.ResourceRequirements{Requests: amounts, Limits: amounts}
	pod := &corev1.Pod{
		UID: uuid.NewUUID(), GenerateName: app + "-" + revision + "-",
		Labels: map[string]string{
			"app.kubernetes.io/name": app, "app.kubernetes.io/instance": app, "app.kubernetes.io/version": "1.4.0",
			"app.kubernetes.io/managed-by": "Helm", "pod-template-hash": revision,
		},
		Annotations:     map[string]string{"kubectl.kubernetes.io/default-container": container},
		OwnerReferences: []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "ReplicaSet", Name: app + "-" + revision, UID: uuid.NewUUID(), Controller: new(true)}},
		Spec: corev1.PodSpec{NodeName: "node-of-" + name, RestartPolicy: corev1.RestartPolicyAlways, Containers: []corev1.Container{{
			Name: container, Image: image + ":1.4.0", Command: []string{"/manager"}, Args: []string{"--leader-elect", "--health-probe-bind-address=:8081"},
			Resources: resources, VolumeMounts: []corev1.VolumeMount{{Name: "kube-api-access", MountPath: token}},
		}}},
	}
	model := kubelet.New(pod)
	model.Start(container, started)
	// The model leaves out what no rule reads. Here it counts, for its size.
	model.Edit(func(pod *corev1.Pod) {
		s := &pod.Status.ContainerStatuses[0]
		s.ImageID, s.AllocatedResources, s.Resources = image+"@sha256:"+digest, amounts, &resources
		s.VolumeMounts = []corev1.VolumeMountStatus{{Name: "kube-api-access", MountPath: token}}
		for _, kind := range []corev1.PodConditionType{corev1.PodReadyToStartContainers, corev1.PodInitialized, corev1.PodScheduled} {
			pod.Status.Conditions = append(pod.Status.Conditions, corev1.PodCondition{Type: kind, Status: corev1.ConditionTrue, LastTransitionTime: metav1.NewTime(started)})
		}
	})
	return model.Relist(true, started)
}

// Crash has the kubelet report that the first Pod of the adopted lease of that number has exited. The last Pod acquires the lease once
// a coordinator has cleared it, and Decisions has how long that took.
func (p *Population) Crash(i int) error {
	e := p.elections[i]
	p.mu.Lock()
	e.leader, e.crashed = "", time.Now()
	p.mu.Unlock()
	key := types.NamespacedName{Namespace: e.key.Namespace, Name: e.candidates[0]}
	_, err := p.server.change(p.server.resources[pods], key, func(now client.Object) (client.Object, error) {
		pod, exited := now.(*corev1.Pod), time.Now()
		// No model is kept, as there are tens of thousands of Pods.
		model := kubelet.New(pod)
		model.Edit(func(known *corev1.Pod) { pod.Status.DeepCopyInto(&known.Status) })
		model.Exit(container, kubelet.Failed, exited)
		return model.Relist(true, exited), nil
	})
	return err
}

// seeAdopted is see for plain electors.
func (p *Population) seeAdopted(_ *resource, _, after client.Object) {
	lease, _ := after.(*coordinationv1.Lease)
	if lease == nil || ptr.Deref(lease.Spec.HolderIdentity, "") != "" {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	e := p.byKey[client.ObjectKeyFromObject(lease)]
	if e == nil || e.crashed.IsZero() {
		return
	}
	p.decisions, e.crashed = append(p.decisions, time.Since(e.crashed)), time.Time{}
	next := identityIn(e.candidates[len(e.candidates)-1])
	time.AfterFunc(p.latency, func() {
		if p.asHolder(e, "", func(s *coordinationv1.LeaseSpec) {
			s.HolderIdentity, s.AcquireTime, s.LeaseDurationSeconds = &next, s.RenewTime, new(int32(p.claim/time.Second))
		}) {
			p.mu.Lock()
			defer p.mu.Unlock()
			e.leader = next
		}
	})
}

// Ready returns how many LeasePolicies are Ready.
func (p *Population) Ready() int {
	ready, _ := p.server.list(p.server.resources[policies], metav1.NamespaceAll, func(o client.Object) bool {
		return meta.IsStatusConditionTrue(o.(*v1alpha1.LeasePolicy).Status.Conditions, v1alpha1.LeasePolicyReady)
	})
	return len(ready)
}
