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
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/internal/upgrade"
)

// stage is a cluster on which acts play, and what they have measured so far.
type stage struct {
	*screen
	cluster *framework.Cluster
	summary
}

// showActs plays the three acts, and writes a picture of the upgrade to a file if one is named.
func showActs(pictureFile string) func(context.Context, *screen) error {
	return func(ctx context.Context, s *screen) error {
		s.lines(
			"Three acts on real Kubernetes control planes: a crash, moving a leader, and an",
			"upgrade. In each, plain leader election runs beside lease-coordinator, with",
			"the same flags. There are no kubelets: a model of one starts, restarts and",
			"reports the containers, with the same delays. Ctrl-C leaves nothing behind.",
			"")
		older, err := prepare(ctx, s)
		if err != nil {
			return err
		}

		// The upgrade takes longest, so it begins at once. It has its own cluster, because it drains and restarts every node.
		first := &stage{screen: s}
		last := &stage{screen: s.hold()}
		upgradeCtx, stopUpgrade := context.WithCancel(ctx)
		defer stopUpgrade()
		upgraded := make(chan error, 1)
		go func() { upgraded <- last.playUpgrade(upgradeCtx, older, pictureFile) }()

		firstErr := first.playControllers(ctx)
		if isBroken(firstErr) {
			stopUpgrade()
			<-upgraded //nolint:errcheck // It was stopped because of the first error.
			return firstErr
		}
		last.release()
		lastErr := <-upgraded
		if isBroken(lastErr) {
			return lastErr
		}
		s.lines(last.report(first.figures)...)
		return cmp.Or(firstErr, lastErr)
	}
}

// isBroken reports whether an error has kept an act from reaching its end.
func isBroken(err error) bool { return err != nil && !errors.Is(err, errFaults) }

// prepare builds the programs and gets the binaries that the acts need, so that no act shares the processors with that work.
// It returns the options of the cluster to upgrade.
func prepare(ctx context.Context, s *screen) (framework.Options, error) {
	var coordinatorErr, candidateErr error
	var builds sync.WaitGroup
	builds.Go(func() {
		defer s.during(ctx, "linking the coordinator and a controller")()
		_, coordinatorErr = framework.BuildCoordinator(ctx)
		_, candidateErr = framework.BuildCandidate(ctx)
	})
	older, err := olderCluster(ctx, s)
	builds.Wait()
	return older, cmp.Or(err, coordinatorErr, candidateErr)
}

// during says what the demo is doing, now and every ten seconds, until the returned function is called.
func (s *screen) during(ctx context.Context, doing string) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var group sync.WaitGroup
	group.Go(func() { every(ctx, 10*time.Second, func() { s.sayIn(dim, 0, "%s", doing) }) })
	return func() {
		cancel()
		group.Wait()
	}
}

// olderCluster describes the cluster before the upgrade, with real binaries of that release unless they would have to be compiled.
func olderCluster(ctx context.Context, s *screen) (framework.Options, error) {
	current, err := framework.FindBinaries(ctx)
	if err != nil {
		return framework.Options{}, err
	}
	stop := s.during(ctx, "getting prebuilt binaries of Kubernetes "+current.Previous())
	previous, err := framework.FetchBinariesOf(ctx, current.Previous())
	stop()
	switch {
	case errors.Is(err, fs.ErrNotExist):
		s.sayIn(dim, 0, "using %s, which also emulates %s", current.KubernetesVersion, current.Previous())
	case err != nil:
		return framework.Options{}, err
	default:
		s.sayIn(dim, 0, "using the binaries of %s and %s", previous.KubernetesVersion, current.KubernetesVersion)
	}
	opts, err := upgrade.ClusterOptions(ctx, previous)
	// By their identities, a drain finds the kube-apiservers to ask for their versions.
	opts.APIServerIdentity = framework.CanNameHosts()
	return opts, err
}

// play starts the stage's cluster, installs what a coordinator needs there, and plays the acts. It returns errFaults if they
// found any. The name is that of the artifacts folder.
func (s *stage) play(ctx context.Context, name string, opts framework.Options, acts ...func(context.Context) error) error {
	return withCluster(ctx, s.screen, name, opts, func(ctx context.Context, cluster *framework.Cluster) error {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		s.cluster = cluster
		if err := errors.Join(cluster.ApplyKustomization(ctx, "config/crd"), cluster.InstallPods(ctx)); err != nil {
			return err
		}
		for _, node := range nodeNames {
			if err := cluster.Client().Create(ctx, &corev1.Node{Name: node}); err != nil {
				return err
			}
		}
		for _, act := range acts {
			if err := act(ctx); err != nil {
				return err
			}
		}
		if s.faults > 0 {
			return errFaults
		}
		return nil
	})
}

// nodeNames are the Nodes of each stage, named as the framework names those that have a kube-apiserver.
var nodeNames = []string{"n1", "n2", "n3"}

// act begins an act.
func (s *stage) act(title string, introduction ...string) {
	s.lines("", s.style(bold, title))
	s.lines(append(introduction, "")...)
}

// plugin runs a command of the kubectl plugin, and shows it with its output.
func (s *stage) plugin(ctx context.Context, args ...string) error {
	output, err := s.runPlugin(ctx, args)
	if err == nil {
		s.lines(output, "")
	}
	return err
}

// quietPlugin shows only the command, where other lines tell what it does.
func (s *stage) quietPlugin(ctx context.Context, args ...string) error {
	_, err := s.runPlugin(ctx, args)
	return err
}

func (s *stage) runPlugin(ctx context.Context, args []string) (string, error) {
	const name = "kubectl lease-coordinator "
	command := name + strings.Join(args, " ")
	s.lines(s.style(bold, "$ "+command))
	code, output := s.cluster.Nodes[0].Leasectl(ctx, args...)
	// The plugin calls itself by the name under which it was started.
	output = strings.TrimRight(strings.ReplaceAll(output, "leasectl ", name), "\n")
	if code != 0 {
		return "", fmt.Errorf("%s ended with exit code %d:\n%s", command, code, output)
	}
	return output, nil
}

// wrong reports what must not happen to a coordinated lease. The demo goes on, and fails at its end.
func (s *stage) wrong(err error) {
	if err == nil {
		return
	}
	s.faults++
	for line := range strings.Lines(err.Error()) {
		s.sayIn(red, 0, "WRONG: %s", strings.TrimSpace(line))
	}
}

func (s *stage) writeTimeline(ctx context.Context) error {
	const file = "bin/timeline.html"
	code, page := s.cluster.Nodes[0].Leasectl(ctx, "history", "-A", "-o", "html")
	if code != 0 {
		return errors.New(page)
	}
	s.lines("", s.style(bold, "$ kubectl lease-coordinator history -A -o html >"+file))
	return errors.Join(os.MkdirAll("bin", 0o755), os.WriteFile(file, []byte(page), 0o644))
}

// summary is what the acts have measured.
type summary struct {
	figures []figure
	// handOffs and skewed are those of the coordinated components in the upgrade.
	handOffs int
	skewed   time.Duration
	faults   int
	// undrained is set if the upgrade could not drain its nodes.
	undrained bool
}

// figure is a row of the summary. One without values is a heading.
type figure struct{ what, plain, coordinated string }

func (r *summary) add(figures ...figure) { r.figures = append(r.figures, figures...) }

// report returns the table of the earlier figures and of its own.
func (r *summary) report(earlier []figure) []string {
	lines := []string{""}
	for _, f := range slices.Concat([]figure{{"", "plain election", "lease-coordinator"}}, earlier, r.figures) {
		lines = append(lines, strings.TrimRight(fmt.Sprintf("%-42s %15s %19s", f.what, f.plain, f.coordinated), " "))
	}
	if r.undrained {
		lines = append(lines, "",
			"The upgrade drained no node, because this system does not let the demo set host",
			"names, as in a container or on macOS. So its figures are not the runbook's.")
	}
	return append(lines, "", fmt.Sprintf("demo: %d steps, %d hand-offs, version skew: %s", upgrade.Steps, r.handOffs, seconds(r.skewed)))
}

func seconds(d time.Duration) string { return fmt.Sprintf("%.1f s", d.Seconds()) }
