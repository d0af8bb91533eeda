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

package diagnosis

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/test/benchmark/figures"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/internal/generated"
)

// readingCommands are those whose work grows with the cluster. All but doctor also read a dump.
var readingCommands = []string{
	"status", "list -A --include-plain", "list -A --include-plain -o=json", "explain -A --include-plain", "history -A", "history -A -o=html", "report -A",
	"plan -A " + nodeOf(0) + "-", "doctor --watch=0",
}

// growth measures the CPU time of each reading command with a tenth of the Leases, and then with all.
func (m *measurement) growth(ctx context.Context) error {
	fmt.Printf("\nCPU time with %d and with %d Leases; medians of %d runs:\n", m.leases/10, m.leases, m.runs)
	table := figures.NewTable(os.Stdout)
	fmt.Fprintln(table, "Leases in a namespace\tcommand\tsource\tfew\tmany\tratio\tresult")
	for _, perNamespace := range []int{10, m.leases} {
		sizes, err := m.grow(ctx, perNamespace)
		if err != nil {
			return errors.Join(err, table.Flush())
		}
		for i, few := range sizes[0] {
			many := sizes[1][i]
			fmt.Fprintf(table, "%d\t%s\t%s\t%.2f s\t%.2f s\t%.1f\t%s\n",
				perNamespace, few.commandLine, few.source, few.cpu.Seconds(), many.cpu.Seconds(), many.cpu.Seconds()/few.cpu.Seconds(), many.result)
		}
	}
	return table.Flush()
}

// reading is the median run of a command on a cluster or on its dump.
type reading struct {
	commandLine, source string
	usage
}

// grow fills a cluster in two steps, and measures after each.
func (m *measurement) grow(ctx context.Context, perNamespace int) (sizes [2][]reading, err error) {
	cluster, err := framework.Start(ctx, framework.Options{NoAudit: true})
	if err != nil {
		return sizes, err
	}
	defer func() { err = errors.Join(err, framework.StopAll(ctx, cluster)) }()
	server, err := generated.Install(ctx, cluster)
	if err != nil {
		return sizes, err
	}
	kubeconfig, err := cluster.Nodes[0].Kubeconfig(framework.AdminUser)
	if err != nil {
		return sizes, err
	}
	dump := filepath.Join(filepath.Dir(kubeconfig), "dump.json")
	var all []client.Object
	for size, bounds := range [][2]int{{0, m.leases / 10}, {m.leases / 10, m.leases}} {
		for _, batch := range population(bounds[0], bounds[1], perNamespace, time.Now()) {
			if err := server.Create(ctx, batch...); err != nil {
				return sizes, err
			}
			all = append(all, batch...)
		}
		if err := writeDump(dump, all, server.API); err != nil {
			return sizes, err
		}
		if sizes[size], err = m.read(ctx, kubeconfig, dump); err != nil {
			return sizes, err
		}
	}
	return sizes, nil
}

func (m *measurement) read(ctx context.Context, kubeconfig, dump string) (readings []reading, err error) {
	for _, commandLine := range readingCommands {
		for _, source := range [][2]string{{"live", " --kubeconfig=" + kubeconfig}, {"-f", " -f=" + dump}} {
			if source[0] == "-f" && strings.HasPrefix(commandLine, "doctor") {
				continue
			}
			runs := make([]usage, m.runs)
			for i := range runs {
				if runs[i], err = measure(ctx, m.plugins[1], commandLine+source[1]); err != nil {
					return nil, err
				}
			}
			slices.SortFunc(runs, func(a, b usage) int { return cmp.Compare(a.cpu, b.cpu) })
			readings = append(readings, reading{commandLine, source[0], runs[m.runs/2]})
		}
	}
	return readings, nil
}

// writeDump writes the objects as kubectl would print them.
func writeDump(file string, objects []client.Object, api client.Client) error {
	for _, object := range objects {
		kind, err := api.GroupVersionKindFor(object)
		if err != nil {
			return err
		}
		object.GetObjectKind().SetGroupVersionKind(kind)
		object.SetManagedFields(nil)
	}
	content, err := json.Marshal(struct {
		metav1.TypeMeta
		Items []client.Object `json:"items"`
	}{metav1.TypeMeta{APIVersion: "v1", Kind: "List"}, objects})
	if err != nil {
		return err
	}
	return os.WriteFile(file, content, 0o600)
}
