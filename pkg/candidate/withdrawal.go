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

package candidate

// Withdraw makes the candidate stand for election no longer, until Return is called. If it leads, its term ends as at the
// end of Run: Lead's context is done, and once Lead has returned, the lease is handed over or released. Run goes on, and
// Leader and Holder still tell who leads. The LeaseCandidate is left behind. A candidate that was withdrawn before Run does not stand at first.
func (c *Candidate) Withdraw() { c.stand(false) }

// Return makes the candidate stand again after Withdraw. If it still holds the lease, it goes on with the same term.
func (c *Candidate) Return() { c.stand(true) }

func (c *Candidate) stand(stands bool) {
	c.withdrawn.Store(!stands)
	poke(c.stood)
}
