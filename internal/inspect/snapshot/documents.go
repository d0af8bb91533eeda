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

package snapshot

import (
	"bufio"
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"iter"
	"regexp"
	"strings"

	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/yaml"

	"github.com/lease-coordinator/coordinator/internal/console"
)

// A YAML parser needs about 30 times the size of its input in memory. So this file splits a dump into documents, and a list into items,
// line by line, and parses each piece separately. JSON is parsed in place.

// span is a JSON value inside a buffer that never changes. Unlike json.RawMessage, it does not copy the bytes when it is decoded.
type span []byte

// UnmarshalJSON implements json.Unmarshaler.
func (s *span) UnmarshalJSON(value []byte) error {
	*s = value
	return nil
}

// document is one document of a dump, converted to JSON. For a YAML list, the items are in items and not in json.
type document struct {
	json  []byte
	items []span
}

// beginsJSON does not match the flow style of "kubectl get -o kyaml", which quotes no keys.
var beginsJSON = regexp.MustCompile(`\A\s*\{\s*"`)

// preamble matches a separator, which the YAML reader leaves in the first document, and the warnings that kubectl prints first if both of its
// streams are redirected to one file.
var preamble = regexp.MustCompile(`\A(?:--- *(?:#.*)?\n)?(?:Warning: .*\n)*`)

func withoutPreamble(text []byte) []byte { return text[len(preamble.Find(text)):] }

// documents yields each document of a stream of YAML documents. A document may also be a series of JSON values.
func documents(content []byte) iter.Seq2[document, error] {
	return func(yield func(document, error) bool) {
		// The YAML reader would copy a large JSON dump.
		if body := withoutPreamble(content); beginsJSON.Match(body) && !bytes.Contains(body, []byte("\n---")) {
			yieldJSON(body, yield)
			return
		}
		// That reader can lose a last line that has no end.
		lines := bufio.NewReader(io.MultiReader(bytes.NewReader(content), strings.NewReader("\n")))
		for texts := utilyaml.NewYAMLReader(lines); ; {
			text, err := texts.Read()
			body := withoutPreamble(text)
			switch {
			case errors.Is(err, io.EOF):
				return
			case err != nil:
				yield(document{}, err)
				return
			case beginsJSON.Match(body):
				if !yieldJSON(body, yield) {
					return
				}
			default:
				for _, output := range appendedOutputs(body) {
					if !yield(fromYAML(output)) {
						return
					}
				}
			}
		}
	}
}

// appendedOutputs splits the text of several outputs of kubectl that lack a separator. Each begins with its apiVersion. Any other text
// stays whole, and a repeated key in it is an error.
func appendedOutputs(text []byte) (outputs [][]byte) {
	const firstKey = "apiVersion:"
	for bytes.HasPrefix(text, []byte(firstKey)) {
		end := bytes.Index(text, []byte("\n"+firstKey)) + 1
		if !bytes.Contains(text[:end], []byte("\nkind:")) || bytes.Contains(text[:end], []byte("\n...")) {
			break
		}
		outputs, text = append(outputs, text[:end]), text[end:]
	}
	return append(outputs, text)
}

func yieldJSON(text []byte, yield func(document, error) bool) (more bool) {
	// The decoder reads a bytes.Buffer in place.
	for values := jsontext.NewDecoder(bytes.NewBuffer(text)); ; {
		start := values.InputOffset()
		err := values.SkipValue()
		if errors.Is(err, io.EOF) {
			return true
		}
		if !yield(document{json: text[start:values.InputOffset()]}, err) || err != nil {
			return false
		}
	}
}

// fromYAML converts a YAML document to JSON, item by item. If items refer to each other's anchors, it parses the document as a whole.
func fromYAML(text []byte) (doc document, err error) {
	rest, items := cutItems(text)
	doc.json, err = console.YAMLToJSON(rest)
	for i := 0; err == nil && i < len(items); i++ {
		var item []byte
		if item, err = items[i].toJSON(); err != nil {
			err = fmt.Errorf("item %d, which begins in line %d: %w", i+1, items[i].line, err)
		}
		doc.items = append(doc.items, item)
	}
	if err != nil && len(items) > 0 && strings.Contains(err.Error(), "unknown anchor") {
		doc.items = nil
		doc.json, err = console.YAMLToJSON(text)
	}
	return doc, err
}

// yamlItem is the text of one item of a list.
type yamlItem struct {
	text []byte
	line int
	// isFlowStyle is true if text is the content between a pair of braces. Otherwise text is a block sequence with one entry.
	isFlowStyle bool
}

func (i yamlItem) toJSON() ([]byte, error) {
	text := i.text
	if i.isFlowStyle {
		text = fmt.Appendf(nil, "[{\n%s}]", i.text)
	}
	if err := console.CheckAliases(text); err != nil {
		return nil, err
	}
	sequence, err := yaml.YAMLToJSONStrict(text)
	return bytes.TrimSuffix(bytes.TrimPrefix(sequence, []byte("[")), []byte("]")), err
}

// cutItems separates the items of a list from the rest of its document. It supports the block style, and the flow style of "kubectl get -o
// kyaml". Items in any other layout stay in rest.
func cutItems(text []byte) (rest []byte, items []yamlItem) {
	const (
		outsideList = iota
		inBlockList
		inFlowList
	)
	state := outsideList
	itemIndent := -1
	start := 0
	offset := 0
	lineNumber := 0
	beginItem := func(itemStart int, isFlowStyle bool) {
		start = itemStart
		items = append(items, yamlItem{line: lineNumber, isFlowStyle: isFlowStyle})
	}
	for line := range bytes.Lines(text) {
		lineNumber++
		offset += len(line)
		trimmedLine := bytes.TrimRight(line, " \r\n")
		content := bytes.TrimLeft(trimmedLine, " ")
		lineIndent := len(trimmedLine) - len(content)
		isEntry := string(content) == "-" || bytes.HasPrefix(content, []byte("- "))
		isBlank := len(content) == 0 || content[0] == '#'
		switch {
		case state == inBlockList && isEntry && (itemIndent < 0 || lineIndent == itemIndent):
			itemIndent = lineIndent
			beginItem(offset-len(line), false)
		case state == inBlockList && itemIndent >= 0 && (lineIndent > itemIndent || isBlank):
		case state == inBlockList && isBlank:
			continue
		case state == inFlowList && string(trimmedLine) == "  }, {":
			beginItem(offset, true)
		case state == inFlowList && string(trimmedLine) == "  }],":
			state = outsideList
			rest = append(rest, "  items: [],\n"...)
			continue
		case state == inFlowList:
		case string(trimmedLine) == "  items: [{" && bytes.HasPrefix(bytes.TrimSpace(rest), []byte("{")):
			state = inFlowList
			beginItem(offset, true)
		case string(trimmedLine) == "items:":
			state = inBlockList
			itemIndent = -1
			rest = append(rest, line...)
			continue
		default:
			state = outsideList
			rest = append(rest, line...)
			continue
		}
		items[len(items)-1].text = text[start:offset]
	}
	return rest, items
}
