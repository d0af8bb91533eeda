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

package candidate

import (
	"regexp"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// staticPodUID matches the hash that a kubelet uses as the UID of a static Pod. The API server has only a mirror Pod, with
// another UID.
var staticPodUID = regexp.MustCompile(`^[0-9a-f]{32}$`)

// podOwner returns an owner reference to this process's Pod. It returns nil unless the environment names a Pod that can own objects in the
// namespace, because the garbage collector deletes an object whose owner it cannot find.
func podOwner(getenv func(string) string, namespace string) *metav1.OwnerReference {
	pod := podOf(getenv)
	if pod == (protocol.Pod{}) || getenv("POD_NAMESPACE") != namespace || staticPodUID.MatchString(pod.UID) {
		return nil
	}
	return &metav1.OwnerReference{APIVersion: "v1", Kind: "Pod", Name: pod.Name, UID: types.UID(pod.UID)}
}

// garbageCollectionWindow is the time within which a second deletion of the LeaseCandidate is attributed to the garbage collector.
const garbageCollectionWindow = 10 * time.Minute

// noteDeletion records that another client has deleted the LeaseCandidate, and drops the owner reference after repeated deletions. A
// candidate has no permission to read Pods, so it cannot otherwise learn that its Pod is misnamed, deleted, or in another cluster.
func (r *registration) noteDeletion(now time.Duration) {
	deletedRecently := now < r.collectedUntil
	r.collectedUntil = now + garbageCollectionWindow
	owner := r.c.entry.owner.Load()
	if !deletedRecently || owner == nil {
		return
	}
	r.c.entry.owner.Store(nil)
	r.log.Info("The LeaseCandidate keeps being deleted, so its owner probably does not exist; registering without an owner. "+
		"Check POD_NAME, POD_UID and POD_NAMESPACE", "pod", owner.Name, "uid", owner.UID)
}
