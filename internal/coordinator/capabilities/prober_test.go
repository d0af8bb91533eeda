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

package capabilities

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"
	authorizationv1 "k8s.io/api/authorization/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"

	"github.com/lease-coordinator/coordinator/internal/kube/discovery"
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
	"github.com/lease-coordinator/coordinator/internal/kube/rbac"
)

// server is an API server, and the Worker that is told about it.
type server struct {
	mu sync.Mutex
	// versions are those of coordination.k8s.io that have LeaseCandidates.
	versions []string
	// denied is the verb that the coordinator may not use.
	denied string
	// probes counts the requests for versions.
	probes int

	following string
	notes     []string
}

// set changes what the server does.
func (s *server) set(change func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	change()
}

func (s *server) get(_ context.Context, path string) ([]byte, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	name, isVersion := strings.CutPrefix(path, "/apis/coordination.k8s.io/")
	switch {
	case path == "/apis/coordination.k8s.io":
		s.probes++
		var group metav1.APIGroup
		for _, v := range s.versions {
			group.Versions = append(group.Versions, metav1.GroupVersionForDiscovery{Version: v})
		}
		return json.Marshal(group)
	case isVersion && slices.Contains(s.versions, name):
		return json.Marshal(metav1.APIResourceList{APIResources: []metav1.APIResource{{Name: "leasecandidates"}}})
	}
	return nil, apierrors.NewNotFound(schema.GroupResource{}, path)
}

// Rules implements access.Reviews: nothing can be listed.
func (s *server) Rules(context.Context, string) ([]authorizationv1.ResourceRule, error) {
	return nil, nil
}

// Allowed implements access.Reviews.
func (s *server) Allowed(_ context.Context, what authorizationv1.ResourceAttributes) (bool, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return what.Verb != s.denied, nil
}

// KeepFields implements Worker.
func (s *server) KeepFields(kept bool) bool { return kept }

// Follow implements Worker.
func (s *server) Follow(_ context.Context, kinds []leaseapi.CandidateKind) []leaseapi.CandidateKind {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.following = namesOf(kinds)
	return nil
}

// Changed implements Worker.
func (s *server) Changed(_ context.Context, note string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.notes = append(s.notes, note)
}

// probe runs a prober until the test ends, and returns its error.
func (s *server) probe(t *testing.T) (*Prober, <-chan error) {
	api := fake.NewClientset()
	api.PrependReactor("create", "leases", func(action clienttesting.Action) (bool, runtime.Object, error) {
		// This is a dry run, but the fake would store it.
		return true, action.(clienttesting.CreateAction).GetObject(), nil
	})
	p := NewProber()
	p.Discovery, p.Leases, p.Reviews = discovery.NewDiscovery(s.get), api.CoordinationV1(), s
	p.Scope = func() rbac.Scope { return rbac.Scope{Lock: types.NamespacedName{Namespace: "ns", Name: "lock"}} }
	p.Worker, p.Logger = s, logr.Discard()
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- p.Start(ctx) }()
	t.Cleanup(func() {
		cancel()
		synctest.Wait()
	})
	return p, ended
}

// pass lets that much virtual time pass.
func pass(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}

// Work begins as soon as possible, continues when a right is lost, and adapts to the API server.
func TestProber(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &server{}
		p, _ := s.probe(t)
		if !errors.Is(p.Problem(), errStarting) || p.Found() != nil {
			t.Errorf("before it has asked: %v, %v", p.Problem(), p.Found())
		}
		expect := func(when string, usable bool, following, problem string) {
			t.Helper()
			s.mu.Lock()
			defer s.mu.Unlock()
			isUsable := false
			select {
			case <-p.Usable():
				isUsable = true
			default:
			}
			if isUsable != usable || s.following != following {
				t.Errorf("%s: usable %t, follows %q", when, isUsable, s.following)
			}
			if err := p.Problem(); (err != nil) != (problem != "") || err != nil && !strings.Contains(err.Error(), problem) {
				t.Errorf("%s: problem %v", when, err)
			}
		}
		pass(time.Minute)
		expect("no candidates", false, "", "serves no LeaseCandidate")
		s.set(func() { s.versions, s.denied = []string{"v1beta1"}, "patch" })
		pass(retryPeriod)
		expect("no right to write", false, "", "patch leases.coordination.k8s.io")
		s.set(func() { s.denied = "" })
		pass(retryPeriod)
		expect("all is there", true, "v1beta1", "")

		// A check notices that a right was lost, and the work goes on, even with only one of two kinds.
		s.set(func() { s.denied = "delete" })
		pass(checkPeriod)
		expect("a permission is lost", true, "v1beta1", "delete leasecandidates")
		s.set(func() { s.denied = "" })
		pass(retryPeriod)
		expect("it is back", true, "v1beta1", "")

		// In a quiet cluster, only one check in several is a probe. A requested probe comes at once.
		s.set(func() { s.probes = 0 })
		pass(checksPerProbe * checkPeriod)
		s.set(func() {
			if s.probes != 1 {
				t.Errorf("%d probes in %s", s.probes, checksPerProbe*checkPeriod)
			}
			s.versions = []string{"v1"}
		})
		p.Wake()
		pass(shortestPause)
		expect("another version", true, "v1", "")
		// Only changes are reported, not the usual state.
		if len(s.notes) != 1 || !strings.HasSuffix(s.notes[0], "candidates: coordination.k8s.io/v1 LeaseCandidate") {
			t.Errorf("told %q", s.notes)
		}
	})
}
