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
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
)

// Namespaces with a Pod each, from which the coordinator is reached, or not. The service accounts there are called client.
const (
	monitoringSpace = "monitoring"
	elsewhereSpace  = "elsewhere"
	clientName      = "client"
)

// clients returns what the coordinator's clients consist of. Their Pods do nothing: curl runs on the node, in a Pod's network.
// So they need no image but the one that is on every node.
func (d *deployment) clients(t *testing.T) []byte {
	t.Helper()
	pause := d.pauseImage(t)
	var all strings.Builder
	for namespace, labels := range map[string]string{monitoringSpace: "{metrics: enabled}", elsewhereSpace: "{}"} {
		fmt.Fprintf(&all, `
apiVersion: v1
kind: Namespace
metadata: {name: %[1]s, labels: %[2]s}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: client, namespace: %[1]s}
---
apiVersion: v1
kind: Pod
metadata: {name: client, namespace: %[1]s}
spec:
  serviceAccountName: client
  automountServiceAccountToken: false
  terminationGracePeriodSeconds: 0
  tolerations: [{operator: Exists}]
  containers: [{name: pause, image: %[3]q, imagePullPolicy: Never}]
---
`, namespace, labels, pause)
	}
	// Who scrapes is allowed to as docs/tasks/deploy.md says. The other one may register candidates, but write no Lease.
	all.WriteString(`
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: monitoring-client}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: lease-coordinator-metrics-reader}
subjects: [{kind: ServiceAccount, name: client, namespace: monitoring}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: client, namespace: elsewhere}
rules: [{apiGroups: [coordination.k8s.io], resources: [leasecandidates], verbs: [create]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: client, namespace: elsewhere}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: client}
subjects: [{kind: ServiceAccount, name: client, namespace: elsewhere}]
`)
	return []byte(all.String())
}

// pauseImage returns the image that is on every node. Its process does nothing, and completes at SIGTERM.
func (d *deployment) pauseImage(t *testing.T) string {
	t.Helper()
	images, err := d.Exec(t.Context(), d.Nodes[0], "ctr", "-n", "k8s.io", "images", "ls", "-q")
	must(t, err)
	pause := ""
	for image := range strings.Lines(images) {
		if strings.Contains(image, "/pause:") {
			pause = strings.TrimSpace(image)
		}
	}
	if pause == "" {
		t.Fatalf("the node has no image called pause, but\n%s", images)
	}
	return pause
}

// token returns one of a service account.
func (d *deployment) token(t *testing.T, namespace, name string) string {
	t.Helper()
	accounts := d.client.CoreV1().ServiceAccounts(namespace)
	request, err := accounts.CreateToken(t.Context(), name, &authenticationv1.TokenRequest{}, metav1.CreateOptions{})
	must(t, err)
	return request.Status.Token
}

// as returns access to the API server with the rights of a service account.
func (d *deployment) as(t *testing.T, namespace, name string) *rest.Config {
	t.Helper()
	config := rest.AnonymousClientConfig(d.Config())
	config.BearerToken = d.token(t, namespace, name)
	return config
}

// process returns the ID, on the node, of the first container's process.
func (d *deployment) process(t *testing.T, pod corev1.Pod) string {
	t.Helper()
	if len(pod.Status.ContainerStatuses) == 0 {
		t.Fatalf("Pod %s/%s has no container", pod.Namespace, pod.Name)
	}
	_, id, _ := strings.Cut(pod.Status.ContainerStatuses[0].ContainerID, "://")
	tasks, err := d.Exec(t.Context(), pod.Spec.NodeName, "ctr", "-n", "k8s.io", "tasks", "ls")
	must(t, err)
	for line := range strings.Lines(tasks) {
		if fields := strings.Fields(line); len(fields) > 1 && fields[0] == id {
			return fields[1]
		}
	}
	t.Fatalf("Pod %s/%s: container %q does not run", pod.Namespace, pod.Name, id)
	return ""
}

// from returns a function that runs curl in the network of a namespace's client. It returns what curl prints, and an error if
// there was no answer.
func (d *deployment) from(t *testing.T, namespace string) func(args ...string) (string, error) {
	t.Helper()
	pod, err := d.client.CoreV1().Pods(namespace).Get(t.Context(), clientName, metav1.GetOptions{})
	must(t, err)
	enter := []string{
		"nsenter", "--net", "--target", d.process(t, *pod), "curl", "--silent", "--show-error", "--insecure", "--max-time", "3",
	}
	return func(args ...string) (string, error) {
		return d.Exec(t.Context(), d.Nodes[0], slices.Concat(enter, args)...)
	}
}

// metrics returns what each coordinator's Pod serves, the active one's first.
func (d *deployment) metrics(t *testing.T) []string {
	t.Helper()
	curl, token := d.from(t, monitoringSpace), d.token(t, monitoringSpace, clientName)
	var texts []string
	for _, pod := range d.pods(t, coordinatorSpace, coordinatorName) {
		text, err := curl("--fail", "--header", "Authorization: Bearer "+token, "https://"+pod.Status.PodIP+":8443/metrics")
		if err != nil {
			// It may have ended meanwhile, or not begun.
			t.Logf("metrics of %s: %v", pod.Name, err)
			continue
		}
		texts = append(texts, text)
	}
	slices.SortFunc(texts, func(a, b string) int { return int(value(b, activeMetric) - value(a, activeMetric)) })
	return texts
}

const activeMetric = "coordinated_leader_election_active"

// value returns that of a metric without labels, 0 if it is not there.
func value(metrics, name string) float64 {
	for line := range strings.Lines(metrics) {
		if text, ok := strings.CutPrefix(line, name+" "); ok {
			number, _ := strconv.ParseFloat(strings.TrimSpace(text), 64)
			return number
		}
	}
	return 0
}

// active waits until a coordinator is active, and returns its metrics.
func (d *deployment) active(t *testing.T) string {
	t.Helper()
	var texts []string
	d.wait(t, "a coordinator to be active", func(context.Context) (bool, error) {
		texts = d.metrics(t)
		return len(texts) > 0 && value(texts[0], activeMetric) == 1, nil
	})
	return texts[0]
}

// word is what an operator's Pod says when it begins to work, or has stopped.
type word struct {
	pod     string
	at      time.Time
	stopped bool
}

// said returns the words of Pods so far.
func (d *deployment) said(t *testing.T, pods []corev1.Pod) []word {
	t.Helper()
	var words []word
	for _, pod := range pods {
		list, err := d.read(t.Context(), pod, false)
		must(t, err)
		words = append(words, list...)
	}
	return words
}

// follow listens to Pods from now on. The function that it returns waits for their ends, and returns all that they said.
func (d *deployment) follow(t *testing.T, pods []corev1.Pod) func() []word {
	var mu sync.Mutex
	var words []word
	var faults []error
	var group sync.WaitGroup
	for _, pod := range pods {
		group.Go(func() {
			list, err := d.read(t.Context(), pod, true)
			mu.Lock()
			defer mu.Unlock()
			words = append(words, list...)
			if err != nil {
				faults = append(faults, err)
			}
		})
	}
	return func() []word {
		t.Helper()
		group.Wait()
		for _, err := range faults {
			t.Error(err)
		}
		return words
	}
}

func (d *deployment) read(ctx context.Context, pod corev1.Pod, follow bool) ([]word, error) {
	options := &corev1.PodLogOptions{Timestamps: true, Follow: follow}
	stream, err := d.client.CoreV1().Pods(pod.Namespace).GetLogs(pod.Name, options).Stream(ctx)
	if err != nil {
		return nil, fmt.Errorf("reading the log of %s: %w", pod.Name, err)
	}
	defer func() { _ = stream.Close() }()
	var words []word
	lines := bufio.NewScanner(stream)
	for lines.Scan() {
		// The node's clock, which all Pods share.
		stamp, line, _ := strings.Cut(lines.Text(), " ")
		var said struct{ Msg string }
		if json.Unmarshal([]byte(line), &said) != nil {
			continue
		}
		stopped := strings.HasPrefix(said.Msg, "Stopped leading")
		if !stopped && said.Msg != "Started leading" {
			continue
		}
		at, err := time.Parse(time.RFC3339Nano, stamp)
		if err != nil {
			return nil, fmt.Errorf("reading the log of %s: %w", pod.Name, err)
		}
		words = append(words, word{pod.Name, at, stopped})
	}
	if err := lines.Err(); err != nil {
		return nil, fmt.Errorf("reading the log of %s: %w", pod.Name, err)
	}
	return words, nil
}
