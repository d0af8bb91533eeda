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

package scale

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"sync"
	"time"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

const (
	// scrapeInterval is that of Prometheus's example configuration, and half that of its operator.
	scrapeInterval = 15 * time.Second
	// samplePeriod is how often resident memory is read. It peaks during a scrape.
	samplePeriod = 100 * time.Millisecond
	// prometheusAccepts is the Accept header of Prometheus 3 without native histograms.
	prometheusAccepts = "application/openmetrics-text;version=1.0.0;escaping=allow-utf-8;q=0.6,application/openmetrics-text;version=0.0.1;q=0.5," +
		"text/plain;version=1.0.0;escaping=allow-utf-8;q=0.4,text/plain;version=0.0.4;q=0.3,*/*;q=0.2"
)

// scrape reads all metrics as Prometheus does: as text, compressed with gzip.
func scrape(ctx context.Context, c *framework.Coordinator) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, c.MetricsURL(false), nil)
	if err != nil {
		return err
	}
	request.Header.Set("Accept", prometheusAccepts)
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return fmt.Errorf("scraping %s: %w", c.Name(), err)
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("scraping %s: %s", c.Name(), response.Status)
	}
	if _, err := io.Copy(io.Discard, response.Body); err != nil {
		return fmt.Errorf("scraping %s: %w", c.Name(), err)
	}
	return nil
}

// measureScraped is measure for a coordinator that is scraped meanwhile. The resident memory is the highest that was sampled.
func measureScraped(ctx context.Context, c *framework.Coordinator, do func() error) (usage, error) {
	measuring, stop := context.WithCancel(ctx)
	var background sync.WaitGroup
	var scrapeErr error
	var highest int64
	background.Go(func() {
		// In the middle of each interval, so that none straddles the end.
		for next := time.Now().Add(scrapeInterval / 2); scrapeErr == nil && framework.Pause(measuring, time.Until(next)) == nil; next = next.Add(scrapeInterval) {
			scrapeErr = scrape(ctx, c)
		}
	})
	background.Go(func() {
		for framework.Pause(measuring, samplePeriod) == nil {
			// measure reports a process that has ended.
			rss, _ := c.RSS()
			highest = max(highest, rss)
		}
	})
	u, err := measure(c.Process, do)
	stop()
	background.Wait()
	u.rss = max(u.rss, highest)
	return u, errors.Join(err, scrapeErr)
}
