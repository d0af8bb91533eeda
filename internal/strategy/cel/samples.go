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
	// sampleMinors is the number of minor releases to sample, starting at 1.0.
	sampleMinors = 100
	// emulationRange is how many minor releases back a Kubernetes component can emulate.
	emulationRange = 3
	sampleHolder   = "b"
)

// samplesByEmulatedMinor returns a tier for each emulated minor release, the oldest first.
func samplesByEmulatedMinor() (tiers sampleTiers) {
	for minor := range sampleMinors {
		tiers = append(tiers, []*strategy.Candidate{
			sample(sampleVersion(minor, 0), sampleVersion(minor, 0)),
			sample(sampleVersion(minor, 0), sampleVersion(minor+emulationRange, 1)),
		})
	}
	return tiers
}

// samplesNewestBinaryFirst returns a tier for each minor release of the binary, the newest first.
func samplesNewestBinaryFirst() (tiers sampleTiers) {
	for minor := sampleMinors - 1; minor >= 0; minor-- {
		tiers = append(tiers, []*strategy.Candidate{
			sample(sampleVersion(minor, 0), sampleVersion(minor, 0)),
			sample(sampleVersion(max(minor-emulationRange, 0), 0), sampleVersion(minor, 0)),
		})
	}
	return tiers
}

// samplesByMajor returns two major releases, the older first.
func samplesByMajor() sampleTiers {
	return sampleTiers{{sample("1.0.0", "1.0.0")}, {sample("2.0.0", "2.0.0")}}
}

// mixedVersionSamples returns samples whose emulation and binary versions are equal, or differ in the major, minor or patch number.
func mixedVersionSamples() sampleTiers {
	return append(samplesByEmulatedMinor(), []*strategy.Candidate{sample("1.9.0", "2.0.0")})
}

// reversed returns the tiers in the opposite order.
func (t sampleTiers) reversed() sampleTiers {
	t = slices.Clone(t)
	slices.Reverse(t)
	return t
}

// samplesByPatch returns two patch releases, the older first.
func samplesByPatch() sampleTiers {
	return sampleTiers{{sample(sampleVersion(0, 0), sampleVersion(0, 0))}, {sample(sampleVersion(0, 1), sampleVersion(0, 1))}}
}

// samplesHolderFirst returns the holder, and then two standbys. The name of one sorts before the holder's, and that of the other after it.
func samplesHolderFirst() sampleTiers {
	named := func(name string) *strategy.Candidate {
		c := sample(sampleVersion(0, 0), sampleVersion(0, 0))
		c.Name = name
		return c
	}
	return sampleTiers{{named(sampleHolder)}, {named("a"), named("c")}}
}

func sampleVersion(minor, patch int) string { return fmt.Sprintf("1.%d.%d", minor, patch) }

func sample(emulation, binary string) *strategy.Candidate {
	return &strategy.Candidate{Emulation: strategy.ParseVersion(emulation), Binary: strategy.ParseVersion(binary)}
}

func sampleVariables(c *strategy.Candidate) *variables {
	return newVariables(c, &strategy.Election{Holder: sampleHolder})
}

// fieldsReadFor returns the fields, such as candidate.zone, that the expression reads for the samples. All samples have versions, so a
// field that is read only when a version is missing is left out. If the expression has a threshold, the samples may not reach every branch,
// so the result is every field that it mentions.
func (x *expression) fieldsReadFor(tiers sampleTiers) (fields []string) {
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

// isConstantWithinTiers reports whether the expression has one value for all samples of a tier.
func (x *expression) isConstantWithinTiers(tiers sampleTiers) bool {
	return !slices.ContainsFunc(tiers, func(tier []*strategy.Candidate) bool {
		best, worst, err := keysOfTier([]*expression{x}, tier)
		return err != nil || strategy.Compare(best, worst) != 0
	})
}
