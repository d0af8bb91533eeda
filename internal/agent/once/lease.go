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

package once

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/types"
	typedcoordinationv1 "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/rest"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/kube/httpclient"
)

const (
	// answerTimeout is for one request, except for a watch.
	answerTimeout = 2500 * time.Millisecond
	// pause is the time between two attempts if one fails.
	pause = 200 * time.Millisecond
	// watchTimeout is for one watch. If its connection has died unnoticed, the next one tells what was missed.
	watchTimeout = time.Minute
)

// lease is the Lease, as far as it says what has run. All requests are such that a candidate's rights suffice for them.
type lease struct {
	leases typedcoordinationv1.LeaseInterface
	name   string
}

func connect(config *rest.Config, namespace, name string) (*lease, error) {
	config = rest.CopyConfig(config)
	config.QPS, config.RateLimiter = -1, nil
	config.UserAgent = "lease-coordinator-once"
	if config.Transport == nil {
		// With HTTP/2, whatever comes after a request that hangs would hang with it.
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
	return &lease{client.Leases(namespace), name}, nil
}

func (l *lease) selector() string {
	return fields.OneTermEqualSelector("metadata.name", l.name).String()
}

// read returns all records, and the version of the Lease; "" if there is none.
func (l *lease) read(ctx context.Context) (records, string, error) {
	list, err := l.leases.List(ctx, metav1.ListOptions{FieldSelector: l.selector()})
	if err != nil {
		return nil, "", fmt.Errorf("reading lease %s: %w", l.name, err)
	}
	if len(list.Items) == 0 {
		return records{}, "", nil
	}
	there := &list.Items[0]
	all, err := parse(there.Annotations[v1alpha1.OnceAnnotation])
	return all, there.ResourceVersion, err
}

// change changes the record of a key by compare-and-swap, and returns it. It tries until ctx is done, or nothing would change.
func (l *lease) change(ctx context.Context, key string, next func(record) (record, error)) (record, error) {
	for {
		changed, err := l.try(ctx, key, next)
		switch {
		case apierrors.IsConflict(err):
			continue
		case err == nil, errors.Is(err, errLater), errors.Is(err, errUnreadable), apierrors.IsForbidden(err), apierrors.IsInvalid(err):
			return changed, err
		}
		if sleep(ctx, pause) != nil {
			return changed, err
		}
	}
}

func (l *lease) try(ctx context.Context, key string, next func(record) (record, error)) (record, error) {
	ctx, cancel := context.WithTimeout(ctx, answerTimeout)
	defer cancel()
	all, version, err := l.read(ctx)
	if err != nil {
		return record{}, err
	}
	if version == "" {
		return record{}, fmt.Errorf("lease %s is gone", l.name)
	}
	former := all[key]
	changed, err := next(former)
	if err != nil || changed == former {
		return changed, err
	}
	patch, err := json.Marshal(map[string]any{"metadata": map[string]any{
		"resourceVersion": version, "annotations": map[string]string{v1alpha1.OnceAnnotation: all.with(key, changed)},
	}})
	if err != nil {
		return record{}, err
	}
	if _, err = l.leases.Patch(ctx, l.name, types.MergePatchType, patch, metav1.PatchOptions{}); err != nil {
		return record{}, fmt.Errorf("writing lease %s: %w", l.name, err)
	}
	return changed, nil
}

// follow calls see with the record of a key as it is, and whenever the Lease changes, until see returns false. It returns nil then,
// and otherwise why it cannot go on.
func (l *lease) follow(ctx context.Context, key string, see func(record) bool) error {
	ctx, cancel := context.WithTimeout(ctx, watchTimeout+answerTimeout)
	defer cancel()
	seconds := int64(watchTimeout / time.Second)
	// Without a version, a watch begins with what is there.
	watch, err := l.leases.Watch(ctx, metav1.ListOptions{FieldSelector: l.selector(), TimeoutSeconds: &seconds})
	if err != nil {
		return fmt.Errorf("watching lease %s: %w", l.name, err)
	}
	defer watch.Stop()
	for event := range watch.ResultChan() {
		there, ok := event.Object.(*coordinationv1.Lease)
		if !ok {
			return fmt.Errorf("watching lease %s: %w", l.name, apierrors.FromObject(event.Object))
		}
		all, err := parse(there.Annotations[v1alpha1.OnceAnnotation])
		if err != nil {
			return err
		}
		if !see(all[key]) {
			return nil
		}
	}
	return errWatchEnded
}

var errWatchEnded = errors.New("the watch has ended")

func sleep(ctx context.Context, d time.Duration) error {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
