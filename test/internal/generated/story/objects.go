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

package story

import (
	"fmt"
	"maps"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/test/support/kubelet"
)

const (
	// leaseDuration is long enough that no leader looks late, however slow a command is.
	leaseDuration = 4 * time.Minute
	// anyUID is the random part of an identity, and the UID of a Pod that is not stored yet.
	anyUID = "0c96e43a-f02d-48a6-8328-bfc970084689"
)

// objects returns the workloads and their Pods, with the creationTimestamps of the story's clock. An owner comes first, and
// references to it have no UID.
func (w *world) objects() (objects []client.Object) {
	for _, each := range w.workloads {
		meta := metav1.ObjectMeta{Namespace: each.namespace, Name: each.name, CreationTimestamp: metav1.NewTime(each.created)}
		selector, template, replicas := &metav1.LabelSelector{MatchLabels: each.selector}, each.template(), new(int32(each.replicas))
		podLabels := maps.Clone(each.selector)
		var owner []metav1.OwnerReference
		switch w.Kind {
		case Deployment:
			podLabels[appsv1.DefaultDeploymentUniqueLabelKey] = revision(each.version)
			set := &appsv1.ReplicaSet{ObjectMeta: meta, Spec: appsv1.ReplicaSetSpec{Replicas: replicas, Selector: &metav1.LabelSelector{MatchLabels: podLabels}, Template: template}}
			set.Name, set.OwnerReferences, set.Spec.Template.Labels = each.replicaSet(), ownedBy("Deployment", each.name), podLabels
			objects = append(objects, &appsv1.Deployment{ObjectMeta: meta, Spec: appsv1.DeploymentSpec{Replicas: replicas, Selector: selector, Template: template}}, set)
			owner = ownedBy("ReplicaSet", set.Name)
		case DaemonSet:
			podLabels[appsv1.ControllerRevisionHashLabelKey] = revision(each.version)
			objects = append(objects, &appsv1.DaemonSet{ObjectMeta: meta, Spec: appsv1.DaemonSetSpec{Selector: selector, Template: template}})
			owner = ownedBy("DaemonSet", each.name)
		case StatefulSet:
			podLabels[appsv1.ControllerRevisionHashLabelKey] = each.name + "-" + revision(each.version)
			objects = append(objects, &appsv1.StatefulSet{ObjectMeta: meta, Spec: appsv1.StatefulSetSpec{Replicas: replicas, Selector: selector, Template: template}})
			owner = ownedBy("StatefulSet", each.name)
		}
		for _, p := range each.pods {
			objects = append(objects, w.runningPod(p, maps.Clone(podLabels), owner))
		}
	}
	return objects
}

func ownedBy(kind, name string) []metav1.OwnerReference {
	return []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: kind, Name: name, Controller: new(true)}}
}

func (w *workload) template() corev1.PodTemplateSpec {
	template := corev1.PodTemplateSpec{Labels: w.selector, Spec: corev1.PodSpec{TerminationGracePeriodSeconds: new(int64(0))}}
	for _, c := range w.containers {
		container := corev1.Container{Name: c.name, Image: fmt.Sprintf("example.com/%s:v%s", c.binary, tag(w.version)), Command: []string{"/" + c.binary}}
		if c.flag != "" {
			container.Args = []string{"--leader-election-id=" + c.flag}
		}
		template.Spec.Containers = append(template.Spec.Containers, container)
	}
	return template
}

func (w *world) runningPod(p *pod, labels map[string]string, owner []metav1.OwnerReference) *corev1.Pod {
	object := &corev1.Pod{Spec: p.of.template().Spec,
		Namespace: p.of.namespace, Name: p.name, UID: anyUID, Labels: labels, OwnerReferences: owner, CreationTimestamp: metav1.NewTime(p.created)}
	object.Spec.NodeName = p.node
	if w.Kind == StatefulSet {
		object.Spec.Hostname = p.name
		labels[appsv1.StatefulSetPodNameLabel] = p.name
	}
	model := kubelet.New(object)
	for _, c := range p.of.containers {
		model.Start(c.name, p.created.Add(time.Second))
	}
	model.Relist(true, p.created.Add(2*time.Second))
	return model.Relist(true, p.created.Add(time.Minute)).DeepCopy()
}

// leaseSpec returns what the elector has last written.
func (w *world) leaseSpec(c *claim) coordinationv1.LeaseSpec {
	// Whole milliseconds would look like the Java client's.
	stamp := func(at time.Time) *metav1.MicroTime { return new(metav1.NewMicroTime(at.Add(1234 * time.Microsecond))) }
	// A claim that nobody renews is short, since adopt waits half its duration for a renewal.
	spec := coordinationv1.LeaseSpec{
		HolderIdentity: new(""), LeaseDurationSeconds: new(int32(1)), LeaseTransitions: new(c.transitions), AcquireTime: stamp(c.renewed), RenewTime: stamp(c.renewed),
	}
	if c.holder != nil {
		spec.HolderIdentity = new(fmt.Sprintf("%s_%08x%s", c.holder.name, c.transitions, anyUID[8:]))
		spec.AcquireTime = stamp(c.acquired)
	}
	if c.isRenewed() {
		spec.LeaseDurationSeconds = new(int32(leaseDuration / time.Second))
	}
	if w.Election == NoAcquireTime {
		spec.AcquireTime, spec.LeaseTransitions = nil, nil
	}
	return spec
}
