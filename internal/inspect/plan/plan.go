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

package plan

import (
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Options say how processes behave.
type Options struct {
	// Release is set if a process that stops releases its lease.
	Release bool
	// Down is how long a process takes to restart.
	Down time.Duration
	// Within bounds how long the effects of a step are followed.
	Within time.Duration
	// ProofOfExit returns what the exit of a leader proves to the coordinator. Without it, every claim has to expire.
	ProofOfExit func(types.NamespacedName) protocol.Proof
	// Pods says how a lease's replicas run, which the view of registered candidates no longer shows. Optional.
	Pods func(types.NamespacedName) Pods
}

// Plan is a prediction. Programs read it, so a removal needs an upgrade step.
type Plan struct {
	// Now is when it begins.
	Now metav1.MicroTime `json:"now"`
	// Steps are the effects of each step. The first one is what happens without any.
	Steps []*StepResult `json:"steps"`
	// Total counts the leadership changes of all steps.
	Total int `json:"total"`
	// Leaders are the leaders at the end.
	Leaders []Leader `json:"leaders"`
	// Skews are the periods in which a leader was newer than the oldest remaining candidate.
	Skews []*Skew `json:"skews"`
	// Better is an order of the steps with fewer changes; nil if none is known.
	Better *Order `json:"better,omitempty"`
	// Assumed says why the coordinator's settings were assumed; "" if they were not.
	Assumed string `json:"assumed,omitempty"`

	asOf string
	// refusals say, by lease, why the coordinator gave up an operator's request.
	refusals map[types.NamespacedName]string
}

// Refusal returns why the coordinator gives up the operator's request for a lease; "" if it does not.
func (p *Plan) Refusal(key types.NamespacedName) string { return p.refusals[key] }

// StepResult is the effect of one step.
type StepResult struct {
	// Step is the step as it was given; "" for none, before the first.
	Step string `json:"step"`
	// At is when it was taken.
	At      metav1.MicroTime `json:"at"`
	Changes []*Change        `json:"changes"`
	Count   int              `json:"count"`
	// Leaderless are the leases that have no leader when the step is over.
	Leaderless []string `json:"leaderless"`
	// Settled is false if more may have happened later; Waiting then says what for.
	Settled bool     `json:"settled"`
	Waiting []string `json:"waiting"`
	// APIServerFirst is the step's node, if kube-controller-manager or kube-scheduler gets a leader of a newer minor version than that
	// node had. Unless its kube-apiserver is upgraded before the step, the leader is newer than that.
	APIServerFirst string `json:"apiServerFirst,omitempty"`
}

// Change is a change of leader.
type Change struct {
	Lease string `json:"lease"`
	// From and To are the leaders; From is "" if there was none before.
	From string `json:"from"`
	To   string `json:"to"`
	// Version is the new leader's binary version, and EmulationVersion what it emulates.
	Version          string `json:"version"`
	EmulationVersion string `json:"emulationVersion"`
	// AfterSeconds is how long after the step the new leader was appointed.
	AfterSeconds float64 `json:"afterSeconds"`
	// LeaderlessSeconds is how long nobody led before the new leader took up.
	LeaderlessSeconds float64 `json:"leaderlessSeconds"`
	// Why is the decision's sentence.
	Why string `json:"why"`
}

// Leader is who leads a lease.
type Leader struct {
	Lease string `json:"lease"`
	// Leader is "" for nobody.
	Leader           string `json:"leader"`
	Version          string `json:"version"`
	EmulationVersion string `json:"emulationVersion"`
	// Sentence is the coordinator's last decision.
	Sentence string `json:"sentence"`
}

// Skew is a period in which a leader was newer than the oldest remaining candidate.
type Skew struct {
	Lease string `json:"lease"`
	// Step is the step in which it began.
	Step    string `json:"step"`
	Leader  string `json:"leader"`
	Version string `json:"version"`
	// Oldest is the oldest candidate when it began.
	Oldest        string  `json:"oldest"`
	OldestVersion string  `json:"oldestVersion"`
	Seconds       float64 `json:"seconds"`

	since time.Time
}

// UnknownNodeError says that a step is about a node that has no candidate, or that already has one.
type UnknownNodeError struct {
	Step Step
	// Nodes are those that have one.
	Nodes []string
	// Twice is set if the node should have had none.
	Twice bool
}

// Error implements error.
func (e *UnknownNodeError) Error() string {
	if e.Twice {
		return fmt.Sprintf("step %q: node %q already has a candidate", e.Step, e.Step.Node)
	}
	if len(e.Nodes) == 0 {
		return fmt.Sprintf("step %q: no node has a live candidate", e.Step)
	}
	return fmt.Sprintf("step %q: there is no node or live candidate %q; candidates run on: %s", e.Step, e.Step.Node, strings.Join(e.Nodes, ", "))
}

// Make plays the steps for the leases of a view.
func Make(view *snapshot.View, keys []types.NamespacedName, steps []Step, o Options) (*Plan, error) {
	w := newWorld(view, keys, o)
	p := &Plan{Now: metav1.NewMicroTime(view.Now.UTC()), Steps: []*StepResult{}, Leaders: []Leader{}, Skews: []*Skew{}, asOf: view.AsOf, Assumed: view.Coordinator.Assumed}
	play := func(name string, act func() error) error {
		w.step = &StepResult{Step: name, At: metav1.NewMicroTime(w.now.UTC()), Changes: []*Change{}, Leaderless: []string{}, Waiting: []string{}}
		p.Steps = append(p.Steps, w.step)
		if err := act(); err != nil {
			return err
		}
		settled, err := w.run()
		if err != nil {
			return err
		}
		w.step.Settled, w.step.Count = settled, len(w.step.Changes)
		p.Total += w.step.Count
		for _, l := range w.leases {
			if l.leader == nil {
				w.step.Leaderless = append(w.step.Leaderless, l.name)
			}
			if !settled && !l.decision.Rests() {
				w.step.Waiting = append(w.step.Waiting, l.name+": "+l.decision.Sentence())
			}
		}
		return nil
	}
	w.plan, p.refusals = p, map[types.NamespacedName]string{}
	if err := play("", func() error { w.checkAllSkews(); return nil }); err != nil {
		return nil, err
	}
	for _, step := range steps {
		before := w.controlPlaneVersion(step.Node)
		if err := play(step.String(), func() error { return w.take(step) }); err != nil {
			return nil, err
		}
		if before != nil && w.passedBeyond(before) {
			w.step.APIServerFirst = step.Node
		}
	}
	for _, l := range w.leases {
		w.endSkew(l)
		leader := Leader{Lease: l.name, Sentence: l.decision.Sentence()}
		if l.leader != nil {
			leader.Leader, leader.Version, leader.EmulationVersion = l.leader.name, l.leader.binary.Text, l.leader.emulation.Text
		}
		p.Leaders = append(p.Leaders, leader)
	}
	return p, nil
}

// take applies a step to every lease that has a candidate on its node.
func (w *world) take(step Step) error {
	met := false
	for _, l := range w.leases {
		for _, p := range slices.Clone(l.processes) {
			if !p.alive || !p.is(step.Node) {
				continue
			}
			met = true
			switch {
			case step.Kind == Join:
				return &UnknownNodeError{Step: step, Twice: true}
			case p.plain && step.Kind == Replace:
				return fmt.Errorf("step %q: leader %s of lease %s is not a candidate; the only step for it is %q", step, p.name, l.name, step.Node+"-")
			}
			w.exit(l, p, l.proofAfterStep())
			if step.Kind == Replace {
				emulation := l.emulationAfter(step)
				if p.emulation.Text == "" && step.Emulation.Text == step.Binary.Text {
					// It states no emulation version, and will not afterwards.
					emulation = p.emulation
				}
				w.after(w.options.Down, func() { w.start(l, p.node, step.Binary, emulation, p) })
			}
		}
	}
	switch {
	case step.Kind == Join:
		for _, l := range w.leases {
			w.start(l, step.Node, step.Binary, l.emulationAfter(step), nil)
		}
	case !met:
		return &UnknownNodeError{Step: step, Nodes: w.nodes()}
	}
	return nil
}

func (w *world) nodes() []string {
	var nodes []string
	for _, l := range w.leases {
		for _, p := range l.processes {
			if p.alive {
				nodes = append(nodes, p.node)
			}
		}
	}
	slices.Sort(nodes)
	return slices.Compact(nodes)
}

// changed records an appointment that is a change of leader.
func (w *world) changed(l *lease, to, why string) {
	from := l.last
	if l.last = to; from == to {
		return
	}
	l.change = &Change{Lease: l.name, From: from, To: to, AfterSeconds: w.now.Sub(w.step.At.Time).Seconds(), Why: why}
	if p := l.process(to); p != nil {
		l.change.Version, l.change.EmulationVersion = p.binary.Text, p.emulation.Text
	}
	w.step.Changes = append(w.step.Changes, l.change)
}

// ruling returns the version whose features are active: the emulated one, or else the binary's.
func (p *process) ruling() (*strategy.Version, bool) {
	if p.emulation.Text != "" {
		return p.emulation, p.emulation.Err == nil
	}
	return p.binary, p.binary.Err == nil
}

func (w *world) checkAllSkews() {
	for _, l := range w.leases {
		w.checkSkew(l)
	}
}

// checkSkew records whether the leader is newer than the oldest live candidate.
func (w *world) checkSkew(l *lease) {
	var oldest *process
	if l.leader != nil && !l.leader.plain {
		if version, valid := l.leader.ruling(); valid {
			for _, p := range l.processes {
				other, valid := p.ruling()
				if !p.alive || p.plain || !valid || !version.Semver.GT(other.Semver) {
					continue
				}
				sameMinorRelease := version.Semver.Major == other.Semver.Major && version.Semver.Minor == other.Semver.Minor
				if sameMinorRelease && w.disregardsPatch(l, p) {
					continue
				}
				if oldest == nil {
					oldest = p
				} else if least, _ := oldest.ruling(); other.Semver.LT(least.Semver) {
					oldest = p
				}
			}
		}
	}
	if s := l.skewed; s != nil && (oldest == nil || s.Leader != l.leader.name) {
		w.endSkew(l)
	}
	if oldest == nil || l.skewed != nil {
		return
	}
	version, _ := l.leader.ruling()
	least, _ := oldest.ruling()
	l.skewed = &Skew{
		Lease: l.name, Step: w.step.Step, Leader: l.leader.name, Version: version.Text,
		Oldest: oldest.name, OldestVersion: least.Text, since: w.now,
	}
	w.plan.Skews = append(w.plan.Skews, l.skewed)
}

// disregardsPatch reports whether the lease's strategy keeps the version rule, but does not apply it to the process, which runs an older
// patch of the leader's minor release.
func (w *world) disregardsPatch(l *lease, older *process) bool {
	verdicts, _, _ := election.Rank(w.ledger.Snapshot(l.key, w.settings, w.now))
	meritOf := func(p *process) *strategy.Merit {
		if i := slices.IndexFunc(verdicts, func(v election.Verdict) bool { return v.Name == p.name && v.KeepsVersionRule() }); i >= 0 {
			return &verdicts[i].Merit
		}
		return nil
	}
	leader, other := meritOf(l.leader), meritOf(older)
	return leader != nil && other != nil && !other.EmulatesOlder(leader)
}

func (w *world) endSkew(l *lease) {
	if s := l.skewed; s != nil {
		s.Seconds = w.now.Sub(s.since).Seconds()
		l.skewed = nil
	}
}
