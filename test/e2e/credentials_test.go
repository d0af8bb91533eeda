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
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// recovery is how soon a coordinator works again after its kube-apiserver or its credentials have stopped working.
const recovery = 30 * time.Second

// authority issues client certificates.
type authority struct {
	*testing.T
	root *x509.Certificate
	key  ed25519.PrivateKey
	// flag makes a kube-apiserver trust it.
	flag string
}

func newAuthority(t *testing.T) *authority {
	ca := &authority{T: t, key: ed25519.NewKeyFromSeed([]byte(rand.Text() + rand.Text())[:ed25519.SeedSize]), root: &x509.Certificate{
		Subject: pkix.Name{CommonName: "clients"}, NotAfter: time.Now().Add(time.Hour), IsCA: true, BasicConstraintsValid: true,
	}}
	ca.flag = "--client-ca-file=" + ca.file(ca.sign(ca.root))
	return ca
}

func (ca *authority) sign(certificate *x509.Certificate) []byte {
	der, err := x509.CreateCertificate(rand.Reader, certificate, ca.root, ca.key.Public(), ca.key)
	if err != nil {
		ca.Fatal(err)
	}
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
}

// issue returns the credentials of an administrator.
func (ca *authority) issue(expiry time.Time) *clientcmdapi.AuthInfo {
	return ca.issueTo(pkix.Name{CommonName: "c", Organization: []string{"system:masters"}}, expiry)
}

// issueTo returns credentials that are valid for a year, as kubeadm's are.
func (ca *authority) issueTo(subject pkix.Name, expiry time.Time) *clientcmdapi.AuthInfo {
	key, err := x509.MarshalPKCS8PrivateKey(ca.key)
	if err != nil {
		ca.Fatal(err)
	}
	return &clientcmdapi.AuthInfo{
		ClientKeyData:         pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}),
		ClientCertificateData: ca.sign(&x509.Certificate{Subject: subject, NotBefore: expiry.AddDate(-1, 0, 0), NotAfter: expiry}),
	}
}

func (ca *authority) file(content []byte) string {
	path := filepath.Join(ca.TempDir(), "file")
	if err := os.WriteFile(path, content, 0o600); err != nil {
		ca.Fatal(err)
	}
	return path
}

// kubeconfig writes one to the path, and returns the flag for it.
func (ca *authority) kubeconfig(path string, node *framework.Node, user *clientcmdapi.AuthInfo) string {
	if err := clientcmd.WriteToFile(clientcmdapi.Config{
		Clusters:  map[string]*clientcmdapi.Cluster{"c": {Server: node.Config().Host, CertificateAuthorityData: node.Config().CAData}},
		AuthInfos: map[string]*clientcmdapi.AuthInfo{"c": user},
		Contexts:  map[string]*clientcmdapi.Context{"c": {Cluster: "c", AuthInfo: "c"}}, CurrentContext: "c",
	}, path); err != nil {
		ca.Fatal(err)
	}
	return "--kubeconfig=" + path
}

// A kube-apiserver loses its storage, and the load balancer sends new connections to another. Coordinators and candidates of the
// library follow, however they authenticate, and also a coordinator that has no reason to send any request.
func TestStuckAPIServer(t *testing.T) {
	t.Parallel()
	ca := newAuthority(t)
	base := newArenaOn(t, framework.New(t, framework.Options{Nodes: 2, APIServerArgs: []string{ca.flag}}))
	healthy, stuck := base.cluster.Nodes[0], base.cluster.Nodes[1]
	storage, err := framework.StartEtcdProxy(base.cluster)
	base.must(err)
	t.Cleanup(storage.Close)
	base.must(stuck.APIServer.Reconfigure(t.Context(), func(o *framework.Options) {
		via := "#http://" + storage.Address()
		o.APIServerArgs = append(slices.Clone(o.APIServerArgs), "--etcd-servers-overrides=coordination.k8s.io/leases"+via+",coordination.k8s.io/leasecandidates"+via)
	}))
	balancer, err := framework.StartProxy(stuck, nil)
	base.must(err)
	t.Cleanup(balancer.Close)

	token, certificate := healthy.Config().BearerToken, ca.issue(time.Now().Add(time.Hour))
	const execAPI = "client.authentication.k8s.io/v1"
	plugin := &clientcmdapi.AuthInfo{Exec: &clientcmdapi.ExecConfig{APIVersion: execAPI, InteractiveMode: clientcmdapi.NeverExecInteractiveMode,
		Command: "echo", Args: []string{`{"apiVersion":"` + execAPI + `","kind":"ExecCredential","status":{"token":"` + token + `"}}`}}}
	files := &clientcmdapi.AuthInfo{ClientCertificate: ca.file(certificate.ClientCertificateData), ClientKey: ca.file(certificate.ClientKeyData)}
	cases := []struct {
		user *clientcmdapi.AuthInfo
		idle bool

		*arena
		kubeconfig string
		leader     *framework.Candidate
	}{{user: &clientcmdapi.AuthInfo{TokenFile: ca.file([]byte(token))}}, {user: files}, {user: plugin}, {user: certificate, idle: true}, {user: plugin, idle: true}}
	for i := range cases {
		c := &cases[i]
		c.arena, c.kubeconfig = newArenaOn(t, base.cluster), ca.kubeconfig(ca.file(nil), balancer.Node(), c.user)
		c.allowWorkers()
		startCoordinators(t, c.ctx, healthy, 1, c.kubeconfig, "--namespaces="+c.ns, "--leader-elect-resource-namespace="+c.ns, "--leader-elect="+strconv.FormatBool(!c.idle))
		if !c.idle {
			c.leader = c.worker("first", "1.36")
		}
	}
	next := func(a *arena, kubeconfig string) {
		a.worker("next", "1.36", func(o *framework.WorkerOptions) { o.Args = []string{kubeconfig, "--fallback-after=-1s"} })
		a.waitCandidate("next")
	}
	for _, c := range cases {
		if !c.idle {
			c.waitLeader("first", patience)
			next(c.arena, c.kubeconfig)
		}
	}

	storage.Hold()
	defer storage.Restore()
	balancer.Redirect(healthy)
	began := time.Now()
	for _, c := range cases {
		if c.idle {
			next(c.arena, c.kubeconfig)
		} else {
			c.must(c.leader.Kill(c.ctx))
		}
	}
	for i, c := range cases {
		// A coordinator that has missed events waits out a claim from when it sees again.
		term := c.waitLeader("next", max(time.Until(began.Add(recovery+failover)), moments))
		t.Logf("case %d: led again after %s", i, term.Start.Sub(began).Round(time.Second))
		c.safe()
	}
}

// The probes report an expired certificate, and a running coordinator or candidate uses the one that replaces it.
func TestCertificateReplaced(t *testing.T) {
	t.Parallel()
	ca := newAuthority(t)
	a := newArenaOn(t, framework.New(t, framework.Options{APIServerArgs: []string{ca.flag}}))
	path := ca.file(nil)
	c := startCoordinators(t, a.ctx, a.node, 1, ca.kubeconfig(path, a.node, ca.issue(time.Now().Add(time.Hour))))[0]
	for _, step := range []struct {
		valid time.Duration
		ok    bool
	}{{10 * time.Second, false}, {2 * time.Hour, true}} {
		expiry := time.Now().Add(step.valid)
		ca.kubeconfig(path, a.node, ca.issue(expiry))
		a.eventually("the metric and both probes follow the certificate", func() bool {
			exported, _, err := c.Metric(a.ctx, "coordinated_leader_election_client_certificate_expiration_timestamp_seconds", nil)
			return err == nil && int64(exported) == expiry.Unix() && c.Passes(a.ctx, "/healthz") == step.ok && c.Passes(a.ctx, "/readyz") == step.ok
		})
	}

	// The library has a rest.Config, which can only refer to files.
	expired := ca.issue(time.Now().Add(-time.Minute))
	files := &clientcmdapi.AuthInfo{ClientCertificate: ca.file(expired.ClientCertificateData), ClientKey: ca.file(expired.ClientKeyData)}
	w := a.worker("w", "1.36", func(o *framework.WorkerOptions) {
		o.Args = []string{"--fallback-after=-1s", ca.kubeconfig(ca.file(nil), a.node, files)}
	})
	a.eventually("the candidate is rejected", func() bool { return len(w.LogLines("Unauthorized")) > 0 })
	a.must(os.WriteFile(files.ClientCertificate, ca.issue(time.Now().Add(time.Hour)).ClientCertificateData, 0o600))
	a.waitLeader("w", recovery+failover)
}

// A standby with the static Pod's permissions warns of its certificate's expiry, in an event and in doctor, until the certificate is renewed.
func TestCertificateAboutToExpire(t *testing.T) {
	t.Parallel()
	ca := newAuthority(t)
	a := newArenaOn(t, framework.New(t, framework.Options{NoAudit: true, APIServerArgs: []string{ca.flag}}))
	a.must(a.cluster.ApplyKustomization(a.ctx, "config/static-pod/rbac"))
	const replace = "--in-tree=replace"
	flags := append(patientLock(a.cluster), replace)
	_, err := a.node.StartCoordinator(a.ctx, framework.CoordinatorOptions{User: framework.StaticPodUser, Args: flags})
	a.must(err)
	examinee := newExaminee(a, framework.AdminUser)
	a.eventually("the first coordinator is active", func() bool {
		found := examinee.examine(replace).of("coordinator")
		return len(found) == 1 && found[0].Severity == checks.OK
	})
	examinee.examine(replace, "--watch=0").has("certificates", "", checks.OK)

	path, user, expiry := ca.file(nil), pkix.Name{CommonName: "lease-coordinator"}, time.Now().AddDate(0, 0, 29)
	_, err = a.node.StartCoordinator(a.ctx, framework.CoordinatorOptions{Args: slices.Concat(flags, []string{ca.kubeconfig(path, a.node, ca.issueTo(user, expiry))})})
	a.must(err)
	host, err := os.Hostname()
	a.must(err)
	date := expiry.UTC().Format(time.RFC3339)
	const remedy = "static-pod.md#renewing-the-certificate"
	examinee.eventually("certificates", "certificate-expiring", replace, "--watch=0").has("certificates", "certificate-expiring", checks.Warning, host, date, remedy)
	var events corev1.EventList
	a.must(a.cluster.Client().List(a.ctx, &events))
	if !slices.ContainsFunc(events.Items, func(e corev1.Event) bool {
		return e.Type == corev1.EventTypeWarning && e.Reason == "CertificateExpiring" && strings.Contains(e.Message, host+" expires at "+date) && strings.Contains(e.Message, remedy)
	}) {
		t.Errorf("no event warns: %+v", events.Items)
	}

	ca.kubeconfig(path, a.node, ca.issueTo(user, time.Now().AddDate(0, 0, 364)))
	examinee.eventually("certificates", "", replace, "--watch=0").has("certificates", "", checks.OK)
}
