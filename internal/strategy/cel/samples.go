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

package cel

import (
	"fmt"
	"slices"

	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// sampleTiers are made-up candidates in tiers, the best tier first. They have no order within a tier.
type sampleTiers [][]*strategy.Candidate

const (
	// sampleMinors is how many minor releases of version 1 are sampled.
	sampleMinors = 100
	// emulationRange is how many minor releases back a Kubernetes component can emulate.
	emulationRange = 3
	sampleHolder   = "b"
)

// byEmulatedMinor returns a tier for each emulated minor release, the oldest first.
func byEmulatedMinor() (tiers sampleTiers) {
	for minor := range sampleMinors {
		tiers = append(tiers, []*strategy.Candidate{
			sample(release(minor, 0), release(minor, 0)),
			sample(release(minor, 0), release(minor+emulationRange, 1)),
		})
	}
	return tiers
}

// byNewestBinary returns a tier for each minor release of the binary, the newest first.
func byNewestBinary() (tiers sampleTiers) {
	for minor := sampleMinors - 1; minor >= 0; minor-- {
		tiers = append(tiers, []*strategy.Candidate{
			sample(release(minor, 0), release(minor, 0)),
			sample(release(max(minor-emulationRange, 0), 0), release(minor, 0)),
		})
	}
	return tiers
}

// byMajor returns two major releases, the older first.
func byMajor() sampleTiers {
	return sampleTiers{{sample("1.0.0", "1.0.0")}, {sample("2.0.0", "2.0.0")}}
}

// ofAnyVersion returns samples whose two versions are equal, and samples whose versions differ in each part.
func ofAnyVersion() sampleTiers {
	return append(byEmulatedMinor(), []*strategy.Candidate{sample("1.9.0", "2.0.0")})
}

// reversed returns the tiers in the opposite order.
func (t sampleTiers) reversed() sampleTiers {
	t = slices.Clone(t)
	slices.Reverse(t)
	return t
}

// byPatch returns two patch releases, the older first.
func byPatch() sampleTiers {
	return sampleTiers{{sample(release(0, 0), release(0, 0))}, {sample(release(0, 1), release(0, 1))}}
}

// byHolder returns the holder, and then two standbys. The name of one sorts before the holder's, and that of the other after it.
func byHolder() sampleTiers {
	named := func(name string) *strategy.Candidate {
		c := sample(release(0, 0), release(0, 0))
		c.Name = name
		return c
	}
	return sampleTiers{{named(sampleHolder)}, {named("a"), named("c")}}
}

func release(minor, patch int) string { return fmt.Sprintf("1.%d.%d", minor, patch) }

func sample(emulation, binary string) *strategy.Candidate {
	return &strategy.Candidate{Emulation: strategy.ParseVersion(emulation), Binary: strategy.ParseVersion(binary)}
}

func sampleVariables(c *strategy.Candidate) *variables {
	return newVariables(c, &strategy.Election{Holder: sampleHolder})
}

// readsOf returns the fields, such as candidate.zone, that the expression reads when it is evaluated for the samples. That leaves out
// a default for a missing version. Beyond a threshold, it may read any field that it mentions.
func (x *expression) readsOf(tiers sampleTiers) (fields []string) {
	if x.hasThreshold {
		return x.mentions
	}
	for _, c := range slices.Concat(tiers...) {
		vars := sampleVariables(c)
		vars.onRead = func(field string) {
			if !slices.Contains(fields, field) {
				fields = append(fields, field)
			}
		}
		// What an evaluation has read counts even if it fails.
		_, _ = x.evaluate(vars)
	}
	return fields
}

// keysOfTier returns the keys of the best and of the worst sample of a tier.
func keysOfTier(prefer []*expression, tier []*strategy.Candidate) (best, worst []strategy.Key, err error) {
	all := make([][]strategy.Key, len(tier))
	for i, c := range tier {
		if all[i], err = appendKeys(nil, prefer, sampleVariables(c)); err != nil {
			return nil, nil, err
		}
	}
	return slices.MinFunc(all, strategy.Compare), slices.MaxFunc(all, strategy.Compare), nil
}

// ranksInOrder reports whether the expressions rank each sample strictly above those of the next tier.
func ranksInOrder(prefer []*expression, tiers sampleTiers) bool {
	var worstSoFar []strategy.Key
	for i, tier := range tiers {
		best, worst, err := keysOfTier(prefer, tier)
		if err != nil || i > 0 && strategy.Compare(worstSoFar, best) >= 0 {
			return false
		}
		worstSoFar = worst
	}
	return true
}

// tiesEachTier reports whether the expression has one value for all samples of a tier.
func (x *expression) tiesEachTier(tiers sampleTiers) bool {
	return !slices.ContainsFunc(tiers, func(tier []*strategy.Candidate) bool {
		best, worst, err := keysOfTier([]*expression{x}, tier)
		return err != nil || strategy.Compare(best, worst) != 0
	})
}
