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

package cli

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestCheckConfigSaysWhoKeepsTheVersionRule(t *testing.T) {
	file := filepath.Join("testdata", "version_rule.yaml")
	var out, errOut strings.Builder
	code := run(t.Context(), []string{"check-config", file}, &out, &errOut)
	want := file + ` is valid
strategy example.com/OldestThenNear keeps the version rule: the oldest emulation version leads, and skew is refused and reported
strategy example.com/NearThenOldest is not known to keep the version rule, so skew is neither refused nor reported
`
	if code != 0 || out.String() != want || errOut.Len() > 0 {
		t.Errorf("exit code %d:\n%s%s", code, &out, &errOut)
	}
}
