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

package framework

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"sync"
	"testing"
	"time"
)

// ArtifactsEnv names the environment variable that says where to keep the logs
// and the timeline of failed tests. Default: the folder "artifacts" in the repository.
const ArtifactsEnv = "LEASE_COORDINATOR_ARTIFACTS"

// StartTimeout bounds how long a cluster may take to start.
const StartTimeout = 60 * time.Second

// New returns a cluster that the test has to itself until it ends. If the test has failed by then, all logs go to the artifacts folder.
//
// The servers may have served earlier tests. Only their metrics and resourceVersions show that.
func New(t testing.TB, opts Options) *Cluster {
	t.Helper()
	return thePool.lend(t, opts)
}

// NeedsRelease skips the test on a Kubernetes before 1.minor. The reason names what that lacks.
func NeedsRelease(t testing.TB, minor int, reason string) {
	t.Helper()
	binaries, err := FindBinaries(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if binaries.Minor() < minor {
		t.Skipf("it needs Kubernetes 1.%d for %s, and this is %s; make test-e2e K8S=1.%[1]d runs it", minor, reason, binaries.Version())
	}
}

// Flavour is a kind of cluster that tests can share.
type Flavour string

// The flavours.
const (
	// GateOn has coordinated leader election on: the in-tree coordinator runs.
	GateOn Flavour = "gate-on"
	// GateOff has it off, with LeaseCandidates served.
	GateOff Flavour = "gate-off"
)

func (f Flavour) options() Options {
	return Options{CoordinatedLeaderElection: f == GateOn}
}

type sharedCluster struct {
	once    sync.Once
	cluster *Cluster
	err     error
}

var shared struct {
	mu       sync.Mutex
	clusters map[Flavour]*sharedCluster
}

// Shared returns the cluster of one node that all tests of this binary which
// ask for that flavour share, started when the first one asks. It lives until
// Main ends. Tests keep apart by namespaces, see NewNamespace; those that use
// real components or disturb the control plane need a cluster of their own.
func Shared(t testing.TB, flavour Flavour) *Cluster {
	t.Helper()
	shared.mu.Lock()
	if shared.clusters == nil {
		shared.clusters = map[Flavour]*sharedCluster{}
	}
	s := shared.clusters[flavour]
	if s == nil {
		s = &sharedCluster{}
		shared.clusters[flavour] = s
	}
	shared.mu.Unlock()
	s.once.Do(func() {
		// It outlives the test that happens to be first.
		s.cluster, s.err = startInTurn(context.WithoutCancel(t.Context()), flavour.options())
		if s.err == nil {
			s.err = errors.Join(s.cluster.Etcd.Favour(), s.cluster.Nodes[0].APIServer.Favour())
		}
	})
	if s.err != nil {
		t.Fatalf("starting the shared cluster: %v", s.err)
	}
	if lost := s.cluster.lost(); len(lost) > 0 {
		// Main says with what words. A coordinator is there again.
		t.Logf("the %s cluster that tests share has lost processes: %q", flavour, lost)
	}
	t.Cleanup(func() { s.cluster.keepIfFailed(t) })
	return s.cluster
}

// NewNamespace creates a namespace for one test.
func NewNamespace(t testing.TB, c *Cluster) string {
	t.Helper()
	ns, err := c.CreateNamespace(t.Context(), "e2e")
	if err != nil {
		t.Fatal(err)
	}
	return ns
}

// lost says which processes that were to be there all the time have ended by themselves, by their names.
func (c *Cluster) lost() map[string]string {
	c.mu.Lock()
	defer c.mu.Unlock()
	lost := map[string]string{}
	for _, p := range c.processes {
		if how := p.lost(); how != "" {
			lost[p.Name()] = how + "\n" + p.LogTail(lastWords)
		}
	}
	return lost
}

// lastWords is how many lines are shown of the log of a process that is lost.
const lastWords = 40

// Main is for TestMain: it runs the tests and stops the clusters that are left. It fails if a shared one has lost a process, since
// whatever crashed there would have crashed at a user's.
//
//	func TestMain(m *testing.M) { os.Exit(framework.Main(m)) }
func Main(m *testing.M) int {
	delays, err := defaultDelays()
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 2
	}
	if delays.Max > 0 {
		fmt.Println("coordinators and recorders are delayed:", delays)
	}
	sb, err := theSandbox()
	if err == nil {
		err = os.Setenv("KUBECACHEDIR", sb.kubectlCache())
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 2
	}
	code := m.Run()
	shared.mu.Lock()
	defer shared.mu.Unlock()
	ctx, cancel := context.WithTimeout(context.Background(), StartTimeout)
	defer cancel()
	var wg sync.WaitGroup
	for flavour, s := range shared.clusters {
		if s.cluster == nil {
			continue
		}
		for _, how := range s.cluster.lost() {
			fmt.Fprintf(os.Stderr, "--- FAIL: the %s cluster that tests share: %s\n", flavour, how)
			code = max(code, 1)
		}
		wg.Go(func() {
			if err := s.cluster.Stop(ctx); err != nil {
				fmt.Fprintf(os.Stderr, "stopping the %s cluster: %v\n", flavour, err)
			}
		})
	}
	if err := thePool.shrink(ctx, 0); err != nil {
		fmt.Fprintf(os.Stderr, "stopping the idle clusters: %v\n", err)
	}
	wg.Wait()
	return code
}

var unsafeInPath = regexp.MustCompile(`[^A-Za-z0-9._-]+`)

// ArtifactsDir is where the artifacts of something called name belong.
func ArtifactsDir(name string) (string, error) {
	dir := os.Getenv(ArtifactsEnv)
	if dir == "" {
		root, err := RepositoryRoot()
		if err != nil {
			return "", err
		}
		dir = filepath.Join(root, "artifacts")
	}
	return filepath.Join(dir, unsafeInPath.ReplaceAllString(name, "_")), nil
}

func (c *Cluster) keepIfFailed(t testing.TB) {
	if !t.Failed() {
		return
	}
	if c.opts.Delays.Max > 0 {
		t.Logf("coordinators and recorders were delayed: %s", c.opts.Delays)
	}
	dir, err := c.SaveArtifacts(t.Name())
	if err != nil {
		t.Logf("keeping the artifacts: %v", err)
		return
	}
	t.Logf("logs of all processes and the timeline: %s", dir)
}

// SaveArtifacts copies the logs of all processes and the timelines of all
// recorders to the artifacts folder of something called name, in place of what
// was there, and returns its path.
func (c *Cluster) SaveArtifacts(name string) (string, error) {
	dir, err := ArtifactsDir(name)
	if err != nil {
		return "", err
	}
	if err := os.RemoveAll(dir); err != nil {
		return "", fmt.Errorf("clearing %s: %w", dir, err)
	}
	if err := copyTree(filepath.Join(c.dir, "logs"), dir); err != nil {
		return "", fmt.Errorf("copying the logs to %s: %w", dir, err)
	}
	c.mu.Lock()
	recorders := slices.Clone(c.recorders)
	c.mu.Unlock()
	names := map[string]int{}
	for _, r := range recorders {
		name := r.opts.Name
		names[name]++
		if n := names[name]; n > 1 {
			name = fmt.Sprintf("%s-%d", name, n)
		}
		if err := r.save(filepath.Join(dir, name+".txt")); err != nil {
			return "", err
		}
	}
	return dir, nil
}
