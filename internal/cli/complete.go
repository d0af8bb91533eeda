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

	"github.com/lease-coordinator/coordinator/internal/election"
)

// offer returns what is found in the cluster that the flags choose; nothing if it cannot be read.
func (r *reading) offer(cmd *cobra.Command, find func(*objects) []string) ([]cobra.Completion, cobra.ShellCompDirective) {
	on, err := r.readAll(cmd.Context(), "")
	if err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return find(on), cobra.ShellCompDirectiveNoFileComp
}

// completeLease offers the leases that have candidates.
func (r *reading) completeLease(cmd *cobra.Command, args []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
	if len(args) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return r.offer(cmd, func(on *objects) (names []string) {
		for _, key := range on.Coordinated(on.namespace) {
			names = append(names, key.Name)
		}
		return names
	})
}

// completeCandidate returns a function that offers the candidates that fit.
func (r *reading) completeCandidate(fits func(election.Standing) bool) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
		if len(args) > 0 {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		return r.offer(cmd, func(on *objects) (names []string) {
			for _, key := range on.Coordinated(on.namespace) {
				names = append(names, on.candidates(key, func(_ *election.Explanation, c election.Standing) bool { return fits(c) })...)
			}
			return names
		})
	}
}

// candidates returns those of a lease that fit, for a shell to offer.
func (o *objects) candidates(key types.NamespacedName, fits func(*election.Explanation, election.Standing) bool) (names []cobra.Completion) {
	x := o.of(key)
	for _, c := range x.Ranking {
		if fits(x, c) {
			names = append(names, describe(c))
		}
	}
	return names
}

// completeNode returns a function that offers the nodes of the candidates that fit.
func (r *reading) completeNode(fits func(election.Standing) bool) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
		if len(args) > 0 {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		return r.offer(cmd, func(on *objects) (nodes []string) {
			for _, key := range on.Coordinated(r.namespace()) {
				for _, c := range on.of(key).Ranking {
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
			switch args[0] {
			case "bash":
				return printed(root.GenBashCompletionV2(streams.Out, true))
			case "zsh":
				return printed(root.GenZshCompletion(streams.Out))
			}
			return printed(root.GenFishCompletion(streams.Out, true))
		},
	}
}
