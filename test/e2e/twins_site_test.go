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

package e2e

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net/http"
	"sync"
	"testing"

	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// twinSite is a cluster in which Kubernetes' own controllers and scheduler run workloads.
type twinSite struct {
	cluster  *framework.Cluster
	kubelets *framework.Kubelets
	client   client.Client
	cache    cache.Cache
	// toPods sends requests to the addresses of Pods.
	toPods *http.Client
}

func newTwinSite(t *testing.T, programs twinPrograms) *twinSite {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	ctx := t.Context()
	s := &twinSite{cluster: clusterForPolicies(t)}
	node := s.cluster.Nodes[0]
	installPolicyFor(t, ctx, node, v1alpha1.SchemeGroupVersion.WithKind("LeaseCandidate"))
	// Twins must not wait for each other in a rate limiter.
	alone := []string{"--leader-elect=false", "--kube-api-qps=500", "--kube-api-burst=500"}
	_, err := node.StartScheduler(ctx, framework.ComponentOptions{Plain: true, Args: alone})
	must(err)
	_, err = node.StartControllerManager(ctx, framework.ComponentOptions{Plain: true, Args: append([]string{
		"--controllers=deployment,replicaset,statefulset,daemonset,disruption,endpointslice,garbagecollector", "--use-service-account-credentials",
	}, alone...)})
	must(err)
	s.kubelets, err = node.StartKubelets(ctx, programs.images)
	must(err)
	t.Cleanup(func() {
		if err := s.kubelets.Stop(); err != nil {
			t.Error(err)
		}
	})

	scheme := runtime.NewScheme()
	must(errors.Join(clientgoscheme.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)))
	s.client, err = client.New(node.Config(), client.Options{Scheme: scheme})
	must(err)
	s.cache, err = cache.New(node.Config(), cache.Options{Scheme: scheme, DefaultTransform: cache.TransformStripManagedFields()})
	must(err)
	inBackground(t, s.cache.Start)
	if !s.cache.WaitForCacheSync(ctx) {
		t.Fatal("the cache has not started")
	}

	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(programs.certificate)
	s.toPods = &http.Client{Timeout: patience, Transport: &http.Transport{
		DialContext: s.kubelets.DialContext, TLSClientConfig: &tls.Config{RootCAs: roots, ServerName: webhookHost},
	}}
	t.Cleanup(s.toPods.CloseIdleConnections)
	return s
}

// inBackground runs a function until the test ends.
func inBackground(t *testing.T, run func(context.Context) error) {
	var running sync.WaitGroup
	running.Go(func() {
		if err := run(t.Context()); err != nil && t.Context().Err() == nil {
			t.Error(err)
		}
	})
	t.Cleanup(running.Wait)
}
