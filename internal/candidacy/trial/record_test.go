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

package trial

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

func TestRecordOfEarlierWrappers(t *testing.T) {
	const stored = `{"passed":"v1","trials":[{"release":"v2","attempts":2,"at":"2030-01-01T00:00:00Z"}]}`
	all := ReleasesOf(map[string]string{v1alpha1.ReleasesAnnotation: stored})
	if v2 := all.Get("v2"); !all.Get("v1").State.Works() || v2.State != Failed || v2.Failure.At != epoch || v2.Pause() != 10*time.Minute {
		t.Errorf("read %+v", all)
	}
	notes := all.Notes()
	if rewritten := notes[v1alpha1.ReleasesAnnotation]; strings.Contains(rewritten, `"trials"`) || !reflect.DeepEqual(ReleasesOf(notes), all) {
		t.Errorf("rewritten as %s", rewritten)
	}
}

func TestMalformedRecordIsEmpty(t *testing.T) {
	for _, stored := range []string{"", "{", "null", `{"releases":7}`} {
		if all := ReleasesOf(map[string]string{v1alpha1.ReleasesAnnotation: stored}); all != nil {
			t.Errorf("%q is read as %+v", stored, all)
		}
	}
}

func TestRecordKeepsTheLatestReleases(t *testing.T) {
	var all Releases
	for i := range 100 {
		all = all.WithLatest(Release{Name: fmt.Sprint(i), State: Failed})
	}
	if len(all) != maxReleases || all[maxReleases-1].Name != "99" {
		t.Errorf("got %+v", all)
	}
}

func TestDescribeFailure(t *testing.T) {
	failed := Release{Name: "v2", State: Failed, Failures: 2, Failure: Failure{Cause: CommandExited, ExitCode: 3, At: epoch, Seconds: 4}}
	running := failed
	running.Runs = []RecordedRun{{Holder: "a"}}
	const how = "release v2 has failed: its command exited with code 3 after 4s; "
	for want, all := range map[string]Releases{
		"its Pods try again at 2030-01-01T00:01:20Z, and a new Pod at once":                         {failed, {Name: "undone", State: Passed}},
		"its Pods try again at 2030-01-01T00:05:00Z, and a new Pod at once":                         {failed, {Name: "v3", State: Passed, Runs: running.Runs}},
		"it keeps running on a until it passes, another release takes over, or you delete that Pod": {running},
	} {
		if got := all.DescribeFailure(all[0], "a"); got != how+want {
			t.Errorf("got %q, want %q", got, how+want)
		}
	}
}
