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
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/config"
	"github.com/lease-coordinator/coordinator/internal/console"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
	"github.com/lease-coordinator/coordinator/internal/inspect/status"
	"github.com/lease-coordinator/coordinator/internal/kube/clients"
	"github.com/lease-coordinator/coordinator/internal/kube/fanout"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// NewStatus returns the command status.
func NewStatus(streams Streams, cluster Cluster) *cobra.Command {
	r := cmdbase.NewReading(streams, cluster)
	var out output
	var wait time.Duration
	command := &cobra.Command{
		Use:   "status",
		Short: "Show on one screen whether the coordinator and its leases are well",
		Long: `Show the active coordinator with its version and mode, the health of its Pods, the API in use, the coordinated leases
by state and strategy, standing adoption if it is on, and any drain, pause or hand-off that is pending. This covers all namespaces unless you pass
--namespace.

Healthy means that a coordinator is active, that doctor has no error about these leases, and that every setting is in
force. A lease that is idle, or between two leaders, is no problem. Otherwise status names each reason, with the command
to run next. If you may read only one namespace, the verdict is on its leases.

Exit codes: 0 healthy, 1 that could not be found out, 2 invalid flags, 4 unhealthy.`,
		Example: `  coordinator status
  coordinator status --wait=5m
  coordinator status -o json | jq -r '.leases.leaderless[]'`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := out.parse(cluster); err != nil {
				return err
			}
			if wait < 0 || wait > 0 && len(r.Files) > 0 {
				return fmt.Errorf("--wait=%s must not be negative, and needs a cluster instead of --filename", wait)
			}
			asksForAll := r.AllNamespaces
			r.AllNamespaces = r.AllNamespaces || r.Namespace() == ""
			s, err := awaitHealth(cmd.Context(), r, asksForAll, wait)
			if err != nil {
				return err
			}
			if err := printItems(streams.Out, &out, []*status.Status{s}, true, func() error { return printStatus(streams, out.format, s) }); err != nil {
				return err
			}
			switch s.Health {
			case status.Unhealthy:
				return console.Ended{Code: doctor.ExitError}
			case status.Unknown:
				return console.Ended{Code: doctor.ExitUnchecked}
			default:
				return nil
			}
		},
	}
	fs := command.Flags()
	out.addFormat(fs)
	fs.DurationVar(&wait, "wait", 0, "Look again until the result is healthy, for at most this long. A lease that is still between two leaders then counts as unhealthy.")
	r.AddAllNamespaces(fs)
	fs.Lookup("all-namespaces").Usage = "Include the leases of all namespaces. This is the default without --namespace."
	r.AddFlags(command)
	fs.Lookup("namespace").Usage = "Count only the leases of this namespace."
	return command
}

// statusPollInterval is the pause between two looks of --wait.
const statusPollInterval = 2 * time.Second

// awaitHealth reads the status until it is healthy, or the time is up. A failed read is tried again too.
func awaitHealth(ctx context.Context, r *cmdbase.Reading, asksForAll bool, wait time.Duration) (*status.Status, error) {
	for deadline := time.Now().Add(wait); ; {
		facts, err := readFacts(ctx, r, asksForAll)
		facts.AwaitsLeaders = wait > 0
		s := status.Of(facts)
		if err == nil && s.Health == status.Healthy || err != nil && !cmdbase.IsFailure(err) || !time.Now().Before(deadline) {
			return s, err
		}
		select {
		case <-time.After(min(statusPollInterval, time.Until(deadline))):
			// Each warning has been printed.
			r.Streams.ErrOut = io.Discard
		case <-ctx.Done():
			return nil, cmdbase.Failed(ctx.Err())
		}
	}
}

func readFacts(ctx context.Context, r *cmdbase.Reading, asksForAll bool) (f status.Facts, err error) {
	var pods listedPods
	reader := doctor.NewLeaseReader(nil, "")
	r.Meanwhile = func(ctx context.Context, api *clients.Set, namespace string) {
		reader = doctor.NewLeaseReader(api, namespace)
		fanout.All(func() { reader.ReadAhead(ctx) }, func() { pods = listCoordinatorPods(ctx, api, config.DefaultNamespace) },
			func() { f.NamespaceIsMissing = cmdbase.IsMissingNamespace(ctx, api, r.Namespace()) })
	}
	read, err := r.ReadWithoutPlacement(ctx, "")
	if err != nil {
		return f, err
	}
	f.Now, f.Namespace, f.API.Candidates = read.Now, cmp.Or(read.Namespace, read.Only), read.CandidateAPIs()
	if read.KnowsFieldsKept() {
		f.API.FieldsKept = new(read.FieldsKept())
	}
	locks := read.Locks(read.Now)
	for _, lock := range locks {
		if f.Namespace == "" || config.MayHandle(lock, f.Namespace) {
			f.Coordinators = append(f.Coordinators, coordinatorOf(lock))
		}
	}
	switch {
	case read.API == nil:
		f.CoordinatorsUnknown = "the dump has no Lease of an active coordinator"
	case read.Coordinator.NeedsNoLock:
		f.CoordinatorsUnknown = "it runs without leader election"
	case !read.SawAllLocks():
		f.CoordinatorsUnknown = "its own Lease could not be read"
	}
	switch {
	case read.Only != "" && asksForAll:
		f.LeasesUnknown = "you may not list them"
	case read.MissesKinds():
		f.LeasesUnknown = "you may not list their candidates or policies"
	}
	var known *checks.Facts
	ctx, cancel := read.WithAnswerTimeout(ctx)
	defer cancel()
	fanout.All(func() { f.Pods, f.PodsUnknown = coordinatorPods(ctx, read, locks, pods) },
		func() { known = reader.Facts(ctx, read.Cluster, read.Settings, f.Namespace, read.Now) })
	known.Files, known.Namespaces = filesOf(locks, nil), config.NamespacesHandledBy(locks)
	leases, findings := checks.ExamineLeases(known)
	if f.Adopters = known.Adopters; len(f.Adopters) > 0 {
		for _, lease := range read.Leases(f.Namespace) {
			if cmdbase.IsPlain(read.Of(types.NamespacedName{Namespace: lease.Namespace, Name: lease.Name})) {
				f.PlainLeases++
			}
		}
	}
	var keys []types.NamespacedName
	for _, x := range leases {
		if f.Namespace == "" || x.Key.Namespace == f.Namespace {
			keys = append(keys, x.Key)
		}
	}
	keys, err = r.Selected(read, keys)
	slices.SortFunc(keys, ledger.CompareKeys)
	selected := map[string]bool{}
	for _, x := range leases {
		if _, isSelected := slices.BinarySearchFunc(keys, x.Key, ledger.CompareKeys); isSelected {
			f.Leases, selected["Lease "+x.Key.String()] = append(f.Leases, x), true
			if p := x.Resolved.Policy; p != nil {
				selected["LeasePolicy "+p.Key.String()] = true
			}
		}
	}
	f.Findings = slices.DeleteFunc(findings, func(found checks.Finding) bool {
		isInNamespace := f.Namespace == "" || strings.Contains(found.Object, " "+f.Namespace+"/")
		isAboutAll := found.Check == "coordinator" || found.Object == "" && found.Severity == checks.Unchecked
		return !isAboutAll && !selected[found.Object] && (r.Selector != "" || !isInNamespace)
	})
	if len(f.Coordinators) > 0 && f.CoordinatorsUnknown == "" {
		isHandled := read.IsHandled()
		for _, key := range slices.CompactFunc(keys, func(a, b types.NamespacedName) bool { return a.Namespace == b.Namespace }) {
			if !isHandled(key.Namespace) {
				f.Unhandled = append(f.Unhandled, key.Namespace)
			}
		}
	}
	return f, err
}

func coordinatorOf(lock *coordinationv1.Lease) status.Coordinator {
	recorded := config.HolderOf(lock)
	c := status.Coordinator{Identity: protocol.HolderOf(lock), Lock: lock.Namespace + "/" + lock.Name, Version: recorded.Version}
	if s := recorded.Settings; s != nil {
		c.Mode = &status.Mode{DryRun: s.DryRun, InTree: string(s.InTree), WatchesPods: s.WatchPods, Strategy: s.Strategy, Namespaces: s.Namespaces, Shard: s.Shard}
	}
	return c
}

type listedPods = fanout.Listed[*corev1.Pod]

func listCoordinatorPods(ctx context.Context, api *clients.Set, namespace string) (pods listedPods) {
	ctx, cancel := context.WithTimeout(ctx, max(cmdbase.PodsTimeout, api.Config.Timeout))
	defer cancel()
	pods.Items, pods.Err = snapshot.ListCoordinatorPods(ctx, api.Core, namespace)
	return pods
}

// coordinatorPods returns the coordinator's Pods, or says why they are unknown. listed was requested before the locks were known.
func coordinatorPods(ctx context.Context, read *cmdbase.Objects, locks []*coordinationv1.Lease, listed listedPods) (_ []*corev1.Pod, unknown string) {
	if read.API == nil {
		if pods := read.CoordinatorPods(); len(pods) > 0 {
			return pods, ""
		}
		return nil, "the dump has none"
	}
	if len(listed.Items) == 0 && len(locks) > 0 && locks[0].Namespace != config.DefaultNamespace {
		listed = listCoordinatorPods(ctx, read.API, locks[0].Namespace)
	}
	switch {
	case apierrors.IsForbidden(listed.Err):
		return nil, "you may not list them"
	case listed.Err != nil:
		return nil, "listing them failed: " + listed.Err.Error()
	}
	return listed.Items, ""
}

func printStatus(streams Streams, format console.Format, s *status.Status) error {
	limit, isText := format.Columns()
	if !isText {
		return encode(streams.Out, format, s)
	}
	most := 3
	if format == console.Wide {
		most = math.MaxInt
	}
	var b bytes.Buffer
	console.PrintHead(&b, limit, console.Clean, s.Rows(most))
	_, err := b.WriteTo(streams.Out)
	return err
}
