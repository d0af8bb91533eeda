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

// Package released checks the promises made to users of the last release: names that programs rely on stay, and what was stored
// still opens. hack/apidiff.sh checks the Go API.
package released

import (
	"flag"
	"fmt"
	"go/constant"
	"go/types"
	"io"
	"io/fs"
	"maps"
	"os"
	"path"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"golang.org/x/tools/go/packages"
	"k8s.io/apimachinery/pkg/util/diff"

	"github.com/lease-coordinator/coordinator/internal/agent"
	"github.com/lease-coordinator/coordinator/internal/cli"
	"github.com/lease-coordinator/coordinator/internal/cli/cliruntime"
	"github.com/lease-coordinator/coordinator/internal/coordinator"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
	"github.com/lease-coordinator/coordinator/internal/telemetry"
)

const module = "github.com/lease-coordinator/coordinator/"

var update = flag.Bool("update", false, "write today's names to surface.txt")

// surface is a set of lines of surface.txt.
type surface map[string]bool

func (s surface) add(words ...string) { s[strings.Join(words, " ")] = true }

// surface.txt has today's names. hack/verify compares it with the last release's, and asks for an upgrade step for each removal.
func TestSurfaceIsListed(t *testing.T) {
	current := surface{}
	root := coordinator.NewCommand(io.Discard)
	root.AddCommand(cli.Commands(cli.Streams{})...)
	current.addCommands(root, cli.NewPlugin(cli.Streams{}, "leasectl", cliruntime.New), agent.NewCommand(agent.Streams{}))
	for _, metric := range telemetry.Definitions() {
		current.add("metric", metric.Name, metric.Type)
		for _, label := range metric.Labels {
			current.add("metric", metric.Name, "label", label)
		}
	}
	for _, check := range checks.All() {
		for _, outcome := range check.Outcomes {
			current.add("doctor", check.ID, outcome.ID)
		}
	}
	current.addDeclared(t)
	current.addWritten(t)

	want := strings.Join(slices.Sorted(maps.Keys(current)), "\n") + "\n"
	if *update {
		if err := os.WriteFile("surface.txt", []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	listed, err := os.ReadFile("surface.txt")
	if err != nil {
		t.Fatal(err)
	}
	if string(listed) != want {
		t.Errorf("surface.txt is out of date; run make generate:\n%s", diff.Diff(strings.Split(string(listed), "\n"), strings.Split(want, "\n")))
	}
}

func (s surface) addCommands(commands ...*cobra.Command) {
	for _, c := range commands {
		s.add("command", c.CommandPath())
		for _, alias := range c.Aliases {
			s.add("command", c.Parent().CommandPath(), alias)
		}
		c.LocalFlags().VisitAll(func(f *pflag.Flag) {
			s.add("flag", c.CommandPath(), "--"+f.Name)
			if f.Shorthand != "" {
				s.add("flag", c.CommandPath(), "-"+f.Shorthand)
			}
		})
		s.addCommands(c.Commands()...)
	}
}

// documents are the types that programs read as JSON, each with a name that stays when the type moves.
var documents = map[string]string{
	"api/config/v1alpha1.CoordinatorConfiguration": "configuration",
	"api/v1alpha1.LeaseCandidate":                  "LeaseCandidate",
	"api/v1alpha1.LeaseHistory":                    "LeaseHistory",
	"api/v1alpha1.LeasePolicy":                     "LeasePolicy",
	"internal/cli.listed":                          "list",
	"internal/inspect/doctor.Report":               "doctor",
	"internal/inspect/explain.Explanation":         "explain",
	"internal/inspect/plan.Plan":                   "plan",
	"internal/protocol.OnceRecord":                 "once",
	"internal/agent/sidecar.answer":                "sidecar",
	"internal/agent/sidecar.ending":                "sidecar-end",
	"internal/protocol.Change":                     "last-change",
	"pkg/fencing.problem":                          "fencing-problem",
}

// reason is what the values of reasons, actions and states look like.
var reason = regexp.MustCompile(`^([A-Z][a-z]+)+[A-Z]*$`)

// exitCode matches the names of exit codes, but not "exited".
var exitCode = regexp.MustCompile(`^[Ee]xit[A-Z]`)

// addDeclared adds JSON fields, reasons and exit codes.
func (s surface) addDeclared(t *testing.T) {
	loaded, err := packages.Load(&packages.Config{Mode: packages.NeedName | packages.NeedTypes | packages.NeedSyntax},
		module+"api/...", module+"internal/...", module+"pkg/...")
	if err != nil || packages.PrintErrors(loaded) > 0 {
		t.Fatalf("loading the packages: %v", err)
	}
	for _, p := range loaded {
		for _, name := range p.Types.Scope().Names() {
			object := p.Types.Scope().Lookup(name)
			if document, ok := documents[strings.TrimPrefix(p.PkgPath, module)+"."+name]; ok {
				s.addFields(document+" ", object.Type())
			}
			switch c, _ := object.(*types.Const); {
			case c == nil || p.Name == "simulation" || p.Name == "candidacy": // The last two print none of theirs.
			case c.Val().Kind() == constant.String && reason.MatchString(constant.StringVal(c.Val())):
				s.add("reason", constant.StringVal(c.Val()))
			case c.Val().Kind() == constant.Int && exitCode.MatchString(name) && c.Type().String() != "time.Duration":
				s.add("exit", name[len("exit"):], c.Val().String())
			}
		}
	}
}

func (s surface) addFields(at string, t types.Type) {
	if named, ok := t.(*types.Named); ok && !strings.HasPrefix(named.String(), module) {
		return
	}
	switch t := t.Underlying().(type) {
	case interface{ Elem() types.Type }:
		s.addFields(at, t.Elem())
	case *types.Struct:
		for i := range t.NumFields() {
			name, _, _ := strings.Cut(reflect.StructTag(t.Tag(i)).Get("json"), ",")
			if field := t.Field(i); name == "" && field.Embedded() {
				s.addFields(at, field.Type())
			} else if name != "" && name != "-" {
				s.add("json", at+"."+name)
				s.addFields(at+"."+name, field.Type())
			}
		}
	}
}

var productCode = regexp.MustCompile(`^(internal|pkg)/.*\.go$`)

// written are the names that only the text of files has.
var written = []struct {
	kind        string
	files, name *regexp.Regexp
}{
	{"make", regexp.MustCompile(`^Makefile$`), regexp.MustCompile(`(?m)^([a-z][a-z0-9-]*):.*## `)},
	{"chart-value", regexp.MustCompile(`values\.schema\.json$`), regexp.MustCompile(`"(\w+)": \{\s*(?:"type"|"enum"|\})`)},
	{"alert", regexp.MustCompile(`^config/prometheus/`), regexp.MustCompile(`alert: (\w+)`)},
	{"environment", productCode, regexp.MustCompile(`"([A-Z]+(?:_[A-Z]+)+)=?"`)},
	{"route", productCode, regexp.MustCompile(`"((?:GET|POST) /[^"]*|/debug/\w+|/healthz|/readyz)"`)},
	{"metric", productCode, regexp.MustCompile(`"_?(sidecar_\w+)"`)},
}

func (s surface) addWritten(t *testing.T) {
	tree := os.DirFS("../..")
	err := fs.WalkDir(tree, ".", func(file string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains([]string{".git", "artifacts", "bin", "testdata"}, entry.Name()):
			return fs.SkipDir
		case entry.IsDir(), strings.HasSuffix(file, "_test.go"):
			return nil
		case entry.Name() == "kustomization.yaml":
			s.add("kustomize", path.Dir(file))
			if err := s.addKustomized(path.Dir(file)); err != nil {
				return err
			}
		}
		for _, w := range written {
			if !w.files.MatchString(file) {
				continue
			}
			text, err := fs.ReadFile(tree, file)
			if err != nil {
				return fmt.Errorf("looking for names of kind %s: %w", w.kind, err)
			}
			for _, match := range w.name.FindAllSubmatch(text, -1) {
				s.add(w.kind, string(match[1]))
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
