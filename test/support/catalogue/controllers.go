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
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// electing returns an elector with those timings in seconds, which exits when it loses its Lease, and does not release it.
func electing(identity Identity, leaseDuration, renewDeadline, retryPeriod float64) Elector {
	seconds := func(n float64) time.Duration { return time.Duration(n * float64(time.Second)) }
	return Elector{Identity: identity, LeaseDuration: seconds(leaseDuration), RenewDeadline: seconds(renewDeadline), RetryPeriod: seconds(retryPeriod)}
}

func (e Elector) releasing() Elector {
	e.Releases = true
	return e
}

func (e Elector) stayingUp() Elector {
	e.StaysUp = true
	return e
}

func leases(use Use, manager string, elector Elector, names ...string) []Lease {
	return mapped(names, func(name string) Lease { return Lease{Name: name, Use: use, Manager: manager, Elector: elector} })
}

// heldBy returns the Leases with the container that writes them.
func heldBy(container string, all []Lease) []Lease {
	return mapped(all, func(l Lease) Lease {
		l.Container = container
		return l
	})
}

// namesakeLease returns the Lease of a container that is named after its binary.
func namesakeLease(use Use, program string, elector Elector, name string) []Lease {
	return heldBy(program, leases(use, program, elector, name))
}

func only(name, image string, args ...string) []Container {
	return []Container{{Name: name, Image: image, Args: args}}
}

// running returns a container whose command has those words.
func running(name, image, command string, args ...string) []Container {
	return []Container{{Name: name, Image: image, Command: strings.Fields(command), Args: args}}
}

// adoptLease returns the command that adopts one Lease. An empty selector or container is left to the plugin.
func adoptLease(namespace, selector string, l Lease) string {
	command := "adopt " + namespace + "/" + l.Name
	if selector != "" {
		command += " --selector " + selector
	}
	if l.Container != "" {
		command += " --container " + l.Container
	}
	return command
}

// recommended returns a selector of the labels that Kubernetes recommends, whose keys begin with app.kubernetes.io/.
func recommended(pairs ...string) string {
	return "app.kubernetes.io/" + strings.Join(pairs, ",app.kubernetes.io/")
}

// The electors that several programs share.
var (
	controllerRuntime = electing(PodAndRandom, 15, 10, 2)
	flux              = electing(PodAndRandom, 35, 30, 5).releasing()
	csiSidecar        = electing(DashedPod, 15, 10, 5)
	csiSidecarOnHost  = electing(DashedNode, 15, 10, 5)
)

// Controllers returns the catalogue, in the order of the manual's page. Besides the workloads that write Leases, an entry has those whose
// Pods could be mistaken for theirs.
func Controllers() []Controller {
	return []Controller{
		{
			Name: "Argo CD", Version: "3.5.1", Repository: "argoproj/argo-cd", Namespace: "argocd",
			Workloads: []Workload{{
				Name: "argocd-applicationset-controller", Selector: recommended("name=argocd-applicationset-controller"),
				Containers: only("argocd-applicationset-controller", "argocd:v3.5.1"),
				Leases:     leases(Election, "argocd-applicationset-controller", controllerRuntime, "58ac56fa.applicationsets.argoproj.io"),
			}},
			Adopt: []string{"adopt -n argocd deployment/argocd-applicationset-controller"},
			Catch: "Only the ApplicationSet controller holds an election, and only if you set `applicationsetcontroller.enable.leader.election`.",
		},
		{
			Name: "Argo Rollouts", Version: "1.9.1", Repository: "argoproj/argo-rollouts", Namespace: "argo-rollouts",
			Workloads: []Workload{{
				Name: "argo-rollouts", Selector: recommended("name=argo-rollouts"), Containers: only("argo-rollouts", "argo-rollouts:v1.9.1"),
				Leases: leases(Election, "rollouts-controller", electing(PodAndRandom, 15, 10, 2), "argo-rollouts-controller-lock"),
			}},
			Adopt: []string{"adopt -n argo-rollouts deployment/argo-rollouts"},
		},
		{
			Name: "AWS EBS CSI driver", Version: "1.47.0", Repository: "kubernetes-sigs/aws-ebs-csi-driver", Namespace: metav1.NamespaceSystem,
			Workloads: []Workload{{
				Name: "ebs-csi-controller", Selector: "app=ebs-csi-controller," + recommended("name=aws-ebs-csi-driver", "instance=aws-ebs-csi-driver"),
				VersionLabel: "1.47.0",
				Containers: slices.Concat(
					only("ebs-plugin", "aws-ebs-csi-driver:v1.47.0"),
					only("csi-provisioner", "csi-provisioner:v5.3.0-eksbuild.4", "--leader-election=true"),
					only("csi-attacher", "csi-attacher:v4.9.0-eksbuild.4", "--leader-election=true"),
					only("csi-resizer", "csi-resizer:v1.14.0-eksbuild.4", "--leader-election=true"),
					only("liveness-probe", "livenessprobe:v2.16.0-eksbuild.5")),
				Leases: slices.Concat(
					namesakeLease(Election, "csi-attacher", csiSidecar, "external-attacher-leader-ebs-csi-aws-com"),
					namesakeLease(Election, "csi-resizer", csiSidecar, "external-resizer-ebs-csi-aws-com"),
					namesakeLease(UnadoptedElection, "csi-provisioner", electing(Opaque, 15, 10, 5), "ebs-csi-aws-com")),
			}},
			Adopt: []string{"adopt -n kube-system deployment/ebs-csi-controller"},
			Catch: "This older release has csi-provisioner 5.3, whose Lease cannot be adopted: before 6.2, its identity names no Pod.",
		},
		{
			Name: "AWS Load Balancer Controller", Version: "3.5.0", Repository: "kubernetes-sigs/aws-load-balancer-controller", Namespace: metav1.NamespaceSystem,
			Workloads: []Workload{{
				Name: "aws-load-balancer-controller", Selector: recommended("name=aws-load-balancer-controller", "instance=aws-load-balancer-controller"),
				Containers: only("aws-load-balancer-controller", "aws-load-balancer-controller:v3.5.0"),
				Leases:     leases(Election, "controller", controllerRuntime, "aws-load-balancer-controller-leader"),
			}},
			Adopt: []string{"adopt -n kube-system deployment/aws-load-balancer-controller"},
		},
		certManager(),
		{
			Name: "Cilium's L2 announcements", Version: "1.20.0", Repository: "cilium/cilium", Namespace: metav1.NamespaceSystem,
			Evidence: "Read; the election is that of an older version",
			Workloads: []Workload{{
				Kind: DaemonSet, Name: "cilium", Selector: "k8s-app=cilium", HostNetwork: true, Upgrade: Recreate,
				Containers: only("cilium-agent", "cilium:v1.20.0"),
				Leases:     leases(UnadoptedElection, "cilium-agent", electing(NodeName, 15, 5, 2).releasing().stayingUp(), "cilium-l2announce-shop-web"),
			}},
			Catch: "Leave them alone. Each Service has a Lease, for which only the agents of some nodes may compete, and no selector of Pods tells those apart.",
		},
		{
			Name: "Cilium's operator", Version: "1.20.0", Repository: "cilium/cilium", Namespace: metav1.NamespaceSystem,
			Evidence: "Read; the election is that of an older version",
			Workloads: []Workload{{
				Name: "cilium-operator", Selector: "io.cilium/app=operator,name=cilium-operator", HostNetwork: true,
				Containers: only("cilium-operator", "operator-generic:v1.20.0"),
				Leases:     leases(NodeElection, "cilium-operator-generic", electing(NodeDashRandom, 15, 10, 2).releasing(), "cilium-operator-resource-lock"),
			}},
			Adopt: []string{"adopt kube-system/cilium-operator-resource-lock --selector io.cilium/app=operator"},
			Catch: "Its identity names only its node, so `--all` skips it. [A few crashes](adoption.md#what-is-no-faster) are no faster.",
		},
		{
			Name: "CloudNativePG", Version: "1.30.0", Repository: "cloudnative-pg/cloudnative-pg", Namespace: "cnpg-system",
			Workloads: []Workload{
				{
					Name: "cnpg-controller-manager", Selector: recommended("name=cloudnative-pg"), Containers: only("manager", "cloudnative-pg:1.30.0", "--leader-elect"),
					Leases: leases(Election, "manager", controllerRuntime.releasing(), "db9c8771.cnpg.io"),
				},
				{
					Kind: BarePods, Name: "orders", Namespace: "databases", Selector: "cnpg.io/cluster=orders,cnpg.io/podRole=instance", Upgrade: Recreate,
					Owner: &Owner{"postgresql.cnpg.io/v1", "Cluster", "orders", true}, Containers: only("postgres", "postgresql:18"),
					Leases: leases(Appointed, "manager", electing(PodName, 15, 10, 2).releasing(), "orders"),
				},
			},
			Adopt: []string{"adopt -n cnpg-system deployment/cnpg-controller-manager"},
			Catch: "Never adopt the Lease of a database. It guards the primary, which the operator chooses. `--all` skips it.",
		},
		{
			Name: "Cluster Autoscaler", Version: "1.35.0", Repository: "kubernetes/autoscaler", Namespace: metav1.NamespaceSystem,
			Workloads: []Workload{{
				Name: "cluster-autoscaler-aws-cluster-autoscaler", Selector: recommended("name=aws-cluster-autoscaler", "instance=cluster-autoscaler"),
				Containers: only("aws-cluster-autoscaler", "cluster-autoscaler:v1.35.0"),
				Leases:     leases(Election, "cluster-autoscaler", electing(PodName, 15, 10, 2), "cluster-autoscaler"),
			}},
			Adopt: []string{"adopt kube-system/cluster-autoscaler"},
		},
		{
			Name: "Crossplane", Version: "2.3.4", Repository: "crossplane/crossplane", Namespace: "crossplane-system",
			Workloads: []Workload{
				crossplane("crossplane", leases(Election, "crossplane", electing(PodAndRandom, 60, 50, 2).releasing(), "crossplane-leader-election-core")),
				crossplane("crossplane-rbac-manager", leases(Election, "crossplane", controllerRuntime, "crossplane-leader-election-rbac")),
			},
			Adopt: []string{"adopt -n crossplane-system deployment/crossplane", "adopt -n crossplane-system deployment/crossplane-rbac-manager"},
		},
		{
			Name: "Crossplane's provider-kubernetes", Version: "1.2.1", Repository: "crossplane-contrib/provider-kubernetes", Namespace: "crossplane-system",
			Revisions: [2]string{"4547c1a09be3", "9d1c72f6e0ab"},
			Workloads: []Workload{{
				Name: "provider-kubernetes-{revision}", Upgrade: Replaced,
				Selector:   "pkg.crossplane.io/provider=provider-kubernetes,pkg.crossplane.io/revision=provider-kubernetes-{revision}",
				Owner:      &Owner{"pkg.crossplane.io/v1", "ProviderRevision", "provider-kubernetes-{revision}", true},
				Containers: only("package-runtime", "provider-kubernetes:v1.2.1", "--leader-election"),
				Leases:     leases(Election, "crossplane-kubernetes-provider", electing(PodAndRandom, 60, 50, 2), "crossplane-leader-election-provider-kubernetes"),
			}},
			Adopt: []string{"adopt crossplane-system/crossplane-leader-election-provider-kubernetes"},
			Catch: "It holds an election only with `--leader-election`. Each version is another Deployment, so `adopt` leaves the revision out of the selector.",
		},
		{
			Name: "csi-driver-nfs", Version: "4.13.4", Repository: "kubernetes-csi/csi-driver-nfs", Namespace: metav1.NamespaceSystem,
			Workloads: []Workload{
				{
					Name: "csi-nfs-controller", Selector: "app=csi-nfs-controller", VersionLabel: "4.13.4", HostNetwork: true, Upgrade: Recreate,
					Containers: slices.Concat(
						only("csi-provisioner", "csi-provisioner:v6.3.0", "--leader-election", "--leader-election-namespace=kube-system"),
						only("csi-resizer", "csi-resizer:v2.2.0", "-leader-election", "--leader-election-namespace=kube-system"),
						only("csi-snapshotter", "csi-snapshotter:v8.6.0", "--leader-election", "--leader-election-namespace=kube-system"),
						only("liveness-probe", "livenessprobe:v2.19.0"), only("nfs", "nfsplugin:v4.13.4")),
					Leases: slices.Concat(
						namesakeLease(NodeElection, "csi-provisioner", csiSidecarOnHost, "nfs-csi-k8s-io"),
						namesakeLease(NodeElection, "csi-resizer", csiSidecarOnHost, "external-resizer-nfs-csi-k8s-io"),
						namesakeLease(NodeElection, "csi-snapshotter", csiSidecarOnHost, "external-snapshotter-leader-nfs-csi-k8s-io")),
				},
				{
					Kind: DaemonSet, Name: "csi-nfs-node", Selector: "app=csi-nfs-node", VersionLabel: "4.13.4", HostNetwork: true, Upgrade: Recreate,
					Containers: slices.Concat(only("liveness-probe", "livenessprobe:v2.19.0"),
						only("node-driver-registrar", "csi-node-driver-registrar:v2.17.0"), only("nfs", "nfsplugin:v4.13.4")),
				},
			},
			Adopt: []string{
				"adopt kube-system/nfs-csi-k8s-io --selector app=csi-nfs-controller --container csi-provisioner",
				"adopt kube-system/external-resizer-nfs-csi-k8s-io --selector app=csi-nfs-controller --container csi-resizer",
				"adopt kube-system/external-snapshotter-leader-nfs-csi-k8s-io --selector app=csi-nfs-controller --container csi-snapshotter",
			},
			Catch: "Its identities name only its node, so `--all` skips it. Keep its replicas on different nodes: two on one node can both lead, under any election.",
		},
		{
			Name: "External Secrets Operator", Version: "2.9.0", Repository: "external-secrets/external-secrets", Namespace: "external-secrets",
			Workloads: []Workload{
				externalSecrets("external-secrets", "external-secrets", "external-secrets-controller"),
				externalSecrets("external-secrets-cert-controller", "cert-controller", "crd-certs-controller"),
			},
			Adopt: []string{"adopt --all -n external-secrets"},
			Catch: "It holds elections only with the chart's value `leaderElect=true`.",
		},
		fleet(),
		{
			Name: "Flux's kustomize-controller", Version: "1.9.4", Repository: "fluxcd/kustomize-controller", Namespace: "flux-system",
			Workloads: []Workload{{
				Name: "kustomize-controller", Selector: "app=kustomize-controller", Containers: only("manager", "kustomize-controller:v1.9.4", "--enable-leader-election"),
				Leases: leases(Election, "kustomize-controller", flux, "kustomize-controller-leader-election"),
			}},
			Adopt: []string{"adopt -n flux-system deployment/kustomize-controller"},
		},
		{
			Name: "Flux's source-controller", Version: "1.9.1", Repository: "fluxcd/source-controller", Namespace: "flux-system",
			Workloads: []Workload{{
				Name: "source-controller", Selector: "app=source-controller", Upgrade: Recreate,
				Containers: only("manager", "source-controller:v1.9.1", "--enable-leader-election"),
				Leases:     leases(Election, "source-controller", flux, "source-controller-leader-election"),
			}},
			Adopt: []string{"adopt -n flux-system deployment/source-controller"},
			Catch: "Only its leader is ready, with or without adoption.",
		},
		{
			Name: "HAMi", Version: "2.10.0", Repository: "Project-HAMi/HAMi", Namespace: metav1.NamespaceSystem,
			Evidence: "Read; kube-scheduler's defaults are assumed",
			Workloads: []Workload{{
				Name: "hami-scheduler", Selector: recommended("component=hami-scheduler", "name=hami", "instance=hami"),
				Containers: slices.Concat(
					running("kube-scheduler", "kube-scheduler:v1.34.3", "kube-scheduler --config=/config/config.yaml"),
					running("vgpu-scheduler-extender", "hami:v2.10.0",
						"scheduler --leader-elect=true --leader-elect-resource-name=hami-scheduler --leader-elect-resource-namespace=kube-system")),
				Leases: namesakeLease(Election, "kube-scheduler", electing(PodAndRandom, 15, 10, 2).releasing(), "hami-scheduler"),
			}},
			Adopt: []string{"adopt kube-system/hami-scheduler --container kube-scheduler"},
			Catch: "Its Pod has two containers, so only a rollout is faster. The extender's flags name the Lease, but it only watches it.",
		},
		{
			Name: "ingress-nginx", Version: "1.15.1", Repository: "kubernetes/ingress-nginx", Namespace: "ingress-nginx",
			Workloads: []Workload{{
				Name: "ingress-nginx-controller", Selector: recommended("name=ingress-nginx", "instance=ingress-nginx", "component=controller"), VersionLabel: "1.15.1",
				Containers: only("controller", "controller:v1.15.1", "--election-id=ingress-nginx-leader"),
				Leases:     leases(Election, "nginx-ingress-controller", electing(PodName, 30, 15, 7.5).stayingUp(), "ingress-nginx-leader"),
			}},
			Adopt: []string{"adopt -n ingress-nginx deployment/ingress-nginx-controller"},
			Catch: "Every replica serves traffic. The leader only updates the status of Ingresses.",
		},
		istio(),
		{
			Name: "Karpenter", Version: "1.14.1", Repository: "aws/karpenter-provider-aws", Namespace: metav1.NamespaceSystem,
			Workloads: []Workload{{
				Name: "karpenter", Selector: recommended("name=karpenter", "instance=karpenter"), Containers: only("controller", "controller:1.14.1"),
				Leases: leases(Election, "karpenter", controllerRuntime.releasing(), "karpenter-leader-election"),
			}},
			Adopt: []string{"adopt -n kube-system deployment/karpenter"},
		},
		{
			Name: "KEDA", Version: "2.20.2", Repository: "kedacore/keda", Namespace: "keda",
			Workloads: []Workload{
				{
					Name: "keda-operator", Selector: "app=keda-operator", VersionLabel: "2.20.2", Containers: only("keda-operator", "keda:2.20.2", "--leader-elect"),
					Leases: leases(Election, "keda", controllerRuntime, "operator.keda.sh"),
				},
				{
					Name: "keda-operator-metrics-apiserver", Selector: "app=keda-operator-metrics-apiserver", VersionLabel: "2.20.2",
					Containers: only("keda-operator-metrics-apiserver", "keda-metrics-apiserver:2.20.2"),
				},
			},
			Adopt: []string{"adopt -n keda deployment/keda-operator"},
		},
		{
			Name: "kube-vip", Version: "1.2.3", Repository: "kube-vip/kube-vip", Namespace: metav1.NamespaceSystem,
			Workloads: []Workload{{
				Kind: DaemonSet, Name: "kube-vip-ds", Selector: recommended("name=kube-vip-ds"), VersionLabel: "v1.2.3", HostNetwork: true, Upgrade: Recreate,
				Containers: only("kube-vip", "kube-vip:v1.2.3"),
				Leases:     leases(UnadoptedElection, "kube-vip", electing(NodeName, 15, 10, 2).releasing(), "plndr-cp-lock", "plndr-svcs-lock"),
			}},
			Catch: "Do not use `adopt`: with fast failover, two nodes can have the address after a crash. For upgrades, it has [a policy of its own](../tasks/kube-vip.md).",
		},
		kyverno(),
		{
			Name: "MetalLB's operator, under OLM", Version: "0.14.2", Repository: "metallb/metallb-operator", Namespace: "operators",
			Revisions: [2]string{"v0.14.2", "v0.14.3"},
			Workloads: []Workload{{
				Name: "metallb-operator-controller-manager", Selector: "control-plane=controller-manager", SelectsUnrelatedPods: true,
				Owner:      &Owner{"operators.coreos.com/v1alpha1", "ClusterServiceVersion", "metallb-operator.{revision}", false},
				Containers: running("manager", "metallb-operator:v0.14.2", "/manager", "--enable-leader-election"),
				Leases:     leases(Election, "manager", controllerRuntime, "metallb.io.metallboperator"),
			}, {
				// This stands for any other operator that kubebuilder made before 2025. The selector matches the OpenTelemetry Operator too.
				Name: "example-controller-manager", Selector: "control-plane=controller-manager", Containers: running("manager", "example-operator:v1.5.0", "/manager"),
			}},
			Adopt: []string{"adopt -n operators deployment/metallb-operator-controller-manager"},
			Catch: "Its selector, `control-plane=controller-manager`, also matches many other operators in its namespace. " +
				"Their Pods have other images, so no leader is stopped for them. If one holds a Lease, `adopt` warns, and `doctor` has a note.",
		},
		machineAPI(),
		{
			Name: "OpenTelemetry Operator, under OLM", Version: "0.158.0", Repository: "open-telemetry/opentelemetry-operator", Namespace: "operators",
			Revisions: [2]string{"v0.158.0", "v0.158.1"},
			Workloads: []Workload{{
				Name: "opentelemetry-operator-controller-manager", Selector: recommended("name=opentelemetry-operator") + ",control-plane=controller-manager",
				Owner:      &Owner{"operators.coreos.com/v1alpha1", "ClusterServiceVersion", "opentelemetry-operator.{revision}", false},
				Containers: only("manager", "opentelemetry-operator:0.158.0"),
				Leases:     leases(Election, "manager", electing(PodAndRandom, 137, 107, 26).releasing(), "9f7554c3.opentelemetry.io"),
			}},
			Adopt: []string{"adopt -n operators deployment/opentelemetry-operator-controller-manager"},
			Catch: "OLM updates the Deployment in place, so the policy outlasts an upgrade.",
		},
		oracleCSI(),
		{
			Name: "Reloader", Version: "1.4.21", Repository: "stakater/Reloader", Namespace: "reloader", Evidence: "Ran",
			Workloads: []Workload{{
				Name: "reloader-reloader", Selector: "app=reloader-reloader,release=reloader", VersionLabel: "v1.4.21",
				Containers: only("reloader-reloader", "reloader:v1.4.21", "--enable-ha=true"),
				Leases:     leases(Election, "manager", electing(PodName, 15, 10, 2), "stakater-reloader-lock"),
			}},
			Adopt: []string{"adopt -n reloader deployment/reloader-reloader"},
			Catch: "It holds an election only with the chart's value `reloader.enableHA=true`. A replica that loses the Lease does not exit: it stays up for 40 to 50 s, and competes again only after a restart.",
		},
		{
			Name: "Rook", Version: "1.20.6", Repository: "rook/rook", Namespace: "rook-ceph",
			Workloads: []Workload{
				{
					Name: "ceph-csi-controller-manager", Selector: "control-plane=ceph-csi-op-controller-manager",
					Containers: only("manager", "ceph-csi-operator:v1.0.4", "--leader-elect"), Leases: leases(Election, "manager", controllerRuntime, "0a62cc8a.ceph.io"),
				},
				cephDriver("rbd"), cephDriver("cephfs"),
			},
			Adopt: []string{"adopt --all -n rook-ceph"},
			Catch: "Rook's own operator holds no election. The Leases are those of Ceph's CSI operator and of its drivers.",
		},
		{
			Name: "snapshot-controller", Version: "8.6.0", Repository: "kubernetes-csi/external-snapshotter", Namespace: metav1.NamespaceSystem,
			Evidence: "Ran",
			Workloads: []Workload{{
				Name: "snapshot-controller", Selector: recommended("name=snapshot-controller"),
				Containers: only("snapshot-controller", "snapshot-controller:v8.6.0", "--leader-election=true"),
				Leases:     leases(Election, "snapshot-controller", csiSidecar, "snapshot-controller-leader"),
			}},
			Adopt: []string{"adopt -n kube-system deployment/snapshot-controller"},
		},
		{
			Name: "Strimzi", Version: "1.2.0", Repository: "strimzi/strimzi-kafka-operator", Namespace: "kafka",
			Workloads: []Workload{{
				Name: "strimzi-cluster-operator", Selector: "name=strimzi-cluster-operator,strimzi.io/kind=cluster-operator",
				Containers: only("strimzi-cluster-operator", "operator:1.2.0"),
				Leases:     leases(Election, "strimzi-cluster-operator", electing(PodName, 15, 10, 2).releasing(), "strimzi-cluster-operator"),
			}},
			Adopt: []string{"adopt -n kafka deployment/strimzi-cluster-operator"},
			Catch: "It uses the Java client fabric8, but its imitation writes as client-go does.",
		},
		tekton(),
		verticalPodAutoscaler(),
	}
}

func certManager() Controller {
	component := func(deployment, name, component string, args ...string) Workload {
		program := "cert-manager-" + component
		return Workload{
			Name: deployment, Selector: recommended("name="+name, "instance=cert-manager", "component="+component), VersionLabel: "v1.21.1",
			Containers: only(program, program+":v1.21.1", args...),
		}
	}
	const inKubeSystem = "--leader-election-namespace=kube-system"
	controller := component("cert-manager", "cert-manager", "controller", inKubeSystem)
	controller.Leases = leases(Election, "cert-manager-leader-election", electing(PodAndSuffix, 60, 40, 15).releasing(), "cert-manager-controller")
	injector := component("cert-manager-cainjector", "cainjector", "cainjector", inKubeSystem)
	injector.Leases = leases(Election, "cainjector", electing(PodAndRandom, 60, 40, 15).releasing(), "cert-manager-cainjector-leader-election")
	controller.Leases[0].Namespace, injector.Leases[0].Namespace = metav1.NamespaceSystem, metav1.NamespaceSystem
	return Controller{
		Name: "cert-manager", Version: "1.21.1", Repository: "cert-manager/cert-manager", Namespace: "cert-manager", Evidence: "cainjector ran",
		Workloads: []Workload{controller, injector, component("cert-manager-webhook", "webhook", "webhook")},
		Adopt:     []string{"adopt -n cert-manager deployment/cert-manager", "adopt -n cert-manager deployment/cert-manager-cainjector"},
		Catch:     "Its Leases, and so its policies, are in `kube-system`. cainjector is worth adopting.",
	}
}

func crossplane(name string, leases []Lease) Workload {
	return Workload{
		Name: name, Selector: "app=" + name + ",release=crossplane", VersionLabel: "2.3.4",
		InitContainers: only("crossplane-init", "crossplane:v2.3.4"), Containers: only("crossplane", "crossplane:v2.3.4"), Leases: leases,
	}
}

func externalSecrets(name, container, lease string) Workload {
	return Workload{
		Name: name, Selector: recommended("name="+name, "instance=external-secrets"), VersionLabel: "v2.9.0",
		Containers: only(container, "external-secrets:v2.9.0", "--enable-leader-election=true"), Leases: leases(Election, "external-secrets", controllerRuntime, lease),
	}
}

func fleet() Controller {
	const namespace, binary, image = "cattle-fleet-system", "fleetcontroller", "fleet:v0.16.1"
	c := Controller{
		Name: "Fleet, with a shard", Version: "0.16.1", Repository: "rancher/fleet", Namespace: namespace,
		Evidence: "Read; the locks are those of an older version",
		Catch: "A shard, here `a`, has Leases of its own but the same selectors, so the commands add a label. " +
			"`fleet-controller` has three containers, so only its rollout is faster.",
	}
	for _, shard := range []struct{ id, workloadSuffix, leaseSuffix, label string }{
		{"", "", "", "fleet.cattle.io/shard-default=true"}, {"a", "-shard-a", "-a", "fleet.cattle.io/shard-id=a"},
	} {
		component := func(name, role string, args ...string) Workload {
			w := Workload{
				Name: name + shard.workloadSuffix, Selector: "app=" + name, OtherLabels: map[string]string{"fleet.cattle.io/shard-id": shard.id},
				Containers: running(name, image, binary, args...),
				Leases:     leases(Election, binary, electing(PodAndRandom, 30, 25, 10), "fleet-"+role+"-leader-election-shard"+shard.leaseSuffix),
			}
			if shard.id == "" {
				w.OtherLabels["fleet.cattle.io/shard-default"] = "true"
			} else {
				w.Containers[0].Args = append(w.Containers[0].Args, "--shard-id", shard.id)
			}
			return w
		}
		controller := component("fleet-controller", "controller")
		if shard.id == "" {
			controller.Leases = heldBy("fleet-controller", controller.Leases)
			for _, subcommand := range []string{"cleanup", "agentmanagement"} {
				name := "fleet-" + subcommand
				controller.Containers = append(controller.Containers, running(name, image, binary, subcommand)...)
				controller.Leases = append(controller.Leases, heldBy(name, leases(Election, binary, electing(PodName, 30, 25, 10).releasing(), name+"-lock"))...)
			}
		}
		for _, w := range []Workload{controller, component("gitjob", "gitops", "gitjob"), component("helmops", "helmops", "helmops")} {
			c.Workloads = append(c.Workloads, w)
			for _, l := range w.Leases {
				c.Adopt = append(c.Adopt, adoptLease(namespace, w.Selector+","+shard.label, l))
			}
		}
	}
	return c
}

func istio() Controller {
	return Controller{
		Name: "Istio, in ambient mode with revisions", Version: "1.30.3", Repository: "istio/istio", Namespace: "istio-system",
		Revisions: [2]string{"1-30-3", "1-30-4"},
		Workloads: []Workload{{
			Name: "istiod-{revision}", Selector: "app=istiod,istio.io/rev={revision}", VersionLabel: "1.30.3", Upgrade: Canary,
			Containers: only("discovery", "pilot:1.30.3"),
			Leases: leases(Election, "pilot-discovery", electing(PodName, 30, 15, 7.5).releasing().stayingUp(),
				"istio-gateway-deployment-{revision}", "istio-gateway-status-leader-{revision}", "istio-status-leader"),
		}},
		Adopt: []string{"adopt -n istio-system deployment/istiod-{revision}"},
		AfterUpgrade: []string{
			"adopt -n istio-system deployment/istiod-{revision}",
			"unadopt istio-system/istio-gateway-deployment-{old-revision}",
			"unadopt istio-system/istio-gateway-status-leader-{old-revision}",
		},
		Catch: "Each revision has two Leases of its own, and all share `istio-status-leader`. Istio's other elections use ConfigMaps, which cannot be adopted.",
	}
}

func kyverno() Controller {
	elector := electing(PodName, 12, 10, 2)
	component := func(name string, containers []Container, manager, lease string) Workload {
		return Workload{
			Name: "kyverno-" + name, Selector: recommended("component="+name, "instance=kyverno", "part-of=kyverno"), VersionLabel: "3.9.0",
			Containers: containers, Leases: leases(Election, manager, elector, lease),
		}
	}
	admission := component("admission-controller", only("kyverno", "kyverno:v1.19.0"), "kyverno", "kyverno")
	admission.InitContainers = only("kyverno-pre", "kyvernopre:v1.19.0")
	admission.Leases = slices.Concat(admission.Leases,
		heldBy("kyverno-pre", leases(LeftBehind, "kyvernopre", elector, "kyvernopre")),
		heldBy("kyverno-pre", leases(NeverHeld, "kyvernopre", Elector{}, "kyvernopre-lock")),
		leases(NeverHeld, "kyverno", Elector{}, "kyverno-health"))
	workloads := []Workload{admission}
	for _, name := range []string{"background-controller", "cleanup-controller", "reports-controller"} {
		workloads = append(workloads, component(name, only("controller", name+":v1.19.0"), name, "kyverno-"+name))
	}
	return Controller{
		Name: "Kyverno", Version: "1.19.0", Repository: "kyverno/kyverno", Namespace: "kyverno", Workloads: workloads,
		Adopt: []string{"adopt --all -n kyverno"},
		Catch: "A hand-off restarts the admission controller's leader, and with it that replica's webhook.",
	}
}

func machineAPI() Controller {
	const namespace = "openshift-machine-api"
	// The images of an OpenShift release have one name, and differ only in their digests.
	image := func(component string) string { return "ocp-v4.0-art-dev@sha256:{revision}" + digest(component)[1:] }
	operator := Workload{
		Name: "machine-api-operator", Selector: "k8s-app=machine-api-operator",
		Containers: slices.Concat(only("kube-rbac-proxy", image("proxy")), running("machine-api-operator", image("operator"), "/machine-api-operator", "start")),
		Leases:     namesakeLease(Election, "machine-api-operator", electing(PodAndRandom, 137, 107, 26).releasing(), "machine-api-operator"),
	}
	controllers := Workload{Name: "machine-api-controllers", Selector: "api=clusterapi,k8s-app=controller"}
	for _, program := range []struct{ container, image, binary, role string }{
		{"machineset-controller", "operator", "machineset-controller", "machineset"},
		{"machine-controller", "provider", "machine-controller-manager", "vsphere"},
		{"nodelink-controller", "operator", "nodelink-controller", "nodelink"},
		{"machine-healthcheck-controller", "operator", "machine-healthcheck", "healthcheck"},
	} {
		controllers.Containers = append(controllers.Containers,
			running(program.container, image(program.image), "/"+program.binary, "--leader-elect=true", "--leader-elect-lease-duration=120s")...)
		controllers.Leases = append(controllers.Leases,
			heldBy(program.container, leases(Election, program.binary, electing(PodAndRandom, 120, 107, 26), "cluster-api-provider-"+program.role+"-leader"))...)
	}
	for _, metrics := range []string{"machineset", "machine", "mhc"} {
		controllers.Containers = append(controllers.Containers, only("kube-rbac-proxy-"+metrics+"-mtrc", image("proxy"))...)
	}
	return Controller{
		Name: "OpenShift's machine-api", Version: "4.21", Repository: "openshift/machine-api-operator", Namespace: namespace,
		Evidence:  "Read; images and timings are assumed",
		Revisions: [2]string{"0", "1"}, Workloads: []Workload{operator, controllers},
		Adopt: append([]string{"adopt -n " + namespace + " deployment/machine-api-operator"},
			mapped(controllers.Leases, func(l Lease) string { return adoptLease(namespace, "", l) })...),
		Catch: "Four programs of one Pod hold a Lease each, so only their rollout is faster. Replace `vsphere` by your platform. On bare metal, that Lease is `controller-leader-election-capbm`.",
	}
}

func oracleCSI() Controller {
	const inKubeSystem = "--leader-election-namespace=kube-system"
	w := Workload{Name: "csi-oci-controller", Selector: "app=csi-oci-controller", HostNetwork: true, OnControlPlane: true}
	for _, driver := range []struct{ name, container string }{
		{"blockvolume", "csi-volume-provisioner"}, {"fss", "csi-fss-volume-provisioner"}, {"lustre", "csi-lustre-volume-provisioner"},
	} {
		w.Containers = append(w.Containers, only(driver.container, "csi-provisioner:v6.3.0", "--leader-election", inKubeSystem)...)
		w.Leases = append(w.Leases, heldBy(driver.container, leases(NodeElection, "csi-provisioner", csiSidecarOnHost, driver.name+"-csi-oraclecloud-com"))...)
	}
	w.Containers = slices.Concat(w.Containers,
		only("csi-attacher", "csi-attacher:v4.12.0", "--leader-election=true", inKubeSystem),
		only("csi-resizer", "csi-resizer:v2.2.0", "--leader-election"),
		// Its Lease is left out, because the entry of snapshot-controller has one of that name in this namespace.
		only("snapshot-controller", "snapshot-controller:v8.6.0", "--leader-election"),
		only("csi-snapshotter", "csi-snapshotter:v8.6.0", "--leader-election"),
		running("oci-csi-controller-driver", "cloud-provider-oci:v1.35.0", "/usr/local/bin/oci-csi-controller-driver"))
	w.Leases = slices.Concat(w.Leases,
		namesakeLease(NodeElection, "csi-attacher", csiSidecarOnHost, "external-attacher-leader-blockvolume-csi-oraclecloud-com"),
		namesakeLease(NodeElection, "csi-resizer", csiSidecarOnHost, "external-resizer-blockvolume-csi-oraclecloud-com"),
		namesakeLease(NodeElection, "csi-snapshotter", csiSidecarOnHost, "external-snapshotter-leader-blockvolume-csi-oraclecloud-com"))
	return Controller{
		Name: "Oracle's CSI controller", Version: "1.35.0", Repository: "oracle/oci-cloud-controller-manager", Namespace: metav1.NamespaceSystem,
		Workloads: []Workload{w},
		Adopt:     mapped(w.Leases, func(l Lease) string { return adoptLease(metav1.NamespaceSystem, w.Selector, l) }),
		Catch: "Its identities name only its node, so `--all` skips it. " +
			"The commands leave out its snapshot-controller. Keep its replicas on different nodes.",
	}
}

// cephDriver returns the controller that Ceph's CSI operator runs for a driver.
func cephDriver(kind string) Workload {
	driver := "rook-ceph." + kind + ".csi.ceph.com"
	dashed := strings.ReplaceAll(driver, ".", "-")
	containers := only("csi-"+kind+"plugin", "cephcsi:v3.17.0")
	for _, image := range []string{"csi-provisioner:v6.2.0", "csi-resizer:v2.1.0", "csi-attacher:v4.12.0", "csi-snapshotter:v8.5.0"} {
		name, _, _ := strings.Cut(image, ":")
		containers = append(containers, only(name, image, "--leader-election=true", "--leader-election-namespace=rook-ceph")...)
	}
	elector := electing(DashedPod, 137, 107, 26)
	return Workload{
		Name: driver + "-ctrlplugin", Selector: "app=" + driver + "-ctrlplugin", Owner: &Owner{"csi.ceph.io/v1", "Driver", driver, true},
		Containers: containers, Upgrade: Recreate,
		Leases: slices.Concat(
			namesakeLease(Election, "csi-provisioner", elector, dashed),
			namesakeLease(Election, "csi-resizer", elector, "external-resizer-"+dashed),
			namesakeLease(Election, "csi-attacher", elector, "external-attacher-leader-"+dashed),
			namesakeLease(Election, "csi-snapshotter", elector, "external-snapshotter-leader-"+dashed)),
	}
}

func tekton() Controller {
	// Knative names a Lease after the program, the reconciler and the bucket.
	component := func(deployment, name, container, leasePrefix string, reconcilers ...string) Workload {
		return Workload{
			Name: deployment, Selector: recommended("name="+name, "component="+name, "instance=default", "part-of=tekton-pipelines"), VersionLabel: "v1.15.0",
			Containers: only(container, name+":v1.15.0"),
			Leases: leases(Election, name, electing(PodAndRandom, 60, 40, 10).releasing().stayingUp(),
				mapped(reconcilers, func(reconciler string) string { return leasePrefix + reconciler + ".00-of-01" })...),
		}
	}
	const reconcilers = ".github.com.tektoncd.pipeline.pkg.reconciler."
	resolvers := component("tekton-pipelines-remote-resolvers", "resolvers", "controller", "controller.tektonresolverframework.",
		"bundleresolver", "cluster", "git", "http", "hub")
	resolvers.Namespace = "tekton-pipelines-resolvers"
	return Controller{
		Name: "Tekton Pipelines", Version: "1.15.0", Repository: "tektoncd/pipeline", Namespace: "tekton-pipelines",
		Workloads: []Workload{
			component("tekton-pipelines-controller", "controller", "tekton-pipelines-controller", "tekton-pipelines-controller"+reconcilers,
				"pipelinerun.reconciler", "resolutionrequest.reconciler", "taskrun.reconciler"),
			component("tekton-events-controller", "events", "tekton-events-controller", "events-controller"+reconcilers+"notifications.",
				"customrun.reconciler", "pipelinerun.reconciler", "taskrun.reconciler"),
			component("tekton-pipelines-webhook", "webhook", "webhook", "tekton-pipelines-webhook.",
				"configmapwebhook", "conversionwebhook", "defaultingwebhook", "validationwebhook", "webhookcertificates"),
			resolvers,
		},
		Adopt: []string{"adopt --all -n tekton-pipelines", "adopt --all -n tekton-pipelines-resolvers"},
		Catch: "It has a Lease for each reconciler and bucket. If you change the number of buckets, their names change, so adopt again.",
	}
}

func verticalPodAutoscaler() Controller {
	component := func(name string, leases []Lease, args ...string) Workload {
		return Workload{
			Name: "vpa-vertical-pod-autoscaler-" + name, Selector: recommended("name=vertical-pod-autoscaler", "instance=vpa", "component="+name),
			Containers: only(name, "vpa-"+name+":1.7.1", args...), Leases: leases,
		}
	}
	elected := func(name string) Workload {
		lease := "vpa-" + name + "-lease"
		return component(name, leases(Election, name, electing(PodAndRandom, 15, 10, 2), lease),
			"--leader-elect=true", "--leader-elect-resource-namespace=kube-system", "--leader-elect-resource-name="+lease)
	}
	return Controller{
		Name: "Vertical Pod Autoscaler", Version: "1.7.1", Repository: "kubernetes/autoscaler", Namespace: metav1.NamespaceSystem,
		Workloads: []Workload{
			elected("recommender"), elected("updater"),
			component("admission-controller", leases(SignOfLife, "admission-controller", electing(PodName, 10, 0, 10), "vpa-admission-controller")),
		},
		Adopt: []string{"adopt kube-system/vpa-recommender-lease", "adopt kube-system/vpa-updater-lease"},
		Catch: "Its chart turns the elections on only for several replicas. The admission controller's Lease is only a sign of life, so `--all` skips it.",
	}
}
