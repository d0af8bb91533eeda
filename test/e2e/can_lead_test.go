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
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr/testr"
	coordinationv1 "k8s.io/api/coordination/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/pkg/candidate"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// sidecarSampleLease is the Lease that the Role of the sidecar's sample names.
const sidecarSampleLease = "example-sidecar"

// newRelease is a candidate in this process, in a namespace of its own and under a Role of its own.
type newRelease struct {
	*candidate.Candidate
	role roleCopies
}

// startNewRelease starts a candidate with these rules. With oldLeader, the lease is another's for the whole test.
func startNewRelease(t *testing.T, cluster *framework.Cluster, rules []rbacv1.PolicyRule, oldLeader bool, change func(*candidate.Config)) newRelease {
	t.Helper()
	ctx := t.Context()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	namespace, err := cluster.CreateNamespace(ctx, "release")
	must(err)
	role := roleCopies{cluster, namespace, []shippedRole{{name: "candidate", namespace: namespace}}}
	must(role.apply(ctx, 0, rules))
	must(cluster.Nodes[0].AwaitRoles(ctx))
	if oldLeader {
		must(cluster.Client().Create(ctx, &coordinationv1.Lease{
			Namespace: namespace, Name: sidecarSampleLease,
			Spec: coordinationv1.LeaseSpec{HolderIdentity: new("old"), LeaseDurationSeconds: new(int32(3600)), RenewTime: new(metav1.NowMicro())},
		}))
	}
	config := candidate.Config{
		RestConfig: cluster.Nodes[0].Config(), Namespace: namespace, LeaseName: sidecarSampleLease, Identity: "new", BinaryVersion: "1.0.0",
		Logger: testr.New(t),
		Lead: func(ctx context.Context) error {
			<-ctx.Done()
			return nil
		},
	}
	config.RestConfig.Impersonate.UserName = role.user
	change(&config)
	c, err := candidate.New(config)
	must(err)
	ended := make(chan error)
	go func() { ended <- c.Run(ctx) }()
	t.Cleanup(func() { <-ended }) //nolint:errcheck // Only the end of the run matters.
	return newRelease{c, role}
}

// await waits until the error of CanLead has that text; "" for no error.
func (r newRelease) await(t *testing.T, want string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	if err := framework.WaitFor(ctx, fmt.Sprintf("CanLead to say %q", want), func(context.Context) (bool, error) {
		err := r.CanLead()
		return (err == nil) == (want == "") && strings.Contains(fmt.Sprint(err), want), nil
	}); err != nil {
		t.Fatalf("%v; it says: %v", err, r.CanLead())
	}
	t.Log(r.CanLead())
}

// A standby that lacks any one verb of the sample's Role names it, on either kind of LeaseCandidate, and can lead once it has the verb.
// From then on neither the loss of its Role nor a restart of the API server changes that.
func TestCanLead(t *testing.T) {
	t.Parallel()
	sample, err := framework.BuildKustomization("config/samples/sidecar")
	if err != nil {
		t.Fatal(err)
	}
	roles := shippedRoles(t, sample)[:1]
	rules := roles[0].rules
	asIs := func(*candidate.Config) {}
	for _, kind := range []string{coordinationv1.GroupName, v1alpha1.Group} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			cluster := framework.New(t, framework.Options{NoAudit: true, NoLeaseCandidateAPI: kind == v1alpha1.Group})
			ctx := t.Context()
			if err := cluster.ApplyKustomization(ctx, "config/crd"); err != nil {
				t.Fatal(err)
			}

			var all []newRelease
			for _, lost := range grants(roles) {
				if lost.resource != "leases" && (lost.resource != "leasecandidates" || lost.group != kind) {
					continue
				}
				oldLeader := lost.resource != "leases" || lost.verb != "create"
				r := startNewRelease(t, cluster, without(rules, lost), oldLeader, asIs)
				want := "does not allow it to " + lost.String()
				if lost.resource == "leases" && lost.verb == "list" {
					want = `cannot list resource "leases"`
				}
				r.await(t, want)
				if err := r.role.apply(ctx, 0, rules); err != nil {
					t.Fatal(err)
				}
				all = append(all, r)
			}
			if len(all) != 9 {
				t.Errorf("%d verbs were tried, want 4 on Leases and 5 on LeaseCandidates", len(all))
			}
			onLeases := slices.DeleteFunc(slices.Clone(rules), func(r rbacv1.PolicyRule) bool { return !slices.Contains(r.Resources, "leases") })
			all = append(all, startNewRelease(t, cluster, onLeases, true, asIs))
			// It is withdrawn until its health check passes, and afterwards by its program.
			passes := make(chan struct{})
			withdrawn := startNewRelease(t, cluster, rules, true, func(c *candidate.Config) {
				c.Healthy = func(ctx context.Context) error {
					select {
					case <-passes:
						return nil
					case <-ctx.Done():
						return ctx.Err()
					}
				}
			})
			withdrawn.Withdraw()
			withdrawn.await(t, "health check")
			close(passes)
			all = append(all, withdrawn)
			for _, r := range all {
				r.await(t, "")
			}

			watching, stop := context.WithCancel(ctx)
			defer stop()
			unready := make(chan error, 1)
			go func() {
				defer close(unready)
				for framework.Pause(watching, 10*time.Millisecond) == nil {
					for _, r := range all {
						if err := r.CanLead(); err != nil {
							unready <- err
							return
						}
					}
				}
			}()
			server := cluster.Nodes[0].APIServer
			for _, step := range []func(context.Context) error{
				func(ctx context.Context) error { return all[1].role.apply(ctx, 0, nil) },
				server.Kill,
				func(ctx context.Context) error { return framework.Pause(ctx, candidate.DefaultLeaseDuration) },
				server.StartAgain,
				func(ctx context.Context) error { return framework.Pause(ctx, 2*candidate.DefaultRetryPeriod) },
			} {
				if err := step(ctx); err != nil {
					t.Fatal(err)
				}
			}
			stop()
			if err := <-unready; err != nil {
				t.Errorf("an outage has made a replica unready: %v", err)
			}
		})
	}
}
