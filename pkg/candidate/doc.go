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

// Package candidate makes a program a candidate for the leadership of a Lease. It registers, answers the coordinator's
// pings, works while it is the leader, and hands the lease over in milliseconds when another candidate is to lead.
//
//	c, err := candidate.New(candidate.Config{
//		RestConfig:    restConfig,
//		Namespace:     "default",
//		LeaseName:     "my-controller",
//		BinaryVersion: version,
//		Lead:          controller.Run, // func(context.Context) error, returns when the context is done
//	})
//	if err != nil {
//		return err
//	}
//	return c.Run(ctx)
//
// For a controller-runtime manager, use package ctrlmanager.
//
// The leader is chosen by a coordinator: lease-coordinator's, or the one in kube-apiserver. Without any, the candidate
// takes a vacant lease by itself; see Config.FallbackAfter. Candidates of this package may compete for a lease with client-go's
// electors, coordinated or not. docs/tasks/library.md describes how to move here from client-go and controller-runtime, and the
// permissions that a candidate needs.
//
// # Registration
//
// A candidate registers by creating a LeaseCandidate: Kubernetes' own kind if the cluster serves it in v1alpha2 or later, and
// otherwise that of lease-coordinator.dev. It follows a change of the served kinds without a restart, and restores the object if
// another client deletes it. With the environment variables POD_NAME, POD_UID and POD_NAMESPACE, the Pod owns the object, which is
// then deleted with the Pod. Without an owner, as for a static Pod or a Pod in another namespace than the Lease, the object
// remains for 30 minutes after its process was killed.
//
// # Without a coordinator
//
// Neither the coordinator nor its CRDs need to be installed; the Role that kubebuilder scaffolds is then enough. When the lease
// is vacant, the candidates give a coordinator a head start, and then try to take the lease, best first. They see no cordons,
// LeasePolicies or flags of the coordinator, and use OldestEmulationVersion in place of a custom strategy. A fault can make the
// best candidate lose. The winner then keeps leading, since only a coordinator replaces a leader by a better candidate. If it
// matters that the coordinator chooses, set [Config.FallbackAfter].
//
// After an outage of the API server, the other candidates wait for the best one to reconnect: the second best for 3 x RetryPeriod,
// and the rest for twice as long. If a better candidate has restarted meanwhile, they wait for up to one LeaseDuration more.
//
// # Guarantees
//
//   - Lead runs only within a claim that this process has successfully written. The claim counts from a moment at which the
//     write had not been carried out yet, by a clock of this process that cannot be set and that, on Linux, keeps running
//     while the machine is suspended.
//   - Lead's context ends at the latest RenewDeadline after the last successful renewal, and at once when somebody else
//     holds the lease. If Lead has not returned when the claim runs out, or DrainLimit after its context has ended,
//     OnDeadline ends the process.
//   - The lease is handed over or released only after Lead has returned, and is renewed until then.
//   - IsLeader, Term and Term.Valid check the clock: they return false from the moment that the claim runs out.
//   - Lead is never called twice at once, and each term has a higher fencing token than all before it. An interrupted term,
//     such as after the Lease was deleted, continues with its token if the lease can be restored in time.
//   - Losing leadership is no error: the candidate goes on, in the same process and under the same identity.
//   - A request that hangs delays nothing else. After a quarter of RenewDeadline it is sent again in parallel, over another
//     connection, and the first answer counts. No request passes through the caller's rate limiter.
//   - A leader keeps working, and restores its Lease, if that is deleted, emptied or replaced by an older copy. A write by
//     another client ends the term only if it may be the work of a coordinator or of another holder.
//
// # Non-guarantees
//
//   - This is not fencing. What the work has sent before it was stopped may arrive after the next leader has begun.
//     Receivers that must not be misled check Term.Token. A WriteGate has the work send nothing after its claim.
//   - Between a call of IsLeader and what follows from it, the process may be suspended for any length of time.
//   - After a suspension, Lead's context ends within RetryPeriod after the process runs again, while another candidate may
//     be leading already. If the claim has run out, OnDeadline then ends the process.
//   - A virtual machine that is paused by its hypervisor or restored from a snapshot may not notice, since all of its
//     clocks may stop meanwhile. Its leader may then believe in its claim while another candidate leads already, until its
//     next renewal is refused, at most RetryPeriod later. The same holds when a virtual machine moves to another host.
//   - An edit of the Lease can let another process lead early. It can look exactly like a release, and a standby that uses
//     client-go's plain election takes an emptied or deleted Lease at once.
//   - A candidate relies on the releases of client-go's electors. With ReleaseOnCancel, those can release before their work has
//     stopped, and in client-go 0.34 to 0.37 a former leader that was paused can release its successor's lease.
//   - kube-apiserver's own coordinator compares clocks, and may appoint a successor to a live leader whose clock is behind. A
//     candidate of this package waits out that leader's claim only if it has seen it begin; client-go's elector never does.
//   - Restoring etcd can erase renewals that a standby never saw. If it is back within LeaseDuration, that standby may take
//     over before the leader has noticed.
//   - If a clock runs at another rate than those of the other candidates and the coordinator, claims are off by that rate
//     times LeaseDuration.
//   - OnNominated and OnNewLeader report what was seen. Calls may come late, repeatedly, or not at all.
package candidate
