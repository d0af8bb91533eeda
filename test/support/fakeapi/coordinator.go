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

package fakeapi

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// Appoint is a coordinator's appointment.
func (a *Server) Appoint(identity string) {
	a.Edit("leases", "l", func(l Object) { a.Appointment(l, identity) })
}

func (a *Server) Appointment(l Object, identity string) {
	s, notes := Spec(l), Child(Meta(l), "annotations")
	transitions, _ := s["leaseTransitions"].(float64)
	if s["holderIdentity"] != identity {
		transitions++
	}
	token, ok := Meta(l)["resourceVersion"].(string)
	if !ok {
		token = strconv.FormatUint(a.version, 10)
	}
	now := time.Now().UTC().Format(metav1.RFC3339Micro)
	maps.Copy(s, Object{
		"holderIdentity": identity, "acquireTime": now, "renewTime": now, "leaseTransitions": transitions,
		"leaseDurationSeconds": 5, "strategy": "OldestEmulationVersion",
	})
	delete(s, "preferredHolder")
	delete(notes, v1alpha1.PreferredHolderAnnotation)
	notes[v1alpha1.FencingTokenAnnotation] = token
	notes[v1alpha1.StrategyAnnotation] = "OldestEmulationVersion"
}

// Prefer ends the holder's term.
func (a *Server) Prefer(identity string) {
	a.Edit("leases", "l", func(l Object) {
		if a.Drops {
			Child(Meta(l), "annotations")[v1alpha1.PreferredHolderAnnotation] = identity
		} else {
			Spec(l)["preferredHolder"] = identity
		}
	})
}

// Ping pings a candidate.
func (a *Server) Ping(identity string) {
	a.Edit(candidateResource, identity, func(c Object) { Spec(c)["pingTime"] = time.Now().UTC().Format(metav1.RFC3339Micro) })
}

// Coordinate is a coordinator that prefers the candidate whose name is first, until ctx ends. It acts a millisecond
// after each change.
func (a *Server) Coordinate(ctx context.Context) {
	poked := make(chan struct{}, 1)
	poked <- struct{}{}
	a.Lock()
	a.Changed = func(Change) {
		select {
		case poked <- struct{}{}:
		default:
		}
	}
	a.Unlock()
	go func() {
		for {
			select {
			case <-poked:
			case <-ctx.Done():
				return
			}
			select {
			case <-time.After(time.Millisecond):
				a.coordinateOnce()
			case <-ctx.Done():
			}
		}
	}()
}

func (a *Server) coordinateOnce() {
	a.Lock()
	defer a.Unlock()
	best := ""
	// The kinds are side by side, and one candidate may be of both.
	candidates := maps.Clone(a.Objects[OurResource])
	maps.Copy(candidates, a.Objects[candidateResource])
	for _, name := range slices.Sorted(maps.Keys(candidates)) {
		_, marked := Child(Meta(Clone(candidates[name])), "annotations")[v1alpha1.IneligibleAnnotation]
		if !marked && Spec(Clone(candidates[name]))["renewTime"] != nil {
			best = name
			break
		}
	}
	if best == "" {
		return
	}
	name, _ := Spec(Clone(candidates[best]))["leaseName"].(string)
	lease := a.Objects["leases"][name]
	var holder, preferred string
	if lease != nil {
		holder, _ = Spec(Clone(lease))["holderIdentity"].(string)
		preferred, _ = Spec(Clone(lease))["preferredHolder"].(string)
	}
	switch {
	case holder == "":
		a.editLocked("leases", name, func(l Object) { a.Appointment(l, best) })
	case holder != best && preferred != best:
		a.editLocked("leases", name, func(l Object) { Spec(l)["preferredHolder"] = best })
	}
}

// Holder returns who holds lease "l", which is also the one of Appoint and Prefer.
func (a *Server) Holder() string {
	l := a.Get("leases", "l")
	if l == nil {
		return ""
	}
	return fmt.Sprint(Spec(l)["holderIdentity"])
}
