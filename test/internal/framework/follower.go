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
	"errors"
	"fmt"
	"strings"
	"time"

	coordinationv1beta1 "k8s.io/api/coordination/v1beta1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// follower keeps up with one resource in one namespace through whichever
// kube-apiserver is there.
type follower struct {
	r       *Recorder
	kind    string // as in Event.Object
	ns      string
	sources []source // by node
	version string
}

// unservedInterval is how often it is looked whether a resource has come to be
// served.
const unservedInterval = time.Second

// source is where a node's kube-apiserver has the objects that are followed.
type source struct {
	list  func(context.Context) (runtime.Object, error)
	watch func(context.Context, metav1.ListOptions) (watch.Interface, error)
}

// firstListTimeout bounds the first attempt of a list. The second has no bound of its own, because the list may just be long.
const firstListTimeout = 10 * time.Second

// listWithRetry repeats a list that gets no answer. With etcd 3.4, a read of a new custom resource can hang while others are served.
func (s source) listWithRetry(ctx context.Context) (runtime.Object, error) {
	attempt, cancel := context.WithTimeout(ctx, firstListTimeout)
	defer cancel()
	list, err := s.list(attempt)
	if timedOut := err != nil && attempt.Err() != nil && ctx.Err() == nil; timedOut {
		return s.list(ctx)
	}
	return list, err
}

func (r *Recorder) followers(ns string, nodes []*Node) []*follower {
	leases := &follower{r: r, kind: leaseKind, ns: ns}
	native := &follower{r: r, kind: candidateKind, ns: ns}
	ours := &follower{r: r, kind: ourCandidateKind, ns: ns}
	for _, n := range nodes {
		cfg := rest.CopyConfig(n.Config())
		cfg.UserAgent = "e2e-recorder"
		cs := kubernetes.NewForConfigOrDie(cfg)
		leases.sources = append(leases.sources, source{
			list: func(ctx context.Context) (runtime.Object, error) {
				return cs.CoordinationV1().Leases(ns).List(ctx, metav1.ListOptions{})
			},
			watch: func(ctx context.Context, o metav1.ListOptions) (watch.Interface, error) {
				return cs.CoordinationV1().Leases(ns).Watch(ctx, o)
			},
		})
		native.sources = append(native.sources, source{
			list: func(ctx context.Context) (runtime.Object, error) {
				return cs.CoordinationV1beta1().LeaseCandidates(ns).List(ctx, metav1.ListOptions{})
			},
			watch: func(ctx context.Context, o metav1.ListOptions) (watch.Interface, error) {
				return cs.CoordinationV1beta1().LeaseCandidates(ns).Watch(ctx, o)
			},
		})
		ours.sources = append(ours.sources, ourCandidates(cfg, ns))
	}
	return []*follower{leases, native, ours}
}

// ourCandidates is where a kube-apiserver has the LeaseCandidates of our group.
// They are shown as native ones, whose spec is the same.
func ourCandidates(cfg *rest.Config, ns string) source {
	client := dynamic.NewForConfigOrDie(cfg).Resource(v1alpha1.SchemeGroupVersion.WithResource("leasecandidates")).Namespace(ns)
	asNative := func(o *unstructured.Unstructured) (*coordinationv1beta1.LeaseCandidate, error) {
		var ours v1alpha1.LeaseCandidate
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(o.Object, &ours); err != nil {
			return nil, fmt.Errorf("decoding candidate %s: %w", o.GetName(), err)
		}
		return &coordinationv1beta1.LeaseCandidate{ObjectMeta: ours.ObjectMeta, Spec: coordinationv1beta1.LeaseCandidateSpec(ours.Spec)}, nil
	}
	return source{
		list: func(ctx context.Context) (runtime.Object, error) {
			list, err := client.List(ctx, metav1.ListOptions{})
			if err != nil {
				return nil, err
			}
			native := &coordinationv1beta1.LeaseCandidateList{ResourceVersion: list.GetResourceVersion()}
			for i := range list.Items {
				o, err := asNative(&list.Items[i])
				if err != nil {
					return nil, err
				}
				native.Items = append(native.Items, *o)
			}
			return native, nil
		},
		watch: func(ctx context.Context, o metav1.ListOptions) (watch.Interface, error) {
			w, err := client.Watch(ctx, o)
			if err != nil {
				return nil, err
			}
			return watch.Filter(w, func(e watch.Event) (watch.Event, bool) {
				// What cannot be decoded stays as it is, which is reported.
				if object, ok := e.Object.(*unstructured.Unstructured); ok && e.Type != watch.Error {
					if o, err := asNative(object); err == nil {
						e.Object = o
					}
				}
				return e, true
			}), nil
		},
	}
}

// begin learns the state at the start, from the first node that answers. It
// fails with NotFound if there is no such resource, which follow waits for.
func (f *follower) begin(ctx context.Context) error {
	var errs []error
	for _, from := range f.sources {
		err := f.relist(ctx, from, true)
		if err == nil {
			return nil
		}
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

// relist brings the known state up to date. Of several writes missed in
// between only the sum is seen.
func (f *follower) relist(ctx context.Context, from source, initial bool) error {
	list, err := from.listWithRetry(ctx)
	if err != nil {
		return fmt.Errorf("listing %ss: %w", f.kind, err)
	}
	present := map[string]bool{}
	err = meta.EachListItem(list, func(o runtime.Object) error {
		object := o.(metav1.Object)
		present[objectKey(f.kind, object.GetNamespace(), object.GetName())] = true
		f.r.observe(f.kind, object, false, initial)
		return nil
	})
	if err != nil {
		return fmt.Errorf("listing %ss: %w", f.kind, err)
	}
	for _, object := range f.r.known(f.kind, f.ns) {
		if !present[objectKey(f.kind, object.GetNamespace(), object.GetName())] {
			f.r.observe(f.kind, object, true, false)
		}
	}
	accessor, err := meta.ListAccessor(list)
	if err != nil {
		return fmt.Errorf("listing %ss: %w", f.kind, err)
	}
	f.version = accessor.GetResourceVersion()
	return nil
}

func (r *Recorder) known(kind, ns string) []metav1.Object {
	r.mu.Lock()
	defer r.mu.Unlock()
	var objects []metav1.Object
	for key, object := range r.objects {
		if strings.HasPrefix(key, kind+"/") && (ns == metav1.NamespaceAll || object.GetNamespace() == ns) {
			objects = append(objects, object)
		}
	}
	return objects
}

// follow watches until ctx ends. resourceVersions are etcd's, so a watch that
// broke can be continued at any other kube-apiserver without a gap.
func (f *follower) follow(ctx context.Context) {
	for i := 0; ctx.Err() == nil; i++ {
		node, from := f.r.cluster.Nodes[i%len(f.sources)], f.sources[i%len(f.sources)]
		var err error
		if f.version != "" {
			err = f.watchOnce(ctx, node, from)
		}
		if f.version == "" || apierrors.IsResourceExpired(err) || apierrors.IsGone(err) {
			err = f.relist(ctx, from, false)
		}
		if err == nil {
			continue
		}
		wait := pollInterval
		if apierrors.IsNotFound(err) {
			f.version, wait = "", unservedInterval
		}
		pause := time.NewTimer(wait)
		select {
		case <-pause.C:
		case <-ctx.Done():
			pause.Stop()
		}
	}
}

func (f *follower) watchOnce(ctx context.Context, node *Node, from source) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	// A frozen kube-apiserver keeps its connections open and says nothing.
	defer f.r.cluster.bus.onFreeze(node.APIServer.Name(), cancel)()
	w, err := from.watch(ctx, metav1.ListOptions{ResourceVersion: f.version, AllowWatchBookmarks: true})
	if err != nil {
		return err
	}
	defer w.Stop()
	for event := range w.ResultChan() {
		if event.Type == watch.Error {
			return apierrors.FromObject(event.Object)
		}
		object, ok := event.Object.(metav1.Object)
		if !ok {
			return fmt.Errorf("watching %ss: unexpected %T", f.kind, event.Object)
		}
		f.version = object.GetResourceVersion()
		if event.Type != watch.Bookmark {
			f.r.observe(f.kind, object, event.Type == watch.Deleted, false)
		}
	}
	return nil
}

// AnyVersion begins a watch with what kube-apiserver's cache has. Without a resourceVersion, the cache first has to catch up with etcd,
// which times out for a resource that nobody writes if etcd is as old as conda-forge's.
const AnyVersion = "0"
