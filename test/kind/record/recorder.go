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

// Package record records who leads what on a cluster whose nodes are containers, by the leaders' own words. It makes the
// timeline that the end-to-end tests have, so that the same questions can be asked of it. Of what observers see, everything is
// computed, and can be tested without a cluster; only Recorder needs one.
package record

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/kind/cluster"
	"github.com/lease-coordinator/coordinator/test/kind/observe"
)

// Where an observer is on its node, and where it keeps logs.
const (
	observerPath = "/usr/local/bin/observer"
	keptLogs     = "/var/log/observer"
)

// Recorder has an observer on every node.
type Recorder struct {
	cluster *cluster.Cluster
	stop    func()

	mu    sync.Mutex
	lines []Line
}

// Start puts an observer on each node. It goes on until ctx ends or Stop is called. Nodes may come and go.
func Start(ctx context.Context, c *cluster.Cluster) (*Recorder, error) {
	program, err := build(ctx, c)
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(filepath.Dir(program)) }()
	for _, node := range c.Nodes {
		if err := install(ctx, c, node, program); err != nil {
			return nil, err
		}
	}
	ctx, cancel := context.WithCancel(ctx)
	r := &Recorder{cluster: c}
	var background sync.WaitGroup
	r.stop = sync.OnceFunc(func() {
		cancel()
		background.Wait()
	})
	for _, node := range c.Nodes {
		background.Go(func() { r.follow(ctx, node) })
	}
	return r, nil
}

func build(ctx context.Context, c *cluster.Cluster) (string, error) {
	root, err := framework.RepositoryRoot()
	if err != nil {
		return "", err
	}
	// The nodes may be of another architecture than this machine, as its engine may be in a virtual one.
	machine, err := c.Exec(ctx, c.Nodes[0], "uname", "-m")
	if err != nil {
		return "", err
	}
	arch, ok := map[string]string{"x86_64": "amd64", "aarch64": "arm64"}[strings.TrimSpace(machine)]
	if !ok {
		return "", fmt.Errorf("building the observer: no architecture of Go is known for %q", strings.TrimSpace(machine))
	}
	folder, err := os.MkdirTemp("", "observer-")
	if err != nil {
		return "", fmt.Errorf("building the observer: %w", err)
	}
	program := filepath.Join(folder, "observer")
	cmd := exec.CommandContext(ctx, "go", "build", "-o", program, "./test/programs/observer")
	cmd.Dir = root
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0", "GOOS=linux", "GOARCH="+arch)
	if out, err := cmd.CombinedOutput(); err != nil {
		return "", fmt.Errorf("building the observer: %w\n%s", err, out)
	}
	return program, nil
}

func install(ctx context.Context, c *cluster.Cluster, node, program string) error {
	file, err := os.Open(program)
	if err != nil {
		return fmt.Errorf("opening the observer: %w", err)
	}
	defer func() { _ = file.Close() }()
	// An old one may be running, whose file cannot be written.
	script := "cat >" + observerPath + ".new && chmod +x " + observerPath + ".new && mv " + observerPath + ".new " + observerPath
	if _, err := c.Docker(ctx, file, "exec", "-i", node, "sh", "-c", script); err != nil {
		return fmt.Errorf("putting the observer on %s: %w", node, err)
	}
	return nil
}

// returnInterval is how often it is tried to start an observer on a node that is gone.
const returnInterval = 500 * time.Millisecond

// follow keeps an observer on a node and takes what it says.
func (r *Recorder) follow(ctx context.Context, node string) {
	for ctx.Err() == nil {
		err := r.observe(ctx, node)
		if ctx.Err() != nil {
			return
		}
		r.add(Line{observe.Line{Time: time.Now(), Kind: Lost, Text: fmt.Sprint(err)}, node})
		pause := time.NewTimer(returnInterval)
		select {
		case <-pause.C:
		case <-ctx.Done():
			pause.Stop()
		}
	}
}

func (r *Recorder) observe(ctx context.Context, node string) error {
	cmd := r.cluster.Command(ctx, "exec", "-i", node, observerPath, "-keep", keptLogs)
	// Its end is what ends the observer.
	input, err := cmd.StdinPipe()
	if err != nil {
		return fmt.Errorf("observing %s: %w", node, err)
	}
	defer func() { _ = input.Close() }()
	out, err := cmd.StdoutPipe()
	if err != nil {
		return fmt.Errorf("observing %s: %w", node, err)
	}
	var said strings.Builder
	cmd.Stderr = &said
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("observing %s: %w", node, err)
	}
	decoder := json.NewDecoder(out)
	for {
		var line observe.Line
		if err := decoder.Decode(&line); err != nil {
			_, _ = io.Copy(io.Discard, out)
			break
		}
		r.add(Line{line, node})
	}
	return fmt.Errorf("observing %s: %v: %s", node, cmd.Wait(), strings.TrimSpace(said.String()))
}

func (r *Recorder) add(l Line) {
	if !l.matters() {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lines = append(r.lines, l)
}

// Stop ends the recording. What was recorded remains.
func (r *Recorder) Stop() { r.stop() }

// Since returns what has happened since a moment.
func (r *Recorder) Since(start time.Time) Recording {
	r.mu.Lock()
	lines, end := r.lines, time.Now()
	// Observers must not wait for the computation. They only append.
	r.mu.Unlock()
	return Of(lines, start, end)
}

// Step records that something is done to a node while it is done.
func (r *Recorder) Step(node, name string, do func() error) error {
	r.add(Line{observe.Line{Time: time.Now(), Kind: Began, Text: name}, node})
	err := do()
	r.add(Line{observe.Line{Time: time.Now(), Kind: Ended, Text: name}, node})
	if err != nil {
		return fmt.Errorf("%s: %s: %w", node, name, err)
	}
	return nil
}

// Pause freezes a node until the function that it returns is called.
func (r *Recorder) Pause(ctx context.Context, node string) (resume func() error, err error) {
	if _, err := r.cluster.Docker(ctx, nil, "pause", node); err != nil {
		return nil, err
	}
	r.add(Line{observe.Line{Time: time.Now(), Kind: Paused}, node})
	return func() error {
		r.add(Line{observe.Line{Time: time.Now(), Kind: Resumed}, node})
		// It must go on even if the test is over.
		_, err := r.cluster.Docker(context.WithoutCancel(ctx), nil, "unpause", node)
		return err
	}, nil
}

// askInterval is how often a condition is tried.
const askInterval = 250 * time.Millisecond

// WaitFor waits until what has happened since a moment is as it should be. If it does not become so, the error has the end of the
// timeline.
func (r *Recorder) WaitFor(ctx context.Context, what string, since time.Time, cond func(Recording) bool) error {
	err := wait.PollUntilContextCancel(ctx, askInterval, true, func(context.Context) (bool, error) { return cond(r.Since(since)), nil })
	if err == nil {
		return nil
	}
	t := r.Since(since)
	var tail strings.Builder
	_ = t.Print(&tail, t.Events[max(0, len(t.Events)-25):])
	return fmt.Errorf("waiting for %s: %w; lately:\n%s", what, context.Cause(ctx), &tail)
}

// Save writes the logs of the control plane of every node to a folder, also of Pods that are gone.
func (r *Recorder) Save(ctx context.Context, folder string) error {
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return fmt.Errorf("saving the nodes' logs: %w", err)
	}
	for _, node := range r.cluster.Nodes {
		file, err := os.Create(filepath.Join(folder, node+".tar.gz"))
		if err != nil {
			return fmt.Errorf("saving the logs of %s: %w", node, err)
		}
		cmd := r.cluster.Command(ctx, "exec", node, "tar", "-C", keptLogs, "-cz", ".")
		cmd.Stdout = file
		if err := cmd.Run(); err != nil {
			_ = file.Close()
			return fmt.Errorf("saving the logs of %s: %w", node, err)
		}
		if err := file.Close(); err != nil {
			return fmt.Errorf("saving the logs of %s: %w", node, err)
		}
	}
	return nil
}
