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

package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// scripts are three copies of examples/shell/work.sh, of which `candidate exec` lets one run at a time. They print to one file.
type scripts struct {
	*screen
	node    *framework.Node
	running map[string]*framework.Candidate
	out     *os.File
	// rest is the beginning of a line that is not complete yet.
	rest []byte
	// atWork is whose script has begun last, and faults are the lines that another one has printed since.
	atWork string
	faults int
}

// The scripts' lease, with the rights of config/samples/exec, and its durations: what a crash costs.
const (
	scriptsLease = "example-exec"
	scriptsClaim = 5 * time.Second
)

// showScripts hands a shell script's work from one process to the next in every way in which that happens.
func showScripts(ctx context.Context, s *screen) error {
	s.sayIn(dim, 0, "building the coordinator and candidate")
	coordinator, err := framework.BuildCoordinator(ctx)
	if err != nil {
		return err
	}
	program, err := framework.BuildProgram(ctx)
	if err != nil {
		return err
	}
	return withCluster(ctx, s, "demo", framework.Options{}, func(ctx context.Context, cluster *framework.Cluster) error {
		if err := cluster.AllowWorkersAs(ctx, "config/samples/exec", playNamespace); err != nil {
			return err
		}
		if err := cluster.Nodes[0].Coordinate(ctx, framework.CoordinatorOptions{Binary: coordinator}); err != nil {
			return err
		}
		out, err := os.CreateTemp("", "scripts-")
		if err != nil {
			return err
		}
		defer func() { _, _ = out.Close(), os.Remove(out.Name()) }()
		p := &scripts{screen: s, node: cluster.Nodes[0], running: map[string]*framework.Candidate{}, out: out}
		return p.play(ctx, program)
	})
}

func (p *scripts) play(ctx context.Context, program string) error {
	p.sayIn(bold, 0, "Three processes run the same command: candidate exec --election=%s -- sh work.sh", scriptsLease)
	p.say("They are called ann, ben and cat. The script runs in one of them, and prints:")
	for _, name := range []string{"ann", "ben", "cat"} {
		if err := p.start(ctx, program, name); err != nil {
			return err
		}
	}
	if err := p.watch(ctx, ""); err != nil {
		return err
	}

	next := "ben"
	if p.atWork == next {
		next = "cat"
	}
	p.sayIn(bold, 0, "We prefer %s. The script of %s is told to end, and has ended before the other begins:", next, p.atWork)
	if err := p.prefer(ctx, next); err != nil {
		return err
	}
	if err := p.watch(ctx, p.atWork); err != nil {
		return err
	}

	p.sayIn(bold, 0, "We end %s, as when its Pod is deleted. Its script ends first, and another takes over at once:", p.atWork)
	ended := p.atWork
	if err := p.running[ended].Stop(ctx); err != nil {
		return err
	}
	if err := p.watch(ctx, ended); err != nil {
		return err
	}

	p.sayIn(bold, 0, "We kill %s with KILL, so that it can tell nobody. Its script dies with it. The last one waits until the lease has expired, after %s here:",
		p.atWork, scriptsClaim)
	ended = p.atWork
	if err := p.running[ended].Kill(ctx); err != nil {
		return err
	}
	if err := p.watch(ctx, ended); err != nil {
		return err
	}
	if p.faults > 0 {
		p.sayIn(red, 0, "%d lines are of a script whose turn was over", p.faults)
		return errFaults
	}
	p.sayIn(green, 0, "The script ran four times, and never twice at once.")
	return nil
}

func (p *scripts) start(ctx context.Context, program, name string) error {
	root, err := framework.RepositoryRoot()
	if err != nil {
		return err
	}
	w, err := p.node.StartExec(ctx, framework.ProgramOptions{
		Namespace: playNamespace, Lease: scriptsLease, Name: name, Binary: program,
		Args: []string{"--lease-duration=" + scriptsClaim.String(), "--renew-deadline=3s", "--retry-period=1s"},
	}, "sh", "-c", `exec sh "$0" >>"$1"`, filepath.Join(root, "examples", "shell", "work.sh"), p.out.Name())
	p.running[name] = w
	return err
}

// prefer does what `kubectl annotate leasecandidate NAME lease-coordinator.dev/priority=1` does.
func (p *scripts) prefer(ctx context.Context, name string) error {
	patch := fmt.Sprintf(`{"metadata":{"annotations":{%q:"1"}}}`, v1alpha1.PriorityAnnotation)
	_, err := p.node.Clientset().CoordinationV1beta1().LeaseCandidates(playNamespace).Patch(ctx, name, types.MergePatchType, []byte(patch), metav1.PatchOptions{})
	return err
}

// watch prints what the scripts print, until another one than that has been at work for a while.
func (p *scripts) watch(ctx context.Context, than string) error {
	ctx, cancel := context.WithTimeout(ctx, framework.StartTimeout)
	defer cancel()
	lines := 0
	return framework.WaitFor(ctx, "another script to run", func(context.Context) (bool, error) {
		printed, err := io.ReadAll(p.out)
		p.rest = append(p.rest, printed...)
		for {
			line, rest, complete := bytes.Cut(p.rest, []byte("\n"))
			if !complete {
				break
			}
			p.rest = rest
			p.tell(string(line))
			if p.atWork != than {
				lines++
			}
		}
		return lines > 3, err
	})
}

func (p *scripts) tell(line string) {
	p.sayIn(plain, margin, "%s", line)
	if who, _, begins := strings.Cut(line, " begins"); begins {
		p.atWork = who
	} else if !strings.Contains(line, " "+p.atWork+" ") {
		p.faults++
	}
}
