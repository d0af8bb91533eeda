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

import (
	"time"

	"k8s.io/apimachinery/pkg/types"

	model "github.com/lease-coordinator/coordinator/test/support/kubelet"
)

// sidecarName is the first container beside the candidate's. It does the leader's work if the candidate has a Worker.
const sidecarName = "sidecar-1"

// endsWork is what the end of the candidate's process does to its work. A Worker is not told. It goes by the last renewal, and works until
// the renew deadline has passed since then, or until its own container exits.
func (c *Candidate) endsWork(how string) {
	l := c.leads
	if !c.Worker || !c.works() || !c.kubelet.sidecarRuns() {
		l.stopsWork(&c.process, how)
		return
	}
	if c.workerAlone {
		return
	}
	c.w.logf("%s %s, and its worker goes on", c.name, how)
	c.w.count(workerOutlives)
	c.workerAlone = true
	began := l.began
	c.w.after(l.renewedAt+c.timing().renewDeadline-c.w.now, func() {
		if l.began == began {
			c.stopWorker()
		}
	})
}

// stopWorker ends the work that has outlived the candidate's process, if there is any.
func (c *Candidate) stopWorker() {
	if c.workerAlone {
		c.leads.stopsWork(&c.process, "has no worker any more")
	}
	c.workerAlone = false
}

func (k *kubelet) sidecarRuns() bool {
	pod := k.pod.Known()
	return pod != nil && k.c.Sidecars > 0 && pod.Status.ContainerStatuses[1].State.Running != nil
}

// exitSidecar ends another container than the candidate's, if that runs.
func (k *kubelet) exitSidecar(name string, how model.Exit) {
	if name == sidecarName {
		k.c.stopWorker()
	}
	k.pod.Exit(name, how, k.c.clock())
}

// stopSidecars ends the other containers of a deleted Pod after that time.
func (k *kubelet) stopSidecars(after time.Duration) {
	if after > 0 {
		k.c.w.after(after, func() { k.stopSidecars(0) })
		return
	}
	if pod := k.pod.Known(); pod != nil {
		for _, s := range pod.Status.ContainerStatuses[1:] {
			k.exitSidecar(s.Name, model.Completed)
		}
	}
}

// startSidecar starts another container than the candidate's, if that is down.
func (k *kubelet) startSidecar(name string) {
	if _, due := k.pod.StartsAt(name); due {
		k.pod.Start(name, k.c.clock())
		k.c.sidecarRestarted()
	}
}

// sidecarRestarted ends the blame for a hand-off, finished or not, unless the sidecar is known not to elect (rule 28).
func (c *Candidate) sidecarRestarted() {
	selection := c.w.Settings.Adopted[types.NamespacedName{Namespace: namespace, Name: leaseName}]
	if c.SidecarsAreProxies && selection.Container == containerName {
		return
	}
	c.interruptions = 0
	if l := c.leads; l != nil && l.revokedFor == c {
		l.revokedFor = nil
	}
}
