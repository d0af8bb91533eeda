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

package shell

import (
	"os/exec"
	"slices"
	"strings"
	"testing"
)

func TestArgumentsReachTheProgram(t *testing.T) {
	arguments := []string{"web", "", "a b", "web;>ran", "$(id)", "`id`", "it's", `'\''`, "a\nb", "a\n", "*", "~", "{a,b}", "#", "!", "a in (b)", "é"}
	shell := exec.CommandContext(t.Context(), "bash", "-c", Command(`printf '%s\0'`, arguments...))
	shell.Dir = t.TempDir()
	out, err := shell.Output()
	if got := strings.Split(strings.TrimSuffix(string(out), "\x00"), "\x00"); err != nil || !slices.Equal(got, arguments) {
		t.Errorf("got %q, %v; want %q", got, err, arguments)
	}
}
