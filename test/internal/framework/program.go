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
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// ProgramOptions describe a process of cmd/candidate, which makes a candidate of another program.
type ProgramOptions struct {
	// Namespace and Lease it competes for. Required.
	Namespace, Lease string
	// Name is its Pod's, which is its holder identity, and, with a number if taken, the name of the process. Required.
	Name string
	// Args are further flags.
	Args []string
	// Env has further variables, as NAME=VALUE.
	Env []string
	// Restart starts it again when it exits, as a kubelet would.
	Restart bool
	// Binary to run. Default: what BuildProgram builds.
	Binary string
}

// BuildProgram builds cmd/candidate with the race detector if the caller has it, once per test run, and returns its path.
func BuildProgram(ctx context.Context) (string, error) { return build(ctx, "cmd/candidate", true) }

// BuildShippedProgram is BuildProgram as it is shipped, for measuring.
func BuildShippedProgram(ctx context.Context) (string, error) {
	return buildShipped(ctx, "candidate", ShippedVersion)
}

// BuildJournal builds test/programs/journal, once per test run, and returns its path.
func BuildJournal(ctx context.Context) (string, error) {
	return build(ctx, "test/programs/journal", false)
}

// StartExec runs `candidate exec` with a command against the node's kube-apiserver, with the rights of AllowWorkersAs. The
// command finds the file for its stamps in WORK_LOG, and test/programs/journal, which writes them, in JOURNAL.
func (n *Node) StartExec(ctx context.Context, opts ProgramOptions, command ...string) (*Candidate, error) {
	journal, err := BuildJournal(ctx)
	if err != nil {
		return nil, err
	}
	w, err := n.program(ctx, opts)
	if err != nil {
		return nil, err
	}
	w.env = append(w.env, "JOURNAL="+journal)
	w.args = append(append([]string{"exec"}, w.args...), append([]string{"--"}, command...)...)
	return w, w.Start()
}

// Sidecar is a process of `candidate sidecar`.
type Sidecar struct {
	*Candidate
	// Address is where it serves.
	Address string
}

// StartSidecar runs `candidate sidecar` against the node's kube-apiserver, with the rights of AllowWorkersAs, and returns when it
// serves.
func (n *Node) StartSidecar(ctx context.Context, opts ProgramOptions) (*Sidecar, error) {
	var s *Sidecar
	err := n.cluster.retryBind(func() (*Process, error) {
		port, err := thePorts.take()
		if err != nil {
			return nil, err
		}
		c, err := n.program(ctx, opts)
		if err != nil {
			return nil, err
		}
		s = &Sidecar{Candidate: c, Address: fmt.Sprintf("%s:%d", loopback, port)}
		c.args = append([]string{"sidecar", "--http=" + s.Address}, c.args...)
		if err := c.Start(); err != nil {
			return nil, err
		}
		return c.Process, c.waitReady(ctx, http.DefaultClient, "http://"+s.Address+"/healthz", "")
	})
	return s, err
}

// StartClient runs test/programs/journal beside the sidecar. It works while that one says so, and is started again when it ends.
func (n *Node) StartClient(ctx context.Context, s *Sidecar, args ...string) (*Candidate, error) {
	journal, err := BuildJournal(ctx)
	if err != nil {
		return nil, err
	}
	w, err := n.StartBeside(s, nil, append([]string{journal, "--sidecar=" + s.Address}, args...)...)
	if err == nil {
		w.SetRestart(true)
	}
	return w, err
}

// StartBeside runs a command that may ask the sidecar, with further variables in its environment.
func (n *Node) StartBeside(s *Sidecar, env []string, command ...string) (*Candidate, error) {
	p := n.cluster.newProcess(ProcessInfo{
		Name: s.Identity + "-work", Kind: CandidateKind, Node: n.Name, Lease: s.Info().Lease, Identity: s.Identity,
	}, command[0])
	w := &Candidate{Process: p, Identity: s.Identity, WorkLog: n.workLog(p)}
	p.args = command[1:]
	p.env = append([]string{"POD_NAME=" + s.Identity, "WORK_LOG=" + w.WorkLog}, env...)
	return w, p.Start()
}

func (n *Node) workLog(p *Process) string {
	return filepath.Join(n.cluster.dir, "logs", strings.ReplaceAll(p.Name(), "/", "-")+".work")
}

// program makes a process of cmd/candidate with what all subcommands are told.
func (n *Node) program(ctx context.Context, opts ProgramOptions) (*Candidate, error) {
	if opts.Namespace == "" || opts.Lease == "" || opts.Name == "" {
		return nil, fmt.Errorf("starting %q: Namespace, Lease and Name are required", opts.Name)
	}
	if opts.Binary == "" {
		var err error
		if opts.Binary, err = BuildProgram(ctx); err != nil {
			return nil, err
		}
	}
	p := n.cluster.newProcess(ProcessInfo{
		Name: opts.Name, Kind: CandidateKind, Node: n.Name, Lease: opts.Namespace + "/" + opts.Lease, Identity: opts.Name,
	}, opts.Binary)
	kubeconfig, err := n.kubeconfig(n.cluster.creds.take(WorkerUser, p.Info()), p.Name())
	if err != nil {
		return nil, err
	}
	w := &Candidate{Process: p, Identity: opts.Name, WorkLog: n.workLog(p)}
	p.restart = opts.Restart
	p.args = append([]string{"--election=" + opts.Namespace + "/" + opts.Lease, "--kubeconfig=" + kubeconfig}, opts.Args...)
	// A data race must end the process, or its report would go unnoticed.
	p.env = append([]string{"GORACE=halt_on_error=1 atexit_sleep_ms=0", "POD_NAME=" + opts.Name, "WORK_LOG=" + w.WorkLog}, opts.Env...)
	return w, nil
}

// AllowWorkersAs gives WorkerUser in a namespace the rights that a kustomization gives its service account, and nothing else.
func (c *Cluster) AllowWorkersAs(ctx context.Context, kustomization, namespace string) error {
	objects, err := BuildKustomization(kustomization)
	if err != nil {
		return err
	}
	var rights []*unstructured.Unstructured
	for _, o := range objects {
		switch o.GetKind() {
		case "Role":
		case "RoleBinding":
			// The user that processes outside Pods are.
			subject := map[string]any{"apiGroup": rbacv1.GroupName, "kind": rbacv1.UserKind, "name": WorkerUser}
			if err := unstructured.SetNestedSlice(o.Object, []any{subject}, "subjects"); err != nil {
				return fmt.Errorf("binding the role of %s: %w", kustomization, err)
			}
		default:
			continue
		}
		o.SetNamespace(namespace)
		rights = append(rights, o)
	}
	return c.Apply(ctx, rights...)
}

// Family returns the processes of all runs so far, and whatever they have started, that have not ended.
func (c *Candidate) Family() ([]int, error) {
	files, err := filepath.Glob("/proc/[0-9]*/environ")
	if err != nil {
		return nil, err
	}
	var pids []int
	for _, file := range files {
		// What has ended, or is nobody's to read, is not ours.
		environment, _ := os.ReadFile(file)
		if strings.Contains("\x00"+string(environment), "\x00WORK_LOG="+c.WorkLog+"\x00") {
			pid, _ := strconv.Atoi(filepath.Base(filepath.Dir(file)))
			pids = append(pids, pid)
		}
	}
	return pids, nil
}

// Zombies returns the processes below the present run that have ended and that nobody has waited for.
func (p *Process) Zombies() ([]int, error) {
	files, err := filepath.Glob("/proc/[0-9]*/stat")
	if err != nil {
		return nil, err
	}
	parents := map[int]int{}
	var dead []int
	for _, file := range files {
		pid, _ := strconv.Atoi(filepath.Base(filepath.Dir(file)))
		fields, err := procStat(pid)
		if err != nil {
			continue // it is gone
		}
		parents[pid], _ = strconv.Atoi(fields[1])
		if fields[0] == "Z" {
			dead = append(dead, pid)
		}
	}
	return slices.DeleteFunc(dead, func(pid int) bool {
		for pid != 0 && pid != p.Info().PID {
			pid = parents[pid]
		}
		return pid == 0
	}), nil
}

// LastWork is when the candidate last stamped its work, by the machine's monotonic clock; 0 if it never has.
func (c *Candidate) LastWork() (time.Duration, error) {
	file, err := os.Open(c.WorkLog)
	if os.IsNotExist(err) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	defer func() { _ = file.Close() }()
	info, err := file.Stat()
	if err != nil || info.Size() == 0 {
		return 0, err
	}
	// More than a line, less than a page.
	end := make([]byte, min(info.Size(), 1024))
	if _, err := file.ReadAt(end, info.Size()-int64(len(end))); err != nil {
		return 0, err
	}
	lines := strings.Split(strings.TrimRight(string(end), "\n"), "\n")
	var at int64
	if _, err := fmt.Sscan(lines[len(lines)-1], &at); err != nil {
		return 0, fmt.Errorf("reading the work of %s: %w", c.Name(), err)
	}
	return time.Duration(at), nil
}
