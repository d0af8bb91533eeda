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

package strategy

import (
	"cmp"
	"slices"
	"time"

	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// Merit holds the criteria by which candidates are ranked, both by coordinators and by candidates that have no coordinator. A candidate
// preempts a healthy holder only if its merit is strictly higher.
type Merit struct {
	// Requested is set if an operator has requested this candidate as the leader. It takes precedence over Priority.
	Requested bool
	// Priority is the candidate's current priority; 0 for none. It takes precedence over Keys.
	Priority int32
	Drain    Drain
	// DrainReason is the reason that the strongest drain gives; "" if it gives none. It does not affect the rank.
	DrainReason string
	// Keys are what the strategy ranks the candidate by; nil until Rank has succeeded.
	Keys []Key
	// lacksVersion is set if the candidate has no version, unless the strategy ignores versions.
	lacksVersion bool
	// emulation and binary are the candidate's versions, as it wrote them.
	emulation, binary string
	// yieldsTo has the keys of the lowest candidate that outranks this one only because of its cordon; nil if there is none. See YieldTo.
	yieldsTo []Key
}

// Drain says how firmly leadership is kept off a candidate (rule 27).
type Drain uint8

// The values of Drain, from the weakest to the strongest.
const (
	NotDrained Drain = iota
	// Cordoned: the candidate's node is cordoned.
	Cordoned
	// Drained: an operator has drained the candidate or its node.
	Drained
	// DrainedWithSkew: like Drained, and the operator also allows candidates of a newer version to lead instead.
	DrainedWithSkew
)

// MeritOf returns the part of a candidate's merit that does not depend on the strategy. A drained candidate has no priority.
func MeritOf(c *Candidate, cordoned bool, drains []protocol.Drain, now time.Time) Merit {
	var m Merit
	if cordoned {
		m.Drain = Cordoned
	}
	for _, d := range drains {
		strength := Drained
		if d.AllowSkew {
			strength = DrainedWithSkew
		}
		if strength > m.Drain && !d.Expired(now) && d.Covers(c.Name, c.Host(), c.Node) {
			m.Drain = strength
			m.DrainReason = d.Reason
		}
	}
	if !m.Drained() {
		m.Priority = c.PriorityAt(now)
	}
	return m
}

// Rank fills in the part of the merit that depends on the strategy. If Strategy.Keys fails, Rank returns the error and sets no keys.
func (m *Merit) Rank(s Strategy, c *Candidate, e *Election) error {
	m.lacksVersion = !s.Traits().IgnoresVersions && c.Binary.Unreleased()
	m.emulation = c.Emulation.Text
	m.binary = c.Binary.Text
	keys, err := s.Keys(nil, c, e)
	if err == nil {
		m.Keys = keys
	}
	return err
}

// Drained reports whether a cordon or an operator keeps leadership off the candidate.
func (m *Merit) Drained() bool { return m.Drain != NotDrained }

// Compare returns a negative number if m is the better leader. It compares operator requests (rule 26), then priorities, then prefers
// candidates that have a version, and then compares the strategy's keys (rule 4). A drain ranks after the version rule, or before it if the
// drain allows skew (rule 27).
func (m *Merit) Compare(other *Merit) int {
	operatorOrder := cmp.Or(
		falseFirst(!m.Requested, !other.Requested),
		falseFirst(m.Drain == DrainedWithSkew, other.Drain == DrainedWithSkew),
		cmp.Compare(other.Priority, m.Priority),
	)
	return cmp.Or(operatorOrder, falseFirst(m.lacksVersion, other.lacksVersion), m.compareDrains(other), Compare(m.Keys, other.Keys))
}

// YieldTo makes a cordoned candidate rank below an undrained one whose version is at least as good, whatever else the strategy prefers in
// it. YieldTo does nothing for any other pair.
//
// Compare cannot do this for each pair by itself, because that order would have cycles where a preference comes before the version.
func (m *Merit) YieldTo(other *Merit) {
	if other.CanRelieve(m) && Compare(m.keysToRankAt(), other.Keys) < 0 {
		m.yieldsTo = other.Keys
	}
}

// CanRelieve reports whether other is cordoned, and m is not drained and has a version that is at least as good.
func (m *Merit) CanRelieve(other *Merit) bool {
	return other.Drain == Cordoned && !m.Drained() && m.hasVersionAsGoodAs(other)
}

func (m *Merit) hasVersionAsGoodAs(other *Merit) bool {
	if m.emulation == other.emulation && m.binary == other.binary {
		return true
	}
	versionsOnly := func(keys []Key) []Key {
		return slices.DeleteFunc(slices.Clone(versionKeys(keys)), func(k Key) bool { return !k.ordersVersions() })
	}
	return cmp.Or(falseFirst(m.lacksVersion, other.lacksVersion), Compare(versionsOnly(m.Keys), versionsOnly(other.Keys))) <= 0
}

// keysToRankAt returns the keys that give the candidate its place among those that are not drained.
func (m *Merit) keysToRankAt() []Key {
	if m.yieldsTo != nil {
		return m.yieldsTo
	}
	return m.Keys
}

// compareDrains orders two candidates if either is drained or cordoned. The version rule takes precedence over a drain. Every version key
// for which the strategy would replace a holder takes precedence over a cordon, because cordoning a node is not a request for a downgrade.
func (m *Merit) compareDrains(other *Merit) int {
	if !m.Drained() && !other.Drained() {
		return 0
	}
	return cmp.Or(
		falseFirst(other.EmulatesOlder(m), m.EmulatesOlder(other)),
		falseFirst(m.Drain >= Drained, other.Drain >= Drained),
		Compare(versionKeys(m.keysToRankAt()), versionKeys(other.keysToRankAt())),
		falseFirst(m.Drained(), other.Drained()),
	)
}

// KeepsVersionRule reports whether the strategy puts the oldest emulation version first.
func (m *Merit) KeepsVersionRule() bool { return len(m.emulationKeys()) > 0 }

// emulationKeys returns the leading keys that rank by the emulation version. A custom strategy may have one for each of its parts.
func (m *Merit) emulationKeys() []Key {
	if i := slices.IndexFunc(m.Keys, func(k Key) bool { return !k.ranksAs(EmulationVersion) }); i >= 0 {
		return m.Keys[:i]
	}
	return m.Keys
}

// EmulatesOlder reports whether the strategy ranks by emulation version first, and m has an older emulation version than other.
func (m *Merit) EmulatesOlder(other *Merit) bool {
	// One key of a custom strategy may rank by the binary version, too.
	emulatesSame := m.emulation != "" && m.emulation == other.emulation
	return !emulatesSame && m.KeepsVersionRule() && other.KeepsVersionRule() && Compare(m.emulationKeys(), other.emulationKeys()) < 0
}

// versionKeys returns the keys up to and including the last version key that ranks before IsHolder, and so can preempt a holder.
func versionKeys(keys []Key) []Key {
	if i := slices.IndexFunc(keys, func(k Key) bool { return k.ranksAs(IsHolder) }); i >= 0 {
		keys = keys[:i]
	}
	for i, key := range slices.Backward(keys) {
		if key.ordersVersions() {
			return keys[:i+1]
		}
	}
	return nil
}

func falseFirst(a, b bool) int { return cmp.Compare(number(a), number(b)) }
