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

package workloads

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/kube/clients"
)

const (
	// askPeriod is how soon the workloads are read after a lease has lost its last replica.
	askPeriod   = 2 * time.Second
	readTimeout = 10 * time.Second
)

// Reader is a manager.Runnable. It reads a namespace only while one of its leases has no replica, so a healthy cluster costs no request.
// Its fields must be set.
type Reader struct {
	API      *clients.Set
	Settings func() *policy.Settings
	Update   func(func(*ledger.Ledger, time.Time))
	// Active reports whether this coordinator is the active one.
	Active func() bool
}

// Start implements manager.Runnable.
func (r *Reader) Start(ctx context.Context) error {
	wait.UntilWithContext(ctx, r.round, askPeriod)
	return nil
}

// NeedLeaderElection implements manager.LeaderElectionRunnable.
func (*Reader) NeedLeaderElection() bool { return false }

// round reads one namespace at a time, which leaves the API server to the elections.
func (r *Reader) round(ctx context.Context) {
	var namespaces []string
	if r.Active() {
		r.Update(func(l *ledger.Ledger, now time.Time) { namespaces = l.WorkloadsToRead(now) })
	}
	for _, namespace := range namespaces {
		limited, cancel := context.WithTimeout(ctx, readTimeout)
		read := ReadAll(limited, r.API, []string{namespace})[namespace]
		cancel()
		if len(read.Errs) > 0 {
			log.FromContext(ctx).V(1).Info("Workloads not read; retrying", "namespace", namespace, "error", read.Errs[0].Error())
			continue
		}
		settings := r.Settings()
		r.Update(func(l *ledger.Ledger, now time.Time) { l.SeeWorkloads(namespace, read.Workloads, settings, now) })
	}
}
