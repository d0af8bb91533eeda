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

package ledger

import (
	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/term"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Report is something that has happened to a lease.
type Report struct {
	Key     types.NamespacedName
	Outcome Outcome
}

// Outcome is one of the types below.
type Outcome interface{ outcome() }

type (
	// Written reports that a decision was written to the Lease. After is the stored result.
	Written struct {
		*Attempt
		After *coordinationv1.Lease
	}
	// CarriedOut reports that a ping or a deletion was executed. In a dry run, it reports any decision that would have been executed.
	CarriedOut struct {
		election.Decision
		DryRun bool
	}
	// Rested reports a decision to do nothing, if its reason differs from that of the previous decision.
	Rested struct{ *Attempt }
	// HeldOff reports that a leader keeps the lease because the better candidate is on probation.
	HeldOff struct{ *Attempt }
	// Conflicted reports that the candidates disagree about the strategy, while the lease keeps the one that it has.
	Conflicted struct{ *Attempt }
	// StrategyFailed reports that a fallback ranks the candidates, because the lease's own strategy fails.
	StrategyFailed struct{ *Attempt }
	// Noticed is a one-time notice for the owner of a Lease or a LeaseCandidate.
	Noticed struct {
		Attempt *Attempt
		// Candidate is nil if the notice is about the Lease.
		Candidate *strategy.Candidate
		// Warning describes invalid values. Stranger is a warning that the candidate asks for an unknown, probably mistyped strategy. If
		// both are "", the notice is that the candidate's priority has expired.
		Warning, Stranger string
	}
	// Began reports that a term has begun.
	Began struct{ term.Began }
	// Lost reports why a term ended or had a gap in its renewals. It is reported again if later evidence shows a different cause.
	Lost struct {
		Attempt *Attempt
		term.Loss
	}
	// HolderChanged reports that a client other than this coordinator has written a new holder.
	HolderChanged struct {
		Reason string
		// SkewPrevented is set if another candidate has a newer emulation version.
		SkewPrevented bool
	}
	// WriteFailed reports each failed write.
	WriteFailed struct{ Err error }
	// PodReadFailed reports the first in a series of failed reads of the holder's Pod.
	PodReadFailed struct{ Err error }
	// Retrying reports a persistent failure. It is reported once, however many attempts fail.
	Retrying struct {
		// Attempt is nil if the Lease could not be read. Candidate is nil if the failure concerns the Lease.
		Attempt   *Attempt
		Candidate *strategy.Candidate
		Err       error
	}
	// FieldsDropped reports that the API server unexpectedly dropped spec.strategy or spec.preferredHolder from a Lease.
	FieldsDropped struct{}
	// Restored reports that the API server returned a resourceVersion (Shown) below the Known version, as after an etcd restore.
	Restored struct{ Known, Shown uint64 }
	// Forgotten reports that the ledger has dropped all state about a deleted lease.
	Forgotten struct{}
)

func (Written) outcome()        {}
func (CarriedOut) outcome()     {}
func (Rested) outcome()         {}
func (HeldOff) outcome()        {}
func (StrategyFailed) outcome() {}
func (Conflicted) outcome()     {}
func (Noticed) outcome()        {}
func (Lost) outcome()           {}
func (Began) outcome()          {}
func (HolderChanged) outcome()  {}
func (WriteFailed) outcome()    {}
func (PodReadFailed) outcome()  {}
func (Retrying) outcome()       {}
func (FieldsDropped) outcome()  {}
func (Restored) outcome()       {}
func (Forgotten) outcome()      {}
