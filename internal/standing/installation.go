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

package standing

import (
	"slices"
	"time"

	"github.com/spf13/pflag"
	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
)

// Standing adoption writes nothing at rest, so its Pod's readiness is what tells that it works.
const (
	// Interval is the pause between two looks at the cluster.
	Interval = 30 * time.Second
	// ReadyFor is how long the Pod stays ready after a look that has succeeded.
	ReadyFor = 100 * time.Second
	// ReportedWithin is ReadyFor with the time that the readiness probe takes to fail.
	ReportedWithin = 2 * time.Minute
	// longestStart is how long the Pod may be unready before that counts as a failure.
	longestStart = time.Minute
)

// State says whether standing adoption works.
type State string

// The values of State.
const (
	// Working: it has looked at the cluster within ReportedWithin.
	Working State = "Working"
	// Starting: its Pod has only just become unready, or was only just created.
	Starting State = "Starting"
	// Failing: it has not completed a look since Installation.Since.
	Failing State = "Failing"
)

// Installation is a Deployment that runs standing adoption.
type Installation struct {
	Key   types.NamespacedName
	Scope Scope
	// Since is when its Pod last became ready or unready.
	Since   time.Time
	isReady bool
}

// InstallationOf returns what a Deployment shows. isOn is false if it is scaled to zero, or being deleted.
func InstallationOf(d *appsv1.Deployment) (i Installation, isOn bool) {
	i = Installation{Key: types.NamespacedName{Namespace: d.Namespace, Name: d.Name}, Since: d.CreationTimestamp.Time, isReady: d.Status.ReadyReplicas > 0}
	if at := slices.IndexFunc(d.Status.Conditions, func(c appsv1.DeploymentCondition) bool { return c.Type == appsv1.DeploymentAvailable }); at >= 0 {
		i.Since = d.Status.Conditions[at].LastTransitionTime.Time
	}
	if containers := d.Spec.Template.Spec.Containers; len(containers) > 0 {
		fs := pflag.NewFlagSet("", pflag.ContinueOnError)
		fs.ParseErrorsAllowlist.UnknownFlags = true
		i.Scope.AddFlags(fs)
		// With invalid flags the Pod is not ready, which is reported.
		_ = fs.Parse(containers[0].Args)
	}
	return i, ptr.Deref(d.Spec.Replicas, 1) > 0 && d.DeletionTimestamp == nil
}

// StateAt returns the state at that time.
func (i Installation) StateAt(now time.Time) State {
	switch {
	case i.isReady:
		return Working
	case now.Sub(i.Since) < longestStart:
		return Starting
	}
	return Failing
}
