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

// Package handoffs measures how long leadership takes to move: with this project's coordinator, the one inside kube-apiserver and
// none, and with the library and client-go. All go through the same scenarios in the same minutes on one machine. What is measured
// are the workers' own stamps of its monotonic clock.
package handoffs

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"regexp"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/lease-coordinator/coordinator/test/benchmark/figures"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// The systems. Those that are ours come first, and then their peers.
const (
	library = "library"
	alone   = "library, no coordinator"
	gateOn  = "client-go, gate on"
	gateOff = "client-go, gate off"
	adopted = "plain, adopted"
	// These have config/pods, as adopted does, and their exits are reported.
	libraryInPods = "library, with Pods"
	gateOnInPods  = "client-go, with Pods"
	inTree        = "in-tree"
	plain         = "plain"
)

var (
	ours  = []string{library, gateOn, gateOff, libraryInPods, gateOnInPods, alone, adopted}
	peers = []string{inTree, plain}
)

// target is what is aimed at, in milliseconds, as a median.
var target = map[[2]string]float64{
	{library, first}: 50, {library, released}: 50, {library, crash}: 15_200, {libraryInPods, crash}: 1500,
	{gateOn, first}: 2500, {gateOff, first}: 2500, {gateOn, exit}: 17_500, {gateOff, exit}: 17_500,
	{gateOn, plannedTotal}: 15_000, {gateOff, plannedTotal}: 15_000, {gateOn, planned}: 4000, {gateOff, planned}: 4000,
	{gateOn, released}: 1500, {gateOff, released}: 1500, {gateOn, crash}: 17_500, {gateOff, crash}: 17_500,
}

// most is how many times the floor a hand-off of the library takes at most.
const most = 2.0

// The numbers of samples that make bench takes.
const (
	defaultSwiftSamples = 20
	defaultSlowSamples  = 5
	// polledSamples is for the exit and the crash of a plain or adopted leader, whose time is mostly the chance of the standby's next poll.
	polledSamples = 30
)

// Bench puts all systems through the same scenarios, and prints one table.
func Bench(flags *flag.FlagSet) func(context.Context) error {
	b := &bench{}
	flags.IntVar(&b.swift, "n", defaultSwiftSamples, "samples of the library")
	flags.IntVar(&b.slow, "slow", defaultSlowSamples, "samples of each other system, nearly all of whose time passes in waiting")
	flags.BoolVar(&b.quick, "quick", false, "leave out the scenarios that take long")
	flags.StringVar(&b.only, "only", "", "play only scenarios that match this `regexp`, after the first election")
	flags.StringVar(&b.out, "o", "", "write the table to `NAME`.md and a picture to NAME.svg")
	return b.run
}

type bench struct {
	swift, slow int
	quick       bool
	only, out   string
}

// command returns the command line that repeats this run.
func (b *bench) command() string {
	if *b == (bench{swift: defaultSwiftSamples, slow: defaultSlowSamples, out: b.out}) {
		return "make bench OUT=" + b.out
	}
	return fmt.Sprintf("go run ./test/benchmark bench -n=%d -slow=%d -quick=%t -only='%s' -o=%s", b.swift, b.slow, b.quick, b.only, b.out)
}

// stagger is the time between the starts of two leases: starting programs takes CPU, which the others should not feel more than they
// must.
const stagger = 700 * time.Millisecond

// leasesPerCore limits how many leases are measured at once. The programs of one lease and their requests take about 2% of a core, and on a
// saturated machine the figures would be those of its scheduler.
const leasesPerCore = 22

type binaries struct{ coordinator, worker string }

func build(ctx context.Context) (b binaries, err error) {
	if b.coordinator, err = framework.BuildShippedCoordinator(ctx, framework.ShippedVersion); err != nil {
		return b, err
	}
	if b.worker, err = framework.BuildWorkerWithoutRace(ctx); err != nil {
		return b, err
	}
	_, err = framework.BuildCandidate(ctx)
	return b, err
}

func (b *bench) run(ctx context.Context) (err error) {
	began := time.Now()
	r := result{commit: measuredCommit(ctx), command: b.command()}
	systems, stop, err := startSystems(ctx)
	defer func() { err = errors.Join(err, stop()) }()
	if err != nil {
		return err
	}

	say("measuring")
	taken := systems[0].taken
	floor, err := newFloorMeter(ctx, systems[0].cluster)
	if err != nil {
		return err
	}
	defer floor.watch.Stop()
	systems[0].floor = floor
	faults := b.courses(ctx, systems)
	r.floor, r.ratios = floor.floors, floor.ratios

	r.figures = taken.Figures(measures, slices.Concat(ours, peers))
	r.countOverlaps(taken)
	r.print(os.Stdout)
	say("took %s", time.Since(began).Round(time.Second))
	if b.out == "" || faults != nil {
		return faults
	}
	return r.write(b.out)
}

func say(format string, args ...any) { fmt.Fprintf(os.Stderr, format+"\n", args...) }

// startSystems starts the control planes that the systems need, which the caller must stop.
func startSystems(ctx context.Context) (systems []*system, stop func() error, err error) {
	quiet, taken := &sync.Mutex{}, &figures.Record{}
	coordinatedOn, coordinatedOff, foreign := &site{quiet: quiet, taken: taken}, &site{quiet: quiet, taken: taken}, &site{quiet: quiet, taken: taken}
	bare := &site{quiet: quiet, taken: taken}
	stop = func() error {
		return framework.StopAll(ctx, coordinatedOn.cluster, coordinatedOff.cluster, foreign.cluster, bare.cluster)
	}
	say("building")
	binaries, err := build(ctx)
	if err != nil {
		return nil, stop, err
	}
	say("starting four control planes")
	for _, s := range []struct {
		*site
		gateOn, ours bool
	}{{coordinatedOn, true, true}, {coordinatedOff, false, true}, {foreign, true, false}, {bare, false, false}} {
		s.worker = binaries.worker
		starting, cancel := context.WithTimeout(ctx, framework.StartTimeout)
		s.cluster, err = framework.Start(starting, framework.Options{CoordinatedLeaderElection: s.gateOn, NoAudit: true})
		cancel()
		if err == nil && s.ours {
			err = s.startCoordinator(ctx, binaries.coordinator, s.gateOn)
		}
		if err != nil {
			return nil, stop, err
		}
	}
	return []*system{
		{coordinatedOff, library, true, false}, {coordinatedOn, gateOn, false, false}, {coordinatedOff, gateOff, false, false},
		{foreign, inTree, false, false}, {foreign, plain, false, true}, {bare, alone, true, false}, {coordinatedOff, adopted, false, true},
		{coordinatedOff, libraryInPods, true, false}, {coordinatedOn, gateOnInPods, false, false},
	}, stop, nil
}

// courses leads each lease through the scenarios, as many side by side as the machine allows.
func (b *bench) courses(ctx context.Context, systems []*system) error {
	only, err := regexp.Compile(b.only)
	if err != nil {
		return fmt.Errorf("-only: %w", err)
	}
	chosen := slices.DeleteFunc(slices.Clone(scenarios), func(s scenario) bool {
		return s.name != first && (b.quick && s.long || !only.MatchString(s.name))
	})
	var running sync.WaitGroup
	var mu sync.Mutex
	var errs []error
	slots := make(chan struct{}, leasesPerCore*runtime.NumCPU())
	for i := range max(b.swift, b.slow, polledSamples) {
		for _, s := range systems {
			for j, clean := range []bool{false, true} {
				own := b.courseOf(s, i, clean, chosen)
				if len(own) == 0 {
					continue
				}
				slots <- struct{}{}
				if err := framework.Pause(ctx, stagger); err != nil {
					running.Wait()
					return err
				}
				running.Go(func() {
					defer func() { <-slots }()
					name := s.lane(2*i + j)
					g, err := s.newGroup(ctx, name)
					if err == nil {
						g.releases = clean
						err = g.course(ctx, own)
					}
					if err != nil {
						mu.Lock()
						defer mu.Unlock()
						errs = append(errs, fmt.Errorf("%s: %w", name, err))
					}
				})
			}
		}
	}
	running.Wait()
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return errors.Join(errs...)
}

// courseOf returns the scenarios for one of the two leases of a system's sample i; none if the system has enough samples.
func (b *bench) courseOf(s *system, i int, clean bool, chosen []scenario) []scenario {
	samples := b.slow
	if s.name == library {
		samples = b.swift
	}
	course := slices.DeleteFunc(slices.Clone(chosen), func(s scenario) bool {
		// Ten processes for each lease of the library would saturate two cores.
		return s.name != first && s.clean != clean || s.name == rolling9 && i >= b.slow
	})
	isPolled := func(s scenario) bool { return s.name == released || s.name == crash }
	switch {
	case i < samples:
		return course
	case s.plain && slices.ContainsFunc(course, isPolled) && !b.quick && i < polledSamples:
		return slices.DeleteFunc(course, func(s scenario) bool { return s.name != first && !isPolled(s) })
	}
	return nil
}
