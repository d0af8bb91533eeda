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

package framework

import (
	"context"
	"fmt"
	"slices"

	authenticationv1 "k8s.io/api/authentication/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// AdopterKind is a process of standing adoption.
const AdopterKind ProcessKind = "adopter"

// StartAdopter runs standing adoption as a process, with the service account of config/adopt. Apply config/rbac first, for the namespace.
func (n *Node) StartAdopter(ctx context.Context, args ...string) (*Process, error) {
	const name = "lease-coordinator-adopter"
	objects, err := BuildKustomization("config/default", "config/pods", "config/adopt")
	if err != nil {
		return nil, err
	}
	isOther := func(o *unstructured.Unstructured) bool { return o.GetName() != name || o.GetKind() == "Deployment" }
	if err := n.cluster.Apply(ctx, slices.DeleteFunc(objects, isOther)...); err != nil {
		return nil, err
	}
	token, err := n.Clientset().CoreV1().ServiceAccounts(CoordinatorNamespace).CreateToken(ctx, name, &authenticationv1.TokenRequest{}, metav1.CreateOptions{})
	if err != nil {
		return nil, fmt.Errorf("requesting the adopter's token: %w", err)
	}
	binary, err := BuildCoordinator(ctx)
	if err != nil {
		return nil, err
	}
	p := n.cluster.newProcess(ProcessInfo{Name: string(AdopterKind), Kind: AdopterKind, Node: n.Name}, binary)
	kubeconfig, err := n.kubeconfig(credential{token: token.Status.Token, user: name}, p.Name())
	if err != nil {
		return nil, err
	}
	p.args = append([]string{"adopter", "--kubeconfig=" + kubeconfig, "--health-probe-bind-address=0"}, args...)
	p.env = []string{"GOGC=", "GOMEMLIMIT="}
	return p, p.Start()
}
