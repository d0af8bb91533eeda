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

// Package turns plans who may acquire a vacant adopted Lease, and when (rule 28). A standby can be down for most of a minute before
// anything says so, so a plan never rests on one Pod.
package turns

import (
	"slices"
	"time"

	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Availability says how likely a Pod is to compete for the lease.
type Availability uint8

// The values of Availability, from the most likely to the least. From Blamed on, a Pod has no turn of its own, but shares that of a Pod
// which ranks no higher.
const (
	Available Availability = iota
	// SeemsDown: the kube-apiserver of the Pod's node is out of service, or the Pod was blamed and is tried again.
	SeemsDown
	// ContainerDown: a container that may be the one that elects does not run.
	ContainerDown
	// OnProbation: the Pod has failed lately, and has a turn of its own only if no other Pod can have it.
	OnProbation
	// Blamed: the Pod runs, but has missed a turn or let its claim expire.
	Blamed
	// Absent: the Pod is starting, has just led, is on a lost node, or is no replica.
	Absent
	// MayReturnNewer: the last holder's static Pod. An upgraded one has the same names, and may poll before its mirror Pod shows the version.
	MayReturnNewer
	// Barred: the Pod must not lead, and has no rank.
	Barred
)

// Pod is a Pod that may try to acquire the lease.
type Pod struct {
	Name         string
	Availability Availability
	*strategy.Merit
}

// Vacancy is what a plan is made from.
type Vacancy struct {
	// Pods has the best first, as far as they run.
	Pods []Pod
	// Former is the Pod that was made to leave, and Intended the one for which it was. Both are "" if the term ended by itself.
	Former, Intended string
	// Window is the length of a turn.
	Window time.Duration
}

// Turn admits Pods until End, which counts from the start of the vacancy. The Pods of an earlier turn stay admitted.
type Turn struct {
	Pods []string
	End  time.Duration
}

// Plan has at most two turns. After the last one, any Pod may acquire the Lease.
type Plan []Turn

// Make returns the plan for a vacancy.
func Make(v Vacancy) Plan {
	standbys := slices.DeleteFunc(slices.Clone(v.Pods), func(p Pod) bool { return p.Name == v.Former })
	intended, isIntended := find(standbys, func(p Pod) bool { return p.Name == v.Intended && p.Availability < Blamed })
	first, found := Best(standbys)
	if isIntended {
		first = intended.orOlder(standbys)
	} else if !found || v.formerPrecedes(first) {
		return nil
	}
	admitted, waiting := first.split(standbys)
	plan := Plan{{names(admitted), v.Window}}

	second, found := Best(waiting)
	if isIntended && !slices.Contains(admitted, intended) && !v.former(func(f Pod) bool { return f.EmulatesOlder(intended.Merit) }) {
		// The leader must not have been stopped in vain. A Pod that is newer than the leader was can wait for all older ones.
		second = intended
	}
	if !found || v.formerPrecedes(second) {
		return plan
	}
	joining, waiting := second.split(waiting)
	// A mere preference is not worth a longer vacancy.
	isWorse := func(p Pod) bool { return p.Availability != Barred && (second.EmulatesOlder(p.Merit) || p.Drained()) }
	if formerMayReturn := len(standbys) < len(v.Pods); !formerMayReturn && !slices.ContainsFunc(waiting, isWorse) {
		return plan
	}
	return append(plan, Turn{names(append(admitted, joining...)), 2 * v.Window})
}

// Best returns the first Pod that may have a turn of its own. One on probation comes after all others.
func Best(pods []Pod) (_ Pod, found bool) {
	if best, found := find(pods, func(p Pod) bool { return p.Availability < OnProbation }); found {
		return best, true
	}
	return find(pods, func(p Pod) bool { return p.Availability < Blamed })
}

// Missed returns the Pods whose whole turn passed before the winner acquired a Lease that was free for so long.
func (p Plan) Missed(winner string, free time.Duration) (pods []string) {
	// A window is this much longer than the time between two polls.
	const slack = 500 * time.Millisecond
	for _, turn := range p {
		if free >= turn.End-slack && !slices.Contains(turn.Pods, winner) {
			pods = turn.Pods
		}
	}
	return pods
}

// formerPrecedes reports whether a turn for p would put a newer version before the Pod that was made to leave.
func (v Vacancy) formerPrecedes(p Pod) bool {
	return v.former(func(f Pod) bool { return f.Availability != Barred && f.precedesByVersion(p) })
}

// former reports whether the Pod that was made to leave is still there, and fits.
func (v Vacancy) former(fits func(Pod) bool) bool {
	return slices.ContainsFunc(v.Pods, func(f Pod) bool { return f.Name == v.Former && fits(f) })
}

// orOlder returns p, unless a Pod with a container down would share p's turn with a newer version. No leader is stopped for such a Pod, but
// it may well compete.
func (p Pod) orOlder(pods []Pod) Pod {
	sharing, _ := p.split(pods)
	for _, other := range sharing {
		if other.Availability == ContainerDown && slices.ContainsFunc(sharing, other.precedesByVersion) {
			return other
		}
	}
	return p
}

func (p Pod) precedesByVersion(other Pod) bool {
	return p.EmulatesOlder(other.Merit) && p.Compare(other.Merit) < 0
}

// split divides pods into those that share p's turn, and the others.
func (p Pod) split(pods []Pod) (admitted, waiting []Pod) {
	for _, other := range pods {
		if p.sharesTurnWith(other) {
			admitted = append(admitted, other)
		} else {
			waiting = append(waiting, other)
		}
	}
	return admitted, waiting
}

func (p Pod) sharesTurnWith(other Pod) bool {
	switch {
	case other.Availability == Barred:
		return false
	case other.Availability == MayReturnNewer && p.KeepsVersionRule():
		return other.precedesByVersion(p)
	case p.Availability == SeemsDown:
		return other.AsGoodIgnoringGuesses(p.Merit)
	}
	return other.Compare(p.Merit) <= 0
}

func find(pods []Pod, fits func(Pod) bool) (_ Pod, found bool) {
	if i := slices.IndexFunc(pods, fits); i >= 0 {
		return pods[i], true
	}
	return Pod{}, false
}

func names(pods []Pod) (names []string) {
	for _, p := range pods {
		names = append(names, p.Name)
	}
	return names
}
