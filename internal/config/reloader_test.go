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

package config

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr/funcr"
	"github.com/prometheus/client_golang/prometheus"
	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/telemetry"
)

// running is a configuration that follows its file, and what it reported.
type running struct {
	*Reloader
	t        *testing.T
	file     string
	registry *prometheus.Registry
	// logged, events and enqueued cover the time since the last check.
	mu             sync.Mutex
	logged, events []string
	enqueued       int
}

// follow runs a configuration. It must be called in a bubble, whose clock passes.
func follow(t *testing.T, file string, flags ...string) *running {
	t.Helper()
	r := &running{t: t, file: file, registry: prometheus.NewRegistry()}
	o, err := withFlags(t, append(flags, "--config="+file)...).Load()
	if err != nil {
		t.Fatal(err)
	}
	locked := func(f func()) {
		r.mu.Lock()
		defer r.mu.Unlock()
		f()
	}
	logger := funcr.New(func(_, args string) { locked(func() { r.logged = append(r.logged, args) }) }, funcr.Options{})
	if r.Reloader, err = NewReloader(o, telemetry.NewMetrics(r.registry), logger); err != nil {
		t.Fatal(err)
	}
	r.Told = func(_ context.Context, inForce bool, note string) {
		locked(func() { r.events = append(r.events, fmt.Sprintf("%t %s", inForce, note)) })
	}
	r.Changed = func(*Configuration) { locked(func() { r.enqueued++ }) }
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- r.Start(ctx) }()
	t.Cleanup(func() {
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	return r
}

// pass lets time pass.
func pass(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}

func (r *running) write(content string) {
	r.t.Helper()
	if err := os.WriteFile(r.file, []byte(content), 0o600); err != nil {
		r.t.Fatal(err)
	}
}

// expect checks the events since it was last called, and how often leases were enqueued.
func (r *running) expect(when string, events ...string) {
	r.t.Helper()
	r.mu.Lock()
	defer r.mu.Unlock()
	if !slices.Equal(r.events, events) {
		r.t.Errorf("%s: events %q, want %q", when, r.events, events)
	}
	wanted := 0
	for _, e := range events {
		if strings.HasPrefix(e, "true ") {
			wanted++
		}
	}
	if r.enqueued != wanted || len(r.logged) != len(events) {
		r.t.Errorf("%s: leases enqueued %d times, logged %q, with events %q", when, r.enqueued, r.logged, events)
	}
	r.events, r.logged, r.enqueued = nil, nil, 0
}

// expectMetrics checks the metrics of reloads, and that the failures of every enabled strategy are counted.
func (r *running) expectMetrics(success, failure, successful float64, at time.Time) {
	r.t.Helper()
	families, err := r.registry.Gather()
	if err != nil {
		r.t.Fatal(err)
	}
	got, measured := map[string]float64{}, map[string]float64{}
	for _, family := range families {
		name := strings.TrimPrefix(family.GetName(), "coordinated_leader_election_configuration_")
		for _, m := range family.GetMetric() {
			switch {
			case name == "coordinated_leader_election_strategy_failures_total":
				measured[m.GetLabel()[0].GetValue()] = m.GetCounter().GetValue()
			case m.GetCounter() != nil && len(m.GetLabel()) > 0:
				got[name+" "+m.GetLabel()[0].GetValue()] = m.GetCounter().GetValue()
			case m.GetGauge() != nil:
				got[name] = m.GetGauge().GetValue()
			}
		}
	}
	for name, want := range map[string]float64{
		"reloads_total success": success, "reloads_total failure": failure, "last_reload_successful": successful,
		"last_reload_success_timestamp_seconds": float64(at.Unix()),
	} {
		if value, found := got[name]; !found || value != want {
			r.t.Errorf("%s = %v, found %t; want %v", name, value, found, want)
		}
	}
	for _, name := range r.Settings().Strategies.Names() {
		if value, found := measured[string(name)]; !found || value != 0 {
			r.t.Errorf("failures of %s: %v, found %t", name, value, found)
		}
	}
}

func TestReload(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := follow(t, writeFile(t, header))
		start := time.Now()
		r.expectMetrics(0, 0, 1, start)
		pass(time.Minute)
		r.expect("nothing has changed")

		r.write(header + "election: {minTerm: 1m}\ndryRun: true\ncustomStrategies: [{name: x.y/A, prefer: ['1']}]\nleaseStrategies: [{lease: l, strategy: lease-coordinator.dev/Sticky}]")
		pass(filePeriod * (1 + settled))
		inForce := fmt.Sprintf("true configuration file %q is in effect", r.file)
		r.expect("a good file", inForce)
		if s := r.Settings(); s.MinTerm != time.Minute || !r.Configuration().DryRun {
			t.Errorf("min term %s, dry run %t", s.MinTerm, r.Configuration().DryRun)
		}
		if o, source, _ := r.Settings().Overrides.For("ns", "l"); o.Strategy != "lease-coordinator.dev/Sticky" || source != "ConfigFile" {
			t.Errorf("override %q from %q", o, source)
		}
		r.expectMetrics(1, 0, 1, time.Now())
		good := time.Now()

		before := r.current.Load()
		r.write(header + "election: {minTerm: -1m, candidateTTL: 1h}")
		pass(time.Minute)
		r.expect("a bad file, told once", fmt.Sprintf(`false configuration file %q: election.minTerm=-1m0s: must not be negative; the previous configuration stays in effect`, r.file))
		if r.current.Load() != before {
			t.Error("a part of a bad file is in effect")
		}
		r.expectMetrics(1, 1, 0, good)

		r.write(header + "elections: {}")
		pass(time.Minute)
		r.expect("another bad file", fmt.Sprintf(`false configuration file %q: unknown field "elections"; the previous configuration stays in effect`, r.file))
		r.expectMetrics(1, 2, 0, good)

		r.write(header)
		pass(filePeriod * (1 + settled))
		r.expect("the file as it was", inForce)
		if s := r.Settings(); s.MinTerm != 0 || r.Configuration().DryRun {
			t.Errorf("min term %s, dry run %t", s.MinTerm, r.Configuration().DryRun)
		}
		r.expectMetrics(2, 2, 1, time.Now())
	})
}

// A file that is being written is not judged half way.
func TestReloadWaitsUntilTheFileIsSettled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := follow(t, writeFile(t, header))
		// Out of step with the polls of the file.
		pass(filePeriod / 2)
		for i := range 10 {
			r.write(header + strings.Repeat("#", i) + "\nelection: {")
			pass(filePeriod)
			r.expect("half written")
		}
		r.write(header + "dryRun: true")
		pass(filePeriod * (1 + settled))
		r.expect("written", fmt.Sprintf("true configuration file %q is in effect", r.file))

		// There and back again is no change.
		r.write(header)
		pass(filePeriod)
		r.write(header + "dryRun: true")
		pass(time.Minute)
		r.expect("there and back again")
	})
}

// The volume of a ConfigMap: the file is a link into a folder that is a link, and that one is replaced.
func TestReloadOfAConfigMapsVolume(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		volume := t.TempDir()
		check := func(err error) {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
		}
		project := func(version, content string) {
			t.Helper()
			check(os.Mkdir(filepath.Join(volume, version), 0o700))
			check(os.WriteFile(filepath.Join(volume, version, "config.yaml"), []byte(content), 0o600))
			check(os.Symlink(version, filepath.Join(volume, "..data_tmp")))
			check(os.Rename(filepath.Join(volume, "..data_tmp"), filepath.Join(volume, "..data")))
		}
		project("..v1", header)
		check(os.Symlink(filepath.Join("..data", "config.yaml"), filepath.Join(volume, "config.yaml")))
		r := follow(t, filepath.Join(volume, "config.yaml"))
		for i := 2; i < 5; i++ {
			project(fmt.Sprintf("..v%d", i), fmt.Sprintf("%selection: {minTerm: %ds}", header, i))
			check(os.RemoveAll(filepath.Join(volume, fmt.Sprintf("..v%d", i-1))))
			pass(filePeriod * (1 + settled))
			r.expect("a new version", fmt.Sprintf("true configuration file %q is in effect", r.file))
			if got := r.Settings().MinTerm; got != time.Duration(i)*time.Second {
				t.Errorf("version %d: min term %s", i, got)
			}
		}
	})
}

func TestReloadOfAFileThatIsAway(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := follow(t, writeFile(t, header+"dryRun: true"))
		remove := func() {
			t.Helper()
			if err := os.Remove(r.file); err != nil {
				t.Fatal(err)
			}
		}
		start := time.Now()
		pass(filePeriod / 2)
		remove()
		pass(filePeriod * gone)
		r.write(header + "dryRun: true")
		pass(time.Minute)
		r.expect("away for a moment")
		r.expectMetrics(0, 0, 1, start)

		remove()
		pass(filePeriod * gone)
		r.expect("about to be missed")
		pass(filePeriod)
		away := fmt.Sprintf("false reading configuration file %q: no such file or directory; the previous configuration stays in effect", r.file)
		r.expect("missed", away)
		pass(time.Hour)
		r.expect("missed once")
		r.expectMetrics(0, 1, 0, start)
		if !r.Configuration().DryRun {
			t.Error("a file that is away changed something")
		}

		r.write(header + "dryRun: true")
		pass(filePeriod * (1 + settled))
		r.expect("back", fmt.Sprintf("true configuration file %q is in effect", r.file))
		r.expectMetrics(1, 1, 1, time.Now())
	})
}

// Settings that need a restart stay as they are, and are reported each time; the rest of the file is in force.
func TestReloadTellsWhatTakesARestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := follow(t, writeFile(t, header), "--leader-elect-resource-name=n", "--metrics-secure=false")
		// The two settings that flags set stay as they are and wait for nothing. inTree "replace" needs the lock, so
		// one of them changes at a time; and it is not for shards, namespaces or a dry run.
		all := func(but ...string) string {
			var changed []string
			for _, s := range settings {
				if !slices.Contains(but, s.flag) {
					changed = append(changed, s.flag+"="+others[s.flag][0])
				}
			}
			return inFile(t, changed...)
		}
		inForce := func(waiting string) string {
			return fmt.Sprintf("true configuration file %q is in effect, except for settings that need a restart: %s", r.file, waiting)
		}
		r.write(all("in-tree"))
		pass(filePeriod * (1 + settled))
		r.expect("all but inTree changed", inForce("clientConnection.kubeconfig, clientConnection.qps, clientConnection.burst, leaderElection.leaderElect, "+
			"leaderElection.resourceNamespace, leaderElection.leaseDuration, leaderElection.renewDeadline, leaderElection.retryPeriod, "+
			"namespaces, shard, watchPods, ignoreCordons, cordonTaints, drainOnAPIServerShutdown, metrics.bindAddress, health.bindAddress, logging.format"))
		r.write(all("leader-elect", "shard", "namespaces", "dry-run"))
		pass(filePeriod * (1 + settled))
		const waiting = "clientConnection.kubeconfig, clientConnection.qps, clientConnection.burst, " +
			"leaderElection.resourceNamespace, leaderElection.leaseDuration, leaderElection.renewDeadline, leaderElection.retryPeriod, inTree, " +
			"watchPods, ignoreCordons, cordonTaints, drainOnAPIServerShutdown, metrics.bindAddress, health.bindAddress, logging.format"
		r.expect("all but leaderElect changed", inForce(waiting))

		want := NewFlags()
		want.LockName, want.MetricsSecure = "n", false
		for _, s := range settings {
			if got := s.text(&r.Configuration().Values); !s.live && got != s.text(&want.Values) {
				t.Errorf("%s changed to %s without a restart", s.field, got)
			} else if s.live && s.flag != "dry-run" && strings.Trim(got, `"`) != others[s.flag][0] {
				t.Errorf("%s is %s, but is live", s.field, got)
			}
		}
		if got := r.Settings().Excluded[0]; got != r.Configuration().LockKey() || got.Name != "n" || got.Namespace != want.LockNamespace {
			t.Errorf("lock %s", got)
		}

		r.write(all("leader-elect", "shard", "namespaces", "dry-run") + "# once more\n")
		pass(filePeriod * (1 + settled))
		r.expect("still waiting", inForce(waiting))
		r.write(header)
		pass(filePeriod * (1 + settled))
		r.expect("as it was", fmt.Sprintf("true configuration file %q is in effect", r.file))
	})
}

// A flag that was given stays in force, whatever the file says.
func TestReloadStaysBelowTheFlags(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := follow(t, writeFile(t, header), "--min-term=7s", "--lease-strategy=l=OldestEmulationVersion")
		r.write(header + "election: {minTerm: 1m, takeUpTimeout: 9s}\nleaseStrategies: [{lease: '*', strategy: lease-coordinator.dev/Sticky}]")
		pass(filePeriod * (1 + settled))
		r.expect("a good file", fmt.Sprintf("true configuration file %q is in effect", r.file))
		s := r.Settings()
		if s.MinTerm != 7*time.Second || s.TakeUpTimeout != 9*time.Second {
			t.Errorf("min term %s, take-up timeout %s", s.MinTerm, s.TakeUpTimeout)
		}
		for lease, want := range map[string]string{"l": "l=OldestEmulationVersion", "m": "*=lease-coordinator.dev/Sticky"} {
			if o, _, _ := s.Overrides.For("ns", lease); o.String() != want {
				t.Errorf("%s: %q, want %q", lease, o, want)
			}
		}
	})
}

// Without a file there is nothing to follow.
func TestNoFileToFollow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o, err := NewFlags().Load()
		if err != nil {
			t.Fatal(err)
		}
		c, err := NewReloader(o, telemetry.NewMetrics(prometheus.NewRegistry()), funcr.New(func(string, string) {}, funcr.Options{}))
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		if err := c.Start(ctx); err != nil {
			t.Error(err)
		}
	})
}

// A candidate TTL that is too short for two renewals without a ping is logged, both at the start and after a change.
func TestShortCandidateTTL(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := follow(t, writeFile(t, header+"election: {candidateTTL: 10m}"))
		said := func() (n int) {
			r.mu.Lock()
			defer r.mu.Unlock()
			for _, line := range r.logged {
				if strings.Contains(line, `"candidateTTL"="9m59s" "atLeast"="10m0s"`) {
					n++
				}
			}
			return n
		}
		pass(10 * filePeriod)
		if said() != 0 {
			t.Errorf("told of a TTL that is long enough: %q", r.logged)
		}
		r.write(header + "election: {candidateTTL: 9m59s}")
		pass(10 * filePeriod)
		if said() != 1 {
			t.Errorf("told %d times: %q", said(), r.logged)
		}
	})
}

func TestLockSaysWhatIsNotApplied(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := follow(t, writeFile(t, header))
		for _, step := range []struct{ content, refusal, restart string }{
			{"leaseStrategies: [{lease: l, strategy: Stickie}]", `"Stickie"`, ""},
			{"watchPods: true", "", "watchPods"},
			{"", "", ""},
		} {
			r.write(header + step.content)
			// Longer than an event is kept.
			pass(2 * time.Hour)
			record, err := r.Record("me")
			lock := &coordinationv1.Lease{Spec: coordinationv1.LeaseSpec{HolderIdentity: new("me")}}
			lock.Annotations = map[string]string{v1alpha1.SettingsAnnotation: record}
			got := UnappliedBy(lock)
			rightRefusal := strings.Contains(got.Refusal, step.refusal) && (got.Refusal == "") == (step.refusal == "")
			if err != nil || !rightRefusal || strings.Join(got.AwaitingRestart, ",") != step.restart {
				t.Errorf("%q: got %+v, %v", step.content, got, err)
			}
			if lock.Spec.HolderIdentity = new("another"); UnappliedBy(lock).Refusal != "" {
				t.Errorf("%q: the refusal outlives its coordinator", step.content)
			}
		}
	})
}
