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
	"io"
	"regexp"
	"strings"
)

const configurationIntroduction = `
## Fields of the configuration file

These are the fields of the coordinator's [configuration file](configuration.md). Most mean the same as [a flag](#coordinator). A running
coordinator applies a change of a *live* field. The other fields need a *restart*. The flag ` + "`--lease-strategy`" + ` adds to ` + "`leaseStrategies`" + `.

| field | type | takes effect | meaning |
|---|---|---|---|
`

// takesEffect ends the comment of a field, or that of the field around it.
var takesEffect = regexp.MustCompile(`\s+(Live|Restart)\.$`)

// simpleDefault ends the comment of a field whose default is one value.
var simpleDefault = regexp.MustCompile(`\. Default \S+\.$`)

// configurationFields writes every field of the configuration file, with the flag of the same meaning.
func configurationFields(w io.Writer) error {
	s, err := readSource("api/config/v1alpha1/types.go")
	if err != nil {
		return err
	}
	fields, err := s.fields("CoordinatorConfiguration", "")
	if err != nil {
		return err
	}
	settings, err := settingsOf("internal/config/setting.go")
	if err != nil {
		return err
	}
	fmt.Fprint(w, configurationIntroduction)
	effects := map[string]string{}
	for _, f := range fields {
		outermost, _, _ := strings.Cut(strings.ReplaceAll(f.path, "[]", ""), ".")
		effect := effects[outermost]
		if match := takesEffect.FindStringSubmatch(f.doc.text); match != nil {
			effect = strings.ToLower(match[1])
		}
		effects[f.path] = effect
		if f.kind == "object" {
			continue
		}
		set, hasFlag := settings[f.path]
		if effect == "" || hasFlag && set.live != (effect == "live") {
			return fmt.Errorf("the comment of %s must end with Live or Restart, whichever is true", f.path)
		}
		meaning := sentences(takesEffect.ReplaceAllString(f.doc.text, ""))
		if hasFlag {
			meaning = code("--"+set.flag) + simpleDefault.FindString(meaning)
		}
		fmt.Fprintf(w, "| `%s` | %s | %s | %s |\n", f.path, f.kind, effect, meaning)
	}
	return nil
}

type setting struct {
	flag string
	live bool
}

// settingsOf returns the coordinator's table of settings, by field.
func settingsOf(file string) (map[string]setting, error) {
	s, err := readSource(file)
	if err != nil {
		return nil, err
	}
	settings := map[string]setting{}
	for node := range ast.Preorder(s.file) {
		table, ok := node.(*ast.CompositeLit)
		if !ok || types.ExprString(table.Type) != "[]setting" {
			continue
		}
		for _, element := range table.Elts {
			row, ok := element.(*ast.CompositeLit)
			if !ok || len(row.Elts) < 3 {
				return nil, fmt.Errorf("%s: a setting does not begin with flag, field and live", file)
			}
			cell := func(i int) string { return strings.Trim(types.ExprString(row.Elts[i]), `"`) }
			settings[cell(1)] = setting{cell(0), cell(2) == "true"}
		}
	}
	if len(settings) == 0 {
		return nil, fmt.Errorf("%s has no settings", file)
	}
	return settings, nil
}
