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
	"fmt"
	"io"
	"slices"

	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/types"
)

// CommandLine holds the election settings in another coordinator's arguments. That coordinator's configuration file is not read.
type CommandLine struct {
	// Lock is the Lease that the coordinator competes for.
	Lock types.NamespacedName
	// Settings are the flags that decide what is coordinated and who leads, as --name=value, sorted. Defaults are left out, and each
	// element of a list is a flag of its own, so that two spellings of one setting are equal.
	Settings []string
}

// ReadCommandLine reads a coordinator's arguments. It skips the flags that only a later release has, and returns an error for an invalid value.
func ReadCommandLine(args []string) (CommandLine, error) {
	flags := NewFlags()
	electionFlags, all := pflag.NewFlagSet("", pflag.ContinueOnError), pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.addElection(electionFlags)
	flags.addScope(electionFlags)
	flags.Add(all)
	all.ParseErrorsAllowlist.UnknownFlags = true
	all.SetOutput(io.Discard)
	if err := all.Parse(args); err != nil {
		return CommandLine{}, fmt.Errorf("reading a coordinator's flags: %w", err)
	}
	line := CommandLine{Lock: flags.LockKey()}
	all.Visit(func(flag *pflag.Flag) {
		if electionFlags.Lookup(flag.Name) == nil || flag.Value.String() == flag.DefValue {
			return
		}
		for _, value := range elementsOf(flag.Value) {
			line.Settings = append(line.Settings, "--"+flag.Name+"="+value)
		}
	})
	slices.Sort(line.Settings)
	return line, nil
}

// elementsOf returns the elements of a list flag, or the single value of any other flag. For an empty list it returns one empty string.
func elementsOf(value pflag.Value) []string {
	list, isList := value.(pflag.SliceValue)
	switch {
	case !isList:
		return []string{value.String()}
	case len(list.GetSlice()) == 0:
		return []string{""}
	}
	return list.GetSlice()
}
