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

package checks

import (
	"fmt"
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// Fence describes an admission policy that the command "coordinator fencing-policy" generated, and that a binding enforces for a Lease.
type Fence struct {
	Policy      string
	Lease       types.NamespacedName
	Recognition Recognition
	// Namespace is the namespace of the application's service account. Pods lists the Pods of that namespace, and is read only if the policy
	// recognizes the holder by name. PodsUnknown says why the Pods could not be read.
	Namespace   string
	Pods        []PodPlacement
	PodsUnknown string
}

// PodPlacement is the name of a Pod and of its node, as a service account token states them.
type PodPlacement struct{ Name, Node string }

// Recognition is how a fencing policy recognizes the leader.
type Recognition int

const (
	// ByToken compares the fencing tokens of the object and the Lease.
	ByToken Recognition = iota
	// ByUID compares the writer's Pod UID with the UID that the holder recorded in the Lease. Earlier releases generated such policies.
	ByUID
	// ByUIDOrName is like ByUID, and also recognizes a holder that uses plain election, by the Pod or node name in its identity.
	ByUIDOrName
)

var fencingLockout = &Outcome{
	ID: "fencing-locks-out-leader", Severity: Error,
	When:   "A fencing policy cannot recognize the current leader. The policy needs a fencing token or a recorded Pod that the leader does not have, or the leader's identity names neither a Pod nor a node.",
	Impact: "kube-apiserver refuses the leader's writes to the protected resources.",
	Remedy: "For an unmodified controller, delete the bindings of the policy that doctor names, and generate it again with `coordinator fencing-policy --by=pod` and `--service-account`. For this project's library or `candidate` command, set POD_NAME, POD_UID and POD_NAMESPACE. If the leader is still refused, delete the policy's bindings.",
}

func checkLockouts(exam *examination, f *findings) {
	for _, fence := range exam.Policies.Fences {
		i := slices.IndexFunc(exam.Leases.List, func(l *coordinationv1.Lease) bool {
			return l.Namespace == fence.Lease.Namespace && l.Name == fence.Lease.Name
		})
		if i < 0 || !exam.renews(exam.Leases.List[i]) {
			continue
		}
		l := exam.Leases.List[i]
		leaseObject := object{"Lease", l.Namespace, l.Name}
		if fence.PodsUnknown != "" {
			f.unchecked(leaseObject, fence.PodsUnknown)
		} else if cause := fence.lockoutCause(l); cause != "" {
			f.add(fencingLockout, leaseObject, fmt.Sprintf("%s refuses the leader %q: %s", fence.Policy, protocol.HolderOf(l), cause))
		}
	}
}

func (x *examination) renews(l *coordinationv1.Lease) bool { return Renews(l, x.Now) }

// Renews reports whether a leader renews the Lease, by the API server's clock. l may be nil.
func Renews(l *coordinationv1.Lease, now time.Time) bool {
	return protocol.Read(leaseByServerClock(l)).IsRenewedAt(now)
}

// lockoutCause returns why the policy refuses the writes of the Lease's holder, or "" if the policy admits them.
func (fence Fence) lockoutCause(l *coordinationv1.Lease) string {
	lease := protocol.Read(l)
	fencedByName := podinfo.FencedByName(l)
	switch {
	case fence.Recognition == ByToken && (fencedByName || lease.Token == ""):
		return "plain leader election has no fencing token"
	case fence.Recognition == ByToken || lease.Pod() != protocol.Pod{}:
		return ""
	case !fencedByName:
		return "the leader has not recorded its Pod in the Lease"
	case fence.Recognition == ByUID:
		return "the policy is from an earlier release, which does not support plain leader election"
	case slices.ContainsFunc(fence.Pods, func(p PodPlacement) bool { return podinfo.PassesFencingByName(l, p.Name, p.Node) }):
		return ""
	}
	return "its identity names neither a Pod of the application nor such a Pod's node"
}
