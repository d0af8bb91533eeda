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
	"slices"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
	"github.com/lease-coordinator/coordinator/internal/strategy/cel"
)

// Configuration combines flags, configuration file and defaults. It is valid and immutable.
type Configuration struct {
	Values

	flags *Flags
	// file is nil if there is none.
	file *file
	// strategies are the enabled ones, including custom ones.
	strategies []strategy.Strategy
	overrides  *strategy.Overrides
	adopted    map[types.NamespacedName]protocol.PodSelection
}

// Load combines the flags with the configuration file, if there is one, or returns the faults in them. Flags take
// precedence over the file, and the file over the defaults.
func (f *Flags) Load() (*Configuration, error) {
	if f.ConfigFile == "" {
		return f.with(nil)
	}
	content, err := readFile(f.ConfigFile)
	if err != nil {
		return nil, err
	}
	return f.LoadContent(content)
}

// Validate returns every fault in the flags, each with the offending values and the name of the flag. It does not read the
// configuration file; faults that depend on that are left to Load.
func (f *Flags) Validate() error {
	_, err := f.with(nil)
	return err
}

// LoadContent is Load with the content of the configuration file.
func (f *Flags) LoadContent(content []byte) (*Configuration, error) {
	file, err := decode(f.ConfigFile, content)
	if err != nil {
		return nil, err
	}
	return f.with(file)
}

func (f *Flags) with(file *file) (*Configuration, error) {
	c := &Configuration{Values: f.Values, flags: f, file: file}
	if file != nil {
		c.Values = valuesOf(file.says)
		for _, s := range settings {
			if f.given(s.flag) {
				s.move(&c.Values, &f.Values)
			}
		}
	}
	faults := &faults{of: c}
	c.checkValues(faults)
	c.chooseStrategies(faults)
	c.adopt(faults)
	if err := errors.Join(faults.list...); err != nil {
		return nil, err
	}
	return c, nil
}

// ElectionSettings returns the part of the configuration that decisions depend on. Unless it is nil, decorate is applied to
// each strategy.
func (c *Configuration) ElectionSettings(decorate func(strategy.Strategy) strategy.Strategy) (*policy.Settings, error) {
	strategies := slices.Clone(c.strategies)
	for i, s := range strategies {
		if decorate != nil {
			strategies[i] = decorate(s)
		}
	}
	registry, err := strategy.NewRegistry(strategies...)
	if err != nil {
		return nil, err
	}
	return &policy.Settings{
		Strategies:       registry,
		Overrides:        c.overrides,
		Strategy:         strategy.FullName(c.Strategy),
		Adopted:          c.adopted,
		CordonTaints:     c.CordonTaints,
		DrainCordoned:    !c.IgnoreCordons,
		DrainOnShutdown:  c.drainedOnShutdown(),
		DrainOnEviction:  c.drainedOnEviction(),
		Excluded:         []types.NamespacedName{c.LockKey()},
		ElectionDuration: c.ElectionDuration,
		CandidateTTL:     c.CandidateTTL,
		TakeUpTimeout:    c.TakeUpTimeout,
		MinTerm:          c.MinTerm,
	}, nil
}

// Warnings describes, for people, what is valid but probably not meant.
func (c *Configuration) Warnings() (warnings []string) {
	for _, s := range c.strategies {
		warnings = append(warnings, cel.Warnings(s)...)
	}
	return warnings
}

// CustomStrategies returns the enabled strategies that the configuration file defines, in its order.
func (c *Configuration) CustomStrategies() []strategy.Strategy {
	return slices.DeleteFunc(slices.Clone(c.strategies), func(s strategy.Strategy) bool { return strategy.BuiltInNamed(s.Name()) != nil })
}

func (c *Configuration) drainedOnShutdown() []types.NamespacedName {
	if !c.DrainOnAPIServerShutdown {
		return nil
	}
	return ledger.ControlPlaneLeases()
}

// drainedOnEviction needs no setting of its own: installing the guard is the opt-in.
func (c *Configuration) drainedOnEviction() []types.NamespacedName {
	if c.IgnoreCordons {
		return nil
	}
	return ledger.ControlPlaneLeases()
}

// chooseStrategies determines which strategies exist, which of them are enabled, and which leases they are set for. If there
// is a configuration file that was not read, it judges only what does not depend on that.
func (c *Configuration) chooseStrategies(f *faults) {
	flags := c.flags.overrides(f)
	if c.file == nil && c.flags.ConfigFile != "" {
		return
	}
	known := slices.Concat(strategy.BuiltIn(), c.customStrategies(f))
	enabled, err := strategy.Select(known, c.Strategies)
	for _, fault := range parts(err) {
		f.add("%s: %w", &c.Strategies, fault)
	}
	if err != nil {
		// Which ones were meant is not known.
		enabled = known
	}
	if err := isEnabled(strategy.FullName(c.Strategy), known, enabled); c.Strategy != "" && err != nil {
		f.add("%s: %w", &c.Strategy, err)
	}
	file := c.fileOverrides(f)
	for _, override := range flags {
		if err := isEnabled(override.Strategy, known, enabled); err != nil {
			f.list = append(f.list, fmt.Errorf("--lease-strategy=%q: %w", override, err))
		}
	}
	if c.file != nil {
		for i, entry := range c.file.says.LeaseStrategies {
			name := strategy.FullName(entry.Strategy)
			if err := isEnabled(name, known, enabled); name != "" && err != nil {
				f.inField(leaseStrategiesField.Index(i).Child("strategy"), err)
			}
		}
	}
	if len(f.list) > 0 {
		return
	}
	overrides, err := strategy.NewOverrides(flags, file)
	if err != nil {
		// Each layer has been accepted by itself, so this is not expected.
		f.list = append(f.list, err)
	}
	c.strategies, c.overrides = enabled, overrides
}

// parts returns the errors that were joined to the given one.
func parts(err error) []error {
	switch joined := err.(type) {
	case nil:
		return nil
	case interface{ Unwrap() []error }:
		return joined.Unwrap()
	case interface{ Errors() []error }:
		return joined.Errors()
	}
	return []error{err}
}

var (
	leaseStrategiesField  = field.NewPath("leaseStrategies")
	customStrategiesField = field.NewPath("customStrategies")
)

// overrides parses the overrides of the flags.
func (f *Flags) overrides(to *faults) []strategy.Override {
	var overrides []strategy.Override
	for _, text := range f.LeaseStrategies {
		override, err := strategy.ParseOverride(text)
		if err != nil {
			to.list = append(to.list, fmt.Errorf("--lease-strategy: %w", err))
			continue
		}
		overrides = append(overrides, override)
	}
	_, err := strategy.NewOverrides(overrides, nil)
	for _, fault := range parts(err) {
		to.list = append(to.list, fmt.Errorf("--lease-strategy: %w", fault))
	}
	return overrides
}

// fileOverrides reads the overrides of the configuration file. If there is a fault, the result is not complete.
func (c *Configuration) fileOverrides(f *faults) []strategy.Override {
	if c.file == nil {
		return nil
	}
	var overrides []strategy.Override
	for i, entry := range c.file.says.LeaseStrategies {
		at := leaseStrategiesField.Index(i)
		if entry.Lease == "" {
			f.inFile(field.Required(at.Child("lease"), "must be [namespace/]lease"))
		}
		if entry.Strategy == "" {
			f.inFile(field.Required(at.Child("strategy"), "must be the name of a strategy"))
		}
		if entry.Lease == "" || entry.Strategy == "" {
			continue
		}
		override, err := strategy.NewOverride(entry.Lease, coordinationv1.CoordinatedLeaseStrategy(entry.Strategy))
		if err != nil {
			f.inField(at.Child("lease"), err)
			continue
		}
		overrides = append(overrides, override)
	}
	_, err := strategy.NewOverrides(nil, overrides)
	for _, fault := range parts(err) {
		f.inField(leaseStrategiesField, fault)
	}
	return overrides
}

// isEnabled returns an error unless leases can be led by the strategy.
func isEnabled(name coordinationv1.CoordinatedLeaseStrategy, known, enabled []strategy.Strategy) error {
	is := func(s strategy.Strategy) bool { return s.Name() == name }
	switch {
	case slices.ContainsFunc(enabled, is):
		return nil
	case slices.ContainsFunc(known, is):
		return fmt.Errorf("strategy %q is not enabled: enabled are %s", name, strategy.Names(enabled))
	}
	return fmt.Errorf("no strategy is called %q: there are %s", name, strategy.Names(known))
}

// refused stands in for a custom strategy with a fault, so that references to it are not reported as faults, too. No lease
// is ever led by it.
type refused struct {
	strategy.Strategy
	name coordinationv1.CoordinatedLeaseStrategy
}

// Name implements strategy.Strategy.
func (r refused) Name() coordinationv1.CoordinatedLeaseStrategy { return r.name }

// customStrategies compiles the custom strategies.
func (c *Configuration) customStrategies(f *faults) []strategy.Strategy {
	if c.file == nil {
		return nil
	}
	var custom []strategy.Strategy
	taken := strategy.BuiltIn()
	for i, definition := range c.file.says.CustomStrategies {
		at := customStrategiesField.Index(i)
		s, err := cel.Compile(cel.Definition{Name: definition.Name, Eligible: definition.Eligible, Prefer: definition.Prefer}, at)
		for _, fault := range parts(err) {
			f.inFile(fault)
		}
		if err != nil {
			s = refused{name: coordinationv1.CoordinatedLeaseStrategy(definition.Name)}
		}
		if slices.ContainsFunc(taken, func(other strategy.Strategy) bool { return other.Name() == s.Name() }) {
			f.inFile(field.Duplicate(at.Child("name"), string(s.Name())))
			continue
		}
		taken = append(taken, s)
		custom = append(custom, s)
	}
	return custom
}
