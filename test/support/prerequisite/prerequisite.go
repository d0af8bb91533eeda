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

// Package prerequisite ends tests that lack something that can be installed: they are skipped, but fail in CI.
package prerequisite

import (
	"os"
	"os/exec"
	"runtime"
	"runtime/debug"
	"slices"
	"testing"
)

// Missing skips the test, or fails it if the environment variable CI is set.
func Missing(tb testing.TB, cause error) {
	tb.Helper()
	if os.Getenv("CI") != "" {
		tb.Fatalf("CI must have every prerequisite: %v", cause)
	}
	tb.Skip(cause)
}

// Program calls Missing unless the program is on the PATH.
func Program(tb testing.TB, name string) {
	tb.Helper()
	if _, err := exec.LookPath(name); err != nil {
		Missing(tb, err)
	}
}

// Cgo skips the test unless it was compiled with cgo. It does so in CI too, where most runs have no cgo.
func Cgo(tb testing.TB) {
	tb.Helper()
	if info, ok := debug.ReadBuildInfo(); ok && slices.Contains(info.Settings, debug.BuildSetting{Key: "CGO_ENABLED", Value: "0"}) {
		tb.Skip("it needs a C compiler; make test-race runs it")
	}
}

// Linux skips the test on any other system. The reason names what only Linux has.
func Linux(tb testing.TB, reason string) {
	tb.Helper()
	if runtime.GOOS != "linux" {
		tb.Skipf("it needs Linux, for %s", reason)
	}
}
