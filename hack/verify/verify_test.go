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

func TestModifiedDecisions(t *testing.T) {
	exports, err := exportsOf(filepath.Join("..", ".."), "./internal/election")
	if err != nil {
		t.Fatal(err)
	}
	const shell, ledger = "internal/inspect/snapshot", "internal/election/ledger"
	for _, test := range []struct {
		name, folder, body string
		want               []string
	}{
		{"assignment", shell, "d.Action = election.None", []string{"x.go:4: " + shell + " may not modify internal/election.Decision.Action"}},
		{"several fields", shell, "d.Action, d.Reason, d.Detail = ``, ``, ``", []string{"Decision.Action", "Decision.Reason", "Decision.Detail"}},
		{"in an explanation", shell, "x.Decision.Candidate = `a`", []string{"Decision.Candidate"}},
		{"embedded", shell, "var a struct{ election.Decision }; a.Candidate = `a`", []string{"Decision.Candidate"}},
		{"copy", shell, "other := *d; other.Holder += `a`", []string{"Decision.Holder"}},
		{"element", shell, "(d.Pings)[0] = `a`", []string{"Decision.Pings"}},
		{"field of an element", shell, "(*d.Dead[0]).Name = `a`", []string{"Decision.Dead"}},
		{"increment", shell, "d.TakeUp++", []string{"Decision.TakeUp"}},
		{"range", shell, "for _, d.Candidate = range d.Pings {}", []string{"Decision.Candidate"}},
		{"address", shell, "action := &d.Action; *action = election.None", []string{"Decision.Action"}},
		{"address of a struct", shell, "_ = &d.RevisitAt", nil},
		{"reading", shell, "m := map[string]bool{}; m[d.Holder] = !d.Drained; for range d.Pings {}", nil},
		{"whole decision", shell, "x.Decision = *d", nil},
		{"same name in another type", shell, "x.Strategy = d.Strategy", nil},
		{"core", "internal/election", "d.Action = election.None", nil},
		{"exception", ledger, "d.RevisitAt = x.Now", nil},
		{"exception for another field", ledger, "d.Action = election.None", []string{"Decision.Action"}},
		{"exception for another package", shell, "d.RevisitAt = x.Now", []string{"Decision.RevisitAt"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			source := "package x\nimport \"" + modulePath + "/internal/election\"\nfunc f(d *election.Decision, x *election.Explanation) {\n" + test.body + "\n}\n"
			checked, err := newTypeChecker(exports).check(test.folder, map[string][]byte{"x.go": []byte(source)})
			if err != nil {
				t.Fatal(err)
			}
			expect(t, modifiedDecisions(checked), test.want...)
		})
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
		{"mermaid", "stateDiagram-v2\n    [*] --> a\n    a --> b: why (how)", ""},
		{"mermaid", "stateDiagram-v2\n    a -> b", `"a -> b" is no transition`},
		{"mermaid", "sequenceDiagram\n    participant a as An A\n    a ->> b: ping\n    Note over a,b: waits", ""},
		{"mermaid", "sequenceDiagram\n    a ->> b: ping; pong", "is no participant, message or note"},
		{"mermaid", "gantt\n    dateFormat ss\n    section Leader\n    Works :active, 00, 12s", ""},
		{"mermaid", "gantt\n    Works :00", "is no setting or bar"},
		{"mermaid", "pie", `nobody checks diagrams that begin with "pie"`},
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
