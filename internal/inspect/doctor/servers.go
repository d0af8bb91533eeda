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

package doctor

import (
	"cmp"
	"context"
	"net"
	"slices"
	"sync"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	coordinationv1client "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/rest"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
	"github.com/lease-coordinator/coordinator/internal/kube/clients"
	"github.com/lease-coordinator/coordinator/internal/kube/discovery"
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
)

// connections is how many connections are opened. If a load balancer spreads them over three kube-apiservers, one that
// differs is missed in one examination out of eleven.
const connections = 6

// stragglerPatience is how long the other connections may take once one has all its answers. A kube-apiserver that hangs must not use up
// the time for everything else.
const stragglerPatience = 10 * time.Second

// readServers asks on several connections what is served, since each may reach a different kube-apiserver.
func (g *gatherer) readServers(ctx context.Context) {
	f := g.facts
	f.Answers = make([]checks.Answer, connections)
	g.asked = make([]*clients.Set, connections)
	kindsErrs := make([]error, connections)
	var asking sync.WaitGroup
	// All kube-apiservers serve the same custom resources, so one answer is enough.
	var custom []string
	var customErr error
	asking.Go(func() { custom, customErr = servedVersions(ctx, g.api.Discovery(), v1alpha1.Group) })
	limited, cancel := context.WithCancel(ctx)
	defer cancel()
	limitStragglers := sync.OnceFunc(func() { time.AfterFunc(stragglerPatience, cancel) })
	for i := range f.Answers {
		asking.Go(func() {
			if f.Answers[i], g.asked[i], kindsErrs[i] = g.ask(limited); kindsErrs[i] == nil {
				limitStragglers()
			}
		})
	}
	asking.Wait()
	for i := range f.Answers {
		if kindsErrs[i] = cmp.Or(kindsErrs[i], customErr); kindsErrs[i] != nil {
			f.Answers[i].KindsUnknown = why(kindsErrs[i])
		} else {
			f.Answers[i].Custom = custom
		}
	}
	succeededOrWasRefused := func(a checks.Answer) bool { return a.FieldsUnknown == "" || a.WriteTook == 0 && ctx.Err() == nil }
	if !slices.ContainsFunc(f.Answers, succeededOrWasRefused) {
		g.markUnread(checks.Unread{Part: checks.PartGate, Why: f.Answers[0].FieldsUnknown})
	}
	if !slices.Contains(kindsErrs, nil) {
		g.recordFailure(checks.PartKinds, kindsErrs[0])
		g.recordFailure(checks.PartCandidates, kindsErrs[0])
	}
	for _, a := range f.Answers {
		for _, v := range a.Native {
			kind := leaseapi.KindOf(schema.GroupVersionKind{Group: coordinationv1.GroupName, Version: v, Kind: candidateKind})
			if kind == nil || slices.Contains(f.Understood, v) {
				continue
			}
			f.Understood = append(f.Understood, v)
			// Only types whose removal has been announced have this method.
			if ending, ok := kind.New().(interface{ APILifecycleRemoved() (major, minor int) }); ok {
				major, minor := ending.APILifecycleRemoved()
				f.Removals[v] = checks.Release{Major: major, Minor: minor}
			}
		}
	}
}

// readNativeUnlisted finds out whether the native LeaseCandidate is served without being listed. Call it after readServers.
func (g *gatherer) readNativeUnlisted(ctx context.Context) {
	if kind, api := g.kindOf(coordinationv1.GroupName); kind != nil {
		listed, err := api.Discovery().Resource(ctx, kind.Resource().GroupResource())
		g.facts.NativeUnlisted = listed == nil && err == nil
		g.recordFailure(checks.PartKinds, err)
	}
}

// disconnect closes the connections of readServers.
func (g *gatherer) disconnect() {
	for _, api := range g.asked {
		if api != nil {
			api.CloseIdleConnections()
		}
	}
}

// ask asks on a connection of its own, and returns the clients that use it. It leaves Answer.Custom and Answer.KindsUnknown to the
// caller, and returns an error if Answer.Native is not known.
func (g *gatherer) ask(ctx context.Context) (checks.Answer, *clients.Set, error) {
	config := rest.CopyConfig(g.api.Config)
	if config.Dial == nil {
		// client-go shares connections between equal configurations, and one with a dialer equals no other.
		config.Dial = (&net.Dialer{Timeout: 10 * time.Second, KeepAlive: 30 * time.Second}).DialContext
	}
	api, err := clients.New(config)
	if err != nil {
		return checks.Answer{FieldsUnknown: err.Error()}, nil, err
	}
	var a checks.Answer
	d := api.Discovery()
	// This request opens the connection, so that the time of the dry run below does not include that.
	a.Version, _ = d.ServerVersion(ctx)
	a.WriteTook, a.FieldsUnknown = g.timeWrite(ctx, func(ctx context.Context) (err error) {
		a.FieldsKept, err = g.askFields(ctx, api.Coordination)
		return err
	})
	if a.FieldsUnknown != "" && a.WriteTook < checks.SlowWrite {
		a.WriteTook = 0
	}
	a.Native, err = servedVersions(ctx, d, coordinationv1.GroupName)
	a.Ahead = api.Clock.Ahead()
	return a, api, err
}

func (g *gatherer) askFields(ctx context.Context, api coordinationv1client.LeasesGetter) (bool, error) {
	kept, err := leaseapi.FieldsKept(ctx, api, g.Namespace)
	if apierrors.IsForbidden(err) && g.Lock.Namespace != g.Namespace {
		if kept, elsewhere := leaseapi.FieldsKept(ctx, api, g.Lock.Namespace); elsewhere == nil {
			return kept, nil
		}
	}
	return kept, err
}

// servedVersions returns the versions of a group that have LeaseCandidates, the most stable and newest first.
func servedVersions(ctx context.Context, d *discovery.Discovery, group string) ([]string, error) {
	var versions []string
	for v, err := range d.Versions(ctx, schema.GroupResource{Group: group, Resource: candidateResource}) {
		if err != nil {
			return nil, err
		}
		versions = append(versions, v)
	}
	return versions, nil
}

// kindOf returns the best version of LeaseCandidate that a group serves and this program understands; nil if there is none.
// The clients reach a kube-apiserver that serves it, which others may not.
func (g *gatherer) kindOf(group string) (leaseapi.CandidateKind, *clients.Set) {
	for i, a := range g.facts.Answers {
		versions := a.Native
		if group == v1alpha1.Group {
			versions = a.Custom
		}
		for _, v := range versions {
			if kind := leaseapi.KindOf(schema.GroupVersionKind{Group: group, Version: v, Kind: candidateKind}); kind != nil {
				return kind, g.asked[i]
			}
		}
	}
	return nil, nil
}
