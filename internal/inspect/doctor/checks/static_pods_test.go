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

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

const oldestMinor = "--lease-strategy=kube-system/kube-scheduler=OldestMinorVersion"

// staticOn returns a coordinator that has run on a node for a day.
func staticOn(node, settings string, changes ...func(*StaticPod)) StaticPod {
	p := StaticPod{
		Pod: Pod{"kube-system", "lease-coordinator-" + node, "lease-coordinator:v1"}, Node: node, Created: now.Add(-24 * time.Hour),
		Lock: inTreeKey, Settings: strings.Fields(settings),
	}
	for _, change := range changes {
		change(&p)
	}
	return p
}

// staticPods sets the static coordinators of a control plane on cp-1 and cp-2.
func staticPods(pods ...StaticPod) func(*Facts) {
	return func(f *Facts) {
		f.Pods.Static = pods
		for _, node := range []string{"cp-1", "cp-2"} {
			mirror := metav1.ObjectMeta{Annotations: map[string]string{corev1.MirrorPodAnnotationKey: "hash"}}
			f.ControlPlane.Servers = append(f.ControlPlane.Servers, &corev1.Pod{ObjectMeta: mirror, Spec: corev1.PodSpec{NodeName: node}})
		}
	}
}

func TestStaticPods(t *testing.T) {
	created := func(ago time.Duration) func(*StaticPod) { return func(p *StaticPod) { p.Created = now.Add(-ago) } }
	newImage := func(p *StaticPod) { p.Image = "lease-coordinator:v2" }
	otherLock := func(p *StaticPod) { p.Lock = ownKey }
	otherManifest := func(p *StaticPod) { p.Name = "tenant-" + p.Node }
	hostedServer := func(f *Facts) {
		f.ControlPlane.Servers = append(f.ControlPlane.Servers, &corev1.Pod{Spec: corev1.PodSpec{NodeName: "worker"}})
	}
	first := staticOn("cp-1", oldestMinor)
	const (
		two     = "ok: 2 static Pods"
		lacking = "warning: " + oldestMinor + " is set on cp-1, but not on cp-2"
	)
	for name, test := range map[string]struct {
		change func(*Facts)
		want   []string
	}{
		"a Deployment needs no Pod on each node":  {staticPods(), []string{"ok: no coordinator runs as a static Pod"}},
		"all nodes agree":                         {staticPods(first, staticOn("cp-2", oldestMinor)), []string{two}},
		"a node has none":                         {staticPods(first), []string{"warning: Node cp-2 runs kube-apiserver, but no coordinator"}},
		"another cluster's server needs none":     {all(staticPods(first, staticOn("cp-2", oldestMinor)), hostedServer), []string{two}},
		"a new node lacks a flag":                 {staticPods(first, staticOn("cp-2", "", created(time.Second))), []string{lacking}},
		"a release brings other flags":            {staticPods(first, staticOn("cp-2", "", newImage, created(maxRolloutStep-time.Second))), []string{two}},
		"that update has stopped":                 {staticPods(first, staticOn("cp-2", "", newImage, created(maxRolloutStep))), []string{lacking}},
		"only the images differ":                  {staticPods(first, staticOn("cp-2", oldestMinor, newImage)), []string{two}},
		"each node has a shard":                   {staticPods(staticOn("cp-1", "--shard=1/2"), staticOn("cp-2", "--shard=2/2", otherLock)), []string{two}},
		"a second installation has its own flags": {staticPods(first, staticOn("cp-2", oldestMinor), staticOn("cp-2", "--config=/b", otherManifest)), []string{"ok: 3 static Pods"}},
		"values differ": {
			staticPods(staticOn("cp-2", "--min-term=1s --watch-pods=true"), staticOn("cp-1", "--min-term=2s --watch-pods=true")),
			[]string{"warning: --min-term=1s is set on cp-2, but not on cp-1; --min-term=2s is set on cp-1, but not on cp-2"},
		},
		"a Pod's flags are invalid": {
			staticPods(first, staticOn("cp-2", "", func(p *StaticPod) { p.Unknown = "invalid" })),
			[]string{"unchecked: Pod kube-system/lease-coordinator-cp-2 not checked: invalid"},
		},
		"the control plane cannot be read": {
			func(f *Facts) { f.Pods.Static, f.ControlPlane.Unknown = []StaticPod{first}, "forbidden" }, []string{"unchecked: not checked: forbidden"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			facts := &Facts{Now: now}
			test.change(facts)
			var found findings
			checkStaticPods(&examination{Facts: facts}, &found)
			var got []string
			for _, f := range found.list {
				got = append(got, string(f.Severity)+": "+strings.TrimSpace(f.Object+" "+f.Found))
			}
			if !slices.Equal(got, test.want) {
				t.Errorf("found %q, want %q", got, test.want)
			}
		})
	}
}
