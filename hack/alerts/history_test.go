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

package alerts

import (
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/prometheus/promql"
	"github.com/prometheus/prometheus/promql/promqltest"
	"github.com/prometheus/prometheus/storage"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/telemetry"
)

const metricPrefix = "coordinated_leader_election_"

// podState is what becomes of a coordinator's Pod, and of its scrape, in one minute.
type podState byte

const (
	activePod  podState = 'A'
	standbyPod podState = 's'
	// unreachablePod runs, but its scrape fails.
	unreachablePod podState = 'x'
	// crashedPod is a target without a process. The next process counts from zero.
	crashedPod podState = 'c'
	noPod      podState = '.'
	// unwatchedPod runs while Prometheus does not, so no series is marked as stale.
	unwatchedPod podState = '_'
	// rebootingPod is down together with Prometheus.
	rebootingPod podState = 'r'
)

func (s podState) runs() bool { return s != crashedPod && s != noPod && s != rebootingPod }

// timelines has a podState for each minute, by the name of the Pod.
type timelines map[string]string

// change is a change of the leader of n/l that a Pod's coordinator counts just before the scrape of a minute.
type change struct {
	minute     int
	pod        string
	leaderless time.Duration
}

// history is what happens to an installation. Changes of leader go through the coordinator's own metrics.
type history struct {
	pods    timelines
	changes []change
	// ofActive are further series of the active coordinator, and ofEach those of every coordinator.
	ofActive, ofEach []series
}

// series is a metric with its labels, and its value by the minute.
type series struct {
	name  string
	value func(minute int) float64
}

func gauge(name string, value float64) series {
	return series{name, func(int) float64 { return value }}
}

func counter(name string, perMinute float64) series {
	return series{name, func(minute int) float64 { return perMinute * float64(minute) }}
}

// stepAt is a gauge that has one value before a minute, and another from then on.
func stepAt(minute int, name string, before, after float64) series {
	return series{name, func(m int) float64 {
		if m < minute {
			return before
		}
		return after
	}}
}

// process is one run of a coordinator.
type process struct {
	registry *prometheus.Registry
	sink     telemetry.Sink
	started  time.Time
}

func newProcess(started time.Time) *process {
	registry := prometheus.NewRegistry()
	return &process{registry: registry, sink: telemetry.Sink{Metrics: telemetry.NewMetrics(registry)}, started: started}
}

func (p *process) count(c change) {
	p.sink.Metrics.Active(true)
	for _, outcome := range []ledger.Outcome{ledger.HolderChanged{Reason: "Expired"}, ledger.Began{Leaderless: c.leaderless}} {
		p.sink.Record(logr.Discard(), ledger.Report{Key: types.NamespacedName{Namespace: "n", Name: "l"}, Outcome: outcome}, nil)
	}
}

// serves returns the values of the series that the changes of leader and the process' state make.
func (p *process) serves(t *testing.T, state podState) map[string]string {
	t.Helper()
	p.sink.Metrics.Active(state == activePod)
	response := httptest.NewRecorder()
	telemetry.Handler(p.registry, slices.Values([]*election.Explanation{})).
		ServeHTTP(response, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/metrics", nil))
	values := map[string]string{"process_start_time_seconds": strconv.FormatInt(p.started.Unix(), 10)}
	for line := range strings.Lines(response.Body.String()) {
		if strings.HasPrefix(line, metricPrefix+"leader") || strings.HasPrefix(line, metricPrefix+"active") {
			name, value, _ := strings.Cut(strings.TrimSpace(line), " ")
			values[name] = value
		}
	}
	return values
}

// scrapes returns what Prometheus stores of a Pod in each minute; nil while Prometheus does not run.
func (h history) scrapes(t *testing.T, pod string) []map[string]string {
	t.Helper()
	all := make([]map[string]string, len(h.pods[pod]))
	var p *process
	for m, state := range []podState(h.pods[pod]) {
		if !state.runs() {
			p = nil
		} else if p == nil {
			p = newProcess(at(m).Add(-minute / 2))
		}
		for _, c := range h.changes {
			if c.pod == pod && c.minute == m {
				p.count(c)
			}
		}
		switch state {
		case activePod, standbyPod:
			all[m] = p.serves(t, state)
			all[m]["up"] = "1"
			further := h.ofEach
			if state == activePod {
				further = slices.Concat(further, h.ofActive)
			}
			for _, s := range further {
				all[m][s.name] = fmt.Sprint(s.value(m))
			}
		case unreachablePod, crashedPod:
			all[m] = map[string]string{"up": "0"}
		case noPod:
			all[m] = map[string]string{}
		case unwatchedPod, rebootingPod:
		}
	}
	return all
}

// load returns the history in the notation of Prometheus' tests. As in Prometheus, a series is stale from the first scrape that lacks it.
func (h history) load(t *testing.T) string {
	t.Helper()
	var text strings.Builder
	text.WriteString("load 1m\n")
	for pod := range h.pods {
		scrapes, names := h.scrapes(t, pod), map[string]string{}
		for _, scrape := range scrapes {
			maps.Copy(names, scrape)
		}
		for name := range names {
			metric, own, _ := strings.Cut(strings.TrimSuffix(name, "}"), "{")
			fmt.Fprintf(&text, `  %s{job="lc",instance=%[2]q,pod=%[2]q,%s}`, metric, pod, own)
			for m, scrape := range scrapes {
				switch {
				case scrape[name] != "":
					text.WriteString(" " + scrape[name])
				case scrape != nil && m > 0 && scrapes[m-1][name] != "":
					text.WriteString(" stale")
				default:
					text.WriteString(" _")
				}
			}
			text.WriteString("\n")
		}
	}
	return text.String()
}

// lastMinute returns the end of the timelines, which are equally long.
func (h history) lastMinute(t *testing.T) int {
	t.Helper()
	length := len(h.pods["a"])
	for pod, timeline := range h.pods {
		if len(timeline) != length {
			t.Fatalf("the timeline of %s has %d minutes, and that of a has %d", pod, len(timeline), length)
		}
	}
	return length - 1
}

func at(m int) time.Time { return time.Unix(0, 0).UTC().Add(time.Duration(m) * minute) }

// database answers queries with Prometheus' engine.
type database struct {
	data   storage.Queryable
	engine promql.QueryEngine
}

func newDatabase(t *testing.T, load string) database {
	t.Helper()
	return database{promqltest.LoadedStorage(t, load), promqltest.NewTestEngine(t, false, 0, promqltest.DefaultMaxSamplesPerQuery)}
}

// ask evaluates a query in a minute.
func (d database) ask(t *testing.T, query string, m int) promql.Vector {
	t.Helper()
	q, err := d.engine.NewInstantQuery(t.Context(), d.data, nil, query, at(m))
	if err != nil {
		t.Fatalf("%s: %v", query, err)
	}
	result, err := q.Exec(t.Context()).Vector()
	if err != nil {
		t.Fatalf("%s: %v", query, err)
	}
	return result
}
