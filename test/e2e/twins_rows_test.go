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
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	jsonpatch "github.com/evanphx/json-patch/v5"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/util/cert"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/candidacy/trial"
	"github.com/lease-coordinator/coordinator/pkg/candidate"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/kind/guide"
)

// twinRow is a way to use this project, and what a team would run without it.
type twinRow struct {
	name        string
	ours, plain installation
	// polls says that a standby learns of a free lease only at its next poll.
	polls bool
	cost  twinCost
	// trialCost is what the trial of a release that hangs costs besides.
	trialCost twinCost
	// missesHang is where the manual says that a release which hangs rolls out.
	missesHang twinCost
}

// installation is a workload whose first container runs the team's program, and what is applied with it. It has one Service.
type installation struct {
	deployment *appsv1.Deployment
	// statefulSet runs the Deployment's Pods in a StatefulSet instead.
	statefulSet bool
	objects     []client.Object
}

func (i installation) program() *corev1.Container {
	return &i.deployment.Spec.Template.Spec.Containers[0]
}

func (i installation) readinessPeriod() time.Duration {
	return time.Duration(i.program().ReadinessProbe.PeriodSeconds) * time.Second
}

func (i installation) asStatefulSet() installation {
	i.statefulSet = true
	return i
}

// withPolicy adds a policy that changes nothing, for its status.
func (i installation) withPolicy(lease string) installation {
	i.objects = append(i.objects, &v1alpha1.LeasePolicy{Name: "status", Spec: v1alpha1.LeasePolicySpec{Leases: []string{lease}}})
	return i
}

// twinPrograms is what the rows run.
type twinPrograms struct {
	images framework.Images
	// certificate is that of every webhook, for webhookHost.
	certificate []byte
	// operator is the project that the first row runs.
	operator *kubebuilderProject
}

const webhookHost = "webhook.example.com"

// oneLeaderServes is what a server pays for an election: its twin has every replica listening. A change of the leader is a few writes
// and the start of a light program, and takes a retry period only if a write fails.
var oneLeaderServes = twinCost{page: "docs/tasks/route-traffic.md", sentence: "Connections are refused until your program listens", perChange: candidate.DefaultRetryPeriod}

// trialServesNothing lasts for the manifest's --startup-limit, and then until the leader has asked for relief.
var trialServesNothing = twinCost{page: programPage, sentence: "No replica serves during the trial", perChange: 30*time.Second + 2*trial.PollPeriod}

var sidecarMissesHang = twinCost{page: programPage, sentence: "So does one that hangs, unless its own container has a readiness probe"}

func twinRows(t *testing.T) ([]twinRow, twinPrograms) {
	m := twinManual{t}
	certificate, key, err := cert.GenerateSelfSignedCertKey(webhookHost, nil, nil)
	m.must(err)
	wrapper, err := framework.BuildProgram(t.Context())
	m.must(err)
	server, err := framework.BuildServer(t.Context())
	m.must(err)
	files := map[string]string{"/program/candidate": wrapper, "/server": server, "/whoami": server}

	project := m.operatorProject()
	// operator installs the project as it is at that moment.
	operator := func(path string) installation {
		if files[path] == "" {
			files[path] = project.build(filepath.Base(path))
		}
		i := m.install(readObjects(t, "testdata/twins/operator.yaml"), readObjects(t, filepath.Join(project.folder, "config/rbac/leader_election_role.yaml")))
		i.program().Command = []string{path}
		i.program().Env = []corev1.EnvVar{{Name: "CERTIFICATE", Value: string(certificate) + string(key)}}
		return i
	}
	plainOperator := operator("/manager")
	adopted := m.adopt(operator("/manager"), project.leaseName())
	project.moveOver()
	project.replace(`"1.0.0"`, `os.Getenv("VERSION")`)
	moved := operator("/moved").withPolicy(project.leaseName())
	m.merge(&moved.deployment.Spec.Template, m.block("docs/tasks/library.md", "## Describe the Pod", "yaml"))
	plainServer := m.install(readObjects(t, "testdata/twins/server.yaml"))
	sidecar := m.sidecar()
	patientServer := m.install(readObjects(t, "testdata/twins/server.yaml"))
	patientServer.deployment.Spec.MinReadySeconds = sidecar.deployment.Spec.MinReadySeconds

	rows := []twinRow{
		{name: "operator", ours: moved, plain: plainOperator},
		{name: "wrapped server", ours: m.wrappedServer(), plain: plainServer, cost: oneLeaderServes, trialCost: trialServesNothing},
		{name: "sidecar", ours: sidecar, plain: patientServer, cost: oneLeaderServes, missesHang: sidecarMissesHang},
		{name: "adopted Deployment", ours: adopted, plain: plainOperator, polls: true},
		{name: "adopted StatefulSet", ours: adopted.asStatefulSet(), plain: plainOperator.asStatefulSet(), polls: true},
	}
	return rows, twinPrograms{framework.Images{Entrypoints: map[string]string{"lease-candidate": wrapper}, Files: files}, certificate, project}
}

// twinManual makes installations from the manual's pages and samples.
type twinManual struct{ *testing.T }

// operatorProject returns a kubebuilder project with a webhook.
func (m twinManual) operatorProject() *kubebuilderProject {
	project := scaffold(m.T)
	work, err := os.ReadFile("testdata/twins/work.go")
	m.must(err)
	m.must(os.WriteFile(filepath.Join(project.folder, "cmd/work.go"), work, 0o644))
	project.replace("mgr.Add(work)", "setUp(mgr)")
	project.replace("var tlsOpts []func(*tls.Config)", "tlsOpts := []func(*tls.Config){useCertificate}")
	return project
}

// adopt adds the page's LeasePolicy, with the names of the operator's Lease and container.
func (m twinManual) adopt(i installation, lease string) installation {
	policy := &v1alpha1.LeasePolicy{}
	m.must(yaml.UnmarshalStrict([]byte(m.block("docs/tasks/adopt.md", "## Write a LeasePolicy", "yaml")), policy))
	policy.Spec.Leases = []string{lease}
	policy.Spec.Pods.Container = i.program().Name
	i.objects = append(i.objects, policy)
	return i
}

// wrappedServer is the sample of exec, with what the page on routing adds to it.
func (m twinManual) wrappedServer() installation {
	printed := slices.Concat(readObjects(m, "../../config/samples/exec/rights.yaml"), readObjects(m, "../../config/samples/exec/deployment.yaml"))
	_, quoted, _ := strings.Cut(m.block(trafficPage, "## Run the program", "sh"), "--patch=")
	operations, err := yaml.YAMLToJSON([]byte(strings.Trim(quoted, "'")))
	m.must(err)
	patch, err := jsonpatch.DecodePatch(operations)
	m.must(err)
	deployment := printed[len(printed)-1]
	original, err := deployment.MarshalJSON()
	m.must(err)
	patched, err := patch.Apply(original)
	m.must(err)
	m.must(deployment.UnmarshalJSON(patched))

	i := m.install(printed, m.sample("route")).withPolicy("example-exec")
	// These kubelets mount no volumes, so the image has the binary, as the page allows.
	i.deployment.Spec.Template.Spec.InitContainers = nil
	return i
}

// sidecar is the sample of the sidecar, with a server that needs no Python.
func (m twinManual) sidecar() installation {
	i := m.install(m.sample("sidecar")).withPolicy("example-sidecar")
	i.program().Command = []string{"/server", "--sidecar=localhost:4040"}
	return i
}

func (m twinManual) sample(name string) []*unstructured.Unstructured {
	objects, err := framework.BuildKustomization("config/samples/" + name)
	m.must(err)
	return objects
}

func (m twinManual) install(manifests ...[]*unstructured.Unstructured) installation {
	var i installation
	for _, u := range slices.Concat(manifests...) {
		object, err := clientgoscheme.Scheme.New(u.GroupVersionKind())
		m.must(err)
		m.must(runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, object))
		if deployment, ok := object.(*appsv1.Deployment); ok {
			i.deployment = deployment
		} else {
			i.objects = append(i.objects, object.(client.Object))
		}
	}
	return i
}

func (m twinManual) block(path, sentence, language string) string {
	page, err := guide.Read(path)
	m.must(err)
	block, err := page.Block(sentence, language)
	m.must(err)
	return strings.TrimSpace(block)
}

// merge merges a page's snippet into a Pod template, as kubectl patch does.
func (m twinManual) merge(into *corev1.PodTemplateSpec, snippet string) {
	original, err := json.Marshal(into)
	m.must(err)
	patch, err := yaml.YAMLToJSON([]byte(snippet))
	m.must(err)
	merged, err := strategicpatch.StrategicMergePatch(original, patch, into)
	m.must(err)
	var result corev1.PodTemplateSpec
	m.must(yaml.UnmarshalStrict(merged, &result))
	*into = result
}

func (m twinManual) must(err error) {
	m.Helper()
	if err != nil {
		m.Fatal(err)
	}
}
