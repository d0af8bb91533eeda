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

package apiservers

import (
	"errors"
	"testing"

	"k8s.io/apimachinery/pkg/util/version"
)

// The control plane has two nodes.
func TestJudge(t *testing.T) {
	at := func(name, text string) Server { return Server{Name: name, Version: version.MustParseMajorMinor(text)} }
	silent := Server{Name: "c", Err: errors.New("connection refused")}
	const unknown = "it is unknown whether a kube-apiserver is older "
	for _, test := range []struct {
		name, leader string
		survey       Survey
		want         Verdict
	}{
		{"all are as new as the leader", "1.37.0", Survey{Servers: []Server{at("a", "1.37"), at("b", "1.37")}},
			Verdict{Safe, "no kube-apiserver is older than 1.37 (2 of 2 answered)"}},
		{"patch versions do not count", "1.37.2", Survey{Servers: []Server{at("a", "1.37"), at("b", "1.37"), at("c", "1.38")}},
			Verdict{Safe, "no kube-apiserver is older than 1.37 (3 of 3 answered)"}},
		{"versions compare as numbers", "1.99.0", Survey{Servers: []Server{at("a", "1.100"), at("b", "1.99")}},
			Verdict{Safe, "no kube-apiserver is older than 1.99 (2 of 2 answered)"}},
		{"one is older", "1.37.0", Survey{Servers: []Server{at("a", "1.37"), at("b", "1.36")}},
			Verdict{Skewed, "kube-apiserver b is at version 1.36"}},
		{"two are older", "1.37.0", Survey{Servers: []Server{at("a", "1.35"), at("b", "1.36")}},
			Verdict{Skewed, "kube-apiserver a is at version 1.35, and kube-apiserver b is at version 1.36"}},
		{"an older one counts for more than a silent one", "1.37.0", Survey{Servers: []Server{silent, at("b", "1.36")}},
			Verdict{Skewed, "kube-apiserver b is at version 1.36"}},
		{"a silent one may be older", "1.37.0", Survey{Servers: []Server{at("a", "1.37"), silent}},
			Verdict{Unknown, unknown + "(kube-apiserver c: connection refused)"}},
		{"one that was not found may be older", "1.37.0", Survey{Servers: []Server{at("a", "1.37")}, Err: errors.New("one is missing")},
			Verdict{Unknown, unknown + "(one is missing)"}},
		{"one that has deleted its Lease may be older", "1.37.0", Survey{Servers: []Server{at("a", "1.37")}},
			Verdict{Unknown, unknown + "(2 nodes have candidates, and the kube-apiservers of only 1 have an identity Lease)"}},
		{"none is known", "1.37.0", Survey{}, Verdict{Unknown, unknown + "(no kube-apiserver has an identity Lease)"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			if got := test.survey.Judge(version.MustParse(test.leader), 2); got != test.want {
				t.Errorf("got %+v, want %+v", got, test.want)
			}
		})
	}
}
