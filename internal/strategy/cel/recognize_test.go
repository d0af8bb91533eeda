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

package cel

import (
	"errors"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// rankingBy compiles the expressions, which are separated by semicolons.
func rankingBy(t *testing.T, expressions string) strategy.Strategy {
	t.Helper()
	s, err := Compile(Definition{Name: "example.com/S", Prefer: strings.Split(expressions, ";")}, field.NewPath("s"))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestStrategyIsKnownByHowItOrdersSamples(t *testing.T) {
	const emulation, binary = "semver(candidate.emulationVersion)", "semver(candidate.binaryVersion)"
	oldest, oldestMinor := strategy.OldestEmulationVersion{}, strategy.OldestMinorVersion{}
	for _, test := range []struct {
		prefer string
		like   strategy.Strategy
	}{
		{emulation + ";" + binary, oldest},
		{"( semver(\n candidate . emulationVersion, true) ) // the oldest", oldest},
		{emulation + ".major();" + emulation + ".minor()", oldest},
		{emulation + ".major() * 1000 + " + emulation + ".minor()", oldest},
		{"int(candidate.emulationVersion.split('.')[1])", oldest},
		{"semver(candidate.emulationVersion != '' ? candidate.emulationVersion : candidate.binaryVersion)", oldest},
		{"has(candidate.emulationVersion) ? " + emulation + " : " + binary, oldest},
		{"semver(candidate.?emulationVersion.orValue(candidate.binaryVersion))", oldest},
		{"semver(candidate.?emulationVersion.orValue(candidate.labels['version']))", oldest},
		{"isSemver(candidate.emulationVersion) ? " + emulation + " : semver(lease.annotations['default'])", oldest},
		{"has(candidate.emulationVersion) ? 0 : 1;" + emulation, oldest},
		{"semver(dyn(candidate).emulationVersion)", oldest},
		{emulation + ".isLessThan(" + binary + ") ? " + emulation + " : " + binary, oldest},
		{emulation + ".minor() * 1000 + " + binary + ".minor()", oldest},
		{emulation + "; candidate.zone", oldest},
		{"(has(candidate.emulationVersion) ? " + emulation + " : " + binary + ").minor(); candidate.isHolder ? 0 : 1", oldestMinor},
		{"-(has(candidate.binaryVersion) ? " + binary + " : " + emulation + ").minor()", strategy.NewestBinaryVersion{}},
		{"size(candidate.emulationVersion) > 0 ? " + emulation + " : " + binary, oldest},
		{"size(candidate.emulationVersion) >= 1 ? " + emulation + " : " + binary, oldest},
		{"candidate.emulationVersion != '' ? " + emulation + " : 'v' in candidate.labels ? semver(candidate.labels['v']) : " + binary, oldest},
		{emulation + ".compareTo(" + binary + ") < 0 ? " + emulation + " : " + binary, oldest},
		{"candidate.?emulationVersion.hasValue() ? " + emulation + " : " + binary, oldest},
		{"isSemver(candidate.emulationVersion, true) ? " + emulation + " : " + binary, oldest},
		{binary + ".major();" + emulation, oldest},
		{emulation + ".major() >= 2 ? 1 : 0;" + emulation, oldest},
		{"-" + binary + ".major();" + emulation, nil},
		{binary + ".major() >= 2 ? 0 : 1;" + emulation, nil},
		{"candidate.binaryVersion == '2026.3.1' ? semver('9999.0.0') : " + emulation, nil},
		{"{'10.2.0': 1}[?candidate.binaryVersion].orValue(0);" + emulation, nil},
		{emulation + ".major() == 0 ? candidate.priority : " + emulation + ".minor()", nil},
		{emulation + ".major() != " + binary + ".major() ? candidate.priority : 0;" + emulation, nil},
		{"candidate.isHolder || candidate.name.startsWith('web') && candidate.zone == 'a' ? 0 : 1", nil},
		{binary, nil},
		{binary + ";" + emulation, nil},
		{emulation + ".minor() + " + binary + ".minor()", nil},
		{"candidate.zone == 'a' ? 0 : 1;" + emulation, nil},
		{"semver(candidate.labels[?'version'].orValue(candidate.emulationVersion))", nil},
		{"candidate.isHolder && candidate.zone != 'a' ? 0 : 1", nil},
		{emulation + ".minor(); candidate.isHolder ? 0 : 1", oldestMinor},
		{"-" + binary + ".major(); -" + binary + ".minor()", strategy.NewestBinaryVersion{}},
		{"candidate.name != lease.holder ? 1 : 0;" + emulation, strategy.Sticky{}},
		{"candidate.isHolder ? 1 : 0", nil},
		{"candidate.name", nil},
		{"-" + emulation + ".minor()", nil},
		{emulation + ".major()", nil},
		{"candidate.emulationVersion", nil},
		{"candidate.zone;" + emulation, nil},
		{emulation + ".minor() + candidate.priority", nil},
		{emulation + ".minor() + int(dyn(candidate).priority)", nil},
		{"'" + emulation + "'", nil},
	} {
		s := rankingBy(t, test.prefer)
		var older, newer strategy.Merit
		for merit, version := range map[*strategy.Merit]string{&older: "1.33.0", &newer: "1.34.0"} {
			if err := merit.Rank(s, sample(version, version), &strategy.Election{}); err != nil {
				t.Fatal(err)
			}
		}
		keepsRule := test.like == oldest || test.like == oldestMinor
		if s.Traits() != strategy.TraitsOf(test.like) || older.EmulatesOlder(&newer) != keepsRule || newer.EmulatesOlder(&older) {
			t.Errorf("%s: traits %+v, version rule %t; want those of %T", test.prefer, s.Traits(), older.EmulatesOlder(&newer), test.like)
		}
	}
}

func TestOnlyAnOlderEmulationIsSkew(t *testing.T) {
	const emulation, binary = "semver(candidate.emulationVersion)", "semver(candidate.binaryVersion)"
	for _, test := range []struct {
		name, prefer string
		better, than *strategy.Candidate
		want         bool
	}{
		{"an older binary in a key of its own", emulation + ";" + binary, sample("1.33.0", "1.33.0"), sample("1.33.0", "1.34.0"), false},
		{"an older binary in the same key", emulation + ".minor() * 1000 + " + binary + ".minor()", sample("1.33.0", "1.33.0"), sample("1.33.0", "1.34.0"), false},
		{"an older patch release of the binary", emulation + ".minor();" + binary, sample("1.33.1", "1.33.1"), sample("1.33.4", "1.33.4"), false},
		{"an older emulated patch release", emulation + ".minor();" + emulation + ".patch()", sample("1.33.1", "1.33.1"), sample("1.33.4", "1.33.4"), true},
		{"a preferred patch release of the binary", emulation + ".minor();" + binary + ".patch() >= 4 ? 0 : 1", sample("2.3.4", "2.3.4"), sample("2.3.1", "2.3.1"), false},
		{"an older default", "has(candidate.emulationVersion) ? " + emulation + " : " + binary, sample("", "1.33.0"), sample("", "1.34.0"), true},
	} {
		s := rankingBy(t, test.prefer)
		var better, than strategy.Merit
		if err := errors.Join(better.Rank(s, test.better, &strategy.Election{}), than.Rank(s, test.than, &strategy.Election{})); err != nil {
			t.Fatal(err)
		}
		if better.Compare(&than) >= 0 || better.EmulatesOlder(&than) != test.want {
			t.Errorf("%s: order %d, emulates older: %t", test.name, better.Compare(&than), better.EmulatesOlder(&than))
		}
	}
}

func TestZoneBeyondAThresholdDoesNotOutrankACordon(t *testing.T) {
	const binary = "semver(candidate.binaryVersion)"
	for condition, release := range map[string]string{
		binary + ".major() >= 2":                             "2.3",
		binary + ".compareTo(semver('3.0.0')) >= 0":          "3.1",
		binary + ".major() == 0":                             "0.9",
		binary + ".major() in [10, 11]":                      "10.0",
		binary + ".minor() > 200":                            "1.250",
		binary + ".patch() >= 7":                             "1.33",
		binary + ".isGreaterThan(semver('2026.1.0'))":        "2026.10",
		"candidate.emulationVersion.startsWith('3.')":        "3.1",
		"candidate.?binaryVersion.orValue('').matches('^4')": "4.1",
	} {
		s := rankingBy(t, condition+" && candidate.zone == 'a' ? 0 : 1")
		near := sample(release+".7", release+".7").PlacedOn("n1", "a")
		far := sample(release+".8", release+".8").PlacedOn("n2", "b")
		cordoned, leader := strategy.Merit{Drain: strategy.Cordoned}, strategy.Merit{}
		if err := errors.Join(cordoned.Rank(s, near, &strategy.Election{}), leader.Rank(s, far, &strategy.Election{})); err != nil {
			t.Fatal(err)
		}
		if strategy.Compare(cordoned.Keys, leader.Keys) >= 0 || leader.Compare(&cordoned) >= 0 {
			t.Errorf("%s: want only the cordon to put %v below %v", condition, cordoned.Keys, leader.Keys)
		}
	}
}

func TestWarnsOfVersionsAsStrings(t *testing.T) {
	for prefer, want := range map[string]int{
		"candidate.binaryVersion; candidate.emulationVersion": 2,
		"candidate.binaryVersion >= '1.33.0' ? 0 : 1":         1,
		"candidate.isHolder ? '' : candidate.binaryVersion":   1,
		"candidate.binaryVersion == '1.33.0' ? 0 : 1":         0,
		"has(candidate.binaryVersion) ? 0 : 1":                0,
		"semver(candidate.binaryVersion); candidate.name":     0,
	} {
		if got := Warnings(rankingBy(t, prefer)); len(got) != want {
			t.Errorf("%s: got %q, want %d warnings", prefer, got, want)
		}
	}
}
