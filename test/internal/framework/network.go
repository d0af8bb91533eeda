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
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"runtime"
	"testing"

	"github.com/lease-coordinator/coordinator/test/support/prerequisite"
)

const (
	ownNetworkEnv = "LEASE_COORDINATOR_OWN_NETWORK"
	// advertisedPort is that of every kube-apiserver in a network of its own, because their EndpointSlice has only one port.
	advertisedPort = 6443
)

func hasOwnNetwork() bool { return os.Getenv(ownNetworkEnv) != "" }

// nodeAddress returns an address from a range that is reserved for documentation. index counts from 0.
func nodeAddress(index int) netip.Addr { return netip.AddrFrom4([4]byte{203, 0, 113, byte(index + 1)}) }

// InOwnNetwork runs a top-level test in another process, whose network namespace has no way out. It may start one cluster, in which each
// kube-apiserver has an address that it can advertise: an EndpointSlice accepts no loopback address. It needs Linux and root.
func InOwnNetwork(t *testing.T, test func(*testing.T)) {
	t.Helper()
	if hasOwnNetwork() {
		test(t)
		return
	}
	// Whatever has to be downloaded must be here before the network is gone.
	if _, err := BuildCoordinator(t.Context()); err != nil {
		t.Fatal(err)
	}
	// The thread ends with this test, and its namespace with it.
	runtime.LockOSThread()
	if err := isolateNetwork(nodeAddress(0)); err != nil {
		prerequisite.Missing(t, fmt.Errorf("a network namespace needs Linux and root: %w", err))
	}
	again := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$", "-test.timeout=10m")
	again.Env = append(os.Environ(), ownNetworkEnv+"=1", "NO_PROXY=*", "no_proxy=*")
	again.SysProcAttr = sysProcAttr()
	if said, err := again.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, said)
	}
}
