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

package route

import (
	"errors"
	"fmt"
	"net/netip"
	"strconv"
	"testing"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/types"
	"pgregory.net/rapid"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/test/support/fakeapi"
)

func sliceOf(n int, ports ...discoveryv1.EndpointPort) *slice {
	return &slice{
		service: "web", ports: ports, address: netip.MustParseAddr(fmt.Sprintf("10.0.0.%d", n)),
		pod: pod{namespace: "ns", name: fmt.Sprintf("web-%d", n), node: "node", uid: types.UID(fmt.Sprintf("uid-%d", n))},
	}
}

func port(name string, number int32) discoveryv1.EndpointPort {
	return discoveryv1.EndpointPort{Name: &name, Port: &number, Protocol: new(corev1.ProtocolTCP)}
}

// written returns an EndpointSlice as it is in the term of that token.
func written(token string, ports []discoveryv1.EndpointPort, endpoints ...discoveryv1.Endpoint) *discoveryv1.EndpointSlice {
	return &discoveryv1.EndpointSlice{
		Name: "web-ipv4", ResourceVersion: "7",
		Labels:      map[string]string{discoveryv1.LabelServiceName: "web", discoveryv1.LabelManagedBy: v1alpha1.EndpointSliceManager},
		Annotations: map[string]string{v1alpha1.FencingTokenAnnotation: token},
		AddressType: discoveryv1.AddressTypeIPv4, Ports: ports, Endpoints: endpoints,
	}
}

func TestSlicePlan(t *testing.T) {
	own, other, http := sliceOf(1), sliceOf(2), []discoveryv1.EndpointPort{port("http", 80)}
	shipped := written("", http)
	shipped.Annotations = nil
	labelled := written("100", http, own.endpoint())
	labelled.Labels = map[string]string{"app": "web"}
	labelledToo := written("100", http, own.endpoint())
	labelledToo.Labels["app"] = "web"
	for _, test := range []struct {
		name  string
		there *discoveryv1.EndpointSlice
		leads bool
		// want is what it becomes; nil if nothing is written.
		want  *discoveryv1.EndpointSlice
		later bool
	}{
		{"as it was shipped", shipped, true, written("100", http, own.endpoint()), false},
		{"after the former leader's term", written("99", http), true, written("100", http, own.endpoint()), false},
		{"after a crash", written("99", http, other.endpoint()), true, written("100", http, own.endpoint()), false},
		{"after a crash in the same Pod", written("99", http, own.endpoint()), true, written("100", http, own.endpoint()), false},
		{"as it is to be", written("100", http, own.endpoint()), true, nil, false},
		{"with an address added by hand", written("100", http, own.endpoint(), other.endpoint()), true, written("100", http, own.endpoint()), false},
		{"emptied by hand", written("100", http), true, written("100", http, own.endpoint()), false},
		{"without our labels", labelled, true, labelledToo, false},
		{"with a token that is none", written("soon", http), true, written("100", http, own.endpoint()), false},
		{"of a later term with as many digits", written("101", http, other.endpoint()), true, nil, true},
		{"of a later term with more digits", written("1000", http), true, nil, true},

		{"at the end", written("100", http, own.endpoint()), false, written("100", http), false},
		{"at the end, emptied already", written("100", http), false, nil, false},
		{"at the end, never written", written("99", http), false, written("100", http), false},
		{"at the end, but of a later term", written("101", http, other.endpoint()), false, nil, true},
	} {
		t.Run(test.name, func(t *testing.T) {
			before := test.there.DeepCopy()
			p, err := own.plan(test.there, "100", test.leads)
			if errors.Is(err, errLater) != test.later || err != nil && !test.later {
				t.Fatal(err)
			}
			if !equality.Semantic.DeepEqual(before, test.there) {
				t.Error("the object was changed in place")
			}
			if p == nil || test.want == nil {
				if p != nil || test.want != nil {
					t.Errorf("writes %v, want %v", p, test.want)
				}
				return
			}
			if got := patched(test.there, p); !equality.Semantic.DeepEqual(got, test.want) {
				t.Errorf("becomes %v\nwant %v", got, test.want)
			}
			if p["metadata"].(patch)["resourceVersion"] != "7" {
				t.Errorf("writes to any version: %v", p)
			}
		})
	}
	t.Run("with ports of the flag", func(t *testing.T) {
		own := sliceOf(1, port("", 8080))
		p, err := own.plan(written("99", http), "100", true)
		if got := patched(written("99", http), p); err != nil || !equality.Semantic.DeepEqual(got, written("100", own.ports, own.endpoint())) {
			t.Errorf("becomes %v, %v", got, err)
		}
	})
}

// patched returns an object as the API server would store it.
func patched[T any](there *T, p patch) *T {
	var target, with patch
	fakeapi.Convert(there, &target)
	fakeapi.Convert(p, &with)
	merged := fakeapi.MergePatch(target, with)
	var got T
	fakeapi.Convert(merged, &got)
	return &got
}

// Whatever leaders of several terms read and write, in whatever order that arrives, an EndpointSlice has the address of one
// leader at most, and once a later term has been written, never that of an earlier one. The last leader gets through.
func TestSliceNeverGoesBack(t *testing.T) {
	type write struct {
		patch patch
		by    int
	}
	rapid.Check(t, func(t *rapid.T) {
		there, version := written("1", nil), 7
		last, highest := 1, 1
		var underWay []write
		deliver := func(w write) {
			if w.patch["metadata"].(patch)["resourceVersion"] != there.ResourceVersion {
				return
			}
			there, version = patched(there, w.patch), version+1
			there.ResourceVersion = strconv.Itoa(version)
			if w.by < highest {
				t.Fatalf("the leader of term %d wrote after that of term %d: %v", w.by, highest, there)
			}
			highest = w.by
			if len(there.Endpoints) > 1 || len(there.Endpoints) == 1 && there.Endpoints[0].Addresses[0] != sliceOf(w.by).address.String() {
				t.Fatalf("in term %d: %v", w.by, there.Endpoints)
			}
		}
		plan := func(by int, leads bool) *write {
			p, err := sliceOf(by).plan(there, strconv.Itoa(by), leads)
			if err != nil && !errors.Is(err, errLater) {
				t.Fatal(err)
			}
			if p == nil {
				return nil
			}
			return &write{p, by}
		}
		t.Repeat(map[string]func(*rapid.T){
			"a term begins": func(*rapid.T) { last++ },
			"a leader of any term writes": func(t *rapid.T) {
				if w := plan(rapid.IntRange(1, last).Draw(t, "term"), rapid.Bool().Draw(t, "leads")); w != nil {
					underWay = append(underWay, *w)
				}
			},
			"a write arrives": func(t *rapid.T) {
				if len(underWay) == 0 {
					t.Skip()
				}
				deliver(rapid.SampledFrom(underWay).Draw(t, "write"))
			},
		})
		if w := plan(last, true); w != nil {
			deliver(*w)
		}
		if len(there.Endpoints) != 1 || highest != last {
			t.Fatalf("the last leader is not found: %v", there)
		}
	})
}

func TestLabelPlan(t *testing.T) {
	l := &label{key: "role", value: "leader", lease: "ns/web", pod: pod{name: "web-1", uid: "uid-1"}}
	of := func(value, mark string) *corev1.Pod {
		p := &corev1.Pod{Name: "web-1", ResourceVersion: "7", Labels: map[string]string{"app": "web"}}
		if value != "" {
			p.Labels["role"] = value
		}
		if mark != "" {
			p.Annotations = map[string]string{"role": mark}
		}
		return p
	}
	for _, test := range []struct {
		name  string
		there *corev1.Pod
		leads bool
		want  *corev1.Pod
		later bool
	}{
		{"never led", of("", ""), true, of("leader", "ns/web 100"), false},
		{"led before", of("", "ns/web 99"), true, of("leader", "ns/web 100"), false},
		{"crashed while it led", of("leader", "ns/web 99"), true, of("leader", "ns/web 100"), false},
		{"as it is to be", of("leader", "ns/web 100"), true, nil, false},
		{"taken by hand", of("", "ns/web 100"), true, of("leader", "ns/web 100"), false},
		{"changed by hand", of("follower", "ns/web 100"), true, of("leader", "ns/web 100"), false},
		{"another lease's", of("leader", "ns/web-2 500"), true, of("leader", "ns/web 100"), false},
		{"of a later term", of("", "ns/web 101"), true, nil, true},
		{"at the end", of("leader", "ns/web 100"), false, of("", "ns/web 100"), false},
		{"at the end, taken already", of("", "ns/web 100"), false, nil, false},
		{"at the end, while the label may be in progress", of("", ""), false, of("", "ns/web 100"), false},
		{"a former leader's", of("leader", "ns/web 99"), false, of("", "ns/web 100"), false},
	} {
		t.Run(test.name, func(t *testing.T) {
			p, err := l.plan(test.there, "100", test.leads)
			if errors.Is(err, errLater) != test.later || err != nil && !test.later {
				t.Fatal(err)
			}
			switch {
			case p == nil && test.want == nil:
			case p == nil || test.want == nil:
				t.Errorf("writes %v, want %v", p, test.want)
			case !equality.Semantic.DeepEqual(patched(test.there, p), test.want):
				t.Errorf("becomes %v\nwant %v", patched(test.there, p), test.want)
			case p["metadata"].(patch)["resourceVersion"] != "7":
				t.Errorf("writes to any version: %v", p)
			}
		})
	}
}
