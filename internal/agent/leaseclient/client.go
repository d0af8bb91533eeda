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

// Package leaseclient reads and annotates a candidate's Lease, with no permission beyond those that a candidate has.
package leaseclient

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	typedcoordinationv1 "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/rest"
	watchtools "k8s.io/client-go/tools/watch"

	"github.com/lease-coordinator/coordinator/internal/kube/httpclient"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// Client reads, watches and annotates one Lease. It sets no timeout of its own, so callers bound each request with its context.
type Client struct {
	leases typedcoordinationv1.LeaseInterface
	name   string
}

// New returns a client for the Lease. It makes no request.
func New(config *rest.Config, userAgent, namespace, name string) (*Client, error) {
	config = rest.CopyConfig(config)
	config.QPS = -1
	config.RateLimiter = nil
	config.UserAgent = userAgent
	if config.Transport == nil {
		// Avoid HTTP/2, which shares one connection: if that connection hung, all later requests would hang too.
		config.NextProtos = []string{"http/1.1"}
	}
	httpClient, err := httpclient.For(config)
	if err != nil {
		return nil, fmt.Errorf("making the client for %s: %w", config.Host, err)
	}
	client, err := typedcoordinationv1.NewForConfigAndClient(config, httpClient)
	if err != nil {
		return nil, fmt.Errorf("making the client for %s: %w", config.Host, err)
	}
	return &Client{client.Leases(namespace), name}, nil
}

func (c *Client) selector() string {
	return fields.OneTermEqualSelector("metadata.name", c.name).String()
}

// Read returns the Lease. If the Lease does not exist, Read returns an empty Lease without a resourceVersion.
func (c *Client) Read(ctx context.Context) (*coordinationv1.Lease, error) {
	list, err := c.leases.List(ctx, metav1.ListOptions{FieldSelector: c.selector()})
	if err != nil {
		return nil, fmt.Errorf("reading lease %s: %w", c.name, err)
	}
	if len(list.Items) == 0 {
		return &coordinationv1.Lease{}, nil
	}
	return &list.Items[0], nil
}

// Annotate sets annotations, and removes those with an empty value. It returns a conflict if the Lease has another resourceVersion.
func (c *Client) Annotate(ctx context.Context, resourceVersion string, changes protocol.Notes) error {
	annotations := map[string]*string{}
	for name, value := range changes {
		annotations[name] = nil
		if value != "" {
			annotations[name] = &value
		}
	}
	patch, err := json.Marshal(map[string]any{"metadata": map[string]any{"annotations": annotations, "resourceVersion": resourceVersion}})
	if err != nil {
		return err
	}
	if _, err = c.leases.Patch(ctx, c.name, types.MergePatchType, patch, metav1.PatchOptions{}); err != nil {
		return fmt.Errorf("writing lease %s: %w", c.name, err)
	}
	return nil
}

// patchOperation is one step of a JSON patch.
type patchOperation struct {
	Op    string  `json:"op"`
	Path  string  `json:"path"`
	Value *string `json:"value"`
}

// AnnotateIf is like Annotate, but returns a conflict only if the holder, or one of the annotations named unchanged, differs from the
// given Lease's. On a slow API server, a write for one resourceVersion would conflict with every renewal.
func (c *Client) AnnotateIf(ctx context.Context, lease *coordinationv1.Lease, unchanged []string, changes protocol.Notes) error {
	if len(lease.Annotations) == 0 {
		// A JSON patch cannot add to a map that is absent.
		return c.Annotate(ctx, lease.ResourceVersion, changes)
	}
	pathOf := func(name string) string { return "/metadata/annotations/" + strings.ReplaceAll(name, "/", "~1") }
	operations := []patchOperation{{Op: "test", Path: "/spec/holderIdentity", Value: lease.Spec.HolderIdentity}}
	for _, name := range unchanged {
		// An absent member equals null.
		test := patchOperation{Op: "test", Path: pathOf(name)}
		if value, present := lease.Annotations[name]; present {
			test.Value = &value
		}
		operations = append(operations, test)
	}
	for name, value := range changes {
		// Removing an absent member is an error, so every annotation is set first.
		operations = append(operations, patchOperation{Op: "add", Path: pathOf(name), Value: &value})
		if value == "" {
			operations = append(operations, patchOperation{Op: "remove", Path: pathOf(name)})
		}
	}
	patch, err := json.Marshal(operations)
	if err != nil {
		return err
	}
	_, err = c.leases.Patch(ctx, c.name, types.JSONPatchType, patch, metav1.PatchOptions{})
	if isFailedTest(err) {
		return apierrors.NewConflict(coordinationv1.Resource("leases"), c.name, err)
	}
	if err != nil {
		return fmt.Errorf("writing lease %s: %w", c.name, err)
	}
	return nil
}

// isFailedTest reports whether the API server could not apply a JSON patch. Validation and admission also answer 422, but name the object.
func isFailedTest(err error) bool {
	status, ok := errors.AsType[*apierrors.StatusError](err)
	return ok && apierrors.IsInvalid(err) && (status.ErrStatus.Details == nil || status.ErrStatus.Details.Name == "")
}

// Until passes each version of the Lease that a watch shows to see, and an empty Lease after a deletion. It stops the watch when see is
// done or fails, or ctx is done. It returns watchtools.ErrWatchClosed if the watch ends first.
func Until(ctx context.Context, events watch.Interface, see func(*coordinationv1.Lease) (done bool, err error)) error {
	_, err := watchtools.UntilWithoutRetry(ctx, events, func(event watch.Event) (bool, error) {
		lease, isLease := event.Object.(*coordinationv1.Lease)
		switch {
		case !isLease:
			return false, fmt.Errorf("watching the lease: %w", apierrors.FromObject(event.Object))
		case event.Type == watch.Deleted:
			lease = &coordinationv1.Lease{}
		}
		return see(lease)
	})
	return err
}

// Watch watches the Lease for timeoutSeconds. If the Lease exists, the first event has its current state.
func (c *Client) Watch(ctx context.Context, timeoutSeconds int64) (watch.Interface, error) {
	events, err := c.leases.Watch(ctx, metav1.ListOptions{FieldSelector: c.selector(), TimeoutSeconds: &timeoutSeconds})
	if err != nil {
		return nil, fmt.Errorf("watching lease %s: %w", c.name, err)
	}
	return events, nil
}
