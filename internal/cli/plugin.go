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
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/lease-coordinator/coordinator/internal/cli/adopt"
	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/cli/uninstall"
	"github.com/lease-coordinator/coordinator/internal/console"
	"github.com/lease-coordinator/coordinator/internal/version"
)

// Names of the plugin: its own, and those under which kubectl finds it.
const (
	pluginName   = cmdbase.PluginName
	kubectlName  = cmdbase.KubectlName
	kubectlFile  = "kubectl-lease_coordinator"
	completeFile = "kubectl_complete-lease_coordinator"
)

const (
	kubectlCompletion = `Print a script that completes the command ` + kubectlFile + `. To complete "` + kubectlName + `"
instead, kubectl's own completion needs a link to the plugin, as in the second example.`
	kubectlCompletionExample = `  source <(coordinator completion bash)

  plugin=$(command -v ` + kubectlFile + `)
  ln -sf "$plugin" "$(dirname "$plugin")/` + completeFile + `"
  source <(kubectl completion bash)`
)

// suggestions are, for each command, the words that people try instead.
var suggestions = map[string][]string{
	"list": {"get", "show"}, "explain": {"describe", "why"}, "doctor": {"check"}, "history": {"events", "logs"},
	"handoff": {"transfer", "move", "failover"}, "drain": {"cordon"}, "undrain": {"uncordon"},
}

// Called returns what the plugin is called by whoever started it, and its arguments. kubectl asks for completions under a name of
// its own.
func Called(args []string) (name string, rest []string) {
	// Since --dry-run may stand alone, pflag would take its value for an argument.
	if i := slices.Index(args, "--dry-run"); i > 0 && i+1 < len(args) && slices.Contains(cmdbase.DryRuns, args[i+1]) {
		args = slices.Concat(args[:i], []string{"--dry-run=" + args[i+1]}, args[i+2:])
	}
	switch strings.TrimSuffix(filepath.Base(args[0]), ".exe") {
	case kubectlFile:
		return kubectlName, args[1:]
	case completeFile:
		return kubectlName, append([]string{cobra.ShellCompRequestCmd}, args[1:]...)
	}
	return pluginName, args[1:]
}

// NewPlugin returns the root command of the plugin, which has every command.
func NewPlugin[C Cluster](streams Streams, name string, cluster func() C) *cobra.Command {
	root := &cobra.Command{
		Use:   pluginName,
		Short: "Inspect and move leadership",
		Long: name + ` shows who leads each lease in a cluster and why, and moves leadership when you ask. Every command that changes
something first prints what will happen, and asks you to confirm.`,
		Version:     version.String(),
		Annotations: map[string]string{cobra.CommandDisplayNameAnnotation: name},
	}
	groups := []struct {
		title    string
		commands []func(Streams, Cluster) *cobra.Command
	}{
		{"See who leads:", []func(Streams, Cluster) *cobra.Command{NewStatus, NewList, NewWatch, NewHistory, NewReport, NewExplain, NewPlan, NewDoctor}},
		{"Change who leads:", []func(Streams, Cluster) *cobra.Command{adopt.NewCommand, adopt.NewUndoCommand, NewHandoff, NewDrain, NewUndrain, NewBar, NewUnbar, NewPriority, NewPause, NewResume}},
		{"Remove lease-coordinator:", []func(Streams, Cluster) *cobra.Command{uninstall.NewCommand}},
	}
	for _, group := range groups {
		root.AddGroup(&cobra.Group{ID: group.title, Title: group.title})
		for _, newCommand := range group.commands {
			command := newCommand(streams, cluster())
			command.GroupID = group.title
			root.AddCommand(command)
		}
	}
	completion := newCompletion(streams)
	if name == kubectlName {
		completion.Long, completion.Example = kubectlCompletion, kubectlCompletionExample
	}
	root.AddCommand(NewVersion(streams, cluster()), completion, console.NewOptions())
	for _, command := range root.Commands() {
		nameArguments(command)
		command.SuggestFor = suggestions[command.Name()]
		command.Example = strings.ReplaceAll(command.Example, "coordinator "+command.Name(), name+" "+command.Name())
	}
	return root
}
