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
	"bytes"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
)

// serverWithPing serves a lease that n1 leads. n2 is as old as n1, and was last pinged at that time of day. n3 is newer.
// The server's clock stands at 10:00:00, and n2 has last renewed at 09:58:00.
func serverWithPing(t *testing.T, at string) *apiServer {
	t.Helper()
	steady, err := os.ReadFile("testdata/explain/steady.yaml")
	if err != nil {
		t.Fatal(err)
	}
	pinged := fmt.Appendf(nil, "emulationVersion: 1.36.0\n    pingTime: \"2026-03-02T%s.000000Z\"", at)
	dump := filepath.Join(t.TempDir(), "dump.yaml")
	if err := os.WriteFile(dump, bytes.Replace(steady, []byte("emulationVersion: 1.37.0"), pinged, 1), 0o600); err != nil {
		t.Fatal(err)
	}
	return newAPIServer(t, dump, false, true)
}

func TestOperationsWaitForAnOpenPing(t *testing.T) {
	const answered, missed, open = "09:57:00", "09:59:00", "10:00:00"
	const handoff, drain = "handoff kube-controller-manager --to n2", "drain n1"
	for name, test := range map[string]struct {
		args, first, later string
		code               int
		says               string
		waits              bool
	}{
		"handoff, answered":   {handoff, open, answered, 0, "n1 -> n2", true},
		"handoff, missed":     {handoff, open, missed, cmdbase.ExitRefused, "n2 does not answer pings", true},
		"drain, answered":     {drain, open, answered, 0, "n1 -> n2", true},
		"drain, missed":       {drain, open, missed, cmdbase.ExitRefused, "version 1.37.0 would lead", true},
		"bar, answered":       {"bar n1", open, answered, 0, "n1 -> n2", true},
		"priority, answered":  {"priority n2 1", open, answered, 0, "n1 -> n2", true},
		"pinged all the time": {drain + " --allow-skew", open, open, 0, "n1 -> n3", true},
		"no open ping":        {drain, answered, answered, 0, "n1 -> n2", false},
		"not the last node":   {drain + " --wait-for-apiservers=1h", answered, answered, 0, "n1 -> n2", false},
		"drain of a standby":  {"drain n3", open, open, 0, "No leader changes.", false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, first, later := newLiveServer(t), serverWithPing(t, test.first), serverWithPing(t, test.later)
			var listed atomic.Bool
			others := s.Config.Handler
			s.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if !strings.HasSuffix(r.URL.Path, "/leasecandidates") {
					others.ServeHTTP(w, r)
				} else if again := listed.Swap(true); again {
					later.Config.Handler.ServeHTTP(w, r)
				} else {
					first.Config.Handler.ServeHTTP(w, r)
				}
			})
			code, said := s.operate(t, test.args+" --dry-run --election-duration=2s")
			if code != test.code || !strings.Contains(said, test.says) {
				t.Errorf("exit code %d, want %d and %q:\n%s", code, test.code, test.says, said)
			}
			if waited := strings.Contains(said, "Waiting for n2 to answer a ping."); waited != test.waits {
				t.Errorf("it waited: %t, want %t:\n%s", waited, test.waits, said)
			}
		})
	}
}

func TestTimeoutLimitsTheWaitForAPing(t *testing.T) {
	for _, args := range []string{"drain n1", "handoff kube-controller-manager --to n3", "bar n1", "unbar n1", "priority n3 1"} {
		t.Run(args, func(t *testing.T) {
			t.Parallel()
			s, pinged := newLiveServer(t), serverWithPing(t, "10:00:00")
			var readings atomic.Int64
			others := s.Config.Handler
			s.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if !strings.HasSuffix(r.URL.Path, "/leasecandidates") {
					others.ServeHTTP(w, r)
					return
				}
				readings.Add(1)
				pinged.Config.Handler.ServeHTTP(w, r)
			})
			if code, said := s.operate(t, args+" --dry-run --allow-skew --timeout=1s"); code != 0 || readings.Load() != 2 {
				t.Errorf("exit code %d after %d readings, want 0 after 2:\n%s", code, readings.Load(), said)
			}
		})
	}
}
