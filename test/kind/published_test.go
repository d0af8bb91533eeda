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
	"io"
	"net"
	"os"
	"runtime"
	"strings"
	"testing"

	"github.com/lease-coordinator/coordinator/test/internal/rehearsal"
	"github.com/lease-coordinator/coordinator/test/kind/cluster"
	"github.com/lease-coordinator/coordinator/test/kind/guide"
)

// TestPublished publishes a tag, and installs it as docs/reference/installation.md says. The kubelet pulls the images from the registry.
//
// The node cannot reach this machine. So the registry runs on the node's loopback, and has the same address here through a tunnel.
func TestPublished(t *testing.T) {
	const version = "v0.1.0"
	c, err := cluster.Up(t.Context(), cluster.Options{Name: "published", Nodes: 1})
	must(t, err)
	d := &deployment{Cluster: c, client: c.Clientset()}
	t.Cleanup(func() { d.end(t) })

	var r *rehearsal.Rehearsal
	r = rehearsal.New(t, func(context.Context) (net.Conn, error) { return tunnel(t.Context(), c, r.Registry), nil })
	crane, err := os.Open(r.Crane)
	must(t, err)
	defer crane.Close()
	_, err = c.Docker(t.Context(), crane, "exec", "--interactive", c.Nodes[0], "install", "-m", "755", "/dev/stdin", "/usr/local/bin/crane")
	must(t, err)
	_, err = c.Docker(t.Context(), nil, "exec", "--detach", c.Nodes[0], "/usr/local/bin/crane", "registry", "serve", "--address="+r.Registry)
	must(t, err)
	d.wait(t, "the registry to answer", func(ctx context.Context) (bool, error) {
		_, err := c.Exec(ctx, c.Nodes[0], "/usr/local/bin/crane", "catalog", r.Registry)
		return err == nil, nil
	})
	r.Tag(version)
	if said, err := r.Publish(version); err != nil {
		t.Fatalf("%v\n%s", err, said)
	}

	page, err := guide.Read("docs/reference/installation.md")
	must(t, err)
	local := strings.NewReplacer("helm ", r.Helm+" ", "oci://ghcr.io", "--plain-http oci://"+r.Registry, "amd64", runtime.GOARCH,
		"https://github.com/lease-coordinator/coordinator/releases/latest/download", r.Downloads+"/"+version, "sudo ", "", "/usr/local/bin", "$GOBIN")
	_, run := terminal(t, c)
	follow := func(sentence string) {
		t.Helper()
		script, err := page.After(sentence)
		must(t, err)
		run(local.Replace(script.Text))
	}
	works := func() {
		t.Helper()
		d.rolledOut(t, coordinatorSpace, coordinatorName)
		for _, pod := range d.pods(t, coordinatorSpace, coordinatorName) {
			if got, want := pod.Spec.Containers[0].Image, r.Image("coordinator", version); got != want {
				t.Errorf("%s runs %s, want %s", pod.Name, got, want)
			}
		}
		run("for _ in $(seq 30); do kubectl lease-coordinator doctor && exit; sleep 2; done; exit 1")
	}
	follow("## The kubectl plugin")
	follow("## With Helm")
	works()
	follow("to a later release")
	run(local.Replace(openManual(t, "docs/tasks/deploy.md").script(t, "## Uninstalling").Text))
	follow("## Without Helm")
	works()

	d.kubectl(t, "run", "candidate", "--restart=Never", "--image="+r.Image("candidate", version), "--", "--version")
	d.kubectl(t, "wait", "pod/candidate", "--for=jsonpath={.status.phase}=Succeeded", "--timeout="+patience.String())
	if said := d.kubectl(t, "logs", "candidate"); !strings.Contains(said, version) {
		t.Errorf("the candidate's image says %q", said)
	}
}

// tunnel connects to an address on the loopback of the first node. If that fails, the connection ends at once.
func tunnel(ctx context.Context, c *cluster.Cluster, address string) net.Conn {
	near, far := net.Pipe()
	relay := c.Command(ctx, "exec", "--interactive", c.Nodes[0], "bash", "-c",
		fmt.Sprintf(`exec 3<>/dev/tcp/%s || exit; cat <&3 & cat <&0 >&3 & wait -n; kill $(jobs -p) 2>/dev/null`, strings.Replace(address, ":", "/", 1)))
	relay.Stdout, relay.Stderr = far, os.Stderr
	go func() {
		defer far.Close()
		// With Stdin, Run would wait for the connection to end, even if the relay had failed.
		in, err := relay.StdinPipe()
		if err != nil {
			return
		}
		go func() {
			_, _ = io.Copy(in, far)
			_ = in.Close()
		}()
		_ = relay.Run()
	}()
	return near
}
