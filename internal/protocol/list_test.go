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

func TestJoinFirst(t *testing.T) {
	for _, test := range []struct{ items, separator, want string }{
		{"", ", ", ""},
		{"a b", ", ", "a, b"},
		{"a b c", ", ", "a, b and 1 more"},
		{"a b c d", "; ", "a; b; and 2 more"},
	} {
		if got := JoinFirst(strings.Fields(test.items), test.separator, 2); got != test.want {
			t.Errorf("got %q, want %q", got, test.want)
		}
	}
}
