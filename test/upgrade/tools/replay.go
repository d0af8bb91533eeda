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

package tools

import (
	"cmp"
	"slices"
	"time"

	"github.com/blang/semver/v4"
)

// Cluster is one component of a control plane, with a replica on each of Nodes. The first of them leads.
type Cluster interface {
	Now() time.Duration
	Wait(time.Duration)
	Cordon(node string, cordoned bool)
	// Connect says whether the node's replica and its kubelet reach a kube-apiserver.
	Connect(node string, connected bool)
	// Replace gives the node a static Pod of that version, in place of the one that it may have.
	Replace(node, version string)
	// Remove ends the node without notice, and deletes its objects.
	Remove(node string)
	// Terms returns all times in which a replica has worked as the leader, in order.
	Terms() []Span
}

// Span is a time in which a process of that version ran.
type Span struct {
	Version    string
	Start, End time.Duration
}

// Result is what an upgrade has cost.
type Result struct {
	// TooNew is the time in which the leader was of a newer minor release than a kube-apiserver in service.
	TooNew, Leaderless, Overlap time.Duration
	// Changes counts the new leaders.
	Changes int
}

type replay struct {
	Cluster
	change Change
	// serving has the kube-apiserver of each node, and served those that have stopped.
	serving map[string]Span
	served  []Span
}

// Play upgrades the cluster.
func (t Tool) Play(c Cluster, change Change) Result {
	r, began := &replay{Cluster: c, change: change, serving: map[string]Span{}}, c.Now()
	for _, node := range Nodes {
		r.serve(node, change.From)
	}
	t.steps(r)
	r.Wait(2 * stepTime)
	for node := range r.serving {
		r.serve(node, "")
	}
	// The last leader may not have noted its work until now.
	return judge(r.Terms(), r.served, began, r.Now()-time.Second)
}

// serve records the version of the node's kube-apiserver from now on; "" for none.
func (r *replay) serve(node, version string) {
	if last, ran := r.serving[node]; ran {
		last.End = r.Now()
		r.served = append(r.served, last)
		delete(r.serving, node)
	}
	if version != "" {
		r.serving[node] = Span{Version: version, Start: r.Now()}
	}
}

func (r *replay) stopAPIServer(node string) {
	r.serve(node, "")
	r.Connect(node, false)
}

func (r *replay) restartAPIServer(node, version string) {
	r.stopAPIServer(node)
	r.Wait(restartTime)
	r.serve(node, version)
	r.Connect(node, true)
	r.Wait(stepTime)
}

func (r *replay) replaceComponent(node string) {
	r.Replace(node, r.change.To)
	r.Wait(stepTime)
}

func (r *replay) join(node string) {
	r.serve(node, r.change.To)
	r.replaceComponent(node)
}

// judge looks at every moment between two times.
func judge(terms, apiServers []Span, from, to time.Duration) (result Result) {
	const step = 10 * time.Millisecond
	for _, t := range terms {
		if t.Start > from {
			result.Changes++
		}
	}
	for at := from; at < to; at += step {
		switch leaders := minorsAt(terms, at); {
		case len(leaders) == 0:
			result.Leaderless += step
		case len(leaders) > 1:
			result.Overlap += step
		case slices.ContainsFunc(minorsAt(apiServers, at), func(minor uint64) bool { return minor < leaders[0] }):
			result.TooNew += step
		}
	}
	return result
}

func minorsAt(spans []Span, at time.Duration) (minors []uint64) {
	for _, s := range spans {
		if s.Start <= at && at < s.End {
			minors = append(minors, semver.MustParse(s.Version).Minor)
		}
	}
	return minors
}

// Median returns the median of each figure, and the longest overlap.
func Median(results []Result) Result {
	return Result{
		TooNew:     median(results, func(r Result) time.Duration { return r.TooNew }),
		Leaderless: median(results, func(r Result) time.Duration { return r.Leaderless }),
		Changes:    median(results, func(r Result) int { return r.Changes }),
		Overlap:    slices.MaxFunc(results, func(a, b Result) int { return cmp.Compare(a.Overlap, b.Overlap) }).Overlap,
	}
}

func median[T cmp.Ordered](results []Result, of func(Result) T) T {
	var all []T
	for _, r := range results {
		all = append(all, of(r))
	}
	slices.Sort(all)
	return all[len(all)/2]
}
