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
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/kind/guide"
)

const (
	vipPage = "docs/tasks/kube-vip.md"
	// vipName and vipLease are the names on that page.
	vipName, vipLease = "kube-vip", "plndr-cp-lock"
)

// virtualIP is one election of imitated kube-vips. Its first Pod leads at the start.
type virtualIP struct {
	// name stands for vipName in the manifest and the policy.
	name string
	// plain leaves out the policy, and alone the second Pod. short chooses the timings 5/3/1 s.
	plain, alone, short bool

	first, second *framework.KubeVIP
}

func (v *virtualIP) lease() string {
	if v.name == vipName {
		return vipLease
	}
	return v.name
}

// longestHandOff is how long the address may be on no node after a revocation: the lease duration and 1 s, less the renew deadline, and then
// the revocation's delay after the last renewal, a poll, and slack.
func (v *virtualIP) longestHandOff() time.Duration {
	if v.short {
		return 3*time.Second + time.Second + poll/2 + slack
	}
	return leaseDuration + time.Second - renewDeadline + 2*time.Second + poll + slack
}

// vipSite is a cluster whose administrator follows the section on kube-vip.
type vipSite struct {
	*arena
	user *reader
}

// newVIPSite starts a coordinator on the first node, with the flags and permissions of the static Pod.
func newVIPSite(t *testing.T, cluster *framework.Cluster) vipSite {
	t.Helper()
	a := &arena{TB: t, ctx: t.Context(), cluster: cluster, node: cluster.Nodes[0], ns: metav1.NamespaceSystem}
	a.record(a.ns)
	for _, folder := range []string{"config/crd", "config/static-pod/rbac", "config/static-pod/apiserver-shutdown"} {
		a.must(cluster.ApplyKustomization(a.ctx, folder))
	}
	args, err := framework.StaticPodArgs()
	a.must(err)
	c, err := a.node.StartCoordinator(a.ctx, framework.CoordinatorOptions{
		User: framework.StaticPodUser, Args: slices.Concat(args, patientLock(cluster), []string{"--drain-on-apiserver-shutdown"}),
	})
	a.must(err)
	waitActive(t, a.ctx, c)
	return vipSite{a, newReader(t, a.node, vipPage)}
}

// printed returns the YAML after a sentence of the page, with the names of v.
func (s vipSite) printed(sentence string, v *virtualIP) string {
	s.Helper()
	block, err := s.user.page.Block(sentence, "yaml")
	s.must(err)
	return strings.NewReplacer(vipName, v.name, vipLease, v.lease()).Replace(block)
}

// run starts the static Pod of v on the Node of that name. It talks to the kube-apiserver of server.
func (s vipSite) run(v *virtualIP, node string, server *framework.Node) *framework.KubeVIP {
	s.Helper()
	var manifest corev1.Pod
	s.must(yaml.UnmarshalStrict([]byte(s.printed("Label kube-vip's static Pod", v)), &manifest))
	options := framework.KubeVIPOptions{Pod: framework.NewStaticPod(manifest.Namespace, manifest.Name, node, "v1.2.3"), Lease: v.lease()}
	options.Pod.Labels = manifest.Labels
	options.Pod.Spec.Containers[0].Name = v.name
	options.Pod.Spec.Containers[0].Image = "kube-vip:v1.2.3"
	options.Pod.Spec.Containers[0].Env = append(options.Pod.Spec.Containers[0].Env, corev1.EnvVar{Name: "vip_leasename", Value: v.lease()})
	if v.short {
		options.LeaseDuration = 5 * time.Second
		options.RenewDeadline = 3 * time.Second
		options.RetryPeriod = time.Second
	}
	pod, err := server.RunKubeVIP(s.ctx, options)
	s.must(err)
	return pod
}

// setUp starts the Pods on two Nodes, each with its kube-apiserver, and applies the policies.
func (s vipSite) setUp(first string, firstServer *framework.Node, second string, secondServer *framework.Node, all ...*virtualIP) {
	s.Helper()
	for _, v := range all {
		v.first = s.run(v, first, firstServer)
	}
	var policies []string
	for _, v := range all {
		s.eventually("the address of "+v.name, func() bool { return s.hasAddress(v.first) })
		if !v.alone {
			v.second = s.run(v, second, secondServer)
		}
		if !v.plain {
			policies = append(policies, s.printed("Once every node has the label", v))
		}
	}
	s.user.has("policies.yaml", strings.Join(policies, "---\n"))
	s.user.runs("kubectl apply -f policies.yaml && kubectl wait --for=condition=Ready --timeout=1m -f policies.yaml")
}

// awaitCheck repeats the page's check until it prints what the page shows, with stop in place of the page's kind of stop.
func (s vipSite) awaitCheck(stop string) {
	s.Helper()
	command, shown, err := s.user.page.SessionAfter("Check which warnings")
	s.must(err)
	shown = strings.Replace(shown, v1alpha1.StopByAPIServerShutdown, stop, 1)
	s.eventually("the status "+shown, func() bool { return len(guide.Missing(shown, s.user.runs(command.Text))) == 0 })
}

func (s vipSite) hadAddress(pod *framework.KubeVIP, now time.Time) []framework.Interval {
	s.Helper()
	intervals, err := pod.HadAddress(now)
	s.must(err)
	return intervals
}

func (s vipSite) hasAddress(pod *framework.KubeVIP) bool {
	s.Helper()
	now := time.Now()
	return slices.ContainsFunc(s.hadAddress(pod, now), func(i framework.Interval) bool { return i.End.Equal(now) })
}

// awaitMove waits until the address has moved to the second Pod's node, and returns when it left the first and when it arrived.
func (s vipSite) awaitMove(v *virtualIP) (left, arrived time.Time) {
	s.Helper()
	s.eventually("the move of "+v.name, func() bool { return s.hasAddress(v.second) && !s.hasAddress(v.first) })
	onFirst, onSecond := s.hadAddress(v.first, time.Now()), s.hadAddress(v.second, time.Now())
	if len(onFirst) != 1 || len(onSecond) != 1 {
		s.Fatalf("the address of %s moved more than once: %v, %v", v.name, onFirst, onSecond)
	}
	return onFirst[0].End, onSecond[0].Start
}

// handsOff waits for the move of an adopted address, checks it, and returns for how long no node had the address.
func (s vipSite) handsOff(v *virtualIP, leavesBy time.Time) time.Duration {
	s.Helper()
	left, arrived := s.awaitMove(v)
	away := arrived.Sub(left)
	if left.After(leavesBy) || away < 0 || away > v.longestHandOff() {
		s.Errorf("the address of %s left %s before its node stopped serving, and was away for %s", v.name, leavesBy.Sub(left), away)
	}
	return away
}

// isUndisturbed checks that the Pod has the address, never lost it, and was not revoked.
func (s vipSite) isUndisturbed(v *virtualIP, pod *framework.KubeVIP, node, after string) {
	s.Helper()
	lease, err := s.cluster.Clientset().CoordinationV1().Leases(s.ns).Get(s.ctx, v.lease(), metav1.GetOptions{})
	s.must(err)
	if had := s.hadAddress(pod, time.Now()); len(had) != 1 || !s.hasAddress(pod) || *lease.Spec.HolderIdentity != node {
		s.Errorf("after %s, the holder of %s is %q, and %s had the address in %v", after, v.name, *lease.Spec.HolderIdentity, node, had)
	}
}

// A cordon moves nothing, a killed kube-vip resumes its term, one that is told to stop releases it, and the guard's eviction moves the address.
func TestKubeVIPOnOrdinaryDays(t *testing.T) {
	t.Parallel()
	s := newVIPSite(t, framework.New(t, framework.Options{NoAudit: true}))
	const first, second, guardGrace = "cp-1", "cp-2", 20 * time.Second
	s.addControlPlaneNode(first)
	s.addControlPlaneNode(second)
	guard := framework.NewPod(s.ns, "guard", "1")
	guard.Labels = map[string]string{v1alpha1.GuardLabel: "true"}
	guard.Spec.NodeName = first
	guard.Spec.TerminationGracePeriodSeconds = new(int64(guardGrace.Seconds()))
	s.must(s.cluster.ReportStarted(s.ctx, guard))
	printed, twin, alone := &virtualIP{name: vipName}, &virtualIP{name: "twin", plain: true}, &virtualIP{name: "alone", alone: true}
	killed := []*virtualIP{{name: "killed"}, {name: "killed-twin", plain: true}}
	stopped := []*virtualIP{{name: "stopped"}, {name: "stopped-twin", plain: true}}
	s.setUp(first, s.node, second, s.node, slices.Concat([]*virtualIP{printed, twin, alone}, killed, stopped)...)
	s.awaitCheck(v1alpha1.StopByGuardEviction)
	s.user.sees("v1.2.3", s.user.types("To see the release"))
	s.prints(3, vipPage, "adopt", s.ns+"/"+twin.lease(), "--yes")

	s.user.runs("kubectl cordon " + first)
	for _, v := range stopped {
		// As when its manifest is changed, or in a reboot: no exit is reported, and no container follows soon.
		s.must(v.first.Abandon())
		s.must(v.first.Process().Stop(s.ctx))
	}
	// The second restart comes after a back-off of 10 s, in which fast failover would put the address on both nodes.
	for terms := 2; terms <= 3; terms++ {
		for _, v := range killed {
			s.must(v.first.Process().Crash(s.ctx))
		}
		for _, v := range killed {
			s.eventually("the restart of "+v.name, func() bool {
				return len(s.hadAddress(v.first, time.Now())) == terms || s.hasAddress(v.second)
			})
			if had := s.hadAddress(v.second, time.Now()); len(had) > 0 {
				t.Fatalf("%s: the second node added the address that a killed process had left on the first: %v", v.name, had)
			}
		}
	}
	for _, v := range stopped {
		if left, arrived := s.awaitMove(v); arrived.Sub(left) > poll+slack {
			t.Errorf("%s: the address was away for %s after a release", v.name, arrived.Sub(left))
		}
	}
	s.isUndisturbed(printed, printed.first, first, "a cordon")

	evictedAt := time.Now()
	s.must(s.cluster.Clientset().CoreV1().Pods(s.ns).EvictV1(s.ctx, &policyv1.Eviction{Name: guard.Name}))
	s.handsOff(printed, evictedAt.Add(guardGrace))
	s.isUndisturbed(twin, twin.first, first, "the guard's eviction")
	s.isUndisturbed(alone, alone.first, first, "the guard's eviction")
}

// With both common timings, the address leaves before its node's kube-apiserver does. On the last control-plane node, it stays.
func TestKubeVIPLeavesBeforeItsAPIServerStops(t *testing.T) {
	t.Parallel()
	// Its modules may have to be downloaded.
	if _, err := framework.BuildKubectl(t.Context()); err != nil {
		t.Fatal(err)
	}
	framework.InOwnNetwork(t, addressLeavesInTime)
}

func addressLeavesInTime(t *testing.T) {
	const delay = 20 * time.Second
	delayFlag := "--shutdown-delay-duration=" + delay.String()
	cluster := framework.New(t, framework.Options{Nodes: 2, NoAudit: true, APIServerArgs: []string{delayFlag, "--endpoint-reconciler-type=lease"}})
	stays, stops := cluster.Nodes[0], cluster.Nodes[1]
	s := newVIPSite(t, cluster)
	for _, node := range cluster.Nodes {
		node.APIServer.SetRestart(false)
		s.addControlPlaneNode(node.Name)
		mirror := framework.NewStaticPod(s.ns, "kube-apiserver", node.Name, node.Binaries().KubernetesVersion)
		mirror.Spec.TerminationGracePeriodSeconds = nil
		mirror.Spec.Containers[0].Command = []string{"kube-apiserver", delayFlag, "--advertise-address=" + node.APIServer.Host()}
		s.must(cluster.ReportStarted(s.ctx, mirror))
	}
	printed, twin := &virtualIP{name: vipName}, &virtualIP{name: "twin", plain: true}
	short, shortTwin := &virtualIP{name: "short", short: true}, &virtualIP{name: "short-twin", short: true, plain: true}
	s.setUp(stops.Name, stops, stays.Name, stays, printed, twin, short, shortTwin)
	s.awaitCheck(v1alpha1.StopByAPIServerShutdown)

	leaver := printed.first.Process()
	stoppedAt := time.Now().Add(delay)
	s.must(stops.APIServer.Signal(syscall.SIGTERM))
	for _, pair := range [][2]*virtualIP{{short, shortTwin}, {printed, twin}} {
		ours := s.handsOff(pair[0], stoppedAt)
		_, arrived := s.awaitMove(pair[1])
		plain := arrived.Sub(stoppedAt)
		t.Logf("%s had no kube-apiserver for %s, and its plain twin for %s", pair[0].name, ours, plain)
		// With short timings, the two differ by less than a poll.
		if ours >= plain && !pair[0].short {
			t.Errorf("the address had no kube-apiserver for %s, and under plain election for %s", ours, plain)
		}
	}
	if leaver.ExitError() != nil || printed.first.Process() == leaver {
		t.Errorf("the leader should have exited with 0, and been restarted with the same identity; its exit: %v", leaver.ExitError())
	}

	s.must(stays.APIServer.Signal(syscall.SIGTERM))
	// A revocation would come after the quiet period and one renewal.
	s.observe(time.Second + 2*time.Second + slack)
	s.isUndisturbed(printed, printed.second, stays.Name, "the only kube-apiserver's announcement")
	s.isUndisturbed(short, short.second, stays.Name, "the only kube-apiserver's announcement")
	for _, node := range cluster.Nodes {
		s.must(node.APIServer.Kill(s.ctx))
	}
}
