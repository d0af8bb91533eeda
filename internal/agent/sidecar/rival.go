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

package sidecar

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/lease-coordinator/coordinator/internal/agent/leaseclient"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/pkg/candidate"
)

var errRival = errors.New("another process of this Pod holds the Lease, and this sidecar would take it away; pass --watch to only tell whether that process leads")

// rivalPoll is the time between two reads of a Lease that a rival may hold.
const rivalPoll = time.Second

// rivalCheck finds out whether a program in the sidecar's own Pod holds the election too.
type rivalCheck struct {
	lease leaseReader
	// pod is nil if it is unknown, and nothing is checked then.
	pod       *corev1.Pod
	suspicion chan struct{}
}

func newRivalCheck(config candidate.Config, pod *corev1.Pod) (*rivalCheck, error) {
	lease, err := leaseclient.New(config.RestConfig, userAgent, config.Namespace, config.LeaseName)
	return &rivalCheck{lease: lease, pod: pod, suspicion: make(chan struct{}, 1)}, err
}

// see takes note of a new holder. A candidate reports none for a rival that has its own identity.
func (r *rivalCheck) see(h candidate.Holder) {
	if r.pod == nil || h.Identity != "" && h.Pod != r.pod.Name && protocol.HostMatchLength(h.Identity, podinfo.PodHostsOf(r.pod)...) == 0 {
		return
	}
	select {
	case r.suspicion <- struct{}{}:
	default:
	}
}

// identified has the methods of candidate.Candidate that tell its own claim from a rival's.
type identified interface {
	Identity() string
	Leader() string
}

// run returns an error that wraps errRival, or nil when ctx is done.
func (r *rivalCheck) run(ctx context.Context, c identified) error {
	r.see(candidate.Holder{})
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-r.suspicion:
			if holder := r.awaitRenewal(ctx, c); holder != "" {
				return fmt.Errorf("holder %q: %w", holder, errRival)
			}
		}
	}
}

// awaitRenewal returns the holder if it runs in this Pod, is not this candidate, and renews. A former process of the Pod does not renew.
func (r *rivalCheck) awaitRenewal(ctx context.Context, c identified) (holder string) {
	var first protocol.Lease
	for began := time.Now(); c.Leader() != c.Identity() && time.Since(began) < first.Claim(); sleep(ctx, rivalPoll) {
		readCtx, cancel := context.WithTimeout(ctx, readTimeout)
		l, err := r.lease.Read(readCtx)
		cancel()
		if ctx.Err() != nil {
			return ""
		} else if err != nil {
			// The candidate logs an outage.
			continue
		}
		lease := protocol.Read(l)
		// Two candidates of one identity settle that by themselves.
		isTwin := lease.Token != "" && lease.Holder == r.pod.Name
		switch {
		case !lease.Renewal() || isTwin || !isHeldIn(r.pod, l) || c.Leader() == c.Identity():
			return ""
		case lease.Holder != first.Holder || lease.Acquired != first.Acquired:
			first, began = lease, time.Now()
		case lease.Renewed != first.Renewed:
			return lease.Holder
		}
	}
	return ""
}
