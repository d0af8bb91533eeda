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
	"slices"

	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/operators"
	"github.com/google/cel-go/common/overloads"
	"github.com/google/cel-go/common/types"

	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// usage is what the text of an expression shows, whichever of its branches are evaluated.
type usage struct {
	// mentions has the fields, such as candidate.zone, and any variable that is used as a whole.
	mentions []string
	// versionAsText is a field with a version that is ordered as a string; "" if there is none.
	versionAsText string
	// hasThreshold is set if the expression singles out values by a constant, as major() >= 2 does. All samples may lie on one side of it.
	hasThreshold bool
}

func usageOf(checked *ast.AST) (u usage) {
	root := ast.NavigateAST(checked)
	u.hasThreshold = slices.ContainsFunc(ast.MatchDescendants(root, ast.KindMatcher(ast.LiteralKind)), isThreshold)
	variableOf := map[*objectType]string{candidateType: candidateVariable, leaseType: leaseVariable}
	for _, identifier := range ast.MatchDescendants(root, ast.KindMatcher(ast.IdentKind)) {
		field, isVariable := variableOf[objectTypeOf(identifier.Type().TypeName())]
		if !isVariable {
			continue
		}
		switch selection, found := identifier.Parent(); {
		case found && selection.Kind() == ast.SelectKind:
			field += "." + selection.AsSelect().FieldName()
			if isVersion := field == emulationField || field == binaryField; isVersion && !selection.AsSelect().IsTestOnly() && isOrdered(selection) {
				u.versionAsText = field
			}
		case found && selection.AsCall().FunctionName() == operators.OptSelect:
			field += fmt.Sprintf(".%v", selection.AsCall().Args()[1].AsLiteral())
		}
		u.mentions = append(u.mentions, field)
	}
	return u
}

// isThreshold reports whether a literal is part of a condition or of a lookup table.
func isThreshold(literal ast.NavigableExpr) bool {
	for outer, found := literal.Parent(); found; outer, found = outer.Parent() {
		if outer.Type().IsExactType(types.BoolType) || outer.Kind() == ast.MapKind {
			return !namesNoValue(literal)
		}
	}
	return false
}

// namesNoValue reports whether a literal in a condition is no version and no part of one. Examples are v != "", size(v) > 0,
// a.compareTo(b) < 0, isSemver(v, true), "key" in labels, and candidate.?emulationVersion.hasValue().
func namesNoValue(literal ast.NavigableExpr) bool {
	parent, _ := literal.Parent()
	call := parent.AsCall()
	switch literal.AsLiteral() {
	case types.String(""), types.True, types.False:
		return true
	case types.IntNegOne, types.IntZero, types.IntOne:
		return slices.ContainsFunc(call.Args(), func(operand ast.Expr) bool {
			function := operand.AsCall().FunctionName()
			return function == overloads.Size || function == "compareTo"
		})
	}
	isKey := call.FunctionName() == operators.In && call.Args()[1].Kind() == ast.SelectKind
	return isKey || call.FunctionName() == operators.OptSelect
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
