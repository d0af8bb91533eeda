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

package sidecar

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/agent/options"
	"github.com/lease-coordinator/coordinator/internal/agent/route"
	"github.com/lease-coordinator/coordinator/internal/console"
	"github.com/lease-coordinator/coordinator/pkg/candidate"
)

// defaultAddress is that of the leader-elector of 2016, but only for programs in the same Pod.
const defaultAddress = "127.0.0.1:4040"

// flags are what only sidecars are told.
type flags struct {
	address, socket string
	onRequest, kill bool
	notice          time.Duration
}

// NewCommand returns the command that makes a Pod a candidate, and serves the programs in it until its context is done.
func NewCommand() *cobra.Command {
	var shared options.Options
	var f flags
	command := &cobra.Command{
		Use:   "sidecar --election=[NAMESPACE/]NAME",
		Short: "Tell the programs in a Pod over HTTP whether the Pod leads",
		Long: `Makes the Pod a candidate, and tells the programs in it whether it leads:

  GET /         Who leads, as JSON. "name" is the leader's Pod; "leader" says whether it is this one.
  GET /leader   The same, with status 200 if this Pod leads, and otherwise 503.
  GET /events   The same as server-sent events: at once, and on each change.
  POST /lead    Responds when this Pod leads and it is the client's turn, with the header Lease-Fencing-Token.
                That is its mandate, which it presents in the same header to those it writes to. The event "end" says
                until when the work has to stop. To close the request says that it has stopped; only then does the
                lease move. One client works at a time. The others wait.
  POST /resign  Gives up the lease, and responds when that is done. For ?for=1m, the Pod does not stand for election.
  GET /healthz, /readyz, /metrics   Neither of the first two depends on who leads.

Clients that only ask who leads must stop working within --notice of an answer that does not name their Pod. A sidecar
cannot stop them: "candidate exec" can, and so can --kill.

Let it run as a native sidecar (an init container with restartPolicy: Always). It is then told to end after the other
containers have ended, and nobody else leads before that.`,
		Args: cobra.NoArgs,
		RunE: func(command *cobra.Command, _ []string) error {
			environment := asIn2016(os.Getenv, os.Hostname)
			config, err := shared.Config(environment)
			if err != nil {
				return err
			}
			router, err := shared.Router(config, environment)
			if err != nil {
				return err
			}
			if config.DrainLimit == 0 {
				config.DrainLimit = config.LeaseDuration - config.RenewDeadline
			}
			if !command.Flags().Changed("notice") {
				f.notice = min(f.notice, config.DrainLimit/2)
			}
			return f.run(command.Context(), config, router)
		},
	}
	fs := command.Flags()
	shared.AddFlags(fs)
	fs.StringVar(&f.address, "http", defaultAddress, "`address` to serve on. Empty: none.")
	fs.StringVar(&f.socket, "socket", "", "`path` of a Unix socket to serve on, for processes of the same user or group.")
	fs.BoolVar(&f.onRequest, "lead-on-request", false, "Stand for election only while a client waits for POST /lead. Default: always, as in 2016, so that the Pod may lead without any client.")
	fs.DurationVar(&f.notice, "notice", 2*time.Second, "How long to keep the lease at the end of a term without POST /lead, so that clients that only ask find out. Must be shorter than --drain-limit, and is at most half of that by default.")
	fs.BoolVar(&f.kill, "kill", false, "Kill the container of a client of POST /lead that has not stopped in time. Needs --socket and the Pod's shareProcessNamespace.")
	fs.SetNormalizeFunc(func(_ *pflag.FlagSet, name string) pflag.NormalizedName {
		if name == "app-health" {
			name = "health-url"
		}
		return pflag.NormalizedName(name)
	})
	return command
}

// asIn2016 returns an environment in which POD_NAME defaults to the hostname, with which clients compare the leader's name.
func asIn2016(getenv func(string) string, hostname func() (string, error)) func(string) string {
	return func(key string) string {
		value := getenv(key)
		if key == "POD_NAME" && value == "" {
			value, _ = hostname()
		}
		return value
	}
}

func (f *flags) run(ctx context.Context, config candidate.Config, router *route.Router) error {
	if spare := config.LeaseDuration - config.RenewDeadline; spare > 0 && config.DrainLimit > spare {
		return fmt.Errorf("--drain-limit=%s: a sidecar tells its client the deadline once, so it can promise at most --lease-duration minus --renew-deadline, %s", config.DrainLimit, spare)
	}
	if err := f.validate(config.DrainLimit); err != nil {
		return err
	}
	s := newSidecar(settings{
		lease:     types.NamespacedName{Namespace: config.Namespace, Name: config.LeaseName},
		onRequest: f.onRequest, notice: f.notice, drainLimit: config.DrainLimit, kills: f.kill, log: config.Logger,
	})
	config.Lead = router.During(func(ctx context.Context) error {
		term, _ := candidate.TermFromContext(ctx)
		return s.lead(ctx, term.Token)
	})
	config.OnHolder = func(candidate.Holder) { s.refresh() }
	config.OnNewLeader = func(string) { s.refresh() }
	config.OnDeadline = s.overrun
	c, err := candidate.New(config)
	if err != nil {
		return err
	}
	s.candidate = c
	listeners, err := listen(f.address, f.socket, config.Logger)
	if err == nil {
		err = s.run(ctx, listeners...)
	}
	if err != nil {
		return console.Ended{Code: exitFailed, Err: err}
	}
	return nil
}

func (f *flags) validate(drainLimit time.Duration) error {
	var faults []error
	if f.notice < 0 || f.notice >= drainLimit {
		faults = append(faults, fmt.Errorf("--notice=%s must be shorter than --drain-limit, which is %s", f.notice, drainLimit))
	}
	if f.kill && f.socket == "" {
		faults = append(faults, errors.New("--kill needs --socket, which identifies the client process"))
	}
	return errors.Join(faults...)
}
