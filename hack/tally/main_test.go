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

package main

import (
	"strings"
	"testing"
)

func TestSummary(t *testing.T) {
	const (
		pass = `{"Action":"pass","Package":"p","Test":"TestA"} {"Action":"pass","Package":"p"}`
		skip = `{"Action":"output","Package":"p","Test":"TestA","Output":"    a_test.go:7: needs root\n"} {"Action":"skip","Package":"p","Test":"TestA"}`
		fail = `{"Action":"fail","Package":"p","Test":"TestA"}`
	)
	for _, tt := range []struct {
		name, events, want string
		ok                 bool
	}{
		{"a test that one run skips and another passes", pass + skip, "1 passed, 0 failed, 0 skipped\n", true},
		{"a test that every run skips", skip + skip, "skipped: p TestA: needs root\n0 passed, 0 failed, 1 skipped\n", false},
		{"a test that fails once", fail + pass, "0 passed, 1 failed, 0 skipped\n", false},
		{"a package that does not build", pass + `{"Action":"fail","Package":"q"}`, "1 passed, 1 failed, 0 skipped\n", false},
	} {
		all := results{}
		if err := all.read(strings.NewReader(tt.events)); err != nil {
			t.Fatal(err)
		}
		if got, err := all.summary(); got != tt.want || (err == nil) != tt.ok {
			t.Errorf("%s: %q, %v; want %q", tt.name, got, err, tt.want)
		}
	}
}
