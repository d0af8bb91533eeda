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
	"fmt"

	"github.com/spf13/cobra"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/election/leadership"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
)

// NewPause returns the command pause.
func NewPause(streams Streams, cluster Cluster) *cobra.Command {
	return newPausing(streams, cluster, v1alpha1.PausedTrue, "Pause %s: if its leader stops, no successor is appointed", &cobra.Command{
		Use:   "pause LEASE",
		Short: "Pause coordination of a lease",
		Long: `Stop coordinating a lease until you run 'resume'. The current leader keeps leading. If that leader stops, the coordinator
does not choose a new one. The Pods of an adopted lease go on with plain leader election.` + cmdbase.OperationCodes,
	})
}

// NewResume returns the command resume.
func NewResume(streams Streams, cluster Cluster) *cobra.Command {
	return newPausing(streams, cluster, "", "Resume %s", &cobra.Command{
		Use:   "resume LEASE",
		Short: "Resume coordination of a lease",
		Long:  `Coordinate a lease again after 'pause'.` + cmdbase.OperationCodes,
	})
}

func newPausing(streams Streams, cluster Cluster, paused, says string, command *cobra.Command) *cobra.Command {
	o := cmdbase.NewOperation(streams, cluster)
	command.Args = cobra.ExactArgs(1)
	command.ValidArgsFunction = o.CompleteLease
	command.RunE = func(cmd *cobra.Command, args []string) error {
		on, x, err := o.LeaseOf(cmd.Context(), args)
		if err != nil {
			return err
		}
		if paused != "" && cmdbase.IsPlain(x) && !leadership.WasCoordinated(x.Lease) {
			return cmdbase.Refused("%s uses plain leader election, which a pause does not affect", x.Key)
		}
		says := says
		if paused != "" && x.Adoption != nil {
			says = "Pause %s: if its leader stops, its Pods choose the next one by plain leader election"
		}
		return carryOut(cmd.Context(), o, on, change{
			says:  fmt.Sprintf(says, x.Key),
			edits: []snapshot.Edit{{Lease: x.Key, Annotations: map[string]*string{v1alpha1.PausedAnnotation: cmdbase.OrNone(paused)}}},
			lifts: paused == "",
		})
	}
	o.AddFlags(command)
	if paused == "" {
		sayNoWait(command)
	}
	return command
}
