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

package cli

import (
	"errors"
	"strconv"
	"strings"
	"time"
)

// period is the value of --since: a duration that may begin with days, as 7d and 1d12h do. 0 means no limit.
type period time.Duration

const longestPeriod = 100 * 365 * 24 * time.Hour

// Set implements pflag.Value.
func (p *period) Set(text string) error {
	days, rest, hasDays := strings.Cut(text, "d")
	if !hasDays {
		days, rest = "0", text
	} else if rest == "" {
		rest = "0"
	}
	dayCount, daysErr := strconv.ParseUint(days, 10, 15)
	d, restErr := time.ParseDuration(rest)
	if daysErr != nil || restErr != nil || d < 0 || d > longestPeriod {
		return errors.New("must be a time such as 90m, 24h or 7d")
	}
	*p = period(time.Duration(dayCount)*24*time.Hour + d)
	return nil
}

func (p *period) String() string { return time.Duration(*p).String() }

// Type implements pflag.Value.
func (*period) Type() string { return "duration" }

// start returns when the period began; zero if it has no limit.
func (p period) start(now time.Time) time.Time {
	if p == 0 {
		return time.Time{}
	}
	return now.Add(-time.Duration(p))
}
