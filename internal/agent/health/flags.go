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

package health

import (
	"fmt"

	"github.com/spf13/pflag"
)

// Flags say how to find out whether a program is fit to lead.
type Flags struct {
	Command, URL string
}

// AddFlags adds the flags, with their defaults.
func (f *Flags) AddFlags(flags *pflag.FlagSet) {
	flags.StringVar(&f.Command, "health-cmd", "", "A shell `command` that checks the program's health. The replica joins the election after one success, and leaves it after three failures in a row. The check also runs on standbys.")
	flags.StringVar(&f.URL, "health-url", "", "Like --health-cmd, but the check is a GET request to this `URL`, which must return a status from 200 to 399. With tcp://HOST:PORT, the port must accept a connection.")
}

// Check returns the check that the flags ask for, or nil.
func (f *Flags) Check() (Check, error) {
	switch {
	case f.Command != "" && f.URL != "":
		return nil, fmt.Errorf("--health-cmd=%s and --health-url=%s: use only one of these flags", f.Command, f.URL)
	case f.Command != "":
		if err := FindShell(); err != nil {
			return nil, fmt.Errorf("--health-cmd needs a shell in this image, or use --health-url: %w", err)
		}
		return Command(f.Command), nil
	case f.URL == "":
		return nil, nil
	}
	check, err := URL(f.URL)
	if err != nil {
		return nil, fmt.Errorf("--health-url=%s: %w", f.URL, err)
	}
	return check, nil
}
