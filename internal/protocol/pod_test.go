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

package protocol

import (
	"strings"
	"testing"
)

func TestPod(t *testing.T) {
	const uid = "0fd4e9ab-3a0c-4c33-8d1c-6c1b2d3f7a11"
	renewed := Lease{Exists: true, Holder: "web_0", Acquired: 7, Renewed: 9, Duration: 15 * second}
	appointed := renewed
	appointed.Renewed = appointed.Acquired
	released := renewed
	released.Holder = ""
	mega := strings.Repeat("a", 1<<20)
	for _, tt := range []struct {
		name  string
		lease Lease
		text  string
		want  Pod
	}{
		{"the holder's", renewed, "web_0 web-0 " + uid + " app", Pod{"web-0", uid, "app"}},
		{"without a container", renewed, "web_0 web-0 " + uid, Pod{"web-0", uid, ""}},
		{"of a static Pod, whose UID is a hash", renewed, "web_0 web-0 c1b2d3f7a110fd4e9ab3a0c4c338d1c6", Pod{"web-0", "c1b2d3f7a110fd4e9ab3a0c4c338d1c6", ""}},
		{"none", renewed, "", Pod{}},
		{"another's", renewed, "web_1 web-1 " + uid + " app", Pod{}},
		{"another's whose name begins with the holder's", renewed, "web_01 web-01 " + uid, Pod{}},
		{"of an earlier term of that name", appointed, "web_0 web-0 " + uid + " app", Pod{}},
		{"of nobody", released, " web-0 " + uid, Pod{}},
		{"without a UID", renewed, "web_0 web-0", Pod{}},
		{"with an empty container", renewed, "web_0 web-0 " + uid + " ", Pod{}},
		{"with more words", renewed, "web_0 web-0 " + uid + " app app", Pod{}},
		{"with other spaces", renewed, "web_0\tweb-0 " + uid, Pod{}},
		{"a name that would break a line", renewed, "web_0 web-0\r\nSet-Cookie: " + uid, Pod{}},
		{"a name that is no text", renewed, "web_0 \xff\x00 " + uid, Pod{}},
		{"a name that is far too long", renewed, "web_0 " + mega + " " + uid, Pod{}},
		{"far too many words", renewed, "web_0 web-0 " + uid + strings.Repeat(" ", 1<<20), Pod{}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			tt.lease.HolderPod = tt.text
			if got := tt.lease.Pod(); got != tt.want {
				t.Errorf("got %+v, want %+v", got, tt.want)
			}
			if tt.want != (Pod{}) && tt.want.Of("web_0") != tt.text {
				t.Errorf("it would be written as %q", tt.want.Of("web_0"))
			}
		})
	}
	if got := (Pod{"web-0", uid, "My Blobs"}).Of("web_0"); got != "web_0 web-0 "+uid {
		t.Errorf("with a value that is no container's name: %q", got)
	}
	if got := (Pod{}).Of("web_0"); got != "" {
		t.Errorf("in no Pod: %q", got)
	}
}
