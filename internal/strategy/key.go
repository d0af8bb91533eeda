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

package strategy

import (
	"cmp"
)

// EmulationVersion is the name of the first key of strategies that keep the leader from being newer than the oldest
// kube-apiserver (the version rule of KEP-4355).
const EmulationVersion = "emulationVersion"

// IsHolder is the name of a key that keeps the holder in office. The keys after it only choose among the others.
const IsHolder = "isHolder"

// AnyVersion stands for a key that orders versions in another way than the version rule does.
const AnyVersion = "version"

// Key is one thing that a candidate is ranked by: the smaller value is better, or the larger if Descending.
type Key struct {
	// Name says, for people, what is compared.
	Name string
	// RanksAs is EmulationVersion, IsHolder or AnyVersion for a key that is one of these under another name.
	RanksAs string
	// Value is never nil.
	Value Value
	// Descending puts the larger value first. It depends on the strategy and the key's place alone.
	Descending bool
	// Guess is set for a key that only predicts which candidate will stay longest. It breaks a tie, and is not worth a long vacancy.
	Guess bool
}

func (k Key) ranksAs(name string) bool { return cmp.Or(k.RanksAs, k.Name) == name }

func (k Key) ordersVersions() bool {
	_, isVersion := k.Value.(Semver)
	return isVersion || k.ranksAs(EmulationVersion) || k.ranksAs(AnyVersion)
}

// String returns the name and the value.
func (k Key) String() string { return k.Name + "=" + k.Text() }

// Text returns the value for people.
func (k Key) Text() string { return k.Value.text() }

// Compare orders candidates by their keys: negative if a is the better, 0 if neither is. It is a total order over
// whatever the keys are: where values are of different types, which no strategy should return, the type decides.
func Compare(a, b []Key) int {
	for i := range min(len(a), len(b)) {
		d := compareValues(a[i].Value, b[i].Value)
		if d == 0 {
			continue
		}
		if a[i].Descending {
			return -d
		}
		return d
	}
	return cmp.Compare(len(a), len(b))
}

func number(b bool) int {
	if b {
		return 1
	}
	return 0
}
