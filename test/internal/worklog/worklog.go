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

// Package worklog writes the stamps by which test programs show when they have worked.
package worklog

import (
	"fmt"
	"io"
	"strings"
)

// lineSize divides the size of a memory page. Linux may end a killed process's write between two such pages, and the torn line would look
// like another leader's.
const lineSize = 128

// Stamp appends a line with a monotonic time in nanoseconds, and the words that name the term. It pads the line with spaces, so that a kill
// cannot tear one of up to 128 bytes.
func Stamp(log io.Writer, at int64, term ...string) error {
	line := fmt.Sprintf("%d %s", at, strings.Join(term, " "))
	_, err := io.WriteString(log, line+strings.Repeat(" ", lineSize-1-len(line)%lineSize)+"\n")
	return err
}
