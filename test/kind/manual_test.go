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

package kind

import (
	"slices"
	"testing"

	"github.com/lease-coordinator/coordinator/test/kind/guide"
)

// manual is a page that a test follows.
type manual struct {
	guide.Page
	// unused has its commands that were not run yet.
	unused []guide.Script
}

func openManual(t *testing.T, path string) *manual {
	t.Helper()
	page, err := guide.Read(path)
	must(t, err)
	return &manual{page, page.Scripts()}
}

// script returns the commands that follow a sentence, with each text in pairs replaced by the next.
func (m *manual) script(t *testing.T, sentence string, pairs ...string) guide.Script {
	t.Helper()
	script, err := m.After(sentence)
	must(t, err)
	if i := slices.Index(m.unused, script); i >= 0 {
		m.unused = slices.Delete(m.unused, i, i+1)
	}
	for pair := range slices.Chunk(pairs, 2) {
		script, err = script.With(pair[0], pair[1])
		must(t, err)
	}
	return script
}

// flags returns those that follow a sentence.
func (m *manual) flags(t *testing.T, sentence string) guide.Flags {
	t.Helper()
	flags, err := m.FlagsAfter(sentence)
	must(t, err)
	return flags
}

func (m *manual) checkAllWereRun(t *testing.T) {
	t.Helper()
	if len(m.unused) > 0 {
		t.Errorf("commands of the page were not run: %v", m.unused)
	}
}
