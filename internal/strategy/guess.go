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

package strategy

import "slices"

// AsGoodIgnoringGuesses reports whether m ranks at least as high as other when the keys marked Guess are ignored.
func (m *Merit) AsGoodIgnoringGuesses(other *Merit) bool {
	return m.withoutGuesses().Compare(other.withoutGuesses()) <= 0
}

func (m *Merit) withoutGuesses() *Merit {
	certain := *m
	certain.Keys = slices.DeleteFunc(slices.Clone(m.Keys), func(k Key) bool { return k.Guess })
	return &certain
}
