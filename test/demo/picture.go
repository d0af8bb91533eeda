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

	"github.com/lease-coordinator/coordinator/test/framework"
	"github.com/lease-coordinator/coordinator/test/upgrade"
)

// Measures of the picture. It is narrow, so that its letters stay large enough on a phone.
const (
	pictureWidth      = 520
	margins           = 6
	rowsLeft          = 36
	rowsRight         = pictureWidth - margins
	rowHeight         = 34
	bandHeight        = 30
	barTop, barHeight = 19, 8 // in a band
	versionWidth      = 42
)

// pictureHead has the styles: light or dark, as the reader's browser prefers. What is wrong has a pattern as well as a colour.
const pictureHead = `<svg xmlns="http://www.w3.org/2000/svg" width="%[1]d" height="%[2]d" viewBox="0 0 %[1]d %[2]d">
<!-- Written by make demo OUT=file.svg. -->
<style>
text { font: 17px system-ui, sans-serif; fill: #1f2328 }
.page { fill: #ffffff }
.older { fill: #e1e6ec }
.newer { fill: #a5c8f0 }
.bar { fill: #1f2328 }
.bold, .wrong { font-weight: 600 }
.wrong { fill: #cf222e }
.end { text-anchor: end }
.stripes { fill: url(#stripes) }
.stripe { stroke: #cf222e; stroke-width: 5 }
@media (prefers-color-scheme: dark) {
  text { fill: #f0f6fc }
  .page { fill: #0d1117 }
  .older { fill: #30363d }
  .newer { fill: #1f5a99 }
  .bar { fill: #f0f6fc }
  .wrong { fill: #ff8182 }
  .stripe { stroke: #ff8182 }
}
</style>
<defs><pattern id="stripes" width="8" height="8" patternUnits="userSpaceOnUse" patternTransform="rotate(45)">
<rect width="8" height="8" class="page"/><line y2="8" class="stripe"/></pattern></defs>
<rect class="page" width="%[1]d" height="%[2]d"/>
`

// picture draws the leaders of kube-controller-manager from that moment on, once for each way of electing them.
func picture(script *upgrade.Script, began time.Time) string {
	t := script.Recorder.Timeline()
	var nodes []string
	for _, node := range script.Cluster.Nodes {
		nodes = append(nodes, node.Name)
	}
	verdicts := map[upgrade.Election]upgrade.Verdict{}
	for _, v := range script.Judge() {
		if v.Component.Kind == framework.ControllerManagerKind {
			verdicts[v.Component.Election] = v
		}
	}
	return draw(t, framework.Interval{Start: began, End: t.End}, script.Older, nodes, verdicts[upgrade.Plain], verdicts[upgrade.Coordinated])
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
	for _, v := range verdicts {
		d.panel(v, nodes)
	}
	d.legend(verdicts[0].Component.Kind)
	return fmt.Sprintf(pictureHead, pictureWidth, d.y) + d.String() + "</svg>\n"
}

// panel has a row for each node: the version of its kube-apiserver, and when the component led from there.
func (d *drawing) panel(v upgrade.Verdict, nodes []string) {
	title := "With lease-coordinator"
	if v.Component.Election == upgrade.Plain {
		title = "Plain leader election"
	}
	d.text(margins, 17, "bold", title)
	if skewed := v.Skewed(); skewed > 0 {
		d.text(rowsRight, 17, "wrong end", fmt.Sprintf("leader too new for %.0f s", skewed.Seconds()))
	} else {
		d.text(rowsRight, 17, "bold end", "leader never too new")
	}
	d.text(rowsRight, 38, "end", fmt.Sprintf("leaderless for %.0f s", v.Leaderless().Seconds()))
	d.y += 48
	leaders := d.timeline.Leaders(v.Component.Lease)
	for _, node := range nodes {
		d.text(margins, 22, "node", node)
		for _, s := range d.servers(node) {
			d.span(s.Interval, 0, bandHeight, s.class)
			if x := d.x(s.Start); d.x(s.End)-x > versionWidth {
				d.text(x+4, 14, "version", s.version)
			}
		}
		for _, term := range leaders {
			if term.Process.Node == node {
				d.span(term.Interval, barTop, barHeight, "bar")
			}
		}
		for _, violation := range v.Violations {
			if violation.Leader.Process.Node == node {
				d.span(violation.Interval, barTop-2, barHeight+4, "stripes")
			}
		}
		d.y += rowHeight
	}
	d.y += 10
}

// server is a time in which a kube-apiserver had a version.
type server struct {
	framework.Interval
	version, class string
}

// servers of a node. The moments between two runs belong to the first.
func (d *drawing) servers(node string) []server {
	var all []server
	for _, e := range d.timeline.Events {
		if e.Kind != framework.ProcessStarted || e.Process.Kind != framework.APIServerKind || e.Process.Node != node {
			continue
		}
		if len(all) > 0 {
			all[len(all)-1].End = e.Time
		}
		class := "newer"
		if e.Process.Emulation == d.older {
			class = "older"
		}
		all = append(all, server{framework.Interval{Start: e.Time, End: d.End}, e.Process.Emulation, class})
	}
	return all
}

func (d *drawing) legend(component framework.ProcessKind) {
	for _, line := range []struct {
		top, height    int
		class, meaning string
	}{
		{0, 20, "older", "version of the kube-apiserver there"},
		{5, barHeight, "bar", string(component) + " leads there"},
		{3, barHeight + 4, "stripes", "leads, and is newer than a kube-apiserver"},
	} {
		d.rect(margins, line.top, versionWidth, line.height, line.class)
		d.text(margins+versionWidth+8, 15, "meaning", line.meaning)
		d.y += 25
	}
	d.text(margins+4, 15-3*25, "version", d.older)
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
