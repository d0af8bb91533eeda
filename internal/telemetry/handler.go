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
	"bufio"
	"compress/gzip"
	"fmt"
	"io"
	"iter"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"github.com/prometheus/common/expfmt"

	"github.com/lease-coordinator/coordinator/internal/election"
)

// Handler serves the metrics of a registry, and the per-lease metrics. explanations is read at each scrape. It is empty on a standby
// coordinator, so that sums over all coordinators count each lease once.
//
// promhttp builds, checks and sorts all series in memory before it writes any, which takes about 6 KiB per lease. Handler therefore uses
// promhttp only for the protobuf formats, and streams the text format itself.
func Handler(registry prometheus.Gatherer, explanations iter.Seq[*election.Explanation]) http.Handler {
	leaseRegistry := prometheus.NewRegistry()
	leaseRegistry.MustRegister(leaseCollector(explanations))
	promHandler := promhttp.HandlerFor(prometheus.Gatherers{registry, leaseRegistry}, promhttp.HandlerOpts{})
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		format := expfmt.NegotiateAccept(r.Header, expfmt.DefaultAcceptedFormats()...)
		if format.FormatType() != expfmt.TypeTextPlain {
			promHandler.ServeHTTP(w, r)
			return
		}
		families, err := registry.Gather()
		if err != nil {
			http.Error(w, "gathering metrics: "+err.Error(), http.StatusInternalServerError)
			return
		}
		w.Header().Set("Content-Type", string(format))
		body := io.Writer(w)
		if acceptsGzip(r.Header) {
			w.Header().Set("Content-Encoding", "gzip")
			// NewWriterLevel fails only for an invalid level. Write errors are ignored, because they mean that the client has disconnected.
			gzipWriter, _ := gzip.NewWriterLevel(w, gzip.BestSpeed)
			defer gzipWriter.Close()
			body = gzipWriter
		}
		buffered := bufio.NewWriterSize(body, 32<<10)
		defer buffered.Flush()
		encoder := expfmt.NewEncoder(buffered, format)
		for _, family := range families {
			if encoder.Encode(family) != nil {
				return
			}
		}
		samples := leaseCollector(explanations).samples()
		for _, m := range leaseMetrics {
			m.writeText(buffered, samples)
		}
	})
}

func acceptsGzip(header http.Header) bool {
	return slices.ContainsFunc(strings.Split(header.Get("Accept-Encoding"), ","), func(coding string) bool { return strings.TrimSpace(coding) == "gzip" })
}

var labelEscaper = strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`)

// writeText writes the metric in expfmt's text format, with its labels in alphabetical order. Write errors stay in the bufio.Writer.
func (m *leaseMetric) writeText(w *bufio.Writer, samples []*leaseSample) {
	labelOrder := make([]int, len(m.Labels))
	for i, name := range slices.Sorted(slices.Values(m.Labels)) {
		labelOrder[i] = slices.Index(m.Labels, name)
	}
	headerWritten := false
	m.eachSeries(samples, func(value float64, labels []string) {
		if !headerWritten {
			fmt.Fprintf(w, "# HELP %s %s\n# TYPE %s %s\n", m.Name, m.Help, m.Name, m.Type)
			headerWritten = true
		}
		line := append(w.AvailableBuffer(), m.Name...)
		separator := byte('{')
		for _, i := range labelOrder {
			line = append(append(line, separator), m.Labels[i]...)
			line = append(append(line, `="`...), labelEscaper.Replace(labels[i])...)
			line = append(line, '"')
			separator = ','
		}
		line = strconv.AppendFloat(append(line, "} "...), value, 'g', -1, 64)
		_, _ = w.Write(append(line, '\n'))
	})
}
