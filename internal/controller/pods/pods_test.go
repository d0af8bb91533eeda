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

package pods

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/tools/cache"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// A bad selector, or too many adoptions, harm no other lease.
func TestAdoptions(t *testing.T) {
	selections := map[types.NamespacedName]protocol.PodSelection{}
	adopt := func(namespace, name, selector string) {
		selections[types.NamespacedName{Namespace: namespace, Name: name}] = protocol.PodSelection{Selector: selector}
	}
	for i := range maxPerNamespace + 1 {
		adopt("a", fmt.Sprintf("%03d", i), "app=web")
	}
	adopt("b", "good", "app=web")
	adopt("b", "invalid", "app in")
	adopt("b", "blank", " ")
	problems := map[string]string{"a/100": "more than 100", "b/invalid": "invalid selector", "b/blank": "is empty"}
	all := judge(selections)
	if len(all) != maxPerNamespace+4 {
		t.Errorf("%d adoptions", len(all))
	}
	for a := range all {
		if want := problems[a.key.String()]; (a.Problem == "") != (want == "") || !strings.Contains(a.Problem, want) {
			t.Errorf("%s: problem %q, want %q", a.key, a.Problem, want)
		}
	}
}

// What is dropped to save memory must not turn an ambiguous Pod into a clear one.
func TestCompactKeepsAmbiguity(t *testing.T) {
	copied := []corev1.EnvVar{{Name: "OTHER"}, {Name: protocol.ContainerVariable, Value: "main"}}
	debug := corev1.EphemeralContainer{EphemeralContainerCommon: corev1.EphemeralContainerCommon{Name: "debug", Env: copied}}
	for name, spec := range map[string]corev1.PodSpec{
		"a second container": {Containers: []corev1.Container{{Name: "main"}, {Name: "reports", Env: copied}}},
		"a debug container":  {Containers: []corev1.Container{{Name: "main"}}, EphemeralContainers: []corev1.EphemeralContainer{debug}},
	} {
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{UID: "uid", Labels: map[string]string{v1alpha1.CandidateLabel: "true"}}, Spec: spec}
		lease := protocol.Lease{Holder: "a", Acquired: 1, Renewed: 2, HolderPod: "a web uid main"}
		if _, got := podinfo.HolderContainer(lease, compact(pod)); got != podinfo.ContainerAmbiguous {
			t.Errorf("%s: got %q", name, got)
		}
	}
}

func TestMirrorRecovers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pod := func(name string) corev1.Pod {
			return corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: name, ResourceVersion: "1"}}
		}
		lists, events, shown := [][]corev1.Pod{nil, {pod("a"), pod("b")}, {pod("c")}}, make(chan watch.Event), make(chan string)
		m := mirror[*corev1.Pod, string]{
			convert: (*corev1.Pod).GetName,
			changed: func(all map[types.NamespacedName]string, names []types.NamespacedName) {
				shown <- fmt.Sprint(slices.Sorted(maps.Values(all)), names)
			},
			refused: func(error) { shown <- "refused" },
		}
		go m.run(t.Context(), &cache.ListWatch{
			ListWithContextFunc: func(context.Context, metav1.ListOptions) (runtime.Object, error) {
				list := &corev1.PodList{Items: lists[0]}
				if lists = lists[1:]; list.Items == nil {
					return nil, apierrors.NewForbidden(corev1.Resource("pods"), "", nil)
				}
				return list, nil
			},
			WatchFuncWithContext: func(_ context.Context, o metav1.ListOptions) (watch.Interface, error) {
				if o.SendInitialEvents != nil {
					return nil, apierrors.NewBadRequest("no streaming lists")
				}
				return watch.NewProxyWatcher(events), nil
			},
		}, &corev1.Pod{})
		expect := func(want string) {
			t.Helper()
			began := time.Now()
			if got := <-shown; got != want || time.Since(began) > 2*retryPeriod {
				t.Errorf("shown %s after %s, want %s", got, time.Since(began), want)
			}
		}
		expect("refused")
		expect("[a b] [/a /b]")
		events <- watch.Event{Type: watch.Deleted, Object: new(pod("a"))}
		expect("[b] [/a]")
		events <- watch.Event{Type: watch.Error, Object: &apierrors.NewResourceExpired("too old").ErrStatus}
		expect("[c] [/b /c]")
	})
}
