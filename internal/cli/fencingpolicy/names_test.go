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

package fencingpolicy

import (
	"strings"
	"testing"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"pgregory.net/rapid"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// attempt is a request of a Pod, whose UID is its name, while a Lease has that holder.
type attempt struct {
	holder, pod, node string
	notes             map[string]string
	steered           bool
}

func (a attempt) lease() *coordinationv1.Lease {
	l := &coordinationv1.Lease{Spec: coordinationv1.LeaseSpec{
		HolderIdentity: &a.holder, AcquireTime: protocol.Stamp(1).MicroTime(), RenewTime: protocol.Stamp(2).MicroTime(),
	}}
	l.Annotations = a.notes
	if a.steered {
		l.Labels = map[string]string{v1alpha1.SteeredLabel: "true"}
	}
	return l
}

func (a attempt) refusal(t interface{ Fatalf(string, ...any) }, p *policy) string {
	lease, err := runtime.DefaultUnstructuredConverter.ToUnstructured(a.lease())
	if err != nil {
		t.Fatalf("%v", err)
	}
	user, extra := object{"username": application}, object{}
	for key, value := range map[string]string{"pod-name": a.pod, "pod-uid": a.pod, "node-name": a.node} {
		if value != "" {
			extra["authentication.kubernetes.io/"+key], user["extra"] = []string{value}, extra
		}
	}
	return p.refusal(t, object{"request": object{"userInfo": user}, "params": lease})
}

func TestPodsByName(t *testing.T) {
	pods := written(t, "fencing-pods")
	matched := func(value string) map[string]string { return map[string]string{v1alpha1.MatchedPodAnnotation: value} }
	revoked := map[string]string{v1alpha1.RevokedHolderAnnotation: "web-1"}
	token := map[string]string{v1alpha1.FencingTokenAnnotation: "7"}
	recorded := map[string]string{v1alpha1.HolderPodAnnotation: "web-1_x web-2 web-2"}
	long := strings.Repeat("a", 62)
	for name, test := range map[string]struct {
		attempt
		passes bool
	}{
		"HOST_SUFFIX":                     {attempt{holder: "web-1_x", pod: "web-1"}, true},
		"the Pod's name":                  {attempt{holder: "web-1", pod: "web-1"}, true},
		"a standby":                       {attempt{holder: "web-1_x", pod: "web-2", node: "n1"}, false},
		"a longer number":                 {attempt{holder: "web-10", pod: "web-1"}, false},
		"a longer host":                   {attempt{holder: "web-1-b_x", pod: "web-1"}, false},
		"cert-manager":                    {attempt{holder: "web-1-external-cert-manager-controller", pod: "web-1"}, true},
		"a shortened host name":           {attempt{holder: long + "_x", pod: long + "-b"}, true},
		"the node, in another spelling":   {attempt{holder: "N1-example-com", pod: "web-1", node: "n1.example.com"}, true},
		"the node without its domain":     {attempt{holder: "n1_x", pod: "web-1", node: "n1.example.com"}, true},
		"the node with a domain":          {attempt{holder: "n1.example.com_x", pod: "web-1", node: "n1"}, true},
		"another node":                    {attempt{holder: "n10_x", pod: "web-1", node: "n1"}, false},
		"no name":                         {attempt{holder: "_x", pod: "web-1"}, false},
		"matched":                         {attempt{holder: "custom_x", pod: "web-1", notes: matched("custom_x web-1")}, true},
		"matched to a longer name":        {attempt{holder: "web-1-b", pod: "web-1", notes: matched("web-1-b web-1-b")}, false},
		"an earlier holder's match":       {attempt{holder: "web-2-x", pod: "web-1", notes: matched("web-1-x web-1")}, false},
		"the new holder meanwhile":        {attempt{holder: "web-2-x", pod: "web-2", notes: matched("web-1-x web-1")}, true},
		"the next Pod of a node":          {attempt{holder: "n1", pod: "web-2", node: "n1", notes: matched("n1 web-1")}, true},
		"a request without a Pod":         {attempt{holder: "web-1_x"}, false},
		"vacant":                          {attempt{pod: "web-1", notes: matched(" web-1")}, false},
		"revoked, and finishing":          {attempt{holder: v1alpha1.RevokedHolder, pod: "web-1", notes: revoked}, true},
		"revoked, and named like us":      {attempt{holder: v1alpha1.RevokedHolder, pod: "lease-coordinator", notes: revoked}, false},
		"registered":                      {attempt{holder: "web-1", pod: "web-1", notes: token}, false},
		"registered, without a Pod":       {attempt{holder: "web-1", notes: token}, false},
		"adopted, with an old token":      {attempt{holder: "web-1", pod: "web-1", notes: token, steered: true}, true},
		"the recorded Pod":                {attempt{holder: "web-1_x", pod: "web-2", notes: recorded}, true},
		"named, but not the recorded Pod": {attempt{holder: "web-1_x", pod: "web-1", notes: recorded}, false},
	} {
		t.Run(name, func(t *testing.T) {
			if got := test.refusal(t, pods); (got == "") != test.passes {
				t.Errorf("refusal %q, want to pass: %t", got, test.passes)
			}
		})
	}
	for holder, want := range map[string]string{
		"":        `lease "shop/importer" has no holder`,
		`' || "x`: `lease "shop/importer" is held by "' || "x", not by Pod "web-1"`,
	} {
		if got := (attempt{holder: holder, pod: "web-1"}).refusal(t, pods); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

// doctor judges by podinfo.PassesFencingByName.
func TestDoctorAgrees(t *testing.T) {
	pods := written(t, "fencing-pods")
	names := rapid.StringMatching(`(a{61})?[ab]([-.]?[ab]){0,2}`)
	rapid.Check(t, func(t *rapid.T) {
		a := attempt{pod: names.Draw(t, "pod"), node: names.Draw(t, "node")}
		host := rapid.SampledFrom([]string{a.pod, a.node, strings.ToUpper(a.node), names.Draw(t, "other"), v1alpha1.RevokedHolder, ""})
		a.holder = host.Draw(t, "host") + rapid.StringMatching(`[-._aBé]{0,3}`).Draw(t, "suffix")
		a.notes = map[string]string{
			v1alpha1.MatchedPodAnnotation:    rapid.SampledFrom([]string{"", "c ", a.holder + " "}).Draw(t, "matched") + host.Draw(t, "to"),
			v1alpha1.RevokedHolderAnnotation: host.Draw(t, "revoked"),
		}
		if got := a.refusal(t, pods); (got == "") != podinfo.PassesFencingByName(a.lease(), a.pod, a.node) {
			t.Errorf("%+v: the policy says %q", a, got)
		}
	})
}
