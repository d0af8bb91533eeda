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

// Package uninstall has the command that removes what helm uninstall leaves.
package uninstall

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/console"
	"github.com/lease-coordinator/coordinator/internal/kube/fanout"
)

// NewCommand returns the command uninstall.
func NewCommand(streams console.Streams, cluster cmdbase.Cluster) *cobra.Command {
	o := cmdbase.NewOperation(streams, cluster)
	command := &cobra.Command{
		Use:   "uninstall",
		Short: "Remove what 'helm uninstall' leaves in the cluster",
		Long: `Remove the LeasePolicies, the CRDs, the tenants' roles and admission policy, and this project's labels and annotations
on Leases and Pods. Run it after 'helm uninstall'. Every leader keeps leading. Fencing tokens stay, and so does the record
of what 'candidate exec --once' has run. You can repeat the command.

uninstall refuses while a coordinator is active, or if a component with the feature gate would be left without one. If
Helm, Flux or Argo CD applies a LeasePolicy, uninstall names that policy, and leaves the CRDs and roles.` + cmdbase.OperationCodes,
		Example: `  coordinator uninstall --dry-run
  coordinator uninstall --yes`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return run(cmd.Context(), o) },
	}
	o.AddFlags(command)
	o.AllNamespaces, o.SkipsProbe = true, true
	for _, name := range []string{"allow-skew", "filename", "namespace", "wait"} {
		command.Flags().Lookup(name).Hidden = true
	}
	return command
}

func run(ctx context.Context, o *cmdbase.Operation) error {
	if len(o.Files) > 0 || o.Namespace() != "" {
		return errors.New("uninstall is about a whole cluster, so it takes neither --filename nor --namespace")
	}
	objects, refusal := awaitSafety(ctx, o)
	if refusal != nil && (objects == nil || o.DryRun == "none") {
		return refusal
	}
	limited, cancel := objects.WithAnswerTimeout(ctx)
	defer cancel()
	found, err := findLeftovers(limited, objects)
	if err != nil {
		return cmdbase.Failed(err)
	}
	stages := found.stages()
	for _, r := range slices.Concat(stages...) {
		o.Say("%s", r.text)
	}
	for _, applied := range found.applied {
		o.Say("%s", applied)
	}
	if len(found.applied) > 0 && refusal == nil {
		refusal = cmdbase.Refused("the CRDs and the tenants' roles stay, since a deploy tool would fail without them. Remove those policies at their source, and repeat this command")
	}
	switch {
	case len(slices.Concat(stages...)) == 0 && refusal == nil:
		o.Say("Nothing is left to remove.")
		return nil
	case o.DryRun == "client", len(slices.Concat(stages...)) == 0:
		return refusal
	}
	if err := o.ConfirmUnlessDryRun(); err != nil {
		return err
	}
	for _, stage := range stages {
		if err := errors.Join(fanout.Map(fanout.Limit, stage, func(r removal) error { return r.apply(ctx, objects, o.ServerDryRun()) })...); err != nil {
			return cmdbase.Failed(err)
		}
	}
	if o.DryRun == "none" {
		o.Say("Done.")
	}
	return refusal
}

func (r removal) apply(ctx context.Context, objects *cmdbase.Objects, dryRun []string) (err error) {
	ctx, cancel := objects.WithAnswerTimeout(ctx)
	defer cancel()
	api := objects.API.Dynamic.Resource(r.resource).Namespace(r.key.Namespace)
	if r.patch == nil {
		err = api.Delete(ctx, r.key.Name, metav1.DeleteOptions{DryRun: dryRun})
	} else {
		_, err = api.Patch(ctx, r.key.Name, types.MergePatchType, r.patch, metav1.PatchOptions{DryRun: dryRun})
	}
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("%s: %w", r.text, err)
	}
	return nil
}
