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
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"
	"uuid"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/kube/fanout"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/internal/generated"
	"github.com/lease-coordinator/coordinator/test/support/kubelet"
)

const (
	app = "operator"
	// leaseDuration is so long that the leaders look healthy during a measurement without renewing, which would load the machine. It is
	// short enough for drain to predict a hand-off.
	leaseDuration = 4 * time.Minute
	renewPeriod   = 30 * time.Second
	readyTimeout  = 5 * time.Minute
)

// nodes each run one replica of every operator. The replica on the first node leads.
var nodes = []string{"node-a", "node-b"}

func namespaceOf(i int) string { return fmt.Sprint("team-", i) }

// site is a real API server with a coordinator that watches Pods. It only grows.
type site struct {
	*generated.Server
	node       *framework.Node
	kubeconfig string
	namespaces int
	renewed    time.Time
}

func newSite(ctx context.Context, cluster *framework.Cluster) (*site, error) {
	s := &site{node: cluster.Nodes[0]}
	var err error
	if s.Server, err = generated.Install(ctx, cluster); err != nil {
		return nil, err
	}
	if s.kubeconfig, err = s.node.Kubeconfig(framework.AdminUser); err != nil {
		return nil, err
	}
	for _, name := range nodes {
		if err := s.Create(ctx, &corev1.Node{Name: name}); err != nil {
			return nil, err
		}
	}
	_, err = s.node.StartCoordinator(ctx, framework.CoordinatorOptions{Args: []string{"--watch-pods"}})
	return s, err
}

// adopt adds namespaces with an adopted lease each, until there are that many, and waits for the coordinator to take them on.
func (s *site) adopt(ctx context.Context, total int) error {
	var namespaces, accounts, pods, elections []client.Object
	now := time.Now()
	for ; s.namespaces < total; s.namespaces++ {
		namespace := namespaceOf(s.namespaces)
		namespaces = append(namespaces, &corev1.Namespace{Name: namespace})
		accounts = append(accounts, &corev1.ServiceAccount{Namespace: namespace, Name: "default"})
		for _, node := range nodes {
			pod := newPod(namespace, app, app+"-"+node, node)
			model := kubelet.New(pod)
			model.Start("main", now.Add(-time.Hour))
			pods = append(pods, model.Relist(true, now.Add(-time.Hour)))
		}
		key := metav1.ObjectMeta{Namespace: namespace, Name: app}
		elections = append(elections, &coordinationv1.Lease{ObjectMeta: key, Spec: coordinationv1.LeaseSpec{
			HolderIdentity: new(app + "-" + nodes[0] + "_" + uuid.New().String()), LeaseDurationSeconds: new(int32(leaseDuration / time.Second)),
			AcquireTime: new(metav1.NewMicroTime(now.Add(-time.Minute))), RenewTime: new(metav1.NewMicroTime(now)),
		}}, &v1alpha1.LeasePolicy{ObjectMeta: key, Spec: v1alpha1.LeasePolicySpec{
			Leases: []string{app}, Pods: &v1alpha1.LeasePolicyPods{Selector: metav1.LabelSelector{MatchLabels: map[string]string{"app": app}}},
		}})
	}
	for _, objects := range [][]client.Object{namespaces, accounts, pods} {
		if err := s.Create(ctx, objects...); err != nil {
			return err
		}
	}
	// The coordinator writes their status.
	if err := s.createWithoutStatus(ctx, elections); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	return framework.WaitFor(ctx, "all LeasePolicies to be Ready", func(ctx context.Context) (bool, error) {
		var policies v1alpha1.LeasePolicyList
		err := s.API.List(ctx, &policies)
		return err == nil && !slices.ContainsFunc(policies.Items, func(p v1alpha1.LeasePolicy) bool {
			return !meta.IsStatusConditionTrue(p.Status.Conditions, v1alpha1.LeasePolicyReady)
		}), err
	})
}

// renew renews all Leases, unless that was done within renewPeriod. Call it before each measurement.
func (s *site) renew(ctx context.Context) error {
	if time.Since(s.renewed) < renewPeriod {
		return nil
	}
	s.renewed = time.Now()
	var leases []client.Object
	for i := range s.namespaces {
		leases = append(leases, &coordinationv1.Lease{Namespace: namespaceOf(i), Name: app})
	}
	return cmp.Or(fanout.Map(fanout.Limit, leases, func(lease client.Object) error {
		patch := fmt.Appendf(nil, `{"spec":{"renewTime":%q}}`, time.Now().UTC().Format(metav1.RFC3339Micro))
		return s.API.Patch(ctx, lease, client.RawPatch(types.MergePatchType, patch))
	})...)
}

// addUnrelatedPods spreads Pods that no lease selects over the adopted namespaces. They run on the node that does not lead.
func (s *site) addUnrelatedPods(ctx context.Context, count int) error {
	var pods []client.Object
	for i := range count {
		pods = append(pods, newPod(namespaceOf(i%s.namespaces), "web", fmt.Sprint("web-", i), nodes[1]))
	}
	// This may take longer than a lease lasts.
	for batch := range slices.Chunk(pods, 200) {
		if err := cmp.Or(s.renew(ctx), s.createWithoutStatus(ctx, batch)); err != nil {
			return err
		}
	}
	return nil
}

func (s *site) createWithoutStatus(ctx context.Context, objects []client.Object) error {
	return cmp.Or(fanout.Map(fanout.Limit, objects, func(object client.Object) error { return s.API.Create(ctx, object) })...)
}

func newPod(namespace, appName, name, node string) *corev1.Pod {
	pod := framework.NewPod(namespace, name, "v1.0.0")
	pod.Labels = map[string]string{"app": appName}
	pod.Spec.NodeName = node
	return pod
}
