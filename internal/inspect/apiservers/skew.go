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

// Package apiservers finds out whether a kube-controller-manager or kube-scheduler of a given version may lead, which requires that no
// kube-apiserver is older. Only the commands for operators use this package. The coordinator compares only the candidates' versions.
package apiservers

import (
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/version"

	"github.com/lease-coordinator/coordinator/internal/podinfo"
)

// SkewPolicyApplies reports whether the Kubernetes version skew policy applies to the lease, so that its leader must not be newer than any
// kube-apiserver. The candidates of other leases do not have Kubernetes versions.
func SkewPolicyApplies(lease types.NamespacedName) bool {
	return lease.Namespace == metav1.NamespaceSystem && podinfo.IsCoreComponent(lease.Name)
}

// Server is one kube-apiserver.
type Server struct {
	// Name is the server's host name, or its address if the host name is unknown.
	Name string
	// Version is the server's emulation version, or else its binary version. It is nil if it could not be read; Err then says why.
	Version *version.Version
	Err     error
}

// Survey holds the versions of a cluster's kube-apiservers.
type Survey struct {
	Servers []Server
	// Err is set if Servers may be incomplete, and says why.
	Err error
}

// Outcome says whether a leader of a given version complies with the version skew policy.
type Outcome uint8

// The values of Outcome.
const (
	// Unknown means that a kube-apiserver may be older than the leader.
	Unknown Outcome = iota
	// Skewed means that at least one kube-apiserver is older than the leader.
	Skewed
	// Safe means that all kube-apiservers have answered, and none is older than the leader.
	Safe
)

// Verdict is an Outcome with a human-readable reason.
type Verdict struct {
	Outcome Outcome
	Reason  string
}

// Judge compares a leader's minor version with the versions of the kube-apiservers. A kube-apiserver that does not answer makes the outcome
// Unknown: if its etcd is restarting, it returns a moment later with its old version. A missing kube-apiserver does too, because a server
// that is shutting down may delete its Lease and still serve. So the survey must have at least nodeCount servers, one for each control
// plane node.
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
