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

package main

import (
	"errors"
	"os"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/yaml"
)

const (
	withGuard = "--set=pods.enabled=true,guard.enabled=true"
	guardID   = "Deployment kube-system/lease-coordinator-guard"
)

func TestGuardValuesTakeEffect(t *testing.T) {
	got := rendered(t, committed, withGuard, "--set=guard.replicas=1,guard.image=example.com/idle:v1,guard.sleepSeconds=35,guard.tolerations[0].key=mine")[guardID]
	for _, want := range []string{"replicas: 1\n", "image: example.com/idle:v1\n", "seconds: 35\n", "terminationGracePeriodSeconds: 40\n", "key: mine\n"} {
		if !strings.Contains(got, want) {
			t.Errorf("want %q in\n%s", want, got)
		}
	}
}

func TestGuardIsNoCoordinator(t *testing.T) {
	objects := rendered(t, committed, withGuard, "--set=tolerations[0].operator=Exists,podLabels.a=b,nodeSelector.c=d,replicaCount=5")
	if byDefault := rendered(t, committed, withGuard)[guardID]; objects[guardID] != byDefault {
		t.Errorf("the coordinator's values change the guard:\n%s", objects[guardID])
	}
	var coordinator, guard appsv1.Deployment
	err := errors.Join(yaml.Unmarshal([]byte(objects["Deployment "+namespace+"/lease-coordinator"]), &coordinator), yaml.Unmarshal([]byte(objects[guardID]), &guard))
	if err != nil {
		t.Fatal(err)
	}
	if labels.SelectorFromSet(coordinator.Spec.Selector.MatchLabels).Matches(labels.Set(guard.Spec.Template.Labels)) {
		t.Errorf("the coordinator's selector matches the guard's labels %v", guard.Spec.Template.Labels)
	}
}

// helm upgrade --reuse-values renders this chart with the defaults of the installed one.
func TestGuardWithTheValuesOfAnEarlierChart(t *testing.T) {
	chart := t.TempDir()
	var values map[string]any
	text, err := os.ReadFile(committed + "/values.yaml")
	if err := errors.Join(err, os.CopyFS(chart, os.DirFS(committed)), yaml.Unmarshal(text, &values)); err != nil {
		t.Fatal(err)
	}
	delete(values, "guard")
	text, err = yaml.Marshal(values)
	if err := errors.Join(err, os.WriteFile(chart+"/values.yaml", text, 0o600)); err != nil {
		t.Fatal(err)
	}
	compare(t, rendered(t, chart), rendered(t, committed))
	compare(t, rendered(t, chart, withGuard), rendered(t, committed, withGuard))
}
