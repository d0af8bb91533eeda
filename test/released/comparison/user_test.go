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

package comparison

import (
	"slices"
	"time"

	"github.com/lease-coordinator/coordinator/test/internal/generated"
)

// user is an administrator or a tenant at one moment.
type user struct {
	isTenant bool
	// saved and live are the flags for the saved objects, and for the API server.
	saved, live []string
	now         time.Time
	proxy       *proxy
}

func (u user) fromFile(args ...string) []string   { return slices.Concat(args, u.saved, u.nowFlag()) }
func (u user) fromServer(args ...string) []string { return slices.Concat(args, u.live, u.nowFlag()) }
func (u user) nowFlag() []string                  { return []string{"--now=" + u.now.Format(time.RFC3339)} }

// questions returns what the user asks about a cluster.
func (u user) questions(c generated.Cluster) []question {
	questions := u.reports(c)
	// Dry runs by both users in every cluster would take too long.
	if !u.isTenant || c.Strategies == generated.Single {
		questions = append(questions, u.moves(c)...)
		questions = append(questions, u.adoptions(c)...)
	}
	return questions
}

// reports returns the commands that only read. Only on an API server do list and explain know whether a coordinator is active.
func (u user) reports(c generated.Cluster) []question {
	questions := []question{
		{name: "list table", read: readHeadings, args: u.fromServer("list")},
		{name: "list", read: readJSON, args: u.fromServer("list", "-o=json")},
		{name: "doctor", read: readFindings, args: slices.Concat([]string{"doctor", "-o=json", "--watch=0"}, u.live)},
	}
	if c.Kind == generated.Plain {
		// The others need a coordinated lease.
		return append(questions, question{name: "explain", read: readJSON, args: u.fromServer("explain", c.Leases()[0], "-o=json")})
	}
	// The gate of kube-apiserver decides how a term is ended. The API server has it off.
	const gateOn = "--fields-kept=true"
	return append(questions, u.plan(c),
		question{name: "list -f wide", read: readHeadings, args: u.fromFile("list", "-o=wide")},
		question{name: "explain", read: readJSON, args: u.fromServer("explain", "-o=json")},
		question{name: "explain -f", read: readJSON, args: u.fromFile("explain", "-o=json", gateOn)},
		question{name: "history -f", read: readJSON, args: u.fromFile("history", "-o=json")},
		question{name: "history -f table", read: readHeadings, args: u.fromFile("history")},
	)
}

// plan asks about an upgrade of two nodes.
func (u user) plan(c generated.Cluster) question {
	first := "a"
	// plan refuses a node without a live candidate.
	if c.Kind == generated.Adopted && c.Situation == generated.Crashed {
		first = "c"
	}
	q := question{name: "plan -f", read: readJSON, args: u.fromFile("plan", "-o=json", c.Node(first)+"=2.1.0", c.Node("b")+"=2.1.1")}
	readsCustomStrategies := !u.isTenant && c.Situation != generated.NoCoordinator
	if leavesOutAllLeases := c.Strategies == generated.Failing && !readsCustomStrategies; leavesOutAllLeases {
		q.mayExitWith = exitFailed
	}
	return q
}

// dryRun returns a question about an exit code. In a healthy cluster, there is no reason for a refusal.
func (u user) dryRun(c generated.Cluster, name string, args ...string) question {
	q := question{name: name, args: u.fromServer(append(args, "--dry-run")...)}
	if c.Situation != generated.Healthy {
		q.mayExitWith = exitRefused
	}
	return q
}

// moves returns the dry runs of drain and handoff.
func (u user) moves(c generated.Cluster) []question {
	if c.Kind == generated.Plain {
		// A dry run stores no policies, so drain reads them beside the saved objects.
		return []question{{name: "drain after adopt --all", inputFrom: u.adoptAll(), args: u.fromFile("drain", c.Node("a"), "--dry-run", "--filename=-")}}
	}
	questions := []question{u.dryRun(c, "drain", "drain", c.Node("a"))}
	leases := c.Leases()
	if dependsOnStrategy := c.Situation == generated.LastOldCordoned; !dependsOnStrategy {
		leases = leases[:1]
	}
	for _, lease := range leases {
		questions = append(questions, u.dryRun(c, "handoff "+lease, "handoff", lease))
	}
	return questions
}

// adoptions returns the dry runs of adopt.
func (u user) adoptions(c generated.Cluster) []question {
	if usesPlainElection := c.Kind == generated.Adopted || c.Kind == generated.Plain; !usesPlainElection || c.Strategies == generated.Failing {
		return nil
	}
	questions := []question{u.dryRun(c, "adopt", "adopt", c.Leases()[0])}
	if mayHavePlainLeases := c.Strategies != generated.Working; mayHavePlainLeases {
		questions = append(questions, question{name: "adopt --all", read: readJSON, args: u.adoptAll()})
	}
	return questions
}

func (u user) adoptAll() []string { return u.fromServer("adopt", "--all", "--dry-run", "-o=json") }
