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

package doctor

import (
	"bytes"
	"testing"

	"github.com/lease-coordinator/coordinator/internal/console"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
)

func TestFindingKeepsItsLineBreaks(t *testing.T) {
	const refusal = "1:10: undefined field 'zoen'\n | candidate.zoen\n | .........^"
	const want = `STATE      CHECK  FOUND
warning    file   1:10: undefined field 'zoen'
                  | candidate.zoen
                  | .........^
`
	var b bytes.Buffer
	printFindings(&b, console.Width, "FOUND", []checks.Finding{{Check: "file", Severity: checks.Warning, Found: refusal}})
	if b.String() != want {
		t.Errorf("got:\n%s", &b)
	}
}
