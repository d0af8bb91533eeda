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

package simulation

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// Each of these once broke a bound.
var regressions = []fault{
	{
		name: "an adopted leader repeats a renewal whose response was lost, which no watch shows, and is then revoked",
		script: "watch-pods; settings adopted; candidate n1 plain timing=25s/17700ms/4600ms; run 1s; candidate n2 plain timing=25s/17700ms/500ms; " +
			"run 1m; await renewal; run 4s; deafen n1; run 6500ms; heal n1; run 3100ms; candidate old plain emulation=1.36.0 timing=25s/17700ms/500ms; run 1m",
		leader: "old",
	},
	{
		name: "the same, but the better Pod appears when the renewal is overdue, so the revocation waits for the next one",
		script: "watch-pods; settings adopted; candidate n1 plain timing=25s/17700ms/4600ms; run 1s; candidate n2 plain timing=25s/17700ms/500ms; " +
			"run 1m; await renewal; run 4s; deafen n1; run 6500ms; heal n1; run 4s; candidate old plain emulation=1.36.0 timing=25s/17700ms/500ms; run 1m",
		leader: "old",
	},
	{
		name: "a better Pod appears 12 s after an adopted leader has stopped without a report, and a revocation would start its claim again",
		script: "watch-pods; settings adopted; candidate n1 plain; run 1s; candidate n2 plain; run 1m; await renewal; pod n1 kubelet-stops; kill n1; run 12s; " +
			"candidate old plain emulation=1.36.0; run 11s",
		leader: "old",
	},
	{
		name: "a restarted container acquires before its startedAt, and then a sidecar exits that has run all along",
		script: "watch-pods; settings adopted; candidate n1 plain releases identity={pod}_{uuid} start-lag=900ms; pod n1 has-sidecar; run 10500ms; " +
			"stop n1; run 5s; start n1; run 30s; await renewal; run 100ms; pod n1 neighbour-exited; run 10s",
		leader: "n1_ae9fb70f-0000-4000-8000-000000000000",
	},
	{
		name: "an older coordinator has taken a restart with a late startedAt for a holder that outlived its container",
		script: "watch-pods; settings adopted; candidate n1 plain identity={pod}; run 1s; candidate n2 plain identity={pod}; run 10s; " +
			`annotate lease record={"observeOnly":"OutlivesContainer"}; run 11s; kill n1; run 7s`,
		leader: "n2",
	},
	{
		name: "the operator corrects a wrong container",
		script: "watch-pods; outside-model; candidate n1 plain identity={pod}_{uuid}; run 1s; candidate n2 plain; annotate lease adopt=app=x; " +
			`run 10s; annotate lease record={"observeOnly":"OutlivesContainer","allowsForStartLag":true}; run 10s; ` +
			"annotate lease adopt=app=y; run 11s; kill n1; run 7s",
		leader: "n2",
	},
	{
		name: "a drain costs the first leader a renewal, before anything is known of its timings",
		script: "candidate n1 timing=9s/7s/5800ms; await n1; candidate n2 timing=9s/7s/500ms; run 5s; refuse lease; run 1s; admit lease; " +
			"drain n1; run 1m",
		leader: "n2",
	},
	{
		name: "a leader restarts under its identity in the second of its exit, and startedAt is late",
		script: "watch-pods; settings adopted; candidate n1 plain identity={pod} timing=50s/29s/18s restart=400ms start-lag=900ms; " +
			"candidate n2 plain identity={pod}; run 6s; kill n1; run 1m",
		leader: "n1", never: "n2",
	},
	{
		name: "a newer candidate starts just after a release, and there is no coordinator",
		script: "coordinator absent; default-fallback; candidate first library emulation=1.36.0; await first; " +
			"candidate old library emulation=1.36.0; run 30s; stop first; run 50ms; candidate new library; run 30s",
		leader: "old", never: "new",
	},
	{
		name: "the same, and the older one has to wait for a better one that is dead",
		script: "coordinator absent; default-fallback; candidate first library emulation=1.36.0; await first; candidate dead library emulation=1.35.0; " +
			"candidate old library emulation=1.36.0; run 30s; kill dead; stop first; run 50ms; candidate new library; refuse new; run 300ms; admit new; run 30s",
		leader: "old", never: "new",
	},
	{
		name: "a revoked leader restarts under its identity, and takes the expired lease under a coordinator that has just started",
		script: "watch-pods; settings adopted; candidate new plain restart=1s; run 30s; candidate old plain idle emulation=1.36.0; run 2s; " +
			"coordinator kill; run 20s; coordinator start; await new; run 1s; kill old; candidate older plain emulation=1.35.0; run 2m",
		leader: "older",
	},
	{
		name:   "a leader that is too new is also marked ineligible",
		script: "watch-pods; settings adopted; candidate new plain ineligible=drill; run 30s; candidate old plain emulation=1.36.0; run 1m",
		leader: "old",
	},
	{
		name: "a newer candidate's LeaseCandidate is deleted just before an election without a coordinator",
		script: "coordinator absent; default-fallback; candidate first library emulation=1.36.0; await first; candidate new library; " +
			"candidate dead library emulation=1.35.0; candidate old library emulation=1.36.0; run 30s; kill dead; refuse new; remove new; run 2s; " +
			"stop first; run 30s",
		leader: "old", never: "new",
	},
	{
		name: "a paused client-go leader releases the lease of a library leader, whose renewals are late just then",
		script: "candidate n1 releases; await n1; candidate n2 library; run 3s; candidate n3; run 6s; " +
			"partition n1; run 2500ms; freeze n1; heal n1; await n2; run 20s; await renewal; partition n2; thaw n1; run 7s; heal n2; run 30s",
		leader: "n2", never: "n3",
	},
	{
		name: "an edit shortens the lease duration of a slow client-go leader that was told to yield",
		script: "candidate new timing=14s/13500ms/10s; await new; run 1m; await renewal; candidate old library emulation=1.36.0; run 2s; " +
			"lease holder=new renew=0s duration=1 preferred=old; run 1m",
		leader: "old",
	},
	{
		name:   "the coordinator restarts during a hand-off, which takes no longer because the leader then releases",
		script: "candidate new releases; await new; run 10s; candidate old library emulation=1.36.0; run 1s; coordinator restart; run 30s",
		leader: "old",
	},
	{
		name: "a routine ping falls into an outage that the leader survives, and then the leader's priority is removed",
		script: "settings ttl=200s; candidate new library priority=5; candidate old library emulation=1.36.0; run 98s; outage 7s; run 15s; " +
			"annotate new priority-; run 5s",
		leader: "old",
	},
	{
		name: "a standby's registration has expired because its pings were refused, and then the leader dies",
		script: "settings ttl=60s; candidate first library; await first; candidate second; run 5s; refuse second; run 90s; admit second; " +
			"kill first; run 22s",
		leader: "second",
	},
	{
		name: "the coordinator first sees a prompt acquisition in a list, long afterwards, and the new holder's clock is ahead",
		script: "watch-pods; settings adopted; candidate new plain; await new; run 30s; candidate old plain emulation=1.36.0 clock=1h; " +
			"run 5s; coordinator miss 60s; run 2m; candidate older plain emulation=1.35.0; run 1m",
		leader: "older",
	},
	{
		name: "a leader dies soon after it has followed one with a much longer lease duration",
		script: "candidate slow library timing=137s/107s/26s; await slow; candidate standby library; " +
			"candidate old library emulation=1.36.0; await old; run 5s; stop slow; kill old; run 22s",
		leader: "standby",
	},
	{
		name: "a leader that crash-looped long ago is falsely reported as exited, just before an older Pod starts",
		script: "watch-pods; settings adopted; candidate new plain; " + crashLoop("new") + "run 5m; pod new runtime-unreachable; run 3s; " +
			"pod new runtime-reachable; candidate old plain emulation=1.36.0; run 25s",
		leader: "old",
	},
}

// crashLoop returns the commands by which a candidate crashes three times, and then runs.
func crashLoop(name string) string {
	return strings.Repeat(fmt.Sprintf("run 2s; kill %[1]s; run 2s; start %[1]s; ", name), 3)
}

// When the last old static Pod is upgraded, it releases the lease and exits, but is reported as running for a while longer.
func TestNoRevocationForAPodThatHasJustReleased(t *testing.T) {
	w, err := playScript("watch-pods; settings adopted; candidate old plain static releases emulation=1.36.0; run 10s; " +
		"candidate new plain static releases; run 1m; pod old kubelet-stops; stop old; await new; run 20s; pod old kubelet-starts; run 5m")
	if err != nil || w.Interruptions != 0 || w.Leader() != "new" {
		t.Errorf("%d healthy leaders were stopped, and %q leads: %v\n%s", w.Interruptions, w.Leader(), err, w.Transcript())
	}
}

// The price of that caution: if the older Pod goes on competing, the version rule holds again only after a minute and a hand-off.
func TestRevocationForAPodThatHasReleasedAndStays(t *testing.T) {
	w, err := playScript("watch-pods; settings adopted; candidate old plain static releases emulation=1.36.0; run 10s; " +
		"candidate new plain static releases; run 1m; pod old kubelet-stops; stop old; await new; start old; run 80s")
	if err != nil || w.Interruptions != 1 || w.Leader() != "old" {
		t.Errorf("%d healthy leaders were stopped, and %q leads: %v\n%s", w.Interruptions, w.Leader(), err, w.Transcript())
	}
}

// Other old Pods need not wait for that minute, although the one that has released ranks first.
func TestPodThatHasJustReleasedDelaysNoOther(t *testing.T) {
	w, err := playScript("watch-pods; settings adopted; candidate first plain releases emulation=1.36.0; run 10s; " +
		"candidate second plain static releases emulation=1.36.0; run 1m; pod first kubelet-stops; stop first; run 50ms; " +
		"candidate new plain static releases; await new; run 30s")
	if err != nil || w.Interruptions != 1 || w.Leader() != "second" {
		t.Errorf("%d healthy leaders were stopped, and %q leads: %v\n%s", w.Interruptions, w.Leader(), err, w.Transcript())
	}
}

// The candidates poll every 10 to 22 s, which is longer than their lease duration.
func TestSlowPollersTakeUpTheirFirstAppointment(t *testing.T) {
	const script = "candidate new timing=13s/12500ms/10s; await new; run %ds; candidate old emulation=1.36.0 timing=13s/12500ms/10s; run 2m"
	for delay := 60; delay < 80; delay++ {
		w, err := playScript(fmt.Sprintf(script, delay))
		if err != nil || strings.Contains(w.Transcript(), "old was appointed but") || w.Leader() != "old" {
			t.Fatalf("an appointment was missed, or %q leads: %v\n%s", w.Leader(), err, w.Transcript())
		}
	}
}

// While a deletion keeps failing, a hand-off still waits only 5 s for a dead candidate.
func TestFailedDeletionDelaysNoHandOff(t *testing.T) {
	w, err := playScript("settings ttl=60s; candidate new library; await new; register stuck; run 135s; refuse stuck; run 20s; " +
		"register dead emulation=1.35.0 renew=-30s; candidate old library emulation=1.36.0; run 4500ms; annotate lease example.com/note=1; run 1s")
	if err != nil || w.Leader() != "old" {
		t.Errorf("%q leads: %v\n%s", w.Leader(), err, w.Transcript())
	}
}

// A drain gives an idle Pod one more chance. A coordinator whose clock is ahead must not take the drain for a new one.
func TestOneRevocationForADrainWhateverTheClocks(t *testing.T) {
	w, err := playScript("watch-pods; settings adopted; candidate n1 plain restart=1s; await n1; candidate idle plain idle; run 30s")
	if err != nil {
		t.Fatal(err)
	}
	first := w.coordinators[0]
	w.AddCoordinator("ahead", 10*time.Minute)
	w.Run(30 * time.Second)
	if err := w.drain(leaseName, protocol.Drain{Node: "n1"}); err != nil {
		t.Fatal(err)
	}
	w.Run(2 * time.Minute)
	first.kill(0)
	w.Run(3 * time.Minute)
	if err := w.Violation(); err != nil || w.Interruptions != 1 || w.Leader() != "n1" {
		t.Errorf("%d healthy leaders were stopped, and %q leads: %v\n%s", w.Interruptions, w.Leader(), err, w.Transcript())
	}
}

// Two holders' clocks may show the same second when they acquire a lease. The second acquisition has to be judged all the same, or another
// leader is revoked for a Pod that does not compete.
func TestAcquisitionsInTheSameSecond(t *testing.T) {
	const script = "watch-pods; candidate first plain; run 1s; annotate lease adopt=app=x; candidate second plain clock=%s; run 1m; " +
		"candidate old plain idle emulation=1.36.0; await second"
	// A clock that is far behind is not refused by the reservation, so the lease is acquired at the same moment both times.
	w, err := playScript(fmt.Sprintf(script, "-1h"))
	if err != nil {
		t.Fatal(err)
	}
	f := fault{script: fmt.Sprintf(script, w.leaderships[0].tenures[0].began-w.now+100*time.Millisecond) + "; run 5m", leader: "second"}
	if transcript, err := f.play(func(*Options) {}); err != nil {
		t.Errorf("%v\n%s", err, transcript)
	}
}

func TestRegressions(t *testing.T) {
	for _, r := range regressions {
		t.Run(r.name, func(t *testing.T) {
			if transcript, err := r.play(func(*Options) {}); err != nil {
				t.Errorf("%v\n%s", err, transcript)
			}
		})
	}
}

// These random runs take more faults at once than a script says clearly.
func TestRegressionSeeds(t *testing.T) {
	for name, run := range map[string]struct {
		play player
		seed uint64
	}{
		"a Pod is replaced twice, and the one in between is never shown":   {playDense, 3026100739},
		"the same, within one retry period":                                {playDense, 3170010792},
		"the holder renews during each back-off, and the watch is late":    {play, 3130019987},
		"an older candidate arrives during a long claim, and waits it out": {play, 3130017469},
		"a Pod that is suspected of survival is replaced by a namesake":    {play, 3140000466},
		"the successor is drained while the leader steps down":             {play, 3170001540},
		"a reboot hides a container that renewed once":                     {play, 3150018957},
		"a plain standby misses a library's renewal in the same second":    {play, 2027010408824},
		"a newcomer sees a deletion before it has seen a renewal":          {play, 2027010505448},
		"two failed releases take turns, although a third one works":       {playRollout, 2027011008808},
	} {
		if r := run.play(run.seed, true, nil, func(o *Options) { o.Namesakes = true }); r.Violation != nil {
			t.Errorf("%s: %v\n%s", name, r.Violation, r.Transcript)
		}
	}
}

// A judge must accept these runs. Each reaches an exception that the default seeds do not, as a line of its transcript shows.
func TestSeedsThatNeedAnException(t *testing.T) {
	for name, run := range map[string]struct {
		play player
		seed uint64
		line string
	}{
		"the best Pod returns from a long back-off, and the leader is revoked for it": {
			func(seed uint64, trace bool, skip map[int]bool, _ ...Mutate) Result {
				return play(seed, trace, skip, func(o *Options) { o.Phases, o.Settings.Strategy = 157, v1alpha1.OldestEmulationVersion })
			},
			2027010203435, `115[67]\.\d+ .* revoke the lease of n7 in favour of n3`,
		},
		"a newcomer has not seen the longer claim that the others wait out": {
			play, 2027010203925, `402\.\d+ +n8_1 starts leading`,
		},
		"a false report of an exit makes the better Pod unready, so the leader stays": {
			play, 2027010505153, `leader n2 stays although n1 ranks above it: the Pod of n1 is not ready`,
		},
		"a sidecar restarts after a failed hand-off, so its Pod has another": {
			playDense, 2027011001571, `42\.\d+ .* revoke the lease of n2 in favour of n1`,
		},
		"a sidecar restarts during a hand-off that fails, so its Pod has another": {
			playDense, 2027011001963, `113\.\d+ .* revoke the lease of n2 in favour of n1`,
		},
		"a better Pod acquires the lease before it is reported, so the intended one is not blamed": {
			play, 2027011007914, `47\.\d+ .* revoke the lease of n4 in favour of n3`,
		},
		"the older candidate has resigned, so a request goes to a newer one": {
			play, 2027011007750, `147\.\d+ .* ping n3_1: requested by an operator`,
		},
		"without a coordinator, an untried release is ready": {
			playRollout, 2027010205477, `230\.\d+ +app-v1-cfda6 waits for: ""`,
		},
		"readiness without a trial is overlooked, so the pause is 300 s": {
			playStoryOf(2027010205309), 87, `release v2 has failed: .* try again at 2030-01-01T00:06:29Z`,
		},
		"readiness without a trial counts, so the pause is 10 s": {
			playRollout, 2027010206940, `release v2 has failed: .* try again at 2030-01-01T00:01:12Z`,
		},
		"a release that still has a Pod is rolled out again, and retires the one in between": {
			playRollout, 2027010401000, `266\.\d+ +app-v2-dd8c5 waits for: ""`,
		},
		"a new Pod finds that the leader's program has just exited, so the pause stays short": {
			playRollout, 103064, `release v2 has failed: .* try again at 2030-01-01T00:03:56Z`,
		},
	} {
		r := run.play(run.seed, true, nil)
		if r.Violation != nil || !regexp.MustCompile(run.line).MatchString(r.Transcript) {
			t.Errorf("%s: got the violation %v, want none, and a line like %s\n%s", name, r.Violation, run.line, r.Transcript)
		}
	}
}

// The Pod for which a leader was revoked leaves the lease vacant. That counts against it even if the lease is reserved for others by
// the time that it is acquired.
func TestOneRevocationForAPodThatLeavesTheLeaseVacant(t *testing.T) {
	w, err := playScript("watch-pods; settings adopted; candidate n1 plain restart=10s; await n1; run 30s; candidate idle plain idle emulation=1.36.0; run 20s")
	if err != nil {
		t.Fatal(err)
	}
	bar(&faults{w: w, adopted: true}, w.candidate("idle"), nil, 30*time.Second)
	w.Run(15 * time.Minute)
	if err := w.Violation(); err != nil || w.Interruptions != 1 {
		t.Errorf("%d healthy leaders were stopped: %v\n%s", w.Interruptions, err, w.Transcript())
	}
}

// An elector that ignores a revocation is recognized by its next renewal, however rarely it renews.
func TestOneRevocationOfAnElectorThatIgnoresIt(t *testing.T) {
	for _, timings := range []struct{ lease, deadline, retry int }{{15, 10, 2}, {30, 25, 10}, {137, 107, 26}} {
		timing := fmt.Sprintf("timing=%ds/%ds/%ds", timings.lease, timings.deadline, timings.retry)
		w, err := playScript(fmt.Sprintf("watch-pods; settings adopted; candidate new plain %[1]s; run 3m; await renewal; "+
			"candidate old plain emulation=1.36.0 %[1]s; run %ds; lease holder=new renew=0s duration=%d; run 20m", timing, timings.retry+1, timings.lease))
		if err != nil || w.Interruptions != 1 || !strings.Contains(w.Transcript(), "its elector ignores revocation") {
			t.Errorf("%s: %d revocations: %v\n%s", timing, w.Interruptions, err, w.Transcript())
		}
	}
}

// Most programs exit when an outage costs them the lease. The version rule holds although the new process has to wait longer than the others.
func TestOldestLeaderRestartsInAnOutage(t *testing.T) {
	for _, coordinator := range []string{"", "coordinator absent; "} {
		for _, kind := range []string{"", " hangs"} {
			for away := 13 * time.Second; away < time.Minute; away += 900 * time.Millisecond {
				outage := fmt.Sprintf("outage %s%s; run 9s; kill old; kill newer; run 1s; start old; start newer; run 2m", away, kind)
				f := fault{script: coordinator + threeVersions + outage, leader: "old", never: "new"}
				if transcript, err := f.play(func(*Options) {}); err != nil || strings.Contains(transcript, "newer starts leading") {
					t.Errorf("%s%s: %v\n%s", coordinator, outage, err, transcript)
				}
			}
		}
	}
}

// The Lease states 4 s, and is renewed every 4.05 s. client-go itself takes it for expired once, since its first two stamps have the same second.
func TestRetryPeriodLongerThanTheStatedDuration(t *testing.T) {
	w, err := playScript("candidate n1 timing=4950ms/4900ms/4050ms; await n1; run 2m")
	if err != nil || strings.Count(w.Transcript(), "the claim of n1 has expired") != 1 || w.Leader() != "n1" {
		t.Errorf("%q leads: %v\n%s", w.Leader(), err, w.Transcript())
	}
}

// An outage begins just after the last ping, and the candidate reconnects a little later than the coordinator.
func TestNoDeletionRightAfterAnOutage(t *testing.T) {
	const script = "settings ttl=60s; candidate first library; await first; candidate second; run 1s; freeze second; run 125s; outage 22s; run 30s; "
	for end, deleted := range map[string]bool{"thaw second; run 1m": false, "run 1m": true} {
		w, err := playScript(script + end)
		if err != nil || w.Collections > 0 != deleted {
			t.Errorf("%s: %d deletions: %v\n%s", end, w.Collections, err, w.Transcript())
		}
	}
}

// A webhook refuses both a candidate's answers and its deletion. client-go has backed off by the time that the webhook is repaired.
func TestPingAfterARefusedDeletion(t *testing.T) {
	const script = "settings ttl=60s; candidate first library; await first; candidate second; run 1s; freeze second; run 125s; refuse second; "
	for end, deleted := range map[string]bool{"run 30s; thaw second; run 45s; admit second; run 3m": false, "run 75s; admit second; run 3m": true} {
		w, err := playScript(script + end)
		if err != nil || w.Collections > 0 != deleted {
			t.Errorf("%s: %d deletions: %v\n%s", end, w.Collections, err, w.Transcript())
		}
	}
}

// A StatefulSet replaces the leader's Pod while no coordinator runs. By its clock, the new Pod was there before the last renewal.
func TestNextPodOfANameIsNotBlamedForAnExpiry(t *testing.T) {
	const pod = "candidate old plain stateful identity={pod}_{uuid} emulation=1.36.0"
	w, err := playScript("watch-pods; settings adopted; " + pod + "; run 5s; candidate new plain stateful clock=1h; run 30s; coordinator kill; kill old; " +
		"pod old force-deleted; run 8s; " + pod + " clock=-10m; run 1s; coordinator start; await new; run 6m")
	if err != nil || !strings.HasPrefix(w.Leader(), "old_") {
		t.Errorf("%q leads: %v\n%s", w.Leader(), err, w.Transcript())
	}
}

// A coordinator that has just started lacks the evidence against an older Pod. That costs one healthy leader, and no second one.
func TestNewCoordinatorRevokesInVainOnlyOnce(t *testing.T) {
	const start = "watch-pods; settings adopted; "
	for name, script := range map[string]string{
		"the Pod is cut off, and lets its claim expire": "candidate old plain emulation=1.36.0 restart=1s; run 5s; candidate new plain restart=1s; run 30s; " +
			"partition old; run 3s; coordinator restart; run 15m",
		"the Pod is found between two crashes": "candidate new plain restart=1s; run 30s; coordinator kill; candidate old plain idle emulation=1.36.0; " +
			crashLoop("old") + "coordinator start; run 25s; " + strings.Repeat(crashLoop("old"), 50),
	} {
		w, err := playScript(strings.TrimSuffix(start+script, "; "))
		if err != nil || w.Interruptions != 1 || w.Leader() != "new" {
			t.Errorf("%s: %d healthy leaders were stopped, and %q leads: %v\n%s", name, w.Interruptions, w.Leader(), err, w.Transcript())
		}
	}
}

// One long interval between renewals makes the coordinator plan for a slow holder. That plan must not outlast the interval.
func TestFailoverSoonAfterALateRenewal(t *testing.T) {
	const script = "candidate n1; await n1; candidate n2 library; run %ds; await renewal; refuse lease; run 9s; admit lease; " +
		"await renewal; await renewal; await renewal; await renewal; kill n1; run 17500ms"
	for delay := 30; delay < 50; delay++ {
		f := fault{script: fmt.Sprintf(script, delay), leader: "n2"}
		if transcript, err := f.play(func(*Options) {}); err != nil {
			t.Fatalf("%v\n%s", err, transcript)
		}
	}
}

// A Pod that has missed its turn is falsely reported as exited while the lease changes hands. That earns it no second revocation.
func TestFalseExitReportEndsNoAbsence(t *testing.T) {
	w, err := playScript("watch-pods; settings adopted; candidate n1 plain restart=1s; run 30s; candidate n2 plain; " +
		"candidate idle plain idle emulation=1.36.0; run 1m; pod idle runtime-unreachable; run 1s; kill n1; kill n2; run 30s; " +
		"pod idle runtime-reachable; run 15m")
	if err != nil || w.Interruptions != 1 {
		t.Errorf("%d healthy leaders were stopped: %v\n%s", w.Interruptions, err, w.Transcript())
	}
}

// A false exit report during the hand-off lifts the Pod's reservation. The revocation counts against it all the same.
func TestLiftedReservationEarnsNoSecondRevocation(t *testing.T) {
	w, err := playScript("watch-pods; settings adopted; candidate n1 plain restart=1s; run 30s; candidate n2 plain; " +
		"candidate idle plain idle emulation=1.36.0; run 5s; pod idle runtime-unreachable; run 30s; pod idle runtime-reachable; run 1h")
	if err != nil || w.Interruptions != 1 {
		t.Errorf("%d healthy leaders were stopped: %v\n%s", w.Interruptions, err, w.Transcript())
	}
}

// The next coordinator knows of the paused leader only from the revocation.
func TestStaleReleaseByAHolderThatIsFoundRevoked(t *testing.T) {
	f := fault{
		script: "fields dropped; candidate n1 releases; await n1; run 30s; await renewal; partition n1; candidate n2 emulation=1.36.0; " +
			"run 2500ms; freeze n1; heal n1; coordinator restart; candidate n3 emulation=1.36.0; await n2; run 40s; thaw n1; run 30s",
		leader: "n2", never: "n3",
	}
	transcript, err := f.play(func(*Options) {})
	if err != nil || !strings.Contains(transcript, "revoke the lease of n1") || !strings.Contains(transcript, "n1 releases the lease of n2") {
		t.Errorf("%v\n%s", err, transcript)
	}
}

// A holder that is found revoked, and then answers a ping, was not paused. So the next ordinary exit is not disputed.
func TestHolderThatIsFoundRevokedSlowsNoExit(t *testing.T) {
	f := fault{
		script: "fields dropped; candidate n1 restart=1s; await n1; run 30s; candidate n2 releases emulation=1.36.0; " +
			"run 2500ms; coordinator restart; await n2; run 20s; stop n2; run 5s",
		leader: "n1",
	}
	if transcript, err := f.play(func(*Options) {}); err != nil || strings.Contains(transcript, "restore the lease") {
		t.Errorf("%v\n%s", err, transcript)
	}
}

// While the coordinator is down, the reservation lapses, and another Pod leads and goes. The Lease still shows that there was a term.
func TestReservationLapsesInAnUnseenTerm(t *testing.T) {
	const script = "watch-pods; settings adopted; candidate n1 plain releases restart=1s; run 30s; candidate old plain emulation=1.36.0 %s; " +
		"run 3s; coordinator kill; run 40s; %s; run 5s; coordinator start; run 5s; candidate n2 plain restart=1s; run 10s; %s run 10m"
	for name, test := range map[string]struct {
		script, leader string
		interruptions  int
	}{
		"it never competes":                     {fmt.Sprintf(script, "idle", "pod n1 terminated", ""), "n2", 1},
		"the term was its own, and it restarts": {fmt.Sprintf(script, "releases", "pod n1 terminated; run 1s; stop old", "start old;"), "old", 2},
	} {
		w, err := playScript(test.script)
		if err != nil || w.Interruptions != test.interruptions || w.Leader() != test.leader {
			t.Errorf("%s: %d healthy leaders were stopped, and %q leads: %v\n%s", name, w.Interruptions, w.Leader(), err, w.Transcript())
		}
	}
}

// With these timings, the Lease expires if its holder misses one renewal. That happens if two writes meet the same renewal.
func TestReservationCostsTheHolderNoRenewal(t *testing.T) {
	const script = "watch-pods; settings adopted; candidate n1 plain timing=4s/3600ms/%s; run 1s; candidate n2 plain timing=4s/3600ms/100ms; " +
		"candidate n3 plain timing=4s/3600ms/100ms; run 21s; await renewal; run 1s; cordoned n2; run %s; cordoned n3; run 10s"
	// One of these combinations puts the second write between the holder's read and its second try.
	for retry := 2900 * time.Millisecond; retry < 3*time.Second; retry += time.Millisecond {
		for _, pause := range []time.Duration{1800 * time.Millisecond, 1900 * time.Millisecond, 2 * time.Second} {
			w, err := playScript(fmt.Sprintf(script, retry, pause))
			if err != nil || w.Violation() != nil || w.Leader() != "n1" || !strings.Contains(w.Transcript(), "the next term is open to n1,n2") {
				t.Fatalf("with %s between two cordons, %q leads: %v, %v\n%s", pause, w.Leader(), err, w.Violation(), w.Transcript())
			}
		}
	}
}

// A Pod that is named as the holder may stop before it ever renews. The others then wait no longer than for any other holder.
func TestNamedHolderGetsNoLongerClaim(t *testing.T) {
	const elector = " plain rust identity={pod} timing=30s/29s/14s"
	w, err := playScript("watch-pods; settings adopted; candidate n1" + elector + "; run 5s; candidate n2" + elector + "; run 5m; annotate lease handoff-to=n2")
	if err != nil {
		t.Fatal(err)
	}
	for end := w.now + 5*time.Minute; w.now < end && protocol.HolderOf(w.server.leases[leaseName]) != "n2"; {
		w.Run(10 * time.Millisecond)
	}
	lease := w.server.leases[leaseName]
	if named := protocol.Read(lease); w.Leader() != "" || named.Holder != "n2" || named.Duration != 15*time.Second || protocol.ReservationOf(lease).Window <= 30*time.Second {
		t.Errorf("got %+v\n%s", named, w.Transcript())
	}
}

func TestHandOffToACordonedNodeHolds(t *testing.T) {
	w, err := playScript("watch-pods; candidate n1 library; run 5s; candidate n2 library; cordoned n2; run 1m; annotate lease handoff-to=n2; run 4m")
	held := w.Leader()
	if w.Run(2 * time.Minute); err != nil || held != "n2" || w.Leader() != "n1" {
		t.Errorf("%s leads during the hold, and %s after it: %v\n%s", held, w.Leader(), err, w.Transcript())
	}
}
