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
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/rand"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/kind/cluster"
	"github.com/lease-coordinator/coordinator/test/support/kubelet"
	"github.com/lease-coordinator/coordinator/test/support/kubelet/transcript"
)

// podSource says where a kubelet has a Pod from.
type podSource uint8

const (
	fromAPI podSource = iota
	fromManifest
)

const (
	modelContainer = "main"
	// settling is more than the kubelet needs for its last report of any event.
	settling = 3 * time.Minute
)

// The same events happen to a Pod of a real kubelet and to one of the model. Where the reports differ, the model is wrong.
func TestKubeletModel(t *testing.T) {
	c, err := cluster.Up(t.Context(), cluster.Options{Name: "kubelet", Nodes: 1, Version: unattendedTo})
	must(t, err)
	d := &deployment{Cluster: c, client: c.Clientset()}
	t.Cleanup(func() { d.end(t) })

	var running sync.WaitGroup
	for name, s := range map[string]struct {
		source podSource
		play   func(*modelledPod)
	}{
		"a container is killed twice":       {fromAPI, func(p *modelledPod) { p.crash(); p.crash() }},
		"a Pod is deleted":                  {fromAPI, (*modelledPod).delete},
		"a Pod is evicted":                  {fromAPI, (*modelledPod).evict},
		"a static Pod is killed":            {fromManifest, (*modelledPod).crash},
		"a mirror Pod is deleted":           {fromManifest, (*modelledPod).deleteMirror},
		"a manifest is removed":             {fromManifest, (*modelledPod).removeManifest},
		"a manifest is replaced":            {fromManifest, func(p *modelledPod) { p.replaceManifest(oneRename) }},
		"a manifest is replaced by kubeadm": {fromManifest, func(p *modelledPod) { p.replaceManifest(twoRenames) }},
	} {
		running.Go(func() {
			t.Run(name, func(t *testing.T) {
				p := d.startModelled(t, s.source)
				s.play(p)
				p.compare()
			})
		})
	}
	running.Wait()
	t.Run("a container runs out of memory", d.compareOutOfMemory)

	// These two concern the whole node.
	t.Run("a manifest is replaced while kube-apiserver is down", func(t *testing.T) {
		p := d.startModelled(t, fromManifest)
		p.replaceManifestInOutage()
		p.compare()
	})
	t.Run("the node reboots", func(t *testing.T) {
		pods := []*modelledPod{d.startModelled(t, fromAPI), d.startModelled(t, fromManifest)}
		_, err := d.Docker(t.Context(), nil, "restart", "-t", "0", d.Nodes[0])
		must(t, err)
		for _, p := range pods {
			p.model.Reboot(kubelet.Containerd, p.model.Now)
			p.compare()
		}
	})
}

// containerd sometimes reports an OOM kill as an ordinary one. The model must match that too, and a new Pod tries again.
func (d *deployment) compareOutOfMemory(t *testing.T) {
	const attempts = 30
	for range attempts {
		p := d.startModelled(t, fromAPI)
		p.endContainer(outOfMemory)
		exit := kubelet.Killed
		if p.awaitExitReason() == kubelet.OOMKilled.Reason {
			exit = kubelet.OOMKilled
		}
		p.model.Exit(modelContainer, exit, p.model.Now)
		p.compare()
		if exit == kubelet.OOMKilled {
			return
		}
	}
	t.Errorf("none of %d containers was reported as out of memory", attempts)
}

// modelledPod is a Pod on the node, and its counterpart in the model.
type modelledPod struct {
	*deployment
	t *testing.T
	// object is the Pod or its manifest, and name that of the Pod in the API.
	object *corev1.Pod
	name   string
	model  *transcript.Player

	mu     sync.Mutex
	latest *corev1.Pod
	real   transcript.Transcript
}

// startModelled returns once the Pod is ready, which is where both transcripts begin.
func (d *deployment) startModelled(t *testing.T, source podSource) *modelledPod {
	object := &corev1.Pod{
		APIVersion: "v1", Kind: "Pod",
		Namespace: metav1.NamespaceDefault, Name: "modelled-" + rand.String(8),
		Spec: corev1.PodSpec{
			NodeName: d.Nodes[0], HostNetwork: true, Tolerations: []corev1.Toleration{{Operator: corev1.TolerationOpExists}},
			Containers: []corev1.Container{{
				Name: modelContainer, Image: d.pauseImage(t), ImagePullPolicy: corev1.PullNever,
				Resources: corev1.ResourceRequirements{Limits: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("64Mi")}},
			}},
		},
	}
	p := &modelledPod{deployment: d, t: t, object: object, name: object.Name}
	p.model = transcript.Play(p.withUID("first"))
	if source == fromManifest {
		p.name += "-" + d.Nodes[0]
		p.writeManifest(oneRename)
	} else {
		d.kubectl(t, "wait", "--for=create", "serviceaccount/default", "--timeout="+patience.String())
		_, err := d.client.CoreV1().Pods(object.Namespace).Create(t.Context(), object, metav1.CreateOptions{})
		must(t, err)
	}
	var watching sync.WaitGroup
	watching.Go(p.watch)
	t.Cleanup(watching.Wait)
	p.await()
	return p
}

func (p *modelledPod) withUID(uid types.UID) *corev1.Pod {
	pod := p.object.DeepCopy()
	pod.UID = uid
	return pod
}

// watch notes all reports until the test ends. An informer would wait for too long after an outage of the API server.
func (p *modelledPod) watch() {
	ctx := p.t.Context()
	for framework.Pause(ctx, 200*time.Millisecond) == nil {
		w, err := p.client.CoreV1().Pods(p.object.Namespace).Watch(ctx, metav1.ListOptions{FieldSelector: "metadata.name=" + p.name})
		if err != nil {
			continue
		}
		for e := range w.ResultChan() {
			if pod, ok := e.Object.(*corev1.Pod); ok {
				p.note(pod, e.Type)
			}
		}
	}
}

func (p *modelledPod) note(pod *corev1.Pod, change watch.EventType) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.latest = pod
	ready := slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
	})
	switch {
	case len(p.real.Lines) == 0 && !ready:
	case change == watch.Deleted:
		p.real.Add(nil, time.Now())
	case slices.ContainsFunc(pod.Status.Conditions, podinfo.IsSetByNodeController):
		// It is not the kubelet's, and comes only if a reboot is slow.
	default:
		p.real.Add(pod, time.Now())
	}
}

// await lets the model settle, and waits until the kubelet has got as far.
func (p *modelledPod) await() {
	p.t.Helper()
	p.model.Pass(settling)
	ctx, cancel := context.WithTimeout(p.t.Context(), settling)
	defer cancel()
	err := framework.WaitFor(ctx, "the model's last report", func(context.Context) (bool, error) {
		p.mu.Lock()
		defer p.mu.Unlock()
		return p.real.Last() == p.model.Transcript.Last(), nil
	})
	if err != nil {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.t.Fatalf("%v\nthe kubelet:\n%sthe model:\n%s", err, &p.real, &p.model.Transcript)
	}
}

func (p *modelledPod) compare() {
	p.t.Helper()
	p.await()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.t.Logf("the kubelet:\n%sthe model:\n%s", &p.real, &p.model.Transcript)
	if err := p.real.Follows(&p.model.Transcript); err != nil {
		p.t.Error(err)
	}
}

func (p *modelledPod) onNode(script string, args ...string) {
	p.t.Helper()
	_, err := p.Exec(p.t.Context(), p.Nodes[0], append([]string{"sh", "-c", script}, args...)...)
	must(p.t, err)
}

func (p *modelledPod) endContainer(ev event) {
	p.mu.Lock()
	pod := *p.latest
	p.mu.Unlock()
	_, container, _ := strings.Cut(pod.Status.ContainerStatuses[0].ContainerID, "://")
	p.onNode(deaths[string(ev)], p.process(p.t, pod), container)
}

// crash returns when the container runs again.
func (p *modelledPod) crash() {
	p.endContainer(sigkill)
	p.model.Exit(modelContainer, kubelet.Killed, p.model.Now)
	p.await()
}

// awaitExitReason waits for the container's first restart, and returns the reported reason of its exit.
func (p *modelledPod) awaitExitReason() string {
	var exit *corev1.ContainerStateTerminated
	p.wait(p.t, "the container to restart", func(context.Context) (bool, error) {
		p.mu.Lock()
		defer p.mu.Unlock()
		exit = p.latest.Status.ContainerStatuses[0].LastTerminationState.Terminated
		return exit != nil, nil
	})
	return exit.Reason
}

func (p *modelledPod) delete() {
	must(p.t, p.client.CoreV1().Pods(p.object.Namespace).Delete(p.t.Context(), p.name, metav1.DeleteOptions{}))
	p.model.Delete(p.model.Now)
}

func (p *modelledPod) evict() {
	eviction := &policyv1.Eviction{Namespace: p.object.Namespace, Name: p.name}
	must(p.t, p.client.CoreV1().Pods(p.object.Namespace).EvictV1(p.t.Context(), eviction))
	p.model.AdmitEviction(p.model.Now)
	p.model.Pass(time.Millisecond)
	p.model.Evict(p.model.Now)
}

func (p *modelledPod) deleteMirror() {
	must(p.t, p.client.CoreV1().Pods(p.object.Namespace).Delete(p.t.Context(), p.name, metav1.DeleteOptions{}))
	p.model.DeleteMirror()
}

func (p *modelledPod) manifest() string { return manifests + p.object.Name + ".yaml" }

// Both put file $0 in the place of manifest $1. The second is kubeadm's way.
const oneRename, twoRenames = `mv $0 $1`, `mv $1 $0.old && mv $0 $1`

func (p *modelledPod) writeManifest(renames string) {
	content, err := json.Marshal(p.object)
	must(p.t, err)
	// The kubelet must not see half a file, so it is written to the same file system first.
	file := "/etc/kubernetes/" + p.object.Name
	_, err = p.Docker(p.t.Context(), bytes.NewReader(content), "exec", "-i", p.Nodes[0], "sh", "-c", "cat >$0 && "+renames, file, p.manifest())
	must(p.t, err)
}

func (p *modelledPod) removeManifest() {
	p.onNode(`rm $0`, p.manifest())
	// The last status races with the deletion of the mirror Pod, so the model is told which has won.
	p.wait(p.t, "the mirror Pod to go", func(context.Context) (bool, error) {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.model.LateLastStatus = !podinfo.Finished(p.latest)
		return p.real.Last() == transcript.Gone, nil
	})
	p.model.RemoveManifest(p.model.Now)
}

// replacedBy is the variable by which the process of a second manifest is found on the node.
const replacedBy = "REPLACES"

func (p *modelledPod) replaceManifest(renames string) {
	p.object.Spec.Containers[0].Env = []corev1.EnvVar{{Name: replacedBy, Value: p.name}}
	p.writeManifest(renames)
	p.model.ReplaceManifest(p.withUID("second"), p.model.Now)
}

// replaceManifestInOutage keeps kube-apiserver down until the new container runs.
func (p *modelledPod) replaceManifestInOutage() {
	const server, aside = manifests + "kube-apiserver.yaml", "/etc/kubernetes/kube-apiserver.yaml"
	// A kube-apiserver that is told to stop serves its watches for another minute.
	p.onNode(`mv $0 $1 && kill -9 $(cat /proc/[0-9]*/stat 2>/dev/null | grep '(kube-apiserver)' | cut -d' ' -f1)`, server, aside)
	p.model.Disconnected = true
	p.replaceManifest(oneRename)
	p.wait(p.t, "the new container to run", func(ctx context.Context) (bool, error) {
		found, err := p.Exec(ctx, p.Nodes[0], "sh", "-c", `grep -las "$0" /proc/[0-9]*/environ || true`, fmt.Sprint(replacedBy, "=", p.name))
		return found != "", err
	})
	p.model.Pass(kubelet.MaxReplaceAfter)
	p.onNode(`mv $0 $1`, aside, server)
	p.model.Disconnected = false
}
