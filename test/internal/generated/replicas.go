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

package generated

import (
	"context"
	"errors"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	coordinationv1beta1 "k8s.io/api/coordination/v1beta1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// retryPeriod is how often a leader renews.
const retryPeriod = 2 * time.Second

// KeepAlive has the clusters' leaders renew, and their candidates answer pings, until ctx ends or a request fails. A leader works on when it
// is asked to yield, and no other replica takes over, so the coordinator's first move stays visible.
func (s *Server) KeepAlive(ctx context.Context, clusters ...Cluster) error {
	leaders := map[client.ObjectKey]string{}
	for _, c := range clusters {
		for _, w := range c.workloads() {
			for _, e := range c.elections(w) {
				if !e.down && !c.hasCrashed(e.leader) {
					leaders[client.ObjectKey{Namespace: c.Namespace(), Name: e.lease}] = c.identity(e, e.leader)
				}
			}
		}
	}
	for {
		err := errors.Join(s.answerPings(ctx), s.renew(ctx, leaders))
		if ended := framework.Pause(ctx, retryPeriod/4) != nil; ended {
			return nil
		}
		if err != nil {
			return err
		}
	}
}

func (s *Server) renew(ctx context.Context, leaders map[client.ObjectKey]string) error {
	var leases coordinationv1.LeaseList
	errs := []error{s.API.List(ctx, &leases)}
	for i := range leases.Items {
		l := &leases.Items[i]
		leader := leaders[client.ObjectKeyFromObject(l)]
		if leader != "" && protocol.HolderOf(l) == leader && time.Since(l.Spec.RenewTime.Time) >= retryPeriod {
			l.Spec.RenewTime = new(metav1.NowMicro())
			errs = append(errs, s.update(ctx, l))
		}
	}
	return errors.Join(errs...)
}

func (s *Server) answerPings(ctx context.Context) error {
	var native coordinationv1beta1.LeaseCandidateList
	var ours v1alpha1.LeaseCandidateList
	errs := []error{s.API.List(ctx, &native), s.API.List(ctx, &ours)}
	answer := func(candidate client.Object, pinged, renewed *metav1.MicroTime) {
		if pinged != nil && renewed.Before(pinged) {
			*renewed = metav1.NowMicro()
			errs = append(errs, s.update(ctx, candidate))
		}
	}
	for _, c := range native.Items {
		answer(&c, c.Spec.PingTime, c.Spec.RenewTime)
	}
	for _, c := range ours.Items {
		answer(&c, c.Spec.PingTime, c.Spec.RenewTime)
	}
	return errors.Join(errs...)
}

// update leaves a conflict to the next round.
func (s *Server) update(ctx context.Context, object client.Object) error {
	if err := s.API.Update(ctx, object); !apierrors.IsConflict(err) {
		return err
	}
	return nil
}
