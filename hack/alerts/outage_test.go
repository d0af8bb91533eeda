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
	"flag"
	"fmt"
	"strings"
	"testing"
)

var (
	scraped     = flag.String("scraped", "", "values of lease_led that a real coordinator has served, one character for each minute")
	scrapedFire = flag.Bool("scraped-fires", false, "whether LeaseWithoutLeader has to fire for -scraped")
)

// Each character is the value of lease_led in one minute, or a dot for none.
func TestAlertOnAnOutage(t *testing.T) {
	type outage struct {
		led   string
		fires bool
	}
	tests := map[string]outage{
		"a lasting outage":                       {"1110000000", true},
		"a crash loop with a short term in each": {"1111100010001000100010001000", true},
		"an outage of four minutes":              {"1111111111000011111111111", false},
		"a slow start":                           {"0000111111111111", false},
		"a stop, and then idle":                  {"1110000..............", false},
		"a slow start, and then idle":            {"0000...............", false},
	}
	if *scraped != "" {
		tests["scraped"] = outage{*scraped, *scrapedFire}
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			values := strings.Join(strings.Split(test.led, ""), " ")
			db := fmt.Sprintf("load 1m\n  %sactive{job=\"lc\"} 1x%d\n  %slease_led{job=\"lc\",namespace=\"n\",lease=\"l\"} %s\n",
				metricPrefix, len(test.led), metricPrefix, strings.ReplaceAll(values, ".", "stale"))
			if minutes := firingMinutes(t, db, len(test.led)-1)["LeaseWithoutLeader"]; (len(minutes) > 0) != test.fires {
				t.Errorf("for %s, it fires in the minutes %v", test.led, minutes)
			}
		})
	}
}
