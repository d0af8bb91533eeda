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

package released

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/lease-coordinator/coordinator/test/support/prerequisite"
)

var (
	manualPath  = regexp.MustCompile(`(docs/[a-z/-]+\.md)(?:#([a-z0-9-]+))?`)
	commentLine = regexp.MustCompile(`(?m)^\s*(//|#).*$`)
	heading     = regexp.MustCompile(`(?m)^#+ (.+)$`)
)

// Programs, charts and alert rules name pages of the manual.
func TestPrintedPathsOfTheManualExist(t *testing.T) {
	grep := exec.CommandContext(t.Context(), "git", "grep", "-h", "docs/", "--",
		"cmd", "internal", "pkg", "api", "config/prometheus", "config/crd", "charts/*/templates/*", ":!*_test.go", ":!*/testdata/*")
	grep.Dir = "../.."
	lines, err := grep.Output()
	if err != nil {
		prerequisite.Missing(t, fmt.Errorf("searching the sources, which needs git and a clone: %w", err))
	}
	for _, printed := range manualPath.FindAllStringSubmatch(commentLine.ReplaceAllString(string(lines), ""), -1) {
		page, err := os.ReadFile(filepath.Join("../..", printed[1]))
		if err != nil || printed[2] != "" && !hasAnchor(string(page), printed[2]) {
			t.Errorf("the product prints %s, which the manual lacks", printed[0])
		}
	}
}

func hasAnchor(page, anchor string) bool {
	for _, title := range heading.FindAllStringSubmatch(page, -1) {
		if strings.ReplaceAll(strings.ToLower(title[1]), " ", "-") == anchor {
			return true
		}
	}
	return false
}
