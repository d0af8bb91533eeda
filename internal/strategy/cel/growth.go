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
	"reflect"
	"slices"
	"strings"

	celgo "github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/operators"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
)

// CEL counts the cost of a call when it returns, and does not count the work of its type checker. So costLimit comes too late for an
// expression that multiplies a value, or its type, again and again.
const (
	// maxGrowth is by how much the loops and replacements of an expression may multiply a value.
	maxGrowth = 1000
	// maxText is how many bytes replace and join may return: twice what all annotations of an object may have.
	maxText = 512 << 10
	// unknownReplacement stands for the length of a replacement that is no literal.
	unknownReplacement = 8
)

var errGrowth = fmt.Errorf("its loops and calls of replace could make a value more than %d times as large: use fewer of them in a row", maxGrowth)

// growthOf returns by how much a parsed expression may multiply a value, but at most maxGrowth+1.
func growthOf(e ast.NavigableExpr) int {
	growth := 1
	for _, child := range e.Children() {
		if e.Kind() == ast.ComprehensionKind {
			// The step works on what the range has made.
			growth = min(growth*growthOf(child), maxGrowth+1)
		} else {
			growth = max(growth, growthOf(child))
		}
	}
	switch {
	case e.Kind() == ast.ComprehensionKind && !onlyTests(e.AsComprehension()):
		growth *= max(usesOfVariable(e), 1)
	case e.Kind() == ast.CallKind && e.AsCall().FunctionName() == "replace" && len(e.AsCall().Args()) >= 2:
		old, replacement := max(lengthOf(e.AsCall().Args()[0], 1), 1), lengthOf(e.AsCall().Args()[1], unknownReplacement)
		growth *= max((replacement+old-1)/old, 1)
	}
	return min(growth, maxGrowth+1)
}

// onlyTests reports whether the loop's result is a bool or a count, as that of exists is.
func onlyTests(loop ast.ComprehensionExpr) bool {
	return loop.AccuInit().Kind() == ast.LiteralKind
}

// usesOfVariable counts how often a loop puts its variable into its result. A use in a condition puts nothing there.
func usesOfVariable(e ast.NavigableExpr) int {
	loop := e.AsComprehension()
	var count func(ast.NavigableExpr) int
	count = func(e ast.NavigableExpr) (uses int) {
		// The accumulator of a macro such as map is hidden behind an "@". That of optMap is the user's variable.
		if e.Kind() == ast.IdentKind && slices.Contains([]string{loop.IterVar(), loop.IterVar2(), loop.AccuVar()}, e.AsIdent()) && !strings.HasPrefix(e.AsIdent(), "@") {
			return 1
		}
		children := e.Children()
		if e.Kind() == ast.CallKind && e.AsCall().FunctionName() == operators.Conditional {
			return max(count(children[1]), count(children[2]))
		}
		for _, child := range children {
			uses += count(child)
		}
		return uses
	}
	// The first child is the range, in which a variable of the same name is another loop's.
	return count(e) - count(e.Children()[0])
}

// lengthOf returns the length of a string literal, and otherwise unknown.
func lengthOf(e ast.Expr, unknown int) int {
	if text, isLiteral := e.AsLiteral().(types.String); isLiteral {
		return len(text)
	}
	return unknown
}

// boundedReplace gives the library's function replace a limit for values that are known only in an election.
func boundedReplace() celgo.EnvOption {
	replace := celgo.FunctionBinding(func(args ...ref.Val) ref.Val {
		text, old, replacement := string(args[0].(types.String)), string(args[1].(types.String)), string(args[2].(types.String))
		count := strings.Count(text, old)
		if len(args) > 3 && args[3].(types.Int) >= 0 {
			count = min(count, int(args[3].(types.Int)))
		}
		if len(text)+count*(len(replacement)-len(old)) > maxText {
			return types.NewErr("replace would return more than %d KiB", maxText>>10)
		}
		return types.String(strings.Replace(text, old, replacement, count))
	})
	texts := []*celgo.Type{celgo.StringType, celgo.StringType, celgo.StringType}
	return celgo.Function("replace",
		celgo.MemberOverload("string_replace_string_string", texts, celgo.StringType, replace),
		celgo.MemberOverload("string_replace_string_string_int", append(texts, celgo.IntType), celgo.StringType, replace))
}

// boundedJoin does the same for join, whose separator is repeated.
func boundedJoin() celgo.EnvOption {
	join := celgo.BinaryBinding(func(list, separator ref.Val) ref.Val {
		native, err := list.ConvertToNative(reflect.TypeFor[[]string]())
		if err != nil {
			return types.WrapErr(err)
		}
		texts, between := native.([]string), string(separator.(types.String))
		if len(texts)*len(between) > maxText {
			return types.NewErr("join would return more than %d KiB", maxText>>10)
		}
		return types.String(strings.Join(texts, between))
	})
	return celgo.Function("join",
		celgo.MemberOverload("list_join_string", []*celgo.Type{celgo.ListType(celgo.StringType), celgo.StringType}, celgo.StringType, join))
}
