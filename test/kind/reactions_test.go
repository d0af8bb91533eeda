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

package kind

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// reactions is what two watches have shown of the adopted electors. Test and node share a clock.
type reactions struct {
	// exits has the first report of each, by container ID.
	exits map[string]reportedExit
	// claims are in order, by the name of the Lease.
	claims map[string][]seenClaim
}

type reportedExit struct {
	pod, lease     string
	finished, seen time.Time
}

type seenClaim struct {
	holder        string
	renewed, seen time.Time
}

// timeReactions returns, for each exit of an adopted leader during play, for how long after its report the leader's claim stood.
func (d *deployment) timeReactions(t *testing.T, play func()) (lags []time.Duration) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	pods, err := d.client.CoreV1().Pods(electorSpace).Watch(ctx, metav1.ListOptions{})
	must(t, err)
	leases, err := d.client.CoordinationV1().Leases(electorSpace).Watch(ctx, metav1.ListOptions{LabelSelector: v1alpha1.SteeredLabel})
	must(t, err)
	r, ended := reactions{map[string]reportedExit{}, map[string][]seenClaim{}}, make(chan struct{})
	go func() {
		defer close(ended)
		for open := true; open; {
			var e watch.Event
			select {
			case e, open = <-pods.ResultChan():
			case e, open = <-leases.ResultChan():
			}
			r.see(e, time.Now())
		}
		if ctx.Err() == nil {
			t.Error("a watch has ended early")
		}
	}()
	play()
	cancel()
	<-ended
	for _, exit := range r.exits {
		if lag, led := r.lagOf(exit); led {
			t.Logf("%s: the claim stood for %s after the report at %s", exit.pod, lag.Round(time.Millisecond), exit.seen.Format(time.TimeOnly))
			lags = append(lags, lag)
		}
	}
	return lags
}

func (r reactions) see(e watch.Event, now time.Time) {
	switch o := e.Object.(type) {
	case *coordinationv1.Lease:
		r.claims[o.Name] = append(r.claims[o.Name], seenClaim{protocol.HolderOf(o), o.Spec.RenewTime.Time, now})
	case *corev1.Pod:
		if len(o.Status.ContainerStatuses) == 0 {
			return
		}
		main := o.Status.ContainerStatuses[0]
		for _, exit := range []*corev1.ContainerStateTerminated{main.State.Terminated, main.LastTerminationState.Terminated} {
			if exit != nil && exit.Reason != "Unknown" && r.exits[exit.ContainerID].seen.IsZero() {
				r.exits[exit.ContainerID] = reportedExit{o.Name, o.Labels["app.kubernetes.io/name"], exit.FinishedAt.Time, now}
			}
		}
	}
}

// lagOf returns the time from the report until the holder was cleared or replaced, or resumed after its restart.
func (r reactions) lagOf(exit reportedExit) (lag time.Duration, led bool) {
	claims := r.claims[exit.lease]
	ofContainer := func(c seenClaim) bool {
		// The kubelet's stamps are rounded down to seconds.
		return strings.HasPrefix(c.holder, exit.pod) && c.renewed.Before(exit.finished.Add(time.Second))
	}
	after := slices.IndexFunc(claims, func(c seenClaim) bool { return c.seen.After(exit.finished) })
	if after >= 0 && ofContainer(claims[after]) && claims[after].seen.Before(exit.seen) {
		// It may have acquired the lease in the second of its exit.
		after++
	}
	if after < 1 || !ofContainer(claims[after-1]) {
		return 0, false
	}
	for _, c := range claims[after:] {
		if !ofContainer(c) {
			return max(0, c.seen.Sub(exit.seen)), true
		}
	}
	return time.Since(exit.seen), true
}
