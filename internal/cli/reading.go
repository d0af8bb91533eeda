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
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/config"
	"github.com/lease-coordinator/coordinator/internal/console"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
	"github.com/lease-coordinator/coordinator/internal/kube/clients"
)

// reading is what the commands that judge Leases and LeaseCandidates have in common: where these come from, and how a coordinator
// would judge them.
type reading struct {
	streams       Streams
	cluster       Cluster
	command       *cobra.Command
	files         []string
	now           string
	fieldsKept    bool
	allNamespaces bool
	selector      string
	includePlain  bool

	options     *config.Flags
	fromCluster *pflag.FlagSet
}

func newReading(streams Streams, cluster Cluster) reading {
	return reading{streams: streams, cluster: cluster, options: config.NewFlags()}
}

// addFlags adds the flags to the command. They follow its own.
func (r *reading) addFlags(command *cobra.Command) {
	r.command = command
	fs := command.Flags()
	fs.SortFlags = false
	fs.StringArrayVarP(&r.files, "filename", "f", nil, "Read saved objects instead of the cluster, and change nothing. Pass a file from 'kubectl get -o yaml' or '-o json', a directory, or '-' for standard input. May be repeated.")
	r.fromCluster = addConnection(fs, r.cluster)
	r.fromCluster.Lookup("namespace").Usage = "Namespace of the lease."
	console.Share(fs, coordinatorFlags, func() { r.options.AddElection(fs) })
	console.Share(fs, assumptionFlags, func() {
		fs.StringVar(&r.now, "now", "", "The time to treat as the current time, in RFC 3339 format. Default: the real time, or with --filename the newest timestamp in the files.")
		fs.BoolVar(&r.fieldsKept, "fields-kept", true, "Whether the API server stores spec.strategy and spec.preferredHolder on Leases. Default: detected from the Leases.")
	})
}

// addAllNamespaces adds the flag for commands that are about one lease or about all.
func (r *reading) addAllNamespaces(fs *pflag.FlagSet) {
	fs.BoolVarP(&r.allNamespaces, "all-namespaces", "A", false, "Include the leases of all namespaces. This is the default with --filename.")
	fs.StringVarP(&r.selector, "selector", "l", "", "Include only Leases that match this label selector.")
}

func (r *reading) namespace() string { return given(r.command.Flags(), "namespace") }

func (r *reading) settings() (*policy.Settings, error) {
	configuration, err := r.options.Load()
	if err != nil {
		return nil, err
	}
	return configuration.ElectionSettings(nil)
}

// objects are those that were read.
type objects struct {
	*snapshot.Cluster
	// api reaches the cluster that they are from; nil if they are from files.
	api *clients.Set
	// namespace is that of leases that are named without one; "" stands for all.
	namespace string
	// now is the time as of which they are judged, and asOf says where that comes from.
	now      time.Time
	asOf     string
	settings *policy.Settings
	// asSeen is what view returns.
	asSeen *snapshot.View
}

// view returns them as a coordinator would see them.
func (o *objects) view() *snapshot.View {
	if o.asSeen == nil {
		o.asSeen = o.seen(o.Cluster)
	}
	return o.asSeen
}

func (o *objects) seen(c *snapshot.Cluster) *snapshot.View {
	view := c.At(o.now, o.settings)
	view.AsOf = o.asOf
	return view
}

// of returns what is known of a lease, and what a coordinator would do.
func (o *objects) of(key types.NamespacedName) *election.Explanation {
	return o.view().Explain(key)
}

// read reads the files or the cluster. name is the lease that the command is about; "" for those of the namespace, or with
// --all-namespaces for all. Other leases may be missing, or lack their Pods.
func (r *reading) read(ctx context.Context, name string) (*objects, error) {
	return r.readScope(ctx, name, func(namespace string) (s snapshot.Scope) {
		s.Namespace, s.Lease = qualified(namespace, name)
		return s
	})
}

// readAll is read for commands that may touch any lease. name only tells which namespace to read if not all may be read.
func (r *reading) readAll(ctx context.Context, name string) (*objects, error) {
	return r.readScope(ctx, name, everything)
}

// scoper returns the scope of a command, given objects.namespace.
type scoper func(namespace string) snapshot.Scope

func everything(string) snapshot.Scope { return snapshot.Scope{} }

func (r *reading) readScope(ctx context.Context, name string, scopeIn scoper) (*objects, error) {
	settings, err := r.settings()
	if err != nil {
		return nil, err
	}
	if namespace, _, found := strings.Cut(name, "/"); found && r.namespace() != "" && r.namespace() != namespace {
		return nil, fmt.Errorf("lease %q is not in --namespace=%q", name, r.namespace())
	}
	if name != "" && r.selector != "" {
		return nil, fmt.Errorf("lease %q and --selector are mutually exclusive", name)
	}
	now, err := r.givenTime()
	if err != nil {
		return nil, err
	}
	var read *objects
	if len(r.files) == 0 {
		read, err = r.readCluster(ctx, name, scopeIn)
	} else if err = r.onlyFiles(); err == nil {
		read, err = r.readFiles()
	}
	if err != nil {
		return nil, err
	}
	if r.command.Flags().Changed("fields-kept") {
		read.SetFieldsKept(r.fieldsKept)
	}
	if read.settings = settings; !now.IsZero() {
		read.now, read.asOf = now, "as --now says"
	}
	scope := scopeIn(read.namespace)
	if read.api != nil && scope != (snapshot.Scope{}) && read.seen(read.Cluster).ReachesBeyond(scope) {
		return r.readAll(ctx, name)
	}
	if r.allNamespaces && read.Only != "" {
		fmt.Fprintf(r.streams.ErrOut, "warning: only namespace %q could be read\n", read.Only)
	}
	for _, text := range read.Unusable() {
		fmt.Fprintf(r.streams.ErrOut, "warning: %s\n", console.Clean(text))
	}
	if read.api == nil {
		for _, gap := range read.gaps(scope) {
			warn(r.streams, "%s", gap)
		}
	}
	return read, nil
}

// gaps says what a dump lacks for the leases in the scope.
func (o *objects) gaps(scope snapshot.Scope) []string {
	keys := o.Coordinated("")
	for _, l := range o.Leases("") {
		keys = append(keys, types.NamespacedName{Namespace: l.Namespace, Name: l.Name})
	}
	keys = slices.DeleteFunc(keys, func(key types.NamespacedName) bool { return !scope.Has(key) })
	slices.SortFunc(keys, ledger.CompareKeys)
	gaps := o.seen(o.Cluster).Gaps(slices.Compact(keys), o.settings)
	if len(gaps) > 0 {
		gaps = append(gaps, "'explain --help' shows how to make a complete dump")
	}
	return gaps
}

// noCoordinator is the warning of commands that describe what a coordinator would do.
const noCoordinator = "no coordinator is active, since none holds a leader election Lease of its own. " +
	"Until one is, no leader is chosen or moved, and there is no fast failover"

// lacksCoordinator reports whether it is certain that no coordinator is active in the cluster.
func (r *reading) lacksCoordinator(ctx context.Context, on *objects) bool {
	if on.api == nil {
		return false
	}
	configuration, err := r.options.Load()
	if err != nil {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, podsTimeout)
	defer cancel()
	return on.NoCoordinator(ctx, on.api.Coordination, configuration.LockKey().Name)
}

// needsCoordinator reports whether it is this project's coordinator that acts on the lease.
func needsCoordinator(x *election.Explanation) bool {
	return x.Decision.Reason != election.ReasonNoCandidates && x.Decision.Reason != election.ReasonInTree
}

// onlyFiles refuses flags that choose a cluster.
func (r *reading) onlyFiles() (err error) {
	r.fromCluster.VisitAll(func(f *pflag.Flag) {
		which := "--" + f.Name
		switch {
		case !f.Changed || f.Name == "namespace" || err != nil:
			return
		case f.Name == "kubeconfig" || f.Name == "context":
			which = "--kubeconfig or --context"
		}
		err = fmt.Errorf("--filename and %s are mutually exclusive: objects come from a file or from a cluster", which)
	})
	return err
}

func (r *reading) readFiles() (*objects, error) {
	c := snapshot.NewCluster()
	for _, file := range r.files {
		if file != "-" {
			if err := c.AddFile(file); err != nil {
				return nil, failed(err)
			}
		} else if err := c.Add(r.streams.In); err != nil {
			return nil, failed(fmt.Errorf("standard input: %w", err))
		}
	}
	read := &objects{Cluster: c, namespace: r.namespace(), now: c.Newest(), asOf: "the newest timestamp in the dump"}
	if read.now.IsZero() {
		// Without any stamp, no time fits better than another.
		read.now, read.asOf = time.Now(), "since the dump has no timestamp"
	}
	return read, nil
}

// readCluster reads a cluster. A name without a namespace is in the one that was given, or else in the context's.
func (r *reading) readCluster(ctx context.Context, name string, scopeIn scoper) (*objects, error) {
	api, namespace, err := connect(r.cluster, r.command)
	if err != nil {
		return nil, failed(err)
	}
	readIn, _ := qualified(namespace, name)
	if r.allNamespaces {
		namespace = ""
	}
	ctx, cancel := context.WithTimeout(ctx, max(answerTimeout, api.Config.Timeout))
	defer cancel()
	c, now, err := snapshot.Fetch(ctx, api, readIn, scopeIn(namespace))
	if err != nil {
		return nil, failed(fmt.Errorf("asking %s: %w", api.Config.Host, err))
	}
	return &objects{Cluster: c, api: api, namespace: namespace, now: now}, nil
}

func (r *reading) givenTime() (time.Time, error) {
	if r.now == "" {
		return time.Time{}, nil
	}
	now, err := time.Parse(time.RFC3339, r.now)
	if err != nil {
		return time.Time{}, fmt.Errorf("--now=%q is not an RFC 3339 time such as 2030-01-02T03:04:05Z", r.now)
	}
	return now, nil
}

// leases returns the lease of that name, or all that have candidates if it is "". Several leases of that name are a mistake in
// the arguments, and a lease that there is not is a failure.
func (r *reading) leases(of *objects, name string) ([]types.NamespacedName, error) {
	nothing := fmt.Errorf("the dump has no usable LeaseCandidate or adopted Lease: it holds %s; %s", of.Contents(), snapshot.Expected)
	if name == "" {
		if len(r.files) > 0 && len(of.Coordinated("")) == 0 {
			return nil, failed(nothing)
		}
		return r.selected(of, of.Coordinated(of.namespace))
	}
	key, err := of.Find(of.namespace, name)
	var unknown *snapshot.UnknownError
	if errors.As(err, &unknown) {
		if len(r.files) > 0 && len(unknown.Known) == 0 {
			err = fmt.Errorf("%w: %w", err, nothing)
		}
		return nil, failed(err)
	}
	if err != nil {
		return nil, err
	}
	return []types.NamespacedName{key}, nil
}

// none says that there is nothing for a command to tell.
func none(w io.Writer, of *objects, so string) {
	fmt.Fprintln(w, "No coordinated lease found"+where(of.namespace)+": "+so+".")
}

func where(namespace string) string {
	if namespace == "" {
		return ""
	}
	return fmt.Sprintf(" in namespace %q", namespace)
}

// leaseOf reads the objects, and returns what is known of the lease that the first argument names.
func (r *reading) leaseOf(ctx context.Context, args []string) (*objects, *election.Explanation, error) {
	name, err := leaseIn(args)
	if err != nil {
		return nil, nil, err
	}
	on, err := r.read(ctx, name)
	if err != nil {
		return nil, nil, err
	}
	keys, err := r.leases(on, name)
	if err != nil {
		return nil, nil, err
	}
	return on, on.of(keys[0]), nil
}
