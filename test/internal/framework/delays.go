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

package framework

import (
	"errors"
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"os"
	"strconv"
	"sync"
	"time"
)

// The environment variables that set the default of Options.Delays.
const (
	// DelayEnv is Delays.Max, such as "300ms". Default: no delays.
	DelayEnv = "LEASE_COORDINATOR_DELAY"
	// DelaySeedEnv is Delays.Seed. Default: a random seed, which Main prints.
	DelaySeedEnv = "LEASE_COORDINATOR_DELAY_SEED"
)

// Delays make coordinators and recorders learn of everything late, to expose tests and rules that depend on who learns of a write first.
// Each response and each watch event is held for a random time. A watch keeps its order, but other watches and responses overtake it.
// The zero value delays nothing.
type Delays struct {
	// Max is the longest delay.
	Max time.Duration
	// Seed selects the sequence of delays on each connection. Which response gets which delay also depends on the processes' timing.
	Seed uint64
}

// String returns the make variables that select these delays.
func (d Delays) String() string { return fmt.Sprintf("DELAY=%s SEED=%d", d.Max, d.Seed) }

// defaultDelays reads the environment once, so that all clusters of a process have one seed.
var defaultDelays = sync.OnceValues(func() (Delays, error) {
	return parseDelays(os.Getenv(DelayEnv), os.Getenv(DelaySeedEnv), uint64(rand.Uint32()))
})

// parseDelays parses the values of DelayEnv and DelaySeedEnv.
func parseDelays(longest, seed string, defaultSeed uint64) (Delays, error) {
	if longest == "" {
		return Delays{}, nil
	}
	delays := Delays{Seed: defaultSeed}
	var err, maxErr, seedErr error
	if delays.Max, err = time.ParseDuration(longest); err != nil || delays.Max < 0 {
		maxErr = fmt.Errorf("%s=%q is not a duration of zero or more, such as 300ms", DelayEnv, longest)
	}
	if seed != "" {
		if delays.Seed, err = strconv.ParseUint(seed, 10, 64); err != nil {
			seedErr = fmt.Errorf("%s=%q is not a whole number of zero or more", DelaySeedEnv, seed)
		}
	}
	if err := errors.Join(maxErr, seedErr); err != nil {
		return Delays{}, err
	}
	return delays, nil
}

// sequence returns a function that draws the delays for one connection of a named client. Max must be positive.
func (d Delays) sequence(client string, connection int) func() time.Duration {
	hash := fnv.New64a()
	_, _ = fmt.Fprint(hash, client, "/", connection)
	random := rand.New(rand.NewPCG(d.Seed, hash.Sum64()))
	return func() time.Duration { return time.Duration(random.Int64N(int64(d.Max))) }
}

// delayedFor returns the node as the named client is to see it: behind a relay if the cluster has Delays. The relay ends with the cluster.
func (n *Node) delayedFor(client string) (*Node, error) {
	c := n.cluster
	if c.opts.Delays.Max == 0 {
		return n, nil
	}
	relay, err := startDelayRelay(n, client)
	if err != nil {
		return nil, fmt.Errorf("starting the relay that delays %s: %w", client, err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.relays = append(c.relays, relay)
	return n.through(relay.listener), nil
}
