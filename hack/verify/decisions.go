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
	"go/types"
	"slices"
	"strings"
)

func checkDecisions(t *tree) ([]finding, error) {
	return t.inspect(func(folder string) bool {
		return under(folder, "internal") || under(folder, "cmd") || under(folder, "pkg") || under(folder, "test/simulation")
	}, trespasses)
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
