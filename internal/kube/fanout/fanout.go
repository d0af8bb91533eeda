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

// Package fanout sends independent requests concurrently, a bounded number at a time, so that a command on a slow API server does not
// wait for each in turn. It is for commands that run once. It does not retry, cache or watch.
package fanout

import (
	"sync"

	"golang.org/x/sync/errgroup"
)

// Limit is the usual number of requests that one step of a command has in flight.
const Limit = 16

// All runs the functions concurrently, and returns when all have returned.
func All(functions ...func()) {
	var running sync.WaitGroup
	for _, f := range functions {
		running.Go(f)
	}
	running.Wait()
}

// Map calls do for each item, with at most limit calls at a time, and returns the results in the order of the items. The calls start in
// that order. limit must be positive.
func Map[Item, Result any](limit int, items []Item, do func(Item) Result) []Result {
	results := make([]Result, len(items))
	var calls errgroup.Group
	calls.SetLimit(limit)
	for i, item := range items {
		calls.Go(func() error {
			results[i] = do(item)
			return nil
		})
	}
	_ = calls.Wait() // No call fails.
	return results
}
