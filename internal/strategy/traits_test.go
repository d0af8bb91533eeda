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

import "testing"

func TestTraitsAndKeysAgreeOnTheVersionRule(t *testing.T) {
	version := ParseVersion("1.34.0")
	for _, s := range BuiltIn() {
		var m Merit
		if err := m.Rank(s, &Candidate{Binary: version, Emulation: version}, &Election{}); err != nil {
			t.Fatal(err)
		}
		if m.KeepsVersionRule() != s.Traits().KeepsVersionRule {
			t.Errorf("%s: its keys say %t, and its traits do not", s.Name(), m.KeepsVersionRule())
		}
	}
}
