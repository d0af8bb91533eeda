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

package cli

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/lease-coordinator/coordinator/internal/cli/cliruntime"
	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/console"
)

// told is what a command of the plugin prints, its exit code included.
func told(t *testing.T, args []string) []byte {
	t.Helper()
	var stdout, stderr bytes.Buffer
	if code := runPlugin(t.Context(), args, &stdout, &stderr); code != 0 {
		fmt.Fprintf(&stderr, "exit code %d\n", code)
	}
	return append(stdout.Bytes(), stderr.Bytes()...)
}

// TestPluginOnDumps: what the commands say of saved objects, to which nothing can be written.
func TestPluginOnDumps(t *testing.T) {
	for _, test := range []struct{ golden, dump, args string }{
		{"list.txt", "several", "list"},
		{"list_named.txt", "several", "list other/kube-scheduler -o jsonpath={.leader}"},
		{"list_jsonpath.txt", "several", "list --sort-by=.others -o jsonpath={.items[*].metadata.namespace}"},
		{"list_template.txt", "several", "list -o go-template={{range.items}}{{.leader}},{{end}}"},
		{"list_columns.txt", "several", "list --no-headers -o custom-columns=L:.leader,X:.none"},
		{"list_selector.txt", "several", "list -l app=none"},
		{"plan_jsonpath.txt", "steady", "plan n1=1.38.0 -o jsonpath={.total}"},
		{"list_named_selector.txt", "several", "list other/kube-scheduler -l app=none"},
		{"list_plain.txt", "../plugin/plain", "list --include-plain"},
		{"explain_plain.txt", "../plugin/plain", "explain shop/web"},
		{"adopt.txt", "../plugin/plain", "adopt shop/web -l app=web --strategy NewestBinaryVersion --dry-run"},
		{"adopt_default.txt", "../plugin/plain", "adopt lease shop/web -l app=web --dry-run"},
		{"pause_plain.txt", "../plugin/plain", "pause shop/web"},
		{"list_provider.txt", "../plugin/provider", "list --include-plain"},
		{"explain_provider.txt", "../plugin/provider", "explain lease/cloud-provider"},
		{"adopt_misses.txt", "../plugin/plain", "adopt shop/web -l app=db"},
		{"handoff_adopted.txt", "../plugin/adopted", "handoff shop/web"},
		{"handoff_adopted_to.txt", "../plugin/adopted", "handoff shop/web --to web-3"},
		{"plan_adopted.txt", "../plugin/adopted_and_registered", "plan shop/web n1=1.2.0 n2- +n9=1.0.0"},
		{"history_all.txt", "../plugin/history", "history -A"},
		{"list_one_namespace.txt", "several", "list -n kube-system"},
		{"list_wide.txt", "several", "list -o wide"},
		{"list_name.txt", "several", "list -o name"},
		{"list.json", "handoff", "list -o json"},
		{"list_long_names.txt", "long_names", "list"},
		{"list_moving.txt", "handoff", "list"},
		{"list_revoked.txt", "gate_off_revoked", "list"},
		{"list_vacant.txt", "vacant", "list"},
		{"list_paused.txt", "paused", "list"},
		{"list_nothing.txt", "several", "list -n nowhere"},
		{"list_format.txt", "several", "list -o table"},
		{"bar_leader.txt", "long_names", "bar cp-1.prod.example.com --for 2h -n kube-system"},
		{"bar_another.txt", "steady", "bar n3 --reason slow"},
		{"bar_oldest.txt", "steady", "bar n1"},
		{"bar_oldest_allowed.txt", "steady", "bar n1 --allow-skew"},
		{"bar_unknown.txt", "steady", "bar n9"},
		{"handoff.txt", "../plugin/control_plane", "handoff kube-controller-manager --to cp-2 --hold 2h"},
		{"handoff_away.txt", "../plugin/control_plane", "handoff kube-controller-manager --away"},
		{"handoff_leader.txt", "../plugin/control_plane", "handoff kube-controller-manager --to cp-1"},
		{"handoff_newer.txt", "steady", "handoff kube-controller-manager --to n2"},
		{"handoff_newer_allowed.txt", "steady", "handoff kube-controller-manager --to n2 --allow-skew"},
		{"handoff_unknown.txt", "steady", "handoff kube-controller-manager --to n9"},
		{"handoff_paused.txt", "paused", "handoff kube-controller-manager --away"},
		{"drain.txt", "../plugin/control_plane", "drain cp-1 --reason kernel"},
		{"drain_long_names.txt", "long_names", "drain cp-1.prod.example.com"},
		{"drain_standby.txt", "../plugin/control_plane", "drain cp-3 --for 0"},
		{"drain_last_old.txt", "steady", "drain n1 --wait-for-apiservers 1h"},
		{"drain_last_old_allowed.txt", "steady", "drain n1 --allow-skew"},
		{"drain_only.txt", "several", "drain m1"},
		{"drain_unknown.txt", "../plugin/control_plane", "drain cp-9"},
		{"drain.txt", "../plugin/control_plane", "drain node/cp-1 --reason kernel"},
		{"drain.txt", "../plugin/control_plane", "drain Nodes.v1./cp-1"},
		{"drain_no_type.txt", "../plugin/control_plane", "drain machine/cp-1"},
		{"drain_unplaced.txt", "../plugin/nodes", "drain ip-10-0-0-1.ec2.internal"},
		{"drain_by_node.txt", "../plugin/nodes", "drain node/ip-10-0-0-1.ec2.internal --ignore-unplaced"},
		{"drain_by_host.txt", "../plugin/nodes", "drain shop/ip-10-0-0-1"},
		{"drain_by_pod.txt", "../plugin/nodes", "drain pod/web-0"},
		{"drain_type_is_namespace.txt", "../plugin/nodes", "drain pods/a"},
		{"bar_by_node.txt", "../plugin/nodes", "bar node/ip-10-0-0-1.ec2.internal -n kube-system"},
		{"handoff_by_node.txt", "../plugin/nodes", "handoff lease.coordination.k8s.io/web --to node/ip-10-0-0-2"},
		{"plan_by_node.txt", "../plugin/nodes", "plan node/ip-10-0-0-1.ec2.internal-"},
		{"missing_lease.txt", "steady", "handoff"},
		{"missing_node.txt", "steady", "drain"},
		{"surplus_argument.txt", "steady", "pause a b"},
		{"suggest_get.txt", "steady", "get leases"},
		{"suggest_describe.txt", "steady", "describe a"},
		{"status.txt", "../plugin/drained", "status"},
		{"status.json", "../plugin/status", "status -o json"},
		{"report.txt", "../plugin/history", "report"},
		{"report.json", "../plugin/history", "report --since 7d -o json"},
		{"report_since.txt", "steady", "report --since yesterday"},
		{"report_finished.txt", "../plugin/finished", "report --now=2026-03-09T10:00:00Z"},
		{"report_stranded.txt", "../plugin/stranded", "report --now=2026-03-02T09:01:00Z"},
		{"report_empty.txt", "../plugin/empty", "report"},
		{"report_without_histories.txt", "steady", "report"},
		{"drain.json", "steady", "drain n1 --allow-skew -o json"},
		{"handoff_refused.json", "ineligible", "handoff kube-controller-manager --to n1 -o json"},
		{"undrain.txt", "../plugin/drained", "undrain cp-1"},
		{"undrain_barred.txt", "ineligible", "undrain n1"},
		{"history.txt", "../plugin/history", "history kube-scheduler"},
		{"history_since.txt", "../plugin/history", "history kube-scheduler --since 90m"},
		{"history_wide.txt", "../plugin/history", "history kube-scheduler -o wide"},
		{"history.json", "../plugin/history", "history kube-scheduler -o json"},
		{"history_none.txt", "steady", "history kube-controller-manager"},
		{"history_outage.txt", "../plugin/outage", "history job --now=2026-03-02T10:00:00Z"},
		{"history_outage.json", "../plugin/outage", "history job --now=2026-03-02T10:00:00Z -o json"},
		{"list_outage.txt", "../plugin/outage", "list --now=2026-03-02T10:00:00Z"},
		{"explain_troubled.txt", "../plugin/troubled", "explain"},
		{"list_troubled.txt", "../plugin/troubled", "list"},
		{"unbar.txt", "ineligible", "unbar n1"},
		{"priority.txt", "steady", "priority n2 10 --for 1h --allow-skew"},
		{"priority_clear.txt", "priority", "priority n3 --clear"},
		{"priority_zero.txt", "steady", "priority n2 0"},
		{"priority_both.txt", "steady", "priority n2 1 --clear"},
		{"pause.txt", "steady", "pause lease/kube-controller-manager"},
		{"resume.txt", "paused", "resume kube-controller-manager"},
		{"mistyped.txt", "steady", "lisst"},
	} {
		t.Run(test.golden, func(t *testing.T) {
			if !*update {
				// Some cases share a file.
				t.Parallel()
			}
			got := told(t, append(strings.Fields(test.args), "-f", filepath.Join("testdata", "explain", test.dump+".yaml")))
			file := filepath.Join("testdata", "plugin", test.golden)
			if *update {
				if err := os.WriteFile(file, got, 0o644); err != nil {
					t.Fatal(err)
				}
			}
			want, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			if !bytes.Equal(got, want) {
				t.Errorf("%s does not print %s. It prints:\n%s", test.args, file, got)
			}
			// Tables and commands are never cut.
			for line := range strings.Lines(string(got)) {
				isCommand := strings.Contains(line, kubectlName+" adopt ")
				isTable := slices.Contains([]string{"list", "history", "report"}, strings.Fields(test.args)[0])
				if !isCommand && !isTable && len([]rune(line)) > console.Width+1 && !strings.Contains(test.args, "-o ") && !strings.HasPrefix(line, "error: ") {
					t.Errorf("a line has more than %d columns: %s", console.Width, line)
				}
			}
		})
	}
}

func TestPluginCalled(t *testing.T) {
	for _, test := range []struct{ args, want string }{
		{"/usr/local/bin/leasectl list", "leasectl: list"},
		{"kubectl-lease_coordinator list -A", "kubectl lease-coordinator: list -A"},
		{"/bin/kubectl_complete-lease_coordinator handoff k", "kubectl lease-coordinator: __complete handoff k"},
	} {
		name, rest := Called(strings.Fields(test.args))
		if got := name + ": " + strings.Join(rest, " "); got != test.want {
			t.Errorf("%s: %q, want %q", test.args, got, test.want)
		}
	}
}

// TestPluginCompletion offers only what makes sense at that place.
func TestPluginCompletion(t *testing.T) {
	dump := "-f=testdata/explain/ineligible.yaml"
	for args, want := range map[string]string{
		"pause":                "kube-controller-manager kube-scheduler",
		"pause kube-scheduler": "",
		"unbar":                "n1",
		"completion":           "bash zsh fish",
		"history -o":           "text wide html json yaml",
		"drain -o":             "text json yaml",
		"adopt --strategy":     "OldestEmulationVersion OldestMinorVersion NewestBinaryVersion Spread Sticky Rollout",
	} {
		t.Run(args, func(t *testing.T) {
			line := strings.Fields("__complete " + args)
			if args != "completion" && !strings.Contains(args, " -") {
				line = append(line, dump)
			}
			var stdout, stderr bytes.Buffer
			if code := runPlugin(t.Context(), append(line, ""), &stdout, &stderr); code != 0 {
				t.Fatalf("exit code %d: %s", code, &stderr)
			}
			var names []string
			for line := range strings.Lines(stdout.String()) {
				if !strings.HasPrefix(line, ":") {
					name, _, _ := strings.Cut(strings.TrimSpace(line), "\t")
					names = append(names, name)
				}
			}
			if got := strings.Join(names, " "); got != want {
				t.Errorf("it offers %q, want %q", got, want)
			}
		})
	}
	for _, shell := range []string{"bash", "zsh", "fish"} {
		if got := told(t, []string{"completion", shell}); !bytes.Contains(got, []byte(kubectlFile)) || bytes.Contains(got, []byte("exit code")) {
			t.Errorf("%s: %.200s", shell, got)
		}
	}
}

// The help of every command fits into a terminal.
func TestHelpFits(t *testing.T) {
	streams := Streams{}
	commands := append(Commands(streams), NewPlugin(streams, pluginName, cliruntime.New).Commands()...)
	for _, command := range commands {
		var stdout bytes.Buffer
		streams := Streams{Out: &stdout, ErrOut: &stdout}
		if code := Execute(t.Context(), command.Root(), streams, append(path(command), "--help")); code != 0 {
			t.Errorf("%s --help: exit code %d", command.Name(), code)
		}
		const most = 70
		if help := stdout.String(); strings.Count(help, "\n") > most || strings.Contains(help, "  --kubeconfig") {
			t.Errorf("%s --help has more than %d lines, or the shared flags:\n%s", command.Name(), most, help)
		}
		for line := range strings.Lines(stdout.String()) {
			if len([]rune(strings.TrimSuffix(line, "\n"))) > 80 {
				t.Errorf("%s --help has a line of more than 80 columns: %s", command.Name(), line)
			}
		}
	}
}

func TestOptions(t *testing.T) {
	options := string(told(t, []string{"options"}))
	for _, want := range []string{cmdbase.ConnectionFlags, "--kubeconfig", cmdbase.CoordinatorFlags, "--config", "--in-tree", "--now"} {
		if !strings.Contains(options, want) {
			t.Errorf("%q is missing from:\n%s", want, options)
		}
	}
	if help := string(told(t, []string{"handoff", "--help"})); !strings.Contains(help, "`"+kubectlName+" options`") || !strings.Contains(help, "--namespace") {
		t.Errorf("the help does not lead to the options, or lacks --namespace:\n%s", help)
	}
}

// path is what leads from the root to a command.
func path(command *cobra.Command) []string { return strings.Fields(command.CommandPath())[1:] }
