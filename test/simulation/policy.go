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

package simulation

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
)

// followForControlPlane gives the coordinators --drain-on-apiserver-shutdown and the guard, as they ship: the first lease follows only by
// its policy. Call it before a coordinator starts.
func (o *Options) followForControlPlane() {
	o.Settings.DrainOnShutdown = ledger.ControlPlaneLeases()
	o.Settings.DrainOnEviction = ledger.ControlPlaneLeases()
}

// setPolicy creates or replaces the LeasePolicy of the first lease. The coordinators see it at once.
func (w *World) setPolicy(spec v1alpha1.LeasePolicySpec) {
	spec.Leases = []string{w.Leases[0]}
	w.policy = policy.Parse(&v1alpha1.LeasePolicy{Namespace: namespace, Name: "policy", Spec: spec})
	for _, c := range w.coordinators {
		if c.running {
			c.showPolicy()
			c.advance()
		}
	}
}

// showPolicy is the watch in internal/controller/policies.
func (c *Coordinator) showPolicy() {
	if c.w.policy != nil {
		index := policy.NewIndex([]*policy.Policy{c.w.policy})
		c.ledger.SeePolicies(index, index)
	}
}

func (s *Scenario) policy(args []string) error {
	var spec v1alpha1.LeasePolicySpec
	fields := map[string]**bool{"fastFailover": &spec.FastFailover, "followAnnouncedStops": &spec.FollowAnnouncedStops, "ignoreCordons": &spec.IgnoreCordons}
	for _, arg := range args {
		name, text, _ := strings.Cut(arg, "=")
		value, err := strconv.ParseBool(text)
		if err != nil || fields[name] == nil {
			return fmt.Errorf("%q sets no boolean field of a policy", arg)
		}
		*fields[name] = &value
	}
	s.start().setPolicy(spec)
	return nil
}

// drawCordonPolicy makes an adopted workload follow cordons in three runs of four. The choice takes no random number, so that the rest of
// the run is the same either way.
func (f *faults) drawCordonPolicy() {
	if f.seed%4 != 0 {
		f.w.setPolicy(v1alpha1.LeasePolicySpec{Strategy: string(cmp.Or(f.w.Settings.Strategy, policy.StrategyRequestedByPods)), IgnoreCordons: new(false)})
	}
}

// outlastsCordon reports whether the leader stays until its Pod is evicted (rule 27).
func (l *leadership) outlastsCordon(leader *Candidate) bool {
	return l.w.policy == nil && (leader.exitsToYield() || leader.Wrapper || l.adopted() && !leader.Static)
}
