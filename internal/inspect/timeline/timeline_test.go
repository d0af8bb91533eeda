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

package timeline

import (
	"bytes"
	"flag"
	"fmt"
	"html"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/test/support/prerequisite"
)

var screenshot = flag.String("screenshot", "", "absolute path of a PNG to take, for the documentation")

const hostile = `</script><img src=x onerror="document.title='broken'">`

// page has 200 leases of 50 terms.
func page(t *testing.T, script string) string {
	random, now := rand.New(rand.NewPCG(1, 1)), time.Date(2030, 1, 1, 12, 0, 0, 0, time.UTC)
	var terms []Term
	for lease := range 200 {
		end := now
		for i := range 50 {
			gap := time.Duration([]int{20, 600, 1200, 15000}[random.IntN(4)]) * time.Millisecond
			start := end.Add(-time.Duration(60+random.IntN(300)) * time.Second)
			term := Term{Lease: fmt.Sprintf("team-%03d/controller", lease), Why: "the lease was released"}
			term.Holder, term.Version = fmt.Sprint("web-", i%3), fmt.Sprintf("1.%d.0", 38-i/12)
			term.Acquired, term.Ended, term.Leaderless = &metav1.MicroTime{Time: start}, &metav1.MicroTime{Time: end}, &metav1.Duration{Duration: gap}
			terms, end = append(terms, term), start.Add(-gap)
		}
	}
	last := &terms[len(terms)-1]
	last.Holder, last.Why = hostile, hostile
	var b bytes.Buffer
	if err := Write(&b, terms, []string{hostile}, now); err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "timeline.html")
	if err := os.WriteFile(file, fmt.Appendf(b.Bytes(), "<script>%s</script>", script), 0o600); err != nil {
		t.Fatal(err)
	}
	return "file://" + file
}

// outage has one lease, whose only term ended a minute ago.
func outage(t *testing.T) string {
	t.Helper()
	now := time.Date(2030, 1, 1, 12, 0, 0, 0, time.UTC)
	const id = "cp-1_0b1c2d3e-0000-4000-8000-000000000000"
	term := Term{Lease: "ns/l", Why: hostile + "{{terms}}", Outage: "the claim of " + id + " has expired"}
	term.Holder, term.Version = id, "1.37.0"
	term.Acquired, term.Ended = &metav1.MicroTime{Time: now.Add(-time.Hour)}, &metav1.MicroTime{Time: now.Add(-time.Minute)}
	var b strings.Builder
	if err := Write(&b, []Term{term}, nil, now); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestTableWithoutScript(t *testing.T) {
	page := outage(t)
	static, _, _ := strings.Cut(page, "<script>")
	for _, want := range []string{
		`<table id="table">`,
		"<tr><td>ns/l<td>cp-1<td><td>1.37.0<td>2030-01-01 11:00:00<td>59m<td>unknown<td>" + html.EscapeString(hostile) + "{{terms}}\n",
		`<tr class="outage"><td>ns/l<td>no leader<td><td><td>2030-01-01 11:59:00<td>1m<td><td>the claim of cp-1 has expired`,
	} {
		if !strings.Contains(static, want) {
			t.Errorf("%q is missing from:\n%s", want, static)
		}
	}
	if strings.Contains(page, "0b1c2d3e") {
		t.Error("the page shows a UUID")
	}
}

func chromium(t *testing.T, args ...string) string {
	prerequisite.Program(t, "chromium")
	out, err := exec.CommandContext(t.Context(), "chromium", append(args, "--headless", "--no-sandbox", "--disable-gpu", "--window-size=1280,640",
		"--disable-background-networking", "--no-proxy-server", "--host-resolver-rules=MAP * ~NOTFOUND")...).Output()
	if err != nil {
		t.Fatal(err)
	}
	return html.UnescapeString(string(out))
}

func TestInChromium(t *testing.T) {
	if testing.Short() {
		t.Skip("starts a browser")
	}
	got := chromium(t, "--dump-dom", page(t, `
		const count = selector => document.querySelectorAll(selector).length, seen = [count("#lanes .lane"), count(".term"), count(".gap")];
		$("in").click(); seen.push(count(".term") > 0 && count(".term") < 7000);
		$("filter").value = "TEAM-199"; $("reset").click(); seen.push(count(".term"));
		$("tabular").click(); seen.push(count("#rows tr:not([hidden])"), count("img"), performance.getEntriesByType("resource").length, $("rows").rows[9950].cells[7].textContent);
		document.body.textContent = seen.join(" ");`))
	if want := "200 10000 10000 true 50 50 0 0 " + hostile; !strings.Contains(got, want) {
		t.Errorf("the page ends with %q, want %q", got[max(0, len(got)-300):], want)
	}
	file := filepath.Join(t.TempDir(), "outage.html")
	script := `<script>document.body.textContent = getComputedStyle(document.querySelector(".term.outage")).backgroundColor</script>`
	if err := os.WriteFile(file, []byte(outage(t)+script), 0o600); err != nil {
		t.Fatal(err)
	}
	if got := chromium(t, "--dump-dom", "file://"+file); !strings.Contains(got, "rgb(207, 34, 46)") {
		t.Errorf("an outage is not red: %s", got[max(0, len(got)-300):])
	}
	if *screenshot != "" {
		chromium(t, "--screenshot="+*screenshot, page(t, `move(0.12, 0.6, 0)`))
	}
}
