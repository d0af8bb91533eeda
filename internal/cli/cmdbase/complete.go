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

package cmdbase

import (
	"context"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

const valuesAnnotation = "lease-coordinator-values"

// OfferValues makes a shell offer these values for a flag, once CompleteFlags has been called.
func OfferValues(fs *pflag.FlagSet, name string, values ...string) {
	// It fails only for a flag that does not exist.
	_ = fs.SetAnnotation(name, valuesAnnotation, values)
}

// CompleteFlags lets a shell complete the namespaces, strategies and fixed values among a command's flags.
func CompleteFlags(command *cobra.Command, cluster Cluster) {
	command.Flags().VisitAll(func(f *pflag.Flag) {
		values := f.Annotations[valuesAnnotation]
		if f.Name == "strategy" || f.Name == "strategies" {
			for _, s := range strategy.BuiltIn() {
				values = append(values, strings.TrimPrefix(string(s.Name()), v1alpha1.Group+"/"))
			}
		}
		// Registering fails only for a flag that already has a completion.
		if f.Name == "namespace" {
			_ = command.RegisterFlagCompletionFunc(f.Name, completeNamespace(cluster))
		} else if len(values) > 0 {
			_ = command.RegisterFlagCompletionFunc(f.Name, cobra.FixedCompletions(values, cobra.ShellCompDirectiveNoFileComp))
		}
	})
}

func completeNamespace(cluster Cluster) cobra.CompletionFunc {
	return func(cmd *cobra.Command, _ []string, _ string) (names []cobra.Completion, _ cobra.ShellCompDirective) {
		api, _, err := Connect(cluster, cmd)
		if err != nil {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		ctx, cancel := context.WithTimeout(cmd.Context(), PodsTimeout)
		defer cancel()
		if list, err := api.Core.Namespaces().List(ctx, metav1.ListOptions{}); err == nil {
			for _, namespace := range list.Items {
				names = append(names, namespace.Name)
			}
		}
		return names, cobra.ShellCompDirectiveNoFileComp
	}
}
