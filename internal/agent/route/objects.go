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

package route

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	typeddiscoveryv1 "k8s.io/client-go/kubernetes/typed/discovery/v1"
	"k8s.io/client-go/rest"
)

// api has the objects of one namespace.
type api struct {
	slices typeddiscoveryv1.EndpointSliceInterface
	pods   typedcorev1.PodInterface
}

// connect creates the clients. They share no connection with those that renew the lease.
func connect(config *rest.Config, namespace string, timeout time.Duration) (*api, error) {
	config = rest.CopyConfig(config)
	config.QPS, config.RateLimiter = -1, nil
	config.UserAgent = "lease-coordinator-route"
	config.Timeout = timeout
	if config.Transport == nil {
		// With HTTP/2, whatever comes after a request that hangs would hang with it.
		config.NextProtos = []string{"http/1.1"}
	}
	client, err := rest.HTTPClientFor(config)
	if err != nil {
		return nil, fmt.Errorf("making the client for %s: %w", config.Host, err)
	}
	discovery, err := typeddiscoveryv1.NewForConfigAndClient(config, client)
	if err != nil {
		return nil, fmt.Errorf("making the client for %s: %w", config.Host, err)
	}
	core, err := typedcorev1.NewForConfigAndClient(config, client)
	if err != nil {
		return nil, fmt.Errorf("making the client for %s: %w", config.Host, err)
	}
	return &api{discovery.EndpointSlices(namespace), core.Pods(namespace)}, nil
}

// patch is a JSON merge patch. It has the version of the object that it is for.
type patch = map[string]any

// objects are those of one kind.
type objects[T any] interface {
	Get(ctx context.Context, name string, options metav1.GetOptions) (T, error)
	Patch(ctx context.Context, name string, kind types.PatchType, data []byte, options metav1.PatchOptions, subresources ...string) (T, error)
}

// change writes what plan returns for an object as it is now, and reports whether there was anything to write. If somebody
// else was faster, it starts over.
func change[T any](ctx context.Context, in objects[T], name string, plan func(T) (patch, error)) (bool, error) {
	for {
		there, err := in.Get(ctx, name, metav1.GetOptions{})
		if err != nil {
			return false, err
		}
		p, err := plan(there)
		if err != nil || p == nil {
			return false, err
		}
		encoded, err := json.Marshal(p)
		if err != nil {
			return false, err
		}
		if _, err = in.Patch(ctx, name, types.MergePatchType, encoded, metav1.PatchOptions{}); !apierrors.IsConflict(err) {
			return err == nil, err
		}
	}
}

type sliceSign struct {
	slice
	slices objects[*discoveryv1.EndpointSlice]
}

func (s *sliceSign) String() string { return "EndpointSlice " + s.pod.namespace + "/" + s.name() }

func (s *sliceSign) set(ctx context.Context, token string, leads bool) (bool, error) {
	return change(ctx, s.slices, s.name(), func(there *discoveryv1.EndpointSlice) (patch, error) { return s.plan(there, token, leads) })
}

type labelSign struct {
	label
	pods typedcorev1.PodInterface
}

func (s *labelSign) String() string { return "label " + s.selector() }

// set takes the label from former leaders before it gives it to this Pod.
func (s *labelSign) set(ctx context.Context, token string, leads bool) (bool, error) {
	if leads {
		labelled, err := s.pods.List(ctx, metav1.ListOptions{LabelSelector: s.selector()})
		if err != nil {
			return false, err
		}
		for _, former := range s.formerOf(labelled.Items) {
			if _, err := s.give(ctx, former.Name, former.UID, token, false); err != nil && !apierrors.IsNotFound(err) {
				return false, err
			}
		}
	}
	return s.give(ctx, s.pod.name, s.pod.uid, token, leads)
}

// give has one Pod have the label or not. Another Pod that has its name by now is none of our business.
func (s *labelSign) give(ctx context.Context, name string, uid types.UID, token string, leads bool) (bool, error) {
	return change(ctx, s.pods, name, func(there *corev1.Pod) (patch, error) {
		if there.UID != uid {
			return nil, apierrors.NewNotFound(corev1.Resource("pods"), name)
		}
		return s.plan(there, token, leads)
	})
}
