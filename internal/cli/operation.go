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
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	authenticationv1 "k8s.io/api/authentication/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/console"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/inspect/explain"
	"github.com/lease-coordinator/coordinator/internal/inspect/plan"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// operation is what the commands have in common by which operators step in. They say what will happen, ask, write, and wait until it
// has happened.
type operation struct {
	reading
	dryRun    string
	yes, wait bool
	timeout   time.Duration
	allowSkew bool
	// newerIsSafe are the leases whose newer candidates are known to be no newer than any kube-apiserver.
	newerIsSafe []types.NamespacedName
}

// mayBeNewer reports whether the next leader of a lease may be newer than another candidate.
func (o *operation) mayBeNewer(lease types.NamespacedName) bool {
	return o.allowSkew || slices.Contains(o.newerIsSafe, lease)
}

const operationCodes = `

The command prints what will happen, and asks before it changes anything. Exit codes: 0 done, 1 failed, 2 invalid
arguments, 3 refused, 4 timed out, 5 a candidate other than the expected one became the leader.`

var dryRuns = []string{"none", "client", "server"}

func newOperation(streams Streams, cluster Cluster) *operation {
	return &operation{reading: newReading(streams, cluster)}
}

// addFlags adds the flags to the command. They follow its own.
func (o *operation) addFlags(command *cobra.Command) {
	fs := command.Flags()
	fs.StringVar(&o.dryRun, "dry-run", "none", "Change nothing. 'client' prints what would happen; 'server' also has the API server validate the change.")
	command.PreRunE = func(*cobra.Command, []string) error {
		if !slices.Contains(dryRuns, o.dryRun) {
			return fmt.Errorf("--dry-run=%q must be none, client or server", o.dryRun)
		}
		return nil
	}
	fs.Lookup("dry-run").NoOptDefVal = "client"
	fs.BoolVarP(&o.yes, "yes", "y", false, "Do not ask for confirmation.")
	fs.BoolVar(&o.wait, "wait", true, "Wait until the new leaders have taken over.")
	fs.DurationVar(&o.timeout, "timeout", time.Minute, "How long to wait for the new leaders. By default, four lease durations if that is longer. A timeout does not cancel the change.")
	fs.BoolVar(&o.allowSkew, "allow-skew", false, "Let a candidate lead even if another candidate runs an older version. The leader might then be newer than a kube-apiserver.")
	o.reading.addFlags(command)
}

// timeoutFor returns how long to wait for a change of that lease's leader. By default, that leaves time for the coordinator to learn how often
// a slow leader renews, and then for the hand-off.
func (o *operation) timeoutFor(x *election.Explanation) time.Duration {
	if o.command.Flags().Changed("timeout") {
		return o.timeout
	}
	return max(o.timeout, 4*min(x.Claim.Duration, protocol.MistypedClaim))
}

// requester returns the user that the API server knows the caller as; "" if the objects are from files.
func (o *operation) requester(ctx context.Context, on *objects) (string, error) {
	if on.api == nil {
		return "", nil
	}
	ctx, cancel := context.WithTimeout(ctx, answerTimeout)
	defer cancel()
	review, err := on.api.Authentication.SelfSubjectReviews().Create(ctx, &authenticationv1.SelfSubjectReview{}, metav1.CreateOptions{})
	if err != nil {
		return "", failed(fmt.Errorf("asking the API server who you are: %w", err))
	}
	return review.Status.UserInfo.Username, nil
}

// change is what an operator wants done.
type change struct {
	// says is what will be written, for people.
	says  string
	edits []snapshot.Edit
	// must are the leases that are to have another leader. Unless they all will, nothing is written.
	must []types.NamespacedName
	// to is who is to lead then; "" if anybody else will do.
	to string
	// lifts is set if the change only lifts what kept somebody from leading. Nobody has asked for what the strategy makes of that, so
	// it is not waited for.
	lifts bool
	// pending, if set, says what has yet to happen once the predicted leaders lead; "" for nothing.
	pending func(context.Context) (string, error)
}

func refused(format string, args ...any) error {
	return console.Ended{Code: exitRefused, Err: fmt.Errorf(format, args...)}
}

func isRefusal(err error) bool {
	var ended console.Ended
	return errors.As(err, &ended) && ended.Code == exitRefused
}

// carryOut says what will come of the change, asks, writes it, and waits for that.
func (o *operation) carryOut(ctx context.Context, on *objects, c change) error {
	moves, err := o.predict(on, c)
	if err != nil {
		return err
	}
	if written, err := o.apply(ctx, on, c.edits); !written || !o.wait || c.lifts {
		return err
	}
	if len(c.must) > 0 {
		// Others may change hands later, for reasons of their own.
		moves = slices.DeleteFunc(moves, func(m *plan.Change) bool {
			return !slices.ContainsFunc(c.must, func(key types.NamespacedName) bool { return key.String() == m.Lease })
		})
	}
	return o.await(ctx, on, moves, c)
}

// apply asks and writes, unless this is a dry run.
func (o *operation) apply(ctx context.Context, on *objects, edits []snapshot.Edit) (written bool, err error) {
	switch {
	case o.dryRun == "client" || on.api == nil:
		return false, nil
	case o.dryRun == "server":
		return false, o.write(ctx, on, edits, metav1.DryRunAll)
	}
	if err := o.confirm(); err != nil {
		return false, err
	}
	if len(edits) > 1 {
		// What may not be written in full is not begun. Other errors are those of an API server that cannot try it out.
		if err := o.write(ctx, on, edits, metav1.DryRunAll); isRefusal(err) {
			return false, err
		}
	}
	err = o.write(ctx, on, edits)
	return err == nil, err
}

// say prints a text, in lines that fit.
func (o *operation) say(format string, args ...any) {
	for _, line := range console.Wrap(console.Clean(fmt.Sprintf(format, args...)), console.Width) {
		fmt.Fprintln(o.streams.Out, line)
	}
}

// slowHandOff is more than a hand-off takes with the default timings.
const slowHandOff = 30 * time.Second

// predict plays the change and returns the first change of leader of each lease that it leads to.
func (o *operation) predict(on *objects, c change) ([]*plan.Change, error) {
	changed := on.seen(on.With(c.edits...).AsRegistered(on.now))
	var keys []types.NamespacedName
	for _, e := range c.edits {
		key := e.Lease
		if e.Candidate != nil {
			key = types.NamespacedName{Namespace: e.Candidate.Namespace, Name: e.Candidate.LeaseName}
		}
		if !e.Optional && !slices.Contains(keys, key) {
			keys = append(keys, key)
		}
	}
	touched := len(keys)
	keys = slices.DeleteFunc(keys, func(key types.NamespacedName) bool { return !predictable(on.of(key)) })
	kept := map[types.NamespacedName]string{}
	for _, key := range c.must {
		kept[key] = whyKept(changed.Explain(key))
	}
	p, err := plan.Make(changed, keys, nil, plan.Options{Down: 10 * time.Second, Within: 10 * time.Minute})
	if err != nil {
		return nil, failed(err)
	}
	var moves []*plan.Change
	moving := map[string]bool{}
	for _, m := range p.Steps[0].Changes {
		if !moving[m.Lease] {
			moves, moving[m.Lease] = append(moves, m), true
		}
	}
	var expected []*plan.Change
	for _, key := range c.must {
		if !slices.Contains(keys, key) {
			expected = append(expected, &plan.Change{Lease: key.String(), From: on.of(key).Leader()})
		} else if !slices.ContainsFunc(moves, func(m *plan.Change) bool { return m.Lease == key.String() && (c.to == "" || m.To == c.to) }) {
			return nil, refused("cannot hand off %s: %s", key, kept[key])
		}
	}
	o.say("%s.", c.says)
	for _, m := range moves {
		gap := "about " + console.Rounded(time.Duration(m.LeaderlessSeconds*float64(time.Second)).Round(time.Second))
		if m.LeaderlessSeconds < 1 {
			gap = "milliseconds"
		}
		shown, to := explain.Hosts(console.Width, m.From, m.To), cmp.Or(m.To, "nobody")
		namespace, name, _ := strings.Cut(m.Lease, "/")
		x := on.of(types.NamespacedName{Namespace: namespace, Name: name})
		if takes := x.HandOffTime(); takes > slowHandOff {
			gap += "; the hand-off takes up to " + console.Rounded(takes)
		}
		if m.To != "" && c.to == "" && x.Adoption != nil {
			// The admission policy refuses none of them.
			to += " or an equal Pod"
		}
		fmt.Fprintf(o.streams.Out, "%s:\n", console.Clean(m.Lease))
		for _, line := range console.Wrap(shown(fmt.Sprintf("%s -> %s, leaderless for %s", cmp.Or(m.From, "nobody"), to, gap)), console.Width-2) {
			fmt.Fprintln(o.streams.Out, "  "+line)
		}
	}
	if len(keys) < touched {
		o.say("Some leaders cannot be predicted, because their strategy is not known here. Pass the coordinator's configuration file with --config.")
	} else if len(moves) == 0 {
		o.say("No leader changes.")
	}
	for _, s := range p.Skews {
		before := slices.ContainsFunc(p.Skews, func(other *plan.Skew) bool {
			return other.Lease == s.Lease && slices.ContainsFunc(moves, func(m *plan.Change) bool { return m.From == other.Leader })
		})
		caused := !before && slices.ContainsFunc(moves, func(m *plan.Change) bool { return m.Lease == s.Lease && m.To == s.Leader })
		switch {
		case !caused || slices.ContainsFunc(o.newerIsSafe, func(key types.NamespacedName) bool { return key.String() == s.Lease }):
		case o.allowSkew:
			warn(o.streams, "--allow-skew lets %s lead %s with version %s while a candidate still runs version %s", host(s.Leader), s.Lease, s.Version, s.OldestVersion)
		default:
			return nil, refused("%s would lead with version %s while a candidate still runs version %s; --allow-skew permits that",
				host(s.Leader), s.Version, s.OldestVersion)
		}
	}
	return append(moves, expected...), nil
}

// predictable reports whether this program ranks the candidates as the coordinator does, which may have custom strategies and
// overrides. The Lease names the strategy that it used last.
func predictable(x *election.Explanation) bool {
	switch x.Decision.Reason {
	case election.ReasonForeignStrategy, election.ReasonStrategyConflict:
		return false
	case election.ReasonPaused, election.ReasonInTree, election.ReasonNoAdmissibleCandidate:
		return true
	}
	return x.Lease == nil || x.Lease.Spec.Strategy == nil || *x.Lease.Spec.Strategy == x.Strategy
}

func warn(streams Streams, format string, args ...any) {
	for _, line := range console.Wrap("warning: "+console.Clean(fmt.Sprintf(format, args...)), console.Width) {
		fmt.Fprintln(streams.ErrOut, line)
	}
}

var errNobody = errors.New("stdin is not a terminal; pass --yes, or --dry-run to preview")

// confirm asks whoever is at the terminal.
func (o *operation) confirm() error {
	if o.yes {
		return nil
	}
	if file, is := o.streams.In.(*os.File); is {
		if info, err := file.Stat(); err != nil || info.Mode()&os.ModeCharDevice == 0 {
			return errNobody
		}
	}
	fmt.Fprint(o.streams.Out, "Go ahead? [y/N] ")
	answer, err := bufio.NewReader(o.streams.In).ReadString('\n')
	if err != nil {
		fmt.Fprintln(o.streams.Out)
		if answer == "" {
			return errNobody
		}
	}
	if answer = strings.ToLower(strings.TrimSpace(answer)); answer != "y" && answer != "yes" {
		return refused("cancelled; nothing was changed")
	}
	return nil
}

// write writes the edits, one by one.
func (o *operation) write(ctx context.Context, on *objects, edits []snapshot.Edit, dryRun ...string) error {
	// The operator's credentials may have expired while the question was open.
	if _, _, err := loggedIn(o.cluster, o.command); err != nil {
		return failed(err)
	}
	// A drain may write thousands of Leases.
	const perEdit = 100 * time.Millisecond
	ctx, cancel := context.WithTimeout(ctx, max(answerTimeout, on.api.Config.Timeout)+time.Duration(len(edits))*perEdit)
	defer cancel()
	resources := map[strategy.Kind]schema.GroupVersionResource{strategy.Adopted: corev1.SchemeGroupVersion.WithResource("pods")}
	if slices.ContainsFunc(edits, func(e snapshot.Edit) bool { return e.Candidate != nil }) {
		kinds, err := leaseapi.Candidates(ctx, on.api.Discovery())
		if err != nil {
			return failed(err)
		}
		for _, kind := range leaseapi.Preferred(kinds) {
			resources[kind.Kind()] = kind.Resource()
		}
	}
	for _, e := range edits {
		resource, key := coordinationv1.SchemeGroupVersion.WithResource("leases"), e.Lease
		if e.Candidate != nil {
			resource, key = resources[e.Candidate.Kind], types.NamespacedName{Namespace: e.Candidate.Namespace, Name: e.Candidate.Name}
		}
		metadata := map[string]map[string]*string{"annotations": e.Annotations}
		if e.Labels != nil {
			metadata["labels"] = e.Labels
		}
		patch, err := json.Marshal(map[string]any{"metadata": metadata})
		if err != nil {
			return failed(fmt.Errorf("annotating %s %s: %w", resource.Resource, key, err))
		}
		_, err = on.api.Dynamic.Resource(resource).Namespace(key.Namespace).Patch(ctx, key.Name, types.MergePatchType, patch, metav1.PatchOptions{DryRun: dryRun})
		switch {
		case apierrors.IsNotFound(err) && e.Candidate != nil && len(edits) > 1:
			// Its process has ended, and leads nothing.
		case e.Optional && (apierrors.IsForbidden(err) || apierrors.IsNotFound(err)):
		case apierrors.IsForbidden(err), apierrors.IsInvalid(err), apierrors.IsNotFound(err):
			return refused("annotating %s %s: %w", resource.Resource, key, err)
		case err != nil:
			return failed(fmt.Errorf("annotating %s %s: %w", resource.Resource, key, err))
		}
	}
	return nil
}
