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
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"
)

func checkDecisions(t *tree) ([]finding, error) {
	return t.inspect(func(folder string) bool {
		return under(folder, "internal") || under(folder, "cmd") || under(folder, "pkg") || under(folder, "test/simulation")
	}, func(c *checkedPackage) []finding { return append(trespasses(c), modifiedDecisions(c)...) })
}

// trespasses returns where a package does what is reserved to others: uses the function, or writes down a value of the type. An
// empty one says nothing, and a copy of somebody else's is that one's.
func trespasses(c *checkedPackage) []finding {
	var findings []finding
	report := func(node ast.Node, object types.Object, does string) {
		if object.Pkg() == nil {
			return
		}
		of := strings.TrimPrefix(object.Pkg().Path(), modulePath+"/")
		name := of + "." + object.Name()
		for _, r := range reserved {
			if slices.Contains(r.names, name) && c.folder != of && !slices.Contains(r.to, c.folder) {
				findings = append(findings, finding{c.where(node), fmt.Sprintf("%s may not %s %s: %s", c.folder, does, name, r.why)})
			}
		}
	}
	for _, file := range c.files {
		ast.Inspect(file, func(node ast.Node) bool {
			switch node := node.(type) {
			case *ast.Ident:
				if f, ok := c.info.Uses[node].(*types.Func); ok && f.Signature().Recv() == nil {
					report(node, f, "use")
				}
			case *ast.CompositeLit:
				written := c.info.TypeOf(node)
				if pointer, ok := written.(*types.Pointer); ok { // as in []*T{{...}}
					written = pointer.Elem()
				}
				if named, ok := written.(*types.Named); ok && len(node.Elts) > 0 {
					report(node, named.Obj(), "write down a")
				}
			}
			return true
		})
	}
	return findings
}

// modifiedDecisions returns where a package assigns to a field of one of the decisionTypes, or takes the address of such a field.
func modifiedDecisions(c *checkedPackage) []finding {
	var findings []finding
	for _, file := range c.files {
		ast.Inspect(file, func(node ast.Node) bool {
			for _, target := range c.modifiedBy(node) {
				field := c.foreignDecisionField(target)
				if field != "" && !slices.Contains(modifiableFields[c.folder], field) {
					findings = append(findings, finding{c.where(target), fmt.Sprintf("%s may not modify %s: only the cores decide", c.folder, field)})
				}
			}
			return true
		})
	}
	return findings
}

// modifiedBy returns the expressions that a node assigns to, or takes the address of. An element may be nil. The address of a
// struct does not count, because that is the usual way to read a struct without copying it.
func (c *checkedPackage) modifiedBy(node ast.Node) []ast.Expr {
	switch node := node.(type) {
	case *ast.AssignStmt:
		return node.Lhs
	case *ast.IncDecStmt:
		return []ast.Expr{node.X}
	case *ast.RangeStmt:
		return []ast.Expr{node.Key, node.Value}
	case *ast.UnaryExpr:
		if _, isStruct := c.info.TypeOf(node.X).Underlying().(*types.Struct); node.Op == token.AND && !isStruct {
			return []ast.Expr{node.X}
		}
	}
	return nil
}

// foreignDecisionField returns the field of another package's decision type that target is, or is a part of, such as
// "internal/election.Decision.Action". It returns "" if there is none.
func (c *checkedPackage) foreignDecisionField(target ast.Expr) string {
	switch target := target.(type) {
	case *ast.ParenExpr:
		return c.foreignDecisionField(target.X)
	case *ast.StarExpr:
		return c.foreignDecisionField(target.X)
	case *ast.IndexExpr:
		return c.foreignDecisionField(target.X)
	case *ast.SelectorExpr:
		field := c.info.Uses[target.Sel]
		for _, name := range decisionTypes {
			folder, typeName, _ := strings.Cut(name, ".")
			if folder != c.folder && isFieldOf(field, modulePath+"/"+folder, typeName) {
				return name + "." + field.Name()
			}
		}
		return c.foreignDecisionField(target.X)
	}
	return ""
}

// isFieldOf reports whether the named struct type declares the object. It also recognizes a field that was reached by embedding.
func isFieldOf(object types.Object, packagePath, typeName string) bool {
	field, ok := object.(*types.Var)
	if !ok || field.Pkg() == nil || field.Pkg().Path() != packagePath {
		return false
	}
	declared := field.Pkg().Scope().Lookup(typeName)
	if declared == nil {
		return false
	}
	structType, ok := declared.Type().Underlying().(*types.Struct)
	return ok && slices.Contains(slices.Collect(structType.Fields()), field)
}
