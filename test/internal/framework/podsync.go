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
	"math/rand/v2"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/lease-coordinator/coordinator/test/support/kubelet"
)

// containerRuntime runs the one container of a Pod for its kubelet. Its methods are called with the lock of the podReport.
type containerRuntime interface {
	container() string
	// observe tells the model what has happened to the container.
	observe()
	// reported is called after each report, and before a container that has exited may start again.
	reported()
	// start starts the container, and returns when it did.
	start(context.Context) (time.Time, error)
}

// keep is a kubelet's loop in real time, until the Pod is gone or the context ends.
func (r *podReport) keep(ctx context.Context, runtime containerRuntime) error {
	ticker := time.NewTicker(kubelet.RelistPeriod)
	defer ticker.Stop()
	for {
		if gone, err := r.sync(ctx, runtime); gone || err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C:
		}
	}
}

func (r *podReport) sync(ctx context.Context, runtime containerRuntime) (gone bool, _ error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	runtime.observe()
	// A kubelet outlasts its kube-apiserver. A report that is refused for what it says is a mistake of ours.
	if err := r.relist(ctx); apierrors.IsInvalid(err) || apierrors.IsBadRequest(err) {
		return false, err
	}
	runtime.reported()
	return r.model.Known() == nil && r.stored == nil, r.startIfDue(ctx, runtime)
}

func (r *podReport) startIfDue(ctx context.Context, runtime containerRuntime) error {
	if at, due := r.model.StartsAt(runtime.container()); !due || time.Now().Before(at) || ctx.Err() != nil {
		return nil
	}
	started, err := runtime.start(ctx)
	if err != nil {
		return err
	}
	r.model.StartLag = rand.N(kubelet.MaxStartLag)
	r.model.Start(runtime.container(), started)
	return nil
}

// replaceManifest tells the model of a static Pod's new manifest.
func (r *podReport) replaceManifest(next *corev1.Pod) {
	// The wait for the next relist is part of it.
	r.model.ReplaceAfter = kubelet.MinReplaceAfter + rand.N(kubelet.MaxReplaceAfter-kubelet.MinReplaceAfter-kubelet.RelistPeriod)
	r.model.ReplaceManifest(withNewUID(next), time.Now())
}
