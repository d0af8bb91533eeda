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

package worklog

import (
	"os"
	"slices"
	"strings"
	"testing"
)

func TestNoStampCrossesAPage(t *testing.T) {
	var log strings.Builder
	for length := 1; length <= lineSize-len("12  7\n"); length++ {
		start, name := log.Len(), strings.Repeat("n", length)
		if err := Stamp(&log, 12, name, "7"); err != nil {
			t.Fatal(err)
		}
		line := log.String()[start:]
		if !slices.Equal(strings.Fields(line), []string{"12", name, "7"}) || !strings.HasSuffix(line, "\n") {
			t.Errorf("the stamp of %s is %q", name, line)
		}
		if page := os.Getpagesize(); start/page != (log.Len()-1)/page {
			t.Errorf("bytes %d to %d are on two pages", start, log.Len())
		}
	}
}
