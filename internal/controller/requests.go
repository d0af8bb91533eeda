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

package controller

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
)

// maxRequests bounds the requests of one kind that are under way at a time.
const maxRequests = 128

// maxAdoptions is the same for the first write to an adopted Lease. Thousands of those may be due at once. At full speed they would
// leave the watch behind, so that each is based on an outdated renewal, and fails.
const maxAdoptions = 8

// requests makes requests in the background, each in its turn, so that nobody waits for them. A namespace may have as
// many under way as there are free places left: however many of its requests hang, half of maxRequests is left for the
// others, a quarter if two namespaces hang, and so on. The zero value is ready for use.
type requests struct {
	// places is how many may be in flight; 0 is maxRequests.
	places int

	mu sync.Mutex
	// underWay counts the requests under way by namespace, and total all of them.
	underWay map[string]int
	total    int
	// urgent ones take precedence over the others.
	urgent, others turns
}

// turns are the waiting requests. Namespaces take turns, and each has its requests made in order.
type turns struct {
	namespaces []string
	waiting    map[string][]func()
}

// do makes the request as soon as it may begin. request returns how long it must
// not be repeated. After that, then is called.
func (r *requests) do(namespace string, urgent bool, request func() (rest time.Duration), then func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.underWay == nil {
		r.underWay = map[string]int{}
	}
	to := &r.others
	if urgent {
		to = &r.urgent
	}
	to.add(namespace, func() {
		rest := recovered(request)
		r.end(namespace)
		if rest > 0 {
			time.AfterFunc(rest, then)
		} else {
			then()
		}
	})
	r.begin()
}

// recovered makes the request and logs a panic, as controller-runtime does for reconcilers: a lease that this program
// cannot handle must not end the coordination of all others.
func recovered(request func() time.Duration) (rest time.Duration) {
	defer func() {
		if panicked := recover(); panicked != nil {
			for _, handle := range utilruntime.PanicHandlers {
				handle(context.Background(), panicked)
			}
			rest = time.Minute
		}
	}()
	return request()
}

func (r *requests) end(namespace string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.underWay[namespace]--; r.underWay[namespace] == 0 {
		delete(r.underWay, namespace)
	}
	r.total--
	r.begin()
}

// begin begins all requests that may begin.
func (r *requests) begin() {
	places := cmp.Or(r.places, maxRequests)
	may := func(namespace string) bool { return r.underWay[namespace] < places-r.total }
	for r.total < places {
		namespace, request := r.urgent.next(may)
		if request == nil {
			if namespace, request = r.others.next(may); request == nil {
				return
			}
		}
		r.underWay[namespace]++
		r.total++
		go request()
	}
}

func (t *turns) add(namespace string, request func()) {
	if t.waiting == nil {
		t.waiting = map[string][]func(){}
	}
	if len(t.waiting[namespace]) == 0 {
		t.namespaces = append(t.namespaces, namespace)
	}
	t.waiting[namespace] = append(t.waiting[namespace], request)
}

// next removes and returns the next request of a namespace that may begin one; nil if there is none.
func (t *turns) next(may func(namespace string) bool) (string, func()) {
	i := slices.IndexFunc(t.namespaces, may)
	if i < 0 {
		return "", nil
	}
	namespace := t.namespaces[i]
	t.namespaces = slices.Delete(t.namespaces, i, i+1)
	waiting := t.waiting[namespace]
	if len(waiting) == 1 {
		delete(t.waiting, namespace)
	} else {
		t.waiting[namespace] = waiting[1:]
		t.namespaces = append(t.namespaces, namespace)
	}
	return namespace, waiting[0]
}
