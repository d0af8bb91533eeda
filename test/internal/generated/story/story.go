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

// Package story draws a program with plain election and two ordinary events from a seed, and plays them in an API server. It stands in for
// the workloads' controllers, the kubelets, the electors and the coordinator. Adopting the program is left to the test.
package story

import (
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"slices"
)

// Story is a program, its surroundings, and what happens after its adoption.
type Story struct {
	Seed      int
	Kind      Kind
	Labels    Labels
	Pod       Pod
	Neighbour Neighbour
	Election  Election
	Adoption  Adoption
	Events    [2]Event
}

// Kind is the kind of all workloads of a story.
type Kind string

// The kinds of workload.
const (
	Deployment  Kind = "deployment"
	DaemonSet   Kind = "daemonset"
	StatefulSet Kind = "statefulset"
)

// Labels is the convention that a workload's selector follows.
type Labels string

// The conventions. Mesh, Helm and Crossplane name a version.
const (
	App         Labels = "app"
	Kubebuilder Labels = "kubebuilder"
	Mesh        Labels = "mesh"
	Helm        Labels = "helm"
	Crossplane  Labels = "crossplane"
)

// Pod is what runs beside the container that elects.
type Pod string

// The shapes of Pod.
const (
	Alone Pod = "alone"
	Proxy Pod = "proxy"
	// OneBinary: a second container runs the same binary, and elects on a Lease of its own. No flag names either Lease.
	OneBinary Pod = "one-binary"
	// TwoLeases: a second program elects on a Lease of its own. Each names its Lease in a flag.
	TwoLeases Pod = "two-leases"
	// Extender: a second program does not elect, but only its flags name the Lease.
	Extender Pod = "extender"
)

// Neighbour is a workload that runs from the beginning.
type Neighbour string

// The neighbours.
const (
	Nobody Neighbour = "nobody"
	// Namesake is the same chart in another namespace.
	Namesake Neighbour = "namesake"
	// Canary is another version that competes for the same Leases, and Green one that has its own.
	Canary Neighbour = "canary"
	Green  Neighbour = "green"
	// Stranger is another operator with the same selector.
	Stranger Neighbour = "stranger"
)

// Election is how the program uses its Leases.
type Election string

// The elections.
const (
	ClientGo      Election = "client-go"
	NoAcquireTime Election = "no-acquire-time"
	InKubeSystem  Election = "in-kube-system"
)

// Adoption is what the user passes to adopt.
type Adoption string

// The arguments of adopt.
const (
	All        Adoption = "all"
	ByWorkload Adoption = "by-workload"
	ByLease    Adoption = "by-lease"
)

// Event is something that happens to the program. Ten quiet minutes follow each.
type Event string

// The events.
const (
	Rollout Event = "rollout"
	// SameLease and OwnLease start a second version as a workload of its own.
	SameLease Event = "same-lease"
	OwnLease  Event = "own-lease"
	// Replaced deletes the workload, and creates the next version's under another name.
	Replaced Event = "replaced"
	// ScaledToZero releases the Leases. After Vanished, they still name their last holders.
	ScaledToZero Event = "scaled-to-zero"
	Vanished     Event = "vanished"
	// Renamed is a rollout that renames the container that elects.
	Renamed Event = "renamed"
)

// Draw returns the story of a seed.
func Draw(seed int) Story {
	var pairs [][2]Event
	events := []Event{Rollout, SameLease, OwnLease, Replaced, ScaledToZero, Vanished, Renamed}
	for i, first := range events {
		for _, second := range events[i:] {
			pairs = append(pairs, [2]Event{first, second})
		}
	}
	pair := deal(seed, pairs...)
	if isSwapped := deal(seed, false, true); isSwapped {
		slices.Reverse(pair[:])
	}
	return Story{
		Seed:      seed,
		Kind:      deal(seed, Deployment, Deployment, DaemonSet, StatefulSet, StatefulSet),
		Labels:    deal(seed, App, Kubebuilder, Mesh, Helm, Crossplane),
		Pod:       deal(seed, Alone, Proxy, OneBinary, TwoLeases, Extender),
		Neighbour: deal(seed, Nobody, Nobody, Namesake, Canary, Green, Stranger),
		Election:  deal(seed, ClientGo, ClientGo, NoAcquireTime, InKubeSystem),
		Adoption:  deal(seed, All, ByWorkload, ByLease),
		Events:    pair,
	}
}

// deal takes a card from a deck that is shuffled whenever it is used up, so that a few consecutive seeds from 1 on have every card.
func deal[T any](seed int, deck ...T) T {
	round, position := uint64(seed-1)/uint64(len(deck)), uint64(seed-1)%uint64(len(deck))
	ofDeck := fnv.New64a()
	fmt.Fprint(ofDeck, deck)
	return deck[rand.New(rand.NewPCG(round, ofDeck.Sum64())).Perm(len(deck))[position]]
}

// String returns the story's name, such as "story/7/deployment/mesh/proxy/nobody/client-go/all/rollout,vanished".
func (s Story) String() string {
	return fmt.Sprintf("story/%d/%s/%s/%s/%s/%s/%s/%s,%s", s.Seed, s.Kind, s.Labels, s.Pod, s.Neighbour, s.Election, s.Adoption, s.Events[0], s.Events[1])
}
