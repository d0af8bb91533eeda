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

package uninstall

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
	"github.com/lease-coordinator/coordinator/internal/inspect/stale"
	"github.com/lease-coordinator/coordinator/internal/kube/discovery"
)

// removal is the deletion of an object or, with a patch, of its marks.
type removal struct {
	resource schema.GroupVersionResource
	key      types.NamespacedName
	patch    []byte
	// text says what happens, for people.
	text string
}

// leftovers are what is left of an installation.
type leftovers struct {
	policies, marks, definitions, tenants []removal
	// applied has a sentence for each policy that a deploy tool applies.
	applied []string
}

// stages returns the removals in order. The tenants' admission policy guards the LeasePolicies for as long as that kind exists.
func (l leftovers) stages() [][]removal {
	if len(l.applied) > 0 {
		return [][]removal{l.policies, l.marks}
	}
	return [][]removal{l.policies, l.marks, l.definitions, l.tenants}
}

func deletion(resource schema.GroupVersionResource, kind string, object metav1.Object) removal {
	key := types.NamespacedName{Namespace: object.GetNamespace(), Name: object.GetName()}
	return removal{resource: resource, key: key, text: "delete " + kind + " " + strings.TrimPrefix(key.String(), "/")}
}

func findLeftovers(ctx context.Context, objects *cmdbase.Objects) (l leftovers, err error) {
	for _, p := range objects.Policies("") {
		if manager := stale.ManagerOf(p); manager != "" {
			l.applied = append(l.applied, fmt.Sprintf("LeasePolicy %s stays: it comes from %s.", client.ObjectKeyFromObject(p), manager))
		} else {
			l.policies = append(l.policies, deletion(snapshot.PolicyResource, "LeasePolicy", p))
		}
	}
	for _, lease := range objects.Leases("") {
		if r, isMarked := unmarkLease(lease); isMarked {
			l.marks = append(l.marks, r)
		}
	}
	pods, err := discovery.Collect(ctx, metav1.ListOptions{}, unmarkPod, objects.API.Core.Pods(metav1.NamespaceAll).List)
	if err != nil {
		return l, fmt.Errorf("listing Pods: %w", err)
	}
	l.marks = append(l.marks, pods...)
	definitions := schema.GroupVersionResource{Group: "apiextensions.k8s.io", Version: "v1", Resource: "customresourcedefinitions"}
	for _, plural := range []string{"leasecandidates", "leasehistories", "leasepolicies"} {
		// All CRDs of a cluster can take a hundred megabytes.
		found, err := objects.API.Dynamic.Resource(definitions).Get(ctx, plural+"."+v1alpha1.Group, metav1.GetOptions{})
		if err == nil {
			l.definitions = append(l.definitions, deletion(definitions, "CustomResourceDefinition", found))
		} else if client.IgnoreNotFound(err) != nil {
			return l, fmt.Errorf("reading a CRD: %w", err)
		}
	}
	for _, kind := range []struct {
		resource schema.GroupVersionResource
		name     string
	}{
		{rbacv1.SchemeGroupVersion.WithResource("clusterroles"), "ClusterRole"},
		{admissionregistrationv1.SchemeGroupVersion.WithResource("validatingadmissionpolicybindings"), "ValidatingAdmissionPolicyBinding"},
		{admissionregistrationv1.SchemeGroupVersion.WithResource("validatingadmissionpolicies"), "ValidatingAdmissionPolicy"},
	} {
		found, err := discovery.Collect(ctx, metav1.ListOptions{}, func(u *unstructured.Unstructured) (removal, bool) {
			return deletion(kind.resource, kind.name, u), isOfTenants(u)
		}, objects.API.Dynamic.Resource(kind.resource).List)
		if err != nil {
			return l, fmt.Errorf("listing objects of kind %s: %w", kind.name, err)
		}
		l.tenants = append(l.tenants, found...)
	}
	return l, nil
}

// isOfTenants reports whether an object is one of config/rbac/tenants. The chart may give it another prefix, but keeps its label.
func isOfTenants(object metav1.Object) bool {
	return slices.ContainsFunc([]string{"-tenant-view", "-tenant-edit", "-tenant-policies"}, func(suffix string) bool {
		prefix, hasSuffix := strings.CutSuffix(object.GetName(), suffix)
		return hasSuffix && (prefix == snapshot.CoordinatorName || object.GetLabels()[snapshot.NameLabel] == snapshot.CoordinatorName)
	})
}

// marks is the metadata of a merge patch, in which nil removes a key.
type marks struct {
	Labels      map[string]*string `json:"labels,omitempty"`
	Annotations map[string]*string `json:"annotations,omitempty"`
}

func removed(from map[string]string, isMark func(key string) bool) map[string]*string {
	keys := map[string]*string{}
	for key := range from {
		if isMark(key) {
			keys[key] = nil
		}
	}
	return keys
}

func unmarkLease(lease *coordinationv1.Lease) (_ removal, isMarked bool) {
	isMark := func(key string) bool {
		// Another system may check the token, and without its record a command that must run once would run again.
		stays := key == v1alpha1.FencingTokenAnnotation || key == v1alpha1.OnceAnnotation
		return !stays && (strings.HasPrefix(key, v1alpha1.Group+"/") || strings.HasPrefix(key, v1alpha1.DrainAnnotationPrefix))
	}
	m := marks{removed(lease.Labels, isMark), removed(lease.Annotations, isMark)}
	return m.removal(coordinationv1.SchemeGroupVersion.WithResource("leases"), "Lease", lease, map[string]*string{"strategy": nil, "preferredHolder": nil})
}

// unmarkPod removes only what the plugin has written. Other names of this project on a Pod come from its template.
func unmarkPod(pod *corev1.Pod) (_ removal, isMarked bool) {
	written := []string{v1alpha1.PriorityAnnotation, v1alpha1.PriorityUntilAnnotation, v1alpha1.IneligibleAnnotation, v1alpha1.IneligibleUntilAnnotation}
	m := marks{Annotations: removed(pod.Annotations, func(key string) bool { return slices.Contains(written, key) })}
	return m.removal(corev1.SchemeGroupVersion.WithResource("pods"), "Pod", pod, nil)
}

func (m marks) removal(resource schema.GroupVersionResource, kind string, object client.Object, spec map[string]*string) (_ removal, isNeeded bool) {
	// Maps of strings always encode.
	patch, _ := json.Marshal(struct {
		Metadata marks              `json:"metadata"`
		Spec     map[string]*string `json:"spec,omitempty"`
	}{m, spec})
	key := client.ObjectKeyFromObject(object)
	return removal{resource, key, patch, fmt.Sprintf("remove this project's marks from %s %s", kind, key)}, len(m.Labels)+len(m.Annotations) > 0
}
