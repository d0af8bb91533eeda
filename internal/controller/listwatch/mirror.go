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

package listwatch

import (
	"iter"
	"sync"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Mirror is a Store that keeps a T for each object. Its functions must be set, and must not keep or change the maps.
type Mirror[T any] struct {
	// Keep returns what is kept of an object; nil to leave the object out.
	Keep func(client.Object) *T
	// Listed is called with what was kept before a list, which is nil the first time, and after it.
	Listed func(before, after map[types.NamespacedName]*T)
	// Changed is called with each change that the watch shows. before is nil for a new object. For a deleted one, after is its last state.
	Changed func(before, after *T, deleted bool)

	mu  sync.RWMutex
	all map[types.NamespacedName]*T
}

// Get returns what is kept of an object; nil if there is none. listed is false until there has been a list. It is safe for concurrent use.
func (m *Mirror[T]) Get(key types.NamespacedName) (_ *T, listed bool) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.all[key], m.all != nil
}

// Replace implements Store.
func (m *Mirror[T]) Replace(list iter.Seq2[client.Object, error]) error {
	before := m.all
	after := make(map[types.NamespacedName]*T, len(m.all))
	for object, err := range list {
		if err != nil {
			return err
		}
		if kept := m.Keep(object); kept != nil {
			after[client.ObjectKeyFromObject(object)] = kept
		}
	}
	m.mu.Lock()
	m.all = after
	m.mu.Unlock()
	m.Listed(before, after)
	return nil
}

// See implements Store.
func (m *Mirror[T]) See(object client.Object, deleted bool) {
	key := client.ObjectKeyFromObject(object)
	after := m.Keep(object)
	if after == nil {
		return
	}
	m.mu.Lock()
	before := m.all[key]
	if m.all[key] = after; deleted {
		delete(m.all, key)
	}
	m.mu.Unlock()
	m.Changed(before, after, deleted)
}
