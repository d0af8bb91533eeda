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
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/kind/guide"
	"github.com/lease-coordinator/coordinator/test/kind/record"
)

// The steps by which Cluster API removes a machine, and by which the same container joins as a new one.

// drainRound is how long Cluster API waits before it checks a drain again.
const drainRound = 20 * time.Second

// eventually waits until a condition holds. An error counts as no, because the load balancer may choose a kube-apiserver that has just gone.
func eventually(t *testing.T, what string, holds func(context.Context) (bool, error)) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), settleLimit)
	defer cancel()
	var last error
	if err := framework.WaitFor(ctx, what, func(ctx context.Context) (yes bool, _ error) {
		request, cancel := context.WithTimeout(ctx, renewDeadline)
		defer cancel()
		yes, last = holds(request)
		return yes && last == nil, nil
	}); err != nil {
		t.Fatalf("%v; the last attempt: %v", err, last)
	}
}

func (h *hosts) podsOn(ctx context.Context, node string) ([]corev1.Pod, error) {
	list, err := h.Clientset().CoreV1().Pods(metav1.NamespaceAll).List(ctx, metav1.ListOptions{FieldSelector: "spec.nodeName=" + node})
	if err != nil {
		return nil, err
	}
	return list.Items, nil
}

// podsToDrain returns the names of the Pods that a drain waits for: all but mirror Pods and those of DaemonSets.
func (h *hosts) podsToDrain(t *testing.T, node string) (names []string) {
	t.Helper()
	var pods []corev1.Pod
	eventually(t, "the Pods of "+node, func(ctx context.Context) (_ bool, err error) {
		pods, err = h.podsOn(ctx, node)
		return true, err
	})
	for _, pod := range pods {
		_, isMirror := pod.Annotations[corev1.MirrorPodAnnotationKey]
		if owner := metav1.GetControllerOf(&pod); !isMirror && (owner == nil || owner.Kind != "DaemonSet") {
			names = append(names, pod.Name)
		}
	}
	return names
}

// drainInRounds runs kubectl drain, and returns when Cluster API would notice its end: at once with nothing to evict, or after whole rounds.
func (h *hosts) drainInRounds(t *testing.T, node string) (rounds int) {
	t.Helper()
	left := h.podsToDrain(t, node)
	t.Logf("%s: to evict: %v", node, left)
	drained := make(chan error, 1)
	go func() {
		_, err := h.run(t.Context(), h.Nodes[0], "", "kubectl drain "+node+" --ignore-daemonsets --delete-emptydir-data --force --timeout="+settleLimit.String())
		drained <- err
	}()
	eventually(t, "the cordon", func(ctx context.Context) (bool, error) {
		object, err := h.Clientset().CoreV1().Nodes().Get(ctx, node, metav1.GetOptions{})
		return err == nil && object.Spec.Unschedulable, err
	})
	for ; len(left) > 0 && rounds < int(settleLimit/drainRound); rounds++ {
		must(t, framework.Pause(t.Context(), drainRound))
		left = h.podsToDrain(t, node)
	}
	must(t, <-drained)
	return rounds
}

// removeEtcdMember runs on the node that goes. It moves etcd's leadership away, and has another member remove this one. kind's nodes
// have no etcdctl.
const removeEtcdMember = `cd /etc/kubernetes/pki/etcd
call() { curl -fsS --noproxy '*' --max-time 20 --cacert ca.crt --cert healthcheck-client.crt --key healthcheck-client.key "$1/v3/$2" -d "$3"; }
own=https://127.0.0.1:2379
ids=$(call $own maintenance/status '{}' | jq -r '.header.member_id + " " + .leader')
read -r self leader <<<"$ids"
other=$(call $own cluster/member/list '{}' | jq -r --arg self "$self" 'first(.members[] | select(.ID != $self)) | .ID + " " + .clientURLs[0]')
read -r id address <<<"$other"
if [ "$leader" = "$self" ]; then call $own maintenance/transfer-leadership "{\"targetID\": \"$id\"}"; fi
call "$address" cluster/member/remove "{\"ID\": \"$self\"}"`

// wipeMachine kills the node's containers, and keeps only the certificates that all control-plane nodes share. Without admin.conf, kubeadm
// asks the cluster nothing. The next Node gets other addresses for its Pods, so the network of locally built nodes must start again.
const wipeMachine = `cd /etc/kubernetes
tar -cf /root/shared-pki.tar pki/ca.* pki/sa.* pki/front-proxy-ca.* pki/etcd/ca.*
rm admin.conf
kubeadm reset --force --skip-phases=remove-etcd-member
rm -rf /var/lib/etcd
tar -xf /root/shared-pki.tar
if [ -e /kind/bin/pod-network ]; then
  systemctl stop pod-network
  rm -rf /etc/cni/net.d/10-pods.conflist /var/lib/cni/networks
  if [ -e /sys/class/net/kube-bridge ]; then ip link delete kube-bridge; fi
  systemctl start pod-network
fi`

// deleteMachine ends the node's processes, and deletes its Node. It also deletes its Pods, as kube-controller-manager would a minute later.
func (h *hosts) deleteMachine(t *testing.T, node string) {
	t.Helper()
	began := time.Now()
	h.do(t, node, "", guide.Script{Text: wipeMachine})
	h.await(t, "the end of "+node, began, func(r record.Recording) bool {
		return !slices.ContainsFunc(r.Running, func(p framework.ProcessInfo) bool { return p.Node == node })
	})
	eventually(t, "the deletion of "+node, func(ctx context.Context) (bool, error) {
		_, err := h.run(ctx, h.Nodes[0], "", fmt.Sprintf(`kubectl delete node %[1]s --ignore-not-found
kubectl delete pods --all-namespaces --field-selector spec.nodeName=%[1]s --ignore-not-found --force --grace-period=0`, node))
		return true, err
	})
}

// joinMachine joins a deleted node with the command by which kind joined it. It gets the version and the flags of kubeadm-config.
func (h *hosts) joinMachine(t *testing.T, node string) {
	t.Helper()
	began := time.Now()
	h.do(t, node, "", guide.Script{Text: "kubeadm join --config /kind/kubeadm.conf"})
	t.Logf("%s has joined after %s", node, since(began))
}

// upgradeManifest returns a script that gives a static Pod of the cluster's first version another version, and further flags.
func (h *hosts) upgradeManifest(program framework.ProcessKind, version string, flags guide.ComponentFlags) string {
	var added strings.Builder
	for _, flag := range flags.ExtraArgs {
		fmt.Fprintf(&added, `\n    - --%s=%s`, flag.Name, flag.Value)
	}
	return editManifest(string(program), fmt.Sprintf(`s/^\(    image: .*\):%s$/\1:%s/; s/^    - %s$/&%s/`, h.Version, version, program, &added))
}
