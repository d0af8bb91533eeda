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
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"
)

// setting is a value that both a flag and a field of the configuration file can set.
type setting struct {
	// flag and field are its names there.
	flag, field string
	// live says that a running coordinator picks it up from a changed file. Other settings need a restart.
	live bool
	// at returns a pointer to it in the values.
	at func(*Values) any
}

// settings lists all settings except the strategies of single leases, which the file and the flags set in two layers.
var settings = []setting{
	{"kubeconfig", "clientConnection.kubeconfig", false, func(v *Values) any { return &v.Kubeconfig }},
	{"kube-api-qps", "clientConnection.qps", false, func(v *Values) any { return &v.KubeAPIQPS }},
	{"kube-api-burst", "clientConnection.burst", false, func(v *Values) any { return &v.KubeAPIBurst }},

	{"leader-elect", "leaderElection.leaderElect", false, func(v *Values) any { return &v.LeaderElect }},
	{"leader-elect-resource-namespace", "leaderElection.resourceNamespace", false, func(v *Values) any { return &v.LockNamespace }},
	{"leader-elect-resource-name", "leaderElection.resourceName", false, func(v *Values) any { return &v.LockName }},
	{"leader-elect-lease-duration", "leaderElection.leaseDuration", false, func(v *Values) any { return &v.LeaseDuration }},
	{"leader-elect-renew-deadline", "leaderElection.renewDeadline", false, func(v *Values) any { return &v.RenewDeadline }},
	{"leader-elect-retry-period", "leaderElection.retryPeriod", false, func(v *Values) any { return &v.RetryPeriod }},

	{"namespaces", "namespaces", false, func(v *Values) any { return &v.Namespaces }},
	{"shard", "shard", false, func(v *Values) any { return &v.ShardText }},
	{"in-tree", "inTree", false, func(v *Values) any { return &v.InTree }},
	{"watch-pods", "watchPods", false, func(v *Values) any { return &v.WatchPods }},
	{"ignore-cordons", "ignoreCordons", false, func(v *Values) any { return &v.IgnoreCordons }},
	{"cordon-taints", "cordonTaints", false, func(v *Values) any { return &v.CordonTaints }},
	{"drain-on-apiserver-shutdown", "drainOnAPIServerShutdown", false, func(v *Values) any { return &v.DrainOnAPIServerShutdown }},
	{"dry-run", "dryRun", true, func(v *Values) any { return &v.DryRun }},

	{"election-duration", "election.electionDuration", true, func(v *Values) any { return &v.ElectionDuration }},
	{"candidate-ttl", "election.candidateTTL", true, func(v *Values) any { return &v.CandidateTTL }},
	{"take-up-timeout", "election.takeUpTimeout", true, func(v *Values) any { return &v.TakeUpTimeout }},
	{"min-term", "election.minTerm", true, func(v *Values) any { return &v.MinTerm }},

	{"strategies", "strategies", true, func(v *Values) any { return &v.Strategies }},

	{"strategy", "strategy", true, func(v *Values) any { return &v.Strategy }},
	{"metrics-bind-address", "metrics.bindAddress", false, func(v *Values) any { return &v.MetricsAddress }},
	{"metrics-secure", "metrics.secure", false, func(v *Values) any { return &v.MetricsSecure }},
	{"health-probe-bind-address", "health.bindAddress", false, func(v *Values) any { return &v.HealthAddress }},

	{"log-format", "logging.format", false, func(v *Values) any { return &v.LogFormat }},
	{"v", "logging.verbosity", true, func(v *Values) any { return &v.Verbosity }},
}

// value returns the setting's value.
func (s setting) value(in *Values) any { return reflect.ValueOf(s.at(in)).Elem().Interface() }

// text formats the value for people.
func (s setting) text(in *Values) string {
	value := s.value(in)
	if list, isList := value.([]string); isList {
		return strings.Join(list, ",")
	}
	if v := reflect.ValueOf(value); v.Kind() == reflect.String {
		return strconv.Quote(v.String())
	}
	return fmt.Sprint(value)
}

// move copies the setting from other values.
func (s setting) move(to, from *Values) {
	reflect.ValueOf(s.at(to)).Elem().Set(reflect.ValueOf(s.at(from)).Elem())
}

// given reports whether the flag was given.
func (f *Flags) given(name string) bool {
	if f.set == nil {
		return false
	}
	flag := f.set.Lookup(name)
	return flag != nil && flag != f.taken && flag.Changed
}

// byFile reports whether the setting's value comes from the configuration file.
func (c *Configuration) byFile(s setting) bool { return c.file.sets(s.field) && !c.flags.given(s.flag) }

// faults collects what is wrong with a configuration.
type faults struct {
	of   *Configuration
	list []error
}

// add adds a fault. An argument that points to one of the values is printed with the name that set it: "--min-term=-1s" or
// "election.minTerm=-1s". If any of them comes from the configuration file, the message names the file, and calls defaults
// by their fields.
func (f *faults) add(format string, args ...any) {
	chosen := make([]*setting, len(args))
	var inFile bool
	for i, arg := range args {
		for _, s := range settings {
			if s.at(&f.of.Values) == arg {
				chosen[i] = &s
				inFile = inFile || f.of.byFile(s)
			}
		}
	}
	printed := slices.Clone(args)
	for i, s := range chosen {
		if s == nil {
			continue
		}
		name := "--" + s.flag
		if inFile && !f.of.flags.given(s.flag) {
			name = s.field
		}
		printed[i] = name + "=" + s.text(&f.of.Values)
	}
	err := fmt.Errorf(format, printed...)
	if inFile {
		err = ofFile(f.of.file.name, err)
	}
	f.list = append(f.list, err)
}

// inFile adds a fault of the configuration file.
func (f *faults) inFile(err error) { f.list = append(f.list, ofFile(f.of.file.name, err)) }

// inField adds a fault of a field of the configuration file.
func (f *faults) inField(path *field.Path, err error) { f.inFile(fmt.Errorf("%s: %w", path, err)) }
