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
	"net"
	"os"
	"path/filepath"
	"reflect"
	"strconv"
	"testing"
	"time"
	"uuid"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/diff"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/pkg/candidate"
	"github.com/lease-coordinator/coordinator/pkg/fencing"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/support/postgresql"
	"github.com/lease-coordinator/coordinator/test/support/prerequisite"
)

// candidatesAudited is what docs/tasks/move-a-leader.md asks of an audit policy.
const candidatesAudited = `apiVersion: audit.k8s.io/v1
kind: Policy
rules:
- level: Request
  resources: [{group: lease-coordinator.dev, resources: [leasecandidates]}]
- level: None
`

// The pages that TestTasks follows.
const (
	strategiesPage = "docs/concepts/strategies.md"
	trafficPage    = "docs/tasks/route-traffic.md"
	movePage       = "docs/tasks/move-a-leader.md"
	troublePage    = "docs/tasks/troubleshooting.md"
	programPage    = "docs/tasks/any-program.md"
	fencingPage    = "docs/tasks/fencing.md"
)

// TestTasks follows the short pages of docs/tasks, on an API server that serves no LeaseCandidate, like those of managed clusters.
func TestTasks(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	policy, auditLog := filepath.Join(folder, "policy.yaml"), filepath.Join(folder, "audit.log")
	if err := os.WriteFile(policy, []byte(candidatesAudited), 0o600); err != nil {
		t.Fatal(err)
	}
	cluster := framework.New(t, framework.Options{NoLeaseCandidateAPI: true, NoAudit: true, APIServerArgs: []string{
		"--audit-policy-file=" + policy, "--audit-log-path=" + auditLog, "--audit-log-mode=blocking",
	}})
	a := newArenaOn(t, cluster)
	// That is where kubectl is by default.
	a.ns, a.lease = metav1.NamespaceDefault, metav1.NamespaceDefault+"/reports"
	a.record(a.ns)
	a.allowWorkers()
	a.must(cluster.ApplyKustomization(a.ctx, "config/crd"))

	all := newReader(t, a.node, strategiesPage)
	skipped := false
	task := func(name, page string, do func(a *arena, r *reader)) {
		t.Run(name, func(t *testing.T) {
			defer func() { skipped = skipped || t.Skipped() }()
			do(a.with(t), all.with(t).on(page))
		})
	}

	task("a program in a test", "docs/tasks/library.md", documentedTest)
	strategies, err := all.page.Block("This one is for a control plane", "yaml")
	a.must(err)
	startCoordinators(t, a.ctx, a.node, 1, "--config="+all.has("config.yaml",
		"apiVersion: config.lease-coordinator.dev/v1alpha1\nkind: CoordinatorConfiguration\n"+strategies))

	task("a managed cluster", "docs/tasks/deploy.md", func(_ *arena, r *reader) { r.follows("## Managed clusters") })
	task("a Go program", "docs/tasks/library.md", func(_ *arena, r *reader) {
		program, err := framework.BuildDocumented(r.Context())
		if err != nil {
			r.Fatal(err)
		}
		r.runs(program + " >log 2>&1 & until grep '[0-9] leading$' log; do sleep 0.1; done; kill $!; wait $!")
	})
	task("a script", programPage, func(_ *arena, r *reader) {
		r.env = append(r.env, "POD_NAME=laptop")
		r.starts("work.log", "## Run a program only on the leader")
		r.gets("## Run a program only on the leader", r.awaits("work.log", "is at work"))
	})
	task("a migration", programPage, func(_ *arena, r *reader) {
		prerequisite.Program(r, "python3")
		r.has("migrate.py", "print('migrated')\nopen('migrate.py', 'w').write('exit(1)')")
		r.sees("migrated", r.types("### To run something once"))
		r.follows("### To run something once")
	})
	task("a sidecar", programPage, askSidecar)
	task("traffic to the leader", trafficPage, func(a *arena, r *reader) {
		r.env = append(r.env, "POD_NAMESPACE="+a.ns, "POD_NAME=web-1", "POD_IPS=10.0.0.1")
		sample, err := filepath.Abs("../../config/samples/exec")
		a.must(err)
		r.runs("kubectl apply -f " + sample + "/rights.yaml -f " + sample + "/deployment.yaml")
		r.follows("## Create the Service")
		r.types("## Run the program")
		// No kubelet runs here, so the flag that the patch has added goes to a process. TestTwins runs the Pods.
		r.runs(`candidate exec --election=web "$(kubectl get deployment example-exec -o jsonpath='{.spec.template.spec.containers[0].command[2]}')" -- sleep 600 >web.log 2>&1 & echo $! >web.pid`)
		defer r.runs("kill $(cat web.pid)")
		r.awaits("web.log", "Routing traffic to this Pod")
		r.follows("After the rollout")
		r.types("If your Service has a selector")
		r.sees("10.0.0.1", r.types("After the rollout"))
		// These need Pods that run, so the tests of route_page_test.go type them.
		r.copies(selectTheLabel)
		r.copies(wrapTheController)
		r.copies(unwrapTheController)
	})
	task("a database", fencingPage, func(a *arena, r *reader) {
		owner := postgresql.ForTest(r).Connection()
		r.env = append(r.env, "OWNER="+owner, "DATABASE="+owner+" user=leader")
		prerequisite.Program(r, "psql")
		schema, err := os.ReadFile("../../pkg/fencing/postgresql.sql")
		a.must(err)
		r.runs(`psql --set=ON_ERROR_STOP=1 "$OWNER" --file=` + r.has("schema.sql", string(schema)+`
			CREATE TABLE report AS SELECT 'nothing' AS text;
			REVOKE CREATE ON SCHEMA public FROM PUBLIC;
			CREATE ROLE leader LOGIN;
			GRANT SELECT, INSERT, UPDATE ON lease_fencing TO leader;
			GRANT SELECT, UPDATE ON report TO leader;`))
		r.sees("leader may create: false", r.runs(`psql "$DATABASE" --command="SELECT user || ' may create: ' || has_schema_privilege('public', 'CREATE')"`))
		r.env = append(r.env, "LEASE_FENCING_TOKEN=10")
		r.types("### From a shell script")
		r.sees("written by the leader", r.runs(`psql "$DATABASE" --command="SELECT text FROM report"`))

		r.runs(`psql "$DATABASE" --command="UPDATE report SET text = 'written by a later leader'"`)
		r.env = append(r.env, "LEASE_FENCING_TOKEN=9")
		if said, err := r.tries("### From a shell script"); err == nil {
			r.Errorf("a former leader is admitted:\n%s", said)
		} else {
			r.gets("### From a shell script", said)
		}
		r.sees("a later leader", r.runs(`psql "$DATABASE" --command="SELECT text FROM report"`))
	})

	first := a.worker("reports-0", "1.37", func(o *framework.WorkerOptions) { o.Env = append(o.Env, "NODE_NAME=node-0") })
	a.waitLeader("reports-0", patience)
	a.worker("reports-1", "1.37", func(o *framework.WorkerOptions) { o.Env = append(o.Env, "NODE_NAME=node-1") })
	a.waitKinds("reports-1", patience, ourKind)
	task("a hand-off", movePage, func(a *arena, r *reader) {
		r.follows("## Hand leadership to another candidate")
		a.waitLeader("reports-1", moments)
		r.follows("## Without the plugin")
		a.waitLeader("reports-0", moments)
	})
	task("a priority", movePage, func(a *arena, r *reader) {
		prerequisite.Program(r, "jq")
		r.types("## Keep leadership on one candidate")
		a.waitLeader("reports-1", patience)
		r.follows("To see when it was set")
		r.follows("The user's name is only in", "/var/log/kubernetes/audit.log", auditLog)
	})
	task("the wrong leader", troublePage, func(_ *arena, r *reader) { r.follows("## The wrong replica leads") })
	task("a node", movePage, func(a *arena, r *reader) {
		r.types("### Remove the priority")
		a.createAll(&corev1.Node{Name: "node-1"})
		r.follows("First see what would move")
		r.follows("Move the leaders, and then the Pods")
		a.waitLeader("reports-0", moments)
		r.follows("put the node back into service")
	})
	task("other troubles", troublePage, func(a *arena, r *reader) {
		r.types("# Troubleshooting")
		r.types("To get the whole report")
		r.follows("## The leader keeps restarting")
		r.runs("kubectl annotate leasecandidate reports-1 lease-coordinator.dev/ineligible=maintenance")
		a.must(first.Stop(a.ctx))
		r.runs(`while [ -n "$(kubectl get lease reports -o jsonpath='{.spec.holderIdentity}')" ]; do sleep 0.1; done`)
		r.follows("## A lease has no leader")
		r.types("To keep the strategy from replacing")
		if got := a.get().Annotations[v1alpha1.PreemptionAnnotation]; got != v1alpha1.PreemptionNever {
			r.Errorf("the Lease has preemption %q", got)
		}
		r.types("## Report a problem")
		r.sees("reports-1", r.runs("kubectl lease-coordinator explain -f dump.yaml"))
		r.runs("! grep '^ *kind: Pod$' dump.yaml explain.yaml doctor.yaml")
	})
	task("a strategy for the control plane", strategiesPage, func(a *arena, _ *reader) {
		a.lease = "kube-system/kube-scheduler"
		a.record("kube-system")
		a.allowWorkers()
		for _, host := range []string{"cp-3", "cp-1"} {
			name := host + "-" + uuid.New().String()
			a.worker(name, "1.37")
			a.waitLeader(name, patience)
		}
	})

	for _, page := range []string{strategiesPage, trafficPage, movePage, troublePage} {
		if left := all.on(page).left(); len(left) > 0 && !skipped {
			t.Errorf("nothing tests %q", left)
		}
	}
	a.safe()
}

// askSidecar sends the requests that docs/tasks/any-program.md shows, to a sidecar on a free port.
func askSidecar(a *arena, r *reader) {
	prerequisite.Program(r, "curl")
	port, err := framework.FreePort()
	a.must(err)
	const documented = "localhost:4040"
	address := net.JoinHostPort("127.0.0.1", strconv.Itoa(port))
	stop := r.starts("sidecar.log", "## Tell a running service", "--election=api", "--election=api --http="+address)
	r.runs("until curl --silent --fail " + address + "/leader; do sleep 0.1; done")
	r.follows("ask which Pod leads", documented, address)
	stop()
	r.runs("while curl --silent " + address + "/healthz; do sleep 0.1; done")

	stop = r.starts("on-request.log", "Polling is simple", "--election=api", "--election=api --http="+address)
	r.runs("until curl --silent --fail " + address + "/healthz; do sleep 0.1; done")
	r.starts("lead.log", "send this request and keep it open", documented, address)
	r.awaits("lead.log", "event: leading")
	stop()
	r.gets("send this request and keep it open", r.awaits("lead.log", "event: end"))
}

// documentedTest does what docs/tasks/library.md says of tests, while there is no coordinator.
func documentedTest(a *arena, t *reader) {
	restConfig := a.node.Config()
	var token fencing.Token
	work := func(ctx context.Context) error {
		token, _ = fencing.FromContext(ctx)
		return nil
	}
	ctx := fencing.NewContext(t.Context(), fencing.Mandate{Lease: "default/my-controller", Token: fencing.MustParseToken("1")})
	if err := work(ctx); err != nil || token.String() != "1" {
		t.Errorf("the work sees fencing token %q: %v", token, err)
	}

	c, err := candidate.New(candidate.Config{
		RestConfig: restConfig, Namespace: "default", LeaseName: "my-controller", BinaryVersion: "dev", Lead: work,
		SkipInitialWait: true,
	})
	if err != nil {
		t.Fatal(err)
	}
	began := time.Now()
	if err := c.Run(ctx); err != nil {
		t.Fatal(err)
	}
	if took := time.Since(began); token.String() == "1" || took > 3*time.Second+slack {
		t.Errorf("it has led by token %s, after %s", token, took)
	}
}

func TestPageOfTheWrapperPrintsPartOfTheSample(t *testing.T) {
	m := twinManual{t}
	sample := m.install(readObjects(t, "../../config/samples/exec/deployment.yaml")).deployment.Spec.Template
	merged := sample.DeepCopy()
	m.merge(merged, m.block(programPage, "### In a Pod", "yaml"))
	if !reflect.DeepEqual(*merged, sample) {
		t.Errorf("%s differs from the sample:\n%s", programPage, diff.Diff(sample, *merged))
	}
}
