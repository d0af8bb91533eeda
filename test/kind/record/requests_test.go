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

package record

import (
	"fmt"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

func TestServed(t *testing.T) {
	event := func(second float64, program string, code int) string {
		return fmt.Sprintf(`{"userAgent":"%s/v1.37.2 (linux/amd64)","requestReceivedTimestamp":%q,"responseStatus":{"code":%d}}`+"\n",
			program, at(second).Format(time.RFC3339Nano), code)
	}
	violation := framework.SkewViolation{
		Start: at(10), End: at(20),
		Leader:    framework.Term{Interval: framework.Interval{Start: at(10), End: at(60)}, Process: framework.ProcessInfo{Kind: framework.SchedulerKind, Node: "n1"}},
		APIServer: framework.ProcessInfo{Node: "n2"},
	}
	for _, test := range []struct {
		name, node, log string
		want            time.Duration
		served          bool
	}{
		{"the older kube-apiserver serves the leader", "n2", event(12, scheduler, 200) + event(15, scheduler, 201) + `{"userAg`, 3 * time.Second, true},
		{"one request is enough", "n2", event(10, scheduler, 200), 0, true},
		{"another kube-apiserver serves it", "n3", event(12, scheduler, 200), 0, false},
		{"requests before and after do not count", "n2", event(9.9, scheduler, 200) + event(20, scheduler, 200), 0, false},
		{"a standby fails to acquire the lease", "n2", event(12, scheduler, 409), 0, false},
		{"other programs are served", "n2", event(12, "kube-controller-manager", 200) + event(13, "kube-proxy", 200), 0, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			if got, served := requestsIn(test.log, test.node).Served(violation); got.Duration() != test.want || served != test.served {
				t.Errorf("served: %t, for %s; want %t, for %s", served, got.Duration(), test.served, test.want)
			}
		})
	}
}
