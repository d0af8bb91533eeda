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

package console

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"strings"
	"time"
	"unicode"
	"unicode/utf16"

	yaml2 "go.yaml.in/yaml/v2"
	kjson "sigs.k8s.io/json"
)

// Format is an output format, as chosen with --output.
type Format string

// The supported output formats.
const (
	Text Format = "text"
	// Wide is like Text, but does not shorten names or wrap lines.
	Wide Format = "wide"
	JSON Format = "json"
	YAML Format = "yaml"
)

// Columns returns the maximum line length of a human-readable format. ok is false for JSON and YAML.
func (f Format) Columns() (limit int, ok bool) {
	switch f {
	case Text:
		return Width, true
	case Wide:
		return math.MaxInt, true
	}
	return 0, false
}

// ParseFormat returns the format with the given name, or an error that lists the valid names.
func ParseFormat(name string) (Format, error) {
	switch f := Format(name); f {
	case Text, Wide, JSON, YAML:
		return f, nil
	}
	return "", fmt.Errorf("%q is not an output format: must be text, wide, json or yaml", name)
}

// Encode returns value as a YAML document if format is YAML, or else as indented JSON. To keep terminals safe, non-printable characters are
// escaped in JSON. In YAML they are replaced, because unquoted YAML strings have no escapes.
func Encode(format Format, value any) ([]byte, error) {
	if format == YAML {
		// The names of the fields are those of JSON. A YAML parser cannot read that, because it refuses control characters.
		var tree any
		encoded, err := json.Marshal(value)
		if err = cmp.Or(err, kjson.UnmarshalCaseSensitivePreserveInts(encoded, &tree)); err != nil {
			return nil, err
		}
		document, err := yaml2.Marshal(tree)
		return []byte(CleanLines(string(document))), err
	}
	var buffer bytes.Buffer
	encoder := json.NewEncoder(&buffer)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	err := encoder.Encode(value)
	return Escaped(buffer.Bytes()), err
}

// Rounded formats a duration for display. It rounds to seconds from 10 s, to tenths of a second from 1 s, and otherwise to milliseconds.
func Rounded(d time.Duration) string {
	switch {
	case d >= 10*time.Second:
		d = d.Round(time.Second)
	case d >= time.Second:
		d = d.Round(100 * time.Millisecond)
	default:
		d = d.Round(time.Millisecond)
	}
	text := d.String()
	// Drop trailing zero units, so that 15m0s becomes 15m.
	if strings.HasSuffix(text, "m0s") {
		text = strings.TrimSuffix(text, "0s")
	}
	if strings.HasSuffix(text, "h0m") {
		text = strings.TrimSuffix(text, "0m")
	}
	return text
}

// Clean replaces non-printable characters with U+FFFD. Text from API objects could otherwise move the terminal's cursor, shift the cells of
// a table, or reverse the direction of the text that follows.
func Clean(text string) string {
	return strings.Map(func(r rune) rune {
		if !unicode.IsGraphic(r) {
			return unicode.ReplacementChar
		}
		return r
	}, text)
}

// CleanLines is like Clean, but keeps line breaks.
func CleanLines(text string) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		lines[i] = Clean(line)
	}
	return strings.Join(lines, "\n")
}

// Escaped returns a JSON document or log lines with non-printable characters written as \uXXXX. Tabs and line breaks are kept. JSON has no
// other such characters outside its strings, so the result is still valid.
func Escaped(document []byte) []byte {
	var buffer bytes.Buffer
	for _, r := range string(document) {
		if r == '\n' || r == '\t' || unicode.IsGraphic(r) {
			buffer.WriteRune(r)
			continue
		}
		for _, codeUnit := range utf16.Encode([]rune{r}) {
			fmt.Fprintf(&buffer, `\u%04x`, codeUnit)
		}
	}
	return buffer.Bytes()
}
