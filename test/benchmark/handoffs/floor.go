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

package handoffs

import (
	"context"
	"errors"
	"fmt"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"

	"github.com/lease-coordinator/coordinator/test/framework"
)

// floor measures what no hand-off can be faster than on this control plane, until the context ends: somebody writes the Lease, somebody
// else sees that in a watch, and writes it as well. It takes its turn among the hand-offs, so it meets the same noise.
func (s *site) floor(ctx context.Context) ([]time.Duration, error) {
	namespace, err := s.cluster.CreateNamespace(ctx, "measure")
	if err != nil {
		return nil, err
	}
	leases := s.cluster.Clientset().CoordinationV1().Leases(namespace)
	lease, err := leases.Create(ctx, &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Name: "l"}}, metav1.CreateOptions{})
	if err != nil {
		return nil, fmt.Errorf("creating a lease: %w", err)
	}
	watch, err := leases.Watch(ctx, metav1.ListOptions{ResourceVersion: lease.ResourceVersion, FieldSelector: fields.OneTermEqualSelector(metav1.ObjectNameField, "l").String()})
	if err != nil {
		return nil, fmt.Errorf("watching a lease: %w", err)
	}
	defer watch.Stop()
	write := func(holder string) error {
		lease.Spec.HolderIdentity = &holder
		written, err := leases.Update(ctx, lease, metav1.UpdateOptions{})
		if err != nil {
			return fmt.Errorf("writing a lease: %w", err)
		}
		lease = written
		return nil
	}
	see := func() error {
		event, open := <-watch.ResultChan()
		if seen, ok := event.Object.(*coordinationv1.Lease); !open || !ok || seen.ResourceVersion != lease.ResourceVersion {
			return fmt.Errorf("watching a lease: got %v", event)
		}
		return nil
	}
	var all []time.Duration
	for i := 0; framework.Pause(ctx, floorPause) == nil; i++ {
		err := s.alone(func() error {
			began := time.Now()
			if err := errors.Join(write(fmt.Sprintf("old-%d", i)), see(), write(fmt.Sprintf("new-%d", i))); err != nil {
				return err
			}
			all = append(all, time.Since(began))
			return see()
		})
		if err != nil && ctx.Err() == nil {
			return nil, err
		}
	}
	return all, nil
}

// floorPause is the time between two measurements of the floor.
const floorPause = 2 * time.Second
