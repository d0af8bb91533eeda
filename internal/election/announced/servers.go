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

package announced

import (
	"cmp"
	"reflect"
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/util/version"

	"github.com/lease-coordinator/coordinator/internal/protocol"
)

const (
	// AskPeriod is the time between two rounds of questions, while there is a server to ask.
	AskPeriod = 500 * time.Millisecond
	// AskTimeout limits a question. It is short, because a lost node's kube-apiserver delays the others' answers by this much.
	AskTimeout = 2 * time.Second
	// answerLifetime lasts until the next round is surely over.
	answerLifetime = AskTimeout + 2*AskPeriod
	// quietPeriod is how long after a departure the servers are first asked. Whatever is being stopped along with that server knows by then.
	quietPeriod = time.Second
	// departureMemory is how long an announcement counts at least.
	departureMemory = DefaultGracePeriod
	// assumedDelay is the shutdown delay of the manual. It applies to a server whose Pod does not show another.
	assumedDelay = 20 * time.Second
)

// State is what a kube-apiserver says about its shutdown.
type State string

// The values of State.
const (
	// Unknown stands for no answer, or any other than the two below.
	Unknown  State = "unknown"
	Serving  State = "serving"
	Stopping State = "shutting down"
)

// Answer is what the kube-apiserver at an address, host:port, has just said.
type Answer struct {
	Address string
	State   State
	// Version is its emulation version, as major.minor. It is set in the state Serving.
	Version *version.Version
}

// Servers follows the addresses of the kube-apiservers, and their answers. The zero value has seen none.
type Servers struct {
	listed             []string
	departures         []departure
	answers            []Answer
	answeredAt         time.Time
	listedWhenAnswered []string
}

// departure keeps the server's node and delay, because its mirror Pod may be replaced before it has stopped.
type departure struct {
	address string
	stop
}

// See records the addresses in the EndpointSlice default/kubernetes, and reports whether they have changed.
func (s *Servers) See(listed []string, plane ControlPlane, now time.Time) (changed bool) {
	changed = !slices.Equal(s.listed, listed)
	s.departures = slices.DeleteFunc(s.departures, func(d departure) bool { return slices.Contains(listed, d.address) || d.forgotten(now) })
	for _, address := range s.listed {
		if !slices.Contains(listed, address) {
			node := plane.NodeAt(address)
			s.departures = append(s.departures, departure{address, stop{node: node, seenAt: now, delay: cmp.Or(plane.shutdownDelayOn(node), assumedDelay)}})
		}
	}
	s.listed = slices.Clone(listed)
	return changed
}

// StoppedBy returns the nodes whose kube-apiserver has left the list, and no longer answers.
func (s *Servers) StoppedBy(answers []Answer) (nodes []string) {
	for _, d := range s.departures {
		if d.node != "" && slices.ContainsFunc(answers, func(a Answer) bool { return a.Address == d.address && a.State == Unknown }) {
			nodes = append(nodes, d.node)
		}
	}
	return nodes
}

// SeeAnswers records the answers of one round, in place of all earlier ones. It reports whether a decision may change: the answers are new,
// or a server is stopping, so that a hand-off may be waiting for the holder's next renewal.
func (s *Servers) SeeAnswers(answers []Answer, now time.Time) (decideAgain bool) {
	repeated := now.Sub(s.answeredAt) <= answerLifetime && slices.Equal(s.listedWhenAnswered, s.listed) && reflect.DeepEqual(s.answers, answers)
	s.answers = slices.Clone(answers)
	s.answeredAt = now
	s.listedWhenAnswered = s.listed
	return !repeated || slices.ContainsFunc(answers, func(a Answer) bool { return a.State == Stopping })
}

func (s *Servers) recentDepartures(now time.Time) []departure {
	return slices.DeleteFunc(slices.Clone(s.departures), func(d departure) bool { return now.Sub(d.seenAt) < quietPeriod || d.forgotten(now) })
}

// ToAsk returns the addresses whose answers matter to the lease, which may be nil: all after a departure, and otherwise those of drained
// nodes.
func (s *Servers) ToAsk(lease *coordinationv1.Lease, plane ControlPlane, now time.Time) (addresses []string) {
	for _, d := range s.recentDepartures(now) {
		addresses = append(addresses, d.address)
	}
	if len(addresses) > 0 {
		return append(addresses, s.listed...)
	}
	drains := announcedDrains(lease, now)
	return slices.DeleteFunc(slices.Clone(s.listed), func(address string) bool {
		return !slices.ContainsFunc(drains, func(d protocol.Drain) bool { return !d.Guard && d.Node == plane.NodeAt(address) })
	})
}

// Survey returns which servers are in service, and what the last answers show unless they are outdated.
func (s *Servers) Survey(plane ControlPlane, now time.Time) (survey Survey) {
	survey.inService = s.nodesInService(plane, now)
	if now.Sub(s.answeredAt) > answerLifetime {
		return survey
	}
	survey.plane = plane
	departures := s.recentDepartures(now)
	for _, a := range s.answers {
		i := slices.IndexFunc(departures, func(d departure) bool { return d.address == a.Address })
		switch {
		case a.State == Serving && slices.Contains(s.listed, a.Address):
			survey.serving = append(survey.serving, server{plane.NodeAt(a.Address), a.Version})
		case a.State == Stopping && i >= 0 && departures[i].node != "":
			survey.stopping = append(survey.stopping, departures[i].stop)
		}
	}
	if len(survey.serving) == 0 {
		// No leader has anywhere to go.
		survey.stopping = nil
	}
	return survey
}
