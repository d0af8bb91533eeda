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
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lease-coordinator/coordinator/internal/inspect/doctor"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
)

// twinVerdict is what doctor said of a twin while that did not change.
type twinVerdict struct {
	// down says that no replica worked.
	down bool
	// findings are about the twin's namespace. The other twins share the cluster, so the exit code says nothing about this one.
	findings []checks.Finding
}

// fails leaves out warnings, since a recent crash rightly causes some.
func (v twinVerdict) fails() bool {
	return slices.ContainsFunc(v.findings, func(f checks.Finding) bool { return f.Severity == checks.Error })
}

// examine runs doctor. An outage may take a lease duration and an election to show, but a twin that works gets no second opinion.
func (w *twin) examine(ctx context.Context) (twinVerdict, error) {
	for began := time.Now(); ; {
		before := w.latestSample()
		_, said := w.cluster.Nodes[0].Leasectl(ctx, "doctor", "--watch=0", "--request-timeout="+patience.String(), "--namespace="+w.namespace, "-o=json")
		ended := time.Now()
		var report doctor.Report
		if err := json.NewDecoder(strings.NewReader(said)).Decode(&report); err != nil {
			return twinVerdict{}, fmt.Errorf("reading doctor's report: %w: %s", err, said)
		}
		if err := w.await(ctx, "a sample after doctor", func(now twinSample) bool { return now.at.After(ended) }); err != nil {
			return twinVerdict{}, err
		}
		v := twinVerdict{down: before.working == nil}
		v.findings = slices.DeleteFunc(report.Findings, func(f checks.Finding) bool { return !strings.Contains(f.Object, " "+w.namespace+"/") })
		steady := v.down == (w.latestSample().working == nil)
		if steady && (!v.down || v.fails()) || time.Since(began) > patience {
			return v, nil
		}
	}
}

func doctorFailsExactlyWhenDown(t *testing.T, c twinCell) {
	if v := c.verdict; v.fails() != v.down {
		t.Errorf("the controller is down: %t, but doctor reports an error: %t; it found %+v", v.down, v.fails(), v.findings)
	}
}
