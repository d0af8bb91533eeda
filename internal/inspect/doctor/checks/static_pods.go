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

package checks

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/podinfo"
)

const newNodePage = manual + "tasks/static-pod.md#adding-or-replacing-a-node"

var (
	staticPodMissing = &Outcome{
		ID: "static-pod-missing", Severity: Warning,
		When:   "A node that runs kube-apiserver has none. `kubeadm reset` deletes the manifest, and `kubeadm join` does not install it.",
		Impact: "This node cannot take over coordination. Once the other nodes are down or replaced too, lease-coordinator no longer runs.",
		Remedy: "Generate a kubeconfig on NAME, and copy the manifest from another control-plane node (" + newNodePage + ").",
	}
	staticPodFlagsDiffer = &Outcome{
		ID: "static-pod-flags-differ", Severity: Warning,
		When:   "Static Pods of one installation differ in a flag that decides what is coordinated, or who leads. While their images differ too, doctor waits until ten minutes after the latest Pod was created.",
		Impact: "Only the active coordinator's flags count. A strategy or another setting therefore begins or ends when another node takes over.",
		Remedy: "Copy the manifest that has the right flags to every control-plane node (" + newNodePage + ").",
	}
)

var staticPodChecks = []Check{{
	ID: "static-pods", Question: "If the coordinator runs as static Pods, does every control-plane node have one, with the same settings? doctor compares their flags, and cannot read their configuration files.",
	Outcomes: []*Outcome{staticPodMissing, staticPodFlagsDiffer}, needs: parts(PartSettings, PartPods, PartControlPlane), run: checkStaticPods,
}}

// StaticPod is a coordinator that a node runs from a manifest of its own.
type StaticPod struct {
	Pod
	Node    string
	Created time.Time
	// Args holds the command and its arguments. Lock and Settings are parsed from Args, as in config.CommandLine. Unknown is the parse
	// error, if any.
	Args     []string
	Lock     types.NamespacedName
	Settings []string
	Unknown  string
}

// installation returns a key shared by the static Pods that are replicas of one coordinator. Shards get different keys: their locks differ
// or, if the locks are set in configuration files, the Pod names in their manifests do.
func (p StaticPod) installation() string {
	return p.Namespace + "/" + strings.TrimSuffix(p.Name, "-"+p.Node) + " " + p.Lock.String()
}

// maxRolloutStep is how long a rolling update may take from one node to the next.
const maxRolloutStep = 10 * time.Minute

func checkStaticPods(x *examination, f *findings) {
	switch {
	case x.Pods.Unknown != "":
		f.unchecked(cluster, x.Pods.Unknown)
		return
	case len(x.Pods.Static) == 0:
		f.fine("no coordinator runs as a static Pod")
		return
	}
	checkEveryNodeHasCoordinator(x, f)
	installations := map[string][]StaticPod{}
	for _, p := range x.Pods.Static {
		if p.Unknown != "" {
			f.unchecked(object{"Pod", p.Namespace, p.Name}, p.Unknown)
			continue
		}
		installations[p.installation()] = append(installations[p.installation()], p)
	}
	for _, name := range slices.Sorted(maps.Keys(installations)) {
		pods := installations[name]
		if differences := flagDifferences(pods); len(differences) > 0 && !isRollingOutRelease(pods, x.Now) {
			f.add(staticPodFlagsDiffer, cluster, strings.Join(differences, "; "))
		}
	}
	if len(f.list) == 0 {
		f.fine(plural(len(x.Pods.Static), "static Pod"))
	}
}

// checkEveryNodeHasCoordinator reports nodes that run kube-apiserver as a static Pod, but no coordinator. An update causes no false report,
// because the kubelet keeps the old mirror Pod until it creates the new one.
func checkEveryNodeHasCoordinator(x *examination, f *findings) {
	if x.ControlPlane.Unknown != "" {
		f.unchecked(cluster, x.ControlPlane.Unknown)
	}
	for _, server := range x.ControlPlane.Servers {
		node := server.Spec.NodeName
		if podinfo.IsStatic(server) && !slices.ContainsFunc(x.Pods.Static, func(p StaticPod) bool { return p.Node == node }) {
			f.add(staticPodMissing, object{kind: "Node", name: node}, "runs kube-apiserver, but no coordinator")
		}
	}
}

// flagDifferences describes each flag that only some of the Pods have.
func flagDifferences(pods []StaticPod) (differences []string) {
	var flags []string
	for _, p := range pods {
		flags = append(flags, p.Settings...)
	}
	slices.Sort(flags)
	for _, flag := range slices.Compact(flags) {
		var with, without []string
		for _, p := range pods {
			if slices.Contains(p.Settings, flag) {
				with = append(with, p.Node)
			} else {
				without = append(without, p.Node)
			}
		}
		if len(without) > 0 {
			slices.Sort(with)
			slices.Sort(without)
			differences = append(differences, fmt.Sprintf("%s is set on %s, but not on %s", flag, few(with), few(without)))
		}
	}
	return differences
}

// isRollingOutRelease reports whether a new image is being rolled out, so that flags may differ for a while. A change of flags alone does
// not count, because it looks the same as a misconfigured new node.
func isRollingOutRelease(pods []StaticPod, now time.Time) bool {
	imagesDiffer := slices.ContainsFunc(pods, func(p StaticPod) bool { return p.Image != pods[0].Image })
	return imagesDiffer && slices.ContainsFunc(pods, func(p StaticPod) bool { return now.Sub(p.Created) < maxRolloutStep })
}
