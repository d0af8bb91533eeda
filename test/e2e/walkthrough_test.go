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

package e2e

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/kind/guide"
)

// TestKEPWalkthrough runs docs/kep-walkthrough.md in one shell, without kind and the image, which the test of this name in test/kind adds.
// No kubelet runs here, so the coordinator is a process with the chart's roles, arguments and configuration.
func TestKEPWalkthrough(t *testing.T) {
	t.Parallel()
	a := newArenaOn(t, framework.New(t, framework.Options{CoordinatedLeaderElection: true, NoAudit: true}))
	h, user := newHelm(t, a.cluster), newReader(t, a.node, "docs/kep-walkthrough.md")
	controller, err := framework.BuildCandidate(a.ctx)
	a.must(err)
	user.env = append(user.env, "HELM_CACHE_HOME="+h.folder, "HELM_CONFIG_HOME="+h.folder)
	user.waits = 3 * patience
	commands, shown := user.page.Transcript()
	for pair := range slices.Chunk([]string{
		"helm ", h.program + " ", " --wait ", " ", "charts/lease-coordinator", filepath.Join(h.root, committedChart),
		"go build -o bin/controller ./test/programs/candidate", "mkdir bin; ln -s " + controller + " bin/controller",
	}, 2) {
		commands, err = commands.With(pair[0], pair[1])
		a.must(err)
	}

	var printed string
	finished := make(chan struct{})
	go func() {
		defer close(finished)
		printed, err = user.shell("kind() { :; }; make() { :; }\n" + commands.Text)
	}()
	t.Cleanup(func() { <-finished })
	runChartsCoordinator(a, user, finished)
	a.must(err)
	a.must(guide.InOrder(shown, printed))
}

// runChartsCoordinator runs a coordinator for each generation of the chart's Deployment, until finished is closed.
func runChartsCoordinator(a *arena, user *reader, finished <-chan struct{}) {
	a.Helper()
	var running *framework.Coordinator
	var generation int64
	for ticks := time.Tick(time.Second); ; {
		select {
		case <-finished:
			return
		case <-ticks:
		}
		var d appsv1.Deployment
		err := a.cluster.Client().Get(a.ctx, client.ObjectKey{Namespace: framework.CoordinatorNamespace, Name: "lease-coordinator"}, &d)
		if apierrors.IsNotFound(err) {
			continue
		}
		a.must(err)
		if d.Generation == generation {
			continue
		}
		if running != nil {
			a.must(running.Stop(a.ctx))
		}
		config := user.has("config.yaml", user.runs(`kubectl -n lease-coordinator-system get configmap lease-coordinator -o jsonpath='{.data.config\.yaml}'`))
		running, err = a.node.StartCoordinator(a.ctx, framework.CoordinatorOptions{Args: append(d.Spec.Template.Spec.Containers[0].Args, "--config="+config)})
		a.must(err)
		generation = d.Generation
	}
}

// TestMakeRun runs the program of that target: it plays the walkthrough's steps, lets kubectl in, and ends well at Ctrl-C.
func TestMakeRun(t *testing.T) {
	t.Parallel()
	program, demoErr := framework.BuildDemo(t.Context())
	kubectl, kubectlErr := framework.BuildKubectl(t.Context())
	demo := exec.CommandContext(t.Context(), program, "run")
	demo.Stderr = os.Stderr
	output, pipeErr := demo.StdoutPipe()
	if err := errors.Join(demoErr, kubectlErr, pipeErr); err != nil {
		t.Fatal(err)
	}
	endTurn, err := framework.AwaitTurn(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer endTurn()
	if err := demo.Start(); err != nil {
		t.Fatal(err)
	}

	// Each step of the demo has a deadline, so its output ends.
	var printed strings.Builder
	for lines := bufio.NewScanner(output); lines.Scan(); {
		fmt.Fprintln(&printed, lines.Text())
		if strings.HasSuffix(lines.Text(), "control plane ready") {
			endTurn()
		}
		kubeconfig, found := strings.CutPrefix(lines.Text(), "export KUBECONFIG=")
		if !found {
			continue
		}
		holder, err := exec.CommandContext(t.Context(), kubectl, "--kubeconfig="+kubeconfig, "get", "lease/controller", "-o=jsonpath={.spec.holderIdentity}").Output()
		if err != nil || string(holder) != "ann" {
			t.Errorf("kubectl shows the holder %q: %v", holder, err)
		}
		if err := demo.Process.Signal(os.Interrupt); err != nil {
			t.Error(err)
		}
	}
	t.Log(printed.String())
	const steps = `ann registers a LeaseCandidate with version 1.37.0
		spec.strategy: OldestEmulationVersion
		spec.holderIdentity: ann
		ben registers a LeaseCandidate with version 1.36.0
		spec.preferredHolder: ben
		controller: ann (1.37) stops
		spec.holderIdentity: ben
		--lease-strategy=default/controller=NewestBinaryVersion
		spec.preferredHolder: ann
		spec.holderIdentity: ann
		stopped; nothing is left running`
	if err := errors.Join(demo.Wait(), guide.InOrder(steps, printed.String())); err != nil {
		t.Error(err)
	}
}
