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

package protocol

// Proof is what the kubelet's reports show about the death of a holder.
type Proof uint8

// The values of Proof, from the weakest to the strongest.
const (
	// Unproven: the holder may be alive.
	Unproven Proof = iota
	// ProvenIfSilent: its container has exited, but another one may run unreported, as after a reboot, and may be the real holder. If so,
	// it keeps renewing, so the proof also needs a missed renewal.
	ProvenIfSilent
	// Proven: its container has exited.
	Proven
)

// NoProof is why no report of the kubelet can prove a holder dead; "" if one can. Programs read the values.
type NoProof string

// The values for which a Tracker refuses a proof. Package podinfo has the others.
const (
	// ExitUnconfirmed: the kubelet or the runtime may have made up the exit of the holder's container, which may then still run.
	ExitUnconfirmed NoProof = "ExitUnconfirmed"
	// LeaseEdited: the Lease has just had a change that may hide another holder.
	LeaseEdited NoProof = "LeaseEdited"
	// NotRenewed: the holder has yet to renew the lease, or to show how often it does.
	NotRenewed NoProof = "NotRenewed"
)
