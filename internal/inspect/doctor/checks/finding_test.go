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

package checks

import "testing"

func TestOnlyWholeWordsArePlaceholders(t *testing.T) {
	v := values{"NAMESPACE": "apps", "NAME": "orders", "SUBJECT": "$1 NAME"}
	for text, want := range map[string]string{
		"set POD_NAME and POD_NAMESPACE":  "set POD_NAME and POD_NAMESPACE",
		"HOSTNAME, NAMES and NAME_PREFIX": "HOSTNAME, NAMES and NAME_PREFIX",
		"`fencing-tokens.NAMESPACE.NAME`": "`fencing-tokens.apps.orders`",
		"explain NAMESPACE/NAME":          "explain apps/orders",
		"SUBJECT at VERSION":              "$1 NAME at VERSION",
	} {
		if got := v.fill(text); got != want {
			t.Errorf("%q became %q, want %q", text, got, want)
		}
	}
}

func TestValuesStayArguments(t *testing.T) {
	v := values{"NAMESPACE": "apps", "NAME": "x;>ran $(id)", "NAMES": "a --all"}
	for text, want := range map[string]string{
		"Read NAME: `kubectl -n NAMESPACE logs NAME`": "Read x;>ran $(id): `kubectl -n apps logs 'x;>ran $(id)'`",
		"`explain NAMESPACE/NAME | less`":             "`explain 'apps/x;>ran $(id)' | less`",
		"`kubectl delete lease NAMES`":                "`kubectl delete lease -- a --all`",
	} {
		if got := v.fill(text); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
