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

package sidecar

import (
	"errors"
	"strings"
	"testing"
	"time"
)

func TestFlags(t *testing.T) {
	for _, test := range []struct {
		flags flags
		want  string
	}{
		{flags{notice: 2 * time.Second}, ""},
		{flags{notice: 5*time.Second - 1}, ""},
		{flags{notice: 5 * time.Second}, "--notice=5s must be shorter than 5s: both --drain-limit"},
		{flags{notice: -1}, "--notice=-1ns"},
		{flags{kill: true}, "--kill needs --socket"},
		{flags{kill: true, socket: "/s"}, ""},
	} {
		err := test.flags.validate(5 * time.Second)
		if (err == nil) != (test.want == "") || err != nil && !strings.Contains(err.Error(), test.want) {
			t.Errorf("%+v: got %v, want %q", test.flags, err, test.want)
		}
	}
}

// Clients compare the leader's name with their hostname, which is the Pod's name unless somebody has changed it.
func TestNameWithoutDownwardAPI(t *testing.T) {
	hostname := func() (string, error) { return "pod-a", nil }
	for _, test := range []struct{ key, set, want string }{
		{"POD_NAME", "", "pod-a"},
		{"POD_NAME", "pod-b", "pod-b"},
		{"POD_UID", "", ""},
	} {
		if got := asIn2016(func(string) string { return test.set }, hostname)(test.key); got != test.want {
			t.Errorf("%s=%s becomes %q, want %q", test.key, test.set, got, test.want)
		}
	}
	if got := asIn2016(func(string) string { return "" }, func() (string, error) { return "", errors.New("no name") })("POD_NAME"); got != "" {
		t.Errorf("without a hostname: %q", got)
	}
}
