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
	// Written is a decision that has changed the Lease into After.
	Written struct {
		*Attempt
		After *coordinationv1.Lease
	}
	// CarriedOut is a decision about candidates that was carried out or, in a dry run, any that would have been.
	CarriedOut struct {
		election.Decision
		DryRun bool
	}
	// Rested is a decision to do nothing, for another reason than before.
	Rested struct{ *Attempt }
	// HeldOff is a decision not to interrupt a leader for a better candidate that is on probation.
	HeldOff struct{ *Attempt }
	// Noticed is something that the owner of a lease or a candidate should hear of, once.
	Noticed struct {
		Attempt *Attempt
		// Candidate is nil for the Lease.
		Candidate *strategy.Candidate
		// Warning describes invalid values, and Stranger a strategy that nobody else seems to mean. If both are "", the
		// candidate's priority has ended.
		Warning, Stranger string
	}
	// Began says that a term has begun.
	Began struct{ term.Began }
	// Lost says why a term has ended or has had a gap, and again if later reports show another cause.
	Lost struct {
		Attempt *Attempt
		term.Loss
	}
	// HolderChanged says that somebody other than this coordinator has named a new holder.
	HolderChanged struct{ Reason string }
	// WriteFailed is any failed write.
	WriteFailed struct{ Err error }
	// PodReadFailed is the first of a series of failed reads of the holder's Pod.
	PodReadFailed struct{ Err error }
	// Retrying is a failure that lasts. It is reported once, however many attempts fail.
	Retrying struct {
		// Attempt is nil if the Lease could not even be read, and Candidate if the failure concerns the Lease.
		Attempt   *Attempt
		Candidate *strategy.Candidate
		Err       error
	}
	// FieldsDropped says that the API server dropped fields of a Lease that it was believed to keep.
	FieldsDropped struct{}
	// Restored says that the API server has shown a lower version than was known.
	Restored struct{ Known, Shown uint64 }
	// Forgotten says that the lease is gone for good.
	Forgotten struct{}
)

func (Written) outcome()       {}
func (CarriedOut) outcome()    {}
func (Rested) outcome()        {}
func (HeldOff) outcome()       {}
func (Noticed) outcome()       {}
func (Lost) outcome()          {}
func (Began) outcome()         {}
func (HolderChanged) outcome() {}
func (WriteFailed) outcome()   {}
func (PodReadFailed) outcome() {}
func (Retrying) outcome()      {}
func (FieldsDropped) outcome() {}
func (Restored) outcome()      {}
func (Forgotten) outcome()     {}
