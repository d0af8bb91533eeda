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

	corev1 "k8s.io/api/core/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// rankingImages makes apps/job an adopted lease with that strategy, whose leader and standby run these images.
func rankingImages(strategyName, leader, standby string, changes ...podChange) func(*Facts) {
	withImages := func(pods map[string]*corev1.Pod) {
		pods["web-1"].Spec.Containers[0].Image = leader
		pods["web-2"].Spec.Containers[0].Image = standby
	}
	return all(adoptedWith(append(changes, withImages)...), onLease(v1alpha1.StrategyOverrideAnnotation, string(strategy.FullName(strategyName))))
}

func TestPodsWithoutVersions(t *testing.T) {
	const digest, tagged = "example.com/web@sha256:0a", "example.com/web:v1.34.3@sha256:0a"
	const commit = "web:3f2a1bc"
	const warning, note = "warning adopted-versions-needed", "note adopted-versions-missing"
	labelled := func(key, value string) podChange {
		return func(pods map[string]*corev1.Pod) {
			pods["web-1"].Labels[key] = value
			pods["web-2"].Labels[key] = value
		}
	}
	standbyIsHook := func(pods map[string]*corev1.Pod) { pods["web-2"].Spec.RestartPolicy = corev1.RestartPolicyNever }
	for name, test := range map[string]struct {
		change     func(*Facts)
		want, says string
	}{
		"digests":              {rankingImages("OldestMinorVersion", digest, digest), warning, "image web@sha256:0a of Pods web-1, web-2"},
		"one of two":           {rankingImages("OldestMinorVersion", tagged, "web:latest"), warning, "image web:latest of Pod web-2"},
		"the newest":           {rankingImages("NewestBinaryVersion", "web:3f2a1bc", digest), warning, "images web:3f2a1bc, web@sha256:0a of"},
		"a control plane":      {rankingImages("OldestEmulationVersion", digest, digest, labelled("component", "kube-scheduler")), warning, "OldestEmulationVersion"},
		"a workload's default": {rankingImages("OldestEmulationVersion", digest, digest), note, "OldestEmulationVersion"},
		"commit tags":          {rankingImages("OldestMinorVersion", commit, commit), warning, "image web:3f2a1bc of"},
		"commits by default":   {rankingImages("OldestEmulationVersion", commit, commit), note, "OldestEmulationVersion"},
		"Spread":               {rankingImages("Spread", commit, commit), note, "Spread"},
		"a spread component":   {rankingImages("Spread", commit, commit, labelled("component", "kube-scheduler")), warning, "Spread"},
		"a sticky component":   {change: rankingImages("Sticky", commit, commit, labelled("component", "kube-scheduler"))},
		"tags":                 {change: rankingImages("OldestMinorVersion", tagged, tagged)},
		"four numbers":         {change: rankingImages("OldestMinorVersion", "web:1.34.3.1", "web:1.34.3.2")},
		"labels":               {change: rankingImages("OldestMinorVersion", digest, digest, labelled("app.kubernetes.io/version", "1.34.3"))},
		"no replica":           {change: rankingImages("OldestMinorVersion", tagged, digest, standbyIsHook)},
		"Rollout":              {change: rankingImages("Rollout", digest, digest)},
	} {
		t.Run(name, func(t *testing.T) {
			f := healthy()
			test.change(f)
			if got := strings.Join(problemsOf(f, "adoptions"), ", "); got != test.want {
				t.Errorf("got %q, want %q", got, test.want)
			}
			if !slices.ContainsFunc(Examine(f), func(found Finding) bool {
				return found.Check == "adoptions" && strings.Contains(found.Found, test.says)
			}) {
				t.Errorf("no finding says %q", test.says)
			}
		})
	}
}
