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

// Package shell builds the commands that are printed for people to paste.
package shell

import (
	"regexp"
	"strings"
)

// Command returns a command line for a POSIX shell. program is this project's own text, and may have several words. Each argument stays one
// word, whatever it contains.
func Command(program string, arguments ...string) string {
	words := []string{program}
	for _, argument := range arguments {
		words = append(words, Quote(argument))
	}
	return strings.Join(words, " ")
}

var plainWord = regexp.MustCompile(`^[\w./:-]+$`)

// Quote returns the text as one word. A selector is always quoted, since people edit it.
func Quote(text string) string {
	if plainWord.MatchString(text) {
		return text
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}
