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
	"fmt"
	"io/fs"
	"os"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/internal/console"
	"github.com/lease-coordinator/coordinator/internal/inspect/timeline"
)

// terminal is a buffer that passes for a character device.
type terminal struct{ strings.Builder }

func (*terminal) Stat() (fs.FileInfo, error) { return os.Stat(os.DevNull) }

// Whatever the names, history fits, tells two holders apart and keeps its sentences, while -o wide shows all.
func TestHistoryFits(t *testing.T) {
	const uuid, pod = "%d234abcd-1111-4222-8333-444455556666", "kustomize-controller-7f9c8d6b5-x2x9q"
	long := strings.Repeat("long-", 48)
	for name, test := range map[string]struct{ lease, identity, shows string }{
		"a Pod that led twice": {"flux-system/kustomize-controller-leader-election", pod + "_" + uuid, "x2x9q_1234 "},
		"a bare UUID":          {"ns/l", uuid, "1234abcd"},
		"the longest names":    {long[:62] + "/" + long + "l", long + "%d", "long-1 "},
		"other letters":        {"ns/l", strings.Repeat("ü", 200) + "%d", "üü1 "},
	} {
		t.Run(name, func(t *testing.T) {
			now := metav1.NewMicroTime(time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC))
			first, second := fmt.Sprintf(test.identity, 1), fmt.Sprintf(test.identity, 2)
			why := "the claim of " + first + " has expired, and " + strings.Repeat("so on and ", 20) + "so forth"
			terms := []timeline.Term{
				{Lease: test.lease, Why: why, Holder: second, Acquired: &now},
				{Lease: test.lease, Holder: first, Acquired: &now, Ended: &now, EndReason: "StoppedRenewing", EndMessage: why},
			}
			printed := func(format console.Format, several bool) string {
				var text terminal
				if err := printTerms(Streams{Out: &text}, terms, now.Time, &output{format: format}, several); err != nil {
					t.Fatal(err)
				}
				return text.String()
			}
			for _, several := range []bool{false, true} {
				text := printed(console.Text, several)
				for line := range strings.SplitSeq(text, "\n") {
					if len([]rune(line)) > tableWidth {
						t.Errorf("too long: %s", line)
					}
				}
				if words := strings.Join(strings.Fields(text), " "); !strings.Contains(words, test.shows) || strings.Count(words, "so forth") != 2 {
					t.Errorf("%q or the end of a sentence is missing:\n%s", test.shows, text)
				}
			}
			var piped strings.Builder
			if err := printTerms(Streams{Out: &piped}, terms, now.Time, &output{format: console.Text}, true); err != nil ||
				!strings.Contains(piped.String(), test.lease) || strings.Contains(piped.String(), "...") {
				t.Errorf("a name is shortened in a pipe: %v\n%s", err, &piped)
			}
			wide := printed(console.Wide, true)
			for _, want := range []string{test.lease, first, second, why} {
				if !strings.Contains(wide, want) {
					t.Errorf("-o wide lacks %q:\n%s", want, wide)
				}
			}
		})
	}
}
