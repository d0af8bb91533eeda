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

package sidecar

import (
	"slices"
	"time"

	"github.com/lease-coordinator/coordinator/pkg/fencing"
)

// office decides which client works while this Pod leads, and whether the Pod stands for election at all. It makes no
// requests and has no clock: what happens is reported to it, and then it is asked to decide.
//
// One client works at a time, as one Pod leads at a time, and each under a fencing token of its own: when it has closed its
// request, the Pod gives up the lease before another's turn comes.
type office struct {
	// onRequest is set if the Pod stands only while a client asks to lead.
	onRequest bool

	// waiting are the clients whose turn has not come, in the order in which they asked. working is the one that was told
	// that it leads, until it has closed its request.
	waiting []*client
	working *client

	// leading is set while the Pod leads, and stopping from then on until the work has stopped.
	leading, stopping bool
	// token is that of the current or last term, and used that of the last one in which a client worked.
	token, used fencing.Token
	// spent is set while the Pod gives up a lease, since a client has worked under its token, or wanted that.
	spent bool
	// aside is until when the Pod does not stand, since a client wanted that.
	aside time.Time
}

func (o *office) ask(c *client) { o.waiting = append(o.waiting, c) }

// leave records that a client has closed its request.
func (o *office) leave(c *client) {
	if o.working == c {
		o.working = nil
	}
	o.waiting = slices.DeleteFunc(o.waiting, func(other *client) bool { return other == c })
}

// begin, end and stopped record that a term has begun, that it has to end, and that the work has stopped.
func (o *office) begin(token fencing.Token) { o.leading, o.token = true, token }
func (o *office) end()                      { o.leading, o.stopping = false, true }
func (o *office) stopped()                  { o.stopping = false }

// served reports whether a client worked in the last term.
func (o *office) served() bool { return o.token == o.used }

// free reports whether this Pod has nothing to do with the lease. held says whether the Lease names it.
func (o *office) free(held bool) bool { return !o.leading && !o.stopping && !held }

// decide returns the client whose turn has come, if any, and whether the Pod is to stand for election.
func (o *office) decide(held bool, now time.Time) (next *client, stands bool) {
	if o.leading && o.working == nil && o.served() {
		o.spent = true
	}
	if o.free(held) {
		o.spent = false
	}
	stands = !o.spent && !now.Before(o.aside)
	if stands && o.leading && o.working == nil && len(o.waiting) > 0 {
		next, o.waiting = o.waiting[0], o.waiting[1:]
		o.working, o.used = next, o.token
	}
	return next, stands && (!o.onRequest || o.working != nil || len(o.waiting) > 0)
}
