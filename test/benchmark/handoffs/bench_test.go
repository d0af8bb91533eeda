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

package handoffs

import (
	"encoding/xml"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/test/benchmark/figures"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

func TestIdle(t *testing.T) {
	span := func(from, to time.Duration) framework.WorkSpan { return framework.WorkSpan{Start: from, End: to} }
	for name, test := range map[string]struct {
		spans []framework.WorkSpan
		want  time.Duration
	}{
		"nobody works":     {nil, 10},
		"somebody does":    {[]framework.WorkSpan{span(0, 20)}, 0},
		"one after other":  {[]framework.WorkSpan{span(0, 4), span(6, 12)}, 2},
		"two at once":      {[]framework.WorkSpan{span(0, 8), span(2, 4), span(9, 9)}, 2},
		"late and briefly": {[]framework.WorkSpan{span(3, 4)}, 9},
	} {
		if got := idle(test.spans, 0, 10); got != test.want {
			t.Errorf("%s: idle for %d, want %d", name, got, test.want)
		}
	}
}

func TestPolledExitsHaveMoreSamples(t *testing.T) {
	b := &bench{swift: defaultSwiftSamples, slow: defaultSlowSamples}
	for s, want := range map[*system]map[string]int{
		{name: adopted, plain: true}: {released: polledSamples, crash: polledSamples, rolling3: defaultSlowSamples},
		{name: gateOn}:               {released: defaultSlowSamples, crash: defaultSlowSamples},
		{name: library}:              {released: defaultSwiftSamples, rolling9: defaultSlowSamples},
	} {
		samples := map[string]int{}
		for i := range 2 * polledSamples {
			for _, scenario := range slices.Concat(b.courseOf(s, i, false, scenarios), b.courseOf(s, i, true, scenarios)) {
				samples[scenario.name]++
			}
		}
		for name, n := range want {
			if samples[name] != n {
				t.Errorf("%s, %s: %d samples, want %d", s.name, name, samples[name], n)
			}
		}
	}
}

func TestStallIsNoVacancy(t *testing.T) {
	var work []framework.WorkSpan
	for i, identity := range []string{"once", "once", "twice", "twice"} {
		work = append(work, framework.WorkSpan{Identity: identity, Start: time.Duration(10 * i), End: time.Duration(10*i + 9)})
	}
	if got := idle(unstalled(work, map[string]int{"once": 1, "twice": 2}), 0, 39); got != 2 {
		t.Errorf("leaderless for %d, want 2: between the leaders, and between two terms of the second", got)
	}
}

// Each scenario is on the page, and the main ones are in the picture, which any browser can read.
func TestPage(t *testing.T) {
	r := result{floor: []time.Duration{5 * time.Millisecond, 6 * time.Millisecond, 9 * time.Millisecond}}
	r.ratios = map[string][]float64{planned: {9, 1.5, 1}}
	r.commit = "0123abcd"
	r.command = (&bench{swift: defaultSwiftSamples, slow: defaultSlowSamples, out: "docs/benchmarks"}).command()
	taken := &figures.Record{}
	for _, scenario := range measures {
		taken.Take(scenario, library, 12*time.Millisecond)
		taken.Take(scenario, plain, 17*time.Second)
	}
	taken.Overlap(deleted, plain, 9*time.Second)
	r.figures = taken.Figures(measures, []string{library, plain})
	r.countOverlaps(taken)
	page, picture := r.page("benchmarks"), r.picture()
	for _, scenario := range measures {
		if row := "| " + scenario + " | 12.0 ms | | | | | | | | 17.0 s |\n"; !strings.Contains(page, row) {
			t.Errorf("the page does not have %q:\n%s", row, page)
		}
	}
	if bars := strings.Count(picture, `<rect x=`); bars != len(drawnScenarios) {
		t.Errorf("the picture has %d bars, want that of plain election in each of %d scenarios", bars, len(drawnScenarios))
	}
	for _, want := range []string{
		"| two leaders at once |" + strings.Repeat(" never |", len(ours)+len(peers)) + "\n",
		"| never | a race: none in this run | never | a race: once, for 9.0 s |\n",
		"better candidate: leaderless: 1.5 times as long as its sample", "](benchmarks.svg)",
		"of commit 0123abcd, from one run of `make bench OUT=docs/benchmarks`.",
	} {
		if !strings.Contains(page, want) {
			t.Errorf("the page does not say %q:\n%s", want, page)
		}
	}
	decoder := xml.NewDecoder(strings.NewReader(picture))
	for {
		if _, err := decoder.Token(); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			t.Fatalf("the picture is no XML: %v", err)
		}
	}
}
