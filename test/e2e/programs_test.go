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

package e2e

import (
	"context"
	"encoding/json"
	"slices"
	"sync"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// Programs that know nothing of elections, three replicas of each: wrapped by `candidate exec`, or beside `candidate sidecar`.
// Their own stamps tell who worked when.
func TestPrograms(t *testing.T) {
	t.Parallel()
	// They mostly wait, and so share the place that one test has among those that run at once.
	var stories sync.WaitGroup
	defer stories.Wait()
	for _, story := range []struct {
		name string
		play func(*arena)
	}{
		{"exec through kills and stops", execLife},
		{"exec without the API", execOutages},
		{"sidecar through stops", sidecarLife},
		{"sidecar through 20 failovers", sidecarFailovers},
		{"sidecar without the API", sidecarOutages},
	} {
		stories.Go(func() {
			t.Run(story.name, func(t *testing.T) { story.play(newArena(t, framework.GateOff)) })
		})
	}
}

// shortDurations are those of short, for programs that use them as they are.
var shortDurations = []string{
	"--lease-duration=" + shortLease.String(), "--renew-deadline=" + shortRenew.String(), "--retry-period=" + shortRetry.String(),
}

// waitWork waits until one of the workers works, and returns it.
func (a *arena) waitWork(within time.Duration, among ...*framework.Candidate) *framework.Candidate {
	a.Helper()
	ctx, cancel := context.WithTimeout(a.ctx, within)
	defer cancel()
	from := framework.Monotonic()
	var found *framework.Candidate
	if err := framework.WaitFor(ctx, "work", func(context.Context) (bool, error) {
		for _, w := range among {
			last, err := w.LastWork()
			if err != nil || last > from {
				found = w
				return true, err
			}
		}
		return false, nil
	}); err != nil {
		var names []string
		for _, w := range among {
			names = append(names, w.Name())
		}
		a.Fatalf("none of %v works within %s: %v", names, within, err)
	}
	return found
}

// others returns all workers but one.
func others(all []*framework.Candidate, but *framework.Candidate) []*framework.Candidate {
	return slices.DeleteFunc(slices.Clone(all), func(w *framework.Candidate) bool { return w == but })
}

// handTo has a candidate preferred until its worker works. That is planned: the leader has to make way.
func (a *arena) handTo(w *framework.Candidate) {
	a.Helper()
	from := framework.Monotonic()
	a.prefer(w.Identity, "1", w.Name()+" works", func() bool {
		last, err := w.LastWork()
		a.must(err)
		return last > from
	})
	a.prioritize(w.Identity, nil)
}

// prefer gives a candidate a priority until something is so, also if it registers anew meanwhile.
func (a *arena) prefer(name, priority, until string, is func() bool) {
	a.Helper()
	a.eventually(until, func() bool {
		a.prioritize(name, priority)
		return is()
	})
}

// prioritize gives a candidate a priority, or none, if it is there.
func (a *arena) prioritize(name string, priority any) {
	a.Helper()
	patch, err := json.Marshal(map[string]any{"metadata": map[string]any{"annotations": map[string]any{v1alpha1.PriorityAnnotation: priority}}})
	a.must(err)
	a.must(client.IgnoreNotFound(a.cluster.Client().Patch(a.ctx, a.candidateObject(name), client.RawPatch(types.MergePatchType, patch))))
}

// nextTerm waits until somebody works in a later term than the one with that token, and returns who. It may be the same one, if
// it was started again.
func (a *arena) nextTerm(token uint64, within time.Duration, among ...*framework.Candidate) *framework.Candidate {
	a.Helper()
	ctx, cancel := context.WithTimeout(a.ctx, within)
	defer cancel()
	a.must(framework.WaitFor(ctx, "another term", func(context.Context) (bool, error) { return a.token() > token, nil }))
	return a.waitWork(slack, among...)
}

// idle returns the longest time since that moment in which none of the workers worked.
func (a *arena) idle(since time.Duration, workers ...*framework.Candidate) time.Duration {
	a.Helper()
	spans, err := framework.Work(workers...)
	a.must(err)
	var longest, end time.Duration
	for _, s := range spans {
		if s.Start > since && end > 0 {
			longest = max(longest, s.Start-end)
		}
		end = max(end, s.End)
	}
	return longest.Round(time.Millisecond)
}
