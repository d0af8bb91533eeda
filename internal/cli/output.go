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

package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"

	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/json"
	"k8s.io/client-go/util/jsonpath"

	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/console"
)

// templates is a Cluster that also has kubectl's template printers.
type templates interface {
	Printer(output string) (func(runtime.Object, io.Writer) error, error)
}

// output is how a list of items is printed.
type output struct {
	name, sortBy string
	noHeaders    bool

	// One of these is set, unless the format is the command's own.
	format   console.Format
	template func(runtime.Object, io.Writer) error
	columns  []column
}

type column struct {
	header string
	path   *jsonpath.JSONPath
}

// addFormat adds the only flag that a command needs if it prints a single item.
func (o *output) addFormat(fs *pflag.FlagSet, own string) {
	fs.StringVarP(&o.name, "output", "o", string(console.Text), "Output format: text, wide, "+own+"json, yaml or custom-columns=SPEC. The kubectl plugin also accepts jsonpath=TEMPLATE and go-template=TEMPLATE. In a template, the entries of a list are under .items.")
}

func (o *output) addFlags(fs *pflag.FlagSet, own string) {
	o.addFormat(fs, own)
	fs.BoolVar(&o.noHeaders, "no-headers", false, "Do not print the column headers.")
	fs.StringVar(&o.sortBy, "sort-by", "", "Sort by this field, given as a JSONPath into the output of -o json.")
}

// parse accepts the command's own formats besides the common ones.
func (o *output) parse(cluster Cluster, own ...string) (err error) {
	if specs, custom := strings.CutPrefix(o.name, "custom-columns="); custom {
		for spec := range strings.SplitSeq(specs, ",") {
			header, field, _ := strings.Cut(spec, ":")
			path, err := parsePath(field)
			if err != nil {
				return fmt.Errorf("--output: column %q is not HEADER:.path: %w", spec, err)
			}
			o.columns = append(o.columns, column{header, path})
		}
		return nil
	}
	if t, ok := cluster.(templates); ok {
		o.template, err = t.Printer(o.name)
	}
	if err == nil && o.template == nil && !slices.Contains(own, o.name) {
		if o.format, err = console.ParseFormat(o.name); err != nil && len(own) > 0 {
			err = fmt.Errorf("%w, or %s", err, strings.Join(own, ", "))
		}
	}
	if err != nil {
		return fmt.Errorf("--output: %w", err)
	}
	return nil
}

func (o *output) text() bool { return o.format == console.Text || o.format == console.Wide }

// parsePath lets the braces and the first dot be left out, as kubectl does.
func parsePath(text string) (*jsonpath.JSONPath, error) {
	if text = strings.TrimPrefix(strings.Trim(text, "{}"), "."); text == "" {
		return nil, errors.New("the path is empty")
	}
	path := jsonpath.New("").AllowMissingKeys(true)
	return path, path.Parse("{." + text + "}")
}

// fieldsOf returns an item as -o json prints it, with its name also where kubectl's users expect it.
func fieldsOf[T any](item T) (fields map[string]any) {
	// Items are plain data.
	encoded, _ := json.Marshal(item)
	_ = json.Unmarshal(encoded, &fields)
	if fields["name"] != nil {
		fields["metadata"] = map[string]any{"name": fields["name"], "namespace": fields["namespace"]}
	}
	return fields
}

// cell is what a path finds in an item; number is 0 unless that is one.
type cell struct {
	text   string
	number int64
}

const noValue = "<none>"

func cellOf(path *jsonpath.JSONPath, fields map[string]any) (c cell) {
	// A path that does not fit the item finds nothing.
	results, _ := path.FindResults(fields)
	var texts []string
	for _, v := range slices.Concat(results...) {
		if v.Kind() != reflect.Invalid && v.Interface() != nil {
			texts = append(texts, fmt.Sprint(v.Interface()))
			c.number, _ = v.Interface().(int64)
		}
	}
	if c.text = strings.Join(texts, ","); texts == nil {
		c.text = noValue
	}
	return c
}

func sortItems[T any](items []T, by string) error {
	if by == "" || len(items) == 0 {
		return nil
	}
	path, err := parsePath(by)
	if err != nil {
		return fmt.Errorf("--sort-by: %w", err)
	}
	type keyed struct {
		cell
		item T
	}
	all := make([]keyed, len(items))
	for i, item := range items {
		all[i] = keyed{cellOf(path, fieldsOf(item)), item}
	}
	if !slices.ContainsFunc(all, func(k keyed) bool { return k.text != noValue }) {
		return fmt.Errorf("--sort-by: no item has field %s", by)
	}
	slices.SortStableFunc(all, func(a, b keyed) int { return cmp.Or(cmp.Compare(a.number, b.number), cmp.Compare(a.text, b.text)) })
	for i := range all {
		items[i] = all[i].item
	}
	return nil
}

// printItems sorts the items, and prints them by a template or custom columns, or else by calling print. A template sees a single item
// by itself.
func printItems[T any](w io.Writer, o *output, items []T, single bool, print func() error) error {
	if err := sortItems(items, o.sortBy); err != nil {
		return err
	}
	switch {
	case o.template != nil && single:
		return cmdbase.Printed(o.template(&unstructured.Unstructured{Object: fieldsOf(items[0])}, w))
	case o.template != nil:
		list := make([]any, len(items))
		for i, item := range items {
			list[i] = fieldsOf(item)
		}
		return cmdbase.Printed(o.template(&unstructured.Unstructured{Object: map[string]any{"items": list}}, w))
	case o.columns == nil:
		return cmdbase.Printed(print())
	}
	rows := make([][]string, len(items)+1)
	for _, c := range o.columns {
		rows[0] = append(rows[0], c.header)
		for i, item := range items {
			rows[i+1] = append(rows[i+1], cellOf(c.path, fieldsOf(item)).text)
		}
	}
	return cmdbase.Printed(o.table(w, rows))
}

func encode[T any](w io.Writer, format console.Format, items []T) error {
	document, err := console.Encode(format, items)
	if err == nil {
		_, err = w.Write(document)
	}
	return err
}

func (o *output) table(w io.Writer, rows [][]string) error {
	if o.noHeaders {
		rows = rows[1:]
	}
	return cmdbase.PrintTable(w, rows)
}
