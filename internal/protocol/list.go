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

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// JoinFirst joins up to limit items for a message, and counts the rest: "a, b and 2 more", or "a; b; and 2 more".
func JoinFirst(items []string, separator string, limit int) string {
	if len(items) <= limit {
		return strings.Join(items, separator)
	}
	// A comma is dropped before "and", but a semicolon stays.
	beforeAnd := strings.TrimPrefix(separator, ",")
	return fmt.Sprintf("%s%sand %d more", strings.Join(items[:limit], separator), beforeAnd, len(items)-limit)
}

// Plural returns "1 lease" or "2 leases".
func Plural(n int, one string) string {
	if n == 1 {
		return "1 " + one
	}
	return fmt.Sprintf("%d %ss", n, one)
}

// Counted returns texts such as "3 Led", the most frequent first.
func Counted[K ~string](counts map[K]int) (texts []string) {
	for _, key := range slices.SortedFunc(maps.Keys(counts), func(a, b K) int { return cmp.Or(counts[b]-counts[a], cmp.Compare(a, b)) }) {
		texts = append(texts, fmt.Sprintf("%d %s", counts[key], key))
	}
	return texts
}

// Seconds formats a duration with the precision that people need.
func Seconds(d time.Duration) string {
	if d.Abs() >= 10*time.Second {
		return d.Round(time.Second).String()
	}
	return d.Round(100 * time.Millisecond).String()
}
