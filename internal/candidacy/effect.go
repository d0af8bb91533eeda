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

import (
	"cmp"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// Effect is something to do. Effects are carried out in order; none is waited for.
type Effect interface{ effect() }

type (
	// WriteLease changes Base into Next by compare-and-swap on Base.Version, or creates Next if Base does not exist.
	// Report the outcome to Machine.LeaseWritten.
	WriteLease struct {
		Why        Write
		Base, Next protocol.Lease
	}
	// ReadLease reads the lease from the API server. Report the response to Machine.LeaseRead.
	ReadLease struct{}
	// ReadPeers lists the candidates of the lease, which is vacant at Version. Report the response to Machine.PeersRead.
	ReadPeers struct{ Version uint64 }
	// BeginAnew says that the API server was restored to an earlier state. Versions seen so far mean nothing any more:
	// forget what depends on them, and restart watches.
	BeginAnew struct{}
	// WriteRegistration changes the candidate's own object. Report the outcome to Machine.RegistrationWritten.
	WriteRegistration struct {
		Why RegistrationWrite
		// Renewed is the renewTime to write. PingTwin writes it as pingTime.
		Renewed protocol.Stamp
		// Resignation is the reason that Resign and Leave write. With one, Create makes an object that is left behind already.
		Resignation protocol.Resignation
	}
	// StartWork starts the work of a term. Report its end to Machine.WorkStopped, whatever the reason.
	StartWork struct{ Term Term }
	// CancelWork tells the work to stop.
	CancelWork struct {
		Why string
		End Ending
	}
	// Nominate says that this candidate is expected to lead next.
	Nominate struct{}
	// EndProcess ends the process: the work has not stopped in time, and somebody else may work from now on.
	EndProcess struct{ Why string }
	// MeetTwin says that another live process uses the same identity. This candidate continues as Identity, which is a
	// new one unless it has written the lease under the old one.
	MeetTwin struct{ Identity string }
	// Done says that the candidacy is over: the work has stopped, the lease is handed over or lost, and the candidate's
	// object is gone or left behind. TimedOut is set if the API server did not answer in time: whatever could not be withdrawn
	// expires.
	Done struct{ TimedOut bool }
)

// Notes returns what else changes in the annotations of the Lease, given those that it has: whoever names a holder says how
// it came to lead, and removes the operator's request that this fulfils.
func (w WriteLease) Notes(annotations map[string]string) protocol.Notes {
	change := protocol.Change{From: w.Base.Holder}
	switch w.Why {
	case Transfer:
		change.Why = protocol.ChangeHandedOver
	case SelfClaim:
		change.Why, change.Estimated = protocol.ChangeSelfClaimed, true
	case TakeUp:
		if w.Base.InTree() && annotations[v1alpha1.LastChangeAnnotation] != "" {
			// It is about an earlier term.
			return protocol.Notes{v1alpha1.LastChangeAnnotation: ""}
		}
		return nil
	default:
		return nil
	}
	if acquired := w.Next.Acquired.MicroTime(); acquired != nil {
		change.When.Time = acquired.Time
	}
	request := protocol.RequestOf(annotations)
	request.From = cmp.Or(request.From, w.Base.Holder)
	return change.Notes(w.Next.Holder, request)
}

func (WriteLease) effect()        {}
func (ReadLease) effect()         {}
func (ReadPeers) effect()         {}
func (BeginAnew) effect()         {}
func (WriteRegistration) effect() {}
func (StartWork) effect()         {}
func (CancelWork) effect()        {}
func (Nominate) effect()          {}
func (EndProcess) effect()        {}
func (MeetTwin) effect()          {}
func (Done) effect()              {}

// Write says what a write to the lease is for.
type Write string

const (
	// TakeUp is the first own renewal of a term. The work starts when it has succeeded.
	TakeUp Write = "TakeUp"
	// Renew keeps the claim.
	Renew Write = "Renew"
	// Transfer appoints the preferred holder, now that the work has stopped.
	Transfer Write = "Transfer"
	// Release gives up the lease for whoever takes it.
	Release Write = "Release"
	// SelfClaim takes a vacant lease that no coordinator takes care of.
	SelfClaim Write = "SelfClaim"
	// CreateEmpty creates a missing Lease without a holder.
	CreateEmpty Write = "CreateEmpty"
)

// RegistrationWrite says what a write to the candidate's own object is for.
type RegistrationWrite string

const (
	// Create makes the object.
	Create RegistrationWrite = "Create"
	// Update brings versions, strategy, labels and owner up to date, and withdraws a resignation.
	Update RegistrationWrite = "Update"
	// Ack moves renewTime, in answer to a ping or because it is due.
	Ack RegistrationWrite = "Ack"
	// PingTwin pings the process that registered under this candidate's identity, to find out whether it is alive.
	PingTwin RegistrationWrite = "PingTwin"
	// Resign marks the candidate, which holds the lease, as one that must not lead. A successor is then chosen while
	// its work stops.
	Resign RegistrationWrite = "Resign"
	// Leave keeps the object, and with it an operator's marks, but removes its renewTime. No coordinator pings or appoints such a
	// candidate, not even the in-tree one, which knows no resignation.
	Leave RegistrationWrite = "Leave"
	// Delete removes the object.
	Delete RegistrationWrite = "Delete"
)

// Ending is the way in which leadership ends.
type Ending int

const (
	// Lost leadership ends unplanned: the lease was not renewed or is somebody else's, or the process is not healthy.
	Lost Ending = iota
	// Yielded leadership goes to another candidate, as the coordinator planned.
	Yielded
	// Resigned leadership ends because the candidate shuts down.
	Resigned
)

// Term is one term of office.
type Term struct {
	// Token is the fencing token: it grows from term to term of a lease.
	Token string
	// Transitions is the lease's leaseTransitions.
	Transitions int32
}

// Outcome is the outcome of a write.
type Outcome int

const (
	// Succeeded: it was carried out.
	Succeeded Outcome = iota
	// Conflicted: somebody else wrote first, the object is missing, or it already exists. The write was certainly not
	// carried out.
	Conflicted
	// Failed: it may or may not have been carried out.
	Failed
)

// Instant is a moment by this process' clocks.
type Instant struct {
	// Mono is the time since some fixed moment, by a clock that never jumps and goes on while the process or the
	// machine is suspended.
	Mono time.Duration
	// Wall is for stamps only.
	Wall protocol.Stamp
}
