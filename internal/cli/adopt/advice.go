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

package adopt

import (
	"context"
	"fmt"
	"strings"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/console"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Advisor tells other commands what adopt would say of a plain election.
type Advisor struct {
	adopter *adopter
	// checked is set once notInstalled is known.
	checked      bool
	notInstalled error
}

// NewAdvisor returns an advisor for the objects that a command has read. It reads further Pods into them.
func NewAdvisor(r *cmdbase.Reading, on *cmdbase.Objects) *Advisor {
	finder := newPodFinder(on)
	return &Advisor{adopter: &adopter{Operation: &cmdbase.Operation{Reading: r}, on: on, api: finder.api, finder: finder}}
}

// Command returns the command line that adopts a lease as recommended. The error is adopt's refusal, or says why that is not known.
func (v *Advisor) Command(ctx context.Context, x *election.Explanation) (string, error) {
	if !v.checked {
		v.checked, v.notInstalled = true, v.adopter.checkInstalled(ctx)
	}
	if v.notInstalled != nil {
		return "", v.notInstalled
	}
	p, err := v.adopter.planLease(ctx, x, policy.Recommended)
	if err != nil {
		return "", err
	}
	return v.adopter.commandLine(p), nil
}

// advised returns the strategy that hints name: the recommended one, unless somebody has chosen another.
func (a *adopter) advised(p *adoption) coordinationv1.CoordinatedLeaseStrategy {
	source := p.before.Resolved.Strategy.Source
	chosen := a.strategy != "" || source == strategy.SourceFlag || source == strategy.SourceConfigFile || p.after.Strategy != policy.AskedByPods
	if recommended := policy.Recommended.For(p.workload.controlPlane, a.on.Settings); !chosen && len(recommended) > 0 {
		return recommended[0]
	}
	return p.after.Strategy
}

// commandLine returns the command that adopts the lease with the advised strategy, and with what the user has said of its Pods.
func (a *adopter) commandLine(p *adoption) string {
	words := []string{a.Plugin(), "adopt", cmdbase.Reference(p.before.Key)}
	if a.pods.Selector != "" {
		words = append(words, "--selector", "'"+a.pods.Selector+"'")
	}
	if a.pods.Namespace != "" {
		words = append(words, "--pods-namespace", a.pods.Namespace)
	}
	if a.pods.Container != "" {
		words = append(words, "--container", a.pods.Container)
	}
	return strings.Join(append(words, "--strategy", shortName(a.advised(p))), " ")
}

// suggest prints the command line and what follows it. It stays on one line, so that it can be copied.
func (a *adopter) suggest(p *adoption, more string) {
	fmt.Fprintln(a.Streams.Out, "  "+console.Clean(a.commandLine(p)+more))
}
