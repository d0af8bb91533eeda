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

package telemetry

import (
	"compress/gzip"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// scrape returns the sorted lines of a response, after the library has turned any other format into text.
func scrape(t *testing.T, handler http.Handler, accept expfmt.Format, encoding string) []string {
	t.Helper()
	request, response := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/metrics", nil), httptest.NewRecorder()
	request.Header.Set("Accept", string(accept))
	request.Header.Set("Accept-Encoding", encoding)
	handler.ServeHTTP(response, request)
	format, body := expfmt.ResponseFormat(response.Header()), io.Reader(response.Body)
	if got := response.Header().Get("Content-Encoding"); format.FormatType() != accept.FormatType() || got != encoding {
		t.Fatalf("asked for %s %s, got %s %s", accept, encoding, format, got)
	}
	var err error
	if encoding != "" {
		if body, err = gzip.NewReader(body); err != nil {
			t.Fatal(err)
		}
	}
	var text strings.Builder
	if format.FormatType() == expfmt.TypeTextPlain {
		_, err = io.Copy(&text, body)
	} else {
		for decoder, family := expfmt.NewDecoder(body, format), new(dto.MetricFamily); err == nil; {
			if err = decoder.Decode(family); err == nil {
				_, err = expfmt.MetricFamilyToText(&text, family)
			}
		}
	}
	if err != nil && !errors.Is(err, io.EOF) {
		t.Fatal(err)
	}
	return slices.Sorted(strings.Lines(text.String()))
}

func TestStreamedTextIsTheLibrarys(t *testing.T) {
	now := time.Unix(1_000_000, 0)
	explanations := []*election.Explanation{{Key: types.NamespacedName{Namespace: "ns", Name: "vacant"}, Now: now}}
	for name, text := range map[string]string{"plain": "a", "quoted": "\"} 1\n# \\n", "no-text": "\xff\x00é", "long": strings.Repeat("a", 1<<16)} {
		candidate := &strategy.Candidate{Name: text, Strategy: coordinationv1.CoordinatedLeaseStrategy(text)}
		standing := election.Standing{State: election.StateAlive, Priority: 1, Candidate: &election.Candidate{Candidate: candidate}}
		explanations = append(explanations, &election.Explanation{
			Key: types.NamespacedName{Namespace: "ns", Name: name}, Now: now, NotBefore: now.Add(time.Minute), Decision: election.Decision{Action: election.None, Reason: election.ReasonOptimal},
			Lease:   &coordinationv1.Lease{Spec: coordinationv1.LeaseSpec{HolderIdentity: &text}},
			Claim:   protocol.Claim{Holder: text, Seen: now.Add(-1500 * time.Microsecond), Duration: time.Minute},
			Ranking: []election.Standing{standing, standing}, Strangers: []election.Stranger{{Candidate: candidate}, {Candidate: candidate}},
		})
	}
	registry := prometheus.NewRegistry()
	NewMetrics(registry)
	handler := Handler(registry, slices.Values(explanations))
	want := scrape(t, handler, expfmt.NewFormat(expfmt.TypeProtoDelim), "")
	for _, line := range []string{
		`coordinated_leader_election_lease_candidates{lease="plain",namespace="ns",state="Alive"} 2`,
		`coordinated_leader_election_lease_holder_info{holder="a",lease="plain",namespace="ns",strategy=""} 1`,
		`coordinated_leader_election_active 0`,
	} {
		if !slices.Contains(want, line+"\n") {
			t.Errorf("missing: %s", line)
		}
	}
	for _, encoding := range []string{"", "gzip"} {
		if got := scrape(t, handler, expfmt.NewFormat(expfmt.TypeTextPlain), encoding); !slices.Equal(got, want) {
			t.Errorf("encoding %q: got\n%.200s\nwant\n%.200s", encoding, got, want)
		}
	}
}
