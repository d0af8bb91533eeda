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

package podinfo

import (
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// IsWatchingFlag reports whether "candidate sidecar --watch" accepts the flag of that name.
func IsWatchingFlag(name string) bool {
	return slices.Contains([]string{"watch", "election", "election-namespace", "kubeconfig", "http", "socket", "service", "leader-label", "v"}, name)
}

// isWatchingSidecar reports whether the container's command line is that of "candidate sidecar --watch", which never writes a Lease. A
// shell, or any word that this command would refuse, shows another program.
func isWatchingSidecar(c corev1.Container) bool {
	words := slices.Concat(c.Command, c.Args)
	if len(c.Command) > 0 {
		if path.Base(words[0]) != "candidate" {
			return false
		}
		words = words[1:]
	}
	if len(words) == 0 || words[0] != "sidecar" {
		return false
	}
	var watches, namesLease bool
	for i := 1; i < len(words); i++ {
		flag, value, hasValue := strings.Cut(words[i], "=")
		switch name, isLong := strings.CutPrefix(flag, "--"); {
		case flag != "-v" && (!isLong || !IsWatchingFlag(name)):
			return false
		case name == "watch":
			watches = !hasValue || value == "true"
		case !hasValue:
			i++
			fallthrough
		default:
			namesLease = namesLease || name == "election"
		}
	}
	return watches && namesLease
}
