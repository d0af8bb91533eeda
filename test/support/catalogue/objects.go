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

package catalogue

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/inspect/downtime"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// In returns the controller as it is in a release: with every namespace and each Lease's container set, and with that release's revision and versions.
func (c Controller) In(release Release) Controller {
	revise := strings.NewReplacer("{revision}", c.Revisions[release], "{old-revision}", c.Revisions[Installed]).Replace
	version := func(text string) string {
		if release == Upgraded {
			return nextPatch(text)
		}
		return text
	}
	container := func(c Container) Container { return Container{c.Name, revise(version(c.Image)), c.Command, c.Args} }
	c.Adopt, c.AfterUpgrade = mapped(c.Adopt, revise), mapped(c.AfterUpgrade, revise)
	c.Workloads = mapped(c.Workloads, func(w Workload) Workload {
		w.Name, w.Selector = revise(w.Name), revise(w.Selector)
		w.Namespace = cmp.Or(w.Namespace, c.Namespace)
		w.VersionLabel = version(w.VersionLabel)
		w.InitContainers, w.Containers = mapped(w.InitContainers, container), mapped(w.Containers, container)
		if w.Owner != nil {
			w.Owner = &Owner{w.Owner.APIVersion, w.Owner.Kind, revise(w.Owner.Name), w.Owner.Controls}
		}
		w.Leases = mapped(w.Leases, func(l Lease) Lease {
			l.Name, l.Namespace = revise(l.Name), cmp.Or(l.Namespace, w.Namespace)
			if len(w.Containers) == 1 {
				l.Container = cmp.Or(l.Container, w.Containers[0].Name)
			}
			return l
		})
		return w
	})
	return c
}

func mapped[From, To any](all []From, f func(From) To) (result []To) {
	for _, one := range all {
		result = append(result, f(one))
	}
	return result
}

var versionPattern = regexp.MustCompile(`(\d+\.\d+\.)(\d+)`)

// nextPatch raises the patch number of the version in an image or a label.
func nextPatch(text string) string {
	return versionPattern.ReplaceAllStringFunc(text, func(version string) string {
		parts := versionPattern.FindStringSubmatch(version)
		patch, _ := strconv.Atoi(parts[2]) // The pattern admits only digits.
		return parts[1] + strconv.Itoa(patch+1)
	})
}

// Key returns the Lease's namespace and name.
func (l Lease) Key() types.NamespacedName {
	return types.NamespacedName{Namespace: l.Namespace, Name: l.Name}
}

// Of returns the identity of a process in the Pod.
func (i Identity) Of(pod *corev1.Pod) string {
	dashed := strings.NewReplacer(".", "-").Replace
	random := digest(pod.Name)
	return strings.NewReplacer(
		"{pod}", pod.Name, "{dashed-pod}", dashed(pod.Name), "{node}", pod.Spec.NodeName, "{dashed-node}", dashed(pod.Spec.NodeName),
		"{uuid}", random[:8]+"-0000-4000-8000-"+random[8:20], "{random}", random[:10],
	).Replace(string(i))
}

func digest(text string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(text))) }

// References returns the owner references of an object that belongs to the Owner, which may be nil.
func (o *Owner) References() []metav1.OwnerReference {
	if o == nil {
		return nil
	}
	return []metav1.OwnerReference{{APIVersion: o.APIVersion, Kind: o.Kind, Name: o.Name, UID: types.UID(digest(o.Name)), Controller: &o.Controls}}
}

// MatchLabels returns the workload's selector.
func (w Workload) MatchLabels() labels.Set {
	set := labels.Set{}
	for pair := range strings.SplitSeq(w.Selector, ",") {
		key, value, _ := strings.Cut(pair, "=")
		set[key] = value
	}
	return set
}

// Template returns the template of the workload's Pods.
func (w Workload) Template() corev1.PodTemplateSpec {
	container := func(c Container) corev1.Container {
		return corev1.Container{Name: c.Name, Image: c.Image, Command: slices.Clone(c.Command), Args: slices.Clone(c.Args)}
	}
	template := corev1.PodTemplateSpec{
		Labels: labels.Merge(w.MatchLabels(), w.OtherLabels),
		Spec:   corev1.PodSpec{HostNetwork: w.HostNetwork, InitContainers: mapped(w.InitContainers, container), Containers: mapped(w.Containers, container)},
	}
	if w.VersionLabel != "" {
		template.Labels["app.kubernetes.io/version"] = w.VersionLabel
	}
	return template
}

// TemplateHash stands for the hash by which Kubernetes tells the workload's revisions apart.
func (w Workload) TemplateHash() string { return digest(w.Name + w.Containers[0].Image)[:10] }

// Pod returns the workload's Pod on a node, named and labelled as its controller would, but without an owner. replica counts from 0.
func (w Workload) Pod(replica int, node string) *corev1.Pod {
	// The API server cuts a generateName to this length, and adds five characters.
	const maxPrefix = 58
	generated := func(prefix string) string {
		return prefix[:min(len(prefix), maxPrefix)] + digest(w.TemplateHash() + strconv.Itoa(replica))[:5]
	}
	template := w.Template()
	pod := &corev1.Pod{ObjectMeta: template.ObjectMeta, Spec: template.Spec}
	pod.Namespace = w.Namespace
	pod.Spec.NodeName = node
	switch w.Kind {
	case Deployment:
		pod.Name = generated(w.Name + "-" + w.TemplateHash() + "-")
		pod.Labels[appsv1.DefaultDeploymentUniqueLabelKey] = w.TemplateHash()
	case DaemonSet:
		pod.Name = generated(w.Name + "-")
		pod.Labels[appsv1.ControllerRevisionHashLabelKey] = w.TemplateHash()
	case BarePods:
		pod.Name = fmt.Sprintf("%s-%d", w.Name, replica+1)
	}
	return pod
}

// Crash returns what the estimates for a crash of the Lease's leader depend on, once the controller's commands have run. Those name the
// container beside proxies.
func (w Workload) Crash(l Lease) downtime.Crash {
	crash := downtime.Crash{LeaseDuration: l.LeaseDuration, RetryPeriod: l.RetryPeriod, Recovery: downtime.ByExpiry}
	switch pod := w.Pod(0, "node"); {
	case podinfo.ResumesTermAfterRestart(l.Identity.Of(pod), pod):
		crash.Recovery = downtime.ByRestart
	case l.Use.IsAdopted():
		if kind, isOwned := map[Kind]string{Deployment: "ReplicaSet", DaemonSet: "DaemonSet"}[w.Kind]; isOwned {
			pod.OwnerReferences = []metav1.OwnerReference{{Kind: kind, Controller: new(true)}}
		}
		var witness podinfo.PlainWitness
		witness.See(podinfo.Evidence{
			Key:     l.Key(),
			Renewal: protocol.Lease{Exists: true, Holder: l.Identity.Of(pod), Acquired: 1, Renewed: 2},
			Pods:    []*corev1.Pod{pod}, Container: podinfo.ContainerBesideProxies(pod),
		})
		crash.Recovery = downtime.RecoveryWith(witness.Outlook())
	}
	return crash
}
