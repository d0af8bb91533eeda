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

// Package apiservers finds out whether a kube-controller-manager or kube-scheduler of some version may lead: whether no
// kube-apiserver is older. It is for operators' commands, not for the coordinator, which goes by the candidates alone.
package apiservers

import (
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/version"
)

// Constrain reports whether the version skew policy forbids the leader of a lease to be newer than a kube-apiserver. The versions of
// other leases' candidates are not those of Kubernetes.
func Constrain(lease types.NamespacedName) bool {
	return lease.Namespace == metav1.NamespaceSystem && (lease.Name == "kube-controller-manager" || lease.Name == "kube-scheduler")
}

// Server is one kube-apiserver.
type Server struct {
	// Name is its host name, or else its address.
	Name string
	// Version is the one that it emulates, or else its binary's; nil if Err says why that is unknown.
	Version *version.Version
	Err     error
}

// Survey is what is known of a cluster's kube-apiservers.
type Survey struct {
	Servers []Server
	// Err says why there may be others.
	Err error
}

// Outcome says whether a version may lead.
type Outcome uint8

// The outcomes.
const (
	// Unknown means that a kube-apiserver may be older.
	Unknown Outcome = iota
	// Skewed means that one is.
	Skewed
	// Safe means that all have answered, and none is.
	Safe
)

// Verdict is an outcome with its reason, a clause for people.
type Verdict struct {
	Outcome Outcome
	Reason  string
}

// Judge compares a leader's minor version with those of the kube-apiservers. Silence proves nothing: a kube-apiserver whose etcd
// restarts is back a moment later, as old as it was. Nor does absence, since one that shuts down may delete its Lease and still
// serve. So there must be a kube-apiserver for each of the control plane's nodes, of which there are that many.
func (s Survey) Judge(leaderVersion *version.Version, nodeCount int) Verdict {
	var olderServers, uncertainties []string
	leaderMinor := version.MajorMinor(leaderVersion.Major(), leaderVersion.Minor())
	for _, server := range s.Servers {
		switch {
		case server.Version == nil:
			uncertainties = append(uncertainties, fmt.Sprintf("kube-apiserver %s: %v", server.Name, server.Err))
		case server.Version.LessThan(leaderMinor):
			olderServers = append(olderServers, fmt.Sprintf("kube-apiserver %s is at version %s", server.Name, server.Version))
		}
	}
	switch {
	case s.Err != nil:
		uncertainties = append(uncertainties, s.Err.Error())
	case len(s.Servers) == 0:
		uncertainties = append(uncertainties, "no kube-apiserver has an identity Lease")
	case len(s.Servers) < nodeCount:
		uncertainties = append(uncertainties, fmt.Sprintf("%d nodes have candidates, and the kube-apiservers of only %d have an identity Lease", nodeCount, len(s.Servers)))
	}
	switch {
	case len(olderServers) > 0:
		return Verdict{Skewed, strings.Join(olderServers, ", and ")}
	case len(uncertainties) > 0:
		return Verdict{Unknown, "it is unknown whether a kube-apiserver is older (" + strings.Join(uncertainties, "; ") + ")"}
	}
	return Verdict{Safe, fmt.Sprintf("no kube-apiserver is older than %s (%d of %[2]d answered)", leaderMinor, len(s.Servers))}
}
