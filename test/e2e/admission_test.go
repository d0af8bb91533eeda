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
	"net"
	"strings"
	"testing"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// leasePolicy has the API server refuse those operations on Leases that do not satisfy the expression, and waits until it does
// so with a Lease that satisfies nothing. The returned function takes the policy away.
func (a *arena) leasePolicy(name, expression, message string, operations ...admissionregistrationv1.OperationType) (remove func()) {
	a.Helper()
	policy := &admissionregistrationv1.ValidatingAdmissionPolicy{
		Name: name,
		Spec: admissionregistrationv1.ValidatingAdmissionPolicySpec{
			FailurePolicy: new(admissionregistrationv1.Fail),
			MatchConstraints: &admissionregistrationv1.MatchResources{ResourceRules: []admissionregistrationv1.NamedRuleWithOperations{{
				Operations: operations,
				APIGroups:  []string{"coordination.k8s.io"}, APIVersions: []string{"*"}, Resources: []string{"leases"},
			}}},
			Validations: []admissionregistrationv1.Validation{{Expression: expression, Message: message}},
		},
	}
	binding := &admissionregistrationv1.ValidatingAdmissionPolicyBinding{
		Name: name,
		Spec: admissionregistrationv1.ValidatingAdmissionPolicyBindingSpec{
			PolicyName: name, ValidationActions: []admissionregistrationv1.ValidationAction{admissionregistrationv1.Deny},
		},
	}
	a.must(a.cluster.Client().Create(a.ctx, policy))
	a.must(a.cluster.Client().Create(a.ctx, binding))
	a.waitCreationRefused(a.ns, message)
	return func() {
		a.Helper()
		a.must(a.cluster.Client().Delete(a.ctx, binding))
		a.must(a.cluster.Client().Delete(a.ctx, policy))
	}
}

// waitCreationRefused waits until a Lease that nobody needs may not be created in the namespace, for that reason.
func (a *arena) waitCreationRefused(namespace, why string) {
	a.Helper()
	ctx, cancel := context.WithTimeout(a.ctx, patience)
	defer cancel()
	a.must(framework.WaitFor(ctx, "the API server refuses new Leases: "+why, func(ctx context.Context) (bool, error) {
		err := a.cluster.Client().Create(ctx, heldLease(namespace, "unneeded"), client.DryRunAll)
		return err != nil && strings.Contains(err.Error(), why), nil
	}))
}

// A coordinator that starts where no Lease may be created, by a policy or by a quota, does all that it may still do.
func TestCreationRefused(t *testing.T) {
	t.Parallel()
	cluster := framework.New(t, framework.Options{})
	c := startCoordinators(t, t.Context(), cluster.Nodes[0], 1)[0]
	a := newArenaOn(t, cluster)
	a.candidate("n37", "1.37", brisk)
	a.waitLeader("n37", patience)

	restarted := func(next, emulation string) {
		t.Helper()
		a.must(c.Stop(a.ctx))
		// Whether it calls itself ready is not what counts.
		a.must(c.Start())
		a.candidate(next, emulation, brisk)
		began := time.Now()
		// It has seen no claim before, so that the leader has one from then on.
		a.waitLeader(next, soon+leaseDuration+briskHandOff)
		t.Logf("%s leads %s after the coordinator was started", next, time.Since(began).Round(time.Millisecond))
		a.must(c.WaitReady(a.ctx))
	}
	remove := a.leasePolicy("require-team", "has(object.metadata.labels) && 'team' in object.metadata.labels", "label team is required",
		admissionregistrationv1.Create)
	restarted("n36", "1.36")
	remove()

	quota := &corev1.ResourceQuota{
		Namespace: framework.CoordinatorNamespace, Name: "objects",
		Spec: corev1.ResourceQuotaSpec{Hard: corev1.ResourceList{"count/leases.coordination.k8s.io": resource.MustParse("1")}},
	}
	a.must(cluster.Client().Create(a.ctx, quota))
	// As kube-controller-manager finds it, whose part this is: the coordinators' lock is there.
	quota.Status = corev1.ResourceQuotaStatus{Hard: quota.Spec.Hard, Used: quota.Spec.Hard}
	a.must(cluster.Client().Status().Update(a.ctx, quota))
	a.waitCreationRefused(framework.CoordinatorNamespace, "exceeded quota")
	restarted("n35", "1.35")
	a.safe()
}

// The control plane is frozen for maintenance: every write to a Lease is refused for longer than any claim holds. Leaders stop in
// time, the coordinator says why it is not ready, and when the freeze is over all is as before within moments.
func TestLeasesFrozen(t *testing.T) {
	t.Parallel()
	cluster := framework.New(t, framework.Options{})
	c := startCoordinators(t, t.Context(), cluster.Nodes[0], 1)[0]
	clientGo, library := newArenaOn(t, cluster), newArenaOn(t, cluster)
	library.allowWorkers()
	candidates := map[*arena][]*framework.Candidate{
		clientGo: {clientGo.candidate("n36", "1.36", rejoin), clientGo.candidate("n37", "1.37", rejoin)},
		library:  {library.worker("n36", "1.36"), library.worker("n37", "1.37")},
	}
	for a := range candidates {
		a.waitLeader("n36", patience)
		a.waitCandidate("n37")
	}

	const why = "the control plane is frozen for maintenance"
	thaw := clientGo.leasePolicy("freeze", "false", why, admissionregistrationv1.Create, admissionregistrationv1.Update, admissionregistrationv1.Delete)
	frozen := time.Now()
	// It finds out by its next renewal, and may have it that the API server only fails for a moment.
	said := waitUnready(t.Context(), t, c, renewDeadline+moments, "freeze")
	t.Logf("unready %s after the freeze began: %s", time.Since(frozen).Round(time.Millisecond), said)
	clientGo.observe(time.Until(frozen.Add(renewDeadline + slack)))
	for a := range candidates {
		if leader, ok := a.rec.Timeline().Leader(a.lease); ok {
			t.Errorf("%s still leads %s after the freeze began", leader, time.Since(frozen))
		}
	}
	// Every claim, and that of the coordinator on its lock, runs out.
	clientGo.observe(time.Until(frozen.Add(2 * leaseDuration)))
	// A candidate may be faster than the response.
	thawed := time.Now()
	thaw()
	for a, of := range candidates {
		ctx, cancel := context.WithTimeout(a.ctx, pingPatience+poll+slack)
		term, err := a.rec.WaitForLeader(ctx, a.lease, nil)
		cancel()
		a.must(err)
		t.Logf("%s leads %s after the thaw", term, term.Start.Sub(thawed).Round(time.Millisecond))
		if term.Start.Before(thawed) {
			t.Errorf("%s began to lead in the freeze", term)
		}
		a.safe()
		a.alternated(of...)
	}
	waitReady(t.Context(), t, c, soon)
}

// silentWebhook has every write wait for a webhook that accepts connections and never answers, and then succeed.
func (a *arena) silentWebhook(wait time.Duration) {
	a.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	a.must(err)
	accepted := make(chan struct{})
	go func() {
		defer close(accepted)
		var open []net.Conn
		for {
			c, err := listener.Accept()
			if err != nil {
				break
			}
			open = append(open, c)
		}
		for _, c := range open {
			_ = c.Close()
		}
	}()
	a.Cleanup(func() {
		_ = listener.Close()
		<-accepted
	})
	a.must(a.cluster.Client().Create(a.ctx, &admissionregistrationv1.ValidatingWebhookConfiguration{
		Name: "policy-engine",
		Webhooks: []admissionregistrationv1.ValidatingWebhook{{
			Name:          "validation.policy.example.com",
			FailurePolicy: new(admissionregistrationv1.Ignore), TimeoutSeconds: new(int32(wait / time.Second)),
			SideEffects: new(admissionregistrationv1.SideEffectClassNone), AdmissionReviewVersions: []string{"v1"},
			ClientConfig: admissionregistrationv1.WebhookClientConfig{URL: new("https://" + listener.Addr().String() + "/v1/admit")},
			Rules: []admissionregistrationv1.RuleWithOperations{{
				Operations: []admissionregistrationv1.OperationType{admissionregistrationv1.Create, admissionregistrationv1.Update},
				APIGroups:  []string{"*"}, APIVersions: []string{"*"}, Resources: []string{"*"},
			}},
		}},
	}))
	ctx, cancel := context.WithTimeout(a.ctx, patience)
	defer cancel()
	a.must(framework.WaitFor(ctx, "writes take their time", func(ctx context.Context) (bool, error) {
		ctx, cancel := context.WithTimeout(ctx, wait/2)
		defer cancel()
		err := a.cluster.Client().Create(ctx, heldLease(a.ns, "unneeded"), client.DryRunAll)
		return errors.Is(err, context.DeadlineExceeded), nil
	}))
}

// Each write takes 3 s, and succeeds. A leader of the library keeps its leadership for as long as one of client-go beside it.
func TestSlowWrites(t *testing.T) {
	t.Parallel()
	cluster := framework.New(t, framework.Options{})
	startCoordinators(t, t.Context(), cluster.Nodes[0], 1)
	clientGo, library := newArenaOn(t, cluster), newArenaOn(t, cluster)
	library.allowWorkers()
	clientGo.candidate("n36", "1.36", rejoin)
	library.worker("n36", "1.36")
	for _, a := range []*arena{clientGo, library} {
		a.waitLeader("n36", patience)
	}
	clientGo.candidate("n37", "1.37", rejoin)
	library.worker("n37", "1.37")
	for _, a := range []*arena{clientGo, library} {
		a.waitCandidate("n37")
	}
	clientGo.silentWebhook(3 * time.Second)
	began := time.Now()
	// Several claims, each of which takes several renewals to keep.
	clientGo.observe(3 * leaseDuration)
	without := map[*arena]time.Duration{}
	for _, a := range []*arena{clientGo, library} {
		for _, gap := range a.rec.Timeline().Gaps(a.lease) {
			if gap.End.After(began) {
				without[a] += gap.Duration()
			}
		}
		a.safe()
	}
	t.Logf("without a leader in %s: client-go for %s, the library for %s", 3*leaseDuration, without[clientGo], without[library])
	if without[clientGo] == 0 && without[library] > 0 {
		t.Errorf("the library was without a leader for %s where client-go was not", without[library])
	}
}
