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
	"sigs.k8s.io/yaml"
)

// YAMLToJSON converts one YAML document, and loses nothing silently: a key that is repeated and a second document are errors.
func YAMLToJSON(text []byte) ([]byte, error) {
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

// anyContent accepts any YAML value, and keeps nothing of it.
type anyContent struct{}

// UnmarshalYAML implements yaml2.Unmarshaler.
func (*anyContent) UnmarshalYAML(func(any) error) error { return nil }
