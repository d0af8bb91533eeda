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
	"slices"

	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// The fields by which built-in strategies rank.
const (
	emulationField = candidateVariable + ".emulationVersion"
	binaryField    = candidateVariable + ".binaryVersion"
	isHolderField  = candidateVariable + ".isHolder"
	nameField      = candidateVariable + ".name"
	holderField    = leaseVariable + ".holder"
)

// recognize gives the expressions that rank as a built-in strategy does that strategy's protections. It goes by how they order samples,
// so their spelling does not matter. No sample can stand for every label or zone, so an order counts only if the expressions read
// nothing but the fields in which the samples differ.
func (s *custom) recognize() {
	for _, x := range s.prefer {
		switch reads := x.fieldsReadFor(mixedVersionSamples()); {
		case len(reads) > 0 && isSubset(reads, emulationField, binaryField):
			x.ranksAs = strategy.AnyVersion
		case x.prefersHolder():
			x.ranksAs = strategy.IsHolder
		}
	}
	switch byEmulation := versionRule(s.leading(emulationField, samplesByMajor()), samplesByEmulatedMinor()); {
	case len(byEmulation) > 0:
		for _, x := range byEmulation {
			x.ranksAs = strategy.EmulationVersion
		}
		s.traits = strategy.OldestEmulationVersion{}.Traits()
		if s.keepsHolderAt(len(byEmulation)) && !ranksInOrder(byEmulation, samplesByPatch()) {
			s.traits = strategy.OldestMinorVersion{}.Traits()
		}
	case shortestToRank(s.leading(binaryField, samplesByMajor().reversed()), samplesNewestBinaryFirst()) > 0:
		s.traits = strategy.NewestBinaryVersion{}.Traits()
	case s.keepsHolderAt(0):
		s.traits = strategy.Sticky{}.Traits()
	}
}

// leading returns the first expressions, as far as they rank by the version in that field. One that reads the other version counts only
// if samples can stand for all releases: it has no threshold, and does not reverse the order of majors.
func (s *custom) leading(field string, majors sampleTiers) []*expression {
	for i, x := range s.prefer {
		reads := x.fieldsReadFor(mixedVersionSamples())
		samplesSuffice := isSubset(reads, emulationField, binaryField) && !x.hasThreshold && !ranksInOrder(s.prefer[:i+1], majors.reversed())
		if !isSubset(reads, field) && !samplesSuffice {
			return s.prefer[:i]
		}
	}
	return s.prefer
}

// versionRule returns the first expressions if they put the oldest emulation version first; none if they do not. It includes those that
// follow for as long as they refine that order, as one for the patch release does.
func versionRule(prefer []*expression, oldestFirst sampleTiers) []*expression {
	newestPatchFirst := samplesByPatch().reversed()
	n := shortestToRank(prefer, oldestFirst)
	if ranksInOrder(prefer[:n], newestPatchFirst) {
		return nil
	}
	for n > 0 && n < len(prefer) && prefer[n].isConstantWithinTiers(oldestFirst) && !ranksInOrder(prefer[:n+1], newestPatchFirst) {
		n++
	}
	return prefer[:n]
}

// shortestToRank returns how many of the first expressions it takes to rank the samples in their order; 0 if they do not.
func shortestToRank(prefer []*expression, tiers sampleTiers) int {
	for n := 1; n <= len(prefer); n++ {
		if ranksInOrder(prefer[:n], tiers) {
			return n
		}
	}
	return 0
}

func (s *custom) keepsHolderAt(i int) bool {
	return i < len(s.prefer) && s.prefer[i].ranksAs == strategy.IsHolder
}

func (x *expression) prefersHolder() bool {
	holderFirst := samplesHolderFirst()
	reads := x.fieldsReadFor(holderFirst)
	knowsHolder := slices.Contains(reads, isHolderField) || slices.Contains(reads, holderField)
	return knowsHolder && isSubset(reads, isHolderField, nameField, holderField) && ranksInOrder([]*expression{x}, holderFirst)
}

func isSubset(fields []string, of ...string) bool {
	return !slices.ContainsFunc(fields, func(field string) bool { return !slices.Contains(of, field) })
}
