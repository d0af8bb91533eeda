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

package podinfo

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/lease-coordinator/coordinator/internal/protocol"
)

func TestCoveringSelector(t *testing.T) {
	for given, want := range map[string]string{
		"app=a,!canary":                     "app=a,!canary",
		"app=a,!canary;app=a,!canary":       "app=a,!canary",
		"app=b;app==a;app in (a,c),tier=db": "app in (a,b,c)",
		"app=a,team=x;app=b,team=x":         "app in (a,b),team in (x)",
		"app=;app=a":                        "app in (,a)",
		"app=a;name=a":                      "",
		"app=a;app!=b":                      "",
		"app;app=b":                         "",
	} {
		var selectors []labels.Selector
		for text := range strings.SplitSeq(given, ";") {
			selector, err := protocol.ParseSelector(text)
			if err != nil {
				t.Fatal(err)
			}
			selectors = append(selectors, selector)
		}
		got := CoveringSelector(selectors)
		if _, err := labels.Parse(got); got != want || err != nil {
			t.Errorf("%s: got %q (%v), want %q", given, got, err, want)
		}
	}
}

func TestDistinguishingTerm(t *testing.T) {
	pods := func(all string) (pods []*corev1.Pod) {
		for text := range strings.FieldsSeq(all) {
			set, err := labels.ConvertSelectorToLabelsMap(text)
			if err != nil {
				t.Fatal(err)
			}
			pods = append(pods, &corev1.Pod{Labels: set})
		}
		return pods
	}
	for _, test := range []struct{ own, others, want string }{
		{"app=x,shard=", "app=x,shard=a app=x,shard=b", "shard="},
		{"app=x", "app=x,shard=a", "!shard"},
		{"app=x,pod-template-hash=1,version=1", "app=x,pod-template-hash=2,version=2", ""},
		{"app=x,zone=a app=x,zone=b", "app=x,zone=c", ""},
		{"app=x,shard=a", "app=x,shard=b app=x,shard=a", ""},
	} {
		if got := DistinguishingTerm(pods(test.own), pods(test.others)); got != test.want {
			t.Errorf("%s beside %s: got %q, want %q", test.own, test.others, got, test.want)
		}
	}
}
