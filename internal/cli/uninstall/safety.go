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

package uninstall

import (
	"context"
	"slices"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/shell"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

const (
	// terminationTime is a little more than the grace period of the coordinator's Pods, which helm uninstall does not wait for.
	terminationTime = 12 * time.Second
	// takeOverTime is how long kube-apiserver's own coordinator may take to follow one that has replaced it.
	takeOverTime = 45 * time.Second
	// longestSilence is a little more than the five minutes after which client-go renews its LeaseCandidate.
	longestSilence = 6 * time.Minute
	pollInterval   = time.Second
)

// awaitSafety reads the cluster until nothing forbids the removal, or until waiting cannot help. It returns the last objects that it read,
// and the refusal if there is one. A dry run does not wait.
func awaitSafety(ctx context.Context, o *cmdbase.Operation) (*cmdbase.Objects, error) {
	for began := time.Now(); ; {
		objects, err := o.ReadWithoutPlacement(ctx, "")
		if err != nil {
			return nil, err
		}
		if objects.Only != "" || objects.MissesKinds() {
			return nil, cmdbase.Refused("uninstall needs to list the Leases, LeaseCandidates and LeasePolicies of all namespaces")
		}
		limited, cancel := objects.WithAnswerTimeout(ctx)
		pods, err := snapshot.ListCoordinatorPods(limited, objects.API.Core, metav1.NamespaceAll)
		if cancel(); err != nil {
			return nil, cmdbase.Failed(err)
		}
		waited := time.Since(began)
		mayPass, refusal := judge(objects, pods, waited)
		if refusal == nil || !mayPass || o.DryRun != "none" || waited >= o.Timeout {
			return objects, refusal
		}
		objects.API.CloseIdleConnections()
		select {
		case <-time.After(pollInterval):
		case <-ctx.Done():
			return nil, cmdbase.Failed(ctx.Err())
		}
	}
}

// judge returns the refusal, if there is one, and whether its cause may still go away by itself.
func judge(objects *cmdbase.Objects, coordinators []*corev1.Pod, waited time.Duration) (mayPass bool, refusal error) {
	if locks := objects.Locks(objects.Now); len(locks) > 0 {
		lock := locks[0]
		renewedAfter := waited - objects.Now.Sub(lock.Spec.RenewTime.Time)
		return renewedAfter < terminationTime, cmdbase.Refused("coordinator %s is active: it holds Lease %s/%s. Run 'helm uninstall' first, or remove its static Pods",
			protocol.HolderOf(lock), lock.Namespace, lock.Name)
	}
	// A coordinator with --leader-elect=false holds no lock.
	if i := slices.IndexFunc(coordinators, podinfo.ReportedRunning); i >= 0 {
		return waited < 2*terminationTime, cmdbase.Refused("coordinator %s/%s still runs. Run 'helm uninstall' first, or remove its static Pods",
			coordinators[i].Namespace, coordinators[i].Name)
	}
	var inTreeLock protocol.Lease
	for _, l := range objects.Leases(v1alpha1.InTreeLockNamespace) {
		if l.Name == v1alpha1.InTreeLockName {
			inTreeLock = protocol.Read(l)
		}
	}
	wasOurs := slices.ContainsFunc([]string{v1alpha1.CoordinatorIdentityPrefix, v1alpha1.Group + "/"}, func(prefix string) bool { return strings.HasPrefix(inTreeLock.Holder, prefix) })
	inTreeIsActive := inTreeLock.Holder != "" && !wasOurs && inTreeLock.IsRenewedAt(objects.Now)
	var stranded []types.NamespacedName
	for _, c := range objects.Candidates() {
		// Any other strategy may be a third party's, with a coordinator of its own.
		needsOurs := strategy.BuiltInNamed(c.Strategy) != nil && (c.Strategy != coordinationv1.OldestEmulationVersion || !inTreeIsActive)
		if c.Kind == strategy.Native && !c.ObeysAnnotations && objects.Now.Sub(c.Renewed) < longestSilence && needsOurs {
			stranded = append(stranded, types.NamespacedName{Namespace: c.Namespace, Name: c.Name})
		}
	}
	if len(stranded) == 0 {
		return false, nil
	}
	first := slices.MinFunc(stranded, ledger.CompareKeys)
	return wasOurs && waited < takeOverTime, cmdbase.Refused("%s with the feature gate CoordinatedLeaderElection would be left without a coordinator, such as %s. "+
		"Turn their gate off first. If it is off on every node, delete their LeaseCandidates, as in `%s`",
		protocol.Plural(len(stranded), "replica"), first, shell.Command("kubectl", "-n", first.Namespace, "delete", "leasecandidates.coordination.k8s.io", first.Name))
}
