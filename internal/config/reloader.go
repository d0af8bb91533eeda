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
	"context"
	"fmt"
	"reflect"
	"strings"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"

	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
	"github.com/lease-coordinator/coordinator/internal/telemetry"
)

const (
	// filePeriod is how often the configuration file is read. Only the content is compared, so it does not matter how the file
	// is replaced: written in place, renamed, or by a link, as in a ConfigMap's volume.
	filePeriod = time.Second
	// settled is how many periods a changed file must stay the same before it counts, since it may be half written.
	settled = 1
	// gone is the same for a file that cannot be read, since it may be about to be replaced.
	gone = 5
)

// candidatePeriod is how often candidates renew their registration without a ping, with client-go and pkg/candidate alike.
const candidatePeriod = 5 * time.Minute

// Reloader is the configuration that a running coordinator goes by. It follows the configuration file: a valid change takes
// effect, except for settings that need a restart, and a file with a fault changes nothing.
type Reloader struct {
	// Told is called for each changed file, with whether it is in force and a note for the event. It may block for a while.
	Told func(ctx context.Context, inForce bool, note string)
	// Changed is called when a new configuration is in force.
	Changed func(*Configuration)

	flags   *Flags
	logger  logr.Logger
	metrics *telemetry.Metrics

	current   atomic.Pointer[inForce]
	unapplied atomic.Pointer[Unapplied]
	// judged is the last sighting that was judged. next is the latest one, and count is for how many periods it has been the same.
	judged, next sighting
	count        int
}

// inForce is immutable.
type inForce struct {
	configuration *Configuration
	settings      *policy.Settings
}

// sighting is the result of reading the file.
type sighting struct{ content, err string }

// NewReloader puts a configuration in force.
func NewReloader(c *Configuration, metrics *telemetry.Metrics, logger logr.Logger) (*Reloader, error) {
	f := &Reloader{flags: c.flags, metrics: metrics, logger: logger.WithName("configuration")}
	f.unapplied.Store(&Unapplied{})
	if c.file != nil {
		f.judged = sighting{content: string(c.file.content)}
	}
	if err := f.enforce(c); err != nil {
		return nil, err
	}
	metrics.ConfigurationLoaded(time.Now())
	return f, nil
}

// Configuration returns what is in force.
func (f *Reloader) Configuration() *Configuration { return f.current.Load().configuration }

// Settings returns the part of it that decisions depend on.
func (f *Reloader) Settings() *policy.Settings { return f.current.Load().settings }

// Record is Configuration.Record for what is in force. It adds how the file differs from that.
func (f *Reloader) Record(holder string) (string, error) {
	return f.Configuration().record(holder, *f.unapplied.Load())
}

func (f *Reloader) enforce(c *Configuration) error {
	settings, err := c.ElectionSettings(func(s strategy.Strategy) strategy.Strategy { return telemetry.Measured(s, f.metrics) })
	if err != nil {
		return err
	}
	if c.CandidateTTL < 2*candidatePeriod {
		f.logger.Info("Candidate TTL is short: live candidates may be left out of elections until they answer a ping",
			"candidateTTL", c.CandidateTTL.String(), "atLeast", (2 * candidatePeriod).String())
	}
	for _, warning := range c.Warnings() {
		f.logger.Info("A custom strategy may not do what is meant", "warning", warning)
	}
	f.current.Store(&inForce{configuration: c, settings: settings})
	return nil
}

// NeedLeaderElection tells the manager to start this runnable at once: standbys follow the file too.
func (f *Reloader) NeedLeaderElection() bool { return false }

// Start follows the configuration file until ctx is done.
func (f *Reloader) Start(ctx context.Context) error {
	if f.flags.ConfigFile == "" {
		<-ctx.Done()
		return nil
	}
	ticker := time.NewTicker(filePeriod)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C:
			f.poll(ctx)
		}
	}
}

// poll reads the file, and judges it if it has changed and is settled.
func (f *Reloader) poll(ctx context.Context) {
	content, err := readFile(f.flags.ConfigFile)
	seen, periods := sighting{content: string(content)}, settled
	if err != nil {
		seen, periods = sighting{err: err.Error()}, gone
	}
	if seen != f.next {
		f.next, f.count = seen, 0
	} else if f.count <= periods {
		f.count++
	}
	if seen == f.judged || f.count < periods {
		return
	}
	f.judged = seen
	if err == nil {
		err = f.reload(ctx, content)
	}
	if err != nil {
		f.unapplied.Store(&Unapplied{Refusal: protocol.Shorten(err.Error(), maxRefusalBytes)})
		f.metrics.ConfigurationRefused()
		f.logger.Error(err, "Configuration refused; the previous one stays in effect")
		f.Told(ctx, false, err.Error()+"; the previous configuration stays in effect")
	}
}

// reload puts the content in force, except for settings that need a restart.
func (f *Reloader) reload(ctx context.Context, content []byte) error {
	changed, err := f.flags.LoadContent(content)
	if err != nil {
		return err
	}
	next, waiting := changed.after(f.Configuration())
	if err := f.enforce(next); err != nil {
		return ofFile(f.flags.ConfigFile, err)
	}
	f.unapplied.Store(&Unapplied{AwaitingRestart: waiting})
	f.metrics.ConfigurationReloaded(time.Now())
	note := fmt.Sprintf("configuration file %q is in effect", f.flags.ConfigFile)
	values := []any{"file", f.flags.ConfigFile}
	if len(waiting) > 0 {
		note += ", except for settings that need a restart: " + strings.Join(waiting, ", ")
		values = append(values, "waitingForRestart", waiting)
	}
	f.logger.Info("Configuration reloaded", values...)
	f.Changed(next)
	f.Told(ctx, true, note)
	return nil
}

// after returns the configuration with the running values of all settings that need a restart, and the fields that differ
// from these.
func (c *Configuration) after(running *Configuration) (next *Configuration, waiting []string) {
	kept := *c
	for _, s := range settings {
		if s.live {
			continue
		}
		if !reflect.DeepEqual(s.value(&c.Values), s.value(&running.Values)) {
			waiting = append(waiting, s.field)
		}
		s.move(&kept.Values, &running.Values)
	}
	if kept.DryRun && kept.Replaces() {
		// A dry run must not hold the in-tree coordinator's lock, so it begins with the restart that gives that up.
		kept.DryRun, waiting = false, append(waiting, "dryRun")
	}
	return &kept, waiting
}
