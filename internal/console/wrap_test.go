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

package console

import (
	"slices"
	"testing"
	"time"
)

func TestWrap(t *testing.T) {
	for name, test := range map[string]struct {
		text string
		want []string
	}{
		"empty":             {"", []string{""}},
		"fits":              {"ab cd", []string{"ab cd"}},
		"breaks":            {"abc defghi jkl", []string{"abc defghi", "jkl"}},
		"a long word":       {"a bcdefghijklmno p", []string{"a", "bcdefghijklmno", "p"}},
		"a command":         {"do `kubectl get x -n y`, then z", []string{"do", "`kubectl get x -n y`,", "then z"}},
		"two commands":      {"`a b` or `c d`", []string{"`a b` or", "`c d`"}},
		"not closed":        {"a `b c", []string{"a `b c`"}},
		"begins with a dot": {"`a`. b", []string{"`a`. b"}},
	} {
		t.Run(name, func(t *testing.T) {
			if got := Wrap(test.text, 10); !slices.Equal(got, test.want) {
				t.Errorf("%q, want %q", got, test.want)
			}
		})
	}
}

func TestRounded(t *testing.T) {
	for _, test := range []struct {
		d    time.Duration
		want string
	}{
		{0, "0s"}, {1234567, "1ms"}, {1449 * time.Millisecond, "1.4s"}, {14499 * time.Millisecond, "14s"}, {15 * time.Minute, "15m"},
		{2 * time.Hour, "2h"}, {90 * time.Minute, "1h30m"}, {61 * time.Second, "1m1s"},
	} {
		if got := Rounded(test.d); got != test.want {
			t.Errorf("%d: %q, want %q", test.d, got, test.want)
		}
	}
}
