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

package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/lease-coordinator/coordinator/hack/internal/manifests"
)

// The tests here show that every check can fail: a check that never does is worse than none.

// expect compares findings with the parts that each of them must contain, in order.
func expect(t *testing.T, findings []finding, want ...string) {
	t.Helper()
	if len(findings) != len(want) {
		t.Errorf("%d findings, want %d:", len(findings), len(want))
		for _, f := range findings {
			t.Errorf("    %s", f)
		}
		return
	}
	for i, part := range want {
		if !strings.Contains(findings[i].String(), part) {
			t.Errorf("finding %d is %q, want %q in it", i, findings[i], part)
		}
	}
}

func TestImports(t *testing.T) {
	const own = modulePath + "/"
	for _, test := range []struct {
		folder, imported string
		want             []string
	}{
		{"internal/election", own + "internal/strategy", nil},
		{"internal/election", own + "api/v1alpha1", nil},
		{"internal/election", own + "internal/election/testing", nil},
		{"internal/election", "k8s.io/api/coordination/v1", nil},
		{"internal/election", "maps", nil},
		{"internal/election", own + "internal/kube/leaseapi", []string{"x.go:3: internal/election may not import internal/kube/leaseapi"}},
		{"internal/election", own + "internal/strategyfoo", []string{"may not import internal/strategyfoo"}},
		{"internal/election", "k8s.io/client-go/tools/cache", []string{"no client"}},
		{"internal/election", "k8s.io/klog/v2", []string{"no logger"}},
		{"internal/strategy", "sigs.k8s.io/controller-runtime", []string{"no client"}},
		{"internal/strategy", "math/rand/v2", []string{"same input, same output"}},
		{"internal/strategy", "crypto/rand", []string{"same input, same output"}},
		{"internal/strategy", own + "internal/election", []string{"may not import internal/election"}},
		{"internal/strategy", own + "internal/strategy/cel", nil},
		{"internal/election", own + "internal/candidacy", []string{"may not import internal/candidacy"}},
		{"internal/election", own + "internal/protocol", nil},
		{"internal/protocol", own + "internal/election", []string{"both cores agree on it"}},
		{"internal/candidacy", own + "internal/election", []string{"knows nothing of the coordinator"}},
		{"internal/candidacy", "sync/atomic", []string{"no goroutine"}},
		{"internal/controller", "k8s.io/client-go/tools/cache", nil},
		{"internal/controller", own + "internal/coordinator", []string{"may not import internal/coordinator"}},
		{"internal/controller", own + "test/simulation", []string{"may not import test/simulation"}},
		{"internal/kube/leaseapi", own + "internal/election", []string{"decides nothing"}},
		{"internal/telemetry", own + "internal/controller", []string{"takes none"}},
		{"internal/coordinator", own + "test/framework", []string{"may not import test/framework"}},
		{"cmd/coordinator", own + "internal/controller", []string{"nothing else"}},
		{"internal/inspect/doctor/checks", own + "internal/inspect/doctor", []string{"facts in"}},
		{"internal/inspect/doctor", own + "internal/inspect/doctor/checks", nil},
		{"internal/election/ledger", own + "internal/newcomer", []string{"may not import internal/newcomer"}},
		{"internal/inspect/explain", own + "internal/controller", []string{"may not import internal/controller"}},
		{"pkg/candidate", own + "internal/election", []string{"share the protocol only"}},
		{"pkg/candidate", own + "internal/candidacy", nil},
		{"api/v1alpha1", own + "internal/strategy", []string{"other people's programs"}},
		{"api/v1alpha1", "k8s.io/apimachinery/pkg/runtime", nil},
		{"api/v1alpha1", "time", nil},
		{"api/v1alpha1", "sigs.k8s.io/controller-runtime/pkg/scheme", []string{"but only k8s.io/api and k8s.io/apimachinery"}},
		{"api/v1alpha1", "k8s.io/apiserver/pkg/cel", []string{"but only k8s.io/api and k8s.io/apimachinery"}},
		{"test/e2e", own + "internal/controller", nil},
		{"hack/verify", own + "internal/election", []string{"knows nothing else"}},
		{"hack/render", own + "internal/coordinator", []string{"apart from the product"}},
	} {
		t.Run(test.folder+" "+strings.TrimPrefix(test.imported, own), func(t *testing.T) {
			source := "package x\n\nimport _ \"" + test.imported + "\"\n"
			findings, err := importsAgainst(test.folder, "x.go", []byte(source))
			if err != nil {
				t.Fatal(err)
			}
			expect(t, findings, test.want...)
		})
	}
}

func TestRooms(t *testing.T) {
	for _, folder := range []string{"internal/newcomer", "internal", "internal/strategyfoo", "pkg"} {
		if i := roomOf(folder); i >= 0 {
			t.Errorf("%s is in the room %s", folder, house[i].folder)
		}
	}
	for folder, room := range map[string]string{"internal/inspect/doctor": "internal/inspect/doctor", "internal/inspect/doctor/checks": "internal/inspect/doctor/checks", "internal/strategy/cel": "internal/strategy"} {
		if i := roomOf(folder); i < 0 || house[i].folder != room {
			t.Errorf("%s is not in the room %s", folder, room)
		}
	}
}

func TestInheritedModules(t *testing.T) {
	without := &inheritance{required: []string{"client"}, graph: []string{"client", "server"}}
	expect(t, inherited(without, &inheritance{
		required: []string{modulePath, "client", "server", "new"},
		graph:    []string{modulePath, "client", "server", "new", "tool", "pgregory.net/rapid"},
	}), "has to require server", "has to require new", "finds tool among its modules")
}

func TestPurity(t *testing.T) {
	exports, err := exportsOf(".", "time", "maps", "slices", "iter")
	if err != nil {
		t.Fatal(err)
	}
	const unordered = "in no particular order"
	for _, test := range []struct {
		name string
		body string
		want []string
	}{
		{"clock is read", "func f() { _ = time.Now() }", []string{"x.go:3: pure code uses time.Now"}},
		{"clock is handed on", "var now = time.Now", []string{"uses time.Now"}},
		{"since", "func f(t time.Time) { _ = time.Since(t) }", []string{"uses time.Since"}},
		{"until", "func f(t time.Time) { _ = time.Until(t) }", []string{"uses time.Until"}},
		{"after", "func f() { <-time.After(1) }", []string{"uses time.After"}},
		{"tick", "func f() { <-time.Tick(1) }", []string{"uses time.Tick"}},
		{"timer", "func f() { _ = time.NewTimer(1) }", []string{"uses time.NewTimer"}},
		{"ticker", "func f() { _ = time.NewTicker(1) }", []string{"uses time.NewTicker"}},
		{"sleep", "func f() { time.Sleep(1) }", []string{"uses time.Sleep"}},
		{"callback", "func f() { time.AfterFunc(1, func() {}) }", []string{"uses time.AfterFunc"}},
		{"arithmetic", "func f(t time.Time) bool { return t.Add(time.Second).After(t) }", nil},
		{"own name", "func Now() int { return 0 }\nvar _ = Now()", nil},
		{"goroutine", "func f() { go f() }", []string{"starts a goroutine"}},
		{"select", "func f(c chan int) { select { case <-c: } }", []string{"waits in a select"}},
		{"slice", "func f(s []int) { for range s {} }", nil},
		{"map", "func f(m map[int]int) { for range m {} }", []string{unordered}},
		{"named map", "type m map[int]int\nfunc f(m m) { for range m {} }", []string{unordered}},
		{"map of a struct", "type s struct { m map[int]int }\nfunc f(s s) { for range s.m {} }", []string{unordered}},
		{"excused above", "func f(m map[int]int) {\n//ordered: only counted\nfor range m {}\n}", nil},
		{"excused beside", "func f(m map[int]int) {\nfor range m { //ordered: only counted\n}\n}", nil},
		{"excused without reason", "func f(m map[int]int) {\n//ordered:\nfor range m {}\n}", []string{unordered}},
		{"excused elsewhere", "//ordered: only counted\n\nfunc f(m map[int]int) { for range m {} }", []string{unordered}},
		{"keys", "func f(m map[int]int) { for range maps.Keys(m) {} }", []string{"calls maps.Keys, " + unordered}},
		{"values", "func f(m map[int]int) []int { return slices.Collect(maps.Values(m)) }", []string{"calls maps.Values"}},
		{"all", "func f(m map[int]int) iter.Seq2[int, int] { return maps.All(m) }", []string{"calls maps.All"}},
		{"type arguments", "func f(m map[int]int) { for range maps.Keys[map[int]int](m) {} }", []string{"calls maps.Keys"}},
		{"sorted keys", "func f(m map[int]int) { for range slices.Sorted(maps.Keys(m)) {} }", nil},
	} {
		t.Run(test.name, func(t *testing.T) {
			source := "package x; import (\"time\"; \"maps\"; \"slices\"; \"iter\")\n" +
				"type _ struct { _ time.Time; _ iter.Seq[int] }; var _, _ = maps.Clone[map[int]int], slices.Clone[[]int]\n" + test.body + "\n"
			checked, err := newTypeChecker(exports).check("internal/election", map[string][]byte{"x.go": []byte(source)})
			if err != nil {
				t.Fatal(err)
			}
			expect(t, impurities(checked), test.want...)
		})
	}
	if _, err := newTypeChecker(exports).check("internal/election", map[string][]byte{"x.go": []byte("package x; var x int = true")}); err == nil {
		t.Error("a package that does not compile passes")
	}
}

func TestDecisions(t *testing.T) {
	exports, err := exportsOf(filepath.Join("..", ".."), "./internal/election")
	if err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct {
		folder, body string
		want         []string
	}{
		{"internal/controller", "func f(s *election.Snapshot) { _ = election.Decide(s) }", []string{"x.go:3: internal/controller may not use internal/election.Decide"}},
		{"internal/controller", "var decide = election.Decide", []string{"may not use internal/election.Decide"}},
		{"internal/election/ledger", "var decide = election.Decide", nil},
		{"test/simulation", "var decide = election.Decide", nil},
		{"internal/election/ledger", "var _ = election.Decision{Holder: `a`}", []string{"only the cores decide"}},
		{"internal/election/ledger", "var _ = election.Decision{}", nil},
		{"internal/election/ledger", "var _ = election.Snapshot{Refused: true}", nil},
		{"test/simulation", "var _ = &election.Snapshot{Refused: true}", []string{"may not write down a internal/election.Snapshot"}},
		{"test/simulation", "var _ = []*election.Snapshot{{Refused: true}}", []string{"internal/election.Snapshot"}},
		{"test/simulation", "func f(s *election.Snapshot) { other := *s; other.Refused = true }", nil},
		{"internal/election", "var _, _ = election.Decide, election.Decision{Holder: `a`}", nil},
	} {
		source := "package x\nimport \"" + modulePath + "/internal/election\"\n" + test.body + "\nvar _ election.Snapshot\n"
		checked, err := newTypeChecker(exports).check(test.folder, map[string][]byte{"x.go": []byte(source)})
		if err != nil {
			t.Fatal(err)
		}
		expect(t, trespasses(checked), test.want...)
	}
}

// The tables must speak of what exists, or is planned: a misspelt folder would be a rule about nothing.
func TestRulesAreConsistent(t *testing.T) {
	for _, pure := range purePackages {
		if roomOf(pure) < 0 {
			t.Errorf("%s is pure and has no place in the house", pure)
		}
	}
	for _, r := range reserved {
		for _, folder := range r.to {
			if roomOf(folder) < 0 {
				t.Errorf("%s are reserved to %s, which has no place in the house", r.names, folder)
			}
		}
	}
	for _, r := range house {
		for _, folder := range r.only {
			known := func(other room) bool { return under(folder, other.folder) || under(other.folder, folder) }
			if !slices.ContainsFunc(house, known) {
				t.Errorf("%s may import %s, of which the house knows nothing", r.folder, folder)
			}
		}
	}
}

func TestPackages(t *testing.T) {
	for name, test := range map[string]struct {
		folder, source string
		want           []string
	}{
		"good":                {"internal/x", "// Package x does.\npackage x\n", nil},
		"good command":        {"cmd/x", "// Command x does.\npackage main\n", nil},
		"none":                {"internal/x", "package x\n", []string{"no package comment"}},
		"licence only":        {"internal/x", "// Copyright\npackage x\n", []string{"no package comment"}},
		"detached":            {"internal/x", "// Package x does.\n\npackage x\n", []string{"no package comment"}},
		"says nothing":        {"internal/util", "// Package util has things.\npackage util\n", []string{"does not say"}},
		"folder says nothing": {"internal/common", "// Package x does.\npackage x\n", []string{"does not say"}},
		"test package":        {"test/helpers", "// Package helpers_test does.\npackage helpers_test\n", []string{"does not say"}},
	} {
		t.Run(name, func(t *testing.T) {
			findings, err := anonymous(test.folder, map[string][]byte{"x.go": []byte(test.source)})
			if err != nil {
				t.Fatal(err)
			}
			expect(t, findings, test.want...)
		})
	}
}

func TestSleeps(t *testing.T) {
	for name, test := range map[string]struct {
		source string
		want   []string
	}{
		"sleeps":        {"package x\nimport \"time\"\nfunc f() { time.Sleep(1) }", []string{"x_test.go:3:"}},
		"alias":         {"package x\nimport clock \"time\"\nfunc f() { clock.Sleep(1) }", []string{"x_test.go:3:"}},
		"handed on":     {"package x\nimport \"time\"\nvar f = time.Sleep", []string{"x_test.go:3:"}},
		"another Sleep": {"package x\ntype t struct{}\nfunc (t) Sleep() {}\nfunc f(time t) { time.Sleep() }", nil},
		"no sleep":      {"package x\nimport \"time\"\nvar _ = time.Second", nil},
	} {
		t.Run(name, func(t *testing.T) {
			findings, err := sleepsIn("x_test.go", []byte(test.source))
			if err != nil {
				t.Fatal(err)
			}
			expect(t, findings, test.want...)
		})
	}
}

func TestSizes(t *testing.T) {
	root := t.TempDir()
	for name, size := range map[string]int{"text": largestFile, "program": largestFile + 1} {
		if err := os.WriteFile(filepath.Join(root, name), make([]byte, size), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	findings, err := checkSizes(&tree{root: root, files: []string{"program", "text"}})
	if err != nil {
		t.Fatal(err)
	}
	expect(t, findings, "program: has 512 KiB")
}

func TestLicences(t *testing.T) {
	header, err := os.ReadFile("../boilerplate.go.txt")
	if err != nil {
		t.Fatal(err)
	}
	slashes := string(header)
	hashes := "#" + strings.ReplaceAll(slashes, "\n//", "\n#")[2:]
	for name, test := range map[string]struct {
		source string
		want   bool
	}{
		"slashes":            {slashes + "\npackage x\n", true},
		"block":              {"/*\n" + strings.ReplaceAll(slashes, "\n//", "\n")[2:] + "*/\n\npackage x\n", true},
		"hashes":             {"#!/usr/bin/env bash\n" + hashes, true},
		"build constraint":   {"//go:build linux\n\n" + slashes, true},
		"none":               {"package x\n", false},
		"empty":              {"", false},
		"another holder":     {strings.Replace(slashes, "The lease-coordinator Authors", "Someone", 1), false},
		"cut short":          {slashes[:len(slashes)-20], false},
		"at the wrong end":   {"package x\n" + strings.Repeat("var _ = 0\n", 100) + slashes, false},
		"mentioned, no text": {"// Copyright The lease-coordinator Authors.\n", false},
	} {
		if got := hasLicence([]byte(test.source), header); got != test.want {
			t.Errorf("%s: %v, want %v", name, got, test.want)
		}
	}
	for name, want := range map[string]bool{
		"Makefile": true, "Dockerfile": true, ".ci/run": true, "hack/x.sh": true, "config/x.yaml": true, "a/b.go": true,
		"README.md": false, "internal/x/testdata/y.go": false, "go.mod": false,
	} {
		if got := needsLicence(name); got != want {
			t.Errorf("needsLicence(%q) = %v, want %v", name, got, want)
		}
	}
}

func TestManifestsThatWouldNotWork(t *testing.T) {
	const good = `
apiVersion: v1
kind: ServiceAccount
metadata: {name: lease-coordinator, namespace: lease-coordinator-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: lease-coordinator}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: lease-coordinator}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: lease-coordinator}
subjects: [{kind: ServiceAccount, name: lease-coordinator, namespace: lease-coordinator-system}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: lease-coordinator-lock, namespace: kube-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: lease-coordinator-lock, namespace: kube-system}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: lease-coordinator-lock}
subjects: [{kind: ServiceAccount, name: lease-coordinator, namespace: lease-coordinator-system}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: lease-coordinator, namespace: lease-coordinator-system}
spec: {template: {metadata: {labels: {app: x}}, spec: {serviceAccountName: lease-coordinator, containers: [{name: coordinator, args: [--in-tree=yield, --config=/etc/x/c.yaml], volumeMounts: [{name: v, mountPath: /etc/x}]}], volumes: [{name: v, configMap: {name: lease-coordinator}}]}}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: lease-coordinator, namespace: lease-coordinator-system}
data: {c.yaml: anything}
---
apiVersion: v1
kind: Service
metadata: {name: lease-coordinator-metrics, namespace: lease-coordinator-system}
spec: {selector: {app: x}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: lease-coordinator, namespace: lease-coordinator-system}
spec: {selector: {matchLabels: {app: x}}}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: lease-coordinator, namespace: lease-coordinator-system}
spec: {podSelector: {matchLabels: {app: x}}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: lease-coordinator-leases}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: lease-coordinator-leases}
spec: {policyName: lease-coordinator-leases}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: lease-coordinator-requests}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: lease-coordinator-requests}
spec: {policyName: lease-coordinator-requests}
`
	for name, test := range map[string]struct {
		from, to string
		want     []string
	}{
		"good":            {"", "", nil},
		"role":            {"ClusterRole, name: lease-coordinator}", "ClusterRole, name: lease-coordinators}", []string{"binds ClusterRole/lease-coordinators"}},
		"role's place":    {"lease-coordinator-lock, namespace: kube-system", "lease-coordinator-lock, namespace: lease-coordinator-system", []string{"RoleBinding/lease-coordinator-lock binds Role/kube-system/lease-coordinator-lock"}},
		"policy":          {"podSelector: {matchLabels: {app: x}}", "podSelector: {matchLabels: {app: other}}", []string{"NetworkPolicy/lease-coordinator selects no Pod"}},
		"subject":         {"ServiceAccount, name: lease-coordinator,", "ServiceAccount, name: default,", []string{"is for ServiceAccount lease-coordinator-system/default"}},
		"subject's place": {"namespace: lease-coordinator-system}]", "namespace: default}]", []string{"is for ServiceAccount default/"}},
		"flag":            {"--in-tree", "--intree", []string{"would not start: unknown flag: --intree"}},
		"flag's value":    {"=yield", "=yields", []string{"would not start: --in-tree=\"yields\""}},
		"argument":        {"[--in-tree=yield,", "[serve,", []string{"unexpected argument \"serve\""}},
		"file":            {"x/c.yaml", "x/d.yaml", []string{"would not start: --config=\"/etc/x/d.yaml\": no ConfigMap puts a file there"}},
		"file's folder":   {"mountPath: /etc/x", "mountPath: /etc/y", []string{"no ConfigMap puts a file there"}},
		"file's map":      {"configMap: {name: lease-coordinator}", "configMap: {name: other}", []string{"no ConfigMap puts a file there"}},
		"container":       {"name: coordinator,", "name: manager,", []string{"has no container \"coordinator\""}},
		"account":         {"serviceAccountName: lease-coordinator", "serviceAccountName: x", []string{"runs as ServiceAccount \"x\""}},
		"service":         {"spec: {selector: {app: x}}", "spec: {selector: {app: other}}", []string{"Service/lease-coordinator-metrics selects no Pod"}},
		"budget":          {"matchLabels: {app: x}", "matchLabels: {app: other}", []string{"PodDisruptionBudget/lease-coordinator selects no Pod"}},
		"admission":       {"policyName: lease-coordinator-leases", "policyName: leases", []string{"binds ValidatingAdmissionPolicy \"leases\""}},
		"mutation":        {"policyName: lease-coordinator-requests", "policyName: requests", []string{"binds MutatingAdmissionPolicy \"requests\""}},
		"name":            {"lease-coordinator-metrics,", "metrics,", []string{"Service/metrics does not begin with"}},
		"object's place":  {"lease-coordinator-metrics, namespace: lease-coordinator-system", "lease-coordinator-metrics, namespace: default", []string{"is in namespace \"default\""}},
	} {
		t.Run(name, func(t *testing.T) {
			stream := strings.Replace(good, test.from, test.to, 1)
			if test.from != "" && stream == good {
				t.Fatal("the test changes nothing")
			}
			objects, err := manifests.Decode([]byte(stream))
			if err != nil {
				t.Fatal(err)
			}
			expect(t, inconsistencies("config/x", standards{namePrefix, systemNamespace, flagFaults}, objects), test.want...)
		})
	}
}

func TestMakeTargetsThatHelpForgets(t *testing.T) {
	const makefile = `
GOFLAGS := -x
.PHONY: build test secret
build: ## Build.
	go build
test: build
secret :
	@echo unlisted: here
VAR = a:b
`
	expect(t, unlisted(makefile, "Build\n  build   Build, then test.\n"), `"test"`, `"secret"`)
	expect(t, unlisted(makefile, "  build  x\n  test  x\n  secret  x\n"))
}

func TestDeadLinks(t *testing.T) {
	text := "[a](there.md) [b](there.md#part) [c](#here) [d](https://example.com/x)\n![e](../gone.svg) [f](mailto:a@b.c)\n```go\nptr.To[int](1)\n```"
	exists := func(target string) bool { return target == "docs/there.md" }
	expect(t, deadLinks("docs/x.md", text, exists), "docs/x.md:2: links to ../gone.svg")
}

func TestBlocksThatWouldNotWork(t *testing.T) {
	const document = "# Title\n```go\nx := f()\n...\ny := g()\n```\ntext\n  ```sh\n  make build\n  ```\n"
	blocks := blocksOf("docs/x.md", document)
	if len(blocks) != 2 || blocks[0] != (block{"docs/x.md:2", "go", "x := f()\n...\ny := g()\n"}) || blocks[1].where != "docs/x.md:8" || blocks[1].language != "sh" {
		t.Fatalf("blocks %q", blocks)
	}
	here := &tree{root: filepath.Join("..", "..")}
	j := &judge{tree: here, programs: &programs{here, t.TempDir()}, compiled: []string{unindented("a\n\tx := f()\n\ty := g()")}, targets: []string{"build"}}
	for _, test := range []struct{ language, text, want string }{
		{"go", "x := f()\n...\ny := g()\n", ""},
		{"go", "x := f()\ny := h()\n", `from "x := f()" on`},
		{"go", "x := f()\n...\n:= g()\n", `from ":= g()" on`},
		{"yaml", "customStrategies: [{name: example.com/A, eligible: 'true'}]", ""},
		{"yaml", "customStrategies: [{name: example.com/A, eligible: 'candidate.nmae'}]", "undefined field"},
		{"yaml", "apiVersion: v1\nkind: Pod\nspec: {containers: [], nodes: 1}", `unknown field "spec.nodes"`},
		{"yaml", "env: [{name: A, valueOf: {}}]", "valueOf"},
		{"yaml", "resources: []\npatchs: []", "patchs"},
		{"yaml", "anything: 1", "nobody knows"},
		{"sh", "make build IMG=a # all\nkubectl apply -k config/crd\nkubectl annotate lease l lease-coordinator.dev/paused-", ""},
		{"sh", "make biuld", "make has no target biuld"},
		{"sh", "kubectl apply -k config/crds", "config/crds does not exist"},
		{"sh", "kubectl annotate lease l lease-coordinator.dev/pause=true", "there is no annotation lease-coordinator.dev/pause"},
		{"sh", "if true; then", "is no shell"},
		{"console", "$ make biuld\nmake nothing", "make has no target biuld"},
		{"python", "print()", `nobody checks blocks of "python"`},
	} {
		faults := strings.Join(j.faults(block{language: test.language, text: test.text}), "\n")
		if !strings.Contains(faults, test.want) || test.want == "" && faults != "" || strings.Contains(faults, "nothing") && test.language == "console" {
			t.Errorf("%s\n%s\n got %q\nwant %q", test.language, test.text, faults, test.want)
		}
	}
}

func TestUnknownCheck(t *testing.T) {
	if err := run([]string{"improts"}); err == nil {
		t.Error("a check that does not exist passes")
	}
}
