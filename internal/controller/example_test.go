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

package controller

import (
	"context"
	"fmt"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
	"github.com/lease-coordinator/coordinator/internal/strategy"
	"github.com/lease-coordinator/coordinator/internal/telemetry"
)

// cp-1 leads, and has been upgraded to 1.34. cp-2 still runs 1.33, so one reconcile makes it the preferredHolder.
func Example() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	now := metav1.NowMicro()
	lease := &coordinationv1.Lease{
		Namespace: "kube-system", Name: "kube-scheduler",
		Spec: coordinationv1.LeaseSpec{HolderIdentity: new("cp-1"), RenewTime: &now, LeaseDurationSeconds: new(int32(15))},
	}
	api := fake.NewClientBuilder().WithScheme(leaseapi.NewScheme()).WithObjects(lease).Build()
	process := newActiveProcess()
	r := &Reconciler{
		Client: api, Process: process, Ledger: ledger.New(v1alpha1.CoordinatorIdentityPrefix+"example", true),
		Outcomes: &telemetry.Sink{Metrics: telemetry.NewMetrics(prometheus.NewRegistry())},
	}
	queue := workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[reconcile.Request]())
	defer queue.ShutDown()
	check(r.run(ctx, queue))

	// The watches deliver the Lease and two LeaseCandidates, which enqueues the lease.
	check(api.Get(ctx, client.ObjectKeyFromObject(lease), lease))
	r.seeLease(nil, lease, false)
	for name, version := range map[string]string{"cp-1": "1.34.0", "cp-2": "1.33.0"} {
		r.seeCandidate(strategy.NewCandidate(&metav1.ObjectMeta{
			Namespace: lease.Namespace, Name: name, ResourceVersion: "1",
			// This says that it stops promptly. With client-go's electors, the coordinator would first watch a few renewals.
			Annotations: map[string]string{v1alpha1.SignalAnnotation: v1alpha1.SignalByAnnotations},
		}, strategy.Spec{
			LeaseName: lease.Name, Strategy: v1alpha1.OldestEmulationVersion, BinaryVersion: version, EmulationVersion: version, RenewTime: &now,
		}), false)
	}

	// A worker decides, and the write follows in the background.
	request, _ := queue.Get()
	_, err := r.Reconcile(ctx, request)
	check(err)
	select {
	case decision := <-process.written:
		fmt.Println(decision.Sentence())
	case <-ctx.Done():
	}

	check(api.Get(ctx, request.NamespacedName, lease))
	fmt.Println("strategy:", *lease.Spec.Strategy)
	fmt.Println("holderIdentity:", *lease.Spec.HolderIdentity)
	fmt.Println("preferredHolder:", *lease.Spec.PreferredHolder)
	// Output:
	// end the term of cp-1 in favour of cp-2: cp-2 ranks above cp-1
	// strategy: OldestEmulationVersion
	// holderIdentity: cp-1
	// preferredHolder: cp-2
}

// activeProcess is a coordinator with the default settings that holds its lock.
type activeProcess struct {
	settings *policy.Settings
	// written receives each decision that was written to a Lease.
	written chan election.Decision
}

func newActiveProcess() *activeProcess {
	strategies, err := strategy.NewRegistry(strategy.BuiltIn()...)
	check(err)
	return &activeProcess{
		settings: &policy.Settings{Strategies: strategies, ElectionDuration: election.DefaultElectionDuration, CandidateTTL: election.DefaultCandidateTTL},
		written:  make(chan election.Decision, 1),
	}
}

func (p *activeProcess) Act() (done func(), active bool)        { return func() {}, true }
func (p *activeProcess) Settings() *policy.Settings             { return p.settings }
func (p *activeProcess) DryRun() bool                           { return false }
func (p *activeProcess) PoliciesTouched([]types.NamespacedName) {}
func (p *activeProcess) LacksSomeNamespaces() bool              { return false }
func (p *activeProcess) Reprobe()                               {}

func (p *activeProcess) Reported(_ context.Context, report ledger.Report) {
	if written, isWrite := report.Outcome.(ledger.Written); isWrite {
		p.written <- written.Decision
	}
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
