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
	"fmt"
	"os"
	"path/filepath"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// A rolling update from the last release and back: its coordinator, then the current one, then its coordinator again move one
// lease between a released and a current candidate, by hand-off and after a crash.
func TestReleasedAndCurrentShareALease(t *testing.T) {
	t.Parallel()
	a := newOurArena(t)
	a.must(a.cluster.ApplyKustomization(a.ctx, "config/rbac"))
	a.operator("list", "watch", "patch")
	releasedCoordinator, err := framework.BuildReleased(a.ctx, "cmd/coordinator")
	a.must(err)
	releasedWorker, err := framework.BuildReleased(a.ctx, "test/programs/worker")
	a.must(err)
	var active *framework.Coordinator
	rollTo := func(binary string) {
		next, err := a.node.StartCoordinator(a.ctx, framework.CoordinatorOptions{Binary: binary})
		a.must(err)
		if active != nil {
			a.must(active.Stop(a.ctx))
		}
		active = waitActive(t, a.ctx, next)
	}
	var token uint64
	leads := func(name string) {
		a.waitLeader(name, patience)
		if a.token() <= token {
			t.Errorf("%s has fencing token %d, after %d", name, a.token(), token)
		}
		token = a.token()
		a.observe(2 * framework.WorkPause)
	}
	thereAndBack := func() {
		for _, to := range []string{"current", "released"} {
			a.leasectl(0, to+" leads", "handoff", "l", "--to="+to)
			leads(to)
		}
	}

	rollTo(releasedCoordinator)
	released := a.worker("released", "1.36", func(o *framework.WorkerOptions) { o.Binary = releasedWorker })
	leads("released")
	current := a.worker("current", "1.36")
	a.waitCandidate("current")
	thereAndBack()

	rollTo("")
	thereAndBack()
	a.must(released.Kill(a.ctx))
	leads("current")

	rollTo(releasedCoordinator)
	again := a.worker("again", "1.36", func(o *framework.WorkerOptions) { o.Binary = releasedWorker })
	a.waitCandidate("again")
	a.must(current.Terminate(a.ctx))
	leads("again")
	a.safe()
	a.alternated(released, current, again)
}

// storedObjectsStayValid asserts that the API server, with today's CRDs, accepts what each release stored and prunes nothing.
func storedObjectsStayValid(a *arena) {
	const releases = "../released/testdata"
	folders, err := os.ReadDir(releases)
	a.must(err)
	for _, folder := range folders {
		for _, stored := range readObjects(a, filepath.Join(releases, folder.Name(), "objects.yaml")) {
			// Pods and Nodes are there for the plugin to read; no release wrote them.
			if stored.GroupVersionKind().Group != corev1.GroupName {
				staysValid(a, folder.Name(), stored)
			}
		}
	}
}

func staysValid(a *arena, release string, stored *unstructured.Unstructured) {
	api, strict := a.cluster.Client(), client.FieldValidation("Strict")
	object := stored.DeepCopy()
	object.SetNamespace(a.ns)
	object.SetResourceVersion("")
	a.must(api.Create(a.ctx, object, strict))
	// A status that is a subresource is dropped on creation.
	if status := stored.Object["status"]; status != nil && stored.GetKind() == "LeasePolicy" {
		object.Object["status"] = runtime.DeepCopyJSONValue(status)
		a.must(api.Status().Update(a.ctx, object, strict))
	}
	for _, part := range []string{"spec", "status"} {
		if fmt.Sprint(object.Object[part]) != fmt.Sprint(stored.Object[part]) {
			a.Errorf("%s %s of %s: %s is %v, but was stored as %v", stored.GetKind(), stored.GetName(), release, part, object.Object[part], stored.Object[part])
		}
	}
	// The next release has objects of the same names.
	a.must(api.Delete(a.ctx, object))
}
