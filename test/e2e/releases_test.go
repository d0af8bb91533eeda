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

package e2e

import (
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
	"github.com/lease-coordinator/coordinator/test/e2e/compatibility"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/support/prerequisite"
)

var releases = flag.String("releases", compatibility.SupportedReleases, "the releases of Kubernetes that TestReleases runs on")

// binariesOf returns the cached binaries of a release of Kubernetes.
func binariesOf(t *testing.T, version string) *framework.Binaries {
	t.Helper()
	binaries, err := framework.FindBinariesOf(t.Context(), version)
	if errors.Is(err, fs.ErrNotExist) {
		prerequisite.Missing(t, fmt.Errorf("%w; make test-releases RELEASES=%s gets them", err, version))
	}
	if err != nil {
		t.Fatal(err)
	}
	return binaries
}

// Everything installs and works on the real binaries of each release. An emulated version does not show that: it has the CEL
// libraries of its binary.
func TestReleases(t *testing.T) {
	t.Parallel()
	for version := range strings.FieldsSeq(compatibility.SupportedReleases) {
		t.Run(version, func(t *testing.T) {
			if !slices.Contains(strings.Fields(*releases), version) {
				t.Skipf("make test-releases RELEASES=%s runs it", version)
			}
			t.Parallel()
			binaries := binariesOf(t, version)
			t.Run("defaults", func(t *testing.T) { worksWithDefaults(t, binaries) })
			t.Run("adoption", func(t *testing.T) { adoptsController(t, binaries) })
			// The components of 1.31 register v1alpha1 LeaseCandidates, which the coordinator does not read.
			if binaries.Minor() >= 32 {
				t.Run("components", func(t *testing.T) { coordinatesComponents(t, binaries) })
			}
		})
	}
}

// worksWithDefaults uses a kube-apiserver without any feature gate or beta API.
func worksWithDefaults(t *testing.T, binaries *framework.Binaries) {
	cluster := framework.New(t, framework.Options{Binaries: binaries, NoLeaseCandidateAPI: true})
	t.Run("manifests", func(t *testing.T) { manifestsAreServed(t, cluster) })
	chartInstalls(t, cluster)
	t.Run("validation", func(t *testing.T) {
		api := newArenaOn(t, cluster).candidates(ourKind)
		for i, row := range candidateRows {
			t.Run(row.name, func(t *testing.T) { row.judge(t, api, v1alpha1.SchemeGroupVersion, fmt.Sprintf("c%d", i), ourKind) })
		}
	})
	t.Run("stored objects", func(t *testing.T) { storedObjectsStayValid(newArenaOn(t, cluster)) })
	t.Run("library", func(t *testing.T) {
		a := newArenaOn(t, cluster)
		installPolicyFor(t, a.ctx, a.node, policyKinds[2])
		startCoordinators(t, a.ctx, a.node, 1)
		a.allowWorkers()
		a.alternated(a.backAndForth(1)...)
		a.safe()
		a.tells(compatibility.Ours, compatibility.Library)
		d := newExaminee(a, framework.AdminUser).examine()
		d.has("server", "", checks.OK, "the minimum is 1.30")
		d.has("crd", "", checks.OK, "the one of this release")
	})
}

// coordinatesComponents hands off between two instances of each unmodified component.
func coordinatesComponents(t *testing.T, binaries *framework.Binaries) {
	cluster := framework.New(t, framework.Options{Binaries: binaries, CoordinatedLeaderElection: true})
	startCoordinators(t, t.Context(), cluster.Nodes[0], 1, coordinatorArgs(framework.GateOn)...)
	for name, start := range starters {
		t.Run(name, func(t *testing.T) {
			a := newArenaOn(t, cluster)
			a.lease = "kube-system/" + name
			a.record("kube-system")
			instance := func() *framework.Component {
				c, err := start(a.node)(a.ctx, framework.ComponentOptions{LeaseDuration: cellLease, RenewDeadline: cellDeadline, RetryPeriod: cellRetry, NoRestart: true})
				a.must(err)
				return c
			}
			a.waitProcess(instance().Process, time.Time{}, patience)
			next := instance()
			// It is refused until the second instance has registered.
			a.eventually("the hand-off is accepted", func() bool {
				code, _ := a.leasectlAsAdmin("handoff", name, "--yes")
				return code == 0
			})
			a.waitProcess(next.Process, time.Time{}, patience)
			a.safe()
			a.tells(compatibility.Replace, compatibility.Candidates(name))
		})
	}
}
