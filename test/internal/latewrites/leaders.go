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

package latewrites

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/pkg/fencing"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// Leaders are workers that lead by a lease in turn, and write to the receivers meanwhile.
type Leaders struct {
	receivers *Receivers
	// lease is "namespace/name".
	lease   string
	workers []*framework.Candidate
}

// Term is what one of them does.
type Term struct {
	Leader *framework.Candidate
	Token  fencing.Token
}

// durations are those of their lease, so that it does not take long to succeed a leader that is suspended.
var durations = []string{"--lease-duration=3s", "--renew-deadline=2s", "--retry-period=500ms"}

// Lead starts workers with these names. Among their flags may be --fenced and --gated. Without a binary, it builds them.
// End must be called also if there is an error.
func (r *Receivers) Lead(ctx context.Context, binary, lease string, names []string, flags ...string) (*Leaders, error) {
	l := &Leaders{receivers: r, lease: r.namespace + "/" + lease}
	if err := r.makeConfigMap(ctx, l.lease); err != nil {
		return l, err
	}
	if err := r.node.Cluster().AllowWorkers(ctx, r.namespace, lease,
		rbacv1.PolicyRule{APIGroups: []string{""}, Resources: []string{"configmaps"}, Verbs: []string{"patch"}}); err != nil {
		return l, err
	}
	flags = slices.Concat(durations, []string{"--ledger=" + r.database.Connection(), "--service-url=" + r.url}, flags)
	for _, name := range names {
		w, err := r.node.StartWorker(ctx, framework.WorkerOptions{Namespace: r.namespace, Lease: lease, Name: name, Binary: binary, Args: flags})
		if err != nil {
			return l, err
		}
		l.workers = append(l.workers, w)
	}
	return l, nil
}

// End ends the workers.
func (l *Leaders) End(ctx context.Context) error {
	var faults []error
	for _, w := range l.workers {
		faults = append(faults, w.Stop(ctx))
	}
	return errors.Join(faults...)
}

// After waits until all receivers have accepted something from a later leader than that of the token.
func (l *Leaders) After(ctx context.Context, token fencing.Token) (Term, error) {
	var next Term
	err := framework.WaitFor(ctx, fmt.Sprintf("somebody to write by lease %s after the leader with token %q", l.lease, token), func(context.Context) (bool, error) {
		all, err := l.receivers.by(l.lease)
		latest := all[All[0]]
		for _, t := range all {
			if t.highest != latest.highest || t.highest.Compare(token) <= 0 {
				return false, err
			}
		}
		next.Token = latest.highest
		for _, w := range l.workers {
			if latest.writer == w.Identity {
				next.Leader = w
			}
		}
		return true, err
	})
	return next, err
}

// Suspend suspends the leader, and returns the term of its successor. besides, if given, happens meanwhile.
func (l *Leaders) Suspend(ctx context.Context, t Term, besides mishap) (Term, error) {
	if err := t.Leader.Freeze(ctx); err != nil {
		return t, err
	}
	if besides != nil {
		if err := besides(ctx, l); err != nil {
			return t, err
		}
	}
	return l.After(ctx, t.Token)
}

// Resume lets a suspended leader go on, and waits until it has ended what it was doing.
func (l *Leaders) Resume(ctx context.Context, former Term) error {
	if err := former.Leader.Thaw(); err != nil {
		return err
	}
	return framework.WaitFor(ctx, former.Leader.Name()+" to stop", func(context.Context) (bool, error) {
		return len(former.Leader.Said(framework.StoppedLeading)) >= len(former.Leader.Said(framework.StartedLeading)), nil
	})
}

// mishap is what happens while a leader is suspended.
type mishap func(context.Context, *Leaders) error

var mishaps = []mishap{
	nil,
	func(ctx context.Context, l *Leaders) error {
		_, name, _ := strings.Cut(l.lease, "/")
		return l.receivers.node.Clientset().CoordinationV1().Leases(l.receivers.namespace).Delete(ctx, name, metav1.DeleteOptions{})
	},
	// Its clock was an hour ahead. All that others see of that is in the Lease.
	func(ctx context.Context, l *Leaders) error {
		_, name, _ := strings.Cut(l.lease, "/")
		patch := fmt.Appendf(nil, `{"spec":{"renewTime":%q}}`, time.Now().Add(time.Hour).UTC().Format(metav1.RFC3339Micro))
		_, err := l.receivers.node.Clientset().CoordinationV1().Leases(l.receivers.namespace).Patch(ctx, name, types.MergePatchType, patch, metav1.PatchOptions{})
		return err
	},
}

// Change suspends n leaders, each until its successor has written, and reports what has come of it.
func (l *Leaders) Change(ctx context.Context, n int) (Report, error) {
	term, err := l.After(ctx, fencing.Token{})
	for i := 0; i < n && err == nil; i++ {
		former := term
		if term, err = l.Suspend(ctx, former, mishaps[i%len(mishaps)]); err == nil {
			err = l.Resume(ctx, former)
		}
		if err != nil {
			err = fmt.Errorf("change %d: %w", i+1, err)
		}
	}
	if err != nil {
		return nil, err
	}
	return l.Report(ctx, term)
}
