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

package candidacy

import "time"

// contact is how well this process has reached the API server lately. An outage cuts off the other candidates too, and
// they come back at different moments. Without a head start for the better ones, the first one back would lead.
type contact struct {
	state contactState
	// settledAt is when all candidates have had time to reconnect, while recovering.
	settledAt time.Duration
}

type contactState uint8

const (
	connected contactState = iota
	// cutOff: a read has failed or is overdue.
	cutOff
	// recovering: the API server answers again, but the lease has not changed since the others can see it too.
	recovering
)

// reconnectTime is how much later than another a candidate may notice that an outage is over: it may pause after a
// refused request, pause again before it retries, and wait for a dead connection.
func (c *Config) reconnectTime() time.Duration { return 3 * c.RetryPeriod }

// answered records that the API server has answered, or has shown a new version of the lease.
func (m *Machine) answered(now time.Duration) {
	if m.contact.state != cutOff {
		return
	}
	m.contact = contact{state: recovering, settledAt: now + m.config.reconnectTime()}
	if !m.turn.ranked && !m.turn.afterOutage {
		m.turn = turn{}
	}
}

// noteOverdueRead counts a read that hangs as an outage.
func (m *Machine) noteOverdueRead(now time.Duration) {
	if m.reading && now > m.asked+m.config.RetryPeriod {
		m.contact = contact{state: cutOff}
	}
}

// leaseChanged ends the recovery if the other candidates have seen this change at the same moment.
func (c *contact) leaseChanged(now time.Duration) {
	if c.state == recovering && now >= c.settledAt {
		*c = contact{}
	}
}
