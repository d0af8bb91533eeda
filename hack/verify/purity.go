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
	"go/ast"
	"go/types"
	"slices"
	"strings"
)

func checkPurity(t *tree) ([]finding, error) {
	return t.inspect(isPure, impurities)
}

// impurities returns what a pure package may not contain. Types are needed to tell a map from a slice.
func impurities(c *checkedPackage) []finding {
	p := &purity{checkedPackage: c}
	for _, file := range c.files {
		p.inspect(file)
	}
	return p.findings
}

// purity collects the findings of one package.
type purity struct {
	*checkedPackage
	excused  map[int]bool      // lines of the file that bear the mark, and those below them
	sorted   map[ast.Expr]bool // iterators that are put in order where they are made
	findings []finding
}

func (p *purity) inspect(file *ast.File) {
	p.excused, p.sorted = map[int]bool{}, map[ast.Expr]bool{}
	for _, group := range file.Comments {
		for _, comment := range group.List {
			if reason, found := strings.CutPrefix(comment.Text, orderedMark); found && strings.TrimSpace(reason) != "" {
				line := p.positions.Position(comment.End()).Line
				p.excused[line], p.excused[line+1] = true, true
			}
		}
	}
	ast.Inspect(file, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.GoStmt:
			p.report(node, "starts a goroutine")
		case *ast.SelectStmt:
			p.report(node, "waits in a select")
		case *ast.RangeStmt:
			if _, isMap := p.info.TypeOf(node.X).Underlying().(*types.Map); isMap {
				p.reportUnordered(node, "ranges over a map")
			}
		case *ast.CallExpr:
			p.call(node)
		}
		return true
	})
}

// call looks for iterators over maps. slices.Sorted(maps.Keys(m)) and its like are the way to have them; the
// outer call is seen before the inner one.
func (p *purity) call(call *ast.CallExpr) {
	f := p.function(call.Fun)
	if f == nil {
		return
	}
	switch f.Pkg().Path() + "." + f.Name() {
	case "slices.Sorted", "slices.SortedFunc", "slices.SortedStableFunc":
		p.sorted[ast.Unparen(call.Args[0])] = true
	case "maps.All", "maps.Keys", "maps.Values":
		if !p.sorted[call] {
			p.reportUnordered(call, "calls maps."+f.Name())
		}
	}
}

// function returns the package-level function of another package that an expression names, or nil.
func (p *purity) function(expr ast.Expr) *types.Func {
	switch e := ast.Unparen(expr).(type) {
	case *ast.Ident:
		f, isFunc := p.info.Uses[e].(*types.Func)
		if !isFunc || f.Pkg() == nil || f.Signature().Recv() != nil {
			return nil
		}
		return f
	case *ast.SelectorExpr:
		return p.function(e.Sel)
	case *ast.IndexExpr: // type arguments
		return p.function(e.X)
	case *ast.IndexListExpr:
		return p.function(e.X)
	}
	return nil
}

func (p *purity) report(node ast.Node, what string) {
	p.findings = append(p.findings, finding{p.where(node), "pure code " + what})
}

func (p *purity) reportUnordered(node ast.Node, what string) {
	if !p.excused[p.positions.Position(node.Pos()).Line] {
		p.report(node, what+", in no particular order; sort first, or say after "+orderedMark+" why it cannot be seen")
	}
}

func isPure(folder string) bool {
	return slices.ContainsFunc(purePackages, func(pure string) bool { return under(folder, pure) })
}
