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

package election

import (
	"slices"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"pgregory.net/rapid"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
	"github.com/lease-coordinator/coordinator/internal/strategy/cel"
)

// Expressions of custom strategies. byRack fails for a candidate without that label.
const (
	byOldest = "semver(candidate.emulationVersion)"
	byNewest = "-semver(candidate.binaryVersion).minor()"
	byNear   = "'near' in candidate.labels ? 0 : 1"
	byRack   = "candidate.labels['rack']"
)

// replicas returns a lease that the first of them leads. Each is its name, its version, and any of near, rack, cordoned, drained, priority
// and dead.
func replicas(tb testing.TB, descriptions ...string) *Snapshot {
	s := steady(tb, 0)
	s.Settings.DrainCordoned = true
	s.Lease.Annotations = map[string]string{}
	for _, description := range descriptions {
		words := strings.Fields(description)
		c := candidateOf(words[0], words[1], 1)
		c.Binary = c.Emulation
		c.Labels = map[string]string{}
		for _, word := range words[2:] {
			switch word {
			case "cordoned":
				c.Cordoned = at(-60)
			case "drained":
				s.Lease.Annotations[protocol.DrainAnnotation(c.Name)], _ = protocol.Drain{Node: c.Name}.Text()
			case "priority":
				c.Priority = 1
			case "dead":
				c.Observed = candidateOf(c.Name, words[1], -60).Observed.Ping(at(-30))
			default:
				c.Labels[word] = "1"
			}
		}
		s.Candidates = append(s.Candidates, c)
	}
	return s
}

func compiled(tb testing.TB, d cel.Definition) strategy.Strategy {
	tb.Helper()
	s, err := cel.Compile(d, field.NewPath("s"))
	if err != nil {
		tb.Fatal(err)
	}
	return s
}

func ownStrategy(tb testing.TB, prefer ...string) strategy.Strategy {
	tb.Helper()
	return compiled(tb, cel.Definition{Name: "example.com/Own", Prefer: prefer})
}

// useStrategy gives the lease the first strategy by a flag, and any second one by the configuration file.
func useStrategy(tb testing.TB, s *Snapshot, custom ...strategy.Strategy) {
	tb.Helper()
	var overrides []strategy.Override
	for _, c := range custom {
		overrides = append(overrides, strategy.Override{Lease: s.Key.Name, Strategy: c.Name()})
	}
	s.Lease.Spec.Strategy = new(custom[0].Name())
	var err error
	if s.Settings.Overrides, err = strategy.NewOverrides(overrides[:1], overrides[1:]); err != nil {
		tb.Fatal(err)
	}
	if s.Settings.Strategies, err = strategy.NewRegistry(append(strategy.BuiltIn(), custom...)...); err != nil {
		tb.Fatal(err)
	}
}

// nextLeader returns the candidate that the decision makes or leaves the leader.
func nextLeader(tb testing.TB, d Decision) string {
	tb.Helper()
	switch {
	case d.Action == Prefer, d.Action == Appoint:
		return d.Candidate
	case !d.Rests() || d.Reason != ReasonOptimal:
		tb.Fatalf("undecided: %s", d.Sentence())
	}
	return d.Holder
}

func vacate(s *Snapshot) {
	released := s.Lease.DeepCopy()
	released.Spec.HolderIdentity = new("")
	released.Spec.RenewTime = new(metav1.NewMicroTime(at(1)))
	s.Lease = released
	s.Observed = &Observations{Since: at(-3600)}
	s.Observed.SeeLease(released, at(-60))
}

func handOffToN2(s *Snapshot) {
	s.Lease.Annotations[v1alpha1.HandoffToAnnotation] = "n2"
	s.Observed.requestedSince = at(-2)
}

func TestCordonUnderACustomStrategy(t *testing.T) {
	nearThenNewest := []string{byNear, byNewest}
	for _, test := range []struct {
		name             string
		prefer, replicas []string
		want             string
	}{
		{"moves among equal versions", nearThenNewest, []string{"n1 1.4.0 near cordoned", "n2 1.4.0"}, "n2"},
		{"also if the version is a semver", []string{byNear, byOldest}, []string{"n1 1.4.0 near cordoned", "n2 1.4.0"}, "n2"},
		{"also between two versions' keys", []string{byOldest, byNear, byNewest}, []string{"n1 1.4.0 near cordoned", "n2 1.4.0"}, "n2"},
		{"also if one key mixes place and version", []string{"'near' in candidate.labels ? semver('0.0.0') : " + byOldest}, []string{"n1 1.4.0 near cordoned", "n2 1.4.0"}, "n2"},
		{"also among versions that the strategy does not tell apart", nearThenNewest, []string{"n1 1.4.1 near cordoned", "n2 1.4.0"}, "n2"},
		{"moves to a better version", nearThenNewest, []string{"n1 1.4.0 near cordoned", "n2 1.5.0"}, "n2"},
		{"does not move to a worse version", nearThenNewest, []string{"n1 1.4.0 near cordoned", "n2 1.3.0 near", "n3 1.3.0"}, "n1"},
		{"not even beside a dead equal", nearThenNewest, []string{"n1 1.4.0 near cordoned", "n2 1.3.0 near", "n3 1.4.0 dead"}, "n1"},
		{"passes over a worse version", nearThenNewest, []string{"n1 1.4.0 near cordoned", "n2 1.3.0", "n3 1.4.0"}, "n3"},
		{"stays if the strategy would choose a worse version", nearThenNewest, []string{"n1 1.4.0 near cordoned", "n2 1.3.0 near", "n3 1.4.0"}, "n1"},
		{"does not move back", nearThenNewest, []string{"n1 1.4.0", "n2 1.4.0 near cordoned"}, "n1"},
		{"does not move to another cordoned node", nearThenNewest, []string{"n1 1.4.0 near cordoned", "n2 1.4.0 cordoned"}, "n1"},
		{"keeps the version rule", []string{byOldest, byNear}, []string{"n1 1.4.0 cordoned", "n2 1.5.0 near"}, "n1"},
	} {
		t.Run(test.name, func(t *testing.T) {
			s := replicas(t, test.replicas...)
			useStrategy(t, s, ownStrategy(t, test.prefer...))
			if d := Decide(s); nextLeader(t, d) != test.want {
				t.Errorf("%s; want %s to lead", d.Sentence(), test.want)
			}
		})
	}
}

// A cycle in the order would pass leadership around for ever.
func TestCordonsLeaveTheOrderTotal(t *testing.T) {
	strategies := []strategy.Strategy{
		ownStrategy(t, byNear, byNewest), ownStrategy(t, byNear, byOldest), ownStrategy(t, byOldest, byNear, byNewest), ownStrategy(t, byNewest, byNear),
	}
	rapid.Check(t, func(r *rapid.T) {
		var descriptions []string
		for _, name := range []string{"n1", "n2", "n3", "n4", "n5"} {
			words := []string{name}
			for _, choices := range [][]string{{"1.3.0", "1.4.0", "1.5.0"}, {"", "near"}, {"", "cordoned", "drained"}} {
				words = append(words, rapid.SampledFrom(choices).Draw(r, name))
			}
			descriptions = append(descriptions, strings.Join(words, " "))
		}
		s := replicas(t, descriptions...)
		useStrategy(t, s, rapid.SampledFrom(strategies).Draw(r, "strategy"))
		verdicts, _, _ := Rank(s)
		firstChoice := slices.IndexFunc(verdicts, func(v Verdict) bool { return !v.Drained() })
		for i, a := range verdicts {
			for _, b := range verdicts[i+1:] {
				isEqual := func(v Verdict) bool { return !v.Drained() && v.Binary.Text == a.Binary.Text }
				passesAnEqual := a.Drain == strategy.Cordoned && isEqual(b) && isEqual(verdicts[firstChoice])
				if merit(&a, &b) > 0 || passesAnEqual {
					r.Fatalf("%s ranks above %s among %q", a.Name, b.Name, descriptions)
				}
			}
		}
	})
}

func TestFailingStrategy(t *testing.T) {
	withPolicy := func(name coordinationv1.CoordinatedLeaseStrategy) func(*Snapshot) {
		return func(s *Snapshot) { s.Declared.Policy = &policy.Policy{Strategy: name} }
	}
	annotated := func(name, value string) func(*Snapshot) {
		return func(s *Snapshot) { s.Lease.Annotations[name] = value }
	}
	overriding := func(prefer string) func(*Snapshot) {
		return func(s *Snapshot) {
			useStrategy(t, s, ownStrategy(t, byRack), compiled(t, cel.Definition{Name: "example.com/Next", Prefer: []string{prefer}}))
		}
	}
	const oldest, newest = v1alpha1.OldestEmulationVersion, v1alpha1.NewestBinaryVersion
	mixed := []string{"n1 1.4.0", "n2 1.3.0", "n3 1.5.0"}
	for _, test := range []struct {
		name             string
		prefer, replicas []string
		change           func(*Snapshot)
		// held leads next while n1 is healthy, and vacant after it has gone.
		held, vacant string
		fallback     coordinationv1.CoordinatedLeaseStrategy
		skew         bool
	}{
		{name: "the candidates' strategy comes last", prefer: []string{byRack}, replicas: mixed, held: "n1", vacant: "n2", fallback: oldest, skew: true},
		{name: "a policy comes before it", prefer: []string{byRack}, replicas: mixed, change: withPolicy(newest), held: "n1", vacant: "n3", fallback: newest},
		{name: "and so does an annotation", prefer: []string{byRack}, replicas: mixed, change: annotated(v1alpha1.StrategyOverrideAnnotation, "NewestBinaryVersion"),
			held: "n1", vacant: "n3", fallback: newest},
		{name: "and the file under a flag", prefer: []string{byRack}, replicas: mixed, change: overriding(byNewest), held: "n1", vacant: "n3", fallback: "example.com/Next"},
		{name: "unless that fails too", prefer: []string{byRack}, replicas: mixed, change: overriding(byRack), held: "n1", vacant: "n2", fallback: oldest, skew: true},
		{name: "or would exclude the leader", prefer: []string{byRack}, replicas: []string{"n1 1.4.0", "n0 1.3.0 near"}, change: overriding("candidate.labels['near']"),
			held: "n1", vacant: "n0", fallback: oldest, skew: true},
		{name: "a cordon still moves the leader", prefer: []string{byRack}, replicas: []string{"n1 1.4.0 cordoned", "n2 1.4.0"}, held: "n2", vacant: "n2", fallback: oldest},
		{name: "and so does a drain", prefer: []string{byRack}, replicas: []string{"n1 1.4.0 drained", "n2 1.4.0"}, held: "n2", vacant: "n2", fallback: oldest},
		{name: "and a priority", prefer: []string{byRack}, replicas: []string{"n1 1.4.0", "n2 1.4.0 priority"}, held: "n2", vacant: "n2", fallback: oldest},
		{name: "and a hand-off", prefer: []string{byRack}, replicas: []string{"n1 1.4.0", "n2 1.4.0"}, change: handOffToN2,
			held: "n2", fallback: oldest},

		{name: "a failure for some excludes them", prefer: []string{byRack}, replicas: []string{"n1 1.3.0", "n2 1.4.0 rack"}, held: "n2", vacant: "n2"},
		{name: "also if another is as old", prefer: []string{byOldest, byRack}, replicas: []string{"n1 1.3.0", "n2 1.3.0 rack"}, held: "n2", vacant: "n2"},
		{name: "a patch release is not as old", prefer: []string{byOldest, byRack}, replicas: []string{"n1 1.3.0", "n2 1.3.1 rack"}, held: "n1", fallback: oldest},
		{name: "but not if that breaks the version rule", prefer: []string{byOldest, byRack}, replicas: []string{"n1 1.3.0", "n2 1.3.0", "n3 1.4.0 rack"},
			held: "n1", vacant: "n2", fallback: oldest},
		{name: "a leader that is too new already is reported", prefer: []string{byOldest, byRack}, replicas: []string{"n1 1.4.0 rack", "n2 1.3.0"},
			held: "n1", vacant: "n2", fallback: oldest, skew: true},
		{name: "a setting without the rule does not stand in for one with it", prefer: []string{byOldest, byRack}, replicas: []string{"n1 1.3.0", "n2 1.3.0", "n3 1.4.0 rack"},
			change: withPolicy(newest), held: "n1", vacant: "n2", fallback: oldest},
		{name: "one with the rule does", prefer: []string{byOldest, byRack}, replicas: []string{"n1 1.3.0", "n2 1.3.0", "n3 1.4.0 rack"},
			change: withPolicy(v1alpha1.OldestMinorVersion), held: "n1", vacant: "n2", fallback: v1alpha1.OldestMinorVersion},
		{name: "the dead need no fallback", prefer: []string{byOldest, byRack}, replicas: []string{"n1 1.4.0 rack", "n2 1.3.0 dead"}, held: "n1"},
	} {
		t.Run(test.name, func(t *testing.T) {
			s := replicas(t, test.replicas...)
			useStrategy(t, s, ownStrategy(t, test.prefer...))
			if test.change != nil {
				test.change(s)
			}
			x := Explain(s)
			if nextLeader(t, x.Decision) != test.held || x.Fallback != test.fallback || (x.Skew() != "") != test.skew {
				t.Errorf("%s; fallback %q, skew %q", x.Decision.Sentence(), x.Fallback, x.Skew())
			}
			if (x.Decision.StrategyFailure != "") != (test.fallback != "") {
				t.Errorf("reports the failure %q", x.Decision.StrategyFailure)
			}
			if test.vacant == "" {
				return
			}
			vacate(s)
			s.Candidates = slices.Delete(s.Candidates, 0, 1)
			if d := Decide(s); nextLeader(t, d) != test.vacant {
				t.Errorf("%s; want %s to fill the vacancy", d.Sentence(), test.vacant)
			}
		})
	}
}

func TestFailingStrategyStillRefusesSkew(t *testing.T) {
	s := replicas(t, "n1 1.3.0", "n2 1.4.0 rack")
	useStrategy(t, s, ownStrategy(t, byOldest, byRack))
	s.Declared.Policy = &policy.Policy{Strategy: v1alpha1.Sticky}
	handOffToN2(s)
	if d := Decide(s); d.Action != EndRequest || !strings.Contains(d.Detail, "newer than 1.3.0 of n1") {
		t.Error(d.Sentence())
	}
}

func TestFallbackEndsWithTheOldReplica(t *testing.T) {
	s := replicas(t, "n1 1.4.0 rack", "n2 1.3.0")
	useStrategy(t, s, ownStrategy(t, byOldest, byRack))
	for i, c := range s.Candidates {
		s.Candidates[i].Observed = candidateOf(c.Name, c.Emulation.Text, 1-longestSilence.Seconds()).Observed
	}
	d := Decide(s)
	if d.StrategyFailure == "" || !d.RevisitAt.Equal(s.Now.Add(time.Nanosecond)) {
		t.Fatalf("%s, until %s; failure %q", d.Sentence(), d.RevisitAt, d.StrategyFailure)
	}
	s.Now = d.RevisitAt
	if d := Decide(s); d.StrategyFailure != "" {
		t.Error(d.StrategyFailure)
	}
}

func TestSkewBesideAnIneligibleReplica(t *testing.T) {
	for eligible, want := range map[string]bool{byRack + " == '1'": true, "'rack' in candidate.labels": false} {
		s := replicas(t, "n1 1.4.0 rack", "n2 1.3.0")
		useStrategy(t, s, compiled(t, cel.Definition{Name: "example.com/Own", Eligible: eligible, Prefer: []string{byOldest}}))
		if x := Explain(s); nextLeader(t, x.Decision) != "n1" || (x.Skew() != "") != want {
			t.Errorf("%s: %s; skew %q", eligible, x.Decision.Sentence(), x.Skew())
		}
	}
}
