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
	"errors"
	"os"
	"slices"
	"strings"
	"testing"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/kubernetes"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

func check(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func needControlPlane(t *testing.T) {
	if testing.Short() {
		t.Skip("needs a control plane")
	}
}

// privatePool returns a pool from which no other test takes clusters.
func privatePool(t *testing.T) *pool {
	needControlPlane(t)
	p := &pool{}
	t.Cleanup(func() { check(t, p.shrink(t.Context(), 0)) })
	return p
}

// obstacles are hard to delete through the API, and would break a later test.
const obstacles = `
apiVersion: lease-coordinator.dev/v1alpha1
kind: LeasePolicy
metadata: {namespace: shop, name: orders, finalizers: [example.com/never]}
spec: {leases: [orders]}
---
apiVersion: v1
kind: Service
metadata: {namespace: shop, name: orders}
spec: {clusterIP: 10.96.0.7, ports: [{port: 80}]}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: refuse-all}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], resources: ["*"], operations: ["*"]}]
  validations: [{expression: "false"}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: refuse-all}
spec: {policyName: refuse-all, validationActions: [Deny]}
`

func TestReusedClusterIsLikeNew(t *testing.T) {
	t.Parallel()
	p := privatePool(t)
	var servers []int
	for _, name := range []string{"new", "reused", "reused again"} {
		t.Run(name, func(t *testing.T) {
			c := p.lend(t, Options{})
			servers = append(servers, c.Nodes[0].APIServer.Info().PID)
			expectUnused(t, c)
			coordinator := litter(t, c)
			if log, err := os.ReadFile(coordinator.LogPath()); coordinator.Name() != "coordinator" || strings.Count(string(log), logRule) != 1 {
				t.Errorf("%s does not have the first coordinator's name and a log of its own: %v\n%s", coordinator.Name(), err, log)
			}
		})
	}
	if len(slices.Compact(slices.Clone(servers))) != 1 {
		t.Errorf("the tests had the kube-apiservers %v, want one for all", servers)
	}
}

// expectUnused checks for the traces of litter, without waiting. It installs the CRDs.
func expectUnused(t *testing.T, c *Cluster) {
	ctx := t.Context()
	if facts := c.audit.facts(); len(facts) > 0 {
		t.Errorf("identities are known: %v", facts)
	}
	check(t, c.Client().Create(ctx, &corev1.Namespace{Name: "shop"}))
	asCoordinator := kubernetes.NewForConfigOrDie(c.Nodes[0].ConfigFor(CoordinatorUser))
	if _, err := asCoordinator.CoordinationV1().Leases("").List(ctx, metav1.ListOptions{}); !apierrors.IsForbidden(err) {
		t.Errorf("listing Leases without a role: %v, want it forbidden", err)
	}
	policies := &unstructured.UnstructuredList{}
	policies.SetGroupVersionKind(v1alpha1.SchemeGroupVersion.WithKind("LeasePolicyList"))
	if err := c.Client().List(ctx, policies); !meta.IsNoMatchError(err) {
		t.Errorf("listing LeasePolicies without their CRD: %v, want an unknown kind", err)
	}
	check(t, c.ApplyKustomization(ctx, "config/crd"))
	ctx, cancel := context.WithTimeout(ctx, StartTimeout)
	defer cancel()
	check(t, WaitFor(ctx, "LeasePolicies to be served", func(ctx context.Context) (bool, error) {
		return c.Client().List(ctx, policies) == nil, nil
	}))
	if len(policies.Items) > 0 {
		t.Errorf("the CRD has brought back %v", policies.Items)
	}
}

// litter leaves an active coordinator with its roles, and the obstacles in force.
func litter(t *testing.T, c *Cluster) *Coordinator {
	check(t, c.ApplyKustomization(t.Context(), "config/rbac"))
	coordinator, err := c.Nodes[0].StartCoordinator(t.Context(), CoordinatorOptions{Restart: true})
	check(t, err)
	ctx, cancel := context.WithTimeout(t.Context(), StartTimeout)
	defer cancel()
	_, err = WaitActive(ctx, coordinator)
	check(t, err)
	objects, err := ReadObjects(strings.NewReader(obstacles))
	check(t, err, c.Apply(ctx, objects...))
	check(t, WaitFor(ctx, "all writes to be refused", func(ctx context.Context) (bool, error) {
		_, err := c.CreateNamespace(ctx, "probe")
		return apierrors.IsInvalid(err), nil
	}))
	return coordinator
}

func TestDamagedClusterIsNotReused(t *testing.T) {
	t.Parallel()
	for name, damage := range map[string]func(context.Context, *Cluster) error{
		"etcd was frozen": func(ctx context.Context, c *Cluster) error {
			return errors.Join(c.Etcd.Freeze(ctx), c.Etcd.Thaw())
		},
		"a built-in role was deleted": func(ctx context.Context, c *Cluster) error {
			return c.Clientset().RbacV1().ClusterRoles().Delete(ctx, "view", metav1.DeleteOptions{})
		},
		"a policy with parameters came and went": func(ctx context.Context, c *Cluster) error {
			return errors.Join(c.ApplyKustomization(ctx, "config/fencing"), c.Client().DeleteAllOf(ctx, &admissionv1.ValidatingAdmissionPolicy{}))
		},
	} {
		p := privatePool(t)
		t.Run(name, func(t *testing.T) {
			var c *Cluster
			t.Run("the test", func(t *testing.T) {
				c = p.lend(t, Options{})
				check(t, damage(t.Context(), c))
			})
			if len(p.idle) > 0 || c != nil && c.Etcd.Running() {
				t.Error("the cluster was kept")
			}
		})
	}
}
