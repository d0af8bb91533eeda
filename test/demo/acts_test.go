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

package main

import (
	"strings"
	"testing"
)

func TestSummarySaysIfNoNodeWasDrained(t *testing.T) {
	for _, undrained := range []bool{false, true} {
		report := strings.Join((&summary{undrained: undrained}).report(nil), "\n")
		if strings.Contains(report, "drained no node") != undrained {
			t.Errorf("undrained: %t, but the summary is\n%s", undrained, report)
		}
	}
}
