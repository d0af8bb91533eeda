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
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/diff"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
	"github.com/lease-coordinator/coordinator/internal/inspect/downtime"
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/support/catalogue"
)

const (
	// idleNode runs no Pod.
	idleNode = "idle"
	// patientRequests keeps a busy machine from failing a command.
	patientRequests = "--request-timeout=90s"
)

// catalogueCluster has a coordinator, and an imitation of every controller of the catalogue.
type catalogueCluster struct {
	*framework.Cluster
	api         client.Client
	replicas    int
	controllers []*imitation
}

// Each controller of docs/reference/controllers.md is adopted by the commands on that page, and stays adopted after its own upgrade.
func TestCatalogue(t *testing.T) {
	t.Parallel()
	for _, replicas := range []int{1, 2} {
		t.Run(fmt.Sprintf("replicas=%d", replicas), func(t *testing.T) {
			c := newCatalogueCluster(t, replicas)
			ctx := t.Context()
			if !c.each(t, "install", func(t *testing.T, m *imitation) { m.install(ctx, t) }) {
				return
			}
			t.Run("installed", func(t *testing.T) {
				c.checkAdoptAll(t, func(imitatedLease) bool { return true })
				c.each(t, "adopt a workload", c.checkLeasesOfNamedWorkload)
				c.each(t, "adopt", func(t *testing.T, m *imitation) { c.typeCommands(t, m.Adopt) })
				c.checkAdopted(t)
				c.each(t, "selectors", c.checkSelectorsOfNextRelease)
			})
			if !c.each(t, "upgrade", func(t *testing.T, m *imitation) { m.upgrade(ctx, t) }) {
				return
			}
			t.Run("upgraded", func(t *testing.T) {
				c.each(t, "outdated policies", c.checkOutdatedPolicies)
				t.Run("drain beside outdated policies", func(t *testing.T) { c.plugin(t, "drain "+idleNode+" --dry-run", 0) })
				c.checkAdoptAll(t, func(l imitatedLease) bool { return c.policyOf(t, l) == nil })
				c.each(t, "adopt", func(t *testing.T, m *imitation) { c.typeCommands(t, m.AfterUpgrade) })
				c.checkAdopted(t)
			})
		})
	}
}

// Standing adoption writes the policies that adopt --all would, and no other.
func TestCatalogueUnderStandingAdoption(t *testing.T) {
	t.Parallel()
	c, ctx := newCatalogueCluster(t, 2), t.Context()
	if !c.each(t, "install", func(t *testing.T, m *imitation) { m.install(ctx, t) }) {
		return
	}
	specs := func(list v1alpha1.LeasePolicyList) map[client.ObjectKey]v1alpha1.LeasePolicySpec {
		byKey := map[client.ObjectKey]v1alpha1.LeasePolicySpec{}
		for _, p := range list.Items {
			byKey[client.ObjectKeyFromObject(&p)] = p.Spec
		}
		return byKey
	}
	want := specs(printedPolicies(t, c.pluginVerbatim(t, "adopt --all -A --dry-run -o json", 0)))
	adopter, err := c.Nodes[0].StartAdopter(ctx)
	failOn(t, err)
	var stored v1alpha1.LeasePolicyList
	err = wait.PollUntilContextTimeout(ctx, time.Second, adoptedWithin, true, func(ctx context.Context) (bool, error) {
		err := c.api.List(ctx, &stored)
		return len(stored.Items) >= len(want), err
	})
	failOn(t, errors.Join(err, adopter.Stop(ctx), c.api.List(ctx, &stored)))
	got := specs(stored)
	if !equality.Semantic.DeepEqual(want, got) {
		t.Errorf("the policies differ from those of adopt --all:\n%s\n%s", diff.Diff(want, got), adopter.LogTail(30))
	}
	for _, l := range c.leases() {
		if _, isAdopted := got[l.Key()]; isAdopted != (l.Use == catalogue.Election) {
			t.Errorf("%s is adopted: %t", l.Key(), isAdopted)
		}
	}
}

func newCatalogueCluster(t *testing.T, replicas int) *catalogueCluster {
	t.Helper()
	c := &catalogueCluster{Cluster: clusterForPolicies(t), replicas: replicas}
	var err error
	c.api, err = client.New(c.Nodes[0].Config(), client.Options{Scheme: leaseapi.NewScheme()})
	failOn(t, err)
	startCoordinators(t, t.Context(), c.Nodes[0], 1, "--watch-pods")
	for _, name := range append(busyNodes(2), idleNode) {
		failOn(t, c.api.Create(t.Context(), &corev1.Node{
			Name:   name,
			Status: corev1.NodeStatus{Conditions: []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}},
		}))
	}
	for _, entry := range catalogue.Controllers() {
		c.controllers = append(c.controllers, &imitation{entry: entry, cluster: c.Cluster, replicas: replicas})
	}
	t.Cleanup(func() {
		for _, m := range c.controllers {
			for _, w := range m.workloads {
				if err := w.stopRenewing(); err != nil {
					t.Errorf("%s: %v", m.Name, err)
				}
			}
		}
	})
	return c
}

func (c *catalogueCluster) leases() (all []imitatedLease) {
	for _, m := range c.controllers {
		all = append(all, m.leases()...)
	}
	return all
}

// each runs a step as a subtest for each controller, and reports whether all passed.
func (c *catalogueCluster) each(t *testing.T, name string, step func(*testing.T, *imitation)) bool {
	t.Helper()
	// With more at once, requests time out on a busy machine.
	const workers = 6
	return t.Run(name, func(t *testing.T) {
		workqueue.ParallelizeUntil(t.Context(), workers, len(c.controllers), func(i int) {
			t.Run(c.controllers[i].entry.Name, func(t *testing.T) { step(t, c.controllers[i]) })
		})
	})
}

// plugin runs a command line, and returns what it prints with single spaces between the words.
func (c *catalogueCluster) plugin(t *testing.T, line string, codes ...int) string {
	t.Helper()
	return singleSpaced(c.pluginVerbatim(t, line, codes...))
}

func singleSpaced(text string) string { return strings.Join(strings.Fields(text), " ") }

// pluginVerbatim runs a command line, checks the containers in the commands that it prints, and returns what it prints.
func (c *catalogueCluster) pluginVerbatim(t *testing.T, line string, codes ...int) string {
	t.Helper()
	code, said := c.Nodes[0].Leasectl(t.Context(), append(strings.Fields(line), patientRequests)...)
	if !slices.Contains(codes, code) {
		t.Errorf("%s: exit code %d, want one of %v:\n%s", line, code, codes, said)
	}
	c.checkPrintedContainers(t, said)
	return said
}

var (
	printedCommand = regexp.MustCompile("(?:leasectl|lease-coordinator) adopt ([^`#\n]+)")
	containerFlag  = regexp.MustCompile(`(?:--container| -c)[= ]'?([a-z0-9][-a-z0-9]*)`)
)

// printedAdoption is an adopt command in the plugin's output. container is empty if it has none, or a placeholder in capitals.
type printedAdoption struct {
	arguments []string
	container string
}

func printedAdoptions(said string) (all []printedAdoption) {
	for _, command := range printedCommand.FindAllStringSubmatch(said, -1) {
		printed := printedAdoption{arguments: strings.Fields(command[1])}
		if flag := containerFlag.FindStringSubmatch(command[1]); flag != nil {
			printed.container = flag[1]
		}
		all = append(all, printed)
	}
	return all
}

func (p printedAdoption) isFor(l imitatedLease) bool {
	return slices.Contains(p.arguments, l.Key().String())
}

// checkPrintedContainers checks that a printed command names the container that elects, or none.
func (c *catalogueCluster) checkPrintedContainers(t *testing.T, said string) {
	t.Helper()
	leases := c.leases()
	for _, printed := range printedAdoptions(said) {
		switch i := slices.IndexFunc(leases, printed.isFor); {
		case printed.container == "":
		case i < 0:
			t.Errorf("a printed command names a container, but no known Lease: adopt %s", strings.Join(printed.arguments, " "))
		default:
			leases[i].checkContainer(t, "a printed command", printed.container)
		}
	}
}

// checkContainer fails for a sibling of the container that elects, since that sibling's health would count instead.
func (l imitatedLease) checkContainer(t *testing.T, source, container string) {
	t.Helper()
	if container != "" && container != l.Container {
		t.Errorf("%s: %s names container %s, but %s elects", l.Key(), source, container, l.Container)
	}
}

// containersToWrite returns the container of each policy in the JSON at the end of the plugin's output.
func containersToWrite(t *testing.T, said string) map[client.ObjectKey]string {
	t.Helper()
	policies := printedPolicies(t, said)
	containers := map[client.ObjectKey]string{}
	for _, policy := range policies.Items {
		containers[client.ObjectKeyFromObject(&policy)] = policy.Spec.Pods.Container
	}
	return containers
}

func (c *catalogueCluster) typeCommands(t *testing.T, lines []string) {
	t.Helper()
	for _, line := range lines {
		c.plugin(t, line+" --yes", 0)
	}
}

// policyOf returns the policy that is named after the Lease, or nil.
func (c *catalogueCluster) policyOf(t *testing.T, l imitatedLease) *v1alpha1.LeasePolicy {
	t.Helper()
	var policy v1alpha1.LeasePolicy
	err := c.api.Get(t.Context(), l.Key(), &policy)
	failOn(t, client.IgnoreNotFound(err))
	if err != nil {
		return nil
	}
	return &policy
}

// checkAdoptAll checks that adopt --all -A would take the plain elections whose holders name their Pods, with the page's estimates, and no
// other Lease. It must not choose a container that does not elect.
func (c *catalogueCluster) checkAdoptAll(t *testing.T, isPlain func(imitatedLease) bool) {
	t.Helper()
	output := c.pluginVerbatim(t, "adopt --all -A --dry-run -o json", 0)
	said, containers := singleSpaced(output), containersToWrite(t, output)
	passed := c.each(t, "adopt --all", func(t *testing.T, m *imitation) {
		for _, l := range m.leases() {
			container, isPrinted := containers[l.Key()]
			hasPolicy := c.policyOf(t, l) != nil
			if hasPolicy && !isPrinted {
				t.Errorf("--all leaves out the policy that %s has", l.Key())
			}
			isTaken := isPrinted && !hasPolicy
			l.checkContainer(t, "the policy of --all", container)
			crash := l.workload.Crash(l.Lease)
			if isTaken {
				c.checkWarningOfSharedSelector(t, l, said)
			}
			row := func(crash downtime.Crash) string {
				plain, adopted := crash.Estimate()
				return " Rollout " + plain + " " + adopted + " "
			}
			kind := map[catalogue.Kind]string{catalogue.Deployment: "deployment", catalogue.DaemonSet: "daemonset"}[l.workload.Kind]
			start := fmt.Sprintf(" %s %s/%s", l.Key(), kind, l.workload.Name)
			if l.workload.Namespace != l.Namespace {
				start += " in " + l.workload.Namespace
			}
			// adopt does not wait for a long retry period, and measures a multiple of it if a renewal was skipped.
			hasRow := false
			measured := crash
			for measured.RetryPeriod = 0; measured.RetryPeriod < l.LeaseDuration; measured.RetryPeriod += l.RetryPeriod {
				hasRow = hasRow || strings.Contains(said, start+row(measured))
			}
			switch isWanted := l.Use == catalogue.Election && isPlain(l); {
			case isWanted && !hasRow:
				t.Errorf("the row %q is missing", start+row(crash))
			case isWanted != isTaken:
				t.Errorf("--all writes a policy for %s: %t, want %t", l.Key(), isTaken, isWanted)
			case !isWanted && strings.Contains(said, start+" "):
				t.Errorf("--all takes %s", l.Key())
			case l.Use == catalogue.SignOfLife && !strings.Contains(said, "acquireTime"):
				t.Errorf("--all does not say why it skips %s", l.Key())
			}
		}
	})
	if !passed {
		t.Log(said)
	}
}

// checkWarningOfSharedSelector checks that --all warns exactly if the workload's selector matches another workload that has a Lease.
func (c *catalogueCluster) checkWarningOfSharedSelector(t *testing.T, l imitatedLease, said string) {
	t.Helper()
	isShared := slices.ContainsFunc(c.leases(), func(other imitatedLease) bool {
		w := other.workload
		return w != l.workload && w.Namespace == l.workload.Namespace && l.workload.MatchLabels().AsSelector().Matches(labels.Set(w.pods[0].Labels))
	})
	if warns := strings.Contains(said, "warning: "+l.Key().String()+": selector "); warns != isShared {
		t.Errorf("%s: --all warns of a shared selector: %t, want %t", l.Key(), warns, isShared)
	}
}

// checkLeasesOfNamedWorkload checks that adopt takes no Lease from the unrelated Pods that a workload's selector matches.
func (c *catalogueCluster) checkLeasesOfNamedWorkload(t *testing.T, m *imitation) {
	t.Helper()
	for _, w := range m.Workloads {
		if !w.SelectsUnrelatedPods {
			continue
		}
		line := fmt.Sprintf("adopt -n %s deployment/%s --dry-run -o json", w.Namespace, w.Name)
		for key := range containersToWrite(t, c.pluginVerbatim(t, line, 0)) {
			if !slices.ContainsFunc(w.Leases, func(l catalogue.Lease) bool { return l.Key() == key }) {
				t.Errorf("%s: takes %s, which another workload holds", line, key)
			}
		}
	}
}

// checkAdopted checks the policies, doctor and drain, after the page's commands have run.
func (c *catalogueCluster) checkAdopted(t *testing.T) {
	t.Helper()
	c.each(t, "policies", c.checkPolicies)
	report := c.examine(t)
	c.each(t, "doctor", func(t *testing.T, m *imitation) {
		findings := slices.Clone(report.Findings)
		for _, l := range m.adoptedLeases() {
			if !l.workload.SelectsUnrelatedPods {
				continue
			}
			// No command can narrow this selector, so the page announces the note.
			if i := slices.IndexFunc(findings, func(f checks.Finding) bool {
				return f.Outcome == "adopted-selector-shared" && strings.HasSuffix(f.Object, " "+l.Key().String())
			}); i >= 0 {
				findings = slices.Delete(findings, i, i+1)
			} else {
				t.Errorf("doctor does not say that the selector of %s is shared", l.Key())
			}
		}
		for _, finding := range findings {
			if isProblem := finding.Severity == checks.Warning || finding.Severity == checks.Error; isProblem && m.isSubjectOf(finding) {
				t.Errorf("%s: %s: %s. %s", finding.Outcome, finding.Object, finding.Found, finding.Remedy)
			}
		}
	})
	for _, node := range busyNodes(c.replicas) {
		c.checkDrain(t, node)
	}
}

// isSubjectOf reports whether the finding is about a Lease that either release has, or about its policy.
func (m *imitation) isSubjectOf(finding checks.Finding) bool {
	for _, w := range slices.Concat(m.entry.In(catalogue.Installed).Workloads, m.Workloads) {
		if slices.ContainsFunc(w.Leases, func(l catalogue.Lease) bool { return strings.HasSuffix(finding.Object, " "+l.Key().String()) }) {
			return true
		}
	}
	return false
}

func (c *catalogueCluster) examine(t *testing.T) *doctor.Report {
	t.Helper()
	_, said := c.Nodes[0].Leasectl(t.Context(), "doctor", "--watch=0", "-o", "json", patientRequests)
	var report doctor.Report
	if err := json.Unmarshal([]byte(said), &report); err != nil {
		t.Fatalf("%v:\n%s", err, said)
	}
	for _, finding := range report.Findings {
		c.checkPrintedContainers(t, finding.Found+"\n"+finding.Remedy)
		// The checks of permissions have a short deadline of their own, and say nothing about a controller.
		if finding.Severity == checks.Unchecked && !strings.HasSuffix(finding.Check, "rights") {
			t.Errorf("doctor has not checked %s: %s", finding.Check, finding.Found)
		}
	}
	return &report
}

// checkPolicies checks that exactly the controller's elections have policies, that those know their leaders, select only the workload,
// and name no container but the one that elects. With that name, failover must be fast.
func (c *catalogueCluster) checkPolicies(t *testing.T, m *imitation) {
	t.Helper()
	for _, l := range m.leases() {
		policy := c.policyOf(t, l)
		if (policy != nil) != l.Use.IsAdopted() {
			t.Errorf("%s has a policy: %t, want %t", l.Key(), policy != nil, l.Use.IsAdopted())
			continue
		}
		if policy == nil {
			continue
		}
		l.checkContainer(t, "its policy", policy.Spec.Pods.Container)
		var pods corev1.PodList
		failOn(t, c.api.List(t.Context(), &pods, client.InNamespace(l.workload.Namespace), client.MatchingLabelsSelector{Selector: podSelectorOf(t, policy)}))
		isForeign := func(pod corev1.Pod) bool {
			return !slices.ContainsFunc(l.workload.pods, func(own *corev1.Pod) bool { return own.UID == pod.UID })
		}
		if l.workload.SelectsUnrelatedPods {
			// The count of standbys, below, shows that they are no candidates.
			pods.Items = slices.DeleteFunc(pods.Items, isForeign)
		}
		if len(pods.Items) != m.replicas || slices.ContainsFunc(pods.Items, isForeign) {
			t.Errorf("%s: selector %s matches %d Pods, want the %d of %s", l.Key(), podSelectorOf(t, policy), len(pods.Items), m.replicas, l.workload.Name)
			continue
		}
		recovery := l.workload.Crash(l.Lease).Recovery
		// The page promises no failover where a restart comes first.
		failsOverAsPrinted := func(isFast bool) bool {
			return recovery == downtime.ByRestart || isFast == (recovery != downtime.ByExpiry)
		}
		c.awaitStatus(t, l, "be ready, and fail over as the page says", func(status v1alpha1.LeasePolicyStatus) bool {
			return meta.IsStatusConditionTrue(status.Conditions, "Ready") && len(status.Leases) == 1 &&
				status.Leases[0].Pod == l.holder().Name && int(status.Leases[0].Standbys) == m.replicas-1 && failsOverAsPrinted(status.Leases[0].FastFailover)
		})
	}
}

func podSelectorOf(t *testing.T, policy *v1alpha1.LeasePolicy) labels.Selector {
	t.Helper()
	selector, err := metav1.LabelSelectorAsSelector(&policy.Spec.Pods.Selector)
	failOn(t, err)
	return selector
}

func (c *catalogueCluster) awaitStatus(t *testing.T, l imitatedLease, what string, holds func(v1alpha1.LeasePolicyStatus) bool) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	var policy v1alpha1.LeasePolicy
	if err := framework.WaitFor(ctx, "LeasePolicy "+l.Key().String()+" to "+what, func(ctx context.Context) (bool, error) {
		err := c.api.Get(ctx, l.Key(), &policy)
		return policy.Status.ObservedGeneration == policy.Generation && holds(policy.Status), err
	}); err != nil {
		t.Fatalf("%v; its status is %+v", err, policy.Status)
	}
}

// checkSelectorsOfNextRelease checks that each policy will select the next release's Pods, unless those will run beside the present ones.
func (c *catalogueCluster) checkSelectorsOfNextRelease(t *testing.T, m *imitation) {
	t.Helper()
	for i, next := range m.entry.In(catalogue.Upgraded).Workloads {
		for _, l := range m.workloads[i].Leases {
			policy := c.policyOf(t, imitatedLease{l, m.workloads[i]})
			if policy == nil {
				continue
			}
			selector := podSelectorOf(t, policy)
			if got, want := selector.Matches(labels.Set(next.Pod(0, idleNode).Labels)), next.Upgrade != catalogue.Canary; got != want {
				t.Errorf("%s: selector %s matches the next release's Pods: %t, want %t", l.Key(), selector, got, want)
			}
		}
	}
}

// checkOutdatedPolicies checks that --all and doctor name the workload that has taken a Lease from an adopted one.
func (c *catalogueCluster) checkOutdatedPolicies(t *testing.T, m *imitation) {
	t.Helper()
	for _, l := range m.adoptedLeases() {
		before := c.policyOf(t, l)
		if l.workload.Upgrade != catalogue.Canary || before == nil {
			continue
		}
		c.awaitStatus(t, l, "be not ready", func(status v1alpha1.LeasePolicyStatus) bool {
			return meta.IsStatusConditionFalse(status.Conditions, "Ready")
		})
		remedy := "deployment/" + l.workload.Name
		// Without a wait for renewals, which only the estimates need.
		_, advice, _ := strings.Cut(c.plugin(t, "adopt --all --dry-run=server --timeout=1ms -n "+l.Namespace, 0), l.Key().String())
		if !strings.Contains(advice, "not ready") || !strings.Contains(advice, remedy) {
			t.Errorf("--all does not say that the policy of %s is not ready, and to adopt %s: %s", l.Key(), remedy, advice)
		}
		if !slices.ContainsFunc(c.examine(t).Findings, func(f checks.Finding) bool {
			return strings.HasSuffix(f.Object, " "+l.Key().String()) && strings.Contains(f.Remedy, remedy)
		}) {
			t.Errorf("doctor does not say to adopt %s for %s", remedy, l.Key())
		}
	}
}

// checkDrain checks that a drain would move exactly the node's adopted leaders, each to a replica. With one replica, it must refuse for
// exactly those.
func (c *catalogueCluster) checkDrain(t *testing.T, node string) {
	t.Helper()
	code := 0
	if c.replicas == 1 {
		code = cmdbase.ExitRefused
	}
	said := c.plugin(t, "drain "+node+" --dry-run", code)
	passed := c.each(t, "drain "+node, func(t *testing.T, m *imitation) {
		for _, l := range m.leases() {
			isAffected := l.Use.IsAdopted() && l.holder().Spec.NodeName == node
			mention := " " + l.Key().String() + " (it has none there"
			if c.replicas > 1 && l.holder() != nil {
				mention = " " + l.Key().String() + ": " + l.holder().Name + " -> "
			}
			if strings.Contains(said, mention) != isAffected {
				t.Errorf("drain says %q: %t, want %t", mention, !isAffected, isAffected)
			}
			_, successor, _ := strings.Cut(said, mention)
			isSuccessor := func(pod *corev1.Pod) bool { return strings.HasPrefix(successor, pod.Name+" ") }
			if isAffected && c.replicas > 1 && !slices.ContainsFunc(l.workload.pods, isSuccessor) {
				t.Errorf("drain would move %s to a Pod of another workload: %.80s", l.Key(), successor)
			}
			if l.Use == catalogue.LeftBehind && strings.Contains(said, " "+l.Key().String()+":") {
				t.Errorf("drain takes %s for an election", l.Key())
			}
		}
	})
	if !passed {
		t.Log(said)
	}
}

// printedPolicies returns those that adopt -o json has printed after its remarks.
func printedPolicies(t *testing.T, said string) (policies v1alpha1.LeasePolicyList) {
	t.Helper()
	if err := json.Unmarshal([]byte(said[strings.Index(said, "\n{\n")+1:]), &policies); err != nil {
		t.Fatalf("%v:\n%s", err, said)
	}
	return policies
}
