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
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"

	validationfield "k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/client-go/rest"

	"github.com/lease-coordinator/coordinator/internal/candidacy"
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
			d.addLibraryError(fault)
		}
	case err != nil:
		d.faults = append(d.faults, err)
	}
	if len(d.faults) > 0 {
		return candidate.Config{}, errors.Join(d.faults...)
	}
	return d.Config, nil
}

// addLibraryError adds an error of candidate.New, with the names of flags in place of the names of fields. It drops the error if the
// field already has a fault.
func (d *draft) addLibraryError(err error) {
	if labelErr, ok := errors.AsType[*validationfield.Error](err); ok {
		renamed := *labelErr
		renamed.Field = d.sourceName(labelErr.Field)
		d.faults = append(d.faults, &renamed)
		return
	}
	fieldErr, ok := errors.AsType[*candidacy.FieldError](err)
	if !ok {
		d.faults = append(d.faults, err)
		return
	}
	if source, known := d.by[fieldErr.Field]; known && source == "" {
		return
	}
	renamed := *fieldErr
	renamed.Field = d.sourceName(fieldErr.Field)
	renamed.OtherField = d.sourceName(fieldErr.OtherField)
	if fieldErr.Field == "BinaryVersion" {
		renamed.Problem = fmt.Errorf("%w; %s", fieldErr.Problem, remedy)
	}
	d.faults = append(d.faults, &renamed)
}

// sourceName returns the flag or variable that has set the field, or else the field's own name.
func (d *draft) sourceName(field string) string { return cmp.Or(d.by[field], field) }
