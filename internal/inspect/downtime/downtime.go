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

// Package downtime estimates how long a lease has no leader after a crash, for adopt, report and the manual. It measures nothing.
package downtime

import (
	"fmt"
	"time"

	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

const (
	// exitReportDelay is roughly how long a kubelet takes to report that a container has exited.
	exitReportDelay = time.Second
	// restartTime is roughly how long a kubelet takes to restart a crashed container.
	restartTime = 2 * time.Second
)

// Recovery is how an adopted lease gets a leader again after a crash.
type Recovery int

const (
	// ByExpiry is as in plain election.
	ByExpiry Recovery = iota
	// ByProofOfDeath means that the coordinator frees the Lease when the kubelet reports the exit.
	ByProofOfDeath
	// ByExitAndSilence is ByProofOfDeath for a holder that must also miss a renewal.
	ByExitAndSilence
	// ByRestart means that the restarted container resumes its term, with or without a coordinator.
	ByRestart
)

// RecoveryWith returns the recovery from a crash of the holder's container alone, if the kubelet's reports can prove anything.
func RecoveryWith(outlook podinfo.Outlook) Recovery {
	switch {
	case len(outlook.Containers) > 1:
		return ByExpiry
	case outlook.Proof == protocol.ProvenIfSilent:
		return ByExitAndSilence
	}
	return ByProofOfDeath
}

// Crash is the crash of a lease's leader. RetryPeriod is 0 if it is unknown.
type Crash struct {
	LeaseDuration, RetryPeriod time.Duration
	Recovery                   Recovery
}

// Plain returns the time without a leader under plain election. Without a retry period, that is a lower bound.
func (c Crash) Plain() time.Duration {
	if c.Recovery == ByRestart {
		return restartTime
	}
	return c.LeaseDuration + c.RetryPeriod
}

// Adopted returns the time without a leader with adoption. Without a retry period, that is a lower bound.
func (c Crash) Adopted() time.Duration {
	switch c.Recovery {
	case ByProofOfDeath:
		return exitReportDelay + c.RetryPeriod
	case ByExitAndSilence:
		// On average, the next renewal is due half a retry period after the crash.
		return exitReportDelay + c.RetryPeriod*3/2
	default:
		return c.Plain()
	}
}

// Estimate returns the times without a leader as text, such as "17s" and "3s".
func (c Crash) Estimate() (withoutAdoption, withAdoption string) {
	withoutAdoption, withAdoption = fmt.Sprintf("%.0fs", c.Plain().Seconds()), fmt.Sprintf("%.0fs", c.Adopted().Seconds())
	if c.RetryPeriod > 0 || c.Recovery == ByRestart {
		return withoutAdoption, withAdoption
	}
	withoutAdoption = "over " + withoutAdoption
	return withoutAdoption, map[Recovery]string{ByExpiry: withoutAdoption, ByProofOfDeath: "one retry period", ByExitAndSilence: "up to two retry periods"}[c.Recovery]
}
