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

package protocol

// Resigning is the value of IneligibleAnnotation that a candidate sets on itself. Any other value comes from an operator.
const Resigning = "resigning"

// LowestUnreleased and HighestUnreleased are the placeholder versions with which a build that has no version registers.
const (
	LowestUnreleased  = "0.0.1-0.unreleased"
	HighestUnreleased = "999999999.0.0-unreleased"
)

// IsUnreleased reports whether the version is one of the two placeholders.
func IsUnreleased(version string) bool {
	return version == LowestUnreleased || version == HighestUnreleased
}
