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

package record

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/kind/cluster"
)

// AuditPolicy is the file with which a cluster has to be made for Recorder.Requests.
const AuditPolicy = "test/kind/record/audit-policy.yaml"

// Request is one that only the leader of a component makes, and that has succeeded.
type Request struct {
	Time      time.Time
	Component framework.ProcessKind
	// Server is the node of the kube-apiserver that served it.
	Server string
}

// Requests are in order of time.
type Requests []Request

// Requests reads the audit logs of all nodes.
func (r *Recorder) Requests(ctx context.Context) (Requests, error) {
	var all Requests
	for _, node := range r.cluster.Nodes {
		log, err := r.cluster.Exec(ctx, node, "cat", cluster.AuditLog)
		if err != nil {
			return nil, fmt.Errorf("reading the audit log of %s: %w", node, err)
		}
		all = append(all, requestsIn(log, node)...)
	}
	slices.SortFunc(all, func(a, b Request) int { return a.Time.Compare(b.Time) })
	return all, nil
}

func requestsIn(log, node string) (requests Requests) {
	for line := range strings.Lines(log) {
		var event struct {
			UserAgent                string
			RequestReceivedTimestamp time.Time
			ResponseStatus           struct{ Code int }
		}
		// The last line may be half written.
		if json.Unmarshal([]byte(line), &event) != nil || event.ResponseStatus.Code >= http.StatusMultipleChoices {
			continue
		}
		program, _, _ := strings.Cut(event.UserAgent, "/")
		if kind := framework.ProcessKind(program); kind == framework.ControllerManagerKind || kind == framework.SchedulerKind {
			requests = append(requests, Request{event.RequestReceivedTimestamp, kind, node})
		}
	}
	return requests
}

// Of returns the requests of a term.
func (r Requests) Of(term framework.Term) Requests {
	return slices.DeleteFunc(slices.Clone(r), func(x Request) bool { return x.Component != term.Process.Kind || !term.Contains(x.Time) })
}

// Served returns the part of a violation from the first to the last request of its leader that its kube-apiserver served, if there was one.
func (r Requests) Served(v framework.SkewViolation) (framework.Interval, bool) {
	served := slices.DeleteFunc(r.Of(v.Leader), func(x Request) bool { return x.Server != v.APIServer.Node || !v.Contains(x.Time) })
	if len(served) == 0 {
		return framework.Interval{}, false
	}
	return framework.Interval{Start: served[0].Time, End: served[len(served)-1].Time}, true
}

// servers says how many requests of a term each kube-apiserver has served.
func (r Requests) servers(term framework.Term) string {
	counts := map[string]int{}
	for _, x := range r.Of(term) {
		counts[x.Server]++
	}
	var parts []string
	for _, node := range slices.Sorted(maps.Keys(counts)) {
		parts = append(parts, fmt.Sprintf("%s (%d)", node, counts[node]))
	}
	return strings.Join(parts, ", ")
}
