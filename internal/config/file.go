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

package config

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	configv1alpha1 "github.com/lease-coordinator/coordinator/api/config/v1alpha1"
)

// maxSize is how large a file may be, in bytes: as much as a ConfigMap holds.
const maxSize = 1 << 20

// file is a configuration file that was read. It knows the form of the content, not its meaning.
type file struct {
	// name is the file's, as the flag gave it.
	name string
	// content is the file's.
	content []byte
	// says is the content as a configuration, with defaults for what is not set.
	says *configv1alpha1.CoordinatorConfiguration
	// set holds the paths of the fields that the content sets, such as "election.minTerm".
	set map[string]bool
}

// sets reports whether the file sets the field at that path, even if only to its default.
func (f *file) sets(path string) bool { return f != nil && f.set[path] }

// readFile returns the content of a file.
func readFile(name string) ([]byte, error) {
	content, err := readAll(name)
	if err != nil {
		// The message has the file's name already.
		if pathError, ok := errors.AsType[*fs.PathError](err); ok {
			err = pathError.Err
		}
		return nil, fmt.Errorf("reading configuration file %q: %w", name, err)
	}
	return content, nil
}

func readAll(name string) ([]byte, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	content, err := io.ReadAll(io.LimitReader(f, maxSize+1))
	if err != nil {
		return nil, err
	}
	if len(content) > maxSize {
		return nil, fmt.Errorf("more than %d bytes", maxSize)
	}
	return content, nil
}

// ofFile adds the file's name to a fault.
func ofFile(name string, fault error) error {
	return fmt.Errorf("configuration file %q: %w", name, fault)
}
