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

// Package exec runs a command while its candidate leads: candidate exec. The command knows nothing of elections, and everything
// that it has started has ended before another candidate can lead.
package exec

import (
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/lease-coordinator/coordinator/internal/agent/child"
	"github.com/lease-coordinator/coordinator/internal/agent/once"
	"github.com/lease-coordinator/coordinator/internal/agent/options"
	"github.com/lease-coordinator/coordinator/internal/agent/probe"
	"github.com/lease-coordinator/coordinator/internal/agent/release"
	"github.com/lease-coordinator/coordinator/internal/console"
)

// killModes are the values of --kill-mode. systemd has the last two.
var killModes = map[string]child.KillMode{"command-first": child.CommandFirst, "control-group": child.ControlGroup, "mixed": child.Mixed}

// NewCommand returns the command exec.
func NewCommand(streams console.Streams) *cobra.Command {
	var (
		common                     options.Options
		single                     once.Flags
		probeFlags                 probe.Flags
		loss, stopSignal, killMode string
		wait                       time.Duration
	)
	command := &cobra.Command{
		Use:   "exec --election=[NAMESPACE/]NAME [flags] -- COMMAND [ARGUMENT...]",
		Short: "Run a command only while this replica is the leader",
		Long: `Join a leader election, and run the command only while this replica is the leader. Linux only.

When leadership ends, exec sends --stop-signal to the command, and to its descendants once the command has exited.
Shortly before --drain-limit, exec kills them all. The next leader starts only after all of them are gone.

exec leaves the election when the command exits, or when exec receives SIGTERM or --stop-signal. exec forwards other
signals to the command. If the command exits and leaves background processes behind, exec kills them.

A standby does not run the command, so it would fail probes that ask the command. Pass --http, and point the probes at
/healthz and /readyz on that address. A standby is live, and is ready if it can lead. The leader answers by
--liveness-check and --readiness-check. --http needs --release, which says when a new release's standbys are ready.

The command gets these environment variables:
  LEASE_NAMESPACE, LEASE_NAME  the Lease
  LEASE_IDENTITY               the name of this candidate
  LEASE_FENCING_TOKEN          a number that grows with each new leader, so that other systems can refuse a former leader
  LEASE_MANDATE                the Lease's name and the fencing token, to send in the HTTP header Lease-Fencing-Token

exec exits with the command's exit code. If signal N ends the command, or ends exec while it waits to lead, the code is
128+N.

exec also has exit codes of its own:
  75 if its container is to restart after a term; see --on-loss
 124 if --wait-timeout passed
 125 if exec itself failed
 126 if the command cannot be run
 127 if there is no such command`,
		Example: `  # Run a script in one replica at a time
  candidate exec --election=reports -- python3 report.py

  # Run a migration until it has succeeded once, in any replica
  candidate exec --election=migration --once=schema-42 -- ./migrate.sh`,
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) == 0 {
				return errors.New("no command given; usage: exec --election=NAME -- COMMAND [ARGUMENT...]")
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if wait < 0 {
				return fmt.Errorf("--wait-timeout=%s: must not be negative", wait)
			}
			mode, isKnown := killModes[killMode]
			if !isKnown {
				return fmt.Errorf("--kill-mode=%q: must be command-first, control-group or mixed", killMode)
			}
			stop, err := parseSignal(stopSignal)
			if err != nil {
				return err
			}
			config, err := common.Config("exec", os.Getenv)
			if err != nil {
				return err
			}
			router, err := common.Router(config, os.Getenv)
			if err != nil {
				return err
			}
			once, err := single.Once(config)
			if err != nil {
				return err
			}
			onLoss, err := chooseOnLoss(loss, os.Getenv, isMainProcess(os.Getpid(), os.Getppid()), once.Wanted())
			if err != nil {
				return err
			}
			probes, err := probeFlags.Probes(config.Logger, once.Wanted())
			if err != nil {
				return err
			}
			release, err := release.New(probes.Trial(), config)
			if err != nil {
				return err
			}
			path, err := find(args[0])
			if err != nil {
				return cannotRun(err)
			}
			r := &runner{
				streams: streams, once: once, probes: probes, release: release, router: router, waitLimit: wait,
				state:     state{onLoss: onLoss, runsOnce: once.Wanted()},
				command:   child.Command{Path: path, Args: args, StopSignal: stop, KillMode: mode},
				stopTimes: stopTimes{options.StopTimesOf(config)}, period: config.RetryPeriod / 2,
			}
			config.Lead = probes.During(r.unlessStale(release.During(once.During(router.During(r.lead)))))
			return r.run(cmd.Context(), config)
		},
	}
	flags := command.Flags()
	flags.SortFlags = false
	// What follows the command is the command's.
	flags.SetInterspersed(false)
	common.AddFlags(flags)
	single.AddFlags(flags)
	probeFlags.AddFlags(flags)
	flags.StringVar(&loss, "on-loss", "", "What to do when this replica stops leading: `standby|exit`. With standby, exec keeps running and waits to lead again. By default, exec is a standby. But as the main process of a Pod's container, it exits once another replica has led, so that its next term starts in a new container. It does not do so with --once, or while a release is on trial or has failed.")
	flags.StringVar(&stopSignal, "stop-signal", "SIGTERM", "The `signal` that stops the command gracefully, as in the image's STOPSIGNAL. If exec receives this signal, it leaves the election, as it does on SIGTERM.")
	flags.StringVar(&killMode, "kill-mode", "command-first", "Which processes get the stop signal: `command-first|control-group|mixed`. With command-first, the command gets it, and its descendants once it has exited; but SIGINT, SIGQUIT and SIGWINCH go to the whole process group of a shell, as from a terminal. With control-group, the command's whole process group gets it at once, and other descendants when their parents have exited. With mixed, only the command gets it, and the descendants are killed once the command has exited.")
	flags.DurationVar(&wait, "wait-timeout", 0, "Exit if this replica has been a standby for this long without a break. Default: wait forever.")
	return command
}
