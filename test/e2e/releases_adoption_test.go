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
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
	"uuid"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/lease-coordinator/coordinator/test/e2e/compatibility"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/kind/guide"
)

const (
	// adoptedLeaseDuration is client-go's default.
	adoptedLeaseDuration = 15 * time.Second
	// A replica that polls at eagerRetry usually finds a free Lease before one that polls at calmRetry.
	calmRetry  = time.Second
	eagerRetry = 100 * time.Millisecond
)

// adoptsController adopts an unmodified client-go controller, crashes its leader, and hands off. The replicas' own stamps say who worked.
func adoptsController(t *testing.T, binaries *framework.Binaries) {
	a := newArenaOn(t, framework.New(t, framework.Options{Binaries: binaries, NoLeaseCandidateAPI: true}))
	installsAsPrinted(t, a)
	a.createAll(&rbacv1.RoleBinding{
		Namespace: a.ns, Name: "leader-election",
		RoleRef:  rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "e2e-candidate"},
		Subjects: []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Namespace: a.ns, Name: "default"}},
	})
	set := a.createDeployment("web")
	firstPod := newPodOf(set, "-a")
	first := startPlainReplica(t, a, firstPod, calmRetry)
	a.waitWork(patience, first)
	standbys := []*framework.Candidate{
		startPlainReplica(t, a, newPodOf(set, "-b"), calmRetry),
		startPlainReplica(t, a, newPodOf(set, "-c"), calmRetry),
	}
	a.prints(0, "is adopted, with selector app=web, by LeasePolicy", "adopt", a.lease, "--strategy=Rollout", "--yes")
	a.eventually("fast failover", func() bool {
		_, said := a.node.Leasectl(a.ctx, "explain", a.lease)
		return strings.Contains(said, "on proof of death")
	})

	a.must(first.Kill(a.ctx))
	a.must(a.cluster.ReportExited(a.ctx, firstPod))
	successor := a.waitWork(patience, standbys...)
	spans, err := framework.Work(successor)
	a.must(err)
	crashedAt, err := first.LastWork()
	a.must(err)
	gap := spans[0].Start - crashedAt
	t.Logf("nobody worked for %s after the crash", gap)
	if gap > adoptedLeaseDuration/2 {
		t.Errorf("the successor began %s after the crash, want at most half of the lease duration %s", gap, adoptedLeaseDuration)
	}

	// The restarted replica would usually win a plain election. Only the admission policy keeps it from taking the Lease.
	rival := startPlainReplica(t, a, firstPod, eagerRetry)
	a.eventually("the rival to compete", func() bool { return len(rival.LogLines("to acquire leader lease")) > 0 })
	target := others(standbys, successor)[0]
	targetName, _, _ := strings.Cut(target.Identity, "_")
	a.prints(0, targetName+" leads", "handoff", a.lease, "--to="+targetName, "--yes")
	a.waitWork(patience, target)
	t.Logf("the rival was refused %d times", len(rival.LogLines("the lease is reserved")))

	spans, err = framework.Work(first, successor, target, rival)
	a.must(err)
	var workers []string
	for _, span := range spans {
		workers = append(workers, span.Identity)
	}
	if got, want := slices.Compact(workers), []string{first.Identity, successor.Identity, target.Identity}; !slices.Equal(got, want) {
		t.Errorf("the replicas worked in the order %q, want %q", got, want)
	}
	a.alternated(first, successor, target, rival)
	a.safe()
	a.tells(compatibility.Ours, compatibility.Adopted)
}

// installsAsPrinted runs the manual's helm install, without waiting for Pods. The coordinator is a process with the flags, the
// configuration and the roles that the chart has installed.
func installsAsPrinted(t *testing.T, a *arena) {
	t.Helper()
	h := newHelm(t, a.cluster)
	page, err := guide.Read(deployPage)
	a.must(err)
	script, err := page.After("# Install")
	a.must(err)
	script, err = script.Without("make")
	a.must(err)
	script, err = script.With(" --wait", "")
	a.must(err)
	script, err = script.With("helm ", h.program+" ")
	a.must(err)
	h.run("bash", "-euc", script.Text)

	installed, err := framework.ReadObjects(strings.NewReader(h.run(h.program, "get", "manifest", "lease-coordinator", helmNamespace)))
	a.must(err)
	args := runOf(t, framework.CoordinatorUser, installed).args(t)
	coordinator, err := a.node.StartCoordinator(a.ctx, framework.CoordinatorOptions{Args: withoutPlaces(args)})
	a.must(err)
	waitActive(t, a.ctx, coordinator)
}

// startPlainReplica starts a Pod's container: a plain elector with the usual identity, and the token that a kubelet would give it.
// The admission policy recognizes a successor by the Pod's name in that token.
func startPlainReplica(t *testing.T, a *arena, pod *corev1.Pod, retry time.Duration) *framework.Candidate {
	t.Helper()
	pod.Spec.ServiceAccountName = "default"
	a.must(a.cluster.ReportStarted(a.ctx, pod))
	bound := &authenticationv1.BoundObjectReference{APIVersion: "v1", Kind: "Pod", Name: pod.Name, UID: pod.UID}
	token := withToken(t, a.node, a.ns, pod.Spec.ServiceAccountName, authenticationv1.TokenRequestSpec{BoundObjectRef: bound}).BearerToken
	template, err := a.node.Kubeconfig(framework.CandidateUser)
	a.must(err)
	config, err := clientcmd.LoadFromFile(template)
	a.must(err)
	config.AuthInfos[config.Contexts[config.CurrentContext].AuthInfo] = &clientcmdapi.AuthInfo{Token: token}
	kubeconfig := filepath.Join(t.TempDir(), "kubeconfig")
	a.must(clientcmd.WriteToFile(*config, kubeconfig))

	replica, err := a.node.StartCandidate(a.ctx, framework.CandidateOptions{
		Namespace: a.ns, Lease: "l", Name: pod.Name + "_" + uuid.New().String(), Plain: true,
		LeaseDuration: adoptedLeaseDuration, RetryPeriod: retry, Args: []string{"--kubeconfig=" + kubeconfig},
	})
	a.must(err)
	return replica
}
