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

package transcript

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/lease-coordinator/coordinator/test/support/kubelet"
)

// tick is shorter than any delay of the model, so that no report is skipped.
const tick = 100 * time.Millisecond

// longestSequence is the most reports that follow each other without an event.
const longestSequence = 3

// Player runs the model in virtual time, with processes that start when they are due and complete at SIGTERM.
type Player struct {
	*kubelet.Pod
	Now time.Time
	// Disconnected is set while the kubelet does not reach the API server.
	Disconnected bool
	Transcript   Transcript
}

// Play returns a Player whose containers run. Its transcript begins with that report.
func Play(object *corev1.Pod) *Player {
	p := &Player{Pod: kubelet.New(object), Now: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)}
	p.obey()
	p.report()
	return p
}

// Pass lets that much time pass.
func (p *Player) Pass(d time.Duration) {
	for end := p.Now.Add(d); p.Now.Before(end); p.Now = p.Now.Add(tick) {
		// A user may relist at any time, and each relist may take a step.
		for range longestSequence {
			p.report()
		}
		p.obey()
		p.report()
	}
}

func (p *Player) report() { p.Transcript.Add(p.Relist(!p.Disconnected, p.Now), p.Now) }

// obey starts and stops the processes as the kubelet wants.
func (p *Player) obey() {
	if p.Known() == nil {
		return
	}
	for _, c := range slices.Concat(p.Known().Spec.InitContainers, p.Known().Spec.Containers) {
		if p.Stopping() {
			p.Exit(c.Name, kubelet.Completed, p.Now)
		} else if at, due := p.StartsAt(c.Name); due && !p.Now.Before(at) {
			p.Start(c.Name, p.Now)
		}
	}
}
