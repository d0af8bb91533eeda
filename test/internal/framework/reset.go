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

package framework

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// reset removes all that a test has added to a cluster whose clients have stopped, and returns a new Cluster on the same servers.
// If it cannot restore the baseline, the error says why, and the caller must stop the servers.
func (c *Cluster) reset(ctx context.Context) (*Cluster, error) {
	for _, server := range c.servers() {
		if server.disturbed() {
			return nil, fmt.Errorf("%s has been stopped or frozen", server.Name())
		}
	}
	if err := c.deleteAdded(ctx); err != nil {
		return nil, err
	}
	if err := c.awaitCaches(ctx); err != nil {
		return nil, err
	}
	// The markers of awaitCaches, and whatever kube-apiserver's controllers wrote in answer to the deletions.
	if err := c.deleteAdded(ctx); err != nil {
		return nil, err
	}
	if err := Pause(ctx, quietPeriod); err != nil {
		return nil, err
	}
	added, err := c.addedKeys(ctx)
	if err != nil {
		return nil, err
	}
	if len(added) > 0 {
		return nil, fmt.Errorf("%s was created after the test's end", added[0])
	}
	if err := c.removeTestFiles(); err != nil {
		return nil, fmt.Errorf("removing the test's files: %w", err)
	}
	return c.successor(), nil
}

func (c *Cluster) servers() []*Process {
	return []*Process{c.Etcd.Process, c.Nodes[0].APIServer.Process}
}

func (c *Cluster) addedKeys(ctx context.Context) ([]string, error) {
	objects, err := c.Etcd.objects(ctx)
	if err != nil {
		return nil, err
	}
	return c.baseline.added(objects)
}

func (c *Cluster) deleteAdded(ctx context.Context) error {
	keys, err := c.addedKeys(ctx)
	if err != nil {
		return err
	}
	for _, key := range keys {
		if err := c.Etcd.delete(ctx, key); err != nil {
			return err
		}
	}
	return nil
}

// awaitCaches waits until kube-apiserver no longer applies the admission policies, roles and CRDs that have been deleted.
func (c *Cluster) awaitCaches(ctx context.Context) error {
	marker, err := c.awaitAdmissionPolicies(ctx)
	if err != nil {
		return err
	}
	if err := c.checkNoPolicyHadParameters(ctx, marker); err != nil {
		return err
	}
	c.baseline.policiesVersion = marker.ResourceVersion
	if err := c.Nodes[0].AwaitRoles(ctx); err != nil {
		return err
	}
	return WaitFor(ctx, "the test's APIs to disappear", func(context.Context) (bool, error) {
		apis, err := c.servedAPIs()
		return slices.Equal(apis, c.baseline.apis), err
	})
}

// awaitAdmissionPolicies creates a marker policy, and waits until it is enforced. Watches keep their order, so all earlier changes of
// policies are then in force too.
func (c *Cluster) awaitAdmissionPolicies(ctx context.Context) (*admissionv1.ValidatingAdmissionPolicy, error) {
	name := "marker-" + strings.ToLower(rand.Text())
	rule := admissionv1.NamedRuleWithOperations{ResourceNames: []string{name},
		Operations: []admissionv1.OperationType{admissionv1.Create},
		Rule:       admissionv1.Rule{APIGroups: []string{""}, APIVersions: []string{"v1"}, Resources: []string{"namespaces"}}}
	policy := &admissionv1.ValidatingAdmissionPolicy{
		Name: name,
		Spec: admissionv1.ValidatingAdmissionPolicySpec{
			MatchConstraints: &admissionv1.MatchResources{ResourceRules: []admissionv1.NamedRuleWithOperations{rule}},
			Validations:      []admissionv1.Validation{{Expression: "false"}},
		},
	}
	binding := &admissionv1.ValidatingAdmissionPolicyBinding{
		Name: name,
		Spec: admissionv1.ValidatingAdmissionPolicyBindingSpec{PolicyName: name, ValidationActions: []admissionv1.ValidationAction{admissionv1.Deny}},
	}
	if err := errors.Join(c.Client().Create(ctx, policy), c.Client().Create(ctx, binding)); err != nil {
		return nil, fmt.Errorf("creating a marker policy: %w", err)
	}
	return policy, WaitFor(ctx, "admission policies to be reloaded", func(ctx context.Context) (bool, error) {
		err := c.Client().Create(ctx, &corev1.Namespace{Name: name}, client.DryRunAll)
		return err != nil && strings.Contains(err.Error(), "ValidatingAdmissionPolicy '"+name), nil
	})
}

// checkNoPolicyHadParameters looks at every admission policy since the baseline, up to the marker. When a policy with parameters is
// deleted, kube-apiserver stops its informer for their kind, and never starts it again.
func (c *Cluster) checkNoPolicyHadParameters(ctx context.Context, marker *admissionv1.ValidatingAdmissionPolicy) error {
	policies := c.Clientset().AdmissionregistrationV1().ValidatingAdmissionPolicies()
	history, err := policies.Watch(ctx, metav1.ListOptions{ResourceVersion: c.baseline.policiesVersion})
	if err != nil {
		return fmt.Errorf("watching admission policies: %w", err)
	}
	defer history.Stop()
	for event := range history.ResultChan() {
		policy, ok := event.Object.(*admissionv1.ValidatingAdmissionPolicy)
		switch {
		case !ok:
			return fmt.Errorf("watching admission policies: %v", event.Object)
		case policy.Spec.ParamKind != nil:
			return fmt.Errorf("admission policy %s had parameters", policy.Name)
		case policy.UID == marker.UID:
			return nil
		}
	}
	return errors.New("the watch of admission policies has ended early")
}

// removeTestFiles leaves only the servers' own files, with empty logs. Later processes may have the names of earlier ones.
func (c *Cluster) removeTestFiles() error {
	logs, kubeconfigs := filepath.Join(c.dir, "logs"), filepath.Join(c.dir, "kubeconfigs")
	keep := []string{logs, kubeconfigs, filepath.Join(c.dir, "certs"), c.etcdDir()}
	var errs []error
	for _, server := range c.servers() {
		keep = append(keep, server.LogPath())
		errs = append(errs, os.Truncate(server.LogPath(), 0))
	}
	for _, folder := range []string{c.dir, logs, kubeconfigs} {
		entries, err := os.ReadDir(folder)
		errs = append(errs, err)
		for _, entry := range entries {
			if path := filepath.Join(folder, entry.Name()); !slices.Contains(keep, path) {
				errs = append(errs, os.RemoveAll(path))
			}
		}
	}
	api := c.Nodes[0].APIServer
	discoveryCache := filepath.Join(c.sandbox.kubectlCache(), "discovery", fmt.Sprintf("%s_%d", api.Host(), api.port))
	return errors.Join(append(errs, os.RemoveAll(discoveryCache))...)
}

// successor returns a Cluster that takes over the servers, and remembers nothing of the test.
func (c *Cluster) successor() *Cluster {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.stopped = true
	c.creds.reset()
	c.audit.reset()
	next := &Cluster{
		Etcd: c.Etcd, opts: c.opts, sandbox: c.sandbox, dir: c.dir, bin: c.bin, pki: c.pki, creds: c.creds, admin: c.creds.takeAdmin(),
		httpClient: c.httpClient, bus: c.bus, audit: c.audit, startTook: c.startTook, baseline: c.baseline, processes: c.servers(),
		names: map[string]int{}, roles: map[string]bool{}, reports: map[types.UID]*podReport{},
	}
	old := c.Nodes[0]
	node := &Node{Name: old.Name, cluster: next, bin: c.bin}
	node.APIServer = &APIServer{Process: old.APIServer.Process, node: node, port: old.APIServer.port}
	node.APIServer.SetRestart(true)
	next.Nodes = []*Node{node}
	return next
}
