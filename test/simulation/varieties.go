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
	"maps"
	"math/rand/v2"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/strategy"
	"github.com/lease-coordinator/coordinator/internal/strategy/cel"
)

// variety is a trait of the registered candidates in some random runs. The others have the zero value.
type variety int

const (
	// disagreeing candidates ask for two strategies, as they do in a rollout that changes it.
	disagreeing variety = iota + 1
	// managers use the library as controller-runtime does, and their Pods fail their readiness probes at times.
	managers
)

// renamed ranks as OldestEmulationVersion does, so the bounds hold whichever of two such strategies a lease keeps.
type renamed struct {
	strategy.OldestEmulationVersion
	name coordinationv1.CoordinatedLeaseStrategy
}

func (r renamed) Name() coordinationv1.CoordinatedLeaseStrategy { return r.name }

var rivalStrategies = []strategy.Strategy{renamed{name: "example.com/Former"}, renamed{name: "example.com/Latter"}}

// customStrategy is the manual's example, which keeps the version rule.
var customStrategy = func() strategy.Strategy {
	s, err := cel.Compile(cel.Definition{Name: "example.com/HostsNearDatabase", Prefer: []string{
		"semver(candidate.emulationVersion)", "semver(candidate.binaryVersion)", "candidate.node in ['node-2.example.com', 'n2'] ? 0 : 1",
	}}, field.NewPath("customStrategies"))
	if err != nil {
		panic(err)
	}
	return s
}()

// drawStrategy lets some runs have another strategy that keeps the version rule.
func (f *faults) drawStrategy() {
	switch n := rand.New(rand.NewPCG(f.seed, 0x57a7e9)).Float64(); {
	case f.w.NoCoordinator, f.w.Outside, f.w.Settings.Strategy != "":
	case n < 0.03, f.adopted && n < 0.15:
		f.w.Settings.Strategy = customStrategy.Name()
	case f.adopted && n < 0.4:
		f.w.Settings.Strategy = v1alpha1.OldestMinorVersion
	}
}

// drawVariety has a random source of its own, so that the rest of the run is as it would be without.
func (f *faults) drawVariety() {
	rng := rand.New(rand.NewPCG(f.seed, 0x7a21e7))
	switch {
	case f.adopted, f.w.NoCoordinator, f.w.Outside:
	case f.w.WatchPods && f.library > 0 && rng.Float64() < 0.5:
		f.variety = managers
		for range 20 {
			f.w.after(between(rng, time.Minute, faultsEnd-time.Minute), func() {
				f.w.candidates[rng.IntN(len(f.w.candidates))].failReadiness(between(rng, time.Second, time.Minute))
			})
		}
	case f.library == 0 && rng.Float64() < 0.1:
		f.variety = disagreeing
	}
}

// apply returns the spec of the nth candidate.
func (v variety) apply(spec CandidateSpec, n int) CandidateSpec {
	switch {
	case v == disagreeing:
		spec.Strategy = rivalStrategies[n%len(rivalStrategies)].Name()
	case v == managers && spec.Library:
		annotations := map[string]string{v1alpha1.ExitsToYieldAnnotation: "true"}
		maps.Copy(annotations, spec.Annotations)
		spec.Annotations = annotations
	}
	return spec
}

// failReadiness makes a container that runs unready for that long.
func (c *Candidate) failReadiness(d time.Duration) {
	if !c.running || !isReady(c.kubelet.pod.Known()) {
		return
	}
	c.w.detailf("%s is not ready for %s", c.Name, d)
	c.failsReadiness = true
	c.kubelet.change(podEvents["unready"])
	c.w.after(d, func() {
		if pod := c.kubelet.pod.Known(); pod != nil && statusOf(pod).State.Running != nil {
			c.kubelet.change(podEvents["ready"])
		}
	})
}

func (c *Candidate) exitsToYield() bool {
	return c.annotations()[v1alpha1.ExitsToYieldAnnotation] == "true"
}
