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

package cli

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/version"

	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/console"
	"github.com/lease-coordinator/coordinator/internal/election"
	"github.com/lease-coordinator/coordinator/internal/inspect/apiservers"
)

// apiServerPoll is how often the kube-apiservers are asked while a drain waits for them.
const apiServerPoll = 2 * time.Second

// oldRole is how much a lease depends on a node for having a leader of the old version, from least to most.
type oldRole int

const (
	// notLastOld: another node seems to have a candidate that is as old. But its process may have exited unnoticed.
	notLastOld oldRole = iota
	lastOldStandby
	lastOldLeader
)

// newerCandidates describes the leases of the control plane that have a newer candidate elsewhere than on a node.
type newerCandidates struct {
	leases []types.NamespacedName
	// newest is the highest version that may lead one of them after the drain; nil if there are no such leases.
	newest *version.Version
	// role is the highest that the node has for one of them.
	role oldRole
	// nodes counts the nodes that have a candidate for one of them, including this one.
	nodes int
}

// newerCandidates compares the node's candidates with the others. Its own count even if they are silent, as they are while its
// kube-apiserver restarts.
func (n *node) newerCandidates() (newer newerCandidates) {
	for _, x := range n.leases {
		if !apiservers.Constrain(x.Key) {
			continue
		}
		var here, elsewhere []*version.Version
		nodes := map[string]bool{n.name: true}
		for _, c := range x.Ranking {
			if !n.has(c) && x.Live(&c) {
				nodes[cmp.Or(c.Node, c.Name)] = true
			}
			switch v := activeVersion(c); {
			case v == nil:
			case n.has(c) && c.Inadmissible == "" && c.Observed.Successor == "":
				here = append(here, v)
			case canLead(c) && x.Live(&c):
				elsewhere = append(elsewhere, v)
			}
		}
		if len(here) == 0 {
			continue
		}
		old := slices.MinFunc(here, compareVersions)
		switch {
		case !slices.ContainsFunc(elsewhere, old.LessThan):
			continue
		case slices.ContainsFunc(elsewhere, old.AtLeast):
		case n.leads(x):
			newer.role = lastOldLeader
		default:
			newer.role = max(newer.role, lastOldStandby)
		}
		if newer.newest != nil {
			elsewhere = append(elsewhere, newer.newest)
		}
		newer.leases = append(newer.leases, x.Key)
		newer.newest, newer.nodes = slices.MaxFunc(elsewhere, compareVersions), max(newer.nodes, len(nodes))
	}
	return newer
}

// activeVersion returns the version that a candidate emulates, or else its binary's; nil if that is invalid.
func activeVersion(c election.Standing) *version.Version {
	text := c.Emulation.Text
	if text == "" {
		text = c.Binary.Text
	}
	v, err := version.ParseGeneric(text)
	if err != nil {
		return nil
	}
	return v
}

func compareVersions(a, b *version.Version) int {
	return slices.Compare(a.Components(), b.Components())
}

// nodeToDrain reads the node. Newer candidates may lead in its place when no kube-apiserver is older than they are. If it is the last
// node of the old version, nodeToDrain waits for that, for patience at most.
func (o *operation) nodeToDrain(ctx context.Context, name string, patience time.Duration) (*node, error) {
	deadline := time.Now().Add(patience)
	for said := ""; ; {
		n, err := o.nodeAfterPings(ctx, name)
		mayWait := time.Now().Before(deadline)
		var ended console.Ended
		switch {
		case mayWait && errors.As(err, &ended) && ended.Code == cmdbase.ExitFailed:
			// The kube-apiserver that is being replaced may be the one that was asked.
			cmdbase.Warn(o.Streams, "%v", err)
		case err != nil:
			return nil, err
		default:
			newer := n.newerCandidates()
			if newer.newest == nil {
				return n, nil
			}
			verdict := n.askAPIServers(ctx).Judge(newer.newest, newer.nodes)
			awaitsUpgrade := verdict.Outcome != apiservers.Safe && newer.role != notLastOld && !o.AllowSkew
			if !awaitsUpgrade || !mayWait || n.on.API == nil {
				return n, o.admitNewer(newer, verdict)
			}
			if verdict.Reason != said {
				said = verdict.Reason
				o.Say("Waiting: %s.", said)
			}
		}
		select {
		case <-ctx.Done():
			return nil, cmdbase.Failed(ctx.Err())
		case <-time.After(apiServerPoll):
		}
	}
}

func (n *node) askAPIServers(ctx context.Context) apiservers.Survey {
	if n.on.API == nil {
		return apiservers.Survey{Err: errors.New("the objects are from files")}
	}
	return apiservers.Ask(ctx, n.on.API.Config, n.on.Now)
}

// admitNewer acts on the verdict: it lets the newer candidates lead, or refuses the drain.
func (o *operation) admitNewer(newer newerCandidates, verdict apiservers.Verdict) error {
	switch {
	case verdict.Outcome == apiservers.Safe:
		o.newerIsSafe = newer.leases
		o.Say("Version %s may lead: %s.", newer.newest, verdict.Reason)
	case newer.role == notLastOld:
	case o.AllowSkew:
		cmdbase.Warn(o.Streams, "--allow-skew lets version %s lead although %s", newer.newest, verdict.Reason)
	case newer.role == lastOldLeader:
		return cmdbase.Refused("version %s would lead, but %s; upgrade every kube-apiserver first, or pass --allow-skew", newer.newest, verdict.Reason)
	}
	return nil
}
