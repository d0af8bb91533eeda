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

package latewrites

import (
	"maps"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/pkg/fencing"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/internal/latewrites/write"
)

func TestJudge(t *testing.T) {
	first, second := fencing.MustParseToken("9"), fencing.MustParseToken("10")
	says := func(at time.Duration, what framework.EventKind, receiver string, token fencing.Token) word {
		return word{what: what, at: at, receiver: receiver, token: token, why: "no"}
	}
	got := judge([]word{
		says(1, begun, "", first), says(3, accepted, write.Ledger, first), says(4, accepted, write.Service, first),
		says(10, begun, "", second), says(11, refused, write.Service, second), says(12, accepted, write.Service, second),
		says(13, accepted, write.Ledger, second),
		// The former leader goes on.
		says(14, refused, write.Service, first), says(15, accepted, write.ConfigMap, first), says(16, failed, write.Ledger, first),
		// So does the term of the present one.
		says(20, begun, "", second), says(21, failed, write.Ledger, second), says(22, refused, write.Ledger, second), says(28, accepted, write.Ledger, second),
	})
	want := Report{write.Ledger: {Wait: 7}, write.Service: {Refused: 1, Why: "no", Wait: 3}, write.ConfigMap: {}}
	if !maps.Equal(got, want) {
		t.Errorf("%+v\nwant %+v", got, want)
	}
}
