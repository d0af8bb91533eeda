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

package main

import (
	"context"
	"errors"
	"flag"
	"strings"
	"sync"
	"time"

	"k8s.io/client-go/rest"

	"github.com/lease-coordinator/coordinator/pkg/candidate"
	"github.com/lease-coordinator/coordinator/pkg/fencing"
	"github.com/lease-coordinator/coordinator/test/internal/latewrites/write"
)

// writes is what a worker does besides while it leads. It is careless, as many programs are: it ends no write because its term ends,
// and writes once more when it is told to stop. So after it was suspended, it always tries to write late.
type writes struct {
	options write.Options
	gated   bool
	every   time.Duration
	to      map[string]write.To
}

func (o *writes) addFlags() {
	flag.StringVar(&o.options.Database, "ledger", "", "PostgreSQL database to write to while leading; so are the service and the ConfigMap with the name of the Lease")
	flag.StringVar(&o.options.URL, "service-url", "", "URL of the service to write to")
	flag.BoolVar(&o.options.Fenced, "fenced", false, "present the fencing token with each write")
	flag.BoolVar(&o.gated, "gated", false, "send HTTP requests through the candidate's write gate")
	flag.DurationVar(&o.every, "write-every", 100*time.Millisecond, "time between two writes to the same receiver")
}

func (o *writes) wanted() bool { return o.options.Database != "" }

func (o *writes) open(config *rest.Config, c *candidate.Candidate) (err error) {
	if !o.wanted() {
		return nil
	}
	o.options.API = config
	if o.gated {
		o.options.Gate = c.WriteGate()
	}
	o.to, err = write.Receivers(o.options)
	return err
}

// writeTimeout is how long a write may take.
const writeTimeout = 5 * time.Second

// write writes to all receivers until the term ends. The function that it returns waits until the last write has ended.
func (w *worker) write(ctx context.Context) (wait func()) {
	mandate, _ := fencing.MandateFromContext(ctx)
	var writing sync.WaitGroup
	for name, to := range w.writes.to {
		writing.Go(func() {
			tick := time.NewTicker(w.writes.every)
			defer tick.Stop()
			for said, last := "", false; ; {
				outcome, why := w.writeOnce(ctx, to, mandate)
				if outcome != said {
					said = outcome
					w.say(outcome, strings.Join([]string{name, mandate.Token.String(), why}, " "))
				}
				if last {
					return
				}
				select {
				case <-ctx.Done():
					last = true
				case <-tick.C:
				}
			}
		})
	}
	return writing.Wait
}

// writeOnce returns what has become of a write, and why.
func (w *worker) writeOnce(ctx context.Context, to write.To, m fencing.Mandate) (outcome, why string) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), writeTimeout)
	defer cancel()
	err := to(ctx, m, m.Token.String()+" "+w.identity)
	switch {
	case err == nil:
		return "accepted", ""
	case errors.As(err, new(write.Refusal)), errors.Is(err, candidate.ErrNotLeading):
		return "refused", err.Error()
	}
	return "failed", err.Error()
}
