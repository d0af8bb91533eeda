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

package checks

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election/leadership"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
	"github.com/lease-coordinator/coordinator/internal/strategy/cel"
)

func orPanic[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func strategyFlags(texts ...string) func(*Facts) {
	var overrides []strategy.Override
	for _, text := range texts {
		overrides = append(overrides, orPanic(strategy.ParseOverride(text)))
	}
	return func(f *Facts) { f.Settings.Overrides = orPanic(strategy.NewOverrides(overrides, nil)) }
}

// customStrategy gives apps/job a strategy in CEL.
func customStrategy(eligible string, prefer ...string) func(*Facts) {
	s := orPanic(cel.Compile(cel.Definition{Name: "example.com/S", Eligible: eligible, Prefer: prefer}, field.NewPath("s")))
	return all(gateOffFacts, strategyFlags("job=example.com/S"), func(f *Facts) {
		f.Settings.Strategies = orPanic(strategy.NewRegistry(append(strategy.BuiltIn(), s)...))
	})
}

func otherLease(name, holder string, age time.Duration) func(*Facts) {
	return func(f *Facts) { f.Leases.List = append(f.Leases.List, newLease("apps", name, holder, age)) }
}

// termsEnded gives apps/job three terms that have ended for that reason, that far apart.
func termsEnded(reason string, apart time.Duration) func(*Facts) {
	var terms []v1alpha1.LeaseTerm
	for ago := apart; ago <= 3*apart; ago += apart {
		terms = append(terms, v1alpha1.LeaseTerm{Holder: "n2", Ended: new(metav1.NewMicroTime(now.Add(-ago))), EndReason: reason})
	}
	return func(f *Facts) {
		f.Histories.Terms = map[types.NamespacedName][]v1alpha1.LeaseTerm{{Namespace: "apps", Name: "job"}: terms}
	}
}

func handles(namespaces ...string) func(*Facts) {
	return func(f *Facts) { f.Namespaces = namespaces }
}

// fileAdopts adopts a lease of apps with the selector app=orders. That namespace has one Pod, of the given app.
func fileAdopts(lease, app string, changes ...func(*corev1.Pod)) func(*Facts) {
	pod := &corev1.Pod{
		Namespace: "apps", Name: app + "-0", Labels: map[string]string{"app": app},
		Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}},
	}
	for _, change := range changes {
		change(pod)
	}
	return func(f *Facts) {
		f.Settings.Adopted = map[types.NamespacedName]protocol.PodSelection{{Namespace: "apps", Name: lease}: {Selector: "app=orders"}}
		f.Workloads = map[string]*leadership.Workloads{}
		for _, namespace := range f.NamespacesInDoubt() {
			f.Workloads[namespace] = &leadership.Workloads{Pods: []*corev1.Pod{pod}}
		}
	}
}
