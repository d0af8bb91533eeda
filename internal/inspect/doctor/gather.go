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
	"context"
	_ "embed"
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
	"k8s.io/apimachinery/pkg/runtime"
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
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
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
}

// Gather reads everything it can. The facts say what it may not read; an error means that the API server does not answer.
func Gather(ctx context.Context, config *rest.Config, o Options) (*checks.Facts, error) {
	config = rest.CopyConfig(config)
	config.QPS = -1
	warnings := &warningCollector{}
	config.WarningHandlerWithContext = warnings
	api, err := clients.New(config)
	if err != nil {
		return nil, err
	}
	g := &gatherer{Options: o, api: api}
	g.facts = &checks.Facts{Settings: o.Settings, Replace: o.Replace, Removals: map[string]checks.Release{}}
	// Even a user without any rights may ask for the version, so an error here means that nothing else will be answered.
	if _, err := g.api.Discovery().ServerVersion(ctx); err != nil && !apierrors.IsForbidden(err) {
		return nil, fmt.Errorf("asking for its version: %w", err)
	}
	// The locks are watched while the rest is read.
	var watching sync.WaitGroup
	f := g.facts
	watch, endWatch := context.WithCancel(ctx)
	defer endWatch()
	watching.Go(func() { f.OwnLock = g.watchLock(watch, o.Lock) })
	inTree := types.NamespacedName{Namespace: v1alpha1.InTreeLockNamespace, Name: v1alpha1.InTreeLockName}
	if o.Lock != inTree {
		watching.Go(func() { f.InTreeLock = g.watchLock(watch, inTree) })
	}
	var updating sync.WaitGroup
	updating.Go(func() { g.timeUpdates(ctx) })
	g.readServers(ctx)
	defer g.disconnect()
	updating.Wait()
	if answered := g.readRightsUnlessHung(ctx); !answered || f.SlowWrites() != "" {
		// The coordinator's renewals are held up too, and the report is needed now.
		endWatch()
		g.readWebhooks(ctx)
	}
	g.readCRD(ctx)
	g.readPods(ctx)
	g.readGuards(ctx)
	g.readControlPlane(ctx)
	g.readPolicies(ctx)
	watching.Wait()
	if o.Lock == inTree {
		f.InTreeLock = f.OwnLock
	}
	// Last, so that they are up to date. Candidates come before leases, so that whoever is appointed in between is known as a
	// candidate.
	g.readCandidates(ctx)
	g.readLeases(ctx)
	g.readCandidatePods(ctx)
	g.readFencedPods(ctx)
	g.readElections(ctx)
	g.readEvents(ctx)
	g.readRoutes(ctx)
	f.APIServers = apiServers(f.Leases.List)
	f.ServerWarnings = warnings.texts()
	f.Now, f.Ahead = g.api.Clock.Now(), g.api.Clock.Ahead()
	g.readWorkloads(ctx)
	if err := ctx.Err(); err != nil {
		return nil, fmt.Errorf("no answer in time: %w", err)
	}
	return f, nil
}

// why returns, for people, why something could not be read.
func why(err error) string {
	if apierrors.IsForbidden(err) {
		// In "leases.coordination.k8s.io is forbidden: User "x" cannot list ...", the first part is redundant.
		text := err.Error()
		if _, rest, found := strings.Cut(text, "is forbidden: "); found {
			text = rest
		}
		return "forbidden: " + text
	}
	return err.Error()
}

// as returns a function that converts listed objects to their Go type and adds them.
func as[T any](add func(*T)) func(*unstructured.Unstructured) {
	return func(u *unstructured.Unstructured) {
		var object T
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, &object); err == nil {
			add(&object)
		}
	}
}

// listAll lists all namespaces or, if that is forbidden, the given one. It returns that one as only, and why neither could
// be listed as unknown.
func listAll[L, Item runtime.Object](ctx context.Context, options metav1.ListOptions, add func(Item), everywhere discovery.Lister[L],
	namespace string, inNamespace discovery.Lister[L],
) (only, unknown string) {
	which, err := discovery.List(ctx, options, add, everywhere, inNamespace)
	switch {
	case err != nil:
		return "", why(err)
	case which == 0:
		return "", ""
	}
	return namespace, ""
}

func (g *gatherer) readLeases(ctx context.Context) {
	l, api := &g.facts.Leases, g.api.Coordination
	l.Only, l.Unknown = listAll(ctx, metav1.ListOptions{FieldSelector: leaseapi.NotOfNodes.String()},
		func(lease *coordinationv1.Lease) { l.List = append(l.List, lease) }, api.Leases("").List, g.Namespace, api.Leases(g.Namespace).List)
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
	for _, group := range []string{coordinationv1.GroupName, v1alpha1.Group} {
		kind, api := g.kindOf(group)
		if kind == nil {
			continue
		}
		resource, of := candidateResource+"."+group, api.Dynamic.Resource(kind.Resource())
		only, unknown := listAll(ctx, metav1.ListOptions{}, func(u *unstructured.Unstructured) {
			if candidate := kind.Candidate(u); candidate == nil || candidate.LeaseName == "" {
				c.Unreadable = append(c.Unreadable, checks.Unreadable{Namespace: u.GetNamespace(), Name: u.GetName(), Resource: resource})
			} else {
				c.List = append(c.List, checks.Candidate{Candidate: candidate, Resource: resource, Managed: u.GetManagedFields()})
			}
		}, of.List, g.Namespace, of.Namespace(g.Namespace).List)
		if only != "" {
			c.Only = only
		}
		if unknown != "" {
			c.Unknown = unknown
		}
	}
}

func (g *gatherer) readCRD(ctx context.Context) {
	crd := &g.facts.CRD
	crd.Shipped = shippedCRD()
	switch installed, err := g.api.Dynamic.Resource(crds).Get(ctx, crdName, metav1.GetOptions{}); {
	case err == nil:
		crd.Installed = installed.Object
	case !apierrors.IsNotFound(err):
		crd.Unknown = why(err)
	}
}

// coordinatorName is the coordinators' name in events.
const coordinatorName = "lease-coordinator"

// nameLabel is on the coordinator's Pods, and on everything else that this project ships.
const nameLabel = "app.kubernetes.io/name"

func (g *gatherer) readPods(ctx context.Context) {
	pods, of := &g.facts.Pods, g.api.Dynamic.Resource(corev1.SchemeGroupVersion.WithResource("pods"))
	_, pods.Unknown = listAll(ctx, metav1.ListOptions{LabelSelector: nameLabel + "=lease-coordinator"}, as(func(p *corev1.Pod) {
		var coordinator corev1.Container
		for i, c := range p.Spec.Containers {
			if i == 0 || c.Name == "coordinator" {
				coordinator = c
			}
		}
		pod := checks.Pod{Namespace: p.Namespace, Name: p.Name, Image: coordinator.Image}
		pods.List = append(pods.List, pod)
		if !podinfo.IsStatic(p) {
			return
		}
		pods.Static = append(pods.Static, checks.StaticPod{
			Pod: pod, Node: p.Spec.NodeName, Created: p.CreationTimestamp.Time, Args: slices.Concat(coordinator.Command, coordinator.Args),
		})
		for _, c := range p.Status.Conditions {
			if c.Type == corev1.PodReady && c.Status != corev1.ConditionTrue {
				pods.UnreadyStatic = append(pods.UnreadyStatic, checks.UnreadyPod{Namespace: p.Namespace, Name: p.Name, Since: c.LastTransitionTime.Time})
			}
		}
	}), of.List, g.Lock.Namespace, of.Namespace(g.Lock.Namespace).List)
}

// policyPrefix starts the names of this project's admission policies.
const policyPrefix = "lease-coordinator-"

func (g *gatherer) readPolicies(ctx context.Context) {
	p, of := &g.facts.Policies, func(resource string) dynamic.ResourceInterface {
		return g.api.Dynamic.Resource(admissionregistrationv1.SchemeGroupVersion.WithResource(resource))
	}
	byLease := map[string]*admissionregistrationv1.ValidatingAdmissionPolicy{}
	_, err := discovery.List(ctx, metav1.ListOptions{}, as(func(policy *admissionregistrationv1.ValidatingAdmissionPolicy) {
		if kind := policy.Spec.ParamKind; kind != nil && kind.APIVersion == coordinationv1.SchemeGroupVersion.String() && kind.Kind == "Lease" {
			byLease[policy.Name] = policy
			p.Unmatched = append(p.Unmatched, g.unmatched(ctx, policy)...)
		}
		if policy.Name != protocol.SteeringPolicy && (strings.HasPrefix(policy.Name, policyPrefix) || policy.Labels[nameLabel] == "lease-coordinator") {
			p.Installed = append(p.Installed, policy.Name)
		}
	}), of("validatingadmissionpolicies").List)
	if err == nil {
		_, err = discovery.List(ctx, metav1.ListOptions{}, as(func(binding *admissionregistrationv1.ValidatingAdmissionPolicyBinding) {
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
	if err != nil {
		p.Unknown = why(err)
	}
}

// pollPeriod is the time between two reads of a lock that is watched.
const pollPeriod = 500 * time.Millisecond

// watchLock polls a lock until it is renewed, has long been vacant, or has been watched for long enough.
func (g *gatherer) watchLock(ctx context.Context, key types.NamespacedName) checks.Lock {
	lock := checks.Lock{Key: key}
	began := time.Now()
	ticker := time.NewTicker(pollPeriod)
	defer ticker.Stop()
	for {
		l, err := g.api.Coordination.Leases(key.Namespace).Get(ctx, key.Name, metav1.GetOptions{})
		switch {
		case apierrors.IsNotFound(err):
			lock.Lease = nil
			return lock
		case err != nil:
			if lock.Lease == nil {
				lock.Unknown = why(err)
				return lock
			}
			// It could be read before, so this may pass.
		case lock.Lease != nil && held(l) && !l.Spec.RenewTime.Equal(lock.Lease.Spec.RenewTime):
			lock.Lease, lock.Renewed = l, true
		default:
			lock.Lease = l
		}
		lock.Watched = time.Since(began)
		// In a rollout of the coordinator, its lock is vacant for a moment.
		longVacant := !held(lock.Lease) && (lock.Lease.Spec.RenewTime == nil || g.api.Clock.Now().Sub(lock.Lease.Spec.RenewTime.Time) > g.Watch)
		if lock.Renewed || longVacant || lock.Watched >= g.Watch {
			return lock
		}
		select {
		case <-ctx.Done():
			return lock
		case <-ticker.C:
		}
	}
}

func held(l *coordinationv1.Lease) bool { return protocol.HolderOf(l) != "" }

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
