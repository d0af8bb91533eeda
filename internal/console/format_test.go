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
	"cmp"
	"testing"

	yaml2 "go.yaml.in/yaml/v2"
)

func TestYAMLKeepsAnyText(t *testing.T) {
	for _, text := range []string{"a\x7fb", "a\x00b", "\u0085", "\ufffe", "\U000e0001", "yes", "1e3", "a\nb"} {
		document, err := Encode(YAML, map[string]string{"holder": text})
		var read map[string]string
		if err = cmp.Or(err, yaml2.Unmarshal(document, &read)); err != nil || read["holder"] != text {
			t.Errorf("%q is printed as %q: %v", text, document, err)
		}
	}
}
