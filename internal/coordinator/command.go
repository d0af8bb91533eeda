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

package coordinator

import (
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	ctrllog "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/lease-coordinator/coordinator/internal/config"
	"github.com/lease-coordinator/coordinator/internal/version"
)

// NewCommand returns the command that runs the coordinator, which logs to log. Its errors mean that the flags or the
// configuration file are invalid, unless they have an ExitCode.
func NewCommand(log io.Writer) *cobra.Command {
	flags := config.NewFlags()
	command := &cobra.Command{
		Use:   "coordinator",
		Short: "Coordinate leader election in a Kubernetes cluster",
		Long: `Rank the replicas that compete for each Lease, and make the best one the leader. The replicas register
LeaseCandidates, or are adopted with 'kubectl lease-coordinator adopt'.

The coordinator changes leaders as soon as it runs, so outside a Pod you must name the cluster with --kubeconfig. Except for 'adopter', the subcommands only read from the cluster.

Exit codes: 0 after SIGTERM or SIGINT, 1 if it could not run, 2 if the flags or the configuration file are invalid.`,
		Args:    cobra.NoArgs,
		Version: version.String(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			configuration, err := flags.Load()
			if err != nil {
				return err
			}
			if err := knowCluster(configuration); err != nil {
				return err
			}
			if err := Run(cmd.Context(), configuration, log); err != nil {
				return failure{err}
			}
			return nil
		},
	}
	command.Flags().SortFlags = false
	flags.Add(command.Flags())
	return command
}

// failure is an error of a coordinator that could not run.
type failure struct{ error }

// ExitCode returns the exit code.
func (failure) ExitCode() int { return 1 }

// Unwrap returns what failed.
func (f failure) Unwrap() error { return f.error }

// knowCluster returns an error unless the coordinator was told which cluster to coordinate, by --kubeconfig or by running in
// a Pod. kubectl's current context may be anybody's cluster, and the coordinator might appoint and replace leaders there at
// once.
func knowCluster(o *config.Configuration) error {
	if o.Kubeconfig != "" {
		return nil
	}
	if _, err := rest.InClusterConfig(); !errors.Is(err, rest.ErrNotInCluster) {
		return nil
	}
	const advice = "outside a Pod, the coordinator starts only when --kubeconfig says which cluster to coordinate"
	const readers = `"coordinator explain", "coordinator plan" and "coordinator doctor" only read`
	rules := clientcmd.NewDefaultClientConfigLoadingRules()
	loader := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(rules, nil)
	config, err := loader.ClientConfig()
	if err != nil {
		return fmt.Errorf("%s; %s", advice, readers)
	}
	var context string
	if raw, err := loader.RawConfig(); err == nil {
		context = raw.CurrentContext
	}
	return fmt.Errorf("%s: with --kubeconfig=%s it would compete for the lock %s of %s (context %q), and then appoint and replace leaders there; %s",
		advice, rules.GetDefaultFilename(), o.LockKey(), config.Host, context, readers)
}

// restConfig finds the API server as kubectl or a Pod does.
func restConfig(o *config.Configuration) (*rest.Config, error) {
	rules := clientcmd.NewDefaultClientConfigLoadingRules()
	rules.ExplicitPath = o.Kubeconfig
	config, err := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(rules, nil).ClientConfig()
	if err != nil {
		return nil, fmt.Errorf("finding the API server (--kubeconfig=%q): %w", o.Kubeconfig, err)
	}
	config.UserAgent = "lease-coordinator/" + version.String()
	// By default there is no limit on our side: the API server's priority and fairness decides.
	config.QPS, config.Burst = -1, 0
	if o.KubeAPIQPS > 0 {
		config.QPS, config.Burst = o.KubeAPIQPS, max(o.KubeAPIBurst, int(o.KubeAPIQPS)+1)
	}
	// The API server repeats its warnings of deprecated versions with each request; once is enough.
	config.WarningHandlerWithContext = ctrllog.NewKubeAPIWarningLogger(ctrllog.KubeAPIWarningLoggerOptions{Deduplicate: true})
	return config, nil
}
