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

// Package options is what a program that knows nothing of elections is told to become a candidate: flags in, the
// configuration of a candidate out.
package options

import (
	"strings"
	"time"

	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/klog/v2/textlogger"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/agent/health"
	"github.com/lease-coordinator/coordinator/internal/agent/route"
	"github.com/lease-coordinator/coordinator/internal/strategy"
	"github.com/lease-coordinator/coordinator/pkg/candidate"
)

// Options are the flags that all subcommands share: which lease, under which identity, of which version.
type Options struct {
	// config has what flags set as it is.
	config candidate.Config

	election, electionNamespace      string
	versionFromEnv, versionFromImage string
	kubeconfig                       string
	ttl                              time.Duration
	verbosity                        int
	health                           health.Flags
	route                            route.Flags

	// set tells which flags were given.
	set *pflag.FlagSet
}

// AddFlags adds the flags, with their defaults.
func (o *Options) AddFlags(flags *pflag.FlagSet) {
	o.set = pflag.NewFlagSet("", pflag.ContinueOnError)
	// In the order in which people need them.
	o.set.SortFlags = false
	fs, c := o.set, &o.config
	fs.StringVar(&o.election, "election", "", "The Lease that the replicas compete for, as `[NAMESPACE/]NAME`. Required. Default namespace: the Pod's namespace, or else the namespace of the kubeconfig's context.")
	fs.StringVar(&o.electionNamespace, "election-namespace", "", "Namespace of the Lease, if --election does not include one.")
	fs.StringVar(&c.Identity, "id", "", "Unique name of this candidate. Default: $POD_NAME, or else the hostname with a random suffix.")
	fs.StringVar(&o.kubeconfig, "kubeconfig", "", "Path to a kubeconfig `file`. Default: the Pod's service account, or else what kubectl would use.")

	fs.StringVar(&c.BinaryVersion, "binary-version", "", "Version of your program, such as 1.2.3. The coordinator can rank the replicas by their versions. Default: "+Unversioned+", which counts as older than any release.")
	fs.StringVar(&c.EmulationVersion, "emulation-version", "", "The version that your program behaves as, like --emulated-version in Kubernetes components. Default: the program's binary version.")
	fs.StringVar(&o.versionFromEnv, "version-from-env", "", "Take the program's version from this environment `variable`.")
	fs.StringVar(&o.versionFromImage, "version-from-image", "", "Take the program's version from the tag of this image `reference`, such as registry:5000/app:1.2.3-alpine.")
	fs.StringVar((*string)(&c.Strategy), "strategy", "", "The strategy by which the coordinator chooses the leader, such as Sticky or example.com/Nearest. Default: OldestEmulationVersion.")
	fs.StringToStringVar(&c.Labels, "label", nil, "A label to set on this replica's LeaseCandidate object, as `key=value`. A strategy can rank the replicas by such labels. May be repeated.")

	fs.DurationVar(&c.LeaseDuration, "lease-duration", candidate.DefaultLeaseDuration, "How long standbys wait after the leader's last renewal before they replace the leader. Must be whole seconds. Must exceed --renew-deadline.")
	fs.DurationVar(&c.RenewDeadline, "renew-deadline", candidate.DefaultRenewDeadline, "How long the leader keeps working while it cannot renew the lease. Must exceed 1.2 times --retry-period.")
	fs.DurationVar(&c.RetryPeriod, "retry-period", candidate.DefaultRetryPeriod, "How often the leader renews the lease.")
	fs.DurationVar(&c.DrainLimit, "drain-limit", 0, "How long your program may take to stop when leadership ends. The default is 25s, and you can raise it up to the Pod's termination grace period. If the Lease cannot be renewed, your program may get only --lease-duration minus --renew-deadline.")
	fs.DurationVar(&c.FallbackAfter, "fallback-after", 0, "How long to wait for the coordinator to choose a leader when the lease has none. After this time, this replica takes the lease by itself. A negative value waits forever. By default, the best-ranked replica takes the lease after a short wait.")
	fs.BoolVar(&c.SkipInitialWait, "skip-initial-wait", false, "Lead immediately if there is no Lease and no coordinator. Use this only in development: if the Lease is missing because it was just deleted, the previous leader may still be working.")
	fs.DurationVar(&o.ttl, "ttl", 0, "As in the leader-elector of 2016: sets --lease-duration, half of it as --renew-deadline, and a quarter as --retry-period.")
	fs.Bool("use-cluster-credentials", false, "As in the leader-elector of 2016. Has no effect, since a Pod's service account is the default.")
	fs.IntVarP(&o.verbosity, "v", "v", 0, "Verbosity of the log: 0 logs only changes, 1 logs every decision, and 4 and higher are for debugging.")
	o.health.AddFlags(fs)
	fs.DurationVar(&c.HealthPeriod, "health-period", candidate.DefaultHealthPeriod, "How often to run the health check, and how long one check may take.")
	o.route.AddFlags(fs)
	flags.AddFlagSet(fs)
}

// given reports whether the flag was given.
func (o *Options) given(flag string) bool { return o.set.Changed(flag) }

// Config returns the candidate's configuration, but for its work and callbacks. The error has all faults, each on a line
// of its own. wrapper is the subcommand's name, and getenv is os.Getenv.
func (o *Options) Config(wrapper string, getenv func(string) string) (candidate.Config, error) {
	d := newDraft(o.config)
	d.Strategy = strategy.FullName(string(d.Strategy))
	d.Labels = labels.Merge(d.Labels, labels.Set{v1alpha1.WrapperLabel: wrapper})
	o.set.VisitAll(func(flag *pflag.Flag) {
		if flag.Changed && flag.Value.Type() == "duration" && flag.Value.String() == "0s" {
			d.fault("", "--%s=0s: must not be zero; leave it out for the default", flag.Name)
		}
	})
	o.reach(d, getenv)
	if d.Identity == "" {
		d.Identity, d.by["Identity"] = getenv("POD_NAME"), "$POD_NAME"
	}
	o.rank(d, getenv)
	o.keepTime(d)
	check, err := o.health.Check()
	if err != nil {
		d.fault("Healthy", "%w", err)
	}
	d.Healthy = check
	d.Logger = textlogger.NewLogger(textlogger.NewConfig(textlogger.Verbosity(o.verbosity)))
	return d.finish()
}

// Router returns what leads clients to the leader, given what Config has returned. The candidate's Lead has to be wrapped in
// its During.
func (o *Options) Router(config candidate.Config, getenv func(string) string) (*route.Router, error) {
	return o.route.Router(config, getenv)
}

// keepTime derives the durations from --ttl, except for those that have flags of their own.
func (o *Options) keepTime(d *draft) {
	if o.ttl == 0 {
		return
	}
	for _, derived := range []struct {
		flag string
		to   *time.Duration
		part time.Duration
	}{
		{"lease-duration", &d.LeaseDuration, 1},
		{"renew-deadline", &d.RenewDeadline, 2},
		{"retry-period", &d.RetryPeriod, 4},
	} {
		if !o.given(derived.flag) {
			*derived.to = o.ttl / derived.part
		}
	}
	if !o.given("lease-duration") {
		d.by["LeaseDuration"] = "--ttl"
	}
}

// lease splits --election.
func (o *Options) lease() (namespace, name string) {
	if namespace, name, found := strings.Cut(o.election, "/"); found {
		return namespace, name
	}
	return "", o.election
}
