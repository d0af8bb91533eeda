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

package loss

import (
	"fmt"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// Loss is the end of a term, or a gap in its renewals. The zero value is none.
type Loss struct {
	// Holder and Acquired identify the term, and Since is its last renewal before the loss.
	Holder          string
	Acquired, Since protocol.Stamp
	// Reason is a value of v1alpha1.LeaseTerm.EndReason, and Message says the same for people.
	Reason, Message string
	// Gap is how long it took until the holder renewed again, or could have; 0 if that is not known.
	Gap time.Duration
	// Resumed is set if the term has gone on, and Expired if the failover had to wait for the Lease to expire.
	Resumed, Expired bool
}

// Planned reports whether a person, a rollout or the coordinator has wanted a term to end for that reason.
func Planned(reason string) bool {
	switch reason {
	case v1alpha1.EndByCoordinator, v1alpha1.EndReleased, v1alpha1.EndRolledOut, v1alpha1.EndEvicted, v1alpha1.EndPodDeleted:
		return true
	}
	return false
}

// Loss returns the cause that the evidence so far supports.
func (t *Term) Loss() Loss {
	mayHaveRenewed := t.Unwatched && t.End == protocol.NoCause && t.exit == nil
	if t.Holder == "" || mayHaveRenewed {
		return Loss{}
	}
	l := Loss{Holder: t.Holder, Acquired: t.Acquired, Since: t.Stamp, Gap: t.Gap, Resumed: t.End == protocol.NoCause}
	l.Reason, l.Message = t.cause()
	switch {
	case l.Reason == v1alpha1.EndAPIServerUnavailable && !l.Resumed:
		l.Gap = t.outage.To.Sub(t.Renewed)
	case t.End == protocol.CauseExpired && !t.toldToYield:
		l.Expired, l.Message = true, l.Message+"; the failover waited for the Lease to expire, since "+t.whyNoProof()
	}
	return l
}

func (t *Term) cause() (reason, message string) {
	switch {
	case t.toldToYield:
		return v1alpha1.EndByCoordinator, "the coordinator ended its term"
	case t.exit != nil && t.exit.Reason == "OOMKilled":
		return v1alpha1.EndOOMKilled, "container " + t.container + " was killed for running out of memory"
	case t.disposal != "":
		return t.disposal, disposals[t.disposal]
	case t.exit != nil && t.exit.Reason == "Unknown":
		return v1alpha1.EndNodeLost, "its node or container runtime restarted"
	case t.exitedWhileRenewing() && t.End != protocol.CauseReleased:
		return v1alpha1.EndExited, t.exitText()
	case t.outage.Certain && t.outageExplains():
		return v1alpha1.EndAPIServerUnavailable, "the API server was unavailable to all leaders for " + seconds(t.outage.To.Sub(t.outage.From))
	case t.nodeLost:
		return v1alpha1.EndNodeLost, "its node stopped reporting"
	case t.End == protocol.CauseReleased && t.Gap <= t.due():
		return v1alpha1.EndReleased, "it released the lease"
	case t.Renewed.IsZero(), t.outage != Outage{}:
		return v1alpha1.EndUnknown, Unseen
	case t.exit != nil:
		return v1alpha1.EndStoppedRenewing, stoppedRenewing + ", and then " + t.exitText()
	}
	return v1alpha1.EndStoppedRenewing, stoppedRenewing
}

// Unseen is the message for v1alpha1.EndUnknown.
const Unseen = "the cause is unknown, because the coordinator did not see it happen"

const stoppedRenewing = "only this leader stopped renewing, while the API server answered"

var disposals = map[string]string{
	v1alpha1.EndEvicted: "its Pod was evicted", v1alpha1.EndRolledOut: "a rollout replaced its Pod", v1alpha1.EndPodDeleted: "its Pod was deleted",
}

// exitedWhileRenewing tells a crash from the exit of a leader that could not renew for its whole renew deadline.
func (t *Term) exitedWhileRenewing() bool {
	return t.exit != nil && t.exit.FinishedAt.Sub(t.Stamp.MicroTime().Time) < t.due()
}

// outageExplains reports whether the outage was long enough for what happened. Renew deadlines are at least a third of the lease duration.
func (t *Term) outageExplains() bool {
	lasted := t.outage.To.Sub(t.Renewed)
	return lasted >= t.Duration/3 || t.End == protocol.NoCause && lasted+t.due() >= t.Gap
}

func (t *Term) exitText() string {
	return fmt.Sprintf("container %s exited with code %d", t.container, t.exit.ExitCode)
}

func (t *Term) whyNoProof() string {
	switch {
	case t.Outlook.NoProof != "":
		return t.Outlook.WhyNoProof()
	case t.exit == nil:
		return "the kubelet reported no exit"
	case len(t.Outlook.Containers) > 1:
		return "other containers of its Pod kept running, and the policy names none"
	}
	return "the exit was not reported in time"
}

func seconds(d time.Duration) string { return d.Round(time.Second).String() }
