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
	"fmt"
	"strings"
	"time"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/internal/upgrade"
)

// Measures of the picture. It is narrow, so that its letters stay large enough on a phone.
const (
	pictureWidth = 560
	margins      = 8
	rowsLeft     = 36
	rowsRight    = pictureWidth - margins
	lineHeight   = 24
	bandHeight   = 22
	// leaderHeight is that of a row of leaders.
	leaderHeight = 40
	// letterWidth is at least that of a label's average letter.
	letterWidth = 8.5
	tickEvery   = time.Minute
)

// pictureHead has the styles: light or dark, as the reader's browser prefers. The colours of the versions are those of the plugin's
// timeline.
const pictureHead = `<svg xmlns="http://www.w3.org/2000/svg" width="%[1]d" height="%[2]d" viewBox="0 0 %[1]d %[2]d">
<!-- Written by make demo OUT=file.svg. -->
<style>
text { font: 16px system-ui, sans-serif; fill: #1f2328 }
.page { fill: #ffffff }
.older { fill: #a8d1f7 }
.newer { fill: #f9d48b }
.gap { fill: none; stroke: #59636e }
.skew { fill: #cf222e }
.axis { fill: #59636e }
.bold { font-weight: 600 }
@media (prefers-color-scheme: dark) {
  text { fill: #f0f6fc }
  .page { fill: #0d1117 }
  .axis { fill: #9198a1 }
  .gap { stroke: #9198a1 }
}
.label { font-size: 14px; fill: #1f2328 }
.alarm { font-weight: 600; fill: #ffffff }
.tick { font-size: 14px; text-anchor: middle }
</style>
<rect class="page" width="%[1]d" height="%[2]d"/>
`

// picture draws the leaders of kube-controller-manager from that moment on, once for each way of electing them.
func picture(script *upgrade.Script, began time.Time) string {
	t, verdicts := script.Recorder.Timeline(), script.Judge()
	var nodes []string
	for _, node := range script.Cluster.Nodes {
		nodes = append(nodes, node.Name)
	}
	return draw(t, framework.Interval{Start: began, End: t.End}, script.Older, nodes,
		verdictOn(verdicts, framework.ControllerManagerKind, upgrade.Plain), verdictOn(verdicts, framework.ControllerManagerKind, upgrade.Coordinated))
}

// drawing is a picture in the making.
type drawing struct {
	strings.Builder
	timeline framework.Timeline
	framework.Interval
	// older is the version before the upgrade.
	older string
	// y is how far it is drawn.
	y int
}

func draw(t framework.Timeline, span framework.Interval, older string, nodes []string, verdicts ...upgrade.Verdict) string {
	d := &drawing{timeline: t, Interval: span, older: older, y: 4}
	d.line("bold", "Version of each node's kube-apiserver")
	for _, node := range nodes {
		d.servers(node)
	}
	for _, v := range verdicts {
		d.leaders(v)
	}
	d.axis()
	d.legend()
	return fmt.Sprintf(pictureHead, pictureWidth, d.y) + d.String() + "</svg>\n"
}

// servers draws the versions of a node's kube-apiserver. The moments between two runs belong to the first.
func (d *drawing) servers(node string) {
	starts := d.timeline.Filter(func(e framework.Event) bool {
		return e.Kind == framework.ProcessStarted && e.Process.Kind == framework.APIServerKind && e.Process.Node == node
	})
	d.text(margins, 17, "node", node)
	for i, e := range starts {
		run := framework.Interval{Start: e.Time, End: d.End}
		if i+1 < len(starts) {
			run.End = starts[i+1].Time
		}
		d.span(run, 0, bandHeight, d.colour(e.Process.Emulation))
		d.label(run, bandHeight, "label", e.Process.Emulation)
	}
	d.y += bandHeight + 3
}

// leaders draws the terms of one election.
func (d *drawing) leaders(v upgrade.Verdict) {
	election := "lease-coordinator"
	if v.Component.Election == upgrade.Plain {
		election = "plain election"
	}
	d.y += 10
	d.line("bold", fmt.Sprintf("Leading %s, with %s", v.Component.Kind, election))
	skew := "never too new"
	if v.Skewed() > 0 {
		skew = fmt.Sprintf("too new for %.0f s", v.Skewed().Seconds())
	}
	d.line("figures", fmt.Sprintf("%s, no leader for %.0f s", skew, v.Leaderless().Seconds()))
	for _, term := range d.timeline.Leaders(v.Component.Lease) {
		version := term.Process.Emulation
		// A label ends where the leader becomes too new.
		shown := term.Interval
		for _, skewed := range v.SkewedTimes() {
			if !skewed.Start.Before(shown.Start) && skewed.Start.Before(shown.End) {
				shown.End = skewed.Start
			}
		}
		d.span(term.Interval, 0, leaderHeight, d.colour(version))
		d.label(shown, leaderHeight, "label", version+" on "+term.Process.Node, version)
	}
	for _, skewed := range v.SkewedTimes() {
		d.span(skewed, 0, leaderHeight, "skew")
		d.label(skewed, leaderHeight, "alarm", "too new")
	}
	// Where no term fills this frame, nobody leads.
	d.span(d.Interval, 0, leaderHeight, "gap")
	d.y += leaderHeight + 2
}

// colour returns the class of a version.
func (d *drawing) colour(version string) string {
	if version == d.older {
		return "older"
	}
	return "newer"
}

// label writes the first of the labels that fits into a time, in a row of that height.
func (d *drawing) label(i framework.Interval, height int, class string, labels ...string) {
	for _, label := range labels {
		if x := d.x(i.Start); d.x(i.End)-x > letterWidth*float64(len(label)) {
			d.text(x+3, height/2+5, class, label)
			return
		}
	}
}

func (d *drawing) axis() {
	d.y += 4
	d.span(d.Interval, 0, 1, "axis")
	for since := time.Duration(0); since < d.Duration(); since += tickEvery {
		// A label at the very end would be cut off.
		if x := d.x(d.Start.Add(since)); x < rowsRight-2*letterWidth {
			d.rect(x, 0, 1, 6, "axis")
			d.text(x, 21, "tick", fmt.Sprintf("%.0f s", since.Seconds()))
		}
	}
	d.y += 36
}

func (d *drawing) legend() {
	for _, entry := range []struct {
		x              float64
		class, meaning string
	}{
		{rowsLeft, "skew", "too new: newer than some kube-apiserver"},
		{rowsRight - 110, "gap", "no leader"},
	} {
		d.rect(entry.x, 4, 24, 14, entry.class)
		d.text(entry.x+30, 17, "meaning", entry.meaning)
	}
	d.y += lineHeight + 4
}

func (d *drawing) line(class, text string) {
	d.text(margins, 17, class, text)
	d.y += lineHeight
}

// x is where a moment is.
func (d *drawing) x(at time.Time) float64 {
	part := at.Sub(d.Start).Seconds() / d.Duration().Seconds()
	return rowsLeft + min(max(part, 0), 1)*(rowsRight-rowsLeft)
}

func (d *drawing) span(i framework.Interval, top, height int, class string) {
	d.rect(d.x(i.Start), top, d.x(i.End)-d.x(i.Start), height, class)
}

func (d *drawing) rect(x float64, top int, width float64, height int, class string) {
	fmt.Fprintf(d, `<rect x="%.1f" y="%d" width="%.1f" height="%d" class="%s"/>`+"\n", x, d.y+top, width, height, class)
}

func (d *drawing) text(x float64, baseline int, class, text string) {
	fmt.Fprintf(d, `<text x="%.1f" y="%d" class="%s">%s</text>`+"\n", x, d.y+baseline, class, text)
}
