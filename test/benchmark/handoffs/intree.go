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

package handoffs

import (
	"context"
	"fmt"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// The benchmark holds the in-tree coordinator's lock under this name, for longer than any run takes.
const (
	inTreeLockHolder   = "benchmark"
	inTreeLockDuration = 24 * time.Hour
)

// startInTree starts the in-tree coordinator as a process with one worker for each lease, in place of the one inside kube-apiserver.
// That one has a single worker, which is enough for the two leases of a real control plane. Here, the elections of many control planes
// would wait for each other in its queue.
func startInTree(ctx context.Context, cluster *framework.Cluster, binary string, leases int) error {
	if err := takeInTreeLock(ctx, cluster); err != nil {
		return err
	}
	_, err := cluster.Nodes[0].StartCoordinator(ctx, framework.CoordinatorOptions{
		Name: inTree, Binary: binary, Args: []string{fmt.Sprint("--workers=", leases)},
		// Inside kube-apiserver, it is exempt from authorization and from API Priority and Fairness too.
		User: framework.AdminUser,
	})
	return err
}

// takeInTreeLock returns when the coordinator inside kube-apiserver has lost its lock and stopped.
func takeInTreeLock(ctx context.Context, cluster *framework.Cluster) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	patch := fmt.Appendf(nil, `{"spec":{"holderIdentity":%q,"leaseDurationSeconds":%.0f}}`, inTreeLockHolder, inTreeLockDuration.Seconds())
	if err := framework.WaitFor(ctx, "kube-apiserver to create its coordinator's lock", func(ctx context.Context) (bool, error) {
		err := cluster.Client().Patch(ctx, inTreeLock(), client.RawPatch(types.MergePatchType, patch))
		return err == nil, client.IgnoreNotFound(err)
	}); err != nil {
		return err
	}
	return framework.Pause(ctx, retryPeriod+renewDeadline)
}

// checkInTreeLock fails if kube-apiserver has taken the lock back, because two coordinators have then disturbed each other.
func checkInTreeLock(ctx context.Context, cluster *framework.Cluster) error {
	lock := inTreeLock()
	if err := cluster.Client().Get(ctx, client.ObjectKeyFromObject(lock), lock); err != nil {
		return fmt.Errorf("reading the in-tree coordinator's lock: %w", err)
	}
	if holder := ptr.Deref(lock.Spec.HolderIdentity, ""); holder != inTreeLockHolder {
		return fmt.Errorf("the in-tree coordinator's lock is held by %q, so a second in-tree coordinator has run", holder)
	}
	return nil
}

func inTreeLock() *coordinationv1.Lease {
	return &coordinationv1.Lease{Namespace: v1alpha1.InTreeLockNamespace, Name: v1alpha1.InTreeLockName}
}
