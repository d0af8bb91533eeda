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

// Package programs measures `candidate exec` and `candidate sidecar`: how long nobody works in a planned hand-off of a shell
// script, what memory a sidecar takes, and how soon a crowd of clients knows of a new leader.
package programs

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/test/benchmark/figures"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// Programs returns the measurement as a command.
func Programs(flags *flag.FlagSet) func(context.Context) error {
	m := &measurement{taken: &figures.Record{}}
	flags.IntVar(&m.rounds, "n", 50, "hand-offs of the script, and of the sidecars")
	flags.IntVar(&m.clients, "clients", 1000, "clients of GET /events on one sidecar")
	return m.run
}

type measurement struct {
	rounds, clients int
	taken           *figures.Record
	// told is how long each client took to be told, each time.
	told    []time.Duration
	node    *framework.Node
	program string
}

const (
	handOff = "script-handoff"
	told    = "clients-told"
	// system is what is measured; there is nothing to compare it with.
	system = "candidate"
	// What is aimed at: medians in milliseconds, the 99th percentile of clients, and MiB.
	handOffTarget = 40
	toldTarget    = 50
	rssTarget     = 30
)

func (m *measurement) run(ctx context.Context) (err error) {
	coordinator, err := framework.BuildShippedCoordinator(ctx, framework.ShippedVersion)
	if err != nil {
		return err
	}
	if m.program, err = framework.BuildShippedProgram(ctx); err != nil {
		return err
	}
	cluster, err := framework.Start(ctx, framework.Options{NoAudit: true})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, framework.StopAll(ctx, cluster)) }()
	m.node = cluster.Nodes[0]
	if err := m.node.Coordinate(ctx, framework.CoordinatorOptions{Binary: coordinator}); err != nil {
		return err
	}
	if err := m.handOffs(ctx); err != nil {
		return err
	}
	alone, crowded, err := m.tellClients(ctx)
	if err != nil {
		return err
	}
	figures.Print(os.Stdout, m.taken.Figures([]string{handOff, told}, []string{system}), nil, func(f figures.Figure) float64 {
		if f.Scenario == told {
			return 0
		}
		return handOffTarget
	})
	slices.Sort(m.told)
	last := figures.Milliseconds(figures.Quantile(m.told, 0.99))
	mib := float64(alone) / (1 << 20)
	fmt.Printf("\n99%% of %d clients were told within %s (%s).\n", m.clients, figures.Text(last), figures.Verdict(figures.Text(toldTarget), last <= toldTarget))
	fmt.Printf("A sidecar takes %.1f MiB (%s), and %.1f MiB with all these clients.\n",
		mib, figures.Verdict(fmt.Sprintf("%d MiB", rssTarget), mib <= rssTarget), float64(crowded)/(1<<20))
	return nil
}

// loop works until it is told to end, and then ends at once. What it prints is stamped when it arrives.
const loop = `trap 'echo {\"event\":\"stopped-leading\"}; exit' TERM
echo '{"event":"started-leading"}'
while :; do sleep 1; done`

func (m *measurement) handOffs(ctx context.Context) error {
	const lease = "example-exec"
	namespace, err := m.namespace(ctx, "config/samples/exec")
	if err != nil {
		return err
	}
	recorder, err := m.node.Cluster().Record(ctx, framework.RecorderOptions{Namespaces: []string{namespace}})
	if err != nil {
		return err
	}
	defer recorder.Stop()
	names := []string{"left", "right"}
	for _, name := range names {
		w, err := m.node.StartExec(ctx, framework.ProgramOptions{Namespace: namespace, Lease: lease, Name: name, Binary: m.program}, "sh", "-c", loop)
		if err != nil {
			return err
		}
		defer func() { _ = w.Stop(context.WithoutCancel(ctx)) }()
		if err := m.registered(ctx, namespace, name); err != nil {
			return err
		}
	}
	for round := range m.rounds + 1 {
		to := names[(round+1)%2]
		if err := m.prefer(ctx, namespace, to, round+1); err != nil {
			return err
		}
		if _, err := recorder.WaitForLeader(ctx, namespace+"/"+lease, func(t framework.Term) bool { return t.Identity == to }); err != nil {
			return err
		}
		changes := recorder.Timeline().Handoffs(namespace + "/" + lease)
		// The first may have been no hand-off.
		if round > 0 {
			m.taken.Take(handOff, system, changes[len(changes)-1].Leaderless)
		}
		if err := framework.Pause(ctx, 500*time.Millisecond); err != nil {
			return err
		}
	}
	return nil
}

// namespace creates a namespace in which programs have the rights of that sample.
func (m *measurement) namespace(ctx context.Context, sample string) (string, error) {
	namespace, err := m.node.Cluster().CreateNamespace(ctx, "measure")
	if err != nil {
		return "", err
	}
	return namespace, m.node.Cluster().AllowWorkersAs(ctx, sample, namespace)
}

// registered waits until that candidate can be preferred.
func (m *measurement) registered(ctx context.Context, namespace, name string) error {
	candidates := m.node.Clientset().CoordinationV1beta1().LeaseCandidates(namespace)
	return framework.WaitFor(ctx, name+" to register", func(ctx context.Context) (bool, error) {
		_, err := candidates.Get(ctx, name, metav1.GetOptions{})
		return err == nil, nil
	})
}

// prefer gives a candidate a higher priority than all before it.
func (m *measurement) prefer(ctx context.Context, namespace, name string, priority int) error {
	patch := fmt.Sprintf(`{"metadata":{"annotations":{%q:"%d"}}}`, v1alpha1.PriorityAnnotation, priority)
	_, err := m.node.Clientset().CoordinationV1beta1().LeaseCandidates(namespace).Patch(ctx, name, types.MergePatchType, []byte(patch), metav1.PatchOptions{})
	return err
}
