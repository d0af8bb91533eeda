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

package strategy

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// Kind distinguishes the two kinds of LeaseCandidate. An API server may serve both, and have one of each with the same
// name.
type Kind int

const (
	// Native is the one of coordination.k8s.io, in any version. The in-tree coordinator sees it, too.
	Native Kind = iota
	// Ours is this project's, for API servers that have no other. The in-tree coordinator does not see it.
	Ours
	// Adopted is a Pod that competes by plain leader election, and has no LeaseCandidate.
	Adopted
)

// Kinds are those of LeaseCandidates. The native one takes precedence.
var Kinds = []Kind{Native, Ours}

// ID identifies a LeaseCandidate among those of all kinds.
type ID struct {
	Namespace, Name string
	Kind            Kind
}

// Candidate is a LeaseCandidate of any served version, parsed once. It is read-only after NewCandidate.
type Candidate struct {
	Namespace, Name, UID, ResourceVersion string
	// Labels and Annotations are the object's. Read-only.
	Labels, Annotations map[string]string
	// Node and Zone are where the candidate runs; "" if unknown. See NewCandidate and PlacedOn.
	Node, Zone string
	// host is what Node was before PlacedOn changed it; nil if it has not.
	host *string
	// hostIsPod is set if host has turned out to be the name of a Pod.
	hostIsPod bool
	Kind      Kind
	// LeaseName is the Lease that the candidate wants to lead, in its own namespace.
	LeaseName string
	// Strategy is the one that the candidate asks for.
	Strategy coordinationv1.CoordinatedLeaseStrategy
	// Created is the API server's stamp, with a resolution of one second.
	Created time.Time
	// Renewed is the candidate's own last stamp, by its own clock; zero if it never renewed.
	Renewed time.Time
	// PingTime is the stamp of the coordinator's last ping; zero if there was none.
	PingTime time.Time

	Binary, Emulation *Version

	// Pod is set if the candidate was made of one.
	Pod *Pod

	// Unreadable says which parts of the object cannot be read, and are therefore missing here; "" if there are none.
	// An API server admits more in a custom resource than a candidate may say.
	Unreadable string
	// Ineligible says why the candidate must not lead (IneligibleAnnotation); "" if it may. It counts until IneligibleUntil, if
	// that is set.
	Ineligible      string
	IneligibleUntil time.Time
	// Priority is positive, or 0 for none (PriorityAnnotation). It counts until PriorityUntil, if that is set.
	Priority      int32
	PriorityUntil time.Time
	// ObeysAnnotations is set for a candidate that, as a holder, reads the annotations on its Lease.
	ObeysAnnotations bool
	// ExitsToYield is set for a candidate whose process must exit when its term ends (ExitsToYieldAnnotation).
	ExitsToYield bool
	// ownerPod is the name of the Pod that owns the LeaseCandidate; "" if there is none.
	ownerPod string
	// Warnings describe, for people, annotations whose name or value is invalid, and how they are treated.
	Warnings []Warning
}

// Spec is the part of a LeaseCandidate that all its versions share.
type Spec struct {
	LeaseName                       string
	PingTime, RenewTime             *metav1.MicroTime
	BinaryVersion, EmulationVersion string
	Strategy                        coordinationv1.CoordinatedLeaseStrategy
}

// The well-known labels by which a candidate says where it runs.
const hostnameLabel, zoneLabel = "kubernetes.io/hostname", "topology.kubernetes.io/zone"

// NewCandidate parses a LeaseCandidate. It never fails: what cannot be parsed is left for the strategy to refuse, or
// reported in Warnings and ignored.
//
// The candidate's node is the label kubernetes.io/hostname, or else the host in its name. client-go and the Kubernetes
// components use names of the form "<hostname>_<uuid>", and pkg/candidate "<hostname>-<uuid>". Its zone is the label
// topology.kubernetes.io/zone.
func NewCandidate(meta metav1.Object, spec Spec) *Candidate {
	c := &Candidate{
		Namespace:       meta.GetNamespace(),
		Name:            meta.GetName(),
		UID:             string(meta.GetUID()),
		ResourceVersion: meta.GetResourceVersion(),
		Labels:          meta.GetLabels(),
		Annotations:     meta.GetAnnotations(),
		Node:            meta.GetLabels()[hostnameLabel],
		Zone:            meta.GetLabels()[zoneLabel],
		LeaseName:       spec.LeaseName,
		Strategy:        spec.Strategy,
		Created:         meta.GetCreationTimestamp().Time,
		Binary:          ParseVersion(spec.BinaryVersion),
		Emulation:       ParseVersion(spec.EmulationVersion),
	}
	if spec.RenewTime != nil {
		c.Renewed = spec.RenewTime.Time
	}
	if spec.PingTime != nil {
		c.PingTime = spec.PingTime.Time
	}
	for _, owner := range meta.GetOwnerReferences() {
		if owner.Kind == "Pod" {
			c.ownerPod = owner.Name
		}
	}
	if c.Node == "" {
		c.Node = HostOf(c.Name)
	}
	c.parseAnnotations()
	return c
}

// Annotated returns the candidate as it will be once its object has these annotations.
func (c *Candidate) Annotated(annotations map[string]string) *Candidate {
	next := *c
	next.Annotations = annotations
	next.parseAnnotations()
	return &next
}

func (c *Candidate) parseAnnotations() {
	c.Warnings, c.Ineligible, c.IneligibleUntil, c.Priority, c.PriorityUntil = nil, "", time.Time{}, 0, time.Time{}
	c.ObeysAnnotations = c.Pod == nil && c.Annotations[v1alpha1.SignalAnnotation] == v1alpha1.SignalByAnnotations
	c.ExitsToYield = c.Pod == nil && c.Annotations[v1alpha1.ExitsToYieldAnnotation] == "true"
	if why, set := c.Annotations[v1alpha1.IneligibleAnnotation]; set {
		switch strings.ToLower(why) {
		case "":
			why = "no reason given"
		case "false", "no", "0":
			// Its author may have meant the opposite, but not leading is the safer choice.
			c.Warnings = append(c.Warnings, Warning{Message: fmt.Sprintf("annotation %s: %q keeps the candidate from leading, as any value does; remove the annotation to let it lead", v1alpha1.IneligibleAnnotation, why)})
		}
		c.Ineligible = why
		// An end that cannot be read is none: not leading is the safer choice here, too.
		c.IneligibleUntil, _ = c.until(v1alpha1.IneligibleUntilAnnotation)
	}
	c.parsePriority()
	c.Warnings = append(c.Warnings, candidateNameWarnings(c.Annotations, c.Labels)...)
}

// until reads the annotation that says when another one ends; zero if there is none. It returns false if there is no telling.
func (c *Candidate) until(annotation string) (time.Time, bool) {
	text, set := c.Annotations[annotation]
	if !set {
		return time.Time{}, true
	}
	t, err := time.Parse(time.RFC3339, text)
	if err != nil {
		c.Warnings = append(c.Warnings, Warning{Message: fmt.Sprintf("annotation %s: %q is not an RFC 3339 time", annotation, text)})
		return time.Time{}, false
	}
	return t, true
}

// ID returns what identifies the candidate.
func (c *Candidate) ID() ID {
	if c.Pod != nil {
		// A Pod may compete for several leases.
		return ID{c.Namespace + "/" + c.LeaseName, c.Name, c.Kind}
	}
	return ID{c.Namespace, c.Name, c.Kind}
}

// HostOf returns the host in the names "<hostname>_<uuid>" and "<hostname>-<uuid>", or "".
func HostOf(name string) string {
	const uuidLength = 36
	end := len(name) - uuidLength - 1
	if end < 1 || name[end] != '_' && name[end] != '-' || !protocol.IsUUID(name[end+1:]) {
		return ""
	}
	return name[:end]
}

func (c *Candidate) parsePriority() {
	text, set := c.Annotations[v1alpha1.PriorityAnnotation]
	if !set {
		return
	}
	priority, err := strconv.ParseInt(text, 10, 32)
	if err != nil || priority <= 0 {
		c.Warnings = append(c.Warnings, Warning{Message: fmt.Sprintf("annotation %s: %q is not a whole number from 1 to 2147483647", v1alpha1.PriorityAnnotation, text)})
		return
	}
	// A priority whose end cannot be read would never end by itself.
	if until, ok := c.until(v1alpha1.PriorityUntilAnnotation); ok {
		c.Priority, c.PriorityUntil = int32(priority), until
	}
}

// Resignation returns why the candidate is stepping down or has left its object behind; "" if it does neither, or was told to stop. The
// annotation alone does not count, since a process of a release that does not know it leaves it in place.
func (c *Candidate) Resignation() protocol.Resignation {
	if c.Pod != nil || !c.Renewed.IsZero() && c.Ineligible != protocol.Resigning {
		return ""
	}
	return protocol.Resignation(c.Annotations[v1alpha1.ResignationAnnotation])
}

// IsLeftBehind reports whether the candidate has resigned, and its work has stopped.
func (c *Candidate) IsLeftBehind() bool { return c.Renewed.IsZero() && c.Resignation() != "" }

// IsWrapper reports whether the candidate leads on behalf of another program (WrapperLabel).
func (c *Candidate) IsWrapper() bool { return c.Pod == nil && c.Labels[v1alpha1.WrapperLabel] != "" }

// IneligibleAt returns why the candidate must not lead at that time; "" if it may.
func (c *Candidate) IneligibleAt(now time.Time) string {
	if !c.IneligibleUntil.IsZero() && !now.Before(c.IneligibleUntil) {
		return ""
	}
	return c.Ineligible
}

// IsBarredAt reports whether an operator keeps the candidate from leading at that time.
func (c *Candidate) IsBarredAt(now time.Time) bool {
	return c.IneligibleAt(now) != "" && c.Ineligible != protocol.Resigning
}

// PriorityAt returns the priority that counts at that time, 0 for none.
func (c *Candidate) PriorityAt(now time.Time) int32 {
	if !c.PriorityUntil.IsZero() && !now.Before(c.PriorityUntil) {
		return 0
	}
	return c.Priority
}

// Host returns what the candidate itself calls its node; "" if it does not say. Unlike Node, it does not depend on PlacedOn.
func (c *Candidate) Host() string {
	if c.host != nil {
		return *c.host
	}
	return c.Node
}

// PodName returns the name of the Pod in which a registered candidate runs, if it runs in one.
func (c *Candidate) PodName() string { return cmp.Or(c.ownerPod, HostOf(c.Name), c.Name) }

// IsOn reports whether the candidate runs on the node of that name, in either spelling.
func (c *Candidate) IsOn(node string) bool { return node != "" && (node == c.Node || node == c.Host()) }

// PlacedOn returns a copy that runs on the Node of that name, or the candidate itself if that changes nothing. The
// Node's zone applies unless the candidate states one.
func (c *Candidate) PlacedOn(node, zone string) *Candidate {
	zone = cmp.Or(c.Labels[zoneLabel], zone)
	if node == c.Node && zone == c.Zone {
		return c
	}
	placed := *c
	placed.Zone = zone
	placed.Node, placed.host = node, new(c.Host())
	return &placed
}

// PlacedByPod is like PlacedOn, for a candidate that is named after a Pod on that Node.
func (c *Candidate) PlacedByPod(node, zone string) *Candidate {
	placed := c.PlacedOn(node, zone)
	if placed != c {
		placed.hostIsPod = true
	}
	return placed
}

// StatedNode returns the node as the candidate spells it, or its Node's name if the candidate names no node.
func (c *Candidate) StatedNode() string {
	if c.hostIsPod {
		return cmp.Or(c.Labels[hostnameLabel], c.Node)
	}
	return cmp.Or(c.Host(), c.Node)
}

// EmulatesOlderThan reports whether both candidates have an emulation version, and this one's is the older.
func (c *Candidate) EmulatesOlderThan(other *Candidate) bool {
	return c.Emulation.Err == nil && other.Emulation.Err == nil && c.Emulation.Semver.LT(other.Emulation.Semver)
}

// Emulated returns the emulation version. A candidate that states none emulates its binary version.
func (c *Candidate) Emulated() *Version {
	if c.Emulation.Text == "" {
		return c.Binary
	}
	return c.Emulation
}

// EmulatesOlderReleaseThan is like EmulatesOlderThan, but goes by Emulated, and is false for a build that is no release.
func (c *Candidate) EmulatesOlderReleaseThan(other *Candidate) bool {
	a, b := c.Emulated(), other.Emulated()
	return a.Err == nil && b.Err == nil && !a.Unreleased() && !b.Unreleased() && a.Semver.LT(b.Semver)
}
