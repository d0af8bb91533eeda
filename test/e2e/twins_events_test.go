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

package e2e

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// twinRelease is a version of a twin's program.
type twinRelease string

const (
	firstRelease  twinRelease = "1.0.0"
	nextRelease   twinRelease = "1.1.0"
	brokenRelease twinRelease = "1.2.0"
	hungRelease   twinRelease = "1.3.0"
	lastRelease   twinRelease = "1.4.0"
)

// fault returns what the release's program does wrong at its start, or "".
func (r twinRelease) fault() string {
	return map[twinRelease]string{brokenRelease: "exits", hungRelease: "hangs"}[r]
}

// versionLabel has a Pod's release.
const versionLabel = "app.kubernetes.io/version"

// rolloutResult is what kubectl rollout status makes of a workload.
type rolloutResult string

const (
	rolloutUnderWay rolloutResult = "under way"
	rolloutComplete rolloutResult = "complete"
	rolloutStopped  rolloutResult = "stopped"
)

// brokenDeadline is how long a broken rollout may go without progress, beyond minReadySeconds. A broken container restarts twice in it.
const brokenDeadline = 25 * time.Second

// install creates the twin's Nodes and objects, and waits until it serves.
func (w *twin) install(ctx context.Context) (rolloutResult, error) {
	// Each Pod has a Node to itself, so that a drain hits one replica. Two get cordoned, and terminating, surging and added Pods need Nodes too.
	if err := w.prepare(ctx, w.replicas+6); err != nil {
		return "", err
	}
	if err := w.client.Create(ctx, w.workloadOf(firstRelease)); err != nil {
		return "", err
	}
	return w.settle(ctx)
}

// prepare creates the twin's Nodes, and all its objects but the workload.
func (w *twin) prepare(ctx context.Context, nodes int32) error {
	for i := range nodes {
		if err := w.kubelets.AddNode(ctx, fmt.Sprint(w.namespace, "-", i), w.nodeLabels()); err != nil {
			return err
		}
	}
	for _, object := range w.objects {
		object = object.DeepCopyObject().(client.Object)
		object.SetNamespace(w.namespace)
		if binding, ok := object.(*rbacv1.RoleBinding); ok {
			// As kustomize does for another namespace. The accounts' names stay.
			for i := range binding.Subjects {
				binding.Subjects[i].Namespace = w.namespace
			}
		}
		if err := w.client.Create(ctx, object); err != nil {
			return err
		}
	}
	return nil
}

func (w *twin) nodeLabels() map[string]string { return map[string]string{"twin": w.namespace} }

// workloadOf returns the Deployment or StatefulSet of a release.
func (w *twin) workloadOf(release twinRelease) client.Object {
	spec := w.deployment.Spec.DeepCopy()
	spec.Replicas = &w.replicas
	pod := &spec.Template
	pod.Labels[versionLabel] = string(release)
	pod.Spec.NodeSelector = w.nodeLabels()
	pod.Spec.Affinity = &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{
		RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{{LabelSelector: spec.Selector, TopologyKey: corev1.LabelHostname}},
	}}
	program := &pod.Spec.Containers[0]
	image, _, _ := strings.Cut(program.Image, ":")
	program.Image = image + ":" + string(release)
	program.Env = slices.DeleteFunc(program.Env, func(v corev1.EnvVar) bool { return v.Name == "VERSION" })
	program.Env = append(program.Env, corev1.EnvVar{Name: "VERSION", Value: string(release)})
	if release.fault() != "" {
		program.Env = append(program.Env, corev1.EnvVar{Name: "FAULT", Value: release.fault()})
		spec.ProgressDeadlineSeconds = new(spec.MinReadySeconds + int32(brokenDeadline/time.Second))
	}
	meta := metav1.ObjectMeta{Namespace: w.namespace, Name: w.deployment.Name}
	if w.statefulSet {
		return &appsv1.StatefulSet{ObjectMeta: meta, Spec: appsv1.StatefulSetSpec{Replicas: spec.Replicas, Selector: spec.Selector, Template: *pod}}
	}
	return &appsv1.Deployment{ObjectMeta: meta, Spec: *spec}
}

// deploy replaces the workload's spec with that of a release.
func (w *twin) deploy(ctx context.Context, release twinRelease) error {
	workload := w.workloadOf(release)
	err := w.client.Update(ctx, workload)
	w.generation = workload.GetGeneration()
	return err
}

func (w *twin) rollOut(ctx context.Context, release twinRelease) (rolloutResult, error) {
	if err := w.deploy(ctx, release); err != nil {
		return "", err
	}
	return w.settle(ctx)
}

func (w *twin) rollOutBroken(ctx context.Context) (result rolloutResult, err error) {
	if err := w.deploy(ctx, brokenRelease); err != nil {
		return "", err
	}
	err = w.await(ctx, "the rollout to end", func(now twinSample) bool {
		result = w.rolloutIn(now)
		return result != rolloutUnderWay
	})
	return result, err
}

// hangTime is how long a release that hangs is watched. It is longer than a trial, and shorter than any liveness probe waits.
const hangTime = 40 * time.Second

func (w *twin) rollOutHung(ctx context.Context) (result rolloutResult, err error) {
	if err := w.deploy(ctx, hungRelease); err != nil {
		return "", err
	}
	began := time.Now()
	err = w.await(ctx, "the release to hang", func(now twinSample) bool {
		if result = w.rolloutIn(now); result == rolloutUnderWay {
			// A StatefulSet has no deadline.
			result = rolloutStopped
		}
		return now.at.Sub(began) >= hangTime
	})
	return result, err
}

// rollOutAndScale adds a replica once a Pod of the new release runs, as an autoscaler might. A Deployment may give it to the old release.
func (w *twin) rollOutAndScale(ctx context.Context) (rolloutResult, error) {
	if err := w.deploy(ctx, lastRelease); err != nil {
		return "", err
	}
	err := w.await(ctx, "a Pod of the new release to run", func(now twinSample) bool {
		return slices.ContainsFunc(now.pods, func(pod corev1.Pod) bool {
			return pod.Labels[versionLabel] == string(lastRelease) && pod.Status.Phase == corev1.PodRunning
		})
	})
	if err != nil {
		return "", err
	}
	w.replicas++
	return w.rollOut(ctx, lastRelease)
}

func (w *twin) undoBroken(ctx context.Context) (rolloutResult, error) {
	if err := w.deploy(ctx, firstRelease); err != nil {
		return "", err
	}
	if w.statefulSet {
		// A StatefulSet waits for its broken Pod for ever. Kubernetes' manual says to delete it, under "Forced rollback".
		if err := w.await(ctx, "the controller to see the rollback", func(now twinSample) bool { return now.observed >= w.generation }); err != nil {
			return "", err
		}
		for _, broken := range []twinRelease{brokenRelease, hungRelease} {
			if err := w.client.DeleteAllOf(ctx, &corev1.Pod{}, client.InNamespace(w.namespace), client.MatchingLabels{versionLabel: string(broken)}); err != nil {
				return "", err
			}
		}
	}
	return w.settle(ctx)
}

// crash kills the program of the replica that works.
func (w *twin) crash(ctx context.Context) (rolloutResult, error) {
	victim, err := w.workingPod(ctx)
	if err != nil {
		return "", err
	}
	if err := w.kubelets.Crash(victim, victim.Spec.Containers[0].Name); err != nil {
		return "", err
	}
	err = w.await(ctx, "the container to restart", func(now twinSample) bool {
		return slices.ContainsFunc(now.pods, func(pod corev1.Pod) bool { return pod.UID == victim.UID && restartsOf(&pod) > restartsOf(victim) })
	})
	if err != nil {
		return "", err
	}
	return w.settle(ctx)
}

// drain cordons the Node of the replica that works, and evicts that replica after a delay.
func (w *twin) drain(ctx context.Context, delay time.Duration) (rolloutResult, error) {
	victim, err := w.workingPod(ctx)
	if err != nil {
		return "", err
	}
	node := &corev1.Node{Name: victim.Spec.NodeName}
	cordon := w.client.Patch(ctx, node, client.RawPatch(types.MergePatchType, []byte(`{"spec":{"unschedulable":true}}`)))
	cordoned := time.Now()
	waited := w.await(ctx, "the time to evict", func(twinSample) bool { return time.Since(cordoned) >= delay })
	if err := errors.Join(cordon, waited, w.client.SubResource("eviction").Create(ctx, victim, &policyv1.Eviction{})); err != nil {
		return "", err
	}
	err = w.await(ctx, "the Pod to go", func(now twinSample) bool {
		return !slices.ContainsFunc(now.pods, func(pod corev1.Pod) bool { return pod.UID == victim.UID })
	})
	if err != nil {
		return "", err
	}
	return w.settle(ctx)
}

func (w *twin) workingPod(ctx context.Context) (pod *corev1.Pod, err error) {
	err = w.await(ctx, "a replica to work", func(now twinSample) bool {
		pod = now.working
		return pod != nil
	})
	return pod.DeepCopy(), err
}

// settle waits until the rollout is complete, and all has been well for longer than a kubelet takes to report that it is not.
func (w *twin) settle(ctx context.Context) (rolloutResult, error) {
	const calm = 2 * time.Second
	var troubled time.Time
	return rolloutComplete, w.await(ctx, "all replicas to be ready, and one to work", func(now twinSample) bool {
		allReady := len(now.pods) == int(w.replicas) && !slices.ContainsFunc(now.pods, func(pod corev1.Pod) bool { return !containersReady(&pod) })
		serves := now.answered && now.working != nil
		if troubled.IsZero() || w.rolloutIn(now) != rolloutComplete || !allReady || !serves || !now.policyHasLeader {
			troubled = now.at
		}
		return now.at.Sub(troubled) >= calm
	})
}

func (w *twin) rolloutIn(now twinSample) rolloutResult {
	if now.observed < w.generation {
		return rolloutUnderWay
	}
	return now.rollout
}

// await waits for a sample that meets a condition.
func (w *twin) await(ctx context.Context, what string, is func(twinSample) bool) error {
	// A rollout may take minReadySeconds for each replica.
	ctx, cancel := context.WithTimeout(ctx, 2*patience)
	defer cancel()
	var now twinSample
	err := framework.WaitFor(ctx, what+" in "+w.namespace, func(context.Context) (bool, error) {
		now = w.latestSample()
		return is(now), nil
	})
	if err != nil {
		return fmt.Errorf("%w; at last: %s", err, now)
	}
	return nil
}
