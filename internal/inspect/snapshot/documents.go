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
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"regexp"
	"strings"

	"sigs.k8s.io/yaml"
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

// documents yields each document of a stream of JSON values, YAML documents, or both.
func documents(content []byte) iter.Seq2[document, error] {
	return func(yield func(document, error) bool) {
		for text := range yamlDocuments(content) {
			if json.Valid(text) {
				if !yield(document{json: text}, nil) {
					return
				}
				continue
			}
			values, rest, err := cutJSON(text)
			for _, value := range values {
				if !yield(document{json: value}, nil) {
					return
				}
			}
			if err != nil {
				yield(document{}, err)
				return
			}
			if len(bytes.TrimSpace(rest)) > 0 && !yield(fromYAML(rest)) {
				return
			}
		}
	}
}

// documentSeparator matches YAML's markers for the start and for the end of a document.
var documentSeparator = regexp.MustCompile(`^(---|\.\.\.)(\s*$|\s)`)

// objectField matches a well-known or an indented key, which shows a text to be part of an object. Any other text after the end of a
// document is a remark.
var objectField = regexp.MustCompile(`\b(apiVersion|kind|metadata|spec)"?:|(?m:^ +[\w./-]+: )`)

// objectKeys is a set of the top-level keys that every object or list has.
type objectKeys uint8

const (
	apiVersionKey objectKeys = 1 << iota
	kindKey
	// contentKey is metadata, or the items of a list.
	contentKey

	allObjectKeys = apiVersionKey | kindKey | contentKey
)

// objectKeyOf returns the key with which a line begins, or the empty set.
func objectKeyOf(line []byte) objectKeys {
	switch {
	case bytes.HasPrefix(line, []byte("apiVersion:")):
		return apiVersionKey
	case bytes.HasPrefix(line, []byte("kind:")):
		return kindKey
	case bytes.HasPrefix(line, []byte("metadata:")), bytes.HasPrefix(line, []byte("items:")):
		return contentKey
	}
	return 0
}

// yamlDocuments yields the non-empty texts between separators. It also separates objects that follow each other directly, as the outputs
// of two kubectl commands do. A YAML parser would silently merge those into one.
func yamlDocuments(content []byte) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		start := 0
		offset := 0
		var seen objectKeys
		followsEnd := false
		yieldUnlessRemark := func(text []byte) bool {
			if isRemark := followsEnd && !objectField.Match(text); isRemark || len(text) == 0 {
				return true
			}
			return yield(text)
		}
		for line := range bytes.Lines(content) {
			end := offset
			offset += len(line)
			key := objectKeyOf(line)
			beginsNextObject := seen == allObjectKeys && (key == apiVersionKey || key == kindKey)
			isSeparator := (line[0] == '-' || line[0] == '.') && documentSeparator.Match(line)
			if !beginsNextObject && !isSeparator {
				seen |= key
				continue
			}
			if !yieldUnlessRemark(content[start:end]) {
				return
			}
			followsEnd = line[0] == '.'
			start = end + len(documentSeparator.Find(line))
			seen = key
		}
		yieldUnlessRemark(content[start:])
	}
}

// cutJSON returns the JSON objects at the start of the text, and the remaining text, which may be YAML.
func cutJSON(text []byte) (values []span, rest []byte, err error) {
	if !bytes.HasPrefix(bytes.TrimSpace(text), []byte("{")) {
		return nil, text, nil
	}
	// A text that is valid JSON for this many bytes is taken to be JSON, and not YAML in flow style.
	const minJSONPrefix = 4096
	// Read token by token, because Decode would copy each value.
	decoder := json.NewDecoder(bytes.NewReader(text))
	depth := 0
	start := int64(0)
	decoder.UseNumber()
	for {
		token, err := decoder.Token()
		switch {
		case errors.Is(err, io.EOF) && depth > 0:
			return values, nil, io.ErrUnexpectedEOF
		case err != nil && decoder.InputOffset()-start > minJSONPrefix:
			return values, nil, err
		case err != nil:
			return values, text[start:], nil
		}
		switch token {
		case json.Delim('{'), json.Delim('['):
			depth++
		case json.Delim('}'), json.Delim(']'):
			depth--
		}
		if depth == 0 {
			values = append(values, text[start:decoder.InputOffset()])
			start = decoder.InputOffset()
		}
	}
}

// fromYAML converts a YAML document to JSON, item by item. If items refer to each other's anchors, it parses the document as a whole.
func fromYAML(text []byte) (doc document, err error) {
	rest, items := cutItems(text)
	doc.json, err = yaml.YAMLToJSON(rest)
	for i := 0; err == nil && i < len(items); i++ {
		var item []byte
		if item, err = items[i].toJSON(); err != nil {
			err = fmt.Errorf("item %d, which begins in line %d: %w", i+1, items[i].line, err)
		}
		doc.items = append(doc.items, item)
	}
	if err != nil && len(items) > 0 && strings.Contains(err.Error(), "unknown anchor") {
		doc.items = nil
		doc.json, err = yaml.YAMLToJSON(text)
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
	if i.isFlowStyle {
		return yaml.YAMLToJSON(fmt.Appendf(nil, "{\n%s}", i.text))
	}
	sequence, err := yaml.YAMLToJSON(i.text)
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
