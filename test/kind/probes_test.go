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

package kind

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/kustomize/api/types"

	releasetrial "github.com/lease-coordinator/coordinator/internal/candidacy/trial"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/kind/cluster"
)

const (
	wrappedName  = "example-exec"
	wrappedLease = "default/" + wrappedName
	// anyUser is one that OpenShift might assign, together with group 0.
	anyUser = "1000570000"
	// asAnyUser patches the Deployment of a name.
	asAnyUser = `{apiVersion: apps/v1, kind: Deployment, metadata: {name: %s},
  spec: {template: {spec: {securityContext: {runAsUser: ` + anyUser + `, runAsGroup: 0}}}}}`
	// withImage patches the sample with two replicas, and the image of its container.
	withImage = `{apiVersion: apps/v1, kind: Deployment, metadata: {name: example-exec},
  spec: {replicas: 2, template: {spec: {containers: [{name: work, image: %q}]}}}}`
	wrappedPage = "docs/tasks/any-program.md"
)

// A real kubelet probes the Pod that the manual prints for `candidate exec`. Both of our images run as a user that they do not know.
func TestWrappedProbes(t *testing.T) {
	d := startWrapped(t, "probes")
	first := d.leaders.wait(t, wrappedLease, 0, patience).holder
	d.appointed(t, wrappedLease)
	d.awaitWrapped(t, "neither to be ready while the release's program starts for the first time", first, podHealth{}, podHealth{})
	leader, standby := d.awaitWrapped(t, "both to be ready", first, podHealth{ready: true}, podHealth{ready: true})
	for _, pod := range append(d.pods(t, coordinatorSpace, coordinatorName), leader, standby) {
		owner, err := d.Exec(t.Context(), d.Nodes[0], "awk", `/^[UG]id:/ {print $2}`, "/proc/"+d.process(t, pod)+"/status")
		must(t, err)
		if got := strings.Fields(owner); !slices.Equal(got, []string{anyUser, "0"}) {
			t.Errorf("%s runs with user and group %v", pod.Name, got)
		}
	}

	// Until the release is proven, a hang counts against it.
	restarted, restartedAndReady := podHealth{restarts: 1}, podHealth{ready: true, restarts: 1}
	second := standby.Name
	d.hangProgram(t, second)
	d.awaitWrapped(t, "neither to be ready while the release is tried again", second, podHealth{}, restarted)
	d.awaitWrapped(t, "both to be ready again", second, podHealth{ready: true}, restartedAndReady)

	d.awaitProven(t, second)
	third := leader.Name
	d.hangProgram(t, third)
	d.awaitWrapped(t, "the former leader to be a standby while the next program starts", third, restarted, restartedAndReady)
	d.awaitWrapped(t, "the next leader to be ready", third, restartedAndReady, restartedAndReady)
	if terms := d.leaders.of(wrappedLease); len(terms) != 3 {
		t.Errorf("terms %v, want three", terms)
	}
}

// hangProgram freezes the leader's program, and waits until the successor leads.
func (d *deployment) hangProgram(t *testing.T, successor string) {
	t.Helper()
	terms := len(d.leaders.of(wrappedLease))
	_, err := d.Exec(t.Context(), d.Nodes[0], "sh", "-c", `kill -STOP $(cat /proc/[0-9]*/stat 2>/dev/null | grep -F '(whoami)' | cut -d' ' -f1)`)
	must(t, err)
	if next := d.leaders.wait(t, wrappedLease, terms, patience).holder; next != successor {
		t.Fatalf("%s leads after the program hung, want %s", next, successor)
	}
}

// awaitProven waits until the Lease records that the holder's release is proven.
func (d *deployment) awaitProven(t *testing.T, holder string) {
	t.Helper()
	must(t, framework.Pause(t.Context(), releasetrial.ProvingTime))
	d.wait(t, "the release to be proven", func(ctx context.Context) (bool, error) {
		lease, err := d.client.CoordinationV1().Leases(metav1.NamespaceDefault).Get(ctx, wrappedName, metav1.GetOptions{})
		if err != nil {
			return false, err
		}
		release, _ := releasetrial.ReleasesOf(lease.Annotations).On(holder)
		return release.State == releasetrial.Proven, nil
	})
}

// startWrapped starts a cluster of that name with a coordinator and config/policy, and applies the sample with two replicas of a server.
func startWrapped(t *testing.T, name string) *deployment {
	coordinator, wrapper, server := probedImages(t)
	c, err := cluster.Up(t.Context(), cluster.Options{Name: name, Nodes: 1, Version: unattendedTo})
	must(t, err)
	d := &deployment{Cluster: c, client: c.Clientset(), image: coordinator}
	t.Cleanup(func() { d.end(t) })
	must(t, d.Load(t.Context(), coordinator.Archive, wrapper.Archive, server.Archive))
	d.leaders = followLeaders(t, d.client)

	must(t, d.Apply(t.Context(), render(t, types.Kustomization{
		Resources: []string{"config/default"}, Images: []types.Image{d.instead(coordinatorName)},
		Patches: []types.Patch{patchOf(coordinatorName, fmt.Sprintf(asAnyUser, coordinatorName))},
	})))
	d.rolledOut(t, coordinatorSpace, coordinatorName)
	must(t, d.Apply(t.Context(), render(t, types.Kustomization{Resources: []string{"config/policy"}})))
	must(t, d.Apply(t.Context(), wrappedSample(t, wrapper, server)))
	return d
}

func probedImages(t *testing.T) (coordinator, wrapper, server cluster.Image) {
	ctx, folder := t.Context(), t.TempDir()
	root, err := framework.RepositoryRoot()
	must(t, err)
	coordinator, err = cluster.CoordinatorImage(ctx, folder, "v0.0.0-kind")
	must(t, err)
	build := func(dockerfile, name, binary string, command ...string) cluster.Image {
		cmd := exec.CommandContext(ctx, command[0], command[1:]...)
		cmd.Env = append(os.Environ(), "GOOS=linux", "CGO_ENABLED=0", "VERSION=v0.0.0-kind")
		cmd.Dir = root
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("building %s: %v\n%s", name, err, out)
		}
		image, err := cluster.Pack(ctx, binary, dockerfile, name, "v0.0.0-kind")
		must(t, err)
		return image
	}
	binary := filepath.Join(folder, "candidate")
	wrapper = build(filepath.Join(root, "Dockerfile"), "lease-candidate", binary, filepath.Join(root, "hack", "build.sh"), binary, "candidate")
	// The sample runs a command of this name.
	binary = filepath.Join(folder, "whoami")
	dockerfile := binary + ".Dockerfile"
	must(t, os.WriteFile(dockerfile, []byte("FROM scratch\nCOPY --from=build /whoami /whoami\nUSER 65532:65532\nENTRYPOINT [\"/whoami\"]\n"), 0o644))
	return coordinator, wrapper, build(dockerfile, "test-server", binary, "go", "build", "-o", binary, "./test/kind/testdata/server")
}

// wrappedSample returns the sample, which the manual prints.
func wrappedSample(t *testing.T, wrapper, server cluster.Image) []byte {
	name, tag, _ := strings.Cut(wrapper.Name, ":")
	return render(t, types.Kustomization{
		Resources: []string{"config/samples/exec"},
		Images:    []types.Image{{Name: "registry.example.com/lease-candidate", NewName: name, NewTag: tag}},
		Patches: []types.Patch{
			patchOf(wrappedName, fmt.Sprintf(withImage, server.Name)),
			patchOf(wrappedName, fmt.Sprintf(asAnyUser, wrappedName)),
		},
	})
}

func patchOf(deployment, patch string) types.Patch {
	return types.Patch{Target: &types.Selector{Kind: "Deployment", Name: deployment}, Patch: "---\n" + patch}
}

// podHealth is what the kubelet reports of a Pod's only container.
type podHealth struct {
	ready    bool
	restarts int32
}

// awaitWrapped waits until the Pod of that holder, and the other Pod, run with that health.
func (d *deployment) awaitWrapped(t *testing.T, what, holder string, ofLeader, ofStandby podHealth) (leader, standby corev1.Pod) {
	t.Helper()
	has := func(pod corev1.Pod, want podHealth) bool {
		s := pod.Status.ContainerStatuses
		return len(s) == 1 && s[0].State.Running != nil && want == podHealth{s[0].Ready, s[0].RestartCount}
	}
	d.wait(t, what, func(context.Context) (bool, error) {
		for _, pod := range d.pods(t, "default", wrappedName) {
			if pod.Name == holder {
				leader = pod
			} else {
				standby = pod
			}
		}
		return has(leader, ofLeader) && has(standby, ofStandby), nil
	})
	t.Log("saw:", what)
	return leader, standby
}
