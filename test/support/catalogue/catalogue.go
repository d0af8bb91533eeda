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

// Package catalogue describes how real controllers use Leases, as read from their charts and source. Tests imitate the controllers from
// it, and hack/docs writes docs/reference/controllers.md from it. It runs nothing, and contains no chart.
package catalogue

import (
	"slices"
	"time"
)

// Controller is one product, installed with its defaults unless Catch says otherwise.
type Controller struct {
	Name string
	// Version is the release that was read, and Repository is where on GitHub.
	Version, Repository string
	// Namespace is that of its workloads and Leases, unless they name another.
	Namespace string
	Workloads []Workload
	// Revisions replace {revision} in names, selectors, images and commands, in the Installed and the Upgraded release.
	Revisions [2]string
	// Adopt has the plugin's command lines that adopt it, and AfterUpgrade those that each of its upgrades needs.
	Adopt, AfterUpgrade []string
	// Catch is what its user has to know, in Markdown.
	Catch string
	// Evidence says what the entry rests on, if that is more or less than the manifests and source of Version.
	Evidence string
}

// Release is the release of a controller that runs.
type Release int

const (
	// Installed is the release that was read.
	Installed Release = iota
	// Upgraded is an imagined next one, which differs only in its versions and its revision.
	Upgraded
)

// Workload is a set of replicas.
type Workload struct {
	Kind Kind
	// Name and Selector may contain {revision}. Selector has the form "a=b,c=d".
	Name, Namespace, Selector string
	// OtherLabels are those of the Pods' labels that tell them from another workload's, although Selector lacks them.
	OtherLabels map[string]string
	// SelectsUnrelatedPods says that Selector matches another product's Pods, and that no label of these Pods tells them apart.
	SelectsUnrelatedPods bool
	// VersionLabel is the Pods' label app.kubernetes.io/version, if they have one.
	VersionLabel string
	HostNetwork  bool
	// OnControlPlane says that it has to run on the control plane's nodes. It is set only if its identity names the node.
	OnControlPlane bool
	// Owner is the custom resource for which an operator creates the workload, if any.
	Owner                      *Owner
	InitContainers, Containers []Container
	Upgrade                    Upgrade
	Leases                     []Lease
}

// Kind is what runs a workload's Pods.
type Kind int

// The kinds of workload. BarePods are created by the controller of the workload's Owner, and numbered from 1.
const (
	Deployment Kind = iota
	DaemonSet
	BarePods
)

// Owner is a custom resource.
type Owner struct {
	APIVersion, Kind, Name string
	// Controls is the field controller of the reference to it.
	Controls bool
}

// Container is a container, with only its subcommand and those of its arguments that are about leader election. Image has no registry.
type Container struct {
	Name, Image string
	// Command may be left out for a Pod's only container, which cannot be mistaken for another.
	Command, Args []string
}

// Upgrade is what a controller's own upgrade does to a workload.
type Upgrade int

const (
	// Rolling starts new Pods, and then stops the old ones.
	Rolling Upgrade = iota
	// Recreate stops the old Pods first.
	Recreate
	// Replaced deletes the Deployment, and creates one with another name and selector.
	Replaced
	// Canary creates a second Deployment. Both run until the user removes the first.
	Canary
)

// Lease is a Lease that a workload writes.
type Lease struct {
	// Name may contain {revision}.
	Name, Namespace string
	Use             Use
	// Container is the one that writes it. The default is the Pod's only container.
	Container string
	// Manager is the field manager of its writes. With client-go, that is the binary's name, unless the program sets a user agent.
	Manager string
	Elector
}

// Use is what a Lease is for, and so what adoption should do with it.
type Use int

const (
	// Election is an election whose holder names its Pod. adopt --all takes these, and no others.
	Election Use = iota
	// NodeElection is an election whose holder names only its node. The controller's commands adopt it with a selector.
	NodeElection
	// UnadoptedElection is an election that adopt cannot or should not take.
	UnadoptedElection
	// SignOfLife is overwritten by every replica, once in each retry period. It has no acquireTime.
	SignOfLife
	// LeftBehind was last held by an init container.
	LeftBehind
	// NeverHeld has an empty spec.
	NeverHeld
	// Appointed belongs to the workload's Owner, whose controller decides who holds it.
	Appointed
)

// IsAdopted reports whether the controller's commands adopt a Lease of this use.
func (u Use) IsAdopted() bool { return u == Election || u == NodeElection }

// Elector is how a program competes for a Lease.
type Elector struct {
	Identity                                  Identity
	LeaseDuration, RenewDeadline, RetryPeriod time.Duration
	// Releases says that it gives up the Lease when its Pod is deleted. ReleaseOnCancel does not do that if no signal cancels the context.
	Releases bool
	// StaysUp says that it competes again after losing the Lease, instead of exiting.
	StaysUp bool
}

// Identity is the form of a holderIdentity. {pod} and {node} stand for their names, {dashed-pod} and {dashed-node} for those with dashes
// instead of dots, and {uuid} and {random} for what is new with each process.
type Identity string

// The forms of identity.
const (
	PodAndRandom   Identity = "{pod}_{uuid}"
	PodName        Identity = "{pod}"
	PodAndSuffix   Identity = "{pod}-external-cert-manager-controller"
	DashedPod      Identity = "{dashed-pod}"
	NodeDashRandom Identity = "{node}-{random}"
	NodeName       Identity = "{node}"
	DashedNode     Identity = "{dashed-node}"
	Opaque         Identity = "{random}-csi-example-com"
)

// ElectorOf returns the elector of the Lease with that name. It panics if no controller has such a Lease.
func ElectorOf(lease string) Elector {
	for _, c := range Controllers() {
		for _, w := range c.Workloads {
			if i := slices.IndexFunc(w.Leases, func(l Lease) bool { return l.Name == lease }); i >= 0 {
				return w.Leases[i].Elector
			}
		}
	}
	panic("no controller in the catalogue has the Lease " + lease)
}
