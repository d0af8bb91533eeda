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
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/uuid"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/test/support/kubelet"
)

// kubeletTimeout is how long a kubelet waits for its kube-apiserver.
const kubeletTimeout = 10 * time.Second

// podReport is the model of a kubelet for the Pods of one name, and writes what the model reports to a kube-apiserver.
type podReport struct {
	api  corev1client.PodInterface
	name string

	// mu is for its user to hold.
	mu    sync.Mutex
	model *kubelet.Pod
	// written is the last report that has arrived, and stored what the API server has made of it; nil while there is no Pod.
	written, stored *corev1.Pod
}

func (n *Node) newPodReport(object *corev1.Pod) *podReport {
	return &podReport{api: n.Clientset().CoreV1().Pods(object.Namespace), name: object.Name, model: kubelet.New(withNewUID(object))}
}

// withNewUID returns a copy that the model can tell from other Pods of its name. The API server chooses another UID.
func withNewUID(object *corev1.Pod) *corev1.Pod {
	pod := object.DeepCopy()
	pod.UID = uuid.NewUUID()
	return pod
}

// relist writes what the model reports now. After an error, the next call makes up for it.
func (r *podReport) relist(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, kubeletTimeout)
	defer cancel()
	var unreachable error
	// A Pod without news costs no request.
	if r.model.Known() != r.written {
		_, err := r.api.Get(ctx, r.name, metav1.GetOptions{})
		unreachable = client.IgnoreNotFound(err)
	}
	report := r.model.Relist(unreachable == nil, time.Now())
	if unreachable != nil || report == r.written {
		return unreachable
	}
	if err := r.write(ctx, report); err != nil {
		return fmt.Errorf("reporting Pod %s: %w", r.name, err)
	}
	return nil
}

func (r *podReport) write(ctx context.Context, report *corev1.Pod) error {
	if r.written != nil && (report == nil || report.UID != r.written.UID) {
		if err := r.api.Delete(ctx, r.name, *metav1.NewDeleteOptions(0)); client.IgnoreNotFound(err) != nil {
			return err
		}
		r.written, r.stored = nil, nil
	}
	if report == nil {
		return nil
	}
	if r.written == nil {
		if err := r.create(ctx, report); err != nil {
			return err
		}
	}
	if report.DeletionTimestamp != nil && r.stored.DeletionTimestamp == nil {
		if err := r.api.Delete(ctx, r.name, *metav1.NewDeleteOptions(*report.DeletionGracePeriodSeconds)); err != nil {
			return err
		}
	}
	// Like a kubelet's, the patch leaves the conditions of others alone.
	patch, err := client.StrategicMergeFrom(&corev1.Pod{Status: r.written.Status}).Data(&corev1.Pod{Status: report.Status})
	if err != nil {
		return err
	}
	stored, err := r.api.Patch(ctx, r.name, types.StrategicMergePatchType, patch, metav1.PatchOptions{}, "status")
	if err == nil {
		r.written, r.stored = report, stored
	}
	return err
}

// create creates the Pod of a report, without its status.
func (r *podReport) create(ctx context.Context, report *corev1.Pod) error {
	bare := &corev1.Pod{ObjectMeta: report.ObjectMeta, Spec: report.Spec}
	stored, err := r.api.Create(ctx, bare, metav1.CreateOptions{})
	if apierrors.IsAlreadyExists(err) {
		// The answer to an earlier attempt was lost.
		stored, err = r.api.Get(ctx, r.name, metav1.GetOptions{})
	}
	if err == nil {
		r.written, r.stored = bare, stored
	}
	return err
}
