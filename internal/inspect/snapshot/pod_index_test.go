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

package snapshot

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"pgregory.net/rapid"

	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// The index finds what a look at every Pod finds, also after Pods were read again with other labels.
func TestPodIndex(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		name, value := rapid.StringMatching(`[aB1]([-.][aB1]){0,2}`), rapid.SampledFrom([]string{"x", "y", "z"})
		c := NewCluster()
		for range rapid.IntRange(0, 20).Draw(t, "pods") {
			c.addPod(&corev1.Pod{
				Namespace: "ns", Name: name.Draw(t, "name"), Labels: rapid.MapOf(value, value).Draw(t, "labels"),
				Spec: corev1.PodSpec{NodeName: name.Draw(t, "node"), HostNetwork: rapid.Bool().Draw(t, "hostNetwork")},
			})
		}
		selector, err := labels.Parse(rapid.SampledFrom([]string{"x=y", "x in (y,z),y=x", "x!=y", "x", "x=y,!z"}).Draw(t, "selector"))
		want := slices.DeleteFunc(c.Pods("ns"), func(p *corev1.Pod) bool { return !selector.Matches(labels.Set(p.Labels)) })
		if got := c.PodsMatching("ns", selector); err != nil || !slices.Equal(got, want) {
			t.Errorf("%s matches %d Pods, want %d: %v", selector, len(got), len(want), err)
		}
		identity := name.Draw(t, "identity") + rapid.SampledFrom([]string{"", "_1", "1"}).Draw(t, "suffix")
		named := c.PodsNamedBy(identity, "")
		for _, p := range c.Pods("") {
			matches := protocol.HostMatchLength(identity, slices.Concat(podinfo.HostsOf(p), podinfo.NodeHosts(p.Spec.NodeName))...) > 0
			if matches && !slices.Contains(named, p) {
				t.Errorf("%s names Pod %s on %s", identity, p.Name, p.Spec.NodeName)
			}
		}
	})
}
