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
	"encoding/json"
	"fmt"
	"math"
	"strings"
	"time"
	"unicode"
	"unicode/utf16"

	"sigs.k8s.io/yaml"
)

// Format is how something is printed.
type Format string

// Formats.
const (
	Text Format = "text"
	// Wide is Text with whole names, in lines of any length.
	Wide Format = "wide"
	JSON Format = "json"
	YAML Format = "yaml"
)

// Columns returns how long the lines of a text for people may be. ok is false for the formats that programs read.
func (f Format) Columns() (limit int, ok bool) {
	switch f {
	case Text:
		return Width, true
	case Wide:
		return math.MaxInt, true
	}
	return 0, false
}

// ParseFormat returns the format of that name.
func ParseFormat(name string) (Format, error) {
	switch f := Format(name); f {
	case Text, Wide, JSON, YAML:
		return f, nil
	}
	return "", fmt.Errorf("%q is not an output format: must be text, wide, json or yaml", name)
}

// Encode returns a value as an indented JSON or a YAML document, for programs and terminals. Invisible characters are
// escaped in JSON and replaced in YAML, whose plain strings have no escapes.
func Encode(format Format, value any) ([]byte, error) {
	if format == YAML {
		document, err := yaml.Marshal(value)
		return []byte(CleanLines(string(document))), err
	}
	var buffer bytes.Buffer
	encoder := json.NewEncoder(&buffer)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	err := encoder.Encode(value)
	return Escaped(buffer.Bytes()), err
}

// Rounded formats a duration as precisely as people need it.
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
	// 15m0s says no more than 15m.
	if strings.HasSuffix(text, "m0s") {
		text = strings.TrimSuffix(text, "0s")
	}
	if strings.HasSuffix(text, "h0m") {
		text = strings.TrimSuffix(text, "0m")
	}
	return text
}

// Clean replaces characters in objects that could move the reader's cursor, shift the cells of a table, or reverse the
// direction of the text that follows.
func Clean(text string) string {
	return strings.Map(func(r rune) rune {
		if !unicode.IsGraphic(r) {
			return unicode.ReplacementChar
		}
		return r
	}, text)
}

// CleanLines is Clean for a text of several lines.
func CleanLines(text string) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		lines[i] = Clean(line)
	}
	return strings.Join(lines, "\n")
}

// Escaped returns JSON, or lines of a log, with invisible characters escaped. Outside strings there are none but tabs
// and line breaks.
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
