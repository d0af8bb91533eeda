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

package guide

import "testing"

func TestFlags(t *testing.T) {
	const original = `apiServer:
  certSANs:
  - localhost
  extraArgs:
  - name: runtime-config
    value: ""
controllerManager:
  extraArgs:
  - name: feature-gates
    value: A=true
scheduler: {}
`
	const extended = `apiServer:
  certSANs:
  - localhost
  extraArgs:
  - name: runtime-config
    value: api=true
controllerManager:
  extraArgs:
  - name: feature-gates
    value: A=true,B=true
scheduler:
  extraArgs:
  - name: feature-gates
    value: B=true
`
	before, err := ParseFlags(original)
	if err != nil {
		t.Fatal(err)
	}
	gate := ComponentFlags{[]Flag{{"feature-gates", "B=true"}}}
	more := Flags{ComponentFlags{[]Flag{{"runtime-config", "api=true"}}}, gate, gate}
	if got, err := before.With(more).Into(original); err != nil || got != extended {
		t.Errorf("with more flags: %v\n%s", err, got)
	}
	if got, err := before.Into(extended); err != nil || got != original {
		t.Errorf("with the former flags: %v\n%s", err, got)
	}
}
