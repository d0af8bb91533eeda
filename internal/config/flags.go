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

package config

import (
	"cmp"
	"os"
	"strings"
	"time"

	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/types"

	configv1alpha1 "github.com/lease-coordinator/coordinator/api/config/v1alpha1"
	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/console"
	"github.com/lease-coordinator/coordinator/internal/kube/sharding"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// DefaultNamespace is where the coordinator's own lock is, unless a setting or the Pod's own namespace says otherwise.
const DefaultNamespace = "lease-coordinator-system"

// Values are the settings that both flags and the configuration file can set.
type Values struct {
	// Kubeconfig is a file's path; empty means $KUBECONFIG, ~/.kube/config or the Pod's service account.
	Kubeconfig string
	// KubeAPIQPS and KubeAPIBurst throttle requests on our side; 0 leaves that to the API server.
	KubeAPIQPS   float32
	KubeAPIBurst int

	LeaderElect   bool
	LockNamespace string
	LockName      string
	LeaseDuration time.Duration
	RenewDeadline time.Duration
	RetryPeriod   time.Duration

	// Namespaces are those that are coordinated; none means all.
	Namespaces []string
	// ShardText is the part of them that is coordinated, as in "1/4"; see Shard.
	ShardText string
	InTree    configv1alpha1.InTreeMode

	WatchPods, IgnoreCordons, DrainOnAPIServerShutdown bool
	// CordonTaints are the keys of the taints that count as a cordon.
	CordonTaints []string

	ElectionDuration time.Duration
	CandidateTTL     time.Duration
	TakeUpTimeout    time.Duration
	MinTerm          time.Duration
	DryRun           bool

	// Strategies enables and disables strategies; see strategy.Select.
	Strategies []string
	// Strategy is that of the leases without a setting of their own; "" leaves the choice to their candidates.
	Strategy string

	// MetricsAddress and HealthAddress are host:port, or "0" for none.
	MetricsAddress string
	MetricsSecure  bool
	HealthAddress  string

	LogFormat string
	Verbosity int
}

// Shard returns the part of the namespaces that is coordinated. Validation has found that it is one.
func (v *Values) Shard() sharding.Shard {
	s, _ := sharding.Parse(v.ShardText)
	return s
}

// LockKey names the Lease that is the coordinator's own lock. Each shard has its own.
func (v *Values) LockKey() types.NamespacedName {
	if v.Replaces() {
		return types.NamespacedName{Namespace: v1alpha1.InTreeLockNamespace, Name: v1alpha1.InTreeLockName}
	}
	return types.NamespacedName{Namespace: v.LockNamespace, Name: v.Shard().Lock(v.LockName)}
}

// Replaces reports whether the coordinator's own lock is the in-tree coordinator's.
func (v *Values) Replaces() bool { return v.InTree == configv1alpha1.InTreeReplace }

// Flags are the settings of a command line. Flags that were not given have their defaults.
type Flags struct {
	Values
	// ConfigFile is the configuration file's path; empty means none.
	ConfigFile string
	// LeaseStrategies are overrides, [namespace/]lease=strategy. They take precedence over the configuration file's.
	LeaseStrategies []string

	// set tells which flags were given. Nil means none.
	set *pflag.FlagSet
	// taken is a command's own --strategy, which is no setting of the coordinator; nil if there is none.
	taken *pflag.Flag
}

// NewFlags returns the defaults.
func NewFlags() *Flags {
	c := &configv1alpha1.CoordinatorConfiguration{}
	configv1alpha1.SetDefaults(c)
	return &Flags{Values: valuesOf(c)}
}

// valuesOf returns the values of a configuration that has its defaults. They do not include custom strategies and the
// strategies of single leases, which the file and the flags set in two layers.
func valuesOf(c *configv1alpha1.CoordinatorConfiguration) Values {
	lock := &c.LeaderElection
	return Values{
		Kubeconfig:       c.ClientConnection.Kubeconfig,
		KubeAPIQPS:       c.ClientConnection.QPS,
		KubeAPIBurst:     int(c.ClientConnection.Burst),
		LeaderElect:      *lock.LeaderElect,
		LockNamespace:    cmp.Or(lock.ResourceNamespace, podNamespace()),
		LockName:         lock.ResourceName,
		LeaseDuration:    lock.LeaseDuration.Duration,
		RenewDeadline:    lock.RenewDeadline.Duration,
		RetryPeriod:      lock.RetryPeriod.Duration,
		Namespaces:       c.Namespaces,
		ShardText:        c.Shard,
		InTree:           c.InTree,
		WatchPods:        c.WatchPods,
		IgnoreCordons:    c.IgnoreCordons,
		CordonTaints:     c.CordonTaints,
		ElectionDuration: c.Election.ElectionDuration.Duration,
		CandidateTTL:     c.Election.CandidateTTL.Duration,
		TakeUpTimeout:    c.Election.TakeUpTimeout.Duration,
		MinTerm:          c.Election.MinTerm.Duration,
		DryRun:           c.DryRun,
		Strategies:       c.Strategies,
		Strategy:         c.Strategy,
		MetricsAddress:   c.Metrics.BindAddress,
		MetricsSecure:    *c.Metrics.Secure,
		HealthAddress:    c.Health.BindAddress,
		LogFormat:        c.Logging.Format,
		Verbosity:        int(c.Logging.Verbosity),

		DrainOnAPIServerShutdown: c.DrainOnAPIServerShutdown,
	}
}

// podNamespace returns the namespace of the Pod that this process runs in, or DefaultNamespace.
func podNamespace() string {
	if ns := os.Getenv("POD_NAMESPACE"); ns != "" {
		return ns
	}
	if data, err := os.ReadFile("/var/run/secrets/kubernetes.io/serviceaccount/namespace"); err == nil {
		if ns := strings.TrimSpace(string(data)); ns != "" {
			return ns
		}
	}
	return DefaultNamespace
}

// AddElection adds the flags that decide who leads, for commands that explain elections rather than hold them.
func (f *Flags) AddElection(fs *pflag.FlagSet) {
	f.set = fs
	console.Group(fs, "Who leads:", func() { f.addElection(fs) })
}

func (f *Flags) addElection(fs *pflag.FlagSet) {
	fs.StringVar(&f.ConfigFile, "config", f.ConfigFile, "Path to a configuration file of kind CoordinatorConfiguration. Flags take precedence over the file. A running coordinator reloads the file when it changes.")
	fs.StringSliceVar(&f.Strategies, "strategies", f.Strategies, "The ranking strategies to enable: '*' enables all, 'name' enables one, '-name' disables one. Without '*', only the strategies that you name are enabled. The built-in strategies are "+builtInNames()+". The configuration file can define more.")
	if f.taken = fs.Lookup("strategy"); f.taken == nil {
		fs.StringVar(&f.Strategy, "strategy", f.Strategy, "The strategy of every lease that has no setting of its own, such as a LeasePolicy's. Default: what each lease's candidates ask for.")
	}
	fs.StringArrayVar(&f.LeaseStrategies, "lease-strategy", f.LeaseStrategies, "Set the strategy of some leases, as [namespace/]lease=strategy. This overrides the strategy that the candidates of those leases ask for. Namespace and lease may be patterns with '*', '?' and '[a-z]'. If several patterns match a lease, the most specific one applies. May be repeated. Takes precedence over the configuration file.")
	fs.DurationVar(&f.ElectionDuration, "election-duration", f.ElectionDuration, "How long a candidate has to answer a ping. Allow at least 100ms, and one round trip between the slowest candidate and the API server.")
	fs.DurationVar(&f.CandidateTTL, "candidate-ttl", f.CandidateTTL, "How long a candidate stays in the election without renewing its LeaseCandidate. At least twice --election-duration. Candidates built on client-go renew every 5 minutes.")
	fs.DurationVar(&f.TakeUpTimeout, "take-up-timeout", f.TakeUpTimeout, "How long a newly chosen leader has for its first renewal, before the election is repeated. Must be 0, or at least 5s. 0 means the longest of 5s, a third of the previous leader's lease duration, and 2.2 of its retry periods.")
	fs.BoolVar(&f.IgnoreCordons, "ignore-cordons", f.IgnoreCordons, "Leave leaders on cordoned nodes. By default, a coordinator that runs with --watch-pods moves leadership off a node when the node is cordoned.")
	fs.StringSliceVar(&f.CordonTaints, "cordon-taints", f.CordonTaints, "Treat a node as cordoned if it has a taint with one of these keys, as autoscalers set before they remove it.")
	fs.DurationVar(&f.MinTerm, "min-term", f.MinTerm, "Minimum time for which a healthy leader keeps the lease before a better candidate can replace it.")
}

func builtInNames() string {
	var names []string
	for _, s := range strategy.BuiltIn() {
		names = append(names, string(s.Name()))
	}
	return strings.Join(names, ", ")
}

// Add adds all flags, with the present values as defaults.
func (f *Flags) Add(fs *pflag.FlagSet) {
	f.AddElection(fs)
	console.Group(fs, "What is coordinated, and beside whom:", func() { f.addScope(fs) })
	console.Group(fs, "The API server:", func() { f.addConnection(fs) })
	console.Group(fs, "The coordinator's own lock:", func() { f.addLock(fs) })
	console.Group(fs, "Metrics, health and log:", func() { f.addObservation(fs) })
}

func (f *Flags) addScope(fs *pflag.FlagSet) {
	fs.StringSliceVar(&f.Namespaces, "namespaces", f.Namespaces, "Coordinate only the leases in these namespaces. Use this if the coordinator has no cluster-wide permissions. Default: all except kube-node-lease.")
	fs.StringVar(&f.ShardText, "shard", f.ShardText, "Coordinate only one shard of the namespaces, such as 1/4, the first of four. Each shard has its own lock, with a suffix such as -1-of-4. Default: no sharding.")
	fs.StringVar((*string)(&f.InTree), "in-tree", string(f.InTree), "What to do if kube-apiserver runs its own coordinator (feature gate CoordinatedLeaderElection). With 'yield', kube-apiserver keeps handling the leases whose strategy is OldestEmulationVersion. With 'replace', this coordinator handles all leases, and kube-apiserver's coordinator waits as a standby.")
	fs.BoolVar(&f.WatchPods, "watch-pods", f.WatchPods, "Watch all nodes, and the Pods that take part in elections. The coordinator can then replace a leader as soon as its container exits, and move leadership off cordoned nodes. 'kubectl lease-coordinator adopt' also depends on this flag. Requires the manifests in config/pods.")
	fs.BoolVar(&f.DrainOnAPIServerShutdown, "drain-on-apiserver-shutdown", f.DrainOnAPIServerShutdown, "Move the leaders of kube-controller-manager and kube-scheduler off a node when its kube-apiserver announces its stop. Use this if these components talk to their own node's kube-apiserver, as with kubeadm, and give kube-apiserver --shutdown-delay-duration=20s. Other leases follow if their LeasePolicy sets followAnnouncedStops. Requires --watch-pods, and the permissions in config/apiserver-shutdown.")
	fs.BoolVar(&f.DryRun, "dry-run", f.DryRun, "Log decisions, update metrics and record histories, but change no LeaseCandidate, and no Lease except the coordinator's lock.")
}

func (f *Flags) addConnection(fs *pflag.FlagSet) {
	fs.StringVar(&f.Kubeconfig, "kubeconfig", f.Kubeconfig, "Path to a kubeconfig file. Required outside a Pod. Default in a Pod: $KUBECONFIG, or the Pod's service account.")
	fs.Float32Var(&f.KubeAPIQPS, "kube-api-qps", f.KubeAPIQPS, "Maximum requests per second to the API server. 0 leaves throttling to the API server's priority and fairness.")
	fs.IntVar(&f.KubeAPIBurst, "kube-api-burst", f.KubeAPIBurst, "Maximum burst of requests to the API server. Applies only if --kube-api-qps is set.")
}

func (f *Flags) addLock(fs *pflag.FlagSet) {
	fs.BoolVar(&f.LeaderElect, "leader-elect", f.LeaderElect, "Elect one active replica of the coordinator, through a Lease that is called its lock. Turn this off only if you run a single replica.")
	fs.StringVar(&f.LockNamespace, "leader-elect-resource-namespace", f.LockNamespace, "Namespace of the lock; in a Pod, the default is its own. With --in-tree=replace, the lock is kube-system/leader-election-controller instead.")
	fs.StringVar(&f.LockName, "leader-elect-resource-name", f.LockName, "Name of the lock.")
	fs.DurationVar(&f.LeaseDuration, "leader-elect-lease-duration", f.LeaseDuration, "How long the lock must go without a renewal before a standby takes over. Whole seconds, more than --leader-elect-renew-deadline.")
	fs.DurationVar(&f.RenewDeadline, "leader-elect-renew-deadline", f.RenewDeadline, "How long the active coordinator keeps trying to renew the lock before it stops coordinating. Must exceed 1.2 times --leader-elect-retry-period.")
	fs.DurationVar(&f.RetryPeriod, "leader-elect-retry-period", f.RetryPeriod, "How long to wait between attempts to acquire or renew the lock.")
}

func (f *Flags) addObservation(fs *pflag.FlagSet) {
	fs.StringVar(&f.MetricsAddress, "metrics-bind-address", f.MetricsAddress, "Address of the metrics endpoint, host:port; '0' turns it off.")
	fs.BoolVar(&f.MetricsSecure, "metrics-secure", f.MetricsSecure, "Serve metrics over HTTPS, to clients that the API server authenticates and authorizes.")
	fs.StringVar(&f.HealthAddress, "health-probe-bind-address", f.HealthAddress, "Address of the endpoints /healthz and /readyz, host:port; '0' turns them off.")
	fs.StringVar(&f.LogFormat, "log-format", f.LogFormat, "Format of the log: 'text' or 'json'.")
	fs.IntVarP(&f.Verbosity, "v", "v", f.Verbosity, "Verbosity of the log: 0 logs only the decisions that change something, 1 logs every decision, and 4 and higher are for debugging.")
}
