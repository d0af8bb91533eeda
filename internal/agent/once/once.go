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

// Package once runs a command to success once among all candidates of a lease, such as the migration of a database. What has
// become of it is written on the Lease, where those see it who start later, too.
//
// Guarantees:
//   - Only a leader runs the command, and nobody does once its success is written. A process gives up when the last attempt of a
//     round fails. One that starts after that begins a new round.
//   - A command counts as successful only if it ended by itself, with exit code 0. Many programs end so when they are told to
//     stop, too.
//
// It runs at least once, not at most once: if a leader vanishes after the command has succeeded, and before that was written, the
// next one runs it again. A receiver that must not see that can tell by the fencing token. If the Lease is deleted while nobody
// leads, or the annotation is removed, everything is forgotten; a leader restores its Lease with all annotations.
package once

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/util/validation"
	watchtools "k8s.io/client-go/tools/watch"

	"github.com/lease-coordinator/coordinator/internal/console"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/pkg/candidate"
	"github.com/lease-coordinator/coordinator/pkg/fencing"
)

// Flags say what is to run once.
type Flags struct {
	Key      string
	Attempts int
	Backoff  time.Duration
}

// AddFlags adds the flags, with their defaults.
func (f *Flags) AddFlags(flags *pflag.FlagSet) {
	flags.StringVar(&f.Key, "once", "", "Run the command until it has succeeded once in any replica, as for a database migration. "+
		"The success is recorded on the Lease under this `KEY`. The other replicas wait, and then exit with 0. "+
		"The command can run again if the leader dies before it has recorded the success.")
	flags.IntVar(&f.Attempts, "once-attempts", 3, "How many times to try the command with --once. After the last failure, the waiting replicas exit with the command's exit code. A replica that starts later begins a new round of attempts.")
	flags.DurationVar(&f.Backoff, "once-backoff", 10*time.Second, "How long to wait after a failure before the next attempt with --once. The wait doubles each time, up to 5m.")
}

// Once returns what the flags ask for, on the Lease of this configuration.
func (f *Flags) Once(config candidate.Config) (*Once, error) {
	if f.Key == "" {
		return &Once{}, nil
	}
	var faults []error
	for _, message := range validation.IsValidLabelValue(f.Key) {
		faults = append(faults, fmt.Errorf("--once=%s: %s", f.Key, message))
	}
	if f.Attempts < 1 {
		faults = append(faults, fmt.Errorf("--once-attempts=%d: must be at least 1", f.Attempts))
	}
	if f.Backoff < 0 {
		faults = append(faults, fmt.Errorf("--once-backoff=%s: must not be negative", f.Backoff))
	}
	if len(faults) > 0 {
		return nil, errors.Join(faults...)
	}
	lease, err := connect(config.RestConfig, config.Namespace, config.LeaseName)
	if err != nil {
		return nil, err
	}
	return &Once{key: f.Key, limit: f.Attempts, backoff: f.Backoff, lease: lease, log: config.Logger.WithValues("once", f.Key)}, nil
}

// Work is what runs while leading, as in candidate.Config.Lead. If it fails, its error has an ExitCode.
type Work = func(ctx context.Context) error

// Once has work run to success once. The zero Once lets it run in each term.
type Once struct {
	key     string
	limit   int
	backoff time.Duration
	lease   *lease
	log     logr.Logger
	// first is the first record that this process has seen.
	first atomic.Pointer[record]
}

// roundAt returns this process's round, given a record that it has just read.
func (o *Once) roundAt(seen record) round {
	o.first.CompareAndSwap(nil, &seen)
	return round{o.limit, *o.first.Load()}
}

// Wanted reports whether there is something to run once. Then exit code 0 says that it has succeeded, here or elsewhere.
func (o *Once) Wanted() bool { return o.key != "" }

// Await calls run, which is the candidate's, until it returns or there is nothing left to run. It then returns how that has ended,
// as during the work itself. Who comes when all is done does not become a candidate.
func (o *Once) Await(ctx context.Context, run func(context.Context) error) error {
	if o.key == "" {
		return run(ctx)
	}
	if all, _, err := o.read(ctx); err == nil {
		if result, settled := o.result(all.of(o.key)); settled {
			return result
		}
	}
	ctx, cancel := context.WithCancelCause(ctx)
	var follower sync.WaitGroup
	var last record
	follower.Go(func() {
		if last = o.follow(ctx); protocol.OnceRecord(last).Failed() {
			cancel(protocol.Failed)
		}
		cancel(nil)
	})
	err := run(ctx)
	cancel(nil)
	follower.Wait()
	if result, settled := o.result(last); settled {
		return result
	}
	return err
}

func (o *Once) read(ctx context.Context) (records, string, error) {
	ctx, cancel := context.WithTimeout(ctx, answerTimeout)
	defer cancel()
	return o.lease.read(ctx)
}

// follow returns the record when it is settled, or ctx done.
func (o *Once) follow(ctx context.Context) (last record) {
	for said := ""; ctx.Err() == nil; {
		err := o.lease.follow(ctx, o.key, func(r record) bool {
			last = r
			_, settled := r.settled(o.roundAt(r))
			return !settled
		})
		if err == nil {
			return last
		}
		wait := pause
		if !errors.Is(err, watchtools.ErrWatchClosed) {
			wait = candidate.DefaultRetryPeriod
			if text := err.Error(); text != said && ctx.Err() == nil {
				said = text
				o.log.Error(err, "Waiting to learn whether the command has succeeded")
			}
		}
		_ = sleep(ctx, wait)
	}
	return last
}

// result returns how a settled command has ended, for whoever would run it.
func (o *Once) result(r record) (err error, settled bool) {
	code, settled := r.settled(o.roundAt(r))
	switch {
	case !settled:
		return nil, false
	case code == 0:
		o.log.Info("The command has succeeded, and does not run again", "at", r.At)
		return nil, true
	}
	return console.Ended{Code: code, Err: fmt.Errorf(
		"--once=%s: giving up after %d attempts, the last with exit code %d; the next replica that starts tries again",
		o.key, r.Attempts, code)}, true
}

// During returns work that does nothing if it has succeeded before, or may not begin again. It must be what returns to the library.
func (o *Once) During(work Work) Work {
	if o.key == "" {
		return work
	}
	return func(ctx context.Context) error {
		term, _ := candidate.TermFromContext(ctx)
		return o.during(ctx, term.Token.String(), work)
	}
}

func (o *Once) during(ctx context.Context, token string, work Work) error {
	// If this fails, change says so.
	all, version, _ := o.read(ctx)
	if last := all.of(o.key); version != "" && !o.backOff(ctx, last) {
		return nil
	}
	r, err := o.lease.change(ctx, o.key, func(r record) (record, error) {
		in := o.roundAt(r)
		if r.Token == all[o.key].Token && fencing.Later(r.Token, version) {
			// No token of this cluster is above its Lease's version: the Lease was restored from another.
			r.Token, in.before.Token = "", ""
		}
		return r.begin(token, in, now())
	})
	switch {
	case err != nil && ctx.Err() != nil:
		return nil
	case err != nil:
		return console.Ended{Code: unknown, Err: fmt.Errorf("--once=%s: finding out whether to run the command: %w", o.key, err)}
	}
	if result, settled := o.result(r); settled {
		return result
	}
	o.log.Info("Running the command", "attempt", r.Attempts, "limit", o.limit)
	if ctx.Err() == nil {
		err = work(ctx)
	}
	cutShort, code := ctx.Err() != nil, codeOf(err)

	// Until this is written, the next leader would run the command again.
	writing, giveUp := context.WithCancel(context.WithoutCancel(ctx))
	defer giveUp()
	context.AfterFunc(ctx, func() { time.AfterFunc(lastWord, giveUp) })
	_, writeErr := o.lease.change(writing, o.key, func(r record) (record, error) {
		if cutShort {
			return r.cutShort(token, now())
		}
		return r.end(token, code, now())
	})
	if writeErr != nil && !cutShort {
		return errors.Join(err, console.Ended{Code: unknown, Err: fmt.Errorf(
			"--once=%s: the command exited with code %d, but may run again because the result could not be recorded on the Lease: %w", o.key, code, writeErr)})
	}
	return err
}

// backOff waits after a failed attempt, and reports whether the term still lasts.
func (o *Once) backOff(ctx context.Context, last record) bool {
	wait := last.backoff(o.backoff, o.roundAt(last), now())
	if wait <= 0 {
		return true
	}
	o.log.Info("The last attempt failed; backing off", "for", wait.String())
	return sleep(ctx, wait) == nil
}

// lastWord is how long the end of a term may wait for the result to be written.
const lastWord = time.Second

// now is for the record, in whole seconds.
func now() time.Time { return time.Now().UTC().Truncate(time.Second) }

func codeOf(err error) int {
	var coded interface {
		error
		ExitCode() int
	}
	switch {
	case err == nil:
		return 0
	case errors.As(err, &coded):
		return coded.ExitCode()
	}
	return unknown
}
