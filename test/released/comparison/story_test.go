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
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/client-go/rest"

	"github.com/lease-coordinator/coordinator/test/internal/generated"
	"github.com/lease-coordinator/coordinator/test/internal/generated/story"
)

// The parts of a story. Each begins the names of its questions.
const (
	before   = "before"
	adoption = "adoption"
	// later has the answers after the events, where both plugins find the policies that the release has written.
	later = "later"
	// diverged has those answers where each plugin finds its own policies, if those differ.
	diverged = "diverged"
)

// theatre plays one story at a time.
type theatre struct {
	server *generated.Server
	config *rest.Config
	// succeeded says for each question whether any plugin has answered it in any story.
	succeeded map[string]bool
}

// transcript has the answer to each question of a story.
type transcript map[string]answer

// compare plays a story with each plugin, and returns the differences.
func (th *theatre) compare(t *testing.T, s story.Story, released, today plugin) (found []difference) {
	add := func(part, renamed string, was, is transcript) {
		for _, question := range slices.Sorted(maps.Keys(was)) {
			if rest, isOfPart := strings.CutPrefix(question, part+" "); isOfPart {
				for _, change := range differences(was[question], is[question]) {
					found = append(found, difference{s.String(), renamed + " " + rest, change})
				}
			}
		}
	}
	// Ahead of this machine's clock, as for the generated clusters.
	start := time.Now().Add(time.Minute).Truncate(time.Second)
	was, is := th.play(t, s, start, released, released), th.play(t, s, start, today, today)
	add(before, before, was, is)
	add(adoption, adoption, was, is)
	if slices.ContainsFunc(found, func(d difference) bool { return strings.HasPrefix(d.change, storedPolicy) }) {
		add(later, diverged, was, is)
		is = th.play(t, s, start, released, today)
	}
	add(later, later, was, is)
	return found
}

// play adopts with one plugin, and asks another after the events.
func (th *theatre) play(t *testing.T, s story.Story, start time.Time, adopter, asked plugin) transcript {
	ctx := context.WithoutCancel(t.Context())
	play, err := s.Begin(ctx, th.server, start)
	defer func() { must(t, play.End(ctx)) }()
	must(t, err)
	u := &storyUser{t: t, theatre: th, play: play, proxy: newProxy(t, th.config, play), plugin: adopter, transcript: transcript{}}
	u.adopt()
	must(t, play.Coordinate(ctx))
	must(t, play.Continue(ctx))
	u.plugin = asked
	u.look()
	u.unadopt()
	return u.transcript
}

// unanswered returns the questions that have failed in every story. The plugins agree about nothing there.
func (th *theatre) unanswered() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(th.succeeded)), func(question string) bool { return th.succeeded[question] })
}

// storyUser types the commands of one play.
type storyUser struct {
	t          *testing.T
	theatre    *theatre
	play       *story.Play
	proxy      *proxy
	plugin     plugin
	transcript transcript
}

const (
	inNamespace = "--namespace=" + story.Namespace
	asTenant    = "--as=" + generated.Tenant
	// noWait keeps drain from waiting for a claim to expire.
	noWait = "--timeout=1ns"
)

func (u *storyUser) adopt() {
	u.ask(before+" admin drain", nil, "drain", story.Node, "--dry-run", noWait)
	args := map[story.Adoption][]string{
		story.All: {"--all", "-A"}, story.ByWorkload: {u.play.Workloads()[0], inNamespace}, story.ByLease: {u.play.Lease().String()},
	}[u.play.Adoption]
	u.change(adoption+" admin adopt", append([]string{"adopt"}, args...)...)
}

// look asks the questions that change nothing.
func (u *storyUser) look() {
	const admin, tenant = later + " admin ", later + " tenant "
	lease, workloads := u.play.Lease().String(), u.play.Workloads()
	u.ask(admin+"doctor", readFindings, "doctor", "-o=json", "--watch=0")
	u.ask(admin+"list", readJSON, "list", "-A", "--include-plain", "-o=json")
	u.ask(admin+"explain LEASE", readJSON, "explain", lease, "-o=json")
	u.ask(admin+"handoff LEASE", nil, "handoff", lease, "--dry-run", noWait)
	u.ask(admin+"drain", nil, "drain", story.Node, "--dry-run", noWait)
	u.ask(admin+"adopt --all", readJSON, "adopt", "--all", "-A", "--dry-run", "-o=json")
	u.ask(admin+"adopt LEASE", readJSON, "adopt", lease, "--dry-run", "-o=json")
	u.ask(admin+"adopt WORKLOAD", readJSON, "adopt", workloads[0], inNamespace, "--dry-run", "-o=json")
	u.ask(tenant+"explain WORKLOAD", nil, "explain", workloads[0], inNamespace, asTenant)
}

// unadopt undoes the adoption of the neighbour, and then that of the program.
func (u *storyUser) unadopt() {
	workloads := u.play.Workloads()
	if len(workloads) > 1 {
		u.change(later+" admin unadopt NEIGHBOUR", "unadopt", workloads[1], inNamespace)
	}
	u.change(later+" admin unadopt WORKLOAD", "unadopt", workloads[0], inNamespace)
}

// ask records an answer. Events give commands reasons to fail, so every exit code is one.
func (u *storyUser) ask(name string, read func([]byte) (answer, error), args ...string) {
	args = append(args, "--kubeconfig="+u.proxy.kubeconfig)
	if args[0] != "doctor" {
		args = append(args, "--now="+u.play.Now().Format(time.RFC3339))
	}
	r, err := u.proxy.counting(u.plugin)(u.t.Context(), nil, args...)
	must(u.t, err)
	if *verbose {
		u.t.Logf("%s: %q exits with %d\n%s%s", name, args, r.code, r.out, r.warnings)
	}
	u.theatre.succeeded[name] = u.theatre.succeeded[name] || r.code == 0 || read != nil && len(r.out) > 0
	r.out, r.warnings = setApart(r.out), setApart(r.warnings)
	a, err := question{read: read}.answerIn(r)
	must(u.t, err)
	for _, word := range word.FindAllString(string(r.out)+"\n"+string(r.warnings), -1) {
		if u.play.IsName(strings.TrimPrefix(word, otherPrefix)) {
			a["names ["+word+"]"] = "present"
		}
	}
	u.transcript[name] = a
}

// storedPolicy begins the paths of the LeasePolicies that a command has left in the cluster.
const storedPolicy = "policy"

// change runs a command that writes, and adds all LeasePolicies to its answer.
func (u *storyUser) change(name string, args ...string) {
	u.ask(name, nil, append(args, "--yes", "--wait=false")...)
	policies, err := u.play.Policies(u.t.Context())
	must(u.t, err)
	for _, policy := range policies {
		spec, err := json.Marshal(policy.Spec)
		must(u.t, err)
		u.transcript[name].add(fmt.Sprintf("%s [%s/%s]", storedPolicy, policy.Namespace, policy.Name), "", spec)
	}
}

var word = regexp.MustCompile(`[\w-]+`)

const otherPrefix = story.OtherNamespace + "_"

// setApart makes the other namespace a part of its objects' names, since answers leave namespaces out.
func setApart(text []byte) []byte {
	return bytes.ReplaceAll(text, []byte(story.OtherNamespace+"/"), []byte(story.OtherNamespace+"/"+otherPrefix))
}
