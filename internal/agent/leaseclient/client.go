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
	"fmt"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	typedcoordinationv1 "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/rest"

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

// AnyVersion makes Annotate write regardless of the Lease's resourceVersion.
const AnyVersion = ""

// Annotate sets annotations, and removes those with an empty value. It returns a conflict if the Lease has another resourceVersion.
func (c *Client) Annotate(ctx context.Context, resourceVersion string, changes protocol.Notes) error {
	annotations := map[string]*string{}
	for name, value := range changes {
		annotations[name] = nil
		if value != "" {
			annotations[name] = &value
		}
	}
	metadata := map[string]any{"annotations": annotations}
	if resourceVersion != AnyVersion {
		metadata["resourceVersion"] = resourceVersion
	}
	patch, err := json.Marshal(map[string]any{"metadata": metadata})
	if err != nil {
		return err
	}
	if _, err = c.leases.Patch(ctx, c.name, types.MergePatchType, patch, metav1.PatchOptions{}); err != nil {
		return fmt.Errorf("writing lease %s: %w", c.name, err)
	}
	return nil
}

// Watch watches the Lease for timeoutSeconds. If the Lease exists, the first event has its current state.
func (c *Client) Watch(ctx context.Context, timeoutSeconds int64) (watch.Interface, error) {
	events, err := c.leases.Watch(ctx, metav1.ListOptions{FieldSelector: c.selector(), TimeoutSeconds: &timeoutSeconds})
	if err != nil {
		return nil, fmt.Errorf("watching lease %s: %w", c.name, err)
	}
	return events, nil
}
