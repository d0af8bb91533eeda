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
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/discovery"
)

// baseline is the state of a cluster before a test uses it.
type baseline struct {
	// objects are etcd's values, by key.
	objects map[string]string
	// apis are the group versions that kube-apiserver serves, sorted.
	apis []string
	// policiesVersion is the resourceVersion from which a watch shows all admission policies of the test.
	policiesVersion string
}

// identityLeaseKey begins the key of kube-apiserver's own Lease, which it keeps renewing.
const identityLeaseKey = "/registry/leases/kube-system/apiserver-"

// peerLeaseKey begins the key under which newer kube-apiservers tell each other their address. They keep renewing that too.
const peerLeaseKey = "/registry/peerserverleases/"

// lateKeys begin the keys of the objects that kube-apiserver may create after it has become ready.
var lateKeys = []string{
	identityLeaseKey,
	"/registry/configmaps/kube-system/kube-apiserver-legacy-service-account-token-tracking",
	"/registry/namespaces/default",
	"/registry/namespaces/kube-node-lease",
	"/registry/namespaces/kube-public",
	"/registry/services/specs/default/kubernetes",
}

// quietPeriod is how long a cluster must go without a write to count as settled. It is also the interval at which kube-apiserver
// reloads its admission policies.
const quietPeriod = time.Second

// readBaseline waits until a new cluster has settled, and returns its state.
func (c *Cluster) readBaseline(ctx context.Context) (*baseline, error) {
	ctx, cancel := context.WithTimeout(ctx, StartTimeout)
	defer cancel()
	b := &baseline{}
	for {
		objects, err := c.Etcd.objects(ctx)
		if err != nil {
			return nil, err
		}
		missing := missingLateKeys(objects)
		if len(missing) == 0 && maps.Equal(objects, b.objects) {
			break
		}
		b.objects = objects
		if err := Pause(ctx, quietPeriod); err != nil {
			return nil, fmt.Errorf("waiting for a new cluster to settle (missing objects: %q): %w", missing, err)
		}
	}
	policies, err := c.Clientset().AdmissionregistrationV1().ValidatingAdmissionPolicies().List(ctx, metav1.ListOptions{})
	if err != nil {
		return nil, fmt.Errorf("listing admission policies: %w", err)
	}
	b.policiesVersion = policies.ResourceVersion
	b.apis, err = c.servedAPIs()
	return b, err
}

func missingLateKeys(objects map[string]string) []string {
	missing := slices.Clone(lateKeys)
	for key := range objects {
		missing = slices.DeleteFunc(missing, func(prefix string) bool { return strings.HasPrefix(key, prefix) })
	}
	return missing
}

func (c *Cluster) servedAPIs() ([]string, error) {
	groups, err := discovery.NewDiscoveryClientForConfigOrDie(c.Nodes[0].Config()).ServerGroups()
	if err != nil {
		return nil, fmt.Errorf("listing API groups: %w", err)
	}
	return slices.Sorted(slices.Values(metav1.ExtractGroupVersions(groups))), nil
}

// added returns the keys of the objects that the baseline lacks. It fails if an object of the baseline has been changed or deleted.
func (b *baseline) added(objects map[string]string) ([]string, error) {
	for _, key := range slices.Sorted(maps.Keys(b.objects)) {
		value, exists := objects[key]
		renewed := exists && (strings.HasPrefix(key, identityLeaseKey) || strings.HasPrefix(key, peerLeaseKey))
		if value != b.objects[key] && !renewed {
			return nil, fmt.Errorf("%s has been changed or deleted", key)
		}
	}
	return slices.DeleteFunc(slices.Sorted(maps.Keys(objects)), func(key string) bool { return b.objects[key] != "" }), nil
}
