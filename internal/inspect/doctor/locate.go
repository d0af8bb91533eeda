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

package doctor

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
	"github.com/lease-coordinator/coordinator/internal/kube/clients"
	"github.com/lease-coordinator/coordinator/internal/kube/discovery"
	"github.com/lease-coordinator/coordinator/internal/kube/fanout"
	"github.com/lease-coordinator/coordinator/internal/kube/sharding"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// Installation describes how the coordinator is installed in a cluster. A field is empty if its value could not be found.
type Installation struct {
	// Flags maps the name of each command-line flag, without dashes, to its value. Config is the content of the configuration file.
	Flags  map[string]string
	Config string
	// User is the user name that the coordinator authenticates as.
	User string
	// PodNamespace is the namespace of the coordinator's Pods.
	PodNamespace string
	// Locks are the leader election Leases that active coordinators hold.
	Locks []*coordinationv1.Lease
	// Sample has one coordinated Lease from each of a few namespaces. It includes the namespace passed to Locate, if that has such a Lease.
	Sample []types.NamespacedName
	// LocksErr is set if the request for Locks and Sample got no definite answer, and PodErr if one for the other fields got none. A
	// missing permission is a definite answer.
	LocksErr, PodErr error
}

// Locate finds the coordinator's installation by its Pods and its lock, or else by its Roles. It searches all namespaces or, if that is
// forbidden, only the given namespace. If there are several installations, it prefers the given namespace. It uses at most half of the
// time that ctx has left.
func Locate(ctx context.Context, clientSet *clients.Set, namespace string) Installation {
	ctx, cancel := withShareOfTime(ctx, 0.5)
	defer cancel()
	installation := Installation{Flags: map[string]string{}}
	var leases []*coordinationv1.Lease
	var now time.Time
	fanout.All(func() { installation.PodErr = installation.findPod(ctx, clientSet.Core, namespace) }, func() {
		var err error
		leases, _, err = snapshot.ListLeases(ctx, clientSet, discovery.Reach{Namespace: namespace}, &now)
		installation.LocksErr = unanswered(err)
	})
	var heldLeases, ownLocks []*coordinationv1.Lease
	for _, l := range leases {
		installation.addToSample(l, namespace)
		if !strings.HasPrefix(protocol.HolderOf(l), v1alpha1.CoordinatorIdentityPrefix) {
			continue
		}
		heldLeases = append(heldLeases, l)
		if l.Name != v1alpha1.InTreeLockName {
			ownLocks = append(ownLocks, l)
		}
	}
	installation.Locks = snapshot.NewCluster().WithElections(heldLeases, nil).Locks(now)
	if installation.PodNamespace == "" && len(installation.Locks) == 0 {
		installation.PodErr = cmp.Or(installation.PodErr, installation.readRoles(ctx, clientSet, namespace))
	}
	if len(ownLocks) == 1 {
		installation.setLock(types.NamespacedName{Namespace: ownLocks[0].Namespace, Name: ownLocks[0].Name})
	}
	return installation
}

const lockNamespaceFlag = "leader-elect-resource-namespace"

// setLock sets the flags that name the coordinator's own lock.
func (i *Installation) setLock(lock types.NamespacedName) {
	i.Flags[lockNamespaceFlag] = lock.Namespace
	if _, shard := sharding.OfLock(lock.Name); shard.Of == 0 {
		i.Flags["leader-elect-resource-name"] = lock.Name
	}
}

// maxSampleSize limits Installation.Sample, and thus the number of dry-run writes in a large cluster.
const maxSampleSize = 20

func (i *Installation) addToSample(l *coordinationv1.Lease, namespace string) {
	isCoordinated := protocol.Steered(l) || l.Spec.Strategy != nil || l.Annotations[v1alpha1.StrategyAnnotation] != "" || l.Annotations[v1alpha1.SettingsAnnotation] != ""
	hasRoom := len(i.Sample) < maxSampleSize || l.Namespace == namespace
	if isCoordinated && hasRoom && !slices.ContainsFunc(i.Sample, func(key types.NamespacedName) bool { return key.Namespace == l.Namespace }) {
		i.Sample = append(i.Sample, types.NamespacedName{Namespace: l.Namespace, Name: l.Name})
	}
}

// findPod reads the installation from one of the coordinator's Pods, preferably in the given namespace.
func (i *Installation) findPod(ctx context.Context, core corev1client.CoreV1Interface, namespace string) error {
	pods, err := snapshot.ListCoordinatorPods(ctx, core, namespace)
	if len(pods) == 0 {
		return unanswered(err)
	}
	pod := pods[0]
	for _, p := range pods {
		if p.Namespace == namespace {
			pod = p
		}
	}
	i.Flags[lockNamespaceFlag] = pod.Namespace
	i.PodNamespace = pod.Namespace
	return i.readPod(ctx, core, pod)
}

func (i *Installation) readPod(ctx context.Context, core corev1client.ConfigMapsGetter, pod *corev1.Pod) error {
	if pod.Spec.ServiceAccountName != "" {
		i.User = "system:serviceaccount:" + pod.Namespace + ":" + pod.Spec.ServiceAccountName
	} else if pod.Annotations[corev1.MirrorPodAnnotationKey] != "" {
		// The static Pod in config/static-pod authenticates with this user name.
		i.User = coordinatorName
	}
	for _, c := range pod.Spec.Containers {
		for _, arg := range slices.Concat(c.Command, c.Args) {
			if name, value, ok := strings.Cut(strings.TrimPrefix(arg, "--"), "="); ok && c.Name == "coordinator" {
				i.Flags[name] = value
			}
		}
	}
	for _, v := range pod.Spec.Volumes {
		if v.Name != "config" || v.ConfigMap == nil {
			continue
		}
		configMap, err := core.ConfigMaps(pod.Namespace).Get(ctx, v.ConfigMap.Name, metav1.GetOptions{})
		if err != nil {
			return unanswered(err)
		}
		i.Config = configMap.Data["config.yaml"]
	}
	return nil
}
