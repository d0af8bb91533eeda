// Copyright The lease-coordinator Authors.
//
// Licensed under the Apache License, Version 2.0 (the "License");
// you may not use this file except in compliance with the License.
// You may obtain a copy of the License at
//
//	http://www.apache.org/licenses/LICENSE-2.0
//
// Unless required by applicable law or agreed to in writing, software
// distributed under the License is distributed on an "AS IS" BASIS,
// WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
// See the License for the specific language governing permissions and
// limitations under the License.

package synthetic

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	coordinationv1beta1 "k8s.io/api/coordination/v1beta1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Size says how many leases there are, and of what kind.
type Size struct {
	// Leases are spread over Namespaces, and each has so many Candidates, of which the first is the best and leads.
	Namespaces, Leases, Candidates int
	// Misled are how many of them are led by the last candidate instead.
	Misled int
	// Adopted makes the candidates Pods that compete by plain leader election. Each lease has a LeasePolicy, and a selector of its own.
	Adopted bool
	// Slower multiplies Renewal and Claim of adopted leases; 0 means 1.
	Slower int
}

const (
	// Renewal is how often a leader renews its lease, and Claim for how long that counts, as client-go has it.
	Renewal = 2 * time.Second
	Claim   = 15 * time.Second
	// registration is how often a candidate renews its LeaseCandidate, as client-go's does.
	registration = 5 * time.Minute
	// tick is the time between two rounds of renewals.
	tick = 10 * time.Millisecond
)

// Population has leases whose candidates live in a Server. They do what client-go's do: they renew, answer pings, and take up leases
// that they are appointed to. But they follow their lease at once, where client-go's ask every 2 to 4 s.
type Population struct {
	server *Server
	// latency is how long a write of a candidate takes.
	latency time.Duration

	mu        sync.Mutex
	elections []*election
	byKey     map[types.NamespacedName]*election
	// decisions are the times from when a lease could be given to another candidate, to its appointment.
	decisions []time.Duration
	// ended counts the terms that a coordinator has ended.
	ended   int
	answers int
	adopted bool
	// renewal and claim are Renewal and Claim, or longer for adopted leases.
	renewal, claim time.Duration
}

// election is one lease and its candidates.
type election struct {
	key types.NamespacedName
	// candidates are their names, and dead those without a process.
	candidates []string
	dead       map[string]bool
	// leader is who works; "" for nobody.
	leader  string
	renewed time.Time
	// vacant is since when somebody can be appointed; zero while somebody leads or is appointed.
	vacant time.Time
	// crashed is when the exit of its leader was reported; zero once the Lease was cleared.
	crashed time.Time
}

// Populate fills the server with leases, and has their candidates live until ctx is done.
func Populate(ctx context.Context, server *Server, size Size, latency time.Duration) (*Population, error) {
	p := &Population{server: server, latency: latency, renewal: Renewal, claim: Claim, byKey: map[types.NamespacedName]*election{}}
	server.wrote = p.see
	create := p.create
	if p.adopted = size.Adopted; p.adopted {
		server.serveAdoption()
		p.renewal, p.claim = time.Duration(max(1, size.Slower))*Renewal, time.Duration(max(1, size.Slower))*Claim
		server.wrote, create = p.seeAdopted, p.createAdopted
	}
	for i := range size.Leases {
		e := &election{key: types.NamespacedName{Namespace: fmt.Sprintf("ns-%03d", i%size.Namespaces), Name: fmt.Sprintf("lease-%05d", i)}, dead: map[string]bool{}}
		for c := range size.Candidates {
			e.candidates = append(e.candidates, fmt.Sprintf("%s-%d", e.key.Name, c))
		}
		e.leader, e.renewed = e.candidates[0], time.Now()
		if i < size.Misled {
			e.leader = e.candidates[size.Candidates-1]
		}
		p.elections = append(p.elections, e)
		p.byKey[e.key] = e
		if err := create(e); err != nil {
			return nil, err
		}
	}
	go p.live(ctx)
	return p, nil
}

func (p *Population) create(e *election) error {
	// Candidates of client-go have renewed their registration some time ago, and its time is no recent sign of life.
	registered := metav1.NewMicroTime(time.Now().Add(-registration / 2))
	for i, name := range e.candidates {
		if err := p.put(candidates, types.NamespacedName{Namespace: e.key.Namespace, Name: name}, &coordinationv1beta1.LeaseCandidate{
			Spec: coordinationv1beta1.LeaseCandidateSpec{
				LeaseName: e.key.Name, BinaryVersion: "1.37.0", EmulationVersion: fmt.Sprintf("1.%d.0", min(35+i, 37)),
				Strategy: coordinationv1.OldestEmulationVersion, RenewTime: &registered,
			},
		}); err != nil {
			return err
		}
	}
	acquired, renewed := metav1.NewMicroTime(e.renewed.Add(-time.Hour)), metav1.NewMicroTime(e.renewed)
	return p.put(leases, e.key, &coordinationv1.Lease{Spec: coordinationv1.LeaseSpec{
		HolderIdentity: &e.leader, LeaseDurationSeconds: new(int32(Claim / time.Second)), AcquireTime: &acquired, RenewTime: &renewed,
		Strategy: new(coordinationv1.OldestEmulationVersion),
	}})
}

func (p *Population) put(resource string, key types.NamespacedName, object client.Object) error {
	object.SetNamespace(key.Namespace)
	object.SetName(key.Name)
	_, err := p.server.change(p.server.resources[resource], key, func(client.Object) (client.Object, error) { return object, nil })
	return err
}

// live renews leases and registrations in turn.
func (p *Population) live(ctx context.Context) {
	ticker := time.NewTicker(tick)
	defer ticker.Stop()
	began := time.Now()
	var renewals, registrations int
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		due := func(every time.Duration) int {
			return int(float64(len(p.elections)) * float64(time.Since(began)) / float64(every))
		}
		for ; renewals < due(p.renewal); renewals++ {
			p.renew(p.elections[renewals%len(p.elections)])
		}
		for ; !p.adopted && registrations < due(registration); registrations++ {
			e := p.elections[registrations%len(p.elections)]
			for _, name := range e.candidates {
				if p.lives(e, name) {
					p.answer(types.NamespacedName{Namespace: e.key.Namespace, Name: name})
				}
			}
		}
	}
}

func (p *Population) lives(e *election, name string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return !e.dead[name]
}

// errNot ends a write whose reason is gone.
var errNot = errors.New("no longer")

// asHolder has somebody write a lease that it holds.
func (p *Population) asHolder(e *election, holder string, change func(*coordinationv1.LeaseSpec)) bool {
	select {
	case <-p.server.leaving():
		return false
	default:
	}
	_, err := p.server.change(p.server.resources[leases], e.key, func(now client.Object) (client.Object, error) {
		lease, _ := now.(*coordinationv1.Lease)
		if lease == nil || ptr.Deref(lease.Spec.HolderIdentity, "") != holder {
			return nil, errNot
		}
		lease = lease.DeepCopy()
		lease.Spec.RenewTime = new(metav1.NowMicro())
		change(&lease.Spec)
		return lease, nil
	})
	return err == nil
}

func (p *Population) renew(e *election) {
	p.mu.Lock()
	leader := e.leader
	p.mu.Unlock()
	if leader != "" && p.asHolder(e, leader, func(*coordinationv1.LeaseSpec) {}) {
		p.mu.Lock()
		e.renewed = time.Now()
		p.mu.Unlock()
	}
}

// answer renews a registration.
func (p *Population) answer(key types.NamespacedName) {
	p.mu.Lock()
	p.answers++
	p.mu.Unlock()
	_, _ = p.server.change(p.server.resources[candidates], key, func(now client.Object) (client.Object, error) {
		if now == nil {
			return nil, errNot
		}
		c := now.(*coordinationv1beta1.LeaseCandidate).DeepCopy()
		c.Spec.RenewTime = new(metav1.NowMicro())
		return c, nil
	})
}

// see reacts to what a client has written.
func (p *Population) see(_ *resource, before, after client.Object) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch now := after.(type) {
	case *coordinationv1beta1.LeaseCandidate:
		key := client.ObjectKeyFromObject(now)
		e := p.byKey[types.NamespacedName{Namespace: now.Namespace, Name: now.Spec.LeaseName}]
		was, _ := before.(*coordinationv1beta1.LeaseCandidate)
		if e != nil && !e.dead[now.Name] && was != nil && !now.Spec.PingTime.Equal(was.Spec.PingTime) {
			time.AfterFunc(p.latency, func() { p.answer(key) })
		}
	case *coordinationv1.Lease:
		e := p.byKey[client.ObjectKeyFromObject(now)]
		if e == nil {
			return
		}
		switch holder := ptr.Deref(now.Spec.HolderIdentity, ""); {
		case holder == e.leader && holder != "" && ptr.Deref(now.Spec.PreferredHolder, "") != "":
			e.leader = ""
			p.ended++
			time.AfterFunc(p.latency, func() { p.release(e, holder) })
		case holder != e.leader && holder != "":
			if !e.vacant.IsZero() {
				p.decisions = append(p.decisions, time.Since(e.vacant))
			}
			if e.vacant, e.leader = (time.Time{}), ""; !e.dead[holder] {
				time.AfterFunc(p.latency, func() { p.takeUp(e, holder) })
			}
		}
	}
}

func (p *Population) takeUp(e *election, holder string) {
	if p.asHolder(e, holder, func(s *coordinationv1.LeaseSpec) { s.LeaseDurationSeconds = new(int32(Claim / time.Second)) }) {
		p.mu.Lock()
		e.leader, e.renewed = holder, time.Now()
		p.mu.Unlock()
	}
}

func (p *Population) release(e *election, holder string) {
	if p.asHolder(e, holder, func(s *coordinationv1.LeaseSpec) {
		s.HolderIdentity, s.LeaseDurationSeconds, s.AcquireTime = new(""), new(int32(1)), s.RenewTime
	}) {
		p.mu.Lock()
		e.leader, e.vacant = "", time.Now()
		p.mu.Unlock()
	}
}

// Release has the leader of the lease of that number release it.
func (p *Population) Release(i int) {
	e := p.elections[i%len(p.elections)]
	p.mu.Lock()
	leader := e.leader
	p.mu.Unlock()
	if leader != "" {
		p.release(e, leader)
	}
}

// Kill ends the processes that lead the first so many leases.
func (p *Population) Kill(n int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, e := range p.elections[:n] {
		if e.leader != "" {
			e.dead[e.leader] = true
			e.leader, e.vacant = "", e.renewed.Add(Claim)
		}
	}
}

// Surpass makes the last candidate of the first so many leases the best.
func (p *Population) Surpass(n int) error {
	for _, e := range p.elections[:n] {
		key := types.NamespacedName{Namespace: e.key.Namespace, Name: e.candidates[len(e.candidates)-1]}
		if _, err := p.server.change(p.server.resources[candidates], key, func(now client.Object) (client.Object, error) {
			c := now.(*coordinationv1beta1.LeaseCandidate).DeepCopy()
			c.Spec.EmulationVersion, c.Spec.RenewTime = "1.30.0", new(metav1.NowMicro())
			return c, nil
		}); err != nil {
			return err
		}
	}
	return nil
}

// LedByLast returns how many leases are led by their last candidate.
func (p *Population) LedByLast() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	led := 0
	for _, e := range p.elections {
		if e.leader == e.candidates[len(e.candidates)-1] {
			led++
		}
	}
	return led
}

// Resign has all leaders give up without a word, as they do when they have long reached no API server.
func (p *Population) Resign() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, e := range p.elections {
		if e.leader != "" {
			e.leader, e.vacant = "", e.renewed.Add(Claim)
		}
	}
}

// Ended returns how many terms coordinators have ended, for better candidates.
func (p *Population) Ended() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.ended
}

// Led returns how many leases have a leader that works.
func (p *Population) Led() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	led := 0
	for _, e := range p.elections {
		if e.leader != "" {
			led++
		}
	}
	return led
}

// Decisions returns how long each appointment took since the last call, from when somebody could be appointed.
func (p *Population) Decisions() []time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	all := p.decisions
	p.decisions = nil
	slices.Sort(all)
	return all
}

// Answers returns how many times candidates have renewed their registrations.
func (p *Population) Answers() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.answers
}
