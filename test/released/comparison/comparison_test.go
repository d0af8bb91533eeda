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

// Package comparison checks that today's plugin gives the last release's answers about the same clusters. explain and plan run the rules of
// the election, so this compares the coordinator's decisions too. Of texts for people, it compares only which Leases and containers they name.
package comparison

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	ctrllog "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/internal/generated"
	"github.com/lease-coordinator/coordinator/test/internal/generated/story"
)

var (
	from = flag.String("from", "", "compare with this commit instead of the last release, and print intended differences too")
	to   = flag.String("to", "", "compare this commit instead of the working tree")

	first   = flag.Int("first", 1, "the seed of the first story")
	stories = flag.Int("stories", landingStories, "the number of stories")
	verbose = flag.Bool("transcript", false, "log each command of a story, and its output")
)

// landingStories is the number of stories that have every pair of events, in one order or the other.
const landingStories = 28

func TestMain(m *testing.M) {
	ctrllog.SetLogger(logr.Discard())
	os.Exit(framework.Main(m))
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// leaseDuration is long enough that no leader looks late, however slowly its cluster is stored.
const leaseDuration = 4 * time.Minute

func TestSameAnswersAsTheLastRelease(t *testing.T) {
	released, today := pluginAt(t, *from), plugin(workingTree)
	if *to != "" {
		today = pluginAt(t, *to)
	}
	// Memory is cheaper than time here, also for the API servers.
	t.Setenv("GOGC", "400")
	defer debug.SetGCPercent(debug.SetGCPercent(400))
	v := &verdict{meant: intended{}}
	hasLandingStories := *first == 1 && *stories == landingStories
	if *from == "" {
		v.meant = readIntended(t, !hasLandingStories)
	}
	// Each API server has one cluster or story at a time, since an administrator sees all namespaces and the one lock.
	ofClusters, ofStories := framework.New(t, framework.Options{NoAudit: true}), framework.New(t, framework.Options{NoAudit: true})
	server, err := generated.Install(t.Context(), ofClusters, generated.All()...)
	must(t, err)
	th := &theatre{config: ofStories.Nodes[0].Config(), succeeded: map[string]bool{}}
	th.server, err = story.Install(t.Context(), ofStories)
	must(t, err)

	var both sync.WaitGroup
	both.Go(func() {
		for _, c := range generated.All() {
			t.Run(c.String(), func(t *testing.T) { v.judge(t, compare(t, server, ofClusters.Nodes[0].Config(), c, released, today)) })
		}
	})
	both.Go(func() {
		for i := range *stories {
			s := story.Draw(*first + i)
			t.Run(s.String(), func(t *testing.T) { v.judge(t, th.compare(t, s, released, today)) })
		}
	})
	both.Wait()

	if len(v.unexplained) > 0 {
		t.Errorf("%d differences, by kind:\n%s", len(v.unexplained), summary(v.unexplained))
	}
	if isLanding := hasLandingStories && v.compared == len(generated.All())+landingStories; !isLanding {
		return
	}
	if unused := v.meant.unused(); len(unused) > 0 {
		t.Errorf("%s lists differences that do not exist:\n%s", intendedFile, strings.Join(unused, "\n"))
	}
	if unanswered := th.unanswered(); len(unanswered) > 0 {
		t.Errorf("no plugin answers %q in any story", unanswered)
	}
}

// verdict collects the differences of all clusters and stories.
type verdict struct {
	mu          sync.Mutex
	meant       intended
	compared    int
	unexplained []difference
}

// judge fails the test of one cluster or story unless all its differences are intended.
func (v *verdict) judge(t *testing.T, found []difference) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.compared++
	var lines []string
	for _, d := range found {
		if !v.meant.explains(d.String()) {
			v.unexplained = append(v.unexplained, d)
			lines = append(lines, d.String())
		}
	}
	if len(lines) > 0 {
		slices.Sort(lines)
		t.Errorf("mend these differences from the release, or explain them in the changelog and list them in %s:\n%s", intendedFile, strings.Join(lines, "\n"))
	}
}

// compare stores a cluster, asks both plugins each user's questions, and returns the differences.
func compare(t *testing.T, server *generated.Server, config *rest.Config, c generated.Cluster, released, today plugin) (found []difference) {
	objects, lock := store(t, server, c)
	// By then, no replica has just appeared.
	now := time.Now().Add(time.Minute).Truncate(time.Second)
	newUser := func(objects []client.Object, flags ...string) user {
		p := newProxy(t, config, stopped(now))
		return user{saved: save(t, server, objects), live: append(flags, "--kubeconfig="+p.kubeconfig, "--namespace="+c.Namespace()), now: now, proxy: p}
	}
	users := map[string]user{"admin": newUser(append(objects, lock))}
	if c.HasTenant() {
		tenant := newUser(slices.DeleteFunc(slices.Clone(objects), func(o client.Object) bool { return o.GetNamespace() == "" }), asTenant)
		tenant.isTenant = true
		users["tenant"] = tenant
	}
	var mu sync.Mutex
	var errs []error
	var asking sync.WaitGroup
	for name, u := range users {
		asking.Go(func() {
			for _, q := range u.questions(c) {
				changes, err := q.compare(t.Context(), u.proxy.counting(released), u.proxy.counting(today))
				mu.Lock()
				errs = append(errs, err)
				for _, change := range changes {
					found = append(found, difference{c.String(), name + " " + q.name, change})
				}
				mu.Unlock()
			}
		})
	}
	asking.Wait()
	if err := errors.Join(errs...); err != nil {
		t.Error(err)
	}
	return found
}

// store stores a cluster for the length of the test.
func store(t *testing.T, server *generated.Server, c generated.Cluster) (objects []client.Object, lock client.Object) {
	ctx := context.WithoutCancel(t.Context())
	objects, err := server.Store(ctx, c, leaseDuration)
	must(t, err)
	lock, err = c.Lock(time.Now(), leaseDuration)
	must(t, err)
	must(t, server.Create(ctx, lock))
	t.Cleanup(func() { must(t, errors.Join(server.Remove(ctx, c), server.API.Delete(ctx, lock))) })
	return objects, lock
}

// save writes the objects to a file, and returns the flag that reads it.
func save(t *testing.T, server *generated.Server, objects []client.Object) []string {
	var dump bytes.Buffer
	for _, object := range objects {
		kind, err := server.API.GroupVersionKindFor(object)
		must(t, err)
		object.GetObjectKind().SetGroupVersionKind(kind)
		// kubectl leaves them out too.
		object.SetManagedFields(nil)
		// Ages break ties, and which objects were stored within the same second is chance.
		object.SetCreationTimestamp(objects[0].GetCreationTimestamp())
		must(t, json.NewEncoder(&dump).Encode(object))
	}
	file := filepath.Join(t.TempDir(), "objects.json")
	must(t, os.WriteFile(file, dump.Bytes(), 0o600))
	return []string{"--filename=" + file}
}
