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
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/util/version"
	apiversion "k8s.io/apimachinery/pkg/version"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// clockTolerance is how far clocks may be apart before it is reported: stamps have whole seconds, and requests take time.
const clockTolerance = 2 * time.Second

// oldestSupported is the first release with ValidatingAdmissionPolicies, and the oldest that is tested.
var oldestSupported = version.MajorMinor(1, 30)

var (
	serverTooOld = &Outcome{
		ID: "server-too-old", Severity: Error,
		When:   "A kube-apiserver is older than Kubernetes " + oldestSupported.String() + ", the minimum.",
		Impact: "The CRDs and admission policies may be rejected, and the Helm chart does not install.",
		Remedy: "Upgrade the cluster to Kubernetes " + oldestSupported.String() + " or later.",
	}
	serverMixed = &Outcome{
		ID: "server-mixed", Severity: Note,
		When:   "The kube-apiservers that answered run different versions.",
		Impact: "An upgrade is in progress, or has stopped half-way. What the API serves depends on which kube-apiserver answers.",
		Remedy: "None needed while the upgrade is in progress.",
	}
	serverClocks = &Outcome{
		ID: "server-clocks", Severity: Warning,
		When:   "The clocks of kube-apiservers differ by more than two seconds.",
		Impact: "lease-coordinator uses its own clock and stays safe. kube-apiserver's built-in coordinator may act too early or too late. Among equally good candidates, the wrong one may be chosen.",
		Remedy: "Check time synchronization (NTP) on the control-plane hosts.",
	}

	gateMixedOutcome = &Outcome{
		ID: "gate-mixed", Severity: Note,
		When:   "The feature gate CoordinatedLeaderElection is on in some of the cluster's kube-apiservers, and off in others.",
		Impact: "A kube-apiserver with the gate off drops spec.preferredHolder whenever it updates a Lease. Planned changes of leader then take one lease duration longer, or have to start over.",
		Remedy: "None needed while you turn the gate on or off, one node after another. Otherwise give all kube-apiservers the same `--feature-gates=CoordinatedLeaderElection=...`.",
	}

	apiNone = &Outcome{
		ID: "candidate-api-none", Severity: Error,
		When:   "The API server serves neither Kubernetes' own LeaseCandidate API nor this project's LeaseCandidate CRD.",
		Impact: "No process can register as a candidate.",
		Remedy: "Install the CRDs, with the Helm value `crds.enabled=true`. If your candidates use client-go's leader election, start kube-apiserver with `--runtime-config=coordination.k8s.io/v1beta1=true` instead.",
	}
	apiMissing = &Outcome{
		ID: "candidate-api-missing", Severity: Error,
		When:   "A kube-apiserver has the feature gate CoordinatedLeaderElection on, but does not serve the LeaseCandidate API of coordination.k8s.io.",
		Impact: "kube-apiserver waits for that API and never becomes ready. Its built-in coordinator cannot work. Candidates that use client-go, such as kube-controller-manager and kube-scheduler, cannot register, so they wait forever to be elected.",
		Remedy: "Add `--runtime-config=coordination.k8s.io/v1beta1=true` to kube-apiserver's flags, or turn the feature gate off.",
	}
	apiUnknown = &Outcome{
		ID: "candidate-api-unknown", Severity: Error,
		When:   "The API server serves Kubernetes' own LeaseCandidate API, but in no version that this coordinator supports.",
		Impact: "The coordinator does not see candidates that register through that API.",
		Remedy: "Upgrade lease-coordinator.",
	}
	apiMixed = &Outcome{
		ID: "candidate-api-mixed", Severity: Note,
		When:   "The kube-apiservers do not all serve the same kinds of LeaseCandidate.",
		Impact: "A coordinator may not see a candidate if the two are connected to different kube-apiservers.",
		Remedy: "None needed during an upgrade, or while you turn the API on or off. Otherwise give all kube-apiservers the same `--runtime-config`.",
	}

	lifetimeLimited = &Outcome{
		ID: "candidate-api-limited", Severity: Note,
		When:   "This cluster serves a version of Kubernetes' LeaseCandidate API that is scheduled for removal.",
		Impact: "kube-apiserver VERSION and later will not serve that API version. After that upgrade, current leaders keep leading, but candidates that depend on the removed version can no longer register.",
		Remedy: "Before upgrading to VERSION, install the CRDs (Helm value `crds.enabled=true`) and deploy candidates that use them. Alternatively, switch the components back to plain leader election.",
	}
	lifetimeEnding = &Outcome{
		ID: "candidate-api-ending", Severity: Warning,
		When:   "The next minor release of Kubernetes removes the LeaseCandidate API version that this cluster serves. This project's CRD could replace that API, but is not installed.",
		Impact: "After the upgrade to VERSION, no process can register as a candidate, so the coordinator cannot replace a leader that stops.",
		Remedy: "Before that upgrade, install the CRDs (Helm value `crds.enabled=true`) and deploy candidates that use them. Alternatively, switch the components back to plain leader election.",
	}

	crdNotEstablished = &Outcome{
		ID: "crd-not-established", Severity: Error,
		When:   "The CRD exists, but kube-apiserver does not serve it.",
		Impact: "Candidates that use this CRD cannot register.",
		Remedy: "Read the CRD's conditions: `kubectl get crd NAME -o yaml`. If they report a name conflict with another CRD, remove the other CRD. The API server then starts to serve LeaseCandidates by itself.",
	}
	crdVersion = &Outcome{
		ID: "crd-version", Severity: Error,
		When:   "The CRD does not serve the API version that this coordinator uses.",
		Impact: "The coordinator does not see candidates that register through this CRD.",
		Remedy: "Upgrade to this release's chart with the Helm value `crds.enabled=true`, or apply this release's install.yaml.",
	}
	crdDrift = &Outcome{
		ID: "crd-drift", Severity: Warning,
		When:   "The CRD is not the one that this release ships.",
		Impact: "Objects are not validated as this release expects, and fields may be dropped.",
		Remedy: "Upgrade to this release's chart with the Helm value `crds.enabled=true`, or apply this release's install.yaml. If the installed CRD comes from a newer release, keep it, and run that release's doctor instead.",
	}
)

var serverChecks = []Check{
	// These two need no part, since each Answer says by itself what it lacks.
	{ID: "server", Question: "Which kube-apiservers answer? How fast do they answer, and do their clocks agree?", Outcomes: []*Outcome{serverTooOld, serverMixed, serverClocks, writesSlow, writesFail}, needs: parts(), run: checkServer},
	{ID: "gate", Question: "Does the API server store the fields `spec.strategy` and `spec.preferredHolder` of a Lease? doctor creates a Lease as a dry run.", Outcomes: []*Outcome{gateMixedOutcome}, needs: parts(), run: checkGate},
	{ID: "candidate-api", Question: "Does the API server serve Kubernetes' own LeaseCandidates, or this project's?", Outcomes: []*Outcome{apiNone, apiMissing, apiUnknown, apiMixed}, needs: parts(PartKinds), run: checkCandidateAPI},
	{ID: "candidate-api-lifetime", Question: "When will Kubernetes remove this cluster's version of its LeaseCandidate API?", Outcomes: []*Outcome{lifetimeLimited, lifetimeEnding}, needs: parts(PartKinds), run: checkLifetime},
	{ID: "crd", Question: "Is the LeaseCandidate CRD installed, and does it match this release?", Outcomes: []*Outcome{crdNotEstablished, crdVersion, crdDrift}, needs: parts(PartKinds, PartCRD), run: checkCRD},
}

func checkServer(x *examination, f *findings) {
	counts := map[string]int{}
	var earliest, latest time.Duration
	for i, a := range x.Answers {
		if a.Version != "" {
			counts[a.Version]++
		}
		if i == 0 || a.Ahead < earliest {
			earliest = a.Ahead
		}
		if i == 0 || a.Ahead > latest {
			latest = a.Ahead
		}
	}
	known := ""
	if x.APIServers > 0 {
		known = "; " + plural(x.APIServers, "kube-apiserver") + " known"
	}
	if spread := latest - earliest; spread > clockTolerance {
		f.add(serverClocks, cluster, "the clocks of those that answered differ by "+seconds(spread))
	}
	x.checkWrites(f)
	versions := slices.Sorted(maps.Keys(counts))
	for _, text := range versions {
		if v, err := version.ParseGeneric(text); err == nil && v.LessThan(oldestSupported) {
			f.add(serverTooOld, cluster, fmt.Sprintf("kube-apiserver %s is older than the minimum, %s", text, oldestSupported))
		}
	}
	switch len(versions) {
	case 0:
		f.unchecked(cluster, "no answer included a version")
	case 1:
		f.fine(fmt.Sprintf("kube-apiserver %s (%s%s); the minimum is %s", versions[0], plural(counts[versions[0]], "answer"), known, oldestSupported))
	default:
		var parts []string
		for _, v := range versions {
			parts = append(parts, fmt.Sprintf("%s (%s)", v, plural(counts[v], "answer")))
		}
		f.add(serverMixed, cluster, "kube-apiserver "+strings.Join(parts, ", ")+known)
	}
}

func checkGate(x *examination, f *findings) {
	kept, dropped := 0, 0
	unknown := ""
	for _, a := range x.Answers {
		switch {
		case a.FieldsUnknown != "":
			unknown = cmp.Or(unknown, a.FieldsUnknown)
		case a.FieldsKept:
			kept++
		default:
			dropped++
		}
	}
	switch x.gate {
	case gateOn:
		f.fine(fmt.Sprintf("on: %d of %s kept spec.strategy and spec.preferredHolder", kept, plural(kept+dropped, "answer")))
	case gateOff:
		f.fine(fmt.Sprintf("off: %d of %s dropped spec.strategy and spec.preferredHolder", dropped, plural(kept+dropped, "answer")))
	case gateMixed:
		f.add(gateMixedOutcome, cluster, fmt.Sprintf("mixed: %s kept spec.strategy and spec.preferredHolder, %d dropped them", plural(kept, "answer"), dropped))
	default:
		if x.fieldsShown() {
			unknown += " (but it was on when some Leases were written)"
		}
		f.unchecked(cluster, unknown)
	}
}

// served summarizes which LeaseCandidates are served.
type served struct {
	answers int
	// native and custom count, for each version, the answers that serve it.
	native, custom map[string]int
	unknown        string
}

func (x *examination) served() served {
	s := served{native: map[string]int{}, custom: map[string]int{}}
	for _, a := range x.Answers {
		if a.KindsUnknown != "" {
			s.unknown = cmp.Or(s.unknown, a.KindsUnknown)
			continue
		}
		s.answers++
		for _, v := range a.Native {
			s.native[v]++
		}
		for _, v := range a.Custom {
			s.custom[v]++
		}
	}
	return s
}

// known returns the served native versions that this program understands, sorted.
func (x *examination) known(s served) []string {
	var known []string
	for _, v := range slices.Sorted(maps.Keys(s.native)) {
		if slices.Contains(x.Understood, v) {
			known = append(known, v)
		}
	}
	return known
}

// waitsForAPI reports whether one and the same kube-apiserver has the gate on and serves no native LeaseCandidate.
func (a Answer) waitsForAPI() bool {
	return a.FieldsUnknown == "" && a.FieldsKept && a.KindsUnknown == "" && len(a.Native) == 0
}

// gatesChanging reports whether some kube-apiservers support coordinated leader election and others do not, as while the gates are
// turned on or off.
func (x *examination) gatesChanging() bool { return x.gate == gateMixed || x.NativeUnlisted }

func checkCandidateAPI(x *examination, f *findings) {
	s := x.served()
	if s.answers == 0 {
		f.unchecked(cluster, s.unknown)
		return
	}
	known, ours := x.known(s), s.custom[customVersion] > 0
	var names []string
	mixed := x.NativeUnlisted
	count := func(group string, versions map[string]int) {
		for _, v := range slices.Sorted(maps.Keys(versions)) {
			name := group + "/" + v
			if n := versions[v]; n < s.answers {
				name += fmt.Sprintf(" (%d of %s)", n, plural(s.answers, "answer"))
				mixed = true
			}
			names = append(names, name)
		}
	}
	count(coordinationv1.GroupName, s.native)
	count(v1alpha1.Group, s.custom)
	all := "served: " + strings.Join(names, ", ")
	if x.NativeUnlisted {
		all += "; a kube-apiserver has started without the LeaseCandidate API of " + coordinationv1.GroupName
	}
	before := len(f.list)
	switch {
	case slices.ContainsFunc(x.Answers, Answer.waitsForAPI):
		f.add(apiMissing, cluster, "the gate is on, but "+coordinationv1.GroupName+" serves no LeaseCandidate")
	case len(s.native) > 0 && len(known) == 0:
		f.add(apiUnknown, cluster, all)
	}
	if len(s.native) == 0 && !ours {
		f.add(apiNone, cluster, "no LeaseCandidate is served")
	}
	if mixed {
		f.add(apiMixed, cluster, all)
	}
	if len(f.list) == before || len(f.list) == before+1 && f.list[before].Outcome == apiMissing.ID && ours {
		f.fine(all)
	}
}

// customVersion is the version of our LeaseCandidate that this program knows.
var customVersion = v1alpha1.SchemeGroupVersion.Version

// unavailable finds the release in kube-apiserver's warning "coordination.k8s.io/v1beta1 LeaseCandidate is deprecated in
// v1.36+, unavailable in v1.39+".
var unavailable = regexp.MustCompile(`^` + regexp.QuoteMeta(coordinationv1.GroupName) + `/(\S+) LeaseCandidate\b.*\bunavailable in v(\d+)\.(\d+)\+`)

// withdrawn are removals that Kubernetes announced and took back. Older servers still warn of them.
var withdrawn = map[string]Release{"v1alpha2": {1, 38}}

// removal returns the first release without a native version, and who says so; none if there is no such release. What a
// server says takes precedence over what this program was built with, and what the server does takes precedence over both.
func (x *examination) removal(v string) (end Release, said string) {
	end, said = x.Removals[v], "as Kubernetes has announced"
	for _, text := range x.ServerWarnings {
		if !strings.HasPrefix(text, coordinationv1.GroupName+"/"+v+" LeaseCandidate is deprecated") {
			continue
		}
		// A warning that names no end means that there is none.
		end, said = Release{}, ""
		if m := unavailable.FindStringSubmatch(text); m != nil {
			major, _ := strconv.Atoi(m[2])
			minor, _ := strconv.Atoi(m[3])
			end, said = Release{major, minor}, "as kube-apiserver warns"
		}
	}
	if newest := x.newest(); end == withdrawn[v] || newest != nil && !newest.LessThan(version.MajorMinor(uint(end.Major), uint(end.Minor))) {
		return Release{}, ""
	}
	return end, said
}

func (r Release) String() string { return fmt.Sprintf("v%d.%d", r.Major, r.Minor) }

func checkLifetime(x *examination, f *findings) {
	s := x.served()
	known := x.known(s)
	switch {
	case s.answers == 0:
		f.unchecked(cluster, s.unknown)
		return
	case len(known) == 0:
		f.fine("no native LeaseCandidate that this coordinator knows is served")
		return
	}
	// client-go registers with the best version there is, and knows no other.
	best := slices.MaxFunc(known, apiversion.CompareKubeAwareVersionStrings)
	end, said := x.removal(best)
	if end == (Release{}) {
		f.fine(fmt.Sprintf("%s/%s has no announced end", coordinationv1.GroupName, best))
		return
	}
	found := fmt.Sprintf("%s/%s is served up to v%d.%d, %s", coordinationv1.GroupName, best, end.Major, end.Minor-1, said)
	outcome := lifetimeLimited
	if newest := x.newest(); newest != nil {
		found += fmt.Sprintf("; this is v%d.%d", newest.Major(), newest.Minor())
		if s.custom[customVersion] == 0 && uint(end.Major) == newest.Major() && uint(end.Minor) <= newest.Minor()+1 {
			outcome = lifetimeEnding
		}
	}
	if s.custom[customVersion] > 0 {
		found += "; the CRD that replaces it is installed"
	}
	f.add(outcome, cluster, found, values{"VERSION": end.String()})
}

// newest returns the highest version that answered.
func (x *examination) newest() *version.Version {
	var newest *version.Version
	for _, a := range x.Answers {
		if v, err := version.ParseGeneric(a.Version); err == nil && (newest == nil || newest.LessThan(v)) {
			newest = v
		}
	}
	return newest
}

func checkCRD(x *examination, f *findings) {
	crd := x.CRD
	switch {
	case crd.Unknown != "":
		f.unchecked(cluster, crd.Unknown)
		return
	case crd.Installed == nil:
		f.fine("not installed")
		return
	}
	name := at[string](crd.Installed, "metadata", "name")
	about := object{kind: "CustomResourceDefinition", name: name}
	before := len(f.list)
	if conditions, established := conditionsOf(crd.Installed); !established {
		f.add(crdNotEstablished, about, "not established: "+cmp.Or(conditions, "it has no conditions yet"))
	}
	installed := crdVersionOf(crd.Installed, customVersion)
	if installed == nil || !at[bool](installed, "served") {
		f.add(crdVersion, about, "does not serve version "+customVersion)
	} else if shipped := crdVersionOf(crd.Shipped, customVersion); shipped != nil {
		// Kubernetes 1.30 drops selectableFields, and nothing of ours selects by them.
		shipped = maps.Clone(shipped)
		shipped["selectableFields"] = installed["selectableFields"]
		if differences := differences(shipped, installed); len(differences) > 0 {
			f.add(crdDrift, about, "differs from this release's in "+few(differences))
		}
	}
	if len(f.list) == before {
		found := "installed, established"
		if crd.Shipped != nil {
			found += ", the one of this release"
		}
		f.fine(found)
	}
}

// at returns what is at a path of decoded JSON, or the zero value.
func at[T any](in map[string]any, path ...string) T {
	var value any = in
	for _, name := range path {
		m, _ := value.(map[string]any)
		value = m[name]
	}
	t, _ := value.(T)
	return t
}

func conditionsOf(crd map[string]any) (text string, established bool) {
	var parts []string
	for _, item := range at[[]any](crd, "status", "conditions") {
		c, _ := item.(map[string]any)
		kind, status := at[string](c, "type"), at[string](c, "status")
		if kind == "Established" && status == "True" {
			established = true
		}
		if status != "True" {
			parts = append(parts, fmt.Sprintf("%s is %s (%s)", kind, status, at[string](c, "message")))
		}
	}
	return strings.Join(parts, "; "), established
}

func crdVersionOf(crd map[string]any, name string) map[string]any {
	for _, item := range at[[]any](crd, "spec", "versions") {
		if v, _ := item.(map[string]any); at[string](v, "name") == name {
			return v
		}
	}
	return nil
}

// differences returns the paths at which the installed definition differs from the shipped one. Descriptions do not count,
// nor do the zero values that the API server fills in.
func differences(shipped, installed any) []string {
	var paths []string
	var walk func(path string, a, b any)
	walk = func(path string, a, b any) {
		x, isMap := a.(map[string]any)
		y, bothMaps := b.(map[string]any)
		if isMap && bothMaps {
			all := maps.Clone(x)
			maps.Copy(all, y)
			for _, name := range slices.Sorted(maps.Keys(all)) {
				if _, isText := x[name].(string); name == "description" && (isText || x[name] == nil) {
					continue
				}
				walk(strings.TrimPrefix(path+"."+name, "."), x[name], y[name])
			}
			return
		}
		if !reflect.DeepEqual(a, b) && !(isZero(a) && isZero(b)) {
			paths = append(paths, path)
		}
	}
	walk("", shipped, installed)
	return paths
}

// isZero reports whether a value means the same as its absence.
func isZero(v any) bool {
	switch v := v.(type) {
	case nil:
		return true
	case bool:
		return !v
	case string:
		return v == ""
	case map[string]any:
		return len(v) == 0
	case []any:
		return len(v) == 0
	}
	return false
}

// few joins the first few of a list.
func few(list []string) string { return protocol.JoinFirst(list, ", ", 5) }
