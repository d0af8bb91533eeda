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

	"github.com/lease-coordinator/coordinator/internal/agent/leaseclient"
	"github.com/lease-coordinator/coordinator/internal/agent/options"
	"github.com/lease-coordinator/coordinator/internal/agent/route"
	"github.com/lease-coordinator/coordinator/internal/console"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/pkg/candidate"
)

// defaultAddress is that of the leader-elector of 2016, but only for programs in the same Pod.
const defaultAddress = "127.0.0.1:4040"

// flags are what only sidecars are told.
type flags struct {
	address, socket        string
	onRequest, kill, watch bool
	notice                 time.Duration
}

// NewCommand returns the command that makes a Pod a candidate, and serves the programs in it until its context is done.
func NewCommand() *cobra.Command {
	var shared options.Options
	var f flags
	command := &cobra.Command{
		Use:   "sidecar --election=[NAMESPACE/]NAME",
		Short: "Tell the programs in a Pod, over HTTP, whether the Pod is the leader",
		Long: `Join a leader election on behalf of a Pod, and tell the Pod's programs over HTTP whether their Pod is the leader.

  GET /         The leader, as JSON: "name" is the leader's Pod, and "leader" is true if this Pod leads.
  GET /leader   The same JSON, with status 200 if this Pod leads and 503 if it does not.
  GET /events   The same JSON as server-sent events: one immediately, and one for each change.
  POST /lead    Needs --lead-on-request. Waits until this Pod leads, and then responds with a stream of events. Keep
                the request open while your program does the leader's work. The event "end" gives a deadline: stop the
                work by then, and close the request. While the sidecar can renew the lease, each event "extended" gives
                a later deadline, up to --drain-limit. After you close the request, the lease moves to another Pod. The
                response header Lease-Fencing-Token has a number that grows with each new leader (the fencing token).
                If several clients in the Pod send this request, only one of them leads at a time.
  POST /resign  Gives up the lease, and responds when that is done. With ?for=1m, the Pod stays out of the election
                for one minute.
  GET /healthz, /readyz, /metrics
                Probes and metrics. A standby passes both probes. /readyz fails, and says why, until this Pod has
                shown that it can lead. That includes the health check, so do not use /readyz as a startup probe.

If your program only polls the GET endpoints, it must stop its work by itself when its Pod stops leading. The flag
--notice sets how much time it has. The sidecar cannot force such a program to stop. To have your program stopped by
force, use "candidate exec", or use POST /lead and pass --kill.

If a program in the Pod holds the election itself, pass --watch. The sidecar then only reads the Lease.

Run this as a native sidecar: an init container with restartPolicy: Always. Kubernetes then stops the sidecar after the
other containers, so the next leader starts only after your program has exited.`,
		Example: `  # Join the election "web", and ask from another container of the Pod which Pod leads
  candidate sidecar --election=web
  curl localhost:4040`,
		Args: cobra.NoArgs,
		RunE: func(command *cobra.Command, _ []string) error {
			environment := asIn2016(os.Getenv, os.Hostname)
			config, err := shared.Config("sidecar", environment)
			if err != nil {
				return err
			}
			router, err := shared.Router(config, environment)
			if err != nil {
				return err
			}
			if f.watch {
				return f.runWatching(command, config, router)
			}
			times := options.StopTimesOf(config)
			if !command.Flags().Changed("notice") {
				f.notice = min(f.notice, times.Assured()/2)
			}
			return f.run(command.Context(), config, times, router)
		},
	}
	fs := command.Flags()
	shared.AddFlags(fs)
	fs.StringVar(&f.address, "http", defaultAddress, "The `address` to serve HTTP on. An empty value turns TCP off.")
	fs.StringVar(&f.socket, "socket", "", "The `path` of a Unix socket to serve HTTP on. Only processes of the same user or group can connect.")
	fs.BoolVar(&f.watch, "watch", false, "Take no part in the election, and only tell whether another process of this Pod holds the Lease, such as an operator with its own leader election. Needs $POD_NAME, and permission to list and watch the Lease.")
	fs.BoolVar(&f.onRequest, "lead-on-request", false, "Serve POST /lead, and take part in the election only while a client has such a request open. By default, the Pod can lead without any client.")
	fs.DurationVar(&f.notice, "notice", 2*time.Second, "How long the sidecar keeps the lease after it starts to report that this Pod no longer leads. This gives programs that poll the sidecar time to stop. Does not apply to clients of POST /lead. Must be shorter than --drain-limit, and than --lease-duration minus --renew-deadline. If you do not set this flag, the wait is at most half of these.")
	fs.BoolVar(&f.kill, "kill", false, "If a client of POST /lead does not stop in time when leadership ends, kill the client's container. Requires --socket, and shareProcessNamespace: true in the Pod's spec.")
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

func (f *flags) run(ctx context.Context, config candidate.Config, times options.StopTimes, router *route.Router) error {
	if err := f.validate(times.Assured()); err != nil {
		return err
	}
	mode := standing
	if f.onRequest {
		mode = onRequest
	}
	s := newSidecar(settings{
		lease: types.NamespacedName{Namespace: config.Namespace, Name: config.LeaseName},
		mode:  mode, notice: f.notice, StopTimes: times, kills: f.kill, log: config.Logger,
	})
	config.Lead = router.During(func(ctx context.Context) error {
		term, _ := candidate.TermFromContext(ctx)
		return s.lead(ctx, term.Token, term.Left)
	})
	rivals, err := newRivalCheck(config, thisPod(os.Getenv, time.Now()))
	if err != nil {
		return err
	}
	config.OnHolder = func(h candidate.Holder) {
		s.refresh()
		rivals.see(h)
	}
	config.OnNewLeader = func(string) { s.refresh() }
	config.OnDeadline = s.overrun
	c, err := candidate.New(config)
	if err != nil {
		return err
	}
	s.candidate = router.Check(ctx, c)
	ctx, leave := context.WithCancelCause(ctx)
	defer leave(nil)
	go func() { leave(rivals.run(ctx, c)) }()
	err = f.serve(ctx, s)
	if cause := context.Cause(ctx); errors.Is(cause, errRival) {
		return console.Ended{Code: exitFailed, Err: cause}
	}
	return err
}

func (f *flags) runWatching(command *cobra.Command, config candidate.Config, router *route.Router) error {
	var faults []error
	command.Flags().Visit(func(flag *pflag.Flag) {
		if !podinfo.IsWatchingFlag(flag.Name) {
			faults = append(faults, fmt.Errorf("--%s cannot be combined with --watch, which takes no part in the election", flag.Name))
		}
	})
	pod := thisPod(os.Getenv, time.Now())
	if pod == nil {
		faults = append(faults, errors.New("--watch needs the Pod's name: set POD_NAME to its metadata.name"))
	}
	lease, err := leaseclient.New(config.RestConfig, userAgent, config.Namespace, config.LeaseName)
	if err := errors.Join(append(faults, err)...); err != nil {
		return err
	}
	s := newSidecar(settings{lease: types.NamespacedName{Namespace: config.Namespace, Name: config.LeaseName}, mode: watching, log: config.Logger})
	s.candidate = &watcher{
		lease: lease, pod: pod, log: config.Logger, changed: s.refresh, canRoute: router.CheckAccess(command.Context()),
		lead: func(ctx context.Context, token string, isValid func() bool) {
			s.metrics.terms.Inc()
			router.Route(ctx, token, isValid)
		},
	}
	return f.serve(command.Context(), s)
}

func (f *flags) serve(ctx context.Context, s *sidecar) error {
	listeners, err := listen(f.address, f.socket, s.log)
	if err == nil {
		err = s.run(ctx, listeners...)
	}
	if err != nil {
		return console.Ended{Code: exitFailed, Err: err}
	}
	return nil
}

func (f *flags) validate(assured time.Duration) error {
	var faults []error
	if f.notice < 0 || f.notice >= assured {
		faults = append(faults, fmt.Errorf("--notice=%s must be shorter than %s: both --drain-limit, and --lease-duration minus --renew-deadline", f.notice, assured))
	}
	if f.kill && f.socket == "" {
		faults = append(faults, errors.New("--kill needs --socket, which identifies the client process"))
	}
	return errors.Join(faults...)
}
