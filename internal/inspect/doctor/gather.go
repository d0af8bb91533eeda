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

// Package doctor examines whether the coordinator can work in a cluster, and what stands in its way: it gathers facts with a
// client, passes them to package checks, and prints the findings. It stores nothing in the cluster: besides
// reading, it writes Leases by dry run, and creates access reviews.
package doctor

import (
	"cmp"
	"context"
	_ "embed"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/json"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/yaml"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
	"github.com/lease-coordinator/coordinator/internal/kube/clients"
	"github.com/lease-coordinator/coordinator/internal/kube/discovery"
	"github.com/lease-coordinator/coordinator/internal/kube/fanout"
	"github.com/lease-coordinator/coordinator/internal/kube/rbac"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// Options say what to examine.
type Options struct {
	// Settings are the coordinator's, Lock is its own lock, and Replace is set if that is the in-tree coordinator's.
	Settings *policy.Settings
	Lock     types.NamespacedName
	Replace  bool
	// Coordinator is what the coordinator has recorded about itself. DefaultSettings is set if nothing has shown its Settings.
	Coordinator     snapshot.Coordinator
	DefaultSettings bool
	// Namespace is where Leases are created by dry run, and the only one that is examined where reading all is forbidden.
	Namespace string
	// CoordinatorUser is the username that the coordinator authenticates as, and Rights are those that it needs.
	CoordinatorUser string
	Rights          []rbac.Right
	// InstalledIn is the namespace of its service account, for a guess if CoordinatorUser is "".
	InstalledIn string
	// Sample has the Leases that are updated by dry run.
	Sample []types.NamespacedName
	// Watch limits how long locks are watched.
	Watch time.Duration
	// Answered is set if the API server has already answered some request.
	Answered bool
	// SettingsErr and UserErr are the failed requests, if any, because of which Settings and Lock, or CoordinatorUser, may be wrong.
	SettingsErr, UserErr error
}

const (
	candidateKind     = "LeaseCandidate"
	candidateResource = "leasecandidates"
	crdName           = candidateResource + "." + v1alpha1.Group
)

var crds = schema.GroupVersionResource{Group: "apiextensions.k8s.io", Version: "v1", Resource: "customresourcedefinitions"}

// gatherer reads the facts from an API server.
type gatherer struct {
	Options
	api   *clients.Set
	facts *checks.Facts
	// asked has the clients behind each of facts.Answers.
	asked []*clients.Set
	// readTook is how long the API server took to answer a trivial read.
	readTook time.Duration
	// unreadMu guards facts.Unread. Every other fact is written by one step only.
	unreadMu sync.Mutex
}

// Gather reads everything it can until ctx ends. The facts say what it could not read; an error means that the API server does not
// answer at all, or that ctx was cancelled.
func Gather(ctx context.Context, config *rest.Config, o Options) (*checks.Facts, error) {
	config = rest.CopyConfig(config)
	config.QPS = -1
	warnings := &warningCollector{}
	config.WarningHandlerWithContext = warnings
	api, err := clients.New(config)
	if err != nil {
		return nil, err
	}
	f := &checks.Facts{Settings: o.Settings, Replace: o.Replace, Removals: map[string]checks.Release{}}
	g := &gatherer{Options: o, api: api, facts: f}
	began := time.Now()
	// Even a user without any rights may ask for the version, so an error here means that nothing else will be answered.
	if _, err := api.Discovery().ServerVersion(ctx); err != nil && !apierrors.IsForbidden(err) && !o.Answered {
		return nil, fmt.Errorf("asking for its version: %w", err)
	}
	g.readTook = time.Since(began)
	g.recordFailure(checks.PartSettings, o.SettingsErr)
	g.recordFailure(checks.PartUser, o.UserErr)
	defer g.disconnect()
	g.readAll(ctx)
	if errors.Is(ctx.Err(), context.Canceled) {
		return nil, ctx.Err()
	}
	f.ServerWarnings = warnings.texts()
	f.Ahead = api.Clock.Ahead()
	slices.SortFunc(f.Unread, func(a, b checks.Unread) int { return cmp.Or(cmp.Compare(a.Part, b.Part), cmp.Compare(a.Why, b.Why)) })
	return f, nil
}

func (g *gatherer) readLeases(ctx context.Context) {
	f := g.facts
	var err error
	f.Leases.List, f.Leases.Only, err = snapshot.ListLeases(ctx, g.api, discovery.Reach{Namespace: g.Namespace}, &f.Now)
	g.recordFailure(checks.PartLeases, err)
	if err != nil {
		f.Leases.Unknown = why(err)
		f.Now = g.api.Clock.Now()
	}
	f.APIServers = apiServers(f.Leases.List)
}

// apiServers counts the kube-apiservers that have a Lease of their own.
func apiServers(leases []*coordinationv1.Lease) int {
	n := 0
	for _, l := range leases {
		if l.Labels["apiserver.kubernetes.io/identity"] == "kube-apiserver" {
			n++
		}
	}
	return n
}

// readCandidates reads the LeaseCandidates of each group, in one served version.
func (g *gatherer) readCandidates(ctx context.Context) {
	c := &g.facts.Candidates
	groups := []string{coordinationv1.GroupName, v1alpha1.Group}
	for _, ofGroup := range fanout.Map(fanout.Limit, groups, func(group string) checks.Candidates { return g.candidatesOf(ctx, group) }) {
		c.List = append(c.List, ofGroup.List...)
		c.Unreadable = append(c.Unreadable, ofGroup.Unreadable...)
		c.Only = cmp.Or(ofGroup.Only, c.Only)
		c.Unknown = cmp.Or(ofGroup.Unknown, c.Unknown)
	}
}

func (g *gatherer) candidatesOf(ctx context.Context, group string) (c checks.Candidates) {
	kind, api := g.kindOf(group)
	if kind == nil {
		return c
	}
	type listed struct {
		key       types.NamespacedName
		candidate checks.Candidate
	}
	resource := candidateResource + "." + group
	objects, only, err := discovery.CollectIn(ctx, metav1.ListOptions{}, discovery.Reach{Namespace: g.Namespace}, listersOf(api, kind.Resource()), func(u *unstructured.Unstructured) (listed, bool) {
		key := types.NamespacedName{Namespace: u.GetNamespace(), Name: u.GetName()}
		return listed{key, checks.Candidate{Candidate: kind.Candidate(u), Resource: resource, Managed: u.GetManagedFields()}}, true
	})
	g.recordFailure(checks.PartCandidates, err)
	c.Only, c.Unknown = only, why(err)
	for _, object := range objects {
		if object.candidate.Candidate == nil || object.candidate.LeaseName == "" {
			c.Unreadable = append(c.Unreadable, checks.Unreadable{Namespace: object.key.Namespace, Name: object.key.Name, Resource: resource})
		} else {
			c.List = append(c.List, object.candidate)
		}
	}
	return c
}

func (g *gatherer) readCRD(ctx context.Context) {
	crd := &g.facts.CRD
	crd.Shipped = shippedCRD()
	switch installed, err := g.api.Dynamic.Resource(crds).Get(ctx, crdName, metav1.GetOptions{}); {
	case err == nil:
		crd.Installed = installed.Object
	case !apierrors.IsNotFound(err):
		g.recordFailure(checks.PartCRD, err)
		crd.Unknown = why(err)
	}
}

// coordinatorName is the coordinators' name in events.
const coordinatorName = snapshot.CoordinatorName

// nameLabel is on the coordinator's Pods, and on everything else that this project ships.
const nameLabel = snapshot.NameLabel

func (g *gatherer) readPods(ctx context.Context) {
	pods := &g.facts.Pods
	listed, err := snapshot.ListCoordinatorPods(ctx, g.api.Core, g.Lock.Namespace)
	g.recordFailure(checks.PartPods, err)
	pods.Unknown = why(err)
	for _, p := range listed {
		var coordinator corev1.Container
		for i, c := range p.Spec.Containers {
			if i == 0 || c.Name == "coordinator" {
				coordinator = c
			}
		}
		pod := checks.Pod{Namespace: p.Namespace, Name: p.Name, Image: coordinator.Image}
		pods.List = append(pods.List, pod)
		if failure := podinfo.Failure(p, g.api.Clock.Now()); failure != "" {
			pods.Failing = append(pods.Failing, checks.FailingPod{Pod: pod, Failure: failure})
		}
		if !podinfo.IsStatic(p) {
			continue
		}
		pods.Static = append(pods.Static, checks.StaticPod{
			Pod: pod, Node: p.Spec.NodeName, Created: p.CreationTimestamp.Time, Args: slices.Concat(coordinator.Command, coordinator.Args),
		})
		for _, c := range p.Status.Conditions {
			if c.Type == corev1.PodReady && c.Status != corev1.ConditionTrue {
				pods.UnreadyStatic = append(pods.UnreadyStatic, checks.UnreadyPod{Namespace: p.Namespace, Name: p.Name, Since: c.LastTransitionTime.Time})
			}
		}
	}
}

// policyPrefix starts the names of this project's admission policies.
const policyPrefix = "lease-coordinator-"

func (g *gatherer) readPolicies(ctx context.Context) {
	p, of := &g.facts.Policies, func(resource string) dynamic.ResourceInterface {
		return g.api.Dynamic.Resource(admissionregistrationv1.SchemeGroupVersion.WithResource(resource))
	}
	byLease := map[string]*admissionregistrationv1.ValidatingAdmissionPolicy{}
	var fencingPolicies []*admissionregistrationv1.ValidatingAdmissionPolicy
	err := discovery.List(ctx, metav1.ListOptions{}, as(func(policy *admissionregistrationv1.ValidatingAdmissionPolicy) {
		if kind := policy.Spec.ParamKind; kind != nil && kind.APIVersion == coordinationv1.SchemeGroupVersion.String() && kind.Kind == "Lease" {
			byLease[policy.Name] = policy
			fencingPolicies = append(fencingPolicies, policy)
		}
		if policy.Name != protocol.SteeringPolicy && (strings.HasPrefix(policy.Name, policyPrefix) || policy.Labels[nameLabel] == "lease-coordinator") {
			p.Installed = append(p.Installed, policy.Name)
		}
	}), of("validatingadmissionpolicies").List)
	if err == nil {
		err = discovery.List(ctx, metav1.ListOptions{}, as(func(binding *admissionregistrationv1.ValidatingAdmissionPolicyBinding) {
			denies := slices.Contains(binding.Spec.ValidationActions, admissionregistrationv1.Deny)
			if denies {
				p.Bound = append(p.Bound, binding.Spec.PolicyName)
			}
			if to := binding.Spec.ParamRef; byLease[binding.Spec.PolicyName] != nil && to != nil && to.Name != "" && to.Namespace != "" {
				lease := types.NamespacedName{Namespace: to.Namespace, Name: to.Name}
				p.Fencing = append(p.Fencing, checks.Fencing{Binding: binding.Name, Lease: lease})
				if denies {
					g.noteFence(byLease[binding.Spec.PolicyName], lease)
				}
			}
		}), of("validatingadmissionpolicybindings").List)
	}
	g.recordFailure(checks.PartPolicies, err)
	p.Unknown = why(err)
	p.Unmatched = g.unmatched(ctx, fencingPolicies)
}

// warningCollector keeps the API server's warning headers.
type warningCollector struct {
	mu   sync.Mutex
	seen []string
}

// HandleWarningHeaderWithContext implements rest.WarningHandlerWithContext.
func (c *warningCollector) HandleWarningHeaderWithContext(_ context.Context, _ int, _, text string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !slices.Contains(c.seen, text) {
		c.seen = append(c.seen, text)
	}
}

func (c *warningCollector) texts() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	slices.Sort(c.seen)
	return slices.Clone(c.seen)
}

// crdFile is a copy of the one in config/crd/bases, made by make generate, since go:embed cannot reach outside this folder.
//
//go:embed crd.yaml
var crdFile []byte

// shippedCRD returns the CustomResourceDefinition that comes with this release.
func shippedCRD() map[string]any {
	var crd map[string]any
	encoded, err := yaml.YAMLToJSON(crdFile)
	if err == nil {
		// As the API server's answers are decoded: whole numbers are int64.
		err = json.Unmarshal(encoded, &crd)
	}
	if err != nil {
		panic(fmt.Sprintf("reading the embedded CustomResourceDefinition: %v", err))
	}
	return crd
}
