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
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/yaml"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/hack/internal/manifests"
	"github.com/lease-coordinator/coordinator/internal/config"
)

// block is one between fences in a document.
type block struct {
	where          string
	language, text string
}

// blocksOf returns the blocks of a document.
func blocksOf(name, text string) []block {
	var blocks []block
	var open *block
	for i, line := range strings.Split(text, "\n") {
		language, isFence := strings.CutPrefix(strings.TrimSpace(line), "```")
		switch {
		case isFence && open == nil:
			open = &block{where: fmt.Sprintf("%s:%d", name, i+1), language: language}
		case isFence:
			blocks = append(blocks, *open)
			open = nil
		case open != nil:
			open.text += line + "\n"
		}
	}
	return blocks
}

// checkBlocks sees to it that what documents tell people to copy works: by what its language allows without a cluster.
func checkBlocks(t *tree) ([]finding, error) {
	judge, err := newJudge(t)
	if err != nil {
		return nil, err
	}
	defer judge.programs.remove()
	var findings []finding
	for _, name := range t.files {
		if path.Ext(name) != ".md" {
			continue
		}
		text, err := t.read(name)
		if err != nil {
			return nil, err
		}
		for _, b := range blocksOf(name, string(text)) {
			for _, fault := range judge.faults(b) {
				findings = append(findings, finding{b.where, fault})
			}
		}
	}
	return findings, nil
}

// judge knows what blocks are compared with.
type judge struct {
	tree *tree
	// compiled has the lines of every Go file, without indentation.
	compiled []string
	targets  []string
	programs *programs
}

func newJudge(t *tree) (*judge, error) {
	j := &judge{tree: t}
	//ordered: whether a file has something does not depend on the others
	for _, names := range t.goFiles(func(string) bool { return true }) {
		for _, name := range names {
			content, err := t.read(name)
			if err != nil {
				return nil, err
			}
			j.compiled = append(j.compiled, unindented(string(content)))
		}
	}
	makefile, err := t.read("Makefile")
	if err != nil {
		return nil, err
	}
	for _, match := range makeTarget.FindAllSubmatch(makefile, -1) {
		j.targets = append(j.targets, string(match[1]))
	}
	j.programs, err = newPrograms(t)
	return j, err
}

func unindented(text string) string {
	lines := strings.Split(strings.TrimSpace(text), "\n")
	for i, line := range lines {
		lines[i] = strings.TrimSpace(line)
	}
	return "\n" + strings.Join(lines, "\n") + "\n"
}

func (j *judge) faults(b block) []string {
	switch b.language {
	case "go", "sql":
		// Tests run the SQL in Go files.
		return j.goFaults(b.text)
	case "yaml":
		if err := j.decode([]byte(b.text)); err != nil {
			return []string{err.Error()}
		}
		return nil
	case "sh":
		return j.shellFaults(b.text)
	case "console":
		return j.shellFaults(typed(b.text))
	case "mermaid":
		return diagramFaults(b.text)
	case "", "promql":
		// What is printed, and formulas.
		return nil
	}
	return []string{fmt.Sprintf("nobody checks blocks of %q", b.language)}
}

// diagrams are the kinds of Mermaid diagram that pages may use, each with the form of its lines. Mermaid takes a semicolon for the
// end of a statement.
var diagrams = map[string]struct {
	line *regexp.Regexp
	name string
}{
	"stateDiagram-v2": {regexp.MustCompile(`^(\[\*\]|\w+) --> (\[\*\]|\w+)(: [^:;]+)?$`), "transition"},
	"sequenceDiagram": {regexp.MustCompile(`^(participant \w+ as |\w+ --?>> \w+: |Note over \w+(,\w+)?: )[^:;]+$`), "participant, message or note"},
	"gantt":           {regexp.MustCompile(`^(%%\{init: .+\}%%|(dateFormat|axisFormat|tickInterval|todayMarker|section) .+|[^:;]+ :(\w+, )*\d+, \d+s)$`), "setting or bar"},
}

// diagramFaults returns the lines that a diagram of its kind cannot have.
func diagramFaults(text string) []string {
	lines := strings.Split(strings.TrimSpace(unindented(text)), "\n")
	kind, known := diagrams[lines[0]]
	if !known {
		return []string{fmt.Sprintf("nobody checks diagrams that begin with %q", lines[0])}
	}
	var faults []string
	for _, line := range lines[1:] {
		if !kind.line.MatchString(line) {
			faults = append(faults, fmt.Sprintf("%q is no %s", line, kind.name))
		}
	}
	return faults
}

// goFaults returns the parts of a block, which "..." separates, that are in no file that is compiled.
func (j *judge) goFaults(text string) []string {
	var faults []string
	for part := range strings.SplitSeq(text, "...\n") {
		if part := unindented(part); !slices.ContainsFunc(j.compiled, func(file string) bool { return strings.Contains(file, part) }) {
			first, _, _ := strings.Cut(strings.TrimSpace(part), "\n")
			faults = append(faults, fmt.Sprintf("no Go file has the lines from %q on, so nothing compiles them; pkg/candidate/example_documents_test.go has the others", first))
		}
	}
	return faults
}

// decode reads a YAML block strictly, as what its first field says that it is.
func (j *judge) decode(text []byte) error {
	var fields map[string]any
	if err := yaml.UnmarshalStrict(text, &fields); err != nil {
		return err
	}
	has := func(names ...string) bool {
		return slices.ContainsFunc(names, func(name string) bool { return fields[name] != nil })
	}
	switch {
	case fields["kind"] == "CoordinatorConfiguration":
		return j.load(text)
	case has("customStrategies", "leaseStrategies", "election"):
		return j.load(append([]byte("apiVersion: config.lease-coordinator.dev/v1alpha1\nkind: CoordinatorConfiguration\n"), text...))
	case fields["kind"] == types.KustomizationKind, has("resources", "configMapGenerator"):
		return yaml.UnmarshalStrict(text, &types.Kustomization{})
	case has("kind"):
		_, err := manifests.Decode(text)
		return err
	case has("spec"):
		return yaml.UnmarshalStrict(text, &corev1.Pod{})
	case has("env", "command"):
		return yaml.UnmarshalStrict(text, &corev1.Container{})
	case has("kube_kubeadm_apiserver_extra_args"):
		// Kubespray's variables. The tests of test/kind/guide check their names and flags.
		return yaml.UnmarshalStrict(text, &map[string]map[string]string{})
	}
	return fmt.Errorf("nobody knows what this is a part of")
}

// load has the coordinator read a configuration.
func (j *judge) load(text []byte) error {
	o := config.NewFlags()
	o.ConfigFile = filepath.Join(j.programs.folder, "config.yaml")
	if err := os.WriteFile(o.ConfigFile, text, 0o600); err != nil {
		return err
	}
	_, err := o.Load()
	return err
}

// typed returns what is typed in a session, without what is printed.
func typed(session string) string {
	var lines []string
	until := ""
	for line := range strings.Lines(session) {
		command, isCommand := strings.CutPrefix(line, "$ ")
		if !isCommand && until == "" {
			continue
		}
		lines = append(lines, command)
		if _, delimiter, found := strings.Cut(command, "<<"); found {
			until = strings.TrimSpace(delimiter)
		} else if strings.TrimSpace(line) == until {
			until = ""
		}
	}
	return strings.Join(lines, "")
}

var (
	repositoryPath = regexp.MustCompile(`(?:^|[\s=])(?:\./)?((?:config|cmd|examples|hack|test)/[\w./-]+)`)
	ourAnnotation  = regexp.MustCompile(regexp.QuoteMeta(v1alpha1.Group) + `/[a-z-]*[a-z]`)
	command        = regexp.MustCompile(`^(?:.*\| *)?(make|coordinator|candidate|leasectl|kubectl lease-coordinator) +([^|>#]*)`)
)

// shellFaults returns what the shell, make, our programs or the API would not know.
func (j *judge) shellFaults(text string) []string {
	var faults []string
	shell := exec.Command("bash", "-n")
	shell.Stdin = strings.NewReader(text)
	if out, err := shell.CombinedOutput(); err != nil {
		faults = append(faults, "is no shell: "+string(bytes.TrimSpace(out)))
	}
	for _, match := range repositoryPath.FindAllStringSubmatch(text, -1) {
		if _, err := os.Stat(j.tree.path(match[1])); err != nil {
			faults = append(faults, match[1]+" does not exist")
		}
	}
	names := slices.Concat(v1alpha1.LeaseAnnotations(), v1alpha1.CandidateAnnotations(), v1alpha1.PodAnnotations(), v1alpha1.EventAnnotations(),
		[]string{v1alpha1.CandidateLabel})
	for _, name := range ourAnnotation.FindAllString(strings.ReplaceAll(text, "apiVersion: "+v1alpha1.Group+"/v1alpha1", ""), -1) {
		if !slices.Contains(names, name) {
			faults = append(faults, "there is no annotation "+name)
		}
	}
	for line := range strings.Lines(text) {
		match := command.FindStringSubmatch(strings.TrimSpace(line))
		if match == nil {
			continue
		}
		args := strings.Fields(match[2])
		if match[1] != "make" {
			program := match[1]
			if program == "kubectl lease-coordinator" {
				program = "leasectl"
			}
			if err := j.programs.ask(program, args); err != nil {
				faults = append(faults, err.Error())
			}
			continue
		}
		for _, arg := range args {
			if !strings.Contains(arg, "=") && !slices.Contains(j.targets, arg) {
				faults = append(faults, "make has no target "+arg)
			}
		}
	}
	return faults
}
