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
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/election"
)

// completeCandidate returns a function that offers the candidates that fit.
func completeCandidate(o *cmdbase.Operation, fits func(election.Standing) bool) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
		if len(args) > 0 {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		return o.Offer(cmd, func(on *cmdbase.Objects) (names []string) {
			for _, key := range on.Coordinated(on.Namespace) {
				names = append(names, offeredCandidates(on, key, func(_ *election.Explanation, c election.Standing) bool { return fits(c) })...)
			}
			return names
		})
	}
}

// offeredCandidates returns those of a lease that fit, for a shell to offer.
func offeredCandidates(on *cmdbase.Objects, key types.NamespacedName, fits func(*election.Explanation, election.Standing) bool) (names []cobra.Completion) {
	x := on.Of(key)
	for _, c := range x.Ranking {
		if fits(x, c) {
			names = append(names, describe(c))
		}
	}
	return names
}

// completeNode returns a function that offers the nodes of the candidates that fit.
func completeNode(o *cmdbase.Operation, fits func(election.Standing) bool) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
		if len(args) > 0 {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		return o.Offer(cmd, func(on *cmdbase.Objects) (nodes []string) {
			for _, key := range on.Coordinated(o.Namespace()) {
				for _, c := range on.Of(key).Ranking {
					if fits(c) && !c.Superseded {
						nodes = append(nodes, cmp.Or(c.Node, c.Name))
					}
				}
			}
			slices.Sort(nodes)
			return slices.Compact(nodes)
		})
	}
}

func describe(c election.Standing) cobra.Completion {
	return cobra.CompletionWithDesc(c.Name, fmt.Sprintf("%s on %s", c.LeaseName, cmp.Or(c.Node, "an unknown node")))
}

// newCompletion returns the command that prints what a shell needs to complete the arguments of this program.
func newCompletion(streams Streams) *cobra.Command {
	shells := []string{"bash", "zsh", "fish"}
	return &cobra.Command{
		Use:                   "completion {bash | zsh | fish}",
		DisableFlagsInUseLine: true,
		Short:                 "Print a shell completion script",
		Example:               `  source <(coordinator completion bash)`,
		ValidArgs:             shells,
		Args:                  cobra.MatchAll(cobra.ExactArgs(1), cobra.OnlyValidArgs),
		RunE: func(cmd *cobra.Command, args []string) error {
			root := cmd.Root()
			if root.DisplayName() == kubectlName {
				// The script completes, and runs, the program of that name.
				root.Use = kubectlFile
			}
			switch args[0] {
			case "bash":
				return cmdbase.Printed(root.GenBashCompletionV2(streams.Out, true))
			case "zsh":
				return cmdbase.Printed(root.GenZshCompletion(streams.Out))
			}
			return cmdbase.Printed(root.GenFishCompletion(streams.Out, true))
		},
	}
}
