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

package e2e

import (
	"fmt"
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/internal/kube/sharding"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// Two coordinators with the rights that config/samples/shards gives them lead the leases of their namespaces, and never decide on the
// other's, whether or not the API server can divide lists and watches.
func TestShards(t *testing.T) {
	t.Parallel()
	for _, serverDivides := range []bool{true, false} {
		t.Run(fmt.Sprintf("server divides %t", serverDivides), func(t *testing.T) {
			t.Parallel()
			const gateSince = 36
			if serverDivides {
				framework.NeedsRelease(t, gateSince, "the feature gate ShardedListAndWatch")
			}
			binaries, err := framework.FindBinaries(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			var options framework.Options
			if binaries.Minor() >= gateSince {
				options.APIServerArgs = []string{fmt.Sprintf("--feature-gates=ShardedListAndWatch=%t", serverDivides)}
			}
			cluster := framework.New(t, options)
			if err := cluster.ApplyKustomization(t.Context(), "config/samples/shards"); err != nil {
				t.Fatal(err)
			}
			shards := []sharding.Shard{{Number: 1, Of: 2}, {Number: 2, Of: 2}}
			var arenas []*arena
			for _, shard := range shards {
				c, err := cluster.Nodes[0].StartCoordinator(t.Context(), framework.CoordinatorOptions{
					Name: fmt.Sprintf("shard-%d", shard.Number), Args: []string{fmt.Sprintf("--shard=%d/%d", shard.Number, shard.Of)},
				})
				if err != nil {
					t.Fatal(err)
				}
				waitActive(t, t.Context(), c)
				a := newArenaOn(t, cluster)
				for !shard.Has(a.ns) {
					a = newArenaOn(t, cluster)
				}
				arenas = append(arenas, a)
			}
			for i, a := range arenas {
				a.candidate("n37", "1.37", brisk)
				a.waitLeader("n37", patience)
				a.candidate("n36", "1.36", brisk)
				a.waitLeader("n36", patience)
				a.safe()
				for _, e := range a.rec.Timeline().ByCoordinators() {
					if want := fmt.Sprintf("shard-%d", shards[i].Number); e.Writer != want {
						t.Errorf("%s belongs to %s: %v", a.ns, want, e)
					}
				}
			}

			list, err := cluster.Clientset().CoordinationV1().Leases("").List(t.Context(), metav1.ListOptions{ShardSelector: shards[0].Selector()})
			if err != nil {
				t.Fatal(err)
			}
			var sent []string
			for _, lease := range list.Items {
				sent = append(sent, lease.Namespace)
			}
			if !slices.Contains(sent, arenas[0].ns) || slices.Contains(sent, arenas[1].ns) == serverDivides {
				t.Errorf("of %s and %s, the server sends the first shard the leases of %q", arenas[0].ns, arenas[1].ns, sent)
			}
		})
	}
}
