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

package stale

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

func TestRemedyNamesTheHoldersWorkload(t *testing.T) {
	ownedBy := func(apiVersion, kind, name, hash string) *corev1.Pod {
		return &corev1.Pod{
			Namespace: "mesh", Labels: map[string]string{"pod-template-hash": hash},
			OwnerReferences: []metav1.OwnerReference{{APIVersion: apiVersion, Kind: kind, Name: name, Controller: new(true)}}}
	}
	for want, holder := range map[string]*corev1.Pod{
		"-n mesh deployment/op-v2":                              ownedBy("apps/v1", "ReplicaSet", "op-v2-5d7f", "5d7f"),
		"-n mesh replicaset/op-v2-5d7f":                         ownedBy("apps/v1", "ReplicaSet", "op-v2-5d7f", ""),
		"-n mesh statefulset/op":                                ownedBy("apps/v1", "StatefulSet", "op", ""),
		"-n mesh daemonset/op":                                  ownedBy("apps/v1", "DaemonSet", "op", ""),
		"system/lock --selector SELECTOR --pods-namespace mesh": ownedBy("apps.kruise.io/v1beta1", "StatefulSet", "op", ""),
		"system/lock --selector SELECTOR":                       nil,
	} {
		adoption := &Adoption{Lease: types.NamespacedName{Namespace: "system", Name: "lock"}, Holder: holder}
		if got := adoption.Remedy("leasectl"); got != "To mend it, run `leasectl adopt "+want+"`" {
			t.Errorf("got %q, want the arguments %q", got, want)
		}
	}
}

func TestManagerOf(t *testing.T) {
	type pairs = map[string]string
	ofHelm := pairs{"meta.helm.sh/release-name": "op"}
	for want, object := range map[string]metav1.ObjectMeta{
		"":                                       {Labels: pairs{"app.kubernetes.io/instance": "op"}},
		"the chart or values of Helm release op": {Annotations: ofHelm},
		"its Helm chart or values":               {Labels: pairs{"app.kubernetes.io/managed-by": "Helm"}},
		"the chart or values of Flux HelmRelease flux/op": {Annotations: ofHelm, Labels: pairs{"helm.toolkit.fluxcd.io/name": "op", "helm.toolkit.fluxcd.io/namespace": "flux"}},
		"the source of Flux Kustomization flux/apps":      {Labels: pairs{"kustomize.toolkit.fluxcd.io/name": "apps", "kustomize.toolkit.fluxcd.io/namespace": "flux"}},
		"the source of Argo CD application shop":          {Annotations: pairs{"argocd.argoproj.io/tracking-id": "shop:lease-coordinator.dev/LeasePolicy:shop/op"}},
		"the source of Argo CD application op":            {Labels: pairs{"argocd.argoproj.io/instance": "op"}},
		"the source of its Argo CD application":           {ManagedFields: []metav1.ManagedFieldsEntry{{Manager: "argocd-controller"}}, Labels: pairs{"app.kubernetes.io/managed-by": "Helm"}},
	} {
		if got := ManagerOf(&v1alpha1.LeasePolicy{ObjectMeta: object}); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
