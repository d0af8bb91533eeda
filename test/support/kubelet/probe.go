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

package kubelet

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// ProbeKind says what a kubelet asks with a probe.
type ProbeKind string

// The values of ProbeKind.
const (
	Startup   ProbeKind = "startup"
	Liveness  ProbeKind = "liveness"
	Readiness ProbeKind = "readiness"
)

// Probe is one request to a container. The model's user makes it, and passes the result to Probed.
type Probe struct {
	Container string
	Kind      ProbeKind
	Spec      *corev1.Probe
	// containerID is that of the container that is asked. Its result says nothing about the next one.
	containerID string
}

// Timeout is how long the kubelet waits for the result.
func (p Probe) Timeout() time.Duration { return seconds(cmp.Or(p.Spec.TimeoutSeconds, 1)) }

func seconds(n int32) time.Duration { return time.Duration(n) * time.Second }

// prober repeats one probe of a container, across its restarts, as a worker of the kubelet's prober does.
type prober struct {
	Probe
	// next is its next tick; zero before the first.
	next    time.Time
	waiting bool
	// streak counts the latest results that were all the same, and passed is that result.
	streak int32
	passed bool
	// condemned is the ID of the last container that has failed this startup or liveness probe.
	condemned string
}

// NewProbed is New for a user that makes the Pod's probes: see BeginProbes. With New, a container is started and ready while it runs.
func NewProbed(object *corev1.Pod) *Pod {
	p := New(object)
	for _, c := range slices.Concat(p.known.Spec.InitContainers, p.known.Spec.Containers) {
		for _, probe := range []Probe{{Kind: Startup, Spec: c.StartupProbe}, {Kind: Liveness, Spec: c.LivenessProbe}, {Kind: Readiness, Spec: c.ReadinessProbe}} {
			if probe.Spec != nil {
				probe.Container = c.Name
				p.probers = append(p.probers, &prober{Probe: probe})
			}
		}
	}
	return p
}

// proberOf returns nil if the container has no such probe.
func (p *Pod) proberOf(container string, kind ProbeKind) *prober {
	for _, w := range p.probers {
		if w.Container == container && w.Kind == kind {
			return w
		}
	}
	return nil
}

// setStarted changes the status of a running container that has not passed a readiness probe.
func (p *Pod) setStarted(s *corev1.ContainerStatus, started bool, now time.Time) {
	readiness := p.proberOf(s.Name, Readiness)
	s.Started = &started
	s.Ready = started && readiness == nil && !runsToCompletion(p.known, s.Name)
	if started && readiness != nil {
		// A kubelet that finds a started container unready probes it at once, and counts the period from then.
		readiness.next = now
	}
}

// BeginProbes returns the probes to make now. None of them is returned again before Probed has its result.
func (p *Pod) BeginProbes(now time.Time) []Probe {
	if p.known == nil || now.Before(p.startingUntil) {
		return nil
	}
	var due []Probe
	for _, w := range p.probers {
		if w.waiting || now.Before(w.next) {
			continue
		}
		period := seconds(cmp.Or(w.Spec.PeriodSeconds, 10))
		last := cmp.Or(w.next, now)
		w.next = last.Add(now.Sub(last).Truncate(period) + period)
		if s := statusOf(p.known, w.Container); p.applies(w, s, now) {
			w.waiting = true
			w.containerID = s.ContainerID
			due = append(due, w.Probe)
		}
	}
	return due
}

// applies reports whether a prober asks its container at this tick.
func (p *Pod) applies(w *prober, s *corev1.ContainerStatus, now time.Time) bool {
	switch {
	case s.State.Running == nil, w.condemned == s.ContainerID:
		return false
	case p.Stopping() && w.Kind != Readiness:
		return false
	case now.Sub(s.State.Running.StartedAt.Time) < seconds(w.Spec.InitialDelaySeconds):
		return false
	case w.Kind == Startup:
		return !*s.Started
	}
	return *s.Started
}

// Probed records the result of a probe from BeginProbes.
func (p *Pod) Probed(probe Probe, passed bool, now time.Time) {
	w := p.proberOf(probe.Container, probe.Kind)
	w.waiting = false
	if w.passed != passed {
		w.streak = 0
	}
	w.passed = passed
	w.streak++
	threshold := cmp.Or(w.Spec.FailureThreshold, 3)
	if passed {
		threshold = cmp.Or(w.Spec.SuccessThreshold, 1)
	}
	if w.streak < threshold || p.known == nil {
		return
	}
	switch s := statusOf(p.known, w.Container); {
	case s.ContainerID != probe.containerID || s.State.Running == nil:
	case w.Kind != Readiness && !passed:
		w.condemned = s.ContainerID
		w.streak = 0
	case w.Kind == Startup:
		p.Edit(func(pod *corev1.Pod) { p.setStarted(statusOf(pod, w.Container), true, now) })
	case w.Kind == Readiness && s.Ready != passed:
		p.Edit(func(pod *corev1.Pod) { statusOf(pod, w.Container).Ready = passed })
		if !passed {
			w.next = now
		}
	}
}

// Unhealthy reports whether the kubelet wants a running container to stop because it has failed its startup or liveness probe.
func (p *Pod) Unhealthy(container string) bool {
	if p.known == nil {
		return false
	}
	s := statusOf(p.known, container)
	return s.State.Running != nil && slices.ContainsFunc(p.probers, func(w *prober) bool { return w.condemned == s.ContainerID })
}
