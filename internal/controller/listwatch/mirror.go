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

// Mirror is a Store that caches a T for each object. All callbacks must be set, and must not retain or modify the maps they receive.
type Mirror[T any] struct {
	// Keep converts an object to the value to cache. It returns nil to skip the object.
	Keep func(client.Object) *T
	// Listed is called after each list with the old and the new contents of the cache. before is nil for the first list.
	Listed func(before, after map[types.NamespacedName]*T)
	// Changed is called for each watch event. before is nil for a new object. For a deleted object, after is its last state.
	Changed func(before, after *T, deleted bool)

	mu      sync.RWMutex
	objects map[types.NamespacedName]*T
}

// Get returns the cached value for the key, or nil. listed is false until the first list has completed. Get is safe for concurrent use.
func (m *Mirror[T]) Get(key types.NamespacedName) (_ *T, listed bool) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.objects[key], m.objects != nil
}

// Replace implements Store.
func (m *Mirror[T]) Replace(list iter.Seq2[client.Object, error]) error {
	before := m.objects
	after := make(map[types.NamespacedName]*T, len(m.objects))
	for object, err := range list {
		if err != nil {
			return err
		}
		if kept := m.Keep(object); kept != nil {
			after[client.ObjectKeyFromObject(object)] = kept
		}
	}
	m.mu.Lock()
	m.objects = after
	m.mu.Unlock()
	m.Listed(before, after)
	return nil
}

// Apply implements Store.
func (m *Mirror[T]) Apply(object client.Object, deleted bool) {
	key := client.ObjectKeyFromObject(object)
	after := m.Keep(object)
	if after == nil {
		return
	}
	m.mu.Lock()
	before := m.objects[key]
	if m.objects[key] = after; deleted {
		delete(m.objects, key)
	}
	m.mu.Unlock()
	m.Changed(before, after, deleted)
}
