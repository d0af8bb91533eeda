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

package scale

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/internal/synthetic"
)

// renewed is how many leases are renewed on a real control plane.
const renewed = 1000

// levers measures what renewals cost a real control plane and everybody else who writes to it, and what becomes of that if there are fewer
// of them, or if Leases have an etcd of their own.
func (m *measurement) levers(ctx context.Context) error {
	t := newTable(fmt.Sprintf("%d leases on a real control plane, whose etcd does not wait for disks", renewed),
		"renewed every\tLeases are in\tkube-apiserver\tetcd of all else\tanother write takes p50\tp99")
	for _, lever := range []struct {
		period time.Duration
		apart  bool
	}{{synthetic.Renewal, false}, {2 * synthetic.Renewal, false}, {synthetic.Renewal, true}} {
		if err := m.renewing(ctx, t, lever.period, lever.apart); err != nil {
			return errors.Join(err, t.Flush())
		}
	}
	return t.Flush()
}

func (m *measurement) renewing(ctx context.Context, t table, period time.Duration, apart bool) (err error) {
	var lent, cluster *framework.Cluster
	defer func() { err = errors.Join(err, framework.StopAll(ctx, cluster, lent)) }()
	options, whose := framework.Options{NoAudit: true}, "the same etcd"
	if apart {
		// Of this one, only etcd is used.
		if lent, err = framework.Start(ctx, options); err != nil {
			return err
		}
		options.APIServerArgs, whose = []string{"--etcd-servers-overrides=coordination.k8s.io/leases#" + lent.Etcd.Endpoint}, "an etcd of their own"
	}
	if cluster, err = framework.Start(ctx, options); err != nil {
		return err
	}
	namespace, err := cluster.CreateNamespace(ctx, "levers")
	if err != nil {
		return err
	}

	renewing, end := context.WithCancel(ctx)
	var holders errgroup.Group
	defer func() {
		end()
		// With fewer renewals, the figures would be too good.
		err = errors.Join(err, holders.Wait())
	}()
	for i := range renewed {
		holders.Go(func() error {
			return renew(renewing, cluster, namespace, fmt.Sprintf("l-%d", i), period, period*time.Duration(i)/renewed)
		})
	}
	if err := framework.Pause(ctx, settle); err != nil {
		return err
	}
	var writes []time.Duration
	var etcd usage
	server, err := measure(cluster.Nodes[0].APIServer.Process, func() (err error) {
		etcd, err = measure(cluster.Etcd.Process, func() (err error) {
			writes, err = write(ctx, cluster, namespace, m.steady)
			return err
		})
		return err
	})
	if err != nil {
		return err
	}
	slices.Sort(writes)
	t.row("%s\t%s\t%.2f cores\t%.2f cores\t%s\t%s", period, whose, server.cores(), etcd.cores(), quantile(writes, 0.5), quantile(writes, 0.99))
	return nil
}

// renew makes a lease after a pause, and renews it until ctx ends.
func renew(ctx context.Context, cluster *framework.Cluster, namespace, name string, period, after time.Duration) error {
	if framework.Pause(ctx, after) != nil {
		return nil
	}
	leases := cluster.Clientset().CoordinationV1().Leases(namespace)
	lease, err := leases.Create(ctx, &coordinationv1.Lease{Name: name}, metav1.CreateOptions{})
	for began := time.Now(); err == nil && framework.Pause(ctx, period-time.Since(began)) == nil; {
		began = time.Now()
		lease.Spec.RenewTime = &metav1.MicroTime{Time: began}
		lease, err = leases.Update(ctx, lease, metav1.UpdateOptions{})
	}
	if err != nil && ctx.Err() == nil {
		return fmt.Errorf("renewing lease %s: %w", name, err)
	}
	return nil
}

// write writes a ConfigMap again and again, and returns how long that took each time.
func write(ctx context.Context, cluster *framework.Cluster, namespace string, during time.Duration) (took []time.Duration, err error) {
	maps := cluster.Clientset().CoreV1().ConfigMaps(namespace)
	written, err := maps.Create(ctx, &corev1.ConfigMap{Name: "c"}, metav1.CreateOptions{})
	for began := time.Now(); err == nil && time.Since(began) < during; err = framework.Pause(ctx, 10*time.Millisecond) {
		sent := time.Now()
		written.Data = map[string]string{"sent": sent.String()}
		if written, err = maps.Update(ctx, written, metav1.UpdateOptions{}); err != nil {
			break
		}
		took = append(took, time.Since(sent))
	}
	if err != nil {
		return nil, fmt.Errorf("writing a ConfigMap: %w", err)
	}
	return took, nil
}
