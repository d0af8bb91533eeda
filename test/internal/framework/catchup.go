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
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/resourceversion"
)

// catchUpLimit is short, because a test may have taken the API server away.
const catchUpLimit = 2 * time.Second

// catchUp waits until the recorder has the present version of a Lease. What a process prints often overtakes the watch and the audit log.
func (r *Recorder) catchUp(ctx context.Context, lease string) error {
	namespace, name, _ := strings.Cut(lease, "/")
	if !r.recordsNamespace(namespace) {
		return nil
	}
	var present coordinationv1.Lease
	if err := r.cluster.Client().Get(ctx, types.NamespacedName{Namespace: namespace, Name: name}, &present); err != nil {
		return fmt.Errorf("reading the Lease: %w", err)
	}
	return WaitFor(ctx, "version "+present.ResourceVersion, func(context.Context) (bool, error) {
		return r.hasVersion(objectKey(leaseKind, namespace, name), present.ResourceVersion)
	})
}

// hasVersion reports whether the watch has reached that version of an object, and the audit log, if any, has named its writer.
func (r *Recorder) hasVersion(key, version string) (bool, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	_, lacksWriter := r.unattributed[key+"@"+version]
	seen := r.objects[key]
	if seen == nil || r.expectsAudit && lacksWriter {
		return false, nil
	}
	order, err := resourceversion.CompareResourceVersion(seen.GetResourceVersion(), version)
	return order >= 0, err
}
