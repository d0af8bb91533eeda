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
	"errors"
	"fmt"
	"io"
	"strings"

	yaml2 "go.yaml.in/yaml/v2"
	yaml3 "go.yaml.in/yaml/v3"
	"sigs.k8s.io/yaml"
)

// YAMLToJSON converts one YAML document, and loses nothing silently: a key that is repeated and a second document are errors.
func YAMLToJSON(text []byte) ([]byte, error) {
	if err := CheckAliases(text); err != nil {
		return nil, err
	}
	asJSON, err := yaml.YAMLToJSONStrict(text)
	if repeated, ok := errors.AsType[*yaml2.TypeError](err); ok {
		return nil, fmt.Errorf("yaml: %s", strings.Join(repeated.Errors, "; "))
	}
	// The conversion has ignored whatever follows the first document. A "---" at the end begins none.
	documents := yaml2.NewDecoder(bytes.NewReader(text))
	for first := true; err == nil; first = false {
		var content *anyContent
		if err = documents.Decode(&content); !first && content != nil {
			return nil, errors.New("has several YAML documents where one is expected")
		}
	}
	if !errors.Is(err, io.EOF) {
		return nil, err
	}
	return asJSON, nil
}

// maxExpansion is by how much aliases may multiply a YAML text. The libraries limit only the number of nodes, whatever their length.
const maxExpansion = 20

// CheckAliases refuses a YAML document that its aliases would make too large.
func CheckAliases(text []byte) error {
	if !bytes.ContainsRune(text, '&') || !bytes.ContainsRune(text, '*') {
		return nil
	}
	var root yaml3.Node
	if err := yaml3.Unmarshal(text, &root); err != nil {
		return err
	}
	limit := maxExpansion * len(text)
	anchored := map[*yaml3.Node]int{}
	var sizeOf func(*yaml3.Node) int
	sizeOf = func(node *yaml3.Node) int {
		size := 1 + len(node.Value) + anchored[node.Alias]
		for _, child := range node.Content {
			size = min(size+sizeOf(child), limit+1)
		}
		if node.Anchor != "" {
			anchored[node] = size
		}
		return size
	}
	if sizeOf(&root) > limit {
		return fmt.Errorf("yaml: aliases make the document more than %d times as large; write it without them", maxExpansion)
	}
	return nil
}

// anyContent accepts any YAML value, and keeps nothing of it.
type anyContent struct{}

// UnmarshalYAML implements yaml2.Unmarshaler.
func (*anyContent) UnmarshalYAML(func(any) error) error { return nil }
