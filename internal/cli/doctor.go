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
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/config"
	"github.com/lease-coordinator/coordinator/internal/console"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
	"github.com/lease-coordinator/coordinator/internal/kube/rbac"
	"github.com/lease-coordinator/coordinator/internal/version"
)

// NewDoctor returns the command doctor.
func NewDoctor(streams Streams, cluster Cluster) *cobra.Command {
	flags := config.NewFlags()
	var out output
	var user string
	var watch time.Duration
	var problemsOnly bool
	command := &cobra.Command{
		Use:   "doctor",
		Short: "Check a cluster, its coordinators and its leases",
		Long: `Check the API server, the coordinator and its permissions, and every coordinated lease. For each problem, print what was found, its
impact, and the remedy.

doctor changes nothing: it writes Leases only as dry runs. A check that you lack the permission for is reported as not
checked. doctor reads the coordinator's settings from the
coordinator's own Lease, or else from its Pods. You can pass the settings as flags or with --config instead.

doctor waits for at most --watch plus 30s, or plus --request-timeout if that is longer. If the API server is too slow for
that, doctor prints what it has found, and reports the other checks as not checked.

Exit codes: 0 no problem, 1 no problem but something could not be checked, 2 invalid flags, 3 a warning, 4 an error.`,
		Example: `  coordinator doctor
  coordinator doctor --context staging -o json | jq -r '.findings[].check'
  coordinator doctor --in-tree=replace --coordinator-user=lease-coordinator`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := out.parse(cluster); err != nil {
				return err
			}
			if watch < 0 {
				return fmt.Errorf("--watch=%s must not be negative", watch)
			}
			configuration, err := flags.Load()
			if err != nil {
				return err
			}
			api, namespace, err := cmdbase.Connect(cluster, cmd)
			if err != nil {
				return cmdbase.Failed(err)
			}
			ctx, cancel := context.WithTimeout(cmd.Context(), watch+max(cmdbase.AnswerTimeout, api.Config.Timeout))
			defer cancel()
			found := doctor.Locate(ctx, api, namespace)
			if cmd.Flags().Changed("leader-elect-resource-namespace") && found.PodNamespace != configuration.LockNamespace {
				// Those Pods may belong to another installation.
				found.User = ""
			}
			if installed, err := configurationOf(found, flags, cmd.Flags()); err == nil {
				configuration = installed
			} else {
				cmdbase.Warn(streams, "ignoring the installed coordinator's settings: %v", err)
			}
			settings, err := configuration.ElectionSettings(nil)
			if err != nil {
				return err
			}
			scope := rbac.Scope{
				Lock: configuration.LockKey(), Namespaces: configuration.Namespaces, CandidateGroups: []string{coordinationv1.GroupName, v1alpha1.Group},
			}
			o := doctor.Options{
				Namespace: namespace, Settings: settings, Watch: watch, Sample: found.Sample, Lock: scope.Lock, Replace: configuration.Replaces(),
				CoordinatorUser: cmp.Or(user, found.User), InstalledIn: configuration.LockNamespace,
				Rights: append(scope.Wanted(), scope.WantedForLocks()...),
			}
			if recorded, err := flags.LoadRecorded(found.Locks, ""); err == nil {
				o.Coordinator = snapshot.Coordinator{Recorded: true, WatchesPods: recorded.WatchPods}
			}
			o.DefaultSettings = !o.Coordinator.Recorded && flags.ConfigFile == "" && found.Config == ""
			o.Answered = found.LocksErr == nil || found.PodErr == nil
			o.SettingsErr = found.LocksErr
			if !o.Coordinator.Recorded && flags.ConfigFile == "" {
				o.SettingsErr = cmp.Or(found.LocksErr, found.PodErr)
			}
			if o.CoordinatorUser == "" {
				o.UserErr = found.PodErr
			}
			if configuration.DrainOnAPIServerShutdown {
				o.Rights = append(o.Rights, rbac.WantedForAnnouncedStops()...)
			}
			facts, err := doctor.Gather(ctx, api.Config, o)
			if err != nil {
				return cmdbase.Failed(fmt.Errorf("asking %s: %w", api.Config.Host, err))
			}
			facts.DryRun, facts.Files = configuration.DryRun, filesOf(found.Locks, facts.Leases.List)
			facts.Namespaces = configuration.Namespaces
			if len(found.Locks) > 1 {
				// Installations that divide the namespaces may share one file.
				facts.Namespaces = config.NamespacesHandledBy(found.Locks)
			}
			readCommandLines(facts.Pods.Static)
			report := doctor.NewReport(api.Config.Host, version.String(), facts)
			if byDefault := out.format == console.Text && !cmd.Flags().Changed("problems-only"); problemsOnly || byDefault {
				report = report.Problems()
				if facts.DryRun {
					cmdbase.Warn(streams, "the coordinator is in a dry run: it logs its decisions, and carries out none")
				}
			}
			if err := printItems(streams.Out, &out, []*doctor.Report{report}, true, func() error { return report.Print(streams.Out, out.format) }); err != nil {
				return err
			}
			if code := report.ExitCode(); code != 0 {
				return console.Ended{Code: code}
			}
			return nil
		},
	}
	fs := command.Flags()
	fs.SortFlags = false
	out.addFormat(fs)
	fs.BoolVar(&problemsOnly, "problems-only", false, "Leave out notes and the checks that passed. This is the default for -o text; other formats have all findings.")
	fs.BoolP("all-namespaces", "A", false, "Has no effect: doctor always checks all namespaces that you may read.")
	fs.DurationVar(&watch, "watch", 15*time.Second, "How long to wait for the coordinator to renew its own Lease. With 0, doctor goes by the last renewal time.")
	fs.StringVar(&user, "coordinator-user", "", "Username the coordinator authenticates as. Default: the user of the coordinator's Pods, or of its roles if it is down. If doctor finds neither, it tries the service account lease-coordinator, then the user lease-coordinator.")
	all := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.Add(all)
	cmdbase.AddConnection(fs, cluster)
	console.Share(fs, cmdbase.CoordinatorFlags, func() {
		for _, name := range installationFlags {
			fs.AddFlag(all.Lookup(name))
		}
		flags.AddElection(fs)
	})
	fs.Lookup("namespace").Usage = "Namespace in which doctor creates a test Lease as a dry run. If you lack permission to read all namespaces, doctor checks only this namespace. Default: the context's namespace."
	cmdbase.CompleteFlags(command, cluster)
	return command
}

// filesOf returns what the coordinators that hold these locks say about their configuration files. A lock among
// the Leases that were read later counts as it is there.
func filesOf(locks, later []*coordinationv1.Lease) (files []checks.File) {
	for _, lock := range locks {
		if i := slices.IndexFunc(later, func(l *coordinationv1.Lease) bool { return l.Namespace == lock.Namespace && l.Name == lock.Name }); i >= 0 {
			lock = later[i]
		}
		unapplied := config.UnappliedBy(lock)
		files = append(files, checks.File{
			Lock: types.NamespacedName{Namespace: lock.Namespace, Name: lock.Name}, Refusal: unapplied.Refusal, AwaitingRestart: unapplied.AwaitingRestart,
		})
	}
	return files
}

// readCommandLines fills in what the arguments of each static Pod say.
func readCommandLines(pods []checks.StaticPod) {
	for i := range pods {
		line, err := config.ReadCommandLine(pods[i].Args)
		if err != nil {
			pods[i].Unknown = err.Error()
			continue
		}
		pods[i].Lock = line.Lock
		pods[i].Settings = line.Settings
	}
}

// installationFlags are the coordinator's flags that decide which lock is its own, and which permissions it needs.
var installationFlags = []string{"namespaces", "shard", "in-tree", "leader-elect-resource-namespace", "leader-elect-resource-name"}

// configurationOf returns the user's --config, or else what the coordinator has recorded, or else what its Pods show. The user's flags
// take precedence.
func configurationOf(found doctor.Installation, flags *config.Flags, fs *pflag.FlagSet) (*config.Configuration, error) {
	if flags.ConfigFile != "" {
		return flags.Load()
	}
	if len(found.Locks) == 1 {
		lock := types.NamespacedName{Namespace: found.Locks[0].Namespace, Name: found.Locks[0].Name}
		// Flags that name another lock describe another installation.
		if recorded, err := flags.LoadRecorded(found.Locks, ""); err == nil && recorded.LockKey() == lock {
			return recorded, nil
		}
	}
	if slices.ContainsFunc(installationFlags, fs.Changed) {
		return flags.Load()
	}
	for _, name := range installationFlags {
		if value := found.Flags[name]; value != "" {
			if err := fs.Set(name, value); err != nil {
				return nil, err
			}
		}
	}
	if found.Config == "" {
		return flags.Load()
	}
	return flags.LoadContent([]byte(found.Config))
}
