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

package podinfo

import (
	"cmp"
	"strings"
	"testing"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// podOnHost is a Pod on the host network of node n1. name, image, command and args describe its container.
type podOnHost struct {
	// owner defaults to DaemonSet. label has the form KEY=VALUE.
	owner, label               string
	name, image, command, args string
	change                     func(*corev1.Pod)
}

func (h podOnHost) pod() *corev1.Pod {
	pod := ownedPod("pod-x7k2p", cmp.Or(h.owner, "DaemonSet"), "n1", "")
	key, value, _ := strings.Cut(h.label, "=")
	pod.Labels = map[string]string{key: value}
	pod.Spec.HostNetwork = true
	pod.Spec.Containers = []corev1.Container{{Name: cmp.Or(h.name, "main"), Image: h.image, Command: strings.Fields(h.command), Args: strings.Fields(h.args)}}
	if h.change != nil {
		h.change(pod)
	}
	return pod
}

const awsImage = "example.com/provider-aws/cloud-controller-manager:v1.35.0"

func withLogShipperFirst(pod *corev1.Pod) {
	pod.Spec.Containers = append([]corev1.Container{{Name: "logs", Image: "logs:1.0"}}, pod.Spec.Containers...)
}

func TestComponentsAreEvidentUnderTheirNodesName(t *testing.T) {
	talos := podOnHost{image: "talos-cloud-controller-manager:v1.12.0", command: "/talos-cloud-controller-manager", args: "--leader-elect-resource-name=cloud-controller-manager-talos"}
	rke2 := podOnHost{
		owner: "Node", label: "component=cloud-controller-manager", name: "cloud-controller-manager", image: "rke2-cloud-provider:v1.35.1",
		command: "cloud-controller-manager", args: "--cloud-provider=rke2 --leader-elect-resource-name=rke2-cloud-controller-manager",
	}
	talosByVariable := talos
	talosByVariable.args = "--leader-elect-resource-name=$(LEASE)"
	talosByStatedVariable := talosByVariable
	talosByStatedVariable.change = func(p *corev1.Pod) { p.Spec.Containers[0].Env = []corev1.EnvVar{{Name: "LEASE", Value: "talos"}} }
	namespaceFrom := func(field string) podOnHost {
		return podOnHost{image: awsImage, args: "--leader-elect-resource-namespace=$(NS)", change: func(p *corev1.Pod) {
			p.Spec.Containers[0].Env = []corev1.EnvVar{{Name: "NS", ValueFrom: &corev1.EnvVarSource{FieldRef: &corev1.ObjectFieldSelector{FieldPath: field}}}}
		}}
	}
	rke2WithSidecar := rke2
	rke2WithSidecar.change = withLogShipperFirst
	for name, test := range map[string]struct {
		podOnHost
		// lease defaults to cloud-controller-manager.
		lease string
		want  bool
	}{
		"AWS":                  {podOnHost{image: awsImage, args: "--v=2 --cloud-provider=aws"}, "", true},
		"Azure":                {podOnHost{owner: "ReplicaSet", image: "azure-cloud-controller-manager:v1.33.1", command: "cloud-controller-manager", args: "--leader-elect=true"}, "", true},
		"Google Cloud":         {podOnHost{image: "cloud-provider-gcp/cloud-controller-manager:v35.0.0"}, "", true},
		"OpenStack":            {podOnHost{image: "openstack-cloud-controller-manager:v1.36.0", args: "/bin/openstack-cloud-controller-manager --cloud-provider=openstack"}, "", true},
		"vSphere's chart":      {podOnHost{name: "vsphere-cpi", image: "cloud-provider-vsphere:v1.36.0", args: "--cloud-provider=vsphere"}, "", true},
		"Hetzner":              {podOnHost{owner: "ReplicaSet", image: "hcloud-cloud-controller-manager:v1.35.0", args: "--cloud-provider=hcloud"}, "", true},
		"Oracle":               {podOnHost{image: "cloud-provider-oci:v1.35.0", command: "/usr/local/bin/oci-cloud-controller-manager"}, "", true},
		"Linode":               {podOnHost{name: "ccm-linode", image: "linode-cloud-controller-manager@sha256:0a", args: "--v=3"}, "", true},
		"Talos":                {talos, "cloud-controller-manager-talos", true},
		"RKE2":                 {rke2, "rke2-cloud-controller-manager", true},
		"a renamed image":      {podOnHost{label: "k8s-app=vsphere-cloud-controller-manager", image: "manager:v1.36.0", args: "--cloud-provider vsphere"}, "", true},
		"behind a shell":       {podOnHost{name: "cloud-controller-manager", command: "sh -c", args: "exec /manager --cloud-provider=x"}, "", true},
		"beside a sidecar":     {podOnHost{image: awsImage, change: withLogShipperFirst}, "", true},
		"a static Pod":         {podOnHost{owner: "Node", label: "component=cloud-controller-manager"}, "", true},
		"a second scheduler":   {podOnHost{owner: "Node", label: "component=kube-scheduler", args: "--leader-elect-resource-name=batch"}, "batch", true},
		"its namespace's flag": {podOnHost{image: awsImage, args: "--leader-elect-resource-namespace=system"}, "", true},
		"a flag's variable":    {podOnHost{owner: "Node", label: "component=kube-scheduler", args: "--leader-elect-resource-namespace=$(NS)"}, "kube-scheduler", true},
		"a flag in quotes":     {podOnHost{owner: "Node", label: "component=kube-scheduler", args: `--leader-elect-resource-name="batch"`}, "batch", true},
		"a stated variable":    {talosByStatedVariable, "talos", true},
		"the Pod's namespace":  {namespaceFrom("metadata.namespace"), "", true},

		"a variable for another Lease":  {talosByStatedVariable, "", false},
		"another field of the Pod":      {namespaceFrom("metadata.name"), "", false},
		"a variable of unknown value":   {talosByVariable, "", false},
		"Talos and a provider's Lease":  {talos, "", false},
		"RKE2 and a provider's Lease":   {rke2, "", false},
		"the same, with a sidecar":      {rke2WithSidecar, "", false},
		"any other Lease":               {podOnHost{image: awsImage}, "kube-controller-manager", false},
		"a Lease in another namespace":  {podOnHost{image: awsImage, args: "--leader-elect-resource-namespace=other"}, "", false},
		"a Pod in another namespace":    {podOnHost{image: awsImage, change: func(p *corev1.Pod) { p.Namespace = "tenant" }}, "", false},
		"a Pod on another node":         {podOnHost{image: awsImage, change: func(p *corev1.Pod) { p.Spec.NodeName = "n2" }}, "", false},
		"a Pod off the host network":    {podOnHost{image: awsImage, change: func(p *corev1.Pod) { p.Spec.HostNetwork = false }}, "", false},
		"a Pod that a reboot has ended": {podOnHost{image: awsImage, change: func(p *corev1.Pod) { p.Status.Phase = corev1.PodFailed }}, "", false},
		"no election":                   {podOnHost{image: awsImage, args: "--leader-elect=false"}, "", false},
		"only the names":                {podOnHost{label: "component=cloud-controller-manager", name: "cloud-controller-manager", image: "exporter:1.0"}, "", false},
		"only the flag":                 {podOnHost{image: "cluster-autoscaler:v1.35.0", args: "--cloud-provider=aws"}, "", false},
		"only the image":                {podOnHost{image: awsImage, command: "sleep infinity"}, "", false},
		"a longer name":                 {podOnHost{image: "digitalocean-cloud-controller-manager-admission-server:v0.1.68"}, "", false},
		"the name as an argument":       {podOnHost{image: "exporter:1.0", args: "cloud-controller-manager"}, "", false},
		"Azure's node manager":          {podOnHost{image: "azure-cloud-node-manager:v1.33.1", command: "cloud-node-manager"}, "", false},
	} {
		lease := &metav1.ObjectMeta{Namespace: "system", Name: cmp.Or(test.lease, cloudControllerManager)}
		pod := test.pod()
		if found, _ := EvidentHolders(lease, "n1_"+random, []*corev1.Pod{pod}); (len(found) == 1) != test.want {
			t.Errorf("%s: %d evident holders", name, len(found))
		}
		if test.want && (!IsControlPlaneElection(lease, pod) || DoubtAbout(&coordinationv1.Lease{ObjectMeta: *lease}, pod, NotContested) != nil) {
			t.Errorf("%s: it is not taken for an election of the control plane", name)
		}
	}
}

func TestIsControlPlaneElection(t *testing.T) {
	for name, test := range map[string]struct {
		podOnHost
		lease string
		want  bool
	}{
		"an unknown program that was selected for the component's Lease": {podOnHost{image: "manager:1.0"}, cloudControllerManager, true},
		"another Lease of the component's Pod":                           {podOnHost{image: awsImage}, "sidecar", false},
		"a workload":                                                     {podOnHost{image: "web:1.0"}, "web", false},
	} {
		if got := IsControlPlaneElection(&metav1.ObjectMeta{Namespace: "system", Name: test.lease}, test.pod()); got != test.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
