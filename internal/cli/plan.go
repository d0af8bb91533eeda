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
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/inspect/plan"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
)

// NewPlan returns the command plan.
func NewPlan(streams Streams, cluster Cluster) *cobra.Command {
	r := cmdbase.NewReading(streams, cluster)
	var course plan.Options
	var out output
	var stepsFile string
	command := &cobra.Command{
		Use:   "plan [LEASE] STEP...",
		Short: "Predict how upgrading nodes will change leadership",
		Long: `Simulate an upgrade with the coordinator's own rules, and change nothing. plan prints which leaders will change, when, and
why. It reports if a leader will run a newer version than another candidate. If you give up to 5 steps, plan also suggests
an order with fewer changes of leader. plan does not simulate kube-apiservers, but it tells you if a node's kube-apiserver
must be upgraded before a step.

A STEP is one of:

  NODE=VERSION[/EMULATION]   upgrade or roll back the candidates on a node
  NODE-                      remove a node and its candidates
  +NODE=VERSION[/EMULATION]  add a node

NODE is the name of a node or a candidate. EMULATION defaults to VERSION, but without its patch number for the control plane
and for adopted Pods. Each step begins when the previous step causes
no more changes of leader. Without LEASE, all coordinated leases are simulated together.

plan assumes that a stopped leader's lease has to expire, unless it has fast failover. If your leaders release their
lease, as kube-scheduler does, pass --release.

Exit codes: 0 done, 1 failed, 2 invalid arguments.`,
		Example: `  coordinator plan -n kube-system kube-scheduler n1=1.38.0 n2=1.38.0
` + snapshot.DumpExample + `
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
				return errors.New("missing argument: STEP, such as NODE=VERSION")
			}
			if name != "" {
				if name, err = r.LeaseIn(cmd.Context(), args); err != nil {
					return err
				}
			}
			read, err := r.Read(cmd.Context(), name)
			if err != nil {
				return err
			}
			if read.Coordinator.DryRun {
				cmdbase.Warn(streams, "the coordinator runs with --dry-run; this is what it would do without that")
			}
			keys, err := r.Leases(read, name)
			if err != nil {
				return err
			}
			if len(keys) == 0 {
				return cmdbase.Failed(fmt.Errorf("no coordinated lease%s: there is nothing to simulate", cmdbase.Where(read.Namespace)))
			}
			// Without Nodes, steps name the candidates' hosts.
			_ = locate(cmd.Context(), read, read.Namespace, "")
			for i := range steps {
				name, _ := cmdbase.CutType(steps[i].Node, slices.Concat(nodeTypes, candidateTypes))
				steps[i].Node = cmp.Or(read.View().Nodes.Find(name), name)
			}
			course.ProofOfExit, course.Pods = read.View().ProofOfExit, plan.PodsIn(read.View())
			if keys = steerable(streams, read, keys); len(keys) == 0 {
				return cmdbase.Failed(errors.New("there is nothing to simulate"))
			}
			view := func() *snapshot.View { return read.Seen(read.AsRegistered(read.Now)) }
			p, err := plan.Make(view(), keys, steps, course)
			if err != nil {
				return cmdbase.Failed(err)
			}
			p.Improve(view, keys, steps, course)
			return printItems(streams.Out, &out, []*plan.Plan{p}, true, func() error { return plan.Print(streams.Out, out.format, p) })
		},
	}
	fs := command.Flags()
	out.addFormat(fs)
	fs.StringVar(&stepsFile, "steps", "", "Read the steps from this file instead of from the arguments. White space separates steps, and '#' begins a comment.")
	fs.BoolVar(&course.Release, "release", false, "Assume that leaders release their lease when they stop.")
	fs.DurationVar(&course.Down, "down", 10*time.Second, "How long a process takes to restart.")
	fs.DurationVar(&course.Within, "within", time.Hour, "How much time to simulate after each step, at most. A step can change a leader much later, for example because of --min-term.")
	r.AddAllNamespaces(fs)
	r.AddFlags(command)
	return command
}

// steerable leaves out, with a warning, the leases whose next leader cannot be predicted.
func steerable(streams Streams, on *cmdbase.Objects, keys []types.NamespacedName) []types.NamespacedName {
	return slices.DeleteFunc(keys, func(key types.NamespacedName) bool {
		why := cmp.Or(on.View().PodsUnknown(key), on.View().StrategyUnknown(key), onlyObserved(on.Of(key)))
		if why != "" {
			cmdbase.Warn(streams, "%s is left out: %s", key, why)
		}
		return why != ""
	})
}

// arguments separates the lease's name from the steps.
func arguments(args []string) (name string, steps []plan.Step, err error) {
	for i, arg := range args {
		if i == 0 && arg != "" && !plan.IsStep(arg) {
			name = arg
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
		return nil, cmdbase.Failed(fmt.Errorf("opening the steps: %w", err))
	}
	defer file.Close()
	steps, err := plan.ReadSteps(file)
	if err != nil {
		return nil, fmt.Errorf("--steps=%q: %w", name, err)
	}
	return steps, nil
}
