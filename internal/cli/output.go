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
	"unicode/utf8"

	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/json"
	"k8s.io/client-go/util/jsonpath"

	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/console"
)

// templatePrinters is implemented by a Cluster that also provides kubectl's template printers.
type templatePrinters interface {
	Printer(output string) (func(runtime.Object, io.Writer) error, error)
}

// output holds the flags that control how a list of items is printed.
type output struct {
	// name is the value of --output, and sortBy is the value of --sort-by.
	name, sortBy string
	noHeaders    bool
	ownFormats   []string
	// widths has the widest cell so far of each column, so that the rows of a watch line up with earlier ones.
	widths []int
	// isHeaded is set if continuedTable has begun with a header.
	isHeaded bool

	// parse sets one of these fields, unless --output names a format that is specific to the command.
	format   console.Format
	template func(runtime.Object, io.Writer) error
	columns  []column
}

type column struct {
	header string
	path   *jsonpath.JSONPath
}

// addFormat adds --output, which is the only output flag for a command that prints a single item. The command prints ownFormats itself.
func (o *output) addFormat(fs *pflag.FlagSet, ownFormats ...string) {
	o.ownFormats = ownFormats
	formats := slices.Concat([]string{"text", "wide"}, ownFormats, []string{"json", "yaml"})
	fs.StringVarP(&o.name, "output", "o", string(console.Text), "Output format: "+strings.Join(formats, ", ")+" or custom-columns=SPEC. The kubectl plugin also accepts jsonpath=TEMPLATE and go-template=TEMPLATE, where a list is under .items.")
	cmdbase.OfferValues(fs, "output", formats...)
}

func (o *output) addFlags(fs *pflag.FlagSet, ownFormats ...string) {
	o.addFormat(fs, ownFormats...)
	fs.BoolVar(&o.noHeaders, "no-headers", false, "Do not print the column headers.")
	fs.StringVar(&o.sortBy, "sort-by", "", "Sort by this field, given as a JSONPath into the output of -o json.")
}

// parse parses --output.
func (o *output) parse(cluster Cluster) (err error) {
	if specs, isCustomColumns := strings.CutPrefix(o.name, "custom-columns="); isCustomColumns {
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
	if printers, ok := cluster.(templatePrinters); ok {
		o.template, err = printers.Printer(o.name)
	}
	if err == nil && o.template == nil && !slices.Contains(o.ownFormats, o.name) {
		if o.format, err = console.ParseFormat(o.name); err != nil && len(o.ownFormats) > 0 {
			err = fmt.Errorf("%w, or %s", err, strings.Join(o.ownFormats, ", "))
		}
	}
	if err != nil {
		return fmt.Errorf("--output: %w", err)
	}
	return nil
}

// text reports whether the output is a table or text for people.
func (o *output) text() bool { return o.format == console.Text || o.format == console.Wide }

// parsePath parses a JSONPath expression. As in kubectl, the braces and the leading dot are optional.
func parsePath(text string) (*jsonpath.JSONPath, error) {
	if text = strings.TrimPrefix(strings.Trim(text, "{}"), "."); text == "" {
		return nil, errors.New("the path is empty")
	}
	path := jsonpath.New("").AllowMissingKeys(true)
	return path, path.Parse("{." + text + "}")
}

// fieldsOf returns the fields of an item as -o json prints them. It also copies the name and namespace to metadata, as kubectl users
// expect.
func fieldsOf[T any](item T) (fields map[string]any) {
	// Items are plain data, so encoding and decoding them cannot fail.
	encoded, _ := json.Marshal(item)
	_ = json.Unmarshal(encoded, &fields)
	cleanTexts(fields)
	if fields["name"] != nil {
		fields["metadata"] = map[string]any{"name": fields["name"], "namespace": fields["namespace"]}
	}
	return fields
}

// cleanTexts replaces the control characters in a decoded JSON value, which a template would print as they are.
func cleanTexts(value any) any {
	switch value := value.(type) {
	case string:
		return console.Clean(value)
	case []any:
		for i := range value {
			value[i] = cleanTexts(value[i])
		}
	case map[string]any:
		for key := range value {
			value[key] = cleanTexts(value[key])
		}
	}
	return value
}

// cell is the value that a JSONPath selects in an item. number is used for sorting, and is 0 unless the value is an integer.
type cell struct {
	text   string
	number int64
}

const noValue = "<none>"

func evaluatePath(path *jsonpath.JSONPath, fields map[string]any) (result cell) {
	// Ignore the error: a path that does not apply to the item is shown as noValue.
	results, _ := path.FindResults(fields)
	var texts []string
	for _, value := range slices.Concat(results...) {
		if value.Kind() != reflect.Invalid && value.Interface() != nil {
			texts = append(texts, fmt.Sprint(value.Interface()))
			result.number, _ = value.Interface().(int64)
		}
	}
	if result.text = strings.Join(texts, ","); texts == nil {
		result.text = noValue
	}
	return result
}

func sortItems[T any](items []T, fieldPath string) error {
	if fieldPath == "" || len(items) == 0 {
		return nil
	}
	path, err := parsePath(fieldPath)
	if err != nil {
		return fmt.Errorf("--sort-by: %w", err)
	}
	type keyedItem struct {
		cell
		item T
	}
	keyedItems := make([]keyedItem, len(items))
	for i, item := range items {
		keyedItems[i] = keyedItem{evaluatePath(path, fieldsOf(item)), item}
	}
	if !slices.ContainsFunc(keyedItems, func(k keyedItem) bool { return k.text != noValue }) {
		return fmt.Errorf("--sort-by: no item has field %s", fieldPath)
	}
	slices.SortStableFunc(keyedItems, func(a, b keyedItem) int { return cmp.Or(cmp.Compare(a.number, b.number), cmp.Compare(a.text, b.text)) })
	for i := range keyedItems {
		items[i] = keyedItems[i].item
	}
	return nil
}

// printItems sorts the items, and prints them with the template or the custom columns, or else by calling printDefault. If isSingleItem is
// true, the template receives the item itself rather than a list.
func printItems[T any](w io.Writer, output *output, items []T, isSingleItem bool, printDefault func() error) error {
	if err := sortItems(items, output.sortBy); err != nil {
		return err
	}
	switch {
	case output.template != nil && isSingleItem:
		return cmdbase.Printed(output.template(&unstructured.Unstructured{Object: fieldsOf(items[0])}, w))
	case output.template != nil:
		list := make([]any, len(items))
		for i, item := range items {
			list[i] = fieldsOf(item)
		}
		return cmdbase.Printed(output.template(&unstructured.Unstructured{Object: map[string]any{"items": list}}, w))
	case output.columns == nil:
		return cmdbase.Printed(printDefault())
	}
	rows := make([][]string, len(items)+1)
	for _, column := range output.columns {
		rows[0] = append(rows[0], column.header)
		for i, item := range items {
			rows[i+1] = append(rows[i+1], evaluatePath(column.path, fieldsOf(item)).text)
		}
	}
	return cmdbase.Printed(output.table(w, rows))
}

func encode[T any](w io.Writer, format console.Format, value T) error {
	document, err := console.Encode(format, value)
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

// continuedTable is table for rows that continue those of earlier calls. A column never shrinks. If one grows, the header is printed again.
func (o *output) continuedTable(w io.Writer, rows [][]string) error {
	if o.widths == nil {
		o.widths, o.isHeaded = make([]int, len(rows[0])-1), !o.noHeaders
	}
	if !o.isHeaded {
		rows = rows[1:]
	}
	before := slices.Clone(o.widths)
	for i := range o.widths {
		for _, row := range rows {
			o.widths[i] = max(o.widths[i], utf8.RuneCountInString(row[i]))
		}
		for _, row := range rows {
			row[i] = fmt.Sprintf("%-*s", o.widths[i], row[i])
		}
	}
	if o.isHeaded && slices.Equal(before, o.widths) {
		rows = rows[1:]
	}
	return cmdbase.PrintTable(w, rows)
}
