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

package ledger

import (
	"cmp"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// serversKey stands for the Pods of kube-apiserver and etcd among the selections of leases, so that they share the watch of the control
// plane's other Pods. No Lease can have this name.
var serversKey = types.NamespacedName{Namespace: metav1.NamespaceSystem, Name: "Pods of the servers"}

// selectServers adds the Pods of kube-apiserver and etcd to the selections while the control plane's leaders run in static Pods, and
// forgets them otherwise. They only explain lost terms.
func (l *Ledger) selectServers(selections map[types.NamespacedName]protocol.PodSelection) {
	for _, key := range controlPlane {
		of := cmp.Or(l.leases[key], &lease{})
		for _, pod := range cmp.Or(of.pods, &selectedPods{}).objects {
			for _, label := range componentLabels {
				if podinfo.IsStatic(pod) && pod.Labels[label] == key.Name {
					selections[serversKey] = protocol.PodSelection{Selector: label + " in (etcd,kube-apiserver)"}
					return
				}
			}
		}
	}
	l.servers = nil
}

func (l *Ledger) seeServers(objects []*corev1.Pod, now time.Time) {
	l.servers = objects
	for _, key := range controlPlane {
		if of := l.leases[key]; of != nil {
			if l.showHolders(key, of, now); of.terms.HasUntold(now) {
				l.changed(key, of, now)
			}
		}
	}
}
