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

package cmdbase

import (
	"errors"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/types"
)

// leaseTypes are the words that kubectl accepts as the TYPE of TYPE/NAME.
var leaseTypes = []string{"lease", "leases", "leasehistory", "leasehistories", "lhist"}

// CutType returns the NAME of an argument TYPE/NAME if TYPE is in typeNames. Otherwise it returns the argument unchanged. As in kubectl,
// TYPE is case-insensitive and may be followed by a version and group.
func CutType(argument string, typeNames []string) (name string, found bool) {
	prefix, name, hasPrefix := strings.Cut(argument, "/")
	resource, _, _ := strings.Cut(strings.ToLower(prefix), ".")
	if hasPrefix && slices.Contains(typeNames, resource) {
		return name, true
	}
	return argument, false
}

// LeaseIn returns the lease that the first argument names, as NAME or NAMESPACE/NAME. It returns "" if there is no argument.
func LeaseIn(args []string) (string, error) {
	if len(args) == 0 {
		return "", nil
	}
	name, _ := CutType(args[0], leaseTypes)
	if name == "" {
		return "", errors.New("the lease's name is empty")
	}
	return name, nil
}

// Qualified splits NAMESPACE/NAME into its two parts. For a name without a slash, it returns namespace and name unchanged.
func Qualified(namespace, name string) (string, string) {
	if prefix, rest, found := strings.Cut(name, "/"); found {
		return prefix, rest
	}
	return namespace, name
}

// LeaseArgument returns the command-line argument for a lease: NAMESPACE/NAME, prefixed with "lease/" if NAMESPACE looks like a TYPE.
func LeaseArgument(key types.NamespacedName) string {
	if _, ambiguous := CutType(key.String(), leaseTypes); ambiguous {
		return leaseTypes[0] + "/" + key.String()
	}
	return key.String()
}

// JoinType turns kubectl's two arguments TYPE NAME into TYPE/NAME, for a lease or a workload. It leaves other arguments as they are.
func JoinType(args []string) []string {
	joined := strings.Join(args, "/")
	_, isLease := CutType(joined, leaseTypes)
	if _, _, isWorkload := cutWorkload(joined); len(args) == 2 && !strings.Contains(args[0], "/") && (isLease || isWorkload) {
		return []string{joined}
	}
	return args
}

// PluginName is the name of the standalone plugin binary. KubectlName is how users invoke the plugin through kubectl.
const (
	PluginName  = "leasectl"
	KubectlName = "kubectl lease-coordinator"
)

// PluginCommand returns the command name to print in hints: KubectlName if the user ran the plugin through kubectl, or else PluginName.
func (r *Reading) PluginCommand() string {
	if r.Command.Root().DisplayName() == KubectlName {
		return KubectlName
	}
	return PluginName
}
