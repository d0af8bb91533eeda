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

package framework

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	coordinationv1beta1 "k8s.io/api/coordination/v1beta1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Options describe a cluster. The zero value is one node, that is one
// kube-apiserver, with coordinated leader election off and LeaseCandidates
// served: what an operator gets who only enables the API.
type Options struct {
	// Nodes is the number of nodes, 1 to 3. Default 1.
	Nodes int
	// CoordinatedLeaderElection is the feature gate on the kube-apiservers.
	// With it the in-tree coordinator runs.
	CoordinatedLeaderElection bool
	// NoLeaseCandidateAPI turns off the LeaseCandidates of coordination.k8s.io.
	NoLeaseCandidateAPI bool
	// APIServerIdentity gives each kube-apiserver its node's host name, and an identity Lease that has its address. Only root can
	// give them different names.
	APIServerIdentity bool
	// NeverReady names the checks of /readyz that are bound to fail on these
	// kube-apiservers, whose other answers are as usual. They are not waited for.
	NeverReady []string
	// EmulationVersion of the kube-apiservers, such as "1.36". Default: none,
	// they are what their binary is.
	EmulationVersion string
	// Binaries that the nodes begin with; see Node.Install. Default: those that
	// FindBinaries returns. etcd stays the one that it begins with.
	Binaries *Binaries
	// APIServerArgs are further flags for every kube-apiserver.
	APIServerArgs []string
	// NoAudit turns off the kube-apiservers' audit log, from which recorders
	// know who wrote what, for measurements with thousands of writes a second.
	NoAudit bool
	// Delays apply to recorders, and to the coordinators of StartCoordinator. Default: what DelayEnv and DelaySeedEnv say.
	Delays Delays
	// Progress, if set, receives a line for each step of starting and stopping.
	Progress io.Writer
}

// Cluster is one etcd and the nodes that share it.
type Cluster struct {
	Etcd  *Etcd
	Nodes []*Node

	opts       Options
	sandbox    *sandbox
	dir        string
	bin        *Binaries
	pki        *pki
	creds      *credentials
	admin      credential
	httpClient *http.Client
	bus        *bus
	audit      *auditFeed
	// server is the API server, if that is in this process.
	server *http.Server
	// startTook is how long start took.
	startTook time.Duration
	// baseline is what reset restores. It is nil unless the cluster is from the pool.
	baseline *baseline

	mu        sync.Mutex
	processes []*Process
	names     map[string]int
	roles     map[string]bool
	recorders []*Recorder
	relays    []*delayRelay
	pods      []*RunningPod
	// reports are those of Report, by the UID that the API server has.
	reports map[types.UID]*podReport
	stopped bool
}

// Start starts a cluster and returns when all of its kube-apiservers are
// ready. Whoever calls it must call Stop; tests use New or Shared instead.
func Start(ctx context.Context, opts Options) (*Cluster, error) {
	if opts.Nodes == 0 {
		opts.Nodes = 1
	}
	if opts.Nodes < 1 || opts.Nodes > 3 {
		return nil, fmt.Errorf("a cluster has 1 to 3 nodes, not %d", opts.Nodes)
	}
	bin, err := FindBinaries(ctx)
	if err != nil {
		return nil, err
	}
	if opts.Delays == (Delays{}) {
		if opts.Delays, err = defaultDelays(); err != nil {
			return nil, err
		}
	}
	begun := time.Now()
	c, err := newCluster(opts)
	if err != nil {
		return nil, err
	}
	c.bin = cmp.Or(opts.Binaries, bin)
	if err := c.start(ctx); err != nil {
		err = fmt.Errorf("starting a cluster: %w", err)
		return nil, errors.Join(err, c.Stop(context.WithoutCancel(ctx)))
	}
	c.startTook = time.Since(begun)
	return c, nil
}

// Endurance returns a lease duration and a renew deadline with which a leader outlives a restart of the only kube-apiserver. How
// long that takes depends on what else the machine does, as does the start of the cluster, which takes a little longer.
func (c *Cluster) Endurance() (lease, deadline time.Duration) {
	deadline = max(30*time.Second, 3*c.startTook).Round(time.Second)
	return deadline + 10*time.Second, deadline
}

// newCluster returns a cluster that has its keys and users, and no process yet.
func newCluster(opts Options) (*Cluster, error) {
	sb, err := theSandbox()
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp(sb.dir, "cluster-")
	if err != nil {
		return nil, fmt.Errorf("making the cluster's directory: %w", err)
	}
	c := &Cluster{opts: opts, sandbox: sb, dir: dir, bus: &bus{}, names: map[string]int{}, roles: map[string]bool{}, reports: map[types.UID]*podReport{}}
	if err := c.prepare(); err != nil {
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	return c, nil
}

func (c *Cluster) prepare() error {
	for _, sub := range []string{"certs", "logs", "kubeconfigs"} {
		if err := os.Mkdir(filepath.Join(c.dir, sub), 0o755); err != nil {
			return fmt.Errorf("making the cluster's directory: %w", err)
		}
	}
	var err error
	if c.pki, err = newPKI(filepath.Join(c.dir, "certs")); err != nil {
		return err
	}
	if c.creds, err = newCredentials(c.tokenFile()); err != nil {
		return err
	}
	c.audit = &auditFeed{writerOf: c.creds.ownerOf}
	c.admin = c.creds.takeAdmin()
	if err := os.WriteFile(c.auditPolicyFile(), []byte(auditPolicy), 0o644); err != nil {
		return fmt.Errorf("writing the audit policy: %w", err)
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(c.pki.caPEM)
	c.httpClient = &http.Client{Transport: &http.Transport{
		TLSClientConfig: &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12},
		// Probes are rare, and an idle connection to a process that has since
		// been frozen or restarted would only get in the way.
		DisableKeepAlives: true,
	}}
	return nil
}

func (c *Cluster) start(ctx context.Context) error {
	c.progress("starting etcd")
	if err := c.startEtcd(ctx); err != nil {
		return err
	}
	for i := range c.opts.Nodes {
		c.Nodes = append(c.Nodes, &Node{Name: fmt.Sprintf("n%d", i+1), cluster: c, bin: c.bin})
	}
	var wg sync.WaitGroup
	errs := make([]error, len(c.Nodes))
	for i, n := range c.Nodes {
		c.progress("starting kube-apiserver of " + n.Name)
		wg.Go(func() { errs[i] = n.startAPIServer(ctx) })
	}
	wg.Wait()
	if err := errors.Join(errs...); err != nil {
		return err
	}
	c.progress("control plane ready")
	return c.createRoles(ctx)
}

// StopAll stops clusters, of which those that never started are nil. It takes a minute at most, and that also if ctx has
// ended, so that everything can end as it should.
func StopAll(ctx context.Context, clusters ...*Cluster) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Minute)
	defer cancel()
	var errs []error
	for _, c := range clusters {
		if c != nil {
			errs = append(errs, c.Stop(ctx))
		}
	}
	return errors.Join(errs...)
}

// Stop ends every process, etcd last, and removes the cluster's files. It
// finishes even if ctx has ended; processes are then killed.
func (c *Cluster) Stop(ctx context.Context) error {
	c.mu.Lock()
	if c.stopped {
		c.mu.Unlock()
		return nil
	}
	c.stopped = true
	c.mu.Unlock()

	c.progress("stopping the control plane")
	// Components cannot release their leases without a kube-apiserver.
	return errors.Join(c.stopClients(ctx), c.stopServers(ctx))
}

// stopServers ends the kube-apiservers and etcd, and removes the cluster's files.
func (c *Cluster) stopServers(ctx context.Context) error {
	// A kube-apiserver cannot end without its etcd.
	errs := []error{c.stopProcesses(ctx, APIServerKind), c.stopProcesses(ctx, EtcdKind)}
	if c.server != nil {
		errs = append(errs, c.server.Close())
	}
	if err := os.RemoveAll(c.dir); err != nil {
		errs = append(errs, fmt.Errorf("removing the cluster's files: %w", err))
	}
	return errors.Join(errs...)
}

// stopClients ends all that has been started on the cluster, except etcd and the kube-apiservers.
func (c *Cluster) stopClients(ctx context.Context) error {
	c.mu.Lock()
	pods := slices.Clone(c.pods)
	c.mu.Unlock()
	var errs []error
	// Their kubelets would start them again.
	for _, p := range pods {
		errs = append(errs, p.Abandon())
	}
	errs = append(errs, c.stopProcesses(ctx, CoordinatorKind, CandidateKind, ControllerManagerKind, SchedulerKind))

	c.mu.Lock()
	recorders, relays := slices.Clone(c.recorders), slices.Clone(c.relays)
	c.mu.Unlock()
	for _, r := range recorders {
		r.Stop()
	}
	for _, relay := range relays {
		relay.close()
	}
	for _, p := range c.Processes() {
		if p.container != nil {
			errs = append(errs, p.container.remove())
		}
	}
	return errors.Join(errs...)
}

// stopProcesses stops all processes of these kinds at once.
func (c *Cluster) stopProcesses(ctx context.Context, kinds ...ProcessKind) error {
	processes := c.Processes()
	errs := make([]error, len(processes))
	var wg sync.WaitGroup
	for i, p := range processes {
		if slices.Contains(kinds, p.Info().Kind) {
			wg.Go(func() { errs[i] = p.Stop(ctx) })
		}
	}
	wg.Wait()
	return errors.Join(errs...)
}

func (c *Cluster) progress(line string) {
	if c.opts.Progress != nil {
		_, _ = fmt.Fprintln(c.opts.Progress, line)
	}
}

func (c *Cluster) tokenFile() string       { return filepath.Join(c.dir, "certs", "tokens.csv") }
func (c *Cluster) auditPolicyFile() string { return filepath.Join(c.dir, "certs", "audit-policy.yaml") }

// Version is the version of the binaries that the cluster began with, as "major.minor".
func (c *Cluster) Version() string { return c.bin.Version() }

// Processes returns every process started so far, running or not.
func (c *Cluster) Processes() []*Process {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.processes)
}

// newProcess makes a process whose name is info.Name or, if that is taken,
// info.Name with a number.
func (c *Cluster) newProcess(info ProcessInfo, path string) *Process {
	c.mu.Lock()
	defer c.mu.Unlock()
	base := info.Name
	c.names[base]++
	if n := c.names[base]; n > 1 {
		info.Name = fmt.Sprintf("%s-%d", info.Name, n)
	}
	p := &Process{
		rt: c.sandbox, bus: c.bus, path: path, info: info, baseName: base,
		logPath: filepath.Join(c.dir, "logs", strings.ReplaceAll(info.Name, "/", "-")+".log"),
	}
	p.line = func(info ProcessInfo, at time.Time, line string) {
		if e, ok := LeadershipWord(info, at, line); ok {
			c.bus.publish(e)
		}
	}
	c.processes = append(c.processes, p)
	return p
}

// forget undoes newProcess for a process that never came to be.
func (c *Cluster) forget(p *Process) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.processes = slices.DeleteFunc(c.processes, func(q *Process) bool { return q == p })
	c.names[p.baseName]--
}

// Client returns the admin's client for the first node.
func (c *Cluster) Client() client.Client { return c.Nodes[0].Client() }

// Clientset returns the admin's clientset for the first node.
func (c *Cluster) Clientset() kubernetes.Interface { return c.Nodes[0].Clientset() }

// CreateNamespace creates a namespace with the given prefix and a unique rest.
func (c *Cluster) CreateNamespace(ctx context.Context, prefix string) (string, error) {
	ns, err := c.Clientset().CoreV1().Namespaces().Create(ctx,
		&corev1.Namespace{GenerateName: prefix + "-"}, metav1.CreateOptions{})
	if err != nil {
		return "", fmt.Errorf("creating a namespace: %w", err)
	}
	return ns.Name, nil
}

// createRoles gives the test candidates what a candidate needs.
func (c *Cluster) createRoles(ctx context.Context) error {
	rules := []rbacv1.PolicyRule{
		{APIGroups: []string{"coordination.k8s.io"}, Resources: []string{"leases"}, Verbs: []string{"get", "create", "update"}},
		{APIGroups: []string{"coordination.k8s.io", "lease-coordinator.dev"}, Resources: []string{"leasecandidates"}, Verbs: []string{"get", "list", "watch", "create", "update"}},
	}
	rbac := c.Clientset().RbacV1()
	if _, err := rbac.ClusterRoles().Create(ctx, &rbacv1.ClusterRole{
		Name: "e2e-candidate", Rules: rules,
	}, metav1.CreateOptions{}); err != nil {
		return fmt.Errorf("creating the candidates' role: %w", err)
	}
	if _, err := rbac.ClusterRoleBindings().Create(ctx, &rbacv1.ClusterRoleBinding{
		Name:     "e2e-candidate",
		RoleRef:  rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "e2e-candidate"},
		Subjects: []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: CandidateUser}},
	}, metav1.CreateOptions{}); err != nil {
		return fmt.Errorf("binding the candidates' role: %w", err)
	}
	return nil
}

// allowLeaderElection lets a component's user lead by a Lease outside
// kube-system. Kubernetes' bootstrap policy has Roles for Leases and
// LeaseCandidates of any name in kube-system, and beyond that only the update
// of Leases that bear the component's own name.
func (c *Cluster) allowLeaderElection(ctx context.Context, user, namespace string) error {
	if namespace == metav1.NamespaceSystem {
		return nil
	}
	c.mu.Lock()
	known := c.roles[user+"@"+namespace]
	c.roles[user+"@"+namespace] = true
	c.mu.Unlock()
	if known {
		return nil
	}
	_, err := c.Clientset().RbacV1().RoleBindings(namespace).Create(ctx, &rbacv1.RoleBinding{
		Name:     "e2e-" + strings.ReplaceAll(user, ":", "-"),
		RoleRef:  rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "e2e-candidate"},
		Subjects: []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: user}},
	}, metav1.CreateOptions{})
	if err != nil && !apierrors.IsAlreadyExists(err) {
		return fmt.Errorf("letting %s use leases in %s: %w", user, namespace, err)
	}
	return nil
}

// Node is a kube-apiserver and what runs against it.
type Node struct {
	Name      string
	APIServer *APIServer
	cluster   *Cluster
	bin       *Binaries
	connect   sync.Once
	client    client.Client
}

// Binaries are those of the node: kube-apiserver, kube-controller-manager and kube-scheduler start from them.
func (n *Node) Binaries() *Binaries { return n.bin }

// Install replaces the binaries of the node. What runs there goes on as it was, and starts again as it was, until its own
// Restart.
func (n *Node) Install(b *Binaries) { n.bin = b }

func (n *Node) emulationOrDefault(v string) string {
	if v == "" {
		return n.bin.Version()
	}
	return v
}

// Cluster is the cluster the node belongs to.
func (n *Node) Cluster() *Cluster { return n.cluster }

// Config returns the admin's client configuration. It is not rate limited.
func (n *Node) Config() *rest.Config { return n.configFor(n.cluster.admin) }

// ConfigFor returns the client configuration of a user; see the constants.
func (n *Node) ConfigFor(user string) *rest.Config {
	return n.configFor(n.cluster.creds.take(user, ProcessInfo{Name: "test as " + user}))
}

func (n *Node) configFor(cred credential) *rest.Config {
	return &rest.Config{
		Host:        n.APIServer.URL(),
		BearerToken: cred.token,
		CAData:      n.cluster.pki.caPEM,
		QPS:         -1,
		UserAgent:   "e2e",
		// That LeaseCandidate's version is going to be removed is known.
		WarningHandlerWithContext: rest.NoWarnings{},
	}
}

// Clientset returns the admin's clientset.
func (n *Node) Clientset() kubernetes.Interface { return kubernetes.NewForConfigOrDie(n.Config()) }

// Client returns the admin's controller-runtime client, which knows the
// built-in types, LeaseCandidate of coordination.k8s.io/v1beta1 among them.
func (n *Node) Client() client.Client {
	// A new client begins with discovery, which costs many times as much as its request.
	n.connect.Do(func() {
		var err error
		// New fails only for malformed configurations: mapping is lazy.
		if n.client, err = client.New(n.Config(), client.Options{}); err != nil {
			panic(fmt.Sprintf("making a client: %v", err))
		}
	})
	return n.client
}

// Kubeconfig writes a kubeconfig file for a user and returns its path. It is
// removed with the cluster.
func (n *Node) Kubeconfig(user string) (string, error) {
	// A file of its own: another test may be reading the one that it got for the same user.
	return n.kubeconfig(n.cluster.creds.take(user, ProcessInfo{Name: "test as " + user}), "user-"+user+"-"+rand.Text()[:8])
}

func (n *Node) kubeconfig(cred credential, name string) (string, error) {
	name = strings.NewReplacer("/", "-", ":", "-").Replace(n.Name + "-" + name)
	path := filepath.Join(n.cluster.dir, "kubeconfigs", name+".kubeconfig")
	return path, writeKubeconfig(path, n.APIServer.URL(), n.cluster.pki.caPEM, cred)
}

// Candidates lists the LeaseCandidates of a namespace that name a lease.
func (n *Node) Candidates(ctx context.Context, namespace, lease string) ([]coordinationv1beta1.LeaseCandidate, error) {
	list, err := n.Clientset().CoordinationV1beta1().LeaseCandidates(namespace).List(ctx, metav1.ListOptions{})
	if err != nil {
		return nil, fmt.Errorf("listing the candidates of %s/%s: %w", namespace, lease, err)
	}
	return slices.DeleteFunc(list.Items, func(lc coordinationv1beta1.LeaseCandidate) bool {
		return lc.Spec.LeaseName != lease
	}), nil
}
