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

package comparison

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
	"github.com/lease-coordinator/coordinator/internal/inspect/explain"
	"github.com/lease-coordinator/coordinator/internal/inspect/plan"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/internal/generated"
)

// The plugin is asked while the coordinator is down and its lock is still held. The coordinator then starts, and must do what was said.
func TestPluginAgreesWithTheCoordinator(t *testing.T) {
	sample := func(strategies generated.Strategies, situation generated.Situation, kinds ...generated.Kind) (clusters []generated.Cluster) {
		for _, kind := range kinds {
			clusters = append(clusters, generated.Cluster{Kind: kind, Situation: situation, Strategies: strategies})
		}
		return clusters
	}
	const clientGo, wrapped, adopted = generated.ClientGo, generated.Wrapped, generated.Adopted
	for name, clusters := range map[string][]generated.Cluster{
		"versions": slices.Concat(
			sample(generated.Working, generated.PatchRelease, wrapped, adopted),
			sample(generated.Working, generated.MixedVersions, clientGo),
			sample(generated.Failing, generated.MixedVersions, clientGo, wrapped, adopted),
		),
		"nodes": slices.Concat(
			sample(generated.Working, generated.Misplaced, wrapped, clientGo),
			sample(generated.Working, generated.Cordon, wrapped, adopted),
			sample(generated.Working, generated.Drain, wrapped),
		),
		"cordons ignored": slices.Concat(
			sample(generated.Working, generated.CordonsIgnored, wrapped, adopted),
			sample(generated.Working, generated.Cordon, wrapped),
		),
	} {
		t.Run(name, func(t *testing.T) { checkAgreement(t, clusters) })
	}
}

func checkAgreement(t *testing.T, clusters []generated.Cluster) {
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	cluster := framework.New(t, framework.Options{NoAudit: true})
	server, err := generated.Install(ctx, cluster, clusters...)
	must(t, err)
	configuration, err := generated.Configuration(clusters...)
	must(t, err)
	file := filepath.Join(t.TempDir(), "config.json")
	must(t, os.WriteFile(file, configuration, 0o600))
	coordinator, err := cluster.Nodes[0].StartCoordinator(ctx, framework.CoordinatorOptions{
		Args: []string{"--config=" + file, "--leader-elect-lease-duration=" + leaseDuration.String()},
	})
	must(t, err)
	_, err = framework.WaitActive(ctx, coordinator)
	must(t, errors.Join(err, coordinator.Kill(ctx)))

	alive := make(chan error)
	go func() { alive <- server.KeepAlive(ctx, clusters...) }()
	defer func() {
		cancel()
		must(t, <-alive)
	}()
	kubeconfig, err := cluster.Nodes[0].Kubeconfig(framework.AdminUser)
	must(t, err)
	var predictions []prediction
	for _, c := range clusters {
		_, err := server.Store(ctx, c, 15*time.Second)
		must(t, err)
		predictions = append(predictions, predict(t, kubeconfig, c)...)
	}
	moves := len(slices.DeleteFunc(slices.Clone(predictions), func(p prediction) bool { return p.successor == "" }))
	if moves == 0 || moves == len(predictions) {
		t.Fatalf("plan moves %d of %d leaders, so the sample shows too little", moves, len(predictions))
	}

	must(t, server.API.DeleteAllOf(ctx, &coordinationv1.Lease{}, client.InNamespace(framework.CoordinatorNamespace)))
	must(t, coordinator.StartAgain(ctx))
	waiting, stopWaiting := context.WithTimeout(ctx, 90*time.Second)
	defer stopWaiting()
	var faults []error
	for framework.Pause(waiting, time.Second) == nil {
		faults = nil
		predictions = slices.DeleteFunc(predictions, func(p prediction) bool {
			fault := p.check(ctx, server.API, coordinator)
			faults = append(faults, fault)
			// A successor that does not take over is replaced after a while, so a move counts once it is seen.
			return fault == nil && p.successor != ""
		})
		if errors.Join(faults...) == nil {
			break
		}
	}
	must(t, errors.Join(faults...))
}

// prediction is what the plugin says about one lease.
type prediction struct {
	key         client.ObjectKey
	explanation explain.Explanation
	listed      listed
	// successor is the leader that plan expects next; "" if the leader stays.
	successor string
	// skewed is set if doctor finds the leader too new.
	skewed bool
}

type listed struct {
	Name, Leader, Node, Sentence string
	Others                       int32
}

// ask runs today's plugin, and decodes each JSON document that it prints.
func ask[T any](t *testing.T, args ...string) (documents []T) {
	result, err := workingTree(t.Context(), nil, append(args, "-o=json")...)
	must(t, err)
	for decoder := json.NewDecoder(bytes.NewReader(result.out)); decoder.More(); {
		var document T
		must(t, decoder.Decode(&document))
		documents = append(documents, document)
	}
	if len(documents) == 0 {
		t.Fatalf("%q prints nothing: %s", args, result.warnings)
	}
	return documents
}

func predict(t *testing.T, kubeconfig string, c generated.Cluster) (predictions []prediction) {
	connection, namespace := "--kubeconfig="+kubeconfig, "--namespace="+c.Namespace()
	// A plan begins with what happens before its first step.
	changes := ask[plan.Plan](t, "plan", connection, namespace, c.Node("c")+"-")[0].Steps[0].Changes
	list := ask[[]listed](t, "list", connection, namespace)[0]
	findings := ask[doctor.Report](t, "doctor", connection, namespace, "--watch=0")[0].Findings
	for _, x := range ask[explain.Explanation](t, "explain", connection, namespace) {
		// Its choice depends on which other leaders have moved by then.
		if x.Strategy == string(v1alpha1.Spread) {
			continue
		}
		p := prediction{key: client.ObjectKey{Namespace: c.Namespace(), Name: strings.TrimPrefix(x.Lease, c.Namespace()+"/")}, explanation: x}
		p.listed = list[slices.IndexFunc(list, func(l listed) bool { return l.Name == p.key.Name })]
		if i := slices.IndexFunc(changes, func(change *plan.Change) bool { return change.Lease == x.Lease }); i >= 0 {
			p.successor = changes[i].To
		}
		p.skewed = slices.ContainsFunc(findings, func(f checks.Finding) bool { return f.Outcome == "leader-too-new" && f.Object == "Lease "+x.Lease })
		yieldsLater := x.Reason == election.ReasonAwaitingExit && x.Subject != ""
		announcesMove := yieldsLater || slices.Contains([]election.Action{election.Ping, election.Prefer, election.Revoke}, x.Action)
		// explain names one action, and a new reservation comes before a move.
		if x.Action != election.Steer && announcesMove != (p.successor != "") {
			t.Errorf("%s: plan expects the next leader %q, but explain says: %s", p.key, p.successor, x.Sentence)
		}
		predictions = append(predictions, p)
	}
	return predictions
}

// check returns an error unless the coordinator has done what was predicted.
func (p prediction) check(ctx context.Context, api client.Client, coordinator *framework.Coordinator) error {
	var lease coordinationv1.Lease
	var policy v1alpha1.LeasePolicy
	if err := errors.Join(api.Get(ctx, p.key, &lease), api.Get(ctx, p.key, &policy)); err != nil {
		return err
	}
	own, err := coordinator.Explain(ctx, p.key)
	if err != nil {
		return err
	}
	if p.successor != "" {
		if !p.movesTo(&lease) {
			return fmt.Errorf("%s: plan expects %s to lead next, but the coordinator says: %s", p.key, p.successor, own.Sentence)
		}
		return nil
	}
	status := policy.Status.Leases[0]
	const format = "%s leads on %s by %s (%s), with %d standbys; ranking %q; skew: %t"
	x := p.explanation
	if x.Action == election.Steer {
		// That write was its reason, and is done.
		x.Reason = own.Reason
	}
	said := fmt.Sprintf(format, p.listed.Leader, p.listed.Node, x.Strategy, x.Reason, p.listed.Others, order(&x), p.skewed)
	done := fmt.Sprintf(format, own.Holder, status.Node, own.Strategy, own.Reason, status.Standbys, order(own), status.VersionSkew != "")
	if said != done {
		return fmt.Errorf("%s:\n the plugin: %s\n the coordinator: %s", p.key, said, done)
	}
	return nil
}

// movesTo reports whether the coordinator has ended the term, and lets the predicted successor lead next.
func (p prediction) movesTo(lease *coordinationv1.Lease) bool {
	if p.explanation.Selector == "" {
		return p.successor == lease.Annotations[v1alpha1.PreferredHolderAnnotation] || p.successor == protocol.HolderOf(lease)
	}
	reserved := lease.Annotations[v1alpha1.SuccessorsAnnotation]
	return protocol.HolderOf(lease) == v1alpha1.RevokedHolder && slices.Contains(strings.Split(reserved, ","), p.successor)
}

func order(x *explain.Explanation) (names []string) {
	for _, c := range x.Ranking {
		names = append(names, c.Name)
	}
	return names
}

func TestDoctorSaysWhyAZoneHasNoEffect(t *testing.T) {
	clusters := slices.DeleteFunc(generated.All(), func(c generated.Cluster) bool {
		return c.Situation != generated.CordonsIgnored && c.Situation != generated.PodsNotWatched
	})
	cluster := framework.New(t, framework.Options{NoAudit: true})
	server, err := generated.Install(t.Context(), cluster, clusters...)
	must(t, err)
	kubeconfig, err := cluster.Nodes[0].Kubeconfig(framework.AdminUser)
	must(t, err)
	for _, c := range clusters {
		t.Run(c.String(), func(t *testing.T) {
			store(t, server, c)
			var warned []string
			for _, f := range ask[doctor.Report](t, "doctor", "--kubeconfig="+kubeconfig, "--watch=0")[0].Findings {
				if f.Outcome == "strategy-without-placement" {
					warned = append(warned, path.Base(f.Object))
				}
			}
			if want := []string{"near", "near-newest"}; !slices.Equal(warned, want) {
				t.Errorf("doctor warns about %q, want %q", warned, want)
			}
		})
	}
}
