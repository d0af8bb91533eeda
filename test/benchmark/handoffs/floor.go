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
	"k8s.io/apimachinery/pkg/watch"
	coordinationv1client "k8s.io/client-go/kubernetes/typed/coordination/v1"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// floorMeter measures what no hand-off can be faster than on a control plane: one client writes the Lease, another sees that in a watch,
// and writes it as well. Use it while the site is quiet.
type floorMeter struct {
	leases coordinationv1client.LeaseInterface
	lease  *coordinationv1.Lease
	watch  watch.Interface
	// floors has every sample. ratios has, for each scenario, how many times its own floor each hand-off took.
	floors []time.Duration
	ratios map[string][]float64
}

// newFloorMeter returns a meter that works until the context ends.
func newFloorMeter(ctx context.Context, cluster *framework.Cluster) (*floorMeter, error) {
	namespace, err := cluster.CreateNamespace(ctx, "measure")
	if err != nil {
		return nil, err
	}
	m := &floorMeter{leases: cluster.Clientset().CoordinationV1().Leases(namespace), ratios: map[string][]float64{}}
	if m.lease, err = m.leases.Create(ctx, &coordinationv1.Lease{Name: "l"}, metav1.CreateOptions{}); err != nil {
		return nil, fmt.Errorf("creating a lease: %w", err)
	}
	byName := fields.OneTermEqualSelector(metav1.ObjectNameField, m.lease.Name).String()
	if m.watch, err = m.leases.Watch(ctx, metav1.ListOptions{ResourceVersion: m.lease.ResourceVersion, FieldSelector: byName}); err != nil {
		return nil, fmt.Errorf("watching a lease: %w", err)
	}
	return m, nil
}

// sample measures the floor once.
func (m *floorMeter) sample(ctx context.Context) (time.Duration, error) {
	began := time.Now()
	if err := errors.Join(m.write(ctx, "old"), m.awaitEvent(), m.write(ctx, "new")); err != nil {
		return 0, err
	}
	took := time.Since(began)
	return took, m.awaitEvent()
}

func (m *floorMeter) write(ctx context.Context, holder string) error {
	m.lease.Spec.HolderIdentity = &holder
	written, err := m.leases.Update(ctx, m.lease, metav1.UpdateOptions{})
	if err != nil {
		return fmt.Errorf("writing a lease: %w", err)
	}
	m.lease = written
	return nil
}

func (m *floorMeter) awaitEvent() error {
	event, open := <-m.watch.ResultChan()
	if seen, ok := event.Object.(*coordinationv1.Lease); !open || !ok || seen.ResourceVersion != m.lease.ResourceVersion {
		return fmt.Errorf("watching a lease: got %v", event)
	}
	return nil
}

// pair records a hand-off, and the floor that was sampled just before it.
func (m *floorMeter) pair(scenario string, handOff, floor time.Duration) {
	m.floors = append(m.floors, floor)
	m.ratios[scenario] = append(m.ratios[scenario], float64(handOff)/float64(floor))
}
