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

package simulation

import "time"

// Overlap is a kind of overlap of two leaders that no coordinator can prevent. docs/concepts/overlaps.md explains each.
type Overlap struct {
	Cause string
	// Elector is what the former leader runs.
	Elector string
}

// Causes of an Overlap in which one of the two leaders has no claim any more.
const (
	suspended   = "the former leader is suspended"
	lateNews    = "a leader has outdated knowledge of its claim"
	longTimings = "client-go's timings outlast its claim"
	lateStop    = "client-go works while it releases"
)

// Causes of an Overlap in which a valid claim was wiped out.
const (
	staleRelease  = "client-go released another's lease"
	missedRenewal = "a plain elector missed a renewal"
	namedByHand   = "an edit or a restore named a second leader"
	aftermath     = "an edit or a restore hid the former leader"
)

// term is what is true of a process's claim, whatever the process or a coordinator believes.
type term struct {
	// renewedAt is when the server last stored a renewal. claimEnd is one lease duration later, or when it stored the release.
	renewedAt, claimEnd time.Duration
	// leaseDuration is what that renewal stated, and renewedVersion its resourceVersion.
	leaseDuration  time.Duration
	renewedVersion uint64
	// givesUpAt is RetryPeriod + RenewDeadline after that renewal, when client-go stops if the response came at once.
	givesUpAt time.Duration
	// ended says how a coordinator has ended the term since that renewal.
	ended ending
	// preferredAt is when another candidate was last preferred, and untoldAt when it last renewed a Lease from which an edit or a
	// deletion had removed that.
	preferredAt, untoldAt time.Duration
	// releasing is set while client-go, having failed to renew, tries to release. It stops the work only afterwards.
	releasing bool
	// thawed is when the last pause ended. doubtful is set from then until a later renewal has succeeded: an elector
	// that was paused for longer than its claim keeps working until it finds out. It is also set while the elector is
	// wrong about its last renewal.
	thawed   time.Duration
	doubtful bool
	// misread is set while a plain elector takes the lease without having noticed the last renewal, and overtaken
	// for the holder that loses it so.
	misread, overtaken bool
	// robbed is set after a former holder has released the lease of this process, until it renews.
	robbed *robbery
	// took is set if it has taken the lease itself, as a plain elector does.
	took bool
	// pauses counts those since its last renewal, and pausedAt is when the last one began.
	pauses   int
	pausedAt time.Duration
	// beside is set while it leads beside another process because a hand has named one of them.
	beside bool
}

// robbery is client-go's release of a lease that another holds by then.
type robbery struct {
	at time.Duration
	// lasts is how long the wiped-out claim was to last, and renewed when the releaser last renewed its own.
	lasts, renewed time.Duration
	// late is set if the lease had not changed hands within a lease duration, and expected if the releaser's registration showed that it
	// could still release.
	late, expected bool
	// releaser has written it.
	releaser *Candidate
	// probed is set once a coordinator has restored the Lease, and believed once anybody has rightly acted on the release.
	probed, believed bool
}

// unpreventable reports whether the writer, nil for a candidate, has to believe the release of p's lease (rule 18).
func (r *robbery) unpreventable(p *process, writer *coordination) bool {
	switch {
	case writer != nil && writer.listedAt > r.at && r.lasts > defaultWait:
		// Who has not seen the claim waits for as long as they usually last.
		return true
	case r.probed && r.late:
		// Only a renewal shows that the holder has not released.
		return p.troubledAt >= r.at-checkPeriod || !p.isWell()
	}
	if writer == nil {
		return r.late
	}
	// A late watch may show the release only after a newer process has registered on the releaser's host.
	watchWasLate := p.w.slow || writer.troubledAt >= r.releaser.startedAt-checkPeriod
	seenAfterRestart := r.releaser.startedAt > r.at && watchWasLate
	return r.late && (!r.expected || seenAfterRestart || writer.listedAt > r.renewed)
}

// ending is how a coordinator has ended a term.
type ending int

const (
	notEnded ending = iota
	// byPreference binds only those that are appointed: a plain elector ignores preferredHolder.
	byPreference
	byRevocation
)

// unclaimed returns why p works without a claim; "" if it has one, or if its successor should have waited for it to stop. took says
// that the successor takes the lease as a plain elector does.
func unclaimed(p *process, took bool) string {
	switch now := p.w.now; {
	case now < p.claimEnd:
		return ""
	case p.paused:
		return suspended
	case p.doubtful:
		return lateNews
	case p.releasing:
		return lateStop
	case p.givesUpAt == 0:
		// The library stops in time.
		return ""
	case now > p.givesUpAt:
		return lateNews
	case p.ended == byRevocation, p.ended == byPreference && !took:
		return ""
	}
	return longTimings
}

// overlapCause returns why p may start to work while other does; "" if it must not. took says that p took the lease itself.
func overlapCause(p, other *process, took bool) string {
	if p.beside {
		return namedByHand
	}
	if cause := unclaimed(other, took); cause != "" {
		return cause
	}
	switch {
	case unclaimed(p, other.took) != "":
		// It has only now read the response to a write that is long outdated.
		return lateNews
	case other.overtaken, p.overtaken:
		return missedRenewal
	case other.robbed != nil && (took || other.robbed.believed), p.robbed != nil && (other.took || p.robbed.believed):
		return staleRelease
	case other.beside:
		return aftermath
	}
	return ""
}

func (s CandidateSpec) electorKind() string {
	switch {
	case s.Library:
		return "library"
	case s.Plain:
		return "plain"
	}
	return "client-go"
}
