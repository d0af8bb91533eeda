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
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/test/framework"
	"github.com/lease-coordinator/coordinator/test/upgrade"
)

// stage is the cluster on which the acts play, and what they have measured so far.
type stage struct {
	*screen
	cluster *framework.Cluster
	// recorder sees every process, and the Leases of the default namespace.
	recorder *framework.Recorder
	summary
}

// showActs plays the three acts, and writes a picture of the first to a file if one is named.
func showActs(file string) func(context.Context, *screen) error {
	return func(ctx context.Context, s *screen) error {
		s.lines(
			"Three acts on a real Kubernetes control plane: an upgrade, a crash, and moving",
			"a leader. In each, plain leader election runs beside lease-coordinator, with",
			"the same flags. There are no kubelets: a model of one starts, restarts and",
			"reports the containers, with the same delays. Ctrl-C leaves nothing behind.",
			"")
		opts, err := olderCluster(ctx, s)
		if err != nil {
			return err
		}
		st := &stage{screen: s}
		s.sayIn(dim, 0, "building the coordinator")
		coordinator, err := framework.BuildCoordinator(ctx)
		if err != nil {
			return err
		}
		err = withCluster(ctx, s, opts, func(ctx context.Context, cluster *framework.Cluster) error {
			st.cluster = cluster
			return st.play(ctx, coordinator, file)
		})
		if err == nil || errors.Is(err, errFaults) {
			s.lines(st.report()...)
		}
		return err
	}
}

// olderCluster describes the cluster before the upgrade, with real binaries of that release unless they would have to be compiled.
func olderCluster(ctx context.Context, s *screen) (framework.Options, error) {
	current, err := framework.FindBinaries(ctx)
	if err != nil {
		return framework.Options{}, err
	}
	s.sayIn(dim, 0, "looking for prebuilt binaries of %s", current.Previous())
	previous, err := framework.FetchBinariesOf(ctx, current.Previous())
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

func (s *stage) play(ctx context.Context, coordinator, pictureFile string) (err error) {
	var background sync.WaitGroup
	defer background.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	s.sayIn(dim, 0, "installing the coordinator, with the flags of config/static-pod")
	if err := errors.Join(s.cluster.ApplyKustomization(ctx, "config/crd"), s.cluster.InstallPods(ctx)); err != nil {
		return err
	}
	for _, node := range s.cluster.Nodes {
		if err := s.cluster.Client().Create(ctx, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: node.Name}}); err != nil {
			return err
		}
	}
	if s.recorder, err = s.cluster.Record(ctx, framework.RecorderOptions{Namespaces: []string{metav1.NamespaceDefault}}); err != nil {
		return err
	}
	// The second act's program is built while the coordinators wait for kube-apiserver's own to give way. That act reports an error.
	background.Go(func() { _, _ = framework.BuildCandidate(ctx) })

	if err := s.upgrade(ctx, coordinator, pictureFile); err != nil {
		return err
	}
	c := newControllers(s)
	if err := c.crash(ctx); err != nil {
		return err
	}
	if err := c.move(ctx); err != nil {
		return err
	}
	if err := s.writeTimeline(ctx); err != nil {
		return err
	}
	if s.faults > 0 {
		return errFaults
	}
	return nil
}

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
}

// figure is a row of the summary. One without values is a heading.
type figure struct{ what, plain, coordinated string }

func (r *summary) add(figures ...figure) { r.figures = append(r.figures, figures...) }

func (r *summary) report() []string {
	lines := []string{""}
	for _, f := range append([]figure{{"", "plain election", "lease-coordinator"}}, r.figures...) {
		lines = append(lines, strings.TrimRight(fmt.Sprintf("%-42s %15s %19s", f.what, f.plain, f.coordinated), " "))
	}
	return append(lines, "", fmt.Sprintf("demo: %d steps, %d hand-offs, version skew: %s", upgrade.Steps, r.handOffs, seconds(r.skewed)))
}

func seconds(d time.Duration) string { return fmt.Sprintf("%.1f s", d.Seconds()) }
