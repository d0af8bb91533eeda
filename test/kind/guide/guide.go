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

// Package guide reads commands out of the documentation, so that tests run what people copy, and not something like it.
package guide

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// Page is a document of the repository.
type Page struct {
	path, text string
}

// Read reads a page, given by its path from the root of the repository.
func Read(path string) (Page, error) {
	root, err := framework.RepositoryRoot()
	if err != nil {
		return Page{}, err
	}
	text, err := os.ReadFile(filepath.Join(root, filepath.FromSlash(path)))
	if err != nil {
		return Page{}, fmt.Errorf("reading a page: %w", err)
	}
	return Page{path, string(text)}, nil
}

// Script is a block of shell commands, and where it is from.
type Script struct {
	Text string
	from string
}

// After returns the first block of shell commands after a sentence of the page.
func (p Page) After(sentence string) (Script, error) {
	text, err := p.Block(sentence, "sh")
	return Script{text, p.path}, err
}

// Scripts returns all blocks of shell commands of the page.
func (p Page) Scripts() []Script {
	var all []Script
	for text := p.text; ; {
		language, block, rest, found := cutBlock(text)
		if !found {
			return all
		}
		if language == "sh" {
			all = append(all, Script{block, p.path})
		}
		text = rest
	}
}

// SessionAfter returns the first command that is shown with what it prints after a sentence of the page, and that.
func (p Page) SessionAfter(sentence string) (command Script, prints string, err error) {
	text, err := p.Block(sentence, "console")
	if err != nil {
		return Script{}, "", err
	}
	text, ok := strings.CutPrefix(strings.TrimLeft(text, " "), "$ ")
	if !ok {
		return Script{}, "", fmt.Errorf("%s: what follows %q does not begin with a command:\n%s", p.path, sentence, text)
	}
	end := strings.IndexByte(text, '\n') + 1
	if last := strings.Index(text, "\nEOF\n"); last > 0 && strings.HasSuffix(text[:end], "<<EOF\n") {
		end = last + len("\nEOF\n")
	}
	return Script{text[:end], p.path}, text[end:], nil
}

// Block returns the first block after a sentence. It must be in that language.
func (p Page) Block(sentence, language string) (string, error) {
	_, rest, ok := strings.Cut(p.text, sentence)
	if !ok {
		return "", fmt.Errorf("%s does not say %q", p.path, sentence)
	}
	is, block, _, found := cutBlock(rest)
	if !found {
		return "", fmt.Errorf("%s: after %q comes no block that ends", p.path, sentence)
	}
	if is != language {
		return "", fmt.Errorf("%s: after %q comes a block in %q, not in %q", p.path, sentence, is, language)
	}
	return block, nil
}

// cutBlock returns the first block of a text, its language, and what comes after it.
func cutBlock(text string) (language, block, rest string, found bool) {
	inside := false
	for line := range strings.Lines(text) {
		text = text[len(line):]
		fence, isFence := strings.CutPrefix(strings.TrimSpace(line), "```")
		switch {
		case isFence && inside:
			return language, block, text, true
		case isFence:
			language, inside = fence, true
		case inside:
			block += line
		}
	}
	return "", "", "", false
}

// With returns the script with what stands for something of the reader's replaced by that. It must be there.
func (s Script) With(placeholder, value string) (Script, error) {
	if !strings.Contains(s.Text, placeholder) {
		return Script{}, fmt.Errorf("%s: %q is not in the commands:\n%s", s.from, placeholder, s.Text)
	}
	s.Text = strings.ReplaceAll(s.Text, placeholder, value)
	return s, nil
}

// Without returns the script without the lines that begin with some word, for what cannot be done where it runs. There must be one.
func (s Script) Without(word string) (Script, error) {
	var kept strings.Builder
	for line := range strings.Lines(s.Text) {
		if !strings.HasPrefix(strings.TrimLeft(line, " "), word+" ") {
			kept.WriteString(line)
		}
	}
	if kept.Len() == len(s.Text) {
		return Script{}, fmt.Errorf("%s: no command begins with %q:\n%s", s.from, word, s.Text)
	}
	s.Text = kept.String()
	return s, nil
}
