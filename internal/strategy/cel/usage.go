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

package cel

import (
	"fmt"

	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/operators"

	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// versionAsText returns a field with a version that a checked expression orders as a string; "" if there is none.
func versionAsText(checked *ast.AST) (field string) {
	for _, selection := range ast.MatchDescendants(ast.NavigateAST(checked), ast.KindMatcher(ast.SelectKind)) {
		s := selection.AsSelect()
		read := candidateVariable + "." + s.FieldName()
		isVersion := objectTypeOf(checked.GetType(s.Operand().ID()).TypeName()) == candidateType && (read == emulationField || read == binaryField)
		if isVersion && !s.IsTestOnly() && isOrdered(selection) {
			field = read
		}
	}
	return field
}

// isOrdered reports whether a value is the result of the whole expression, or an operand of < and its like.
func isOrdered(value ast.NavigableExpr) bool {
	parent, found := value.Parent()
	if !found {
		return true
	}
	switch parent.AsCall().FunctionName() {
	case operators.Less, operators.LessEquals, operators.Greater, operators.GreaterEquals:
		return true
	case operators.Conditional, operators.Add:
		return isOrdered(parent)
	}
	return false
}

// Warnings describes, for people, what is valid in a custom strategy but probably not meant. Other strategies have none.
func Warnings(s strategy.Strategy) (warnings []string) {
	compiled, isCustom := s.(*custom)
	if !isCustom {
		return nil
	}
	for _, x := range append([]*expression{compiled.eligible}, compiled.prefer...) {
		if x != nil && x.versionAsText != "" {
			warnings = append(warnings, fmt.Sprintf("strategy %s: %s orders versions as strings, so 1.33.0 comes before 1.9.0: write semver(%s)",
				s.Name(), x, x.versionAsText))
		}
	}
	return warnings
}
