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

package turns

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

const window = 5 * time.Second

// kind is what sets a Pod apart.
type kind struct {
	version      string
	mark         string
	availability Availability
}

func (k kind) pod(t *testing.T, name string) Pod {
	t.Helper()
	c := &strategy.Candidate{Name: name, Binary: strategy.ParseVersion(k.version), Emulation: strategy.ParseVersion(k.version)}
	var drains []protocol.Drain
	if k.mark == "drain" || k.mark == "drain with skew" {
		c.Node, drains = name, []protocol.Drain{{Node: name, AllowSkew: k.mark != "drain"}}
	}
	merit := strategy.MeritOf(c, false, drains, time.Time{})
	if k.mark == "priority" {
		merit.Priority = 1
	}
	if err := merit.Rank(strategy.OldestMinorVersion{}, c, &strategy.Election{}); err != nil {
		t.Fatal(err)
	}
	return Pod{name, k.availability, &merit}
}

func kinds(availabilities ...Availability) (all []kind) {
	for _, availability := range availabilities {
		// The second version is better than the first only by a guess.
		for _, version := range []string{"1.35.0", "1.35.1", "1.36.0", "1.37.0"} {
			all = append(all, kind{version, "", availability})
		}
		if availability <= ContainerDown {
			all = append(all, kind{"1.36.0", "priority", availability}, kind{"1.35.0", "drain", availability}, kind{"1.35.0", "drain with skew", availability})
		}
	}
	return all
}

// input is a vacancy, and what only the test knows of it.
type input struct {
	Vacancy
	kinds map[string]kind
	// rival is Intended, unless that Pod is gone.
	rival string
}

func (in input) String() string {
	return fmt.Sprintf("%v, %q left for %q", in.kinds, in.Former, in.Intended)
}

func (in input) pod(name string) Pod {
	p, _ := find(in.Pods, func(p Pod) bool { return p.Name == name })
	return p
}

// everyInput yields a former leader with up to three standbys, after it has left by itself, or was stopped for a Pod that is gone, or
// for the best Pod that could justify that.
func everyInput(t *testing.T, yield func(input)) {
	standbyKinds := kinds(Available, SeemsDown, ContainerDown, OnProbation, Blamed, Barred)
	formerKinds := append(kinds(Absent, MayReturnNewer), kind{"1.35.0", "drain", Absent}, kind{"1.35.0", "drain with skew", Absent}, kind{"1.35.0", "", Barred})
	var standbys [3][]Pod
	for i := range standbys {
		for _, k := range standbyKinds {
			standbys[i] = append(standbys[i], k.pod(t, string(rune('a'+i))))
		}
	}
	var extend func(in input, from int)
	extend = func(in input, from int) {
		ranked := in
		ranked.Pods = slices.SortedStableFunc(slices.Values(in.Pods), func(a, b Pod) int { return a.Compare(b.Merit) })
		yield(ranked)
		former := in.pod("former")
		ranked.Former, ranked.Intended = former.Name, "deleted"
		yield(ranked)
		for _, rival := range ranked.Pods {
			if rival.Availability <= SeemsDown && (former.Availability == Barred || rival.Compare(former.Merit) < 0) {
				ranked.rival, ranked.Intended = rival.Name, rival.Name
				yield(ranked)
				break
			}
		}
		n := len(in.Pods) - 1
		for i := from; n < len(standbys) && i < len(standbyKinds); i++ {
			next := in
			next.Pods = append(slices.Clip(in.Pods), standbys[n][i])
			in.kinds[standbys[n][i].Name] = standbyKinds[i]
			extend(next, i)
			delete(in.kinds, standbys[n][i].Name)
		}
	}
	for _, k := range formerKinds {
		extend(input{Vacancy: Vacancy{Pods: []Pod{k.pod(t, "former")}, Window: window}, kinds: map[string]kind{"former": k}}, 0)
	}
}

// TestEveryPlan checks the properties of rule 28 for every input of up to four Pods.
func TestEveryPlan(t *testing.T) {
	inputs, secondTurns := 0, 0
	everyInput(t, func(in input) {
		plan := Make(in.Vacancy)
		inputs++
		secondTurns += len(plan) / 2
		for _, check := range []func(input, Plan) string{checkIntended, checkVersions, checkOrder, checkSecondTurn, checkBlame} {
			if problem := check(in, plan); problem != "" {
				t.Fatalf("%s: %v: %s", in, plan, problem)
			}
		}
	})
	if t.Logf("%d inputs, %d with two turns", inputs, secondTurns); secondTurns == 0 {
		t.Error("no plan has two turns")
	}
}

// turnOf returns the index of the Pod's turn, which is len(p) if it has none.
func (p Plan) turnOf(name string) int {
	if i := slices.IndexFunc(p, func(t Turn) bool { return slices.Contains(t.Pods, name) }); i >= 0 {
		return i
	}
	return len(p)
}

// The Pod for which a leader was stopped has the first turn, and shares it only with Pods that rank at least as high. Where that would put a
// newer version beside an older Pod with a container down, the version rule wins.
func checkIntended(in input, plan Plan) string {
	if in.rival == "" {
		return ""
	}
	intended, wanted := in.pod(in.Intended), 0
	isAsGood := func(p Pod) bool {
		return p.Compare(intended.Merit) <= 0 || intended.Availability == SeemsDown && p.AsGoodIgnoringGuesses(intended.Merit)
	}
	for _, older := range in.Pods {
		for _, newer := range in.Pods {
			isOlder := older.Availability == ContainerDown && older.EmulatesOlder(newer.Merit) && older.Compare(newer.Merit) < 0
			if isOlder && newer.Availability != Barred && newer.Name != in.Former && isAsGood(newer) {
				wanted = 1
			}
		}
	}
	turn := plan.turnOf(in.Intended)
	if wanted == 1 && in.pod("former").EmulatesOlder(intended.Merit) {
		return ""
	}
	if turn != wanted || turn == len(plan) {
		return fmt.Sprintf("the intended Pod does not have turn %d", wanted)
	}
	if slices.ContainsFunc(plan[turn].Pods, func(name string) bool { return !isAsGood(in.pod(name)) }) {
		return "a Pod that ranks lower shares its turn"
	}
	return ""
}

// No Pod has a turn before, or beside, an older version that can lead, unless the operator ranks it so.
func checkVersions(in input, plan Plan) string {
	for _, older := range in.Pods {
		for _, newer := range in.Pods {
			if newer.Availability == Barred || !older.EmulatesOlder(newer.Merit) || older.Compare(newer.Merit) > 0 || plan.turnOf(newer.Name) == len(plan) {
				continue
			}
			// With only two turns, a second older Pod that has a container down shares that of the intended Pod.
			sharesWithIntended := in.rival != "" && plan.turnOf(older.Name) == 1 && plan.turnOf(in.rival) == 1 && !in.pod("former").EmulatesOlder(in.pod(in.rival).Merit)
			canLead := older.Availability <= SeemsDown || older.Availability == ContainerDown && !sharesWithIntended
			if older.Name == in.Former && older.Availability != Barred {
				// It comes last, so no turn is made for a newer Pod. Only the intended one keeps its turn.
				canLead = newer.Availability <= SeemsDown && (in.rival == "" || plan.turnOf(newer.Name) > 0)
			}
			if canLead && plan.turnOf(newer.Name) <= plan.turnOf(older.Name) {
				return newer.Name + " has a turn before or beside " + older.Name
			}
		}
	}
	return ""
}

// The Pod that was made to leave comes last, and there are at most two turns.
func checkOrder(in input, plan Plan) string {
	if len(plan) > 2 || in.Former != "" && plan.turnOf(in.Former) < len(plan) {
		return "there are three turns, or the former leader has one"
	}
	for i, turn := range plan {
		own := slices.DeleteFunc(slices.Clone(turn.Pods), func(name string) bool { return plan.turnOf(name) != i })
		if turn.End != time.Duration(i+1)*window || i > 0 && len(turn.Pods) != len(own)+len(plan[0].Pods) {
			return "a turn has the wrong end, or excludes the Pods of an earlier one"
		}
		if !slices.ContainsFunc(own, func(name string) bool { return in.pod(name).Availability < Blamed }) {
			return "a turn waits only for Pods that are not expected to come"
		}
		if slices.ContainsFunc(own, func(name string) bool { return in.pod(name).Availability == Barred }) {
			return "a barred Pod has a turn"
		}
	}
	first, hasBest := find(in.Pods, func(p Pod) bool { return p.Availability <= ContainerDown })
	if former := in.pod("former"); in.Former == "" && hasBest {
		joins := former.Availability == Absent && former.Compare(first.Merit) <= 0 || former.Availability == MayReturnNewer && former.EmulatesOlder(first.Merit) && former.Compare(first.Merit) < 0
		if plan.turnOf(first.Name) != 0 || joins != (plan.turnOf(former.Name) == 0) && (first.Availability != SeemsDown || former.Availability != Absent) {
			return "the best Pod does not have the first turn, or the last holder's place is wrong"
		}
	}
	if hasBest && in.Former == "" && first.Availability == SeemsDown && slices.ContainsFunc(in.Pods, func(p Pod) bool {
		return p.Availability == Available && p.AsGoodIgnoringGuesses(first.Merit) && plan.turnOf(p.Name) > 0
	}) {
		return "a Pod that seems down has a turn to itself for a guess"
	}
	if _, hasAny := find(in.Pods, func(p Pod) bool { return p.Availability < Blamed }); in.Former == "" && hasAny == (len(plan) == 0) {
		return "there is no plan although a Pod can have a turn"
	}
	return ""
}

// If the best Pod does not come, the next best does. But a second turn that keeps no worse Pod out only prolongs the vacancy.
func checkSecondTurn(in input, plan Plan) string {
	next, found := find(in.Pods, func(p Pod) bool { return p.Availability <= ContainerDown && len(plan) > 0 && plan.turnOf(p.Name) > 0 })
	if !found || next.Availability > SeemsDown {
		return ""
	}
	former := in.pod("former")
	isNewerThanFormer := in.Former != "" && former.Availability != Barred && former.EmulatesOlder(next.Merit) && former.Compare(next.Merit) < 0
	keepsOut := in.Former != "" || slices.ContainsFunc(in.Pods, func(p Pod) bool {
		return p.Availability != Barred && plan.turnOf(p.Name) > 0 && !next.sharesTurnWith(p) && (next.EmulatesOlder(p.Merit) || p.Drained())
	})
	if wanted := keepsOut && !isNewerThanFormer; wanted != (len(plan) == 2) || wanted && plan.turnOf(next.Name) != 1 {
		return fmt.Sprintf("%s should have a second turn: %t", next.Name, wanted)
	}
	return ""
}

// A Pod is blamed only if the Lease stayed free for its whole turn. Each Pod polls once in a turn, so every order of polls, with any Pods
// that hang, comes down to a winner and the turn in which it acquires the Lease.
func checkBlame(in input, plan Plan) string {
	for _, winner := range in.Pods {
		for _, free := range []time.Duration{0, window - time.Second, window, 2*window - time.Second, 2 * window} {
			missed := plan.Missed(winner.Name, free)
			for _, p := range in.Pods {
				turn := plan.turnOf(p.Name)
				stayedAway := turn < len(plan) && free >= plan[turn].End && turn < plan.turnOf(winner.Name)
				if stayedAway != slices.Contains(missed, p.Name) {
					return fmt.Sprintf("%s acquires after %s, and %v are blamed", winner.Name, free, missed)
				}
			}
		}
	}
	return ""
}
