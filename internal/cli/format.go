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

package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/console"
)

// formatFlag is --output of a command that prints no table.
type formatFlag struct {
	console.Format
	allowed []string
}

// addFormatFlag adds --output, which takes text and these formats. note ends its help.
func addFormatFlag(fs *pflag.FlagSet, note string, formats ...string) *formatFlag {
	f := &formatFlag{console.Text, append([]string{string(console.Text)}, formats...)}
	fs.VarP(f, "output", "o", strings.TrimSpace("Output format: "+strings.Join(f.allowed, ", ")+". "+note))
	cmdbase.OfferValues(fs, "output", f.allowed...)
	return f
}

// Set implements pflag.Value.
func (f *formatFlag) Set(name string) error {
	if !slices.Contains(f.allowed, name) {
		return fmt.Errorf("must be one of %s", strings.Join(f.allowed, ", "))
	}
	f.Format = console.Format(name)
	return nil
}

func (f *formatFlag) String() string { return string(f.Format) }

// Type implements pflag.Value.
func (*formatFlag) Type() string { return "string" }
