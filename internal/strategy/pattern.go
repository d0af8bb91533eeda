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

import (
	"cmp"
	"fmt"
	"path"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"
)

// Pattern is a lease name, or a pattern in the syntax of path.Match without escapes.
type Pattern string

// ParsePattern returns an error if the pattern is malformed, or cannot match any valid lease name.
func ParsePattern(text string) (Pattern, error) {
	return Pattern(text), validatePart("lease", text, validation.IsDNS1123Subdomain, ".")
}

// ParseNamespacePattern is ParsePattern for the names of namespaces.
func ParseNamespacePattern(text string) (Pattern, error) {
	return Pattern(text), validatePart("namespace", text, validation.IsDNS1123Label, "")
}

// IsName reports whether the pattern matches one name only.
func (p Pattern) IsName() bool { return isName(string(p)) }

// Matches reports whether the pattern matches the name of a lease.
func (p Pattern) Matches(lease string) bool { return string(p) == lease || match(string(p), lease) }

// CompareSpecificity returns a positive number if p is more specific than other: a name is more specific than a pattern, and
// more literal characters are more specific than fewer.
func (p Pattern) CompareSpecificity(other Pattern) int {
	return cmp.Or(cmp.Compare(number(p.IsName()), number(other.IsName())), cmp.Compare(len(literals(string(p))), len(literals(string(other)))))
}

// validatePart checks a name, or a pattern that is meant to match names. A pattern that no name can match is a typo,
// which would otherwise go unnoticed.
func validatePart(kind, part string, validateName func(string) []string, alsoAllowed string) error {
	if isName(part) {
		if problems := validateName(part); len(problems) > 0 {
			return fmt.Errorf("%s %q: %s", kind, part, strings.Join(problems, "; "))
		}
		return nil
	}
	if strings.Contains(part, `\`) {
		return fmt.Errorf("%s pattern %q: no name has a character that needs a \"\\\"", kind, part)
	}
	if _, err := path.Match(part, ""); err != nil {
		return fmt.Errorf("%s pattern %q: %w", kind, part, err)
	}
	for _, c := range literals(part) {
		if (c < 'a' || c > 'z') && (c < '0' || c > '9') && c != '-' && !strings.ContainsRune(alsoAllowed, c) {
			return fmt.Errorf("%s pattern %q: no %s has the character %q in its name", kind, part, kind, c)
		}
	}
	return nil
}

// isName reports whether the pattern matches one name only.
func isName(pattern string) bool { return !strings.ContainsAny(pattern, `*?[\`) }

// literals returns the characters that every matching name contains. The pattern is known to be well formed.
func literals(pattern string) string {
	var b strings.Builder
	for i := 0; i < len(pattern); i++ {
		switch pattern[i] {
		case '*', '?':
		case '[':
			for i++; pattern[i] != ']'; i++ {
			}
		default:
			b.WriteByte(pattern[i])
		}
	}
	return b.String()
}

func match(pattern, name string) bool {
	matched, err := path.Match(pattern, name)
	return matched && err == nil
}
