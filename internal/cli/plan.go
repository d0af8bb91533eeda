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

package cli

import (
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/lease-coordinator/coordinator/internal/inspect/plan"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
)

// NewPlan returns the command plan.
func NewPlan(streams Streams, cluster Cluster) *cobra.Command {
	r := newReading(streams, cluster)
	var course plan.Options
	var out output
	var stepsFile string
	command := &cobra.Command{
		Use:   "plan [LEASE] STEP...",
		Short: "Predict how upgrading nodes will change leadership",
		Long: `plan simulates an upgrade, or any other sequence of changes, in virtual time and with the coordinator's own rules. It
prints which leaders will change, to whom, when and why, and whether any was newer than the oldest remaining candidate. It
does not simulate kube-apiservers, but names the node whose kube-apiserver must be upgraded before leadership leaves it. If
there is an order of up to 5 steps with fewer changes, it prints that, too. It begins with the cluster as it is, or with -f
with what 'kubectl get' saved, and writes nothing.

A STEP is one of:

  NODE=VERSION[/EMULATION]   upgrade or roll back a node: its candidates come
                             back under new names
  NODE-                      remove a node: its candidates exit for good
  +NODE=VERSION[/EMULATION]  add a node

NODE is the name of a node or a candidate. Without EMULATION, a binary emulates its own version. A step begins when the one
before has no further effects. LEASE is a name or namespace/name; without it, all leases that have candidates are simulated
together. Candidates answer pings at once and poll every 2 s.

By default, a leader that stops does not release its lease, and its claim has to expire. That is what
kube-controller-manager does, unless a feature gate changes it. With --release, leaders release their lease, as
kube-scheduler and most controllers do.

Exit codes: 0 on success, 1 on failure, 2 if the flags, the configuration file or the arguments are invalid.`,
		Example: `  coordinator plan -n kube-system kube-scheduler n1=1.38.0 n2=1.38.0
  kubectl get leases,leasecandidates -A -o yaml >dump.yaml
  coordinator plan -f dump.yaml n1=1.38.0`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := out.parse(cluster); err != nil {
				return err
			}
			if course.Down < 0 || course.Within <= course.Down {
				return fmt.Errorf("--down=%s must not be negative, and less than --within=%s", course.Down, course.Within)
			}
			name, steps, err := arguments(args)
			if err != nil {
				return err
			}
			if stepsFile != "" {
				if len(steps) > 0 {
					return fmt.Errorf("--steps=%q and step %q are mutually exclusive", stepsFile, steps[0])
				}
				if steps, err = readSteps(stepsFile); err != nil {
					return err
				}
			}
			if len(steps) == 0 {
				return errors.New("no step is given: NODE=VERSION upgrades a node")
			}
			read, err := r.read(cmd.Context(), name)
			if err != nil {
				return err
			}
			keys, err := r.leases(read, name)
			if err != nil {
				return err
			}
			if len(keys) == 0 {
				return failed(fmt.Errorf("no LeaseCandidate%s: there is nothing to simulate", where(read.namespace)))
			}
			view := func() *snapshot.View { return read.seen(read.AsRegistered(read.now)) }
			p, err := plan.Make(view(), keys, steps, course)
			if err != nil {
				return failed(err)
			}
			p.Improve(view, keys, steps, course)
			return printItems(streams.Out, &out, []*plan.Plan{p}, true, func() error { return plan.Print(streams.Out, out.format, p) })
		},
	}
	fs := command.Flags()
	out.addFormat(fs, "")
	fs.StringVar(&stepsFile, "steps", "", "File with the steps, instead of arguments. White space separates steps, and '#' begins a comment.")
	fs.BoolVar(&course.Release, "release", false, "Leaders release their lease when they stop.")
	fs.DurationVar(&course.Down, "down", 10*time.Second, "How long a process takes to come back.")
	fs.DurationVar(&course.Within, "within", time.Hour, "How long to wait for the effects of a step, such as the end of a minimum term.")
	r.addAllNamespaces(fs)
	r.addFlags(command)
	return command
}

// arguments separates the lease's name from the steps.
func arguments(args []string) (name string, steps []plan.Step, err error) {
	for i, arg := range args {
		if i == 0 && arg != "" && !plan.IsStep(arg) {
			if name, err = leaseIn(args); err != nil {
				return "", nil, err
			}
			continue
		}
		step, err := plan.ParseStep(arg)
		if err != nil {
			return "", nil, err
		}
		steps = append(steps, step)
	}
	return name, steps, nil
}

func readSteps(name string) ([]plan.Step, error) {
	file, err := os.Open(name)
	if err != nil {
		return nil, failed(fmt.Errorf("opening the steps: %w", err))
	}
	defer file.Close()
	steps, err := plan.ReadSteps(file)
	if err != nil {
		return nil, fmt.Errorf("--steps=%q: %w", name, err)
	}
	return steps, nil
}
