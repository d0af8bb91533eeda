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

// Package leadership says whether a lease has a leader, and whether it should have one. The commands, the status of a LeasePolicy and
// the metrics all ask Of, so that they agree. It is pure.
package leadership

import (
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// State says in one word how a lease is doing.
type State string

const (
	// Led means that the lease has a leader, which is to stay.
	Led State = "Led"
	// Moving means that the leader is to yield, or that the next one is not overdue yet.
	Moving State = "Moving"
	// Vacant means an outage: the lease should have a leader, and has none.
	Vacant State = "Vacant"
	// Idle means that the lease has no leader, and that nothing wants one.
	Idle State = "Idle"
	// Unknown means that the lease has no leader, and that what would tell Vacant from Idle could not be read.
	Unknown State = "Unknown"
)

// Verdict is the state of a lease, with its evidence.
type Verdict struct {
	State State
	// Leader is who leads; "" for nobody.
	Leader string
	// Why explains for people why the lease has no leader; "" if it has one.
	Why string
	// Until is when a lease that is Moving without a leader may become Vacant.
	Until time.Time
	// HasCandidate is set if a replica competes for the lease, or has failed at that.
	HasCandidate bool
	// Pods are those of the replicas, whether or not they are candidates. Read-only.
	Pods []*corev1.Pod
}

// Of judges a lease. workloads are those of the namespace of its Pods, or nil if the explanation has all that is known of them.
func Of(x *election.Explanation, workloads *Workloads) Verdict {
	c := newCase(x, workloads)
	v := c.judge()
	v.HasCandidate, v.Pods = len(c.replicas) > 0, c.pods
	return v
}

// NeedsWorkloads reports whether the workloads could change the verdict on a lease.
func NeedsWorkloads(x *election.Explanation) bool {
	return !IsPlain(x) && !hasSucceededOnce(x) && (x.Leader() == "" || !x.IsAdopted() && isNewTerm(x))
}

// WasCoordinated reports whether a Lease has a field or annotation that only a coordinator or a registered candidate writes.
func WasCoordinated(l *coordinationv1.Lease) bool {
	lease := protocol.Read(l)
	_, hasLastChange := protocol.LastChange(l)
	return lease.Coordinated || lease.Token != "" || lease.HolderPod != "" || hasLastChange
}

// IsPlain reports whether nothing is known of the lease's replicas.
func IsPlain(x *election.Explanation) bool {
	return len(x.Ranking) == 0 && !x.IsAdopted() && !WasCoordinated(x.Lease)
}

// isNewTerm reports whether the holder has yet to renew for longer than a container in a tight crash loop runs.
func isNewTerm(x *election.Explanation) bool {
	lease := protocol.Read(x.Lease)
	return lease.Acquired != 0 && lease.Renewed.Time().Sub(lease.Acquired.Time()) < podinfo.BriefRun
}

func hasSucceededOnce(x *election.Explanation) bool {
	if x.Lease == nil {
		return false
	}
	// An unreadable record shows no success.
	records, _ := protocol.ParseOnce(x.Lease.Annotations[v1alpha1.OnceAnnotation])
	_, latest := records.Latest()
	return latest.Succeeded()
}

// leaseCase is one run of Of.
type leaseCase struct {
	*election.Explanation
	workloads *Workloads
	// wantedBy names what wants a replica, such as a Deployment; "" if nothing is known to.
	wantedBy string
	pods     []*corev1.Pod
	// replicas are the candidates that are not gone.
	replicas []*election.Standing
}

func newCase(x *election.Explanation, workloads *Workloads) *leaseCase {
	c := &leaseCase{Explanation: x, workloads: workloads, pods: x.Replicas.Pods, wantedBy: x.Replicas.Demand.By}
	if workloads != nil {
		var owned []*corev1.Pod
		c.wantedBy, owned = workloads.demandFor(x)
		c.pods = append(slices.Clip(c.pods), slices.DeleteFunc(owned, func(pod *corev1.Pod) bool { return c.podNamed(pod.Name) != nil })...)
	}
	if x.Replicas.AreEssential {
		// The manifests of static Pods cannot be read through the API.
		c.wantedBy = "the cluster needs a " + x.Key.Name
	}
	for i := range x.Ranking {
		if s := &x.Ranking[i]; !s.Superseded && !c.isGone(s) {
			c.replicas = append(c.replicas, s)
		}
	}
	return c
}

func (c *leaseCase) judge() Verdict {
	switch leader := c.Leader(); {
	case (leader == "" || isNewTerm(c.Explanation) && c.leaderCrashLoops()) && c.allCrashLoop() && (len(c.replicas) > 0 || c.wantedBy != ""):
		return c.explained(Verdict{State: Vacant, Why: "every replica is in a crash loop"})
	case leader != "" && (protocol.PreferredOf(c.Lease) != "" || c.Holder() == v1alpha1.RevokedHolder):
		return Verdict{State: Moving, Leader: leader}
	case leader != "":
		return Verdict{State: Led, Leader: leader}
	case IsPlain(c.Explanation) && c.Replicas.Unread == "":
		return Verdict{State: Vacant, Why: "nobody holds it"}
	case len(c.replicas) > 0 || c.wantedBy != "":
		return c.explained(c.judgeVacancy())
	}
	if why := c.whyUnknown(); why != "" {
		return Verdict{State: Unknown, Why: "whether its workload wants a replica is unknown: " + why}
	}
	return Verdict{State: Idle, Why: "no replica runs or is wanted"}
}

// explained adds who waits for the lease.
func (c *leaseCase) explained(v Verdict) Verdict {
	switch {
	case len(c.replicas) > 0:
		v.Why += "; waiting: " + protocol.Plural(c.LiveCandidates(), "candidate")
	case c.Replicas.Unread != "":
		v.Why += "; " + c.wantedBy
	default:
		v.Why += "; " + c.wantedBy + ", but no candidate runs"
	}
	return v
}

// whyUnknown returns what keeps a lease without a replica from counting as idle; "" if nothing does.
func (c *leaseCase) whyUnknown() string {
	// A Pod is also deleted in a rollout, and a coordinator also clears its Lease.
	leftOnPurpose := !c.IsAdopted() && protocol.HolderOf(c.Lease) == ""
	switch w := c.workloads; {
	case runsOnce(c.Explanation):
		return ""
	case c.Replicas.Unread != "":
		return c.Replicas.Unread
	case w != nil && !(w.Forbidden && leftOnPurpose):
		return w.Unknown
	case leftOnPurpose, c.Replicas.Demand.IsKnown:
		return ""
	}
	return "no workload was read"
}
