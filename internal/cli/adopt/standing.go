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

package adopt

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"runtime/debug"
	"strings"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/console"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
	"github.com/lease-coordinator/coordinator/internal/kube/clients"
	"github.com/lease-coordinator/coordinator/internal/standing"
)

// firstRetry is the pause after a look that has failed. It doubles up to standing.Interval. An installation's first looks fail until its
// coordinator is active.
const firstRetry = 2 * time.Second

// standingAdopter runs adopt --all again and again.
type standingAdopter struct {
	operation *cmdbase.Operation
	scope     standing.Scope
	log       logr.Logger
	// readyUntil is in Unix nanoseconds.
	readyUntil atomic.Int64
	// workloads and skipped are from the last look.
	workloads map[types.UID]standing.Workload
	skipped   map[types.NamespacedName]string
}

// NewStandingCommand returns the command that runs standing adoption.
func NewStandingCommand(streams console.Streams, cluster cmdbase.Cluster) *cobra.Command {
	s := &standingAdopter{
		operation: cmdbase.NewOperation(console.Streams{Out: io.Discard, ErrOut: io.Discard}, cluster),
		log:       logr.FromSlogHandler(slog.NewTextHandler(streams.ErrOut, nil)),
	}
	// The operation has the flags of adopt, which keep their defaults. The API server derives standing.FieldManager from this name.
	reading := &cobra.Command{Use: "adopter"}
	s.operation.AddFlags(reading)
	s.operation.AllNamespaces, s.operation.SkipsProbe = true, true
	var healthAddress string
	command := &cobra.Command{
		Use:   "adopter",
		Short: "Adopt every controller that uses plain leader election, now and later",
		Long: `Run standing adoption, as the chart's adopt.enabled=true and config/adopt do. Every 30 s, it creates the LeasePolicies
that 'kubectl lease-coordinator adopt --all -A' would create. It also replaces and deletes its own policies when their
workloads change or go. It writes nothing but LeasePolicies and events.

/readyz passes if a look at the cluster has succeeded in the last 100 s.`,
		Example: `  coordinator adopter --exclude-namespaces='team-*'`,
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := s.scope.Validate(); err != nil {
				return err
			}
			if healthAddress != "0" {
				stop, err := s.serveProbes(cmd.Context(), healthAddress)
				if err != nil {
					return cmdbase.Failed(err)
				}
				defer stop()
			}
			reading.SetContext(cmd.Context())
			s.run(cmd.Context())
			return nil
		},
	}
	fs := command.Flags()
	fs.SortFlags = false
	s.scope.AddFlags(fs)
	fs.StringVar(&healthAddress, "health-probe-bind-address", ":8081", "Address of the endpoint /readyz, host:port; '0' turns it off.")
	fs.AddFlag(reading.Flags().Lookup("kubeconfig"))
	return command
}

func (s *standingAdopter) serveProbes(ctx context.Context, address string) (stop func(), _ error) {
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", address)
	if err != nil {
		return nil, fmt.Errorf("--health-probe-bind-address: %w", err)
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, _ *http.Request) {
		if time.Now().UnixNano() >= s.readyUntil.Load() {
			http.Error(w, "no look at the cluster has succeeded lately; the log says why", http.StatusServiceUnavailable)
		}
	})
	server := &http.Server{Handler: mux, ReadHeaderTimeout: cmdbase.AnswerTimeout}
	go func() { _ = server.Serve(listener) }()
	return func() { _ = server.Close() }, nil
}

func (s *standingAdopter) markReady() {
	s.readyUntil.Store(time.Now().Add(standing.ReadyFor).UnixNano())
}

func (s *standingAdopter) run(ctx context.Context) {
	for retry := firstRetry; ctx.Err() == nil; {
		pause := standing.Interval
		if err := s.pass(ctx); err == nil {
			s.markReady()
			retry = firstRetry
		} else if ctx.Err() == nil {
			s.log.Error(err, "The look at the cluster has failed; retrying")
			pause, retry = retry, min(2*retry, standing.Interval)
		}
		// Nothing of a look is needed during the pause.
		debug.FreeOSMemory()
		select {
		case <-ctx.Done():
		case <-time.After(pause):
		}
	}
}

// pass looks at the cluster once, and writes the changes. One that fails holds up no other.
func (s *standingAdopter) pass(ctx context.Context) error {
	began := time.Now()
	// A first pass over thousands of leases takes minutes, and must not fail an installation that waits for readiness.
	progress := func() {
		if time.Since(began) > standing.Interval {
			s.markReady()
		}
	}
	last := s.workloads
	s.workloads = map[types.UID]standing.Workload{}
	objects, err := s.operation.Read(ctx, "")
	if err != nil {
		return err
	}
	defer objects.API.CloseIdleConnections()
	found, err := (&adopter{Operation: s.operation, all: true}).lookAt(ctx, objects, s.scope, last, progress)
	if err != nil {
		return err
	}
	for _, stored := range found.Stored {
		if stored.Workload != standing.Present && found.IsComplete {
			s.workloads[stored.UID] = stored.Workload
		}
	}
	for _, change := range standing.Decide(found.Facts) {
		switch err := s.write(ctx, objects.API, change); {
		case err == nil:
			progress()
		case isRefusedByAdmission(err):
			found.skipped[client.ObjectKeyFromObject(change.Policy)] = err.Error()
		default:
			found.errs = append(found.errs, err)
		}
	}
	for key, why := range found.skipped {
		if s.skipped[key] != why {
			s.log.Info("Lease skipped", "lease", key.String(), "why", why)
		}
	}
	s.skipped = found.skipped
	const mostErrors = 5
	return errors.Join(found.errs[:min(len(found.errs), mostErrors)]...)
}

// isRefusedByAdmission reports whether a quota, an admission policy or a webhook has refused a write. That is the choice of whoever owns the
// namespace, while a permission that the adopter lacks is its own failure. Only the authorizer's wording tells those two 403s apart.
func isRefusedByAdmission(err error) bool {
	lacksPermission := strings.Contains(err.Error(), `resource "leasepolicies" in API group`)
	return apierrors.IsInvalid(err) || apierrors.IsBadRequest(err) || apierrors.IsForbidden(err) && !lacksPermission
}

// write makes a change, unless the policy is no longer as it was read. The next look then decides again.
func (s *standingAdopter) write(ctx context.Context, api *clients.Set, change standing.Change) (err error) {
	ctx, cancel := context.WithTimeout(ctx, cmdbase.AnswerTimeout)
	defer cancel()
	p := change.Policy
	var written metav1.Object = p
	if change.Verb == standing.Delete {
		unchanged := metav1.DeleteOptions{Preconditions: &metav1.Preconditions{UID: &p.UID, ResourceVersion: &p.ResourceVersion}}
		if err = api.Dynamic.Resource(snapshot.PolicyResource).Namespace(p.Namespace).Delete(ctx, p.Name, unchanged); err != nil {
			err = fmt.Errorf("deleting LeasePolicy %s: %w", client.ObjectKeyFromObject(p), err)
		}
	} else {
		written, err = writePolicy(ctx, api.Dynamic, p, nil)
	}
	// A JSON patch whose test fails is invalid.
	isOutdated := apierrors.IsAlreadyExists(err) || apierrors.IsConflict(err) || apierrors.IsNotFound(err) || change.Verb == standing.Replace && apierrors.IsInvalid(err)
	switch {
	case isOutdated, apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause):
		return nil
	case err != nil:
		return err
	}
	s.log.Info("LeasePolicy changed", "verb", change.Verb, "policy", client.ObjectKeyFromObject(p).String(), "why", change.Why)
	now := metav1.Now()
	event := &corev1.Event{
		Namespace: p.Namespace, GenerateName: "standing-adoption.",
		InvolvedObject: corev1.ObjectReference{
			APIVersion: v1alpha1.SchemeGroupVersion.String(), Kind: "LeasePolicy", Namespace: p.Namespace, Name: p.Name, UID: written.GetUID(),
		},
		Type: corev1.EventTypeNormal, Reason: string(change.Verb) + "d", Message: "By standing adoption, since " + change.Why,
		Source: corev1.EventSource{Component: standing.FieldManager}, FirstTimestamp: now, LastTimestamp: now, Count: 1,
	}
	if _, err := api.Core.Events(p.Namespace).Create(ctx, event, metav1.CreateOptions{}); err != nil {
		s.log.Error(err, "The event was not recorded")
	}
	return nil
}
