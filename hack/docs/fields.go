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
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"reflect"
	"strings"
)

// source is a Go file that declares an API.
type source struct {
	file  *ast.File
	types map[string]declared
}

type declared struct {
	is  ast.Expr
	doc comment
}

// comment is a doc comment: its text for people, and its markers, such as +required.
type comment struct {
	text    string
	markers []string
}

func commentOf(doc *ast.CommentGroup) (c comment) {
	for line := range strings.Lines(doc.Text()) {
		if marker, is := strings.CutPrefix(line, "+"); is {
			c.markers = append(c.markers, strings.TrimSpace(marker))
		} else {
			c.text += line
		}
	}
	c.text = strings.TrimSpace(c.text)
	return c
}

func readSource(name string) (source, error) {
	file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ParseComments)
	if err != nil {
		return source{}, err
	}
	s := source{file, map[string]declared{}}
	for _, declaration := range file.Decls {
		if general, ok := declaration.(*ast.GenDecl); ok && general.Tok == token.TYPE {
			for _, spec := range general.Specs {
				spec := spec.(*ast.TypeSpec)
				s.types[spec.Name.Name] = declared{spec.Type, commentOf(cmp.Or(spec.Doc, general.Doc))}
			}
		}
	}
	return s, nil
}

// field is one of an API type, as people write it in YAML.
type field struct {
	// path is as in "leases[].name", and kind as in "list of strings".
	path, kind string
	// doc has the markers of the field's type, too.
	doc comment
	// nested says that the fields that follow are inside this one.
	nested bool
}

// fields returns the fields of a struct, each followed by those inside it.
func (s source) fields(typeName, prefix string) ([]field, error) {
	structure, ok := s.types[typeName].is.(*ast.StructType)
	if !ok {
		return nil, fmt.Errorf("there is no struct %s", typeName)
	}
	var list []field
	for _, member := range structure.Fields.List {
		// The embedded ones are apiVersion, kind and metadata.
		if len(member.Names) == 0 {
			continue
		}
		if member.Tag == nil || member.Doc == nil {
			return nil, fmt.Errorf("%s.%s needs a JSON name and a comment", typeName, member.Names[0])
		}
		name, _, _ := strings.Cut(reflect.StructTag(strings.Trim(member.Tag.Value, "`")).Get("json"), ",")
		element, isList := strings.CutPrefix(strings.TrimPrefix(types.ExprString(member.Type), "*"), "[]")
		f := field{path: prefix + name, doc: commentOf(member.Doc)}
		f.doc.markers = append(f.doc.markers, s.types[element].doc.markers...)
		_, f.nested = s.types[element].is.(*ast.StructType)
		if f.kind = s.kind(element); f.kind == "" {
			return nil, fmt.Errorf("%s has the type %s, for which there is no word", f.path, element)
		}
		inside := f.path + "."
		if isList {
			f.kind, inside = "list of "+f.kind+"s", f.path+"[]."
		}
		list = append(list, f)
		if f.nested {
			inner, err := s.fields(element, inside)
			if err != nil {
				return nil, err
			}
			list = append(list, inner...)
		}
	}
	return list, nil
}

var kinds = map[string]string{
	"string": "string", "bool": "boolean", "int32": "integer", "int64": "integer", "float32": "number",
	"metav1.Duration": "duration", "metav1.LabelSelector": "label selector", "metav1.Condition": "condition",
}

func (s source) kind(typeName string) string {
	switch is := s.types[typeName].is.(type) {
	case *ast.StructType:
		return "object"
	case *ast.Ident:
		return kinds[is.Name]
	}
	return kinds[typeName]
}

// sentences returns a comment whose first word is a name, for a table whose row has that name already.
func sentences(text string) string {
	_, rest, _ := strings.Cut(text, " ")
	rest = prose(strings.TrimPrefix(strings.TrimPrefix(rest, "is "), "are "))
	return strings.ToUpper(rest[:1]) + rest[1:]
}
