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
	"cmp"
	"fmt"
	"slices"
	"time"

	model "github.com/lease-coordinator/coordinator/test/support/kubelet"
)

// revision is a Pod template of a Deployment, and with it a ReplicaSet.
type revision struct {
	hash, version string
	// unpullable says that its image does not exist, so that its containers never start.
	unpullable bool
}

// deployment is a Deployment with the default RollingUpdate strategy, and the controllers behind it. Each Pod gets a node of its own.
// Nothing that it does depends on who leads, so it does the same with and without adoption.
type deployment struct {
	w *World
	// template is completed for each Pod.
	template CandidateSpec
	replicas int
	revision revision
	// readyAfter is how long a container runs before its Pod is available.
	readyAfter time.Duration
	// available, if set, replaces that rule, for Pods with a readiness probe.
	available func(*Candidate) bool
	// pods are those that were not deleted, and created counts all.
	pods    []*Candidate
	created int
	// ordinals, if set, makes it a StatefulSet. It has the last Pod of each ordinal, deleted or not.
	ordinals map[int]*Candidate
}

const (
	deploymentName = "app"
	syncPeriod     = 250 * time.Millisecond
	// tolerated is how long a Pod stays on a node that is not ready, by default.
	tolerated = 5 * time.Minute
)

func (w *World) addDeployment(template CandidateSpec, replicas int, r revision) *deployment {
	return w.addWorkload(&deployment{template: template, replicas: replicas, revision: r})
}

// addStatefulSet adds a workload whose Pods get the names of those that they replace.
func (w *World) addStatefulSet(template CandidateSpec, replicas int, r revision) *deployment {
	return w.addWorkload(&deployment{template: template, replicas: replicas, revision: r, ordinals: map[int]*Candidate{}})
}

func (w *World) addWorkload(d *deployment) *deployment {
	d.w = w
	d.readyAfter = between(w.phase(deploymentName), 0, 10*time.Second)
	d.run()
	return d
}

func (d *deployment) run() {
	switch {
	case d.w.server.away():
	case d.ordinals != nil:
		d.syncInOrder()
	default:
		d.sync()
	}
	d.w.after(syncPeriod, d.run)
}

// sync takes one step towards the spec. maxSurge is 25% rounded up, and maxUnavailable 25% rounded down.
func (d *deployment) sync() {
	var current, old []*Candidate
	available, starting := 0, 0
	for _, c := range d.pods {
		if c.kubelet.lost && !c.Static && d.w.now >= c.kubelet.lostAt+model.NodeGracePeriod+tolerated {
			d.delete(c)
			return
		}
		if c.revision == d.revision {
			current = append(current, c)
		} else {
			old = append(old, c)
		}
		if d.isAvailable(c) {
			available++
		} else if c.revision == d.revision {
			starting++
		}
	}
	surge, minAvailable := (d.replicas+3)/4, d.replicas-d.replicas/4
	switch {
	case len(current) > d.replicas:
		d.delete(d.firstToGo(current))
	case len(current) < d.replicas && len(d.pods) < d.replicas+surge:
		d.create(d.revision)
	case len(old) > 0 && len(d.pods)-starting > minAvailable:
		if c := d.firstToGo(old); !d.isAvailable(c) || available > minAvailable {
			d.delete(c)
		}
	}
}

// syncInOrder takes one step as a StatefulSet does by default. It does nothing while a Pod is unavailable or terminating.
func (d *deployment) syncInOrder() {
	var old *Candidate
	for i := range d.replicas {
		switch c := d.ordinals[i]; {
		case c == nil, !slices.Contains(d.pods, c) && !c.running:
			d.ordinals[i] = d.createNamed(d.revision, fmt.Sprintf("%s-%d", deploymentName, i))
			return
		case !slices.Contains(d.pods, c), !d.isAvailable(c):
			return
		case c.revision != d.revision:
			old = c
		}
	}
	for i := len(d.ordinals) - 1; i >= d.replicas; i-- {
		if slices.Contains(d.pods, d.ordinals[i]) {
			d.delete(d.ordinals[i])
			return
		}
	}
	if old != nil {
		d.delete(old)
	}
}

func (d *deployment) isAvailable(c *Candidate) bool {
	if d.available != nil {
		return d.available(c)
	}
	return isReady(c.kubelet.reported) && d.w.now >= c.startedAt+d.readyAfter
}

// firstToGo returns a Pod that is not available, or else any. A ReplicaSet does not know which one leads.
func (d *deployment) firstToGo(pods []*Candidate) *Candidate {
	if i := slices.IndexFunc(pods, func(c *Candidate) bool { return !d.isAvailable(c) }); i >= 0 {
		return pods[i]
	}
	return slices.MinFunc(pods, func(a, b *Candidate) int { return cmp.Compare(hash(a.Name), hash(b.Name)) })
}

func (d *deployment) create(r revision) { d.createNamed(r, "") }

// createNamed creates a Pod. If name is "", the Pod gets a new one.
func (d *deployment) createNamed(r revision, name string) *Candidate {
	d.created++
	spec, random := d.template, d.w.phase(fmt.Sprint(deploymentName, d.created))
	suffix := uint32(d.created)
	if random != nil {
		suffix = random.Uint32() >> 12
	}
	spec.Host = fmt.Sprintf("ip-10-0-0-%d.ec2.internal", d.created)
	spec.Name = cmp.Or(name, fmt.Sprintf("%s-%s-%05x", deploymentName, r.hash, suffix))
	if spec.Static {
		spec.Name = deploymentName + "-" + spec.Host
	}
	spec.InPod, spec.revision, spec.Binary, spec.Emulation = true, r, r.version, r.version
	spec.ClockAhead = between(random, -20*time.Millisecond, 20*time.Millisecond)
	spec.Pull, spec.Startup = between(random, time.Second, 3*time.Second), between(random, 100*time.Millisecond, 1500*time.Millisecond)
	c := d.w.AddCandidate(spec)
	d.pods = append(d.pods, c)
	return c
}

// delete deletes a Pod. It is replaced at once, while it still terminates.
func (d *deployment) delete(c *Candidate) {
	d.pods = slices.DeleteFunc(d.pods, func(other *Candidate) bool { return other == c })
	c.kubelet.terminate()
}
