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

package plan

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
	"github.com/lease-coordinator/coordinator/internal/strategy"
	"github.com/lease-coordinator/coordinator/internal/strategy/cel"
)

// adoptedSchedulers is a dump of two static Pods of 1.33.4, of which the one on cp-1 leads.
func adoptedSchedulers() string {
	dump := `{"apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "metadata": {"namespace": "kube-system", "name": "kube-scheduler", "resourceVersion": "9",
		"labels": {"lease-coordinator.dev/steered": "true"},
		"annotations": {"lease-coordinator.dev/adopt": "component=kube-scheduler", "lease-coordinator.dev/selector": "component=kube-scheduler"}},
		"spec": {"holderIdentity": "cp-1_0b5e7c1e-55aa-4c0e-9d0e-2f6a1c3d4e5f", "leaseDurationSeconds": 15,
		"acquireTime": "2030-01-01T09:00:00.000000Z", "renewTime": "2030-01-01T10:00:00.000000Z"}}`
	for _, node := range []string{"cp-1", "cp-2"} {
		dump += fmt.Sprintf(`{"apiVersion": "v1", "kind": "Pod", "metadata": {"namespace": "kube-system", "name": "kube-scheduler-%s", "uid": %[1]q,
			"creationTimestamp": "2030-01-01T08:00:00Z", "labels": {"component": "kube-scheduler"}, "annotations": {"kubernetes.io/config.mirror": "x"}},
			"spec": {"nodeName": %[1]q, "hostNetwork": true, "containers": [{"name": "kube-scheduler", "image": "kube-scheduler:v1.33.4"}]},
			"status": {"containerStatuses": [{"name": "kube-scheduler", "containerID": "c://1", "state": {"running": {"startedAt": "2030-01-01T08:00:00Z"}}}]}}`, node)
	}
	return dump
}

func TestPatchReleaseOfStaticPods(t *testing.T) {
	for _, test := range []struct {
		step string
		// The first change of leader is to that version on cp-2, after a gap in that range of seconds.
		version           string
		shortest, longest float64
	}{
		{"cp-2=1.33.3", "1.33.3/1.33.0", 0, 5},
		{"cp-1=1.33.5", "1.33.4/1.33.0", 13, 25},
	} {
		c, err := snapshot.Read(strings.NewReader(adoptedSchedulers()))
		if err != nil {
			t.Fatal(err)
		}
		step, err := ParseStep(test.step)
		if err != nil {
			t.Fatal(err)
		}
		view := c.At(c.Newest(), settings(t))
		p, err := Make(c.AsRegistered(c.Newest()).At(c.Newest(), settings(t)), c.Coordinated(""), []Step{step},
			Options{Down: 10 * time.Second, Within: time.Hour, ProofOfExit: view.ProofOfExit, Pods: PodsIn(view)})
		if err != nil || len(p.Steps[len(p.Steps)-1].Changes) != 1 {
			t.Fatalf("%s: got %+v, %v; want one change", test.step, p, err)
		}
		got := p.Steps[len(p.Steps)-1].Changes[0]
		inRange := got.LeaderlessSeconds >= test.shortest && got.LeaderlessSeconds <= test.longest
		if !strings.Contains(got.To, "cp-2") || got.Version+"/"+got.EmulationVersion != test.version || !inRange {
			t.Errorf("%s: got %+v", test.step, got)
		}
	}
}

// wrappedReplicas is a dump of two replicas that use the library, of which n1 leads. versions is "binary/emulation".
func wrappedReplicas(strategyName, versions string) string {
	binary, emulation, _ := strings.Cut(versions, "/")
	dump := `{"apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "metadata": {"namespace": "shop", "name": "web", "resourceVersion": "9"},
		"spec": {"holderIdentity": "n1", "leaseDurationSeconds": 15, "acquireTime": "2030-01-01T09:00:00.000000Z", "renewTime": "2030-01-01T10:00:00.000000Z"}}`
	for _, name := range []string{"n1", "n2"} {
		dump += fmt.Sprintf(`{"apiVersion": "lease-coordinator.dev/v1alpha1", "kind": "LeaseCandidate",
			"metadata": {"namespace": "shop", "name": %q, "creationTimestamp": "2030-01-01T08:00:00Z", "annotations": {%q: %q}},
			"spec": {"leaseName": "web", "strategy": %q, "binaryVersion": %q, "emulationVersion": %q, "renewTime": "2030-01-01T10:00:00.000000Z"}}`,
			name, v1alpha1.SignalAnnotation, v1alpha1.SignalByAnnotations, strategyName, binary, emulation)
	}
	return dump
}

func TestPatchReleaseOfWrappedReplicas(t *testing.T) {
	const oldest, oldestMinor = string(v1alpha1.OldestEmulationVersion), string(v1alpha1.OldestMinorVersion)
	for name, test := range map[string]struct {
		strategy, versions, steps string
		// leader is "binary/emulation" of the last leader.
		leader string
	}{
		"a strategy that disregards patches sees no skew": {oldestMinor, "1.2.3/1.2.3", "n2=1.2.2", "1.2.3/1.2.3"},
		"nor when the newest patch fills the vacancy":     {oldestMinor, "1.2.3/1.2.3", "+n3=1.2.4 n1-", "1.2.4/1.2.4"},
		"a replica emulates its whole version":            {oldest, "1.2.3/1.2.3", "n1=1.2.4 n2=1.2.4", "1.2.4/1.2.4"},
		"also after it emulated an older release":         {oldest, "1.3.1/1.2.0", "n1=1.3.2 n2=1.3.2", "1.3.2/1.3.2"},
		"one step says nothing about the next":            {oldest, "1.2.3/1.2.3", "n1=1.2.4/1.2.0 n2=1.2.4 n1-", "1.2.4/1.2.4"},
		"replicas that emulate their minor release go on": {oldest, "1.2.3/1.2.0", "n1=1.2.4 n2=1.2.4", "1.2.4/1.2.0"},
	} {
		t.Run(name, func(t *testing.T) {
			c, err := snapshot.Read(strings.NewReader(wrappedReplicas(test.strategy, test.versions)))
			if err != nil {
				t.Fatal(err)
			}
			steps, err := ReadSteps(strings.NewReader(test.steps))
			if err != nil {
				t.Fatal(err)
			}
			p, err := Make(c.At(c.Newest(), settings(t)), c.Coordinated(""), steps, Options{Down: 10 * time.Second, Within: time.Hour})
			if err != nil {
				t.Fatal(err)
			}
			if got := p.Leaders[0].Version + "/" + p.Leaders[0].EmulationVersion; got != test.leader {
				t.Errorf("the last leader has %s, want %s", got, test.leader)
			}
			if test.strategy == oldestMinor && len(p.Skews) > 0 {
				t.Errorf("skew: %+v", p.Skews[0])
			}
		})
	}
}

func TestSkewUnderAStrategyThatReadsOnlyTheMinorVersion(t *testing.T) {
	const name = "example.com/Minor"
	minorOnly, err := cel.Compile(cel.Definition{Name: name, Prefer: []string{"semver(candidate.emulationVersion).minor()"}}, field.NewPath("s"))
	if err != nil {
		t.Fatal(err)
	}
	custom := settings(t)
	if custom.Strategies, err = strategy.NewRegistry(minorOnly); err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct {
		leader, standby string
		isSkew          bool
	}{
		{"2.0.0", "1.9.0", true},
		{"1.0.0", "0.9.0", true},
		{"10.3.0", "9.3.0", true},
		{"2027.1.0", "2026.12.0", true},
		{"2.3.1", "2.3.0", false},
	} {
		c, err := snapshot.Read(strings.NewReader(wrappedReplicas(name, test.leader+"/"+test.leader)))
		if err != nil {
			t.Fatal(err)
		}
		step, err := ParseStep("n2=" + test.standby)
		if err != nil {
			t.Fatal(err)
		}
		p, err := Make(c.At(c.Newest(), custom), c.Coordinated(""), []Step{step}, Options{Down: 10 * time.Second, Within: time.Hour})
		if err != nil {
			t.Fatal(err)
		}
		if isSkew := len(p.Skews) > 0; isSkew != test.isSkew {
			t.Errorf("%+v: skew: %t", test, isSkew)
		}
	}
}
