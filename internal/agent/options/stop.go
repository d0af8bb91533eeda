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

package options

import (
	"cmp"
	"time"

	"github.com/lease-coordinator/coordinator/pkg/candidate"
)

// StopTimes are how long a program may take to stop: Drain while the Lease is renewed, and Margin if it cannot be.
type StopTimes struct{ Drain, Margin time.Duration }

// StopTimesOf returns those of a configuration that Config has returned.
func StopTimesOf(config candidate.Config) StopTimes {
	margin := config.LeaseDuration - config.RenewDeadline
	return StopTimes{Drain: cmp.Or(config.DrainLimit, max(candidate.DefaultDrainLimit, margin)), Margin: margin}
}

// Assured returns the time that a program has in either case.
func (t StopTimes) Assured() time.Duration { return min(t.Drain, t.Margin) }
