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
	"io"
	"regexp"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// PlainText reads a user's file as UTF-8. A byte order mark can say that it is UTF-16, in which PowerShell redirects text to files.
func PlainText(r io.Reader) io.Reader {
	return transform.NewReader(r, unicode.BOMOverride(transform.Nop))
}

// pasteMarks are what text keeps when it is copied from an issue, a chat or a terminal.
var pasteMarks = []struct {
	pattern *regexp.Regexp
	hint    string
}{
	{regexp.MustCompile("\\A\\s*(```|~~~)|(?m)^ {0,3}(```|~~~)"), "it has a Markdown code fence: keep only the lines inside the fence"},
	{regexp.MustCompile(`(?m)^[ -]*(\w+:)?\x{a0}`), "it has non-breaking spaces, as text from a web page may: replace them with spaces"},
	{regexp.MustCompile(`(?m)^\$ \w`), "it has a line with a shell's prompt: keep only the command's output"},
}

// PasteHint returns a remark to append to the error about a text that could not be parsed, such as " (it has a Markdown code fence: ...)".
// It returns "" if the text shows no sign of having been pasted.
func PasteHint(text []byte) string {
	for _, mark := range pasteMarks {
		if mark.pattern.Match(text) {
			return " (" + mark.hint + ")"
		}
	}
	return ""
}
