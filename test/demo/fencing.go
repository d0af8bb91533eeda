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

package main

import (
	"context"
	"errors"

	"github.com/lease-coordinator/coordinator/pkg/fencing"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/internal/latewrites"
	"github.com/lease-coordinator/coordinator/test/internal/latewrites/write"
	"github.com/lease-coordinator/coordinator/test/support/postgresql"
)

// receiverNames are those of the receivers for people.
var receiverNames = map[string]string{write.Ledger: "PostgreSQL", write.Service: "the web service", write.ConfigMap: "kube-apiserver"}

// showFencing suspends a leader until another one has written, first without fencing tokens and then with them.
func showFencing(ctx context.Context, s *screen) error {
	s.sayIn(dim, 0, "building the coordinator and the workers")
	coordinator, err := framework.BuildCoordinator(ctx)
	if err != nil {
		return err
	}
	worker, err := framework.BuildWorkerWithoutRace(ctx)
	if err != nil {
		return err
	}
	database, err := postgresql.Start(latewrites.DatabaseSetting)
	if err != nil {
		return err
	}
	defer database.Stop()
	return withCluster(ctx, s, "demo", framework.Options{}, func(ctx context.Context, cluster *framework.Cluster) error {
		if err := cluster.Nodes[0].Coordinate(ctx, framework.CoordinatorOptions{Binary: coordinator}); err != nil {
			return err
		}
		receivers, err := latewrites.Open(ctx, cluster.Nodes[0], playNamespace, database)
		if err != nil {
			return err
		}
		defer receivers.Close()
		s.say("Two processes, ann and ben, write while they lead: a row to PostgreSQL, a request to a web service, a line to a ConfigMap.")
		s.sayIn(bold, 0, "Without fencing")
		without, err := writeLate(ctx, s, receivers, worker, "unfenced")
		if err != nil {
			return err
		}
		s.sayIn(bold, 0, "With fencing: each write says by which token")
		with, err := writeLate(ctx, s, receivers, worker, "fenced", "--fenced")
		if err != nil {
			return err
		}
		if without != len(latewrites.All) || with != 0 {
			s.sayIn(red, 0, "%d receivers have accepted late writes without fencing, and %d with it", without, with)
			return errFaults
		}
		s.sayIn(green, 0, "A lease says who leads. Only the receiver can tell who led when something was sent.")
		return nil
	})
}

// writeLate suspends the leader of a lease until another one has written, and returns how many receivers accept what it writes then.
func writeLate(ctx context.Context, s *screen, receivers *latewrites.Receivers, worker, lease string, flags ...string) (accepted int, err error) {
	leaders, err := receivers.Lead(ctx, worker, lease, []string{"ann", "ben"}, flags...)
	defer func() { err = errors.Join(err, leaders.End(context.WithoutCancel(ctx))) }()
	if err != nil {
		return 0, err
	}
	former, err := leaders.After(ctx, fencing.Token{})
	if err != nil {
		return 0, err
	}
	s.sayIn(plain, margin, "%s leads with token %s, and writes. We stop it with STOP, as a virtual machine is paused.", former.Leader.Identity, former.Token)
	next, err := leaders.Suspend(ctx, former, nil)
	if err != nil {
		return 0, err
	}
	s.sayIn(plain, margin, "%s leads with token %s, and writes. We let %s go on with CONT, and it writes what it was about to:",
		next.Leader.Identity, next.Token, former.Leader.Identity)
	if err := leaders.Resume(ctx, former); err != nil {
		return 0, err
	}
	report, err := leaders.Report(ctx, next)
	if err != nil {
		return 0, err
	}
	for _, receiver := range latewrites.All {
		if report[receiver].Late > 0 {
			accepted++
			s.sayIn(red, margin, "%s accepts it, after what %s has written", receiverNames[receiver], next.Leader.Identity)
			continue
		}
		s.sayIn(green, margin, "%s refuses it: %s", receiverNames[receiver], report[receiver].Why)
	}
	return accepted, nil
}
