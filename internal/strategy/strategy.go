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

// Package strategy ranks candidates. A strategy is pure: it sees one candidate and the election's context, never a
// client, a clock or another candidate's fate, and says by which keys the candidate is ranked. Keys are compared in
// one place, so every strategy is a total, antisymmetric and transitive order that no input order can change.
//
// To add a strategy, write it in a file of its own and add it to BuiltIn; CONTRIBUTING.md has the steps. Package cel has the
// strategies that operators write in their configuration file.
package strategy

import (
	"fmt"
	"slices"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// Strategy says which candidates may lead, and which of them is better. Implementations are safe for concurrent use and
// keep no state between calls.
type Strategy interface {
	// Name is the value of spec.strategy that selects this strategy: "OldestEmulationVersion", or a
	// domain-qualified name such as "example.com/Nearest".
	Name() coordinationv1.CoordinatedLeaseStrategy

	// Traits returns what else the election has to know. It always returns the same.
	Traits() Traits

	// Keys appends to keys what the candidate is ranked by, the most important first, and returns the result; or
	// it returns why the candidate cannot be ranked: a *Failure if the strategy could not find that out. It
	// appends the same number of keys, of the same names and types, for every candidate, and one candidate's
	// keys never depend on another's. Candidates with equal keys have the same merit: the election breaks the
	// tie (creation time, then name), and a tie never preempts a healthy holder.
	Keys(keys []Key, c *Candidate, e *Election) ([]Key, error)
}

// Traits is what a strategy declares about itself, so that no other package has to know it by name. The zero value is the usual.
type Traits struct {
	// DependsOnLoad is set if the keys depend on Election.Load. Its leases are decided on again whenever that changes.
	DependsOnLoad bool
	// IgnoresVersions is set if a candidate without a version does not rank below releases.
	IgnoresVersions bool
	// KeepsVersionRule is set if the oldest emulation version ranks first, whatever else is true of the candidates.
	KeepsVersionRule bool
	// PrefersNewest is set if the highest binary version ranks first.
	PrefersNewest bool
	// ReturnAfter is how long a replica that has just lost the lease waits before it may replace a leader, unless its version changes.
	ReturnAfter time.Duration
	// KeepsHolder is set if no candidate ranks above a healthy holder.
	KeepsHolder bool
	// YieldsTo completes "A healthy leader yields to a Pod", for people. Optional.
	YieldsTo string
}

// VersionRule says, for people, whether the strategy keeps the version rule, as the rest of a sentence that begins with the strategy.
func (t Traits) VersionRule() string {
	if t.KeepsVersionRule {
		return "keeps the version rule: the oldest emulation version leads, and skew is refused and reported"
	}
	return "is not known to keep the version rule, so skew is neither refused nor reported"
}

// TraitsOf returns the traits of a strategy; the usual ones for nil.
func TraitsOf(s Strategy) Traits {
	if s == nil {
		return Traits{}
	}
	return s.Traits()
}

// Failure is the error of a strategy that has itself failed, as opposed to one that refuses a candidate.
type Failure struct {
	Err error
	// OfEligibility is set if the strategy could not even find out whether the candidate may lead.
	OfEligibility bool
}

// Error implements error.
func (f *Failure) Error() string { return f.Err.Error() }

// Unwrap returns what went wrong.
func (f *Failure) Unwrap() error { return f.Err }

// Election is what a strategy may know of the election besides the candidate.
type Election struct {
	// Namespace and Lease name the lease.
	Namespace, Lease string
	// Labels and Annotations are the Lease's; nil if there is no Lease. Read-only.
	Labels, Annotations map[string]string
	// Holder is the current holder's identity; "" if there is none.
	Holder string
	// HolderNode is where the current or last holder has run; "" if that is not known.
	HolderNode string
	// Load is where the other leases are led.
	Load Load
}

// Load counts the leases that candidates lead or are about to lead, without the one being decided on. Read-only.
type Load struct {
	// ByNode and ByZone count by Candidate.Node, or else by name, and by Candidate.Zone. Candidates without a known
	// zone are not counted in ByZone.
	ByNode, ByZone map[string]int
	// Moving is set while another lease is changing hands, so that the counts are about to change.
	Moving bool
}

// Registry maps names to strategies. It never changes, and is safe for concurrent use.
type Registry struct {
	byName map[coordinationv1.CoordinatedLeaseStrategy]Strategy
}

// NewRegistry returns a registry of the given strategies. It fails if two have the same name.
func NewRegistry(strategies ...Strategy) (*Registry, error) {
	r := &Registry{byName: make(map[coordinationv1.CoordinatedLeaseStrategy]Strategy, len(strategies))}
	for _, s := range strategies {
		if _, dup := r.byName[s.Name()]; dup {
			return nil, fmt.Errorf("registering strategies: %q is registered twice", s.Name())
		}
		r.byName[s.Name()] = s
	}
	return r, nil
}

// Get returns the strategy of that name, or nil.
func (r *Registry) Get(name coordinationv1.CoordinatedLeaseStrategy) Strategy {
	if r == nil {
		return nil
	}
	return r.byName[name]
}

// Names returns the names of all strategies, in order.
func (r *Registry) Names() []coordinationv1.CoordinatedLeaseStrategy {
	if r == nil {
		return nil
	}
	names := make([]coordinationv1.CoordinatedLeaseStrategy, 0, len(r.byName))
	for name := range r.byName { //ordered: sorted below
		names = append(names, name)
	}
	slices.SortFunc(names, func(a, b coordinationv1.CoordinatedLeaseStrategy) int {
		return strings.Compare(string(a), string(b))
	})
	return names
}

// BuiltIn returns the strategies that every coordinator knows.
func BuiltIn() []Strategy {
	return []Strategy{
		OldestEmulationVersion{},
		OldestMinorVersion{},
		NewestBinaryVersion{},
		Spread{},
		Sticky{},
		Rollout{},
	}
}

// BuiltInNamed returns the built-in strategy of that full name; nil if there is none.
func BuiltInNamed(name coordinationv1.CoordinatedLeaseStrategy) Strategy {
	for _, s := range BuiltIn() {
		if s.Name() == name {
			return s
		}
	}
	return nil
}

// FullName returns the full name of a built-in strategy that is given by its short name, such as "Sticky". Any other text is
// returned as it is. Only full names are written to Leases and LeaseCandidates.
func FullName(text string) coordinationv1.CoordinatedLeaseStrategy {
	if text != "" {
		if s := BuiltInNamed(coordinationv1.CoordinatedLeaseStrategy(v1alpha1.Group + "/" + text)); s != nil {
			return s.Name()
		}
	}
	return coordinationv1.CoordinatedLeaseStrategy(text)
}
