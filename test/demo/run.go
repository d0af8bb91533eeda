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
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// The lease to play with: in the namespace that kubectl uses when told nothing.
const (
	playNamespace = metav1.NamespaceDefault
	playLease     = "controller"
	playKey       = playNamespace + "/" + playLease
)

// playground is a control plane with the feature gate, on which the steps of docs/kep-walkthrough.md are played.
type playground struct {
	*teller
	node     *framework.Node
	recorder *framework.Recorder
	// coordinators has those that were started. Only the last one runs.
	coordinators []*framework.Coordinator
	candidates   []*framework.Candidate
}

// showPlayground plays the steps, and leaves the control plane running until it is interrupted.
func showPlayground(ctx context.Context, s *screen) error {
	stop := s.during(ctx, "building the coordinator and a controller")
	_, coordinatorErr := framework.BuildCoordinator(ctx)
	_, candidateErr := framework.BuildCandidate(ctx)
	stop()
	if err := errors.Join(coordinatorErr, candidateErr); err != nil {
		return err
	}
	return withCluster(ctx, s, "demo", framework.Options{CoordinatedLeaderElection: true}, func(ctx context.Context, cluster *framework.Cluster) error {
		recorder, err := cluster.Record(ctx, framework.RecorderOptions{Namespaces: []string{playNamespace}})
		if err != nil {
			return err
		}
		if err := cluster.ApplyKustomization(ctx, "config/rbac"); err != nil {
			return err
		}
		p := &playground{teller: newTeller(s), node: cluster.Nodes[0], recorder: recorder}
		if err := p.playSteps(ctx); err != nil {
			return err
		}
		kubeconfig, err := p.node.Kubeconfig(framework.AdminUser)
		if err != nil {
			return err
		}
		s.lines(invitation(kubeconfig)...)
		every(ctx, tellEvery, func() { p.tellUntil(time.Now().Add(-lateness)) })
		return nil
	})
}

func (p *playground) playSteps(ctx context.Context) error {
	const (
		replace = "--in-tree=replace"
		newest  = "--lease-strategy=" + playKey + "=NewestBinaryVersion"
	)
	p.heading("kube-apiserver has the gate CoordinatedLeaderElection, and the coordinator has",
		replace+". It appoints the first candidate within about half a minute.")
	if err := p.startCoordinator(ctx, replace); err != nil {
		return err
	}
	if err := p.startCandidate(ctx, "ann", "1.37.0"); err != nil {
		return err
	}
	if err := p.awaitLeader(ctx, "ann"); err != nil {
		return err
	}

	p.heading("An older candidate ranks higher, so the leader is asked to step down.")
	if err := p.startCandidate(ctx, "ben", "1.36.0"); err != nil {
		return err
	}
	if err := p.awaitLeader(ctx, "ben"); err != nil {
		return err
	}

	p.heading("Another strategy changes who leads. The coordinator is restarted with", newest)
	if err := p.startCoordinator(ctx, replace, newest); err != nil {
		return err
	}
	if err := p.awaitLeader(ctx, "ann"); err != nil {
		return err
	}
	return p.startCandidate(ctx, "cat", "1.37.0")
}

func (p *playground) heading(lines ...string) {
	p.screen.lines("", p.screen.style(bold, strings.Join(lines, "\n")), "")
}

// startCoordinator replaces the coordinator, if one runs, and waits until the new one has taken over.
func (p *playground) startCoordinator(ctx context.Context, args ...string) error {
	ctx, cancel := context.WithTimeout(ctx, framework.StartTimeout)
	defer cancel()
	if n := len(p.coordinators); n > 0 {
		if err := p.coordinators[n-1].Stop(ctx); err != nil {
			return err
		}
	}
	c, err := p.node.StartCoordinator(ctx, framework.CoordinatorOptions{Args: args, Restart: true})
	if err != nil {
		return err
	}
	p.coordinators = append(p.coordinators, c)
	_, err = framework.WaitActive(ctx, c)
	return err
}

func (p *playground) startCandidate(ctx context.Context, name, version string) error {
	c, err := p.node.StartCandidate(ctx, framework.CandidateOptions{
		Namespace: playNamespace, Lease: playLease, Name: name, BinaryVersion: version, EmulationVersion: version, Restart: true,
	})
	if err == nil {
		p.candidates = append(p.candidates, c)
	}
	return err
}

// awaitLeader tells what happens until that candidate leads.
func (p *playground) awaitLeader(ctx context.Context, name string) error {
	ctx, cancel := context.WithTimeout(ctx, framework.StartTimeout)
	defer cancel()
	return framework.WaitFor(ctx, name+" to lead", func(context.Context) (bool, error) {
		leader, ok := p.recorder.Timeline().Leader(playKey)
		told := time.Now().Add(-lateness)
		p.tellUntil(told)
		return ok && leader.Identity == name && leader.Start.Before(told), nil
	})
}

func (p *playground) tellUntil(until time.Time) {
	t := p.recorder.Timeline()
	all := slices.Concat(writes(t), terms(t, playKey, func(term framework.Term) string {
		return term.Identity + " (" + term.Process.Emulation + ")"
	}))
	for _, d := range decisions(p.coordinators) {
		all = append(all, d.news())
	}
	p.tell(until, all)
	p.screen.pin(standing(t, p.candidates))
}

// writes tells of each new LeaseCandidate, and of each change to the Lease's fields that KEP-4355 is about.
func writes(t framework.Timeline) []news {
	var all []news
	add := func(e framework.Event, text string) {
		all = append(all, news{e.Time, e.ResourceVersion + text, plain, text})
	}
	for _, e := range t.Of(playKey, framework.CandidateCreated) {
		add(e, e.Subject+" registers a LeaseCandidate with version "+e.CandidateAfter.Spec.EmulationVersion)
	}
	for _, e := range t.WritesTo(playKey) {
		before := fields(e.LeaseBefore)
		for i, field := range fields(e.LeaseAfter) {
			if field != before[i] {
				add(e, field)
			}
		}
	}
	return all
}

// fields describes those fields of a Lease, which may be nil.
func fields(lease *coordinationv1.Lease) []string {
	const none = "<none>"
	spec := ptr.Deref(lease, coordinationv1.Lease{}).Spec
	return []string{
		"spec.strategy: " + string(ptr.Deref(spec.Strategy, none)),
		"spec.holderIdentity: " + cmp.Or(ptr.Deref(spec.HolderIdentity, ""), none),
		"spec.preferredHolder: " + ptr.Deref(spec.PreferredHolder, none),
	}
}

// standing shows the candidates and who leads.
func standing(t framework.Timeline, candidates []*framework.Candidate) []string {
	var parts []string
	for _, c := range candidates {
		part := fmt.Sprintf("%s (%s, pid %d)", c.Identity, version(c.Process), c.Info().PID)
		if leader, ok := t.Leader(playKey); ok && leader.Process.Name == c.Name() {
			part += " leads"
		}
		parts = append(parts, part)
	}
	return []string{strings.Join(parts, "   ")}
}

// invitation says what to try.
func invitation(kubeconfig string) []string {
	text := `
The control plane keeps running, with the coordinator and three candidates for
one lease: ann and cat at version 1.37, and ben at 1.36. ann leads. If you have
kubectl, paste this into another terminal:

export KUBECONFIG=KUBECONFIG-FILE

and try, while what the coordinator does about it shows here:

kubectl get leases,leasecandidates      who leads, and who could
kubectl get events -w                   what is decided, and why
kubectl annotate leasecandidate ben lease-coordinator.dev/priority=10
                                        ben takes over: planned, in about 15 s
kubectl annotate leasecandidate ben lease-coordinator.dev/priority-
                                        and ann again
kubectl delete lease controller         put back before anybody else can lead
kill -KILL PID                          a crash: ann is started again, goes on.
                                        The last line shows everybody's PID
kill -STOP PID                          a hang: another one leads, in about 15 s
kill -CONT PID                          client-go takes up to 10 s to notice its
                                        loss; then ann joins as a standby

Ctrl-C ends it and leaves nothing behind.
`
	return strings.Split(strings.ReplaceAll(text, "KUBECONFIG-FILE", kubeconfig), "\n")
}
