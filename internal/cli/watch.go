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
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"
	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/console"
	"github.com/lease-coordinator/coordinator/internal/inspect/explain"
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// phase says, for people, where a lease is between two leaders.
func phase(l protocol.Lease) string {
	switch {
	case !l.Exists:
		return "there is no Lease"
	case l.Holder == "":
		return "nobody leads"
	case l.Holder == v1alpha1.RevokedHolder:
		return "the lease was revoked; waiting for the former leader's claim to expire"
	case l.Appointment():
		return host(l.Holder) + " was appointed"
	case l.Preferred != "":
		return explain.Hosts(console.Width, l.Holder, l.Preferred)(l.Holder + " was told to yield to " + l.Preferred)
	}
	return host(l.Holder) + " leads"
}

// workNote continues a phase while the holder waits for its work to stop.
func workNote(l *coordinationv1.Lease) string {
	if until := protocol.WorkStopsBy(l); !until.IsZero() {
		return "; waiting for its work to stop, until " + protocol.Timestamp(until)
	}
	return ""
}

// readLease returns what a Lease says, that of a deleted one being that there is none.
func readLease(l *coordinationv1.Lease) protocol.Lease {
	if l.UID == "" {
		return protocol.Lease{}
	}
	read := protocol.Read(l)
	if protocol.Steered(l) && read.Holder != v1alpha1.RevokedHolder {
		// A plain elector leads from its first write, and leaves annotations as they are.
		read.Acquired, read.Preferred = read.Acquired-1, ""
	}
	return read
}

// step is one line of watch. Programs read it, so a removal needs an upgrade step.
type step struct {
	Time time.Time `json:"time"`
	// Lease is "namespace/name".
	Lease           string `json:"lease"`
	Holder          string `json:"holder"`
	PreferredHolder string `json:"preferredHolder"`
	Sentence        string `json:"sentence"`
}

func (s step) print(w io.Writer, format console.Format) error {
	if format == console.Text {
		_, err := fmt.Fprintf(w, "%s  %s: %s\n", s.Time.Format(time.TimeOnly), console.Clean(s.Lease), console.Clean(s.Sentence))
		return err
	}
	line, err := json.Marshal(s)
	if err == nil {
		_, err = fmt.Fprintf(w, "%s\n", console.Escaped(line))
	}
	return err
}

// NewWatch returns the command watch.
func NewWatch(streams Streams, cluster Cluster) *cobra.Command {
	r := cmdbase.NewReading(streams, cluster)
	command := &cobra.Command{
		Use:   "watch [LEASE]",
		Short: "Show each change of leader as it happens",
		Long: `Print the state of each lease. Then print each change of leader, step by step, until you interrupt the command. Without
LEASE, all leases of the namespace are watched.`,
		Example: `  coordinator watch -n kube-system kube-scheduler`,
		Args:    cobra.MaximumNArgs(1),
	}
	format := addFormatFlag(command.Flags(), "JSON has one object on each line.", "json")
	command.RunE = func(cmd *cobra.Command, args []string) error {
		name, err := r.LeaseIn(cmd.Context(), args)
		if err != nil {
			return err
		}
		return watchPhases(cmd.Context(), r, name, func(s step) error { return s.print(streams.Out, format.Format) })
	}
	command.ValidArgsFunction = r.CompleteLease
	r.AddIncludePlain(command.Flags())
	r.AddAllNamespaces(command.Flags())
	r.AddFlags(command)
	return command
}

// watchPhases calls see with each new phase of the chosen leases, until ctx is done.
func watchPhases(ctx context.Context, r *cmdbase.Reading, name string, see func(step) error) error {
	if len(r.Files) > 0 {
		return errors.New("--filename: a file cannot be watched")
	}
	selector, err := labels.Parse(r.Selector)
	if err != nil {
		return fmt.Errorf("--selector: %w", err)
	}
	api, namespace, err := cmdbase.Connect(r.Cluster, r.Command)
	if err != nil {
		return cmdbase.Failed(err)
	}
	if r.AllNamespaces {
		namespace = ""
	}
	which := leaseapi.NotOfNodes
	if namespace, name = cmdbase.Qualified(namespace, name); name != "" {
		which = fields.OneTermEqualSelector(metav1.ObjectNameField, name)
	}
	last := map[types.NamespacedName]string{}
	err = cmdbase.Follow(ctx, api.Coordination.Leases(namespace), which, func(object *coordinationv1.Lease) (bool, error) {
		key, l := types.NamespacedName{Namespace: object.Namespace, Name: object.Name}, readLease(object)
		chosen := l.Exists && selector.Matches(labels.Set(object.Labels)) && (l.Coordinated || r.ShowsPlain(true) && protocol.IsElection(object))
		now := phase(l) + workNote(object)
		if !l.Coordinated && l.Holder != "" {
			now = fmt.Sprintf("%s leads (plain election, %d transitions)", host(l.Holder), l.Transitions)
		}
		if name == "" && !chosen && last[key] == "" || now == last[key] {
			return false, nil
		}
		last[key] = now
		return false, see(step{Time: time.Now(), Lease: key.String(), Holder: l.Holder, PreferredHolder: l.Preferred, Sentence: now})
	})
	if ctx.Err() != nil {
		return nil
	}
	return cmdbase.Failed(fmt.Errorf("watching leases: %w", err))
}

// onChanges calls f at once, and then after changes of phase: at most once a second, since f may read the whole cluster.
func onChanges(ctx context.Context, r *cmdbase.Reading, name string, f func() error) error {
	if err := f(); err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var changed atomic.Bool
	ended, ticks := make(chan error, 1), time.Tick(time.Second)
	go func() {
		ended <- watchPhases(ctx, r, name, func(step) error { changed.Store(true); return nil })
	}()
	for {
		select {
		case err := <-ended:
			return err
		case <-ticks:
		}
		if !changed.Swap(false) {
			continue
		}
		if err := f(); err != nil && ctx.Err() == nil {
			return err
		}
	}
}
