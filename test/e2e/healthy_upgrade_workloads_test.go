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

package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// The paths under which the rows of twinRows find programs that contain this project's library.
const (
	wrapperPath  = "/program/candidate"
	operatorPath = "/moved"
)

// healthyWorkload is one workload of a healthyCluster.
type healthyWorkload struct {
	*twin
	name string
	// with returns the installation with a release's library; nil if the workload has no library of ours.
	with func(*ourRelease) installation
	// knownPolicyState is that of its policy under the last release.
	knownPolicyState string
}

// foreignElector is how the elector of another language writes its Lease.
type foreignElector struct {
	name, manager string
	precision     time.Duration
}

var foreignElectors = []foreignElector{
	{"Java", "Kubernetes Java Client", time.Millisecond},
	{"JavaScript", "kubernetes-client-javascript", time.Millisecond},
	{"Python", "OpenAPI-Generator", time.Microsecond},
	{"Rust or .NET", "unknown", time.Microsecond},
}

// installWorkloads installs the rows of TestTwins with the last release's library, and what those rows leave out.
func (c *healthyCluster) installWorkloads() {
	add := func(name string, i installation, replicas int32, with func(*ourRelease) installation) *healthyWorkload {
		if with != nil {
			i = with(c.released)
		}
		w := &healthyWorkload{twin: c.site.newTwin(c.T, i, replicas), name: name, with: with}
		c.workloads = append(c.workloads, w)
		return w
	}
	var server installation
	for _, row := range c.rows {
		switch {
		case row.polls:
			add(row.name, row.ours, 2, nil)
		default:
			add(row.name, row.ours, 2, row.ours.withLibraryOf)
		}
		if row.name == "wrapped server" {
			server = row.plain
		}
	}
	operator := c.rows[0]
	add("an operator that takes up the library under its old Role", installation{}, 1, func(release *ourRelease) installation {
		if release == c.released {
			return operator.plain.withWildcardRole()
		}
		return operator.ours.withWildcardRole()
	})
	migrated := add("a server with a migration", server, 1, nil)
	foreign := map[foreignElector]*healthyWorkload{}
	for _, elector := range foreignElectors {
		foreign[elector] = add(elector.name, server, 1, nil)
	}
	c.eachWorkload(func(ctx context.Context, w *healthyWorkload) error {
		_, err := w.install(ctx)
		return err
	})
	c.migrate(migrated)
	for elector, w := range foreign {
		c.adoptForeign(w, elector)
	}
}

// withLibraryOf returns the installation with the wrapper, the sidecar or the operator of a release.
func (i installation) withLibraryOf(release *ourRelease) installation {
	i.deployment = i.deployment.DeepCopy()
	pod := &i.deployment.Spec.Template.Spec
	for _, containers := range [][]corev1.Container{pod.InitContainers, pod.Containers} {
		for n := range containers {
			c := &containers[n]
			if len(c.Command) == 0 && strings.Contains(c.Image, "lease-candidate") {
				c.Command = []string{wrapperPath}
			}
			if len(c.Command) > 0 && slices.Contains([]string{wrapperPath, operatorPath}, c.Command[0]) {
				c.Command[0] = release.pathPrefix + c.Command[0]
			}
		}
	}
	return i
}

// withWildcardRole returns the installation with a Role that allows everything in coordination.k8s.io, as many charts have.
func (i installation) withWildcardRole() installation {
	i.objects = slices.Clone(i.objects)
	for n, object := range i.objects {
		if role, isRole := object.(*rbacv1.Role); isRole {
			role = role.DeepCopy()
			role.Rules = append(role.Rules, rbacv1.PolicyRule{APIGroups: []string{coordinationv1.GroupName}, Resources: []string{"*"}, Verbs: []string{"*"}})
			i.objects[n] = role
		}
	}
	return i
}

// migrate runs what the workload's init container would. These kubelets run none.
func (c *healthyCluster) migrate(w *healthyWorkload) {
	pod := w.latestSample().pods[0]
	cmd := c.command(c.programs.images.Files[c.released.pathPrefix+wrapperPath], "exec", "--election="+w.namespace+"/migration", "--once=schema-42", "--", "/bin/true")
	cmd.Env = append(cmd.Env, "POD_NAME="+pod.Name, "POD_UID="+string(pod.UID), "POD_NAMESPACE="+pod.Namespace)
	if out, err := cmd.CombinedOutput(); err != nil {
		c.Fatalf("the migration: %v\n%s", err, out)
	}
}

// adoptForeign keeps a Lease renewed in the name of the workload's Pod, and adopts it.
func (c *healthyCluster) adoptForeign(w *healthyWorkload, elector foreignElector) {
	pod := w.latestSample().pods[0]
	// An odd multiple of the precision is never a multiple of the next larger unit.
	now := func() *metav1.MicroTime {
		return new(metav1.NewMicroTime(time.Now().Truncate(2 * elector.precision).Add(elector.precision)))
	}
	lease := &coordinationv1.Lease{
		Namespace: w.namespace, Name: "election",
		Spec: coordinationv1.LeaseSpec{HolderIdentity: &pod.Name, AcquireTime: now(), RenewTime: now(), LeaseDurationSeconds: new(int32(60))},
	}
	c.must(w.client.Create(c.Context(), lease, client.FieldOwner(elector.manager)))
	inBackground(c.T, func(ctx context.Context) error {
		for framework.Pause(ctx, 2*time.Second) == nil {
			stamp, err := json.Marshal(now())
			if err != nil {
				return err
			}
			renewal := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"spec":{"renewTime":%s}}`, stamp))
			if err := w.client.Patch(ctx, lease, renewal, client.FieldOwner(elector.manager)); err != nil {
				return err
			}
		}
		return nil
	})
	c.must(w.client.Create(c.Context(), &v1alpha1.LeasePolicy{
		Namespace: w.namespace, Name: "election",
		Spec: v1alpha1.LeasePolicySpec{
			Leases: []string{"election"}, Strategy: "Rollout", Pods: &v1alpha1.LeasePolicyPods{Selector: *w.deployment.Spec.Selector},
		},
	}))
}
