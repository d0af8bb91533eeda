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
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// engine is a Docker engine that this program starts and stops, apart from any that the machine may run. See the package isolated
// for what it can reach: nothing.
type engine struct{ cache *cache }

func (e engine) folder(elements ...string) string {
	return e.cache.path(append([]string{"engine"}, elements...)...)
}

// host is for DOCKER_HOST.
func (e engine) host() string { return "unix://" + e.folder("docker.sock") }

// pid is the process that holds the engine, or 0 if there is none.
func (e engine) pid() (int, error) {
	file, err := os.OpenFile(e.folder("lock"), os.O_RDWR, 0)
	if errors.Is(err, os.ErrNotExist) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	defer file.Close()
	if err := syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err == nil {
		return 0, nil
	}
	text, err := os.ReadFile(file.Name())
	if err != nil {
		return 0, err
	}
	pid, err := strconv.Atoi(strings.TrimSpace(string(text)))
	if err != nil {
		return 0, fmt.Errorf("%s has no process number: %w", file.Name(), err)
	}
	return pid, nil
}

// start returns when the engine answers. One that it has started has no containers.
func (e engine) start(ctx context.Context) error {
	if pid, err := e.pid(); err != nil || pid != 0 {
		return err
	}
	if os.Geteuid() != 0 {
		return errors.New("only root can start a Docker engine")
	}
	if err := checkPackages(exec.LookPath); err != nil {
		return err
	}
	// What an engine leaves here when it is killed confuses the next one.
	if err := errors.Join(os.RemoveAll(e.folder("run")), os.MkdirAll(e.folder("bin"), 0o755)); err != nil {
		return err
	}
	build := exec.CommandContext(ctx, "go", "build", "-o", e.folder("bin")+"/", "./isolated", "./boundedrunc")
	build.Env = append(os.Environ(), "CGO_ENABLED=0")
	if out, err := build.CombinedOutput(); err != nil {
		return fmt.Errorf("building the engine's helpers: %w\n%s", err, out)
	}
	settings, err := json.MarshalIndent(map[string]any{
		"hosts":           []string{e.host()},
		"data-root":       e.folder("data"),
		"exec-root":       e.folder("run"),
		"pidfile":         e.folder("run", "docker.pid"),
		"runtimes":        map[string]any{"boundedrunc": map[string]string{"path": e.folder("bin", "boundedrunc")}},
		"default-runtime": "boundedrunc",
	}, "", "  ")
	if err != nil {
		return err
	}
	if err := errors.Join(os.MkdirAll(e.folder("run"), 0o700), os.WriteFile(e.folder("daemon.json"), settings, 0o644)); err != nil {
		return err
	}
	log, err := os.Create(e.folder("log"))
	if err != nil {
		return err
	}
	defer log.Close()
	cmd := exec.Command(e.folder("bin", "isolated"), "-lock", e.folder("lock"), "dockerd", "--config-file", e.folder("daemon.json"))
	cmd.Stdout, cmd.Stderr = log, log
	cmd.Dir = "/"
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true} // It outlives this program and its terminal.
	return e.cache.during("starting a Docker engine that reaches nothing outside", func() error {
		if err := cmd.Start(); err != nil {
			return err
		}
		ended := make(chan error, 1)
		go func() { ended <- cmd.Wait() }()
		for {
			if answers(ctx, e.host()) {
				return e.removeContainers(ctx)
			}
			select {
			case <-ctx.Done():
				return errors.Join(context.Cause(ctx), cmd.Process.Signal(syscall.SIGTERM))
			case err := <-ended:
				text, _ := os.ReadFile(log.Name())
				return fmt.Errorf("it ended: %w\n%s", err, lastLines(string(text)))
			case <-time.After(100 * time.Millisecond):
			}
		}
	})
}

// removeContainers removes the nodes that an earlier engine has left. Docker starts them again, and they would take the processors
// from every later cluster.
func (e engine) removeContainers(ctx context.Context) error {
	left, err := exec.CommandContext(ctx, "docker", "--host", e.host(), "ps", "--all", "--format={{.Names}}").Output()
	if err != nil {
		return fmt.Errorf("listing its containers: %w", err)
	}
	names := strings.Fields(string(left))
	if len(names) == 0 {
		return nil
	}
	e.cache.say("removing what an earlier engine has left: %s", strings.Join(names, ", "))
	return quietly(exec.CommandContext(ctx, "docker", append([]string{"--host", e.host(), "rm", "--force", "--volumes"}, names...)...))
}

// stop ends the engine and all that runs in it. The images stay, for the next one.
func (e engine) stop(ctx context.Context) error {
	pid, err := e.pid()
	if err != nil || pid == 0 {
		return err
	}
	return e.cache.during("stopping the Docker engine", func() error {
		if err := syscall.Kill(pid, syscall.SIGTERM); err != nil {
			return fmt.Errorf("process %d: %w", pid, err)
		}
		for {
			if pid, err := e.pid(); err != nil || pid == 0 {
				return err
			}
			select {
			case <-ctx.Done():
				return context.Cause(ctx)
			case <-time.After(100 * time.Millisecond):
			}
		}
	})
}

// answers tells whether there is an engine. An empty host means the user's own choice.
func answers(ctx context.Context, host string) bool {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	cmd := exec.CommandContext(ctx, "docker", "version", "--format", "{{.Server.Version}}")
	if host != "" {
		cmd.Env = append(os.Environ(), "DOCKER_HOST="+host)
	}
	return cmd.Run() == nil
}
