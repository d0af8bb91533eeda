// Copyright The lease-coordinator Authors.
//
// Licensed under the Apache License, Version 2.0 (the "License");
// you may not use this file except in compliance with the License.
// You may obtain a copy of the License at
//
//	http://www.apache.org/licenses/LICENSE-2.0
//
// Unless required by applicable law or agreed to in writing, software
// distributed under the License is distributed on an "AS IS" BASIS,
// WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
// See the License for the specific language governing permissions and
// limitations under the License.

package sharding

import (
	"fmt"
	"testing"

	coordinationv1 "k8s.io/api/coordination/v1"
	server "k8s.io/apiserver/pkg/sharding"
)

func TestParse(t *testing.T) {
	for text, want := range map[string]Shard{"": {}, "1/1": {1, 1}, "2/4": {2, 4}, "1000/1000": {1000, 1000}} {
		if s, err := Parse(text); err != nil || s != want {
			t.Errorf("%q is shard %v (%v), want %v", text, s, err, want)
		}
	}
	for _, text := range []string{"0/4", "5/4", "1", "/4", "1/", "1/4/2", "-1/4", "a/b", "1/1001"} {
		if s, err := Parse(text); err == nil {
			t.Errorf("%q is shard %v", text, s)
		}
	}
}

// Each namespace belongs to one shard, and kube-apiserver's own code reads the selector and agrees.
func TestShards(t *testing.T) {
	for _, of := range []int{1, 2, 3, 4, 7, 1000} {
		var counts = map[int]int{}
		selectors := map[int]func(string) bool{}
		for n := 1; n <= of; n++ {
			parsed, err := server.Parse(Shard{n, of}.Selector("kube-system"))
			if err != nil {
				t.Fatal(err)
			}
			selectors[n] = func(namespace string) bool {
				in, err := parsed.Matches(&coordinationv1.Lease{Namespace: namespace})
				if err != nil {
					t.Fatal(err)
				}
				return in
			}
			if !selectors[n]("kube-system") {
				t.Errorf("shard %d/%d is not sent kube-system, which it asks for besides", n, of)
			}
		}
		for i := range 2000 {
			namespace, owners := fmt.Sprintf("team-%d-prod", i), 0
			for n := 1; n <= of; n++ {
				s := Shard{n, of}
				if s.Has(namespace) {
					owners++
					counts[n]++
				}
				if s.Has(namespace) != selectors[n](namespace) {
					t.Errorf("shard %d/%d has %s: %t; the server disagrees", n, of, namespace, s.Has(namespace))
				}
			}
			if owners != 1 {
				t.Errorf("%s belongs to %d of %d shards", namespace, owners, of)
			}
		}
		if of <= 7 {
			for n, count := range counts {
				if fair := 2000 / of; count < fair*3/4 || count > fair*5/4 {
					t.Errorf("shard %d/%d has %d of 2000 namespaces", n, of, count)
				}
			}
		}
	}
	if whole := (Shard{}); !whole.Has("any") || whole.Selector("kube-system") != "" {
		t.Error("the whole cluster leaves something out")
	}
}

func TestLock(t *testing.T) {
	for _, s := range []Shard{{}, {1, 4}, {10, 12}} {
		if name, of := OfLock(s.Lock("lease-coordinator")); name != "lease-coordinator" || of != s {
			t.Errorf("the lock of shard %v, %s, is of %q, %v", s, s.Lock("lease-coordinator"), name, of)
		}
	}
	if name, of := OfLock("a-9-of-4"); name != "a-9-of-4" || of != (Shard{}) {
		t.Errorf("a-9-of-4 is the lock %q of shard %v", name, of)
	}
}
