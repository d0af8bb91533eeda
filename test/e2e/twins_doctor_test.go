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
	"regexp"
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
	// listed is what list and explain said during an outage.
	listed string
}

// fails leaves out warnings, since a recent crash rightly causes some.
func (v twinVerdict) fails() bool {
	return slices.ContainsFunc(v.findings, func(f checks.Finding) bool { return f.Severity == checks.Error })
}

// examine runs doctor. An outage may take a lease duration and an election to show, but a twin that works gets no second opinion.
func (w *twin) examine(ctx context.Context) (twinVerdict, error) {
	for began := time.Now(); ; {
		before := w.latestSample()
		findings, err := w.askDoctor(ctx)
		if err != nil {
			return twinVerdict{}, err
		}
		v := twinVerdict{down: before.working == nil, findings: findings}
		steady := v.down == (w.latestSample().working == nil)
		if steady && (!v.down || v.fails()) || time.Since(began) > patience {
			return v, nil
		}
	}
}

// askDoctor returns doctor's findings about the twin, once there is a sample from after them.
func (w *twin) askDoctor(ctx context.Context) ([]checks.Finding, error) {
	_, said := w.cluster.Nodes[0].Leasectl(ctx, "doctor", "--watch=0", "--request-timeout="+patience.String(), "--namespace="+w.namespace, "-o=json")
	ended := time.Now()
	var report doctor.Report
	if err := json.NewDecoder(strings.NewReader(said)).Decode(&report); err != nil {
		return nil, fmt.Errorf("reading doctor's report: %w: %s", err, said)
	}
	own := slices.DeleteFunc(report.Findings, func(f checks.Finding) bool { return !strings.Contains(f.Object, " "+w.namespace+"/") })
	return own, w.await(ctx, "a sample after doctor", func(now twinSample) bool { return now.at.After(ended) })
}

// examineOutage runs doctor once, if no replica works for longer than a claim lasts. The verdict is not down if the outage, or the
// context, ends first.
func (w *twin) examineOutage(ctx context.Context) (twinVerdict, error) {
	worked := time.Now()
	for ticks := time.Tick(samplePeriod); ctx.Err() == nil; <-ticks {
		if now := w.latestSample(); now.working != nil {
			worked = now.at
		} else if now.at.Sub(worked) > leaseDuration+slack {
			findings, err := w.askDoctor(context.WithoutCancel(ctx))
			_, listed := w.cluster.Nodes[0].Leasectl(context.WithoutCancel(ctx), "explain", "--namespace="+w.namespace)
			_, state := w.cluster.Nodes[0].Leasectl(context.WithoutCancel(ctx), "list", "--namespace="+w.namespace)
			return twinVerdict{down: w.latestSample().working == nil, findings: findings, listed: state + listed}, err
		}
	}
	return twinVerdict{}, nil
}

func doctorExplainsAnOutage(t *testing.T, c twinCell) {
	explains := func(f checks.Finding) bool {
		return f.Severity == checks.Error || f.Severity == checks.Warning
	}
	// An election and a trial ask for no action.
	isUnderWay := regexp.MustCompile(`\bMoving\b|on trial`).MatchString
	if v := c.duringOutage; v.down && !slices.ContainsFunc(v.findings, explains) && !isUnderWay(v.listed) {
		t.Errorf("during the outage, doctor found only %+v\n%s", v.findings, v.listed)
	}
}

func doctorFailsExactlyWhenDown(t *testing.T, c twinCell) {
	if v := c.verdict; v.fails() != v.down {
		t.Errorf("the controller is down: %t, but doctor reports an error: %t; it found %+v", v.down, v.fails(), v.findings)
	}
}
