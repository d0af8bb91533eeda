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
	"fmt"
	"strings"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/kube/rbac"
)

var (
	rightsMissing = &Outcome{
		ID: "rights-missing", Severity: Error,
		When:   "The coordinator lacks a permission that it needs.",
		Impact: "The coordinator keeps doing the work that does not need this permission. Its endpoint /readyz/coordinating reports the problem.",
		Remedy: "Restore the roles of this release: run `helm upgrade` with its chart (with Helm 4, add `--server-side=true --force-conflicts`), or apply its install.yaml. For static Pods, apply the roles as in " + manual + "tasks/feature-gates.md. If you maintain your own roles, add the permission to them. No restart is needed. If the coordinator runs as another user than the one that doctor names, pass that user to doctor with `--coordinator-user`.",
	}
	rightsSpare = &Outcome{
		ID: "rights-spare", Severity: Note,
		When:   "The coordinator lacks a permission for a LeaseCandidate API that this cluster does not serve.",
		Impact: "None, until the cluster starts to serve that API.",
		Remedy: "Restore the roles of this release: run `helm upgrade` with its chart (with Helm 4, add `--server-side=true --force-conflicts`), or apply its install.yaml.",
	}
	ownRights = &Outcome{
		ID: "your-rights-missing", Severity: Note,
		When:   "You lack a permission that doctor needs, or that you would need to move leadership.",
		Impact: "Some checks were skipped, or some commands will fail for you.",
		Remedy: "Ask an administrator for these permissions.",
	}
)

var rightsChecks = []Check{
	{ID: "rights", Question: "Does the coordinator have the permissions that it needs? If you may not create SubjectAccessReviews, doctor impersonates the coordinator.", Outcomes: []*Outcome{rightsMissing, rightsSpare}, needs: needsOfRights, run: checkRights},
	{ID: "your-rights", Question: "Do you have the permissions that doctor needs?", Outcomes: []*Outcome{ownRights}, needs: parts(PartOwnRights), run: checkOwnRights},
}

func needsOfRights(x *examination) []Part {
	if x.Rights.Granted() == 0 {
		return append(installationParts(), PartKinds)
	}
	return []Part{PartSettings, PartUser, PartKinds, PartRights}
}

func checkRights(x *examination, f *findings) {
	if x.Rights.Unknown != "" {
		f.unchecked(cluster, x.Rights.Unknown)
		return
	}
	if x.notInstalled() {
		f.fine("none are needed until a coordinator is installed")
		return
	}
	if x.Rights.Guessed && x.Rights.Granted() == 0 && len(x.activeLocks()) > 0 {
		// A user without any permission renews no lock.
		f.unchecked(cluster, fmt.Sprintf("the active coordinator does not run as %s; pass its username with --coordinator-user", x.Rights.Subject))
		return
	}
	granted, lacking := 0, 0
	for _, r := range x.Rights.Reviews {
		switch {
		case r.Unknown != "":
			f.unchecked(cluster, fmt.Sprintf("whether %s may %s: %s", x.Rights.Subject, r.Right, r.Unknown))
			lacking++
		case r.Allowed:
			granted++
		case x.spare(r.Right):
			f.add(rightsSpare, cluster, fmt.Sprintf("%s may not %s", x.Rights.Subject, r.Right))
		default:
			lacking++
			f.add(rightsMissing, cluster, fmt.Sprintf("%s may not %s", x.Rights.Subject, r.Right))
		}
	}
	if lacking == 0 {
		f.fine(fmt.Sprintf("%s has all %s that it needs (%s)", x.Rights.Subject, plural(granted, "permission"), x.Rights.How))
	}
}

// spare reports whether a right is for a kind of LeaseCandidate that is not served.
func (x *examination) spare(r rbac.Right) bool {
	s := x.served()
	switch {
	case s.answers == 0 || r.Resource != "leasecandidates":
		return false
	case r.Group == v1alpha1.Group:
		return len(s.custom) == 0
	}
	return len(s.native) == 0
}

func checkOwnRights(x *examination, f *findings) {
	var missing []string
	for _, r := range x.OwnRights {
		switch {
		case r.Unknown != "":
			f.unchecked(cluster, fmt.Sprintf("whether you may %s: %s", r.Right, r.Unknown))
		case !r.Allowed:
			missing = append(missing, fmt.Sprintf("%s (%s)", r.Right, r.For))
		}
	}
	if len(missing) > 0 {
		f.add(ownRights, cluster, "you may not: "+strings.Join(missing, "; "))
	}
	if len(f.list) == 0 {
		f.fine("you have all the permissions that this needs")
	}
}
