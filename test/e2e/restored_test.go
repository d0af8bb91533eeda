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

package e2e

import (
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// etcd is restored from a backup while everybody else works on: resourceVersions are lower than all have seen, and are given a
// second time. Coordinators, their lock and the library find out, and nobody tries the same write again and again.
func TestEtcdRestored(t *testing.T) {
	t.Parallel()
	cluster := framework.New(t, framework.Options{})
	coordinators := startCoordinators(t, t.Context(), cluster.Nodes[0], 2)
	clientGo, library := newArenaOn(t, cluster), newArenaOn(t, cluster)
	library.allowWorkers()
	candidates := map[*arena]map[string]*framework.Candidate{
		clientGo: {"n36": clientGo.candidate("n36", "1.36", rejoin)},
		library:  {"n36": library.worker("n36", "1.36")},
	}
	for a := range candidates {
		a.waitLeader("n36", patience)
	}
	candidates[clientGo]["n37"], candidates[library]["n37"] = clientGo.candidate("n37", "1.37", rejoin), library.worker("n37", "1.37")
	for a := range candidates {
		a.waitCandidate("n37")
	}
	clientGo.must(cluster.BackUp(t.Context()))
	// More versions than there are going to be after the restoration.
	var others []client.Object
	for i := range 2000 {
		others = append(others, &corev1.ConfigMap{Namespace: clientGo.ns, Name: fmt.Sprintf("other-%d", i)})
	}
	clientGo.createAll(others...)
	before := clientGo.get().ResourceVersion
	clientGo.must(cluster.Restore(t.Context()))
	restored := time.Now()
	t.Logf("the Lease was at %s and is at %s", before, clientGo.get().ResourceVersion)

	// Whoever leads must do so in spite of it, or somebody else.
	clientGo.observe(renewDeadline)
	leaders := map[*arena]framework.Term{}
	for a := range candidates {
		leaders[a] = a.waitAnyLeader("n36", "n37")
	}
	// Neither of them may have kept the lock while kube-apiserver was away.
	waitActive(t, t.Context(), coordinators...)
	killed := time.Now()
	for a, leader := range leaders {
		a.must(candidates[a][leader.Identity].Kill(a.ctx))
	}
	for a, leader := range leaders {
		next := map[string]string{"n36": "n37", "n37": "n36"}[leader.Identity]
		// The election duration, since a ping may have been lost with the versions.
		term := a.waitLeader(next, failover+pingPatience)
		t.Logf("%s leads %s after the leader's death", next, term.Start.Sub(killed).Round(time.Millisecond))
	}

	// The standby has seen the lock at higher versions, too.
	active := waitActive(t, t.Context(), coordinators...)
	clientGo.must(active.Kill(t.Context()))
	killed = time.Now()
	standby := coordinators[0]
	if standby == active {
		standby = coordinators[1]
	}
	waitActive(t, t.Context(), standby)
	if took := time.Since(killed); took > failover+slack {
		t.Errorf("the standby is active %s after the active coordinator was killed", took)
	}
	for a := range candidates {
		if a == library {
			candidates[a]["n35"] = a.worker("n35", "1.35")
		} else {
			candidates[a]["n35"] = a.candidate("n35", "1.35", rejoin)
		}
	}
	for a, of := range candidates {
		a.waitLeader("n35", patience)
		var refused []framework.Event
		for _, e := range a.rec.Timeline().Events {
			if e.Kind == framework.WriteRefused && e.Time.After(restored) {
				refused = append(refused, e)
			}
		}
		// A conflict here and there is how everybody finds out; a storm has tens a second.
		if most := int(time.Since(restored) / time.Second); len(refused) > most {
			t.Errorf("%d writes were refused in %s, such as that of %s to %s: %s", len(refused), time.Since(restored), refused[0].Writer, refused[0].Object, refused[0].Detail)
		}
		a.alternated(of["n35"], of["n36"], of["n37"])
	}
}
