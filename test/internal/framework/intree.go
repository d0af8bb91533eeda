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
	"fmt"
	"strings"
	"time"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// LockStayedOurs returns an error if a kube-apiserver has written itself into the in-tree coordinator's lock since that time. The timeline
// must be of the lock's namespace.
func (t Timeline) LockStayedOurs(since time.Time) error {
	for _, e := range t.WritesTo(v1alpha1.InTreeLockNamespace + "/" + v1alpha1.InTreeLockName) {
		if h := holder(e.LeaseAfter); e.Time.After(since) && h != "" && !strings.HasPrefix(h, v1alpha1.CoordinatorIdentityPrefix) {
			return fmt.Errorf("kube-apiserver's coordinator %s held the lock at %s, although one of ours ran", h, e.Time.Format(time.StampMilli))
		}
	}
	return nil
}
