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

	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// serversKey is the key of the selection for the Pods of kube-apiserver and etcd. Treating these Pods like those of a lease lets them share
// the watch of the other control plane Pods. No Lease can have this name.
var serversKey = types.NamespacedName{Namespace: metav1.NamespaceSystem, Name: "Pods of the servers"}

// addServerSelection adds a selection for the Pods of kube-apiserver and etcd if the control plane runs in static Pods, or if another
// lease of their namespace follows kube-apiserver's stops. Otherwise it forgets those Pods.
// They explain why a term was lost, and show the node and the shutdown delay of each kube-apiserver.
func (l *Ledger) addServerSelection(selections map[types.NamespacedName]protocol.PodSelection, settings *policy.Settings) {
	for _, key := range controlPlaneLeases {
		state := cmp.Or(l.leases[key], &lease{})
		for _, pod := range cmp.Or(state.pods, &selectedPods{}).objects {
			for _, label := range podinfo.ComponentLabels() {
				if podinfo.IsStatic(pod) && pod.Labels[label] == key.Name {
					selections[serversKey] = serverSelection(label)
					return
				}
			}
		}
	}
	for key := range l.stopFollowers { //ordered: any will do
		if key.Namespace == serversKey.Namespace && len(settings.DrainOnShutdown) > 0 {
			// Of the tools whose labels are known, only kubeadm can give kube-apiserver a shutdown delay.
			selections[serversKey] = serverSelection(podinfo.ComponentLabels()[0])
			return
		}
	}
	l.serverPods = nil
}

func serverSelection(label string) protocol.PodSelection {
	return protocol.PodSelection{Selector: label + " in (etcd,kube-apiserver)"}
}

func (l *Ledger) observeServerPods(serverPods []*corev1.Pod, now time.Time) {
	l.serverPods = serverPods
	for _, key := range controlPlaneLeases {
		if state := l.leases[key]; state != nil {
			if l.showHolders(key, state, now); state.terms.HasUnreportedLoss(now) {
				l.changed(key, state, now)
			}
		}
	}
}
