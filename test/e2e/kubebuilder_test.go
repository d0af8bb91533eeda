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
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	coordinationv1beta1 "k8s.io/api/coordination/v1beta1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/pkg/candidate"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/kind/guide"
)

// A kubebuilder project takes the steps of docs/tasks/library.md, and is rolled out beside its old replicas, and then rolled back.
func TestKubebuilderMovesOver(t *testing.T) {
	t.Parallel()
	project := scaffold(t)
	plain := project.build("plain")
	project.moveOver()
	moved := project.build("moved")

	eachFlavour(t, func(t *testing.T, flavour framework.Flavour) {
		a := newArena(t, flavour)
		a.lease = a.ns + "/" + project.leaseName()
		role := project.role(a)
		role.Namespace = a.ns
		a.createAll(role, &rbacv1.RoleBinding{
			Namespace: a.ns, Name: role.Name,
			RoleRef:  rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "Role", Name: role.Name},
			Subjects: []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: framework.WorkerUser}},
		})
		var replicas []*framework.Candidate
		// start returns once the replica competes.
		start := func(name, binary string) *framework.Candidate {
			r := a.worker(name, "1.0", func(o *framework.WorkerOptions) {
				// Work that is slow to stop would show a release that comes too early.
				o.Binary, o.Drain, o.Args = binary, time.Second, []string{"--leader-elect", "--health-probe-bind-address=0"}
			})
			replicas = append(replicas, r)
			a.eventually(name+" competes", func() bool { return len(r.LogLines("Attempting to acquire leader lease")) > 0 })
			return r
		}
		// firstToWork waits until one of these has worked.
		firstToWork := func(among ...*framework.Candidate) *framework.Candidate {
			first := -1
			a.eventually("the next replica works", func() bool {
				first = slices.IndexFunc(among, func(r *framework.Candidate) bool {
					spans, err := framework.Work(r)
					a.must(err)
					return len(spans) > 0
				})
				return first >= 0
			})
			return among[first]
		}
		stop := func(r *framework.Candidate) {
			a.must(r.Stop(a.ctx))
			if err := r.ExitError(); err != nil {
				t.Errorf("%s ended with %v", r.Identity, err)
			}
		}
		registered := func(want int) (candidates []coordinationv1beta1.LeaseCandidate) {
			a.eventually(fmt.Sprintf("%d replicas are registered", want), func() bool {
				var err error
				candidates, err = a.node.Candidates(a.ctx, a.ns, project.leaseName())
				a.must(err)
				return len(candidates) == want
			})
			return candidates
		}

		old0 := firstToWork(start("old-0", plain))
		old1, new0 := start("old-1", plain), start("new-0", moved)
		registered(1)
		// An old and a new standby compete for the lease that the old leader leaves.
		stop(old0)
		t.Logf("%s follows the old leader", firstToWork(old1, new0).Identity)
		new1 := start("new-1", moved)
		registered(2)
		stop(old1)
		leader := firstToWork(new0, new1)
		standby := map[*framework.Candidate]*framework.Candidate{new0: new1, new1: new0}[leader]

		// The rollback begins. Its replica must not get between the two sides of a hand-off.
		old2 := start("old-2", plain)
		a.change(func(l *coordinationv1.Lease) {
			metav1.SetMetaDataAnnotation(&l.ObjectMeta, v1alpha1.HandoffToAnnotation, "*")
		})
		if next := firstToWork(standby, old2); next != standby {
			t.Fatalf("%s works after the hand-off to %s", next.Identity, standby.Identity)
		}
		a.eventually("the former leader exits", func() bool { return !leader.Running() })
		if err := leader.ExitError(); err == nil || len(leader.LogLines(candidate.ErrEndOfTerm.Error())) == 0 {
			t.Errorf("%s ended with %v, want an error that names the end of its term", leader.Identity, err)
		}
		stop(standby)
		firstToWork(old2)
		// The replica that exited for the hand-off expects a restart, so its LeaseCandidate stays. No coordinator waits for that one.
		left := registered(1)[0]
		if why := left.Annotations[v1alpha1.ResignationAnnotation]; why != string(protocol.Restarting) || left.Spec.RenewTime != nil {
			t.Errorf("%s is left with the resignation %q and the renew time %v", left.Name, why, left.Spec.RenewTime)
		}

		a.alternated(replicas...)
		for _, r := range replicas {
			if refused := r.LogLines("forbidden"); len(refused) > 0 {
				t.Errorf("%s lacks a permission: %s", r.Identity, refused[0])
			}
		}
	})
}

// kubebuilderProject is a copy of testdata/kubebuilder.
type kubebuilderProject struct {
	t            *testing.T
	folder, root string
	main         string
}

// scaffold returns the project with a controller. Its processes are in no Pod, so it has to name the Lease's namespace.
func scaffold(t *testing.T) *kubebuilderProject {
	p := &kubebuilderProject{t: t, folder: t.TempDir()}
	var err error
	p.root, err = framework.RepositoryRoot()
	p.must(err)
	p.must(os.CopyFS(p.folder, os.DirFS(filepath.Join(p.root, "test/e2e/testdata/kubebuilder"))))
	main, err := os.ReadFile(filepath.Join(p.folder, "cmd/main.go"))
	p.must(err)
	p.main = string(main)
	p.replace("// +kubebuilder:scaffold:builder", "utilruntime.Must(mgr.Add(work))")
	p.replace("LeaderElectionID:", "LeaderElectionNamespace: *namespace, LeaderElectionID:")
	return p
}

// moveOver does what the manual says.
func (p *kubebuilderProject) moveOver() {
	page, err := guide.Read("docs/tasks/library.md")
	p.must(err)
	call, err := page.Block("## From controller-runtime", "go")
	p.must(err)
	p.replace("mgr, err := ctrl.NewManager(ctrl.GetConfigOrDie(), ctrl.Options{\n", call)
	const library = "github.com/lease-coordinator/coordinator/pkg/candidate"
	p.replace("import (", `import ("`+library+`"; "`+library+`/ctrlmanager"`)

	script, err := page.Block("A coordinator sees only replicas that register", "sh")
	p.must(err)
	p.run(p.folder, "sh", "-ec", script)
}

// build compiles the project with this repository's dependencies, which are in Go's cache.
func (p *kubebuilderProject) build(name string) string { return p.buildIn(p.root, name) }

// buildIn compiles the project with the library and the dependencies of the tree at root.
func (p *kubebuilderProject) buildIn(root, name string) string {
	binary, main := filepath.Join(p.folder, name), filepath.Join(p.folder, "cmd/main.go")
	p.must(os.WriteFile(main, []byte(p.main), 0o644))
	p.run(root, "go", "build", "-o", binary, main, filepath.Join(p.folder, "cmd/work.go"))
	return binary
}

func (p *kubebuilderProject) leaseName() string {
	return regexp.MustCompile(`LeaderElectionID: +"(.+)"`).FindStringSubmatch(p.main)[1]
}

// role returns the project's Role for leader election.
func (p *kubebuilderProject) role(a *arena) *rbacv1.Role {
	text, err := os.ReadFile(filepath.Join(p.folder, "config/rbac/leader_election_role.yaml"))
	a.must(err)
	var role rbacv1.Role
	a.must(yaml.UnmarshalStrict(text, &role))
	return &role
}

func (p *kubebuilderProject) replace(old, with string) {
	p.t.Helper()
	if n := strings.Count(p.main, old); n != 1 {
		p.t.Fatalf("main.go has %q %d times, want once", old, n)
	}
	p.main = strings.Replace(p.main, old, with, 1)
}

func (p *kubebuilderProject) run(folder, program string, args ...string) {
	p.t.Helper()
	cmd := exec.CommandContext(p.t.Context(), program, args...)
	cmd.Dir = folder
	if out, err := cmd.CombinedOutput(); err != nil {
		p.t.Fatalf("%s: %v\n%s", cmd, err, out)
	}
}

func (p *kubebuilderProject) must(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}
