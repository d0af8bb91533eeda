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

package main

import (
	"encoding/xml"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/internal/upgrade"
)

func TestDraw(t *testing.T) {
	noon := time.Date(2030, 1, 1, 12, 0, 0, 0, time.UTC)
	at := func(second int) time.Time { return noon.Add(time.Duration(second) * time.Second) }
	server := framework.ProcessInfo{Name: "n1/kube-apiserver", Kind: framework.APIServerKind, Node: "n1", Emulation: "1.36"}
	upgraded := server
	upgraded.Emulation, upgraded.Run = "1.37", 1
	leader := framework.ProcessInfo{Name: "n1/kube-controller-manager", Kind: framework.ControllerManagerKind, Node: "n1", Emulation: "1.37"}
	timeline := framework.Timeline{End: at(100), Events: []framework.Event{
		// Before the picture begins.
		{Time: at(-50), Kind: framework.ProcessStarted, Process: server},
		{Time: at(10), Kind: framework.StartedLeading, Lease: "plain", Process: leader},
		{Time: at(50), Kind: framework.ProcessStarted, Process: upgraded},
	}}
	drawn := draw(timeline, framework.Interval{Start: noon, End: at(100)}, "1.36", []string{"n1"},
		upgrade.Verdict{
			Component: &upgrade.Component{Kind: framework.ControllerManagerKind, Election: upgrade.Plain, Lease: "plain"},
			Violations: []framework.SkewViolation{
				{Start: at(20), End: at(40)}, {Start: at(30), End: at(50)},
			},
		},
		upgrade.Verdict{
			Component: &upgrade.Component{Kind: framework.ControllerManagerKind, Election: upgrade.Coordinated, Lease: "ours"},
			Changes:   []upgrade.Change{{Leaderless: time.Second}, {Leaderless: 2 * time.Second}},
		},
	)

	var texts, shapes []string
	for decoder := xml.NewDecoder(strings.NewReader(drawn)); ; {
		token, err := decoder.Token()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			t.Fatal(err)
		}
		element, ok := token.(xml.StartElement)
		if !ok {
			continue
		}
		switch element.Name.Local {
		case "text":
			var text string
			if err := decoder.DecodeElement(&text, &element); err != nil {
				t.Fatal(err)
			}
			texts = append(texts, text)
		case "rect":
			attributes := map[string]string{}
			for _, a := range element.Attr {
				attributes[a.Name.Local] = a.Value
			}
			if attributes["x"] != "" {
				shapes = append(shapes, attributes["class"]+" "+attributes["x"]+" "+attributes["width"])
			}
		}
	}
	wantTexts := []string{
		"Version of each node's kube-apiserver", "n1", "1.36", "1.37",
		"Leading kube-controller-manager, with plain election", "too new for 30 s, no leader for 0 s", "1.37", "too new",
		"Leading kube-controller-manager, with lease-coordinator", "never too new, no leader for 3 s",
		"0 s", "60 s", "too new: newer than some kube-apiserver", "no leader",
	}
	if !slices.Equal(texts, wantTexts) {
		t.Errorf("texts are %q\nwant %q", texts, wantTexts)
	}
	wantShapes := []string{
		"older 36.0 258.0", "newer 294.0 258.0",
		"newer 87.6 464.4", "skew 139.2 154.8", "gap 36.0 516.0",
		"gap 36.0 516.0",
		"axis 36.0 516.0", "axis 36.0 1.0", "axis 345.6 1.0",
		"skew 36.0 24.0", "gap 442.0 24.0",
	}
	if !slices.Equal(shapes, wantShapes) {
		t.Errorf("shapes are %q\nwant %q", shapes, wantShapes)
	}
}
