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
	"errors"

	coordinationv1client "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/rest"

	"github.com/lease-coordinator/coordinator/internal/kube/discovery"
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
)

// Served tells whether Leases keep the fields of coordinated leader election, tried in that namespace, and which kinds of
// LeaseCandidates there are, as in "coordination.k8s.io/v1beta1".
func Served(ctx context.Context, config *rest.Config, namespace string) (fieldsKept bool, kinds []string, err error) {
	client, err := coordinationv1client.NewForConfig(config)
	if err != nil {
		return false, nil, err
	}
	if fieldsKept, err = leaseapi.FieldsKept(ctx, client, namespace); err != nil {
		return false, nil, err
	}
	found, err := leaseapi.Candidates(ctx, discovery.NewDiscovery(discovery.Through(client.RESTClient())))
	if err != nil && !errors.Is(err, leaseapi.ErrNoCandidates) {
		return false, nil, err
	}
	for _, k := range found {
		kinds = append(kinds, k.GroupVersionKind().GroupVersion().String())
	}
	return fieldsKept, kinds, nil
}
