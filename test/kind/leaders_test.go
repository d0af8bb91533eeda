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

package kind

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"

	"github.com/lease-coordinator/coordinator/test/e2e/compatibility"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/kind/cluster"
)

// leaders takes down who holds which Lease, from the moment it was made. It sees every write, since the one API server of
// these clusters does not restart.
type leaders struct {
	mu sync.Mutex
	// terms are of each lease, by "namespace/name". A lease that nobody holds adds none.
	terms map[string][]term
	// told is how its holder was told to make room, if it ever was.
	told map[string]compatibility.Outcome
}

// term is of one holder.
type term struct {
	holder string
	// since is when this was seen here.
	since time.Time
}

// followLeaders returns once it knows all leases, and goes on until the test ends.
func followLeaders(t *testing.T, client kubernetes.Interface) *leaders {
	t.Helper()
	l := &leaders{terms: map[string][]term{}, told: map[string]compatibility.Outcome{}}
	factory := informers.NewSharedInformerFactory(client, 0)
	informer := factory.Coordination().V1().Leases().Informer()
	handler, err := informer.AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc:    l.see,
		UpdateFunc: func(_, object any) { l.see(object) },
	})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	factory.StartWithContext(ctx)
	t.Cleanup(func() {
		cancel()
		factory.Shutdown()
	})
	if !cache.WaitForCacheSync(ctx.Done(), handler.HasSynced) {
		t.Fatal("the leases could not be listed")
	}
	return l
}

func (l *leaders) see(object any) {
	lease, ok := object.(*coordinationv1.Lease)
	if !ok || lease.Spec.HolderIdentity == nil || *lease.Spec.HolderIdentity == "" {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	key := lease.Namespace + "/" + lease.Name
	if told := compatibility.OutcomeOf(lease); told != "" {
		l.told[key] = told
	}
	terms := l.terms[key]
	if n := len(terms); n == 0 || terms[n-1].holder != *lease.Spec.HolderIdentity {
		l.terms[key] = append(terms, term{*lease.Spec.HolderIdentity, time.Now()})
	}
}

// of returns all terms of a lease so far.
func (l *leaders) of(lease string) []term {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.terms[lease])
}

// wait waits until a lease has had more than n terms, and returns the last.
func (l *leaders) wait(t *testing.T, lease string, n int, within time.Duration) term {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), within)
	defer cancel()
	if err := framework.WaitFor(ctx, fmt.Sprintf("leader %d of %s", n+1, lease), func(context.Context) (bool, error) {
		return len(l.of(lease)) > n, nil
	}); err != nil {
		t.Fatalf("%v; so far %v", err, l.of(lease))
	}
	terms := l.of(lease)
	return terms[len(terms)-1]
}

// keep fails the test if one of the leases changes hands while f runs.
func (l *leaders) keep(t *testing.T, leases []string, f func()) {
	t.Helper()
	before := map[string]int{}
	for _, lease := range leases {
		if before[lease] = len(l.of(lease)); before[lease] == 0 {
			t.Fatalf("nobody leads %s", lease)
		}
	}
	f()
	for _, lease := range leases {
		if terms := l.of(lease)[before[lease]-1:]; len(terms) > 1 {
			t.Errorf("%s changed hands: %v", lease, terms)
		}
	}
}

// tells has docs/reference/compatibility.md say how leadership of a lease moved on a cluster of kind.
func tells(t *testing.T, c *cluster.Cluster, version string, by compatibility.Coordinator, of compatibility.Candidates, told compatibility.Outcome) {
	t.Helper()
	fact := compatibility.Fact{Version: minor(version), Coordinator: by, Candidates: of, Outcome: told}
	var err error
	fact.FieldsKept, fact.Kinds, err = framework.Served(t.Context(), c.Config(), "default")
	must(t, err)
	t.Attr(compatibility.Attribute, fact.Value())
}
