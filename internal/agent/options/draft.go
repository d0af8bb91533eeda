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

package options

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"regexp"

	"k8s.io/client-go/rest"

	"github.com/lease-coordinator/coordinator/pkg/candidate"
)

// flags are those that set the fields of a configuration.
var flags = map[string]string{
	"Namespace":        "--election-namespace",
	"LeaseName":        "--election",
	"Identity":         "--id",
	"BinaryVersion":    "--binary-version",
	"EmulationVersion": "--emulation-version",
	"Strategy":         "--strategy",
	"Labels":           "--label",
	"LeaseDuration":    "--lease-duration",
	"RenewDeadline":    "--renew-deadline",
	"RetryPeriod":      "--retry-period",
	"DrainLimit":       "--drain-limit",
	"HealthPeriod":     "--health-period",
}

// draft is a configuration that is being put together.
type draft struct {
	candidate.Config
	// by says, for each field, what has set it; "" if a fault in it has been found already.
	by     map[string]string
	faults []error
}

func newDraft(config candidate.Config) *draft { return &draft{Config: config, by: maps.Clone(flags)} }

// fault adds a fault in a field.
func (d *draft) fault(field, format string, args ...any) {
	d.by[field] = ""
	d.faults = append(d.faults, fmt.Errorf(format, args...))
}

// finish lets the library judge the configuration, and returns it, or all of its faults.
func (d *draft) finish() (candidate.Config, error) {
	complete := d.Config
	complete.Lead = func(context.Context) error { return nil }
	if complete.RestConfig == nil {
		complete.RestConfig = &rest.Config{}
	}
	_, err := candidate.New(complete)
	var several interface{ Unwrap() []error }
	switch {
	case errors.As(err, &several):
		for _, fault := range several.Unwrap() {
			d.judge(fault.Error())
		}
	case err != nil:
		d.faults = append(d.faults, err)
	}
	if len(d.faults) > 0 {
		return candidate.Config{}, errors.Join(d.faults...)
	}
	return d.Config, nil
}

// word is a name in a message, or text in quotes, which may contain anything.
var word = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|[A-Za-z]+`)

// judge adds a fault that the library has found. It names fields, and people know flags.
func (d *draft) judge(fault string) {
	field := word.FindString(fault)
	if by, ours := d.by[field]; ours && by == "" {
		return
	}
	fault = word.ReplaceAllStringFunc(fault, func(word string) string {
		if by := d.by[word]; by != "" {
			return by
		}
		return word
	})
	if field == "BinaryVersion" {
		fault += "; " + remedy
	}
	d.faults = append(d.faults, errors.New(fault))
}
