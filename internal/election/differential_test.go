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

package election

import (
	"cmp"
	"fmt"
	"slices"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"pgregory.net/rapid"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/candidacy"
	"github.com/lease-coordinator/coordinator/internal/election/policy"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// Candidates that have no coordinator admit and order each other as a coordinator does.
func TestLibraryRanksAsTheCoordinator(t *testing.T) {
	now := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	registry, err := strategy.NewRegistry(strategy.BuiltIn()...)
	if err != nil {
		t.Fatal(err)
	}
	versions := rapid.SampledFrom([]string{
		"1.33.0", "1.34.0", "1.34.3", "v1.34", "1.34.3-eks-1-34-9", "1.34.3-eks-1-34-12", "1.34.3+k3s1", "next", protocol.HighestUnreleased,
	})
	ends := []string{"", "soon", protocol.Timestamp(now.Add(-time.Hour)), protocol.Timestamp(now.Add(time.Hour))}
	rapid.Check(t, func(t *rapid.T) {
		annotate := func(object *metav1.ObjectMeta, name string, values ...string) {
			if value := rapid.SampledFrom(values).Draw(t, name); value != "" {
				metav1.SetMetaDataAnnotation(object, name, value)
			}
		}
		key := types.NamespacedName{Namespace: "ns", Name: "l"}
		lease := &coordinationv1.Lease{Namespace: key.Namespace, Name: key.Name}
		annotate(&lease.ObjectMeta, v1alpha1.StrategyOverrideAnnotation, "", "", "NewestBinaryVersion", "Misspelt")
		asked := rapid.SampledFrom(registry.Names()).Draw(t, "strategy")
		var candidates []*strategy.Candidate
		for i := range rapid.IntRange(2, 5).Draw(t, "candidates") {
			node := fmt.Sprint("n", i)
			meta := &metav1.ObjectMeta{Namespace: key.Namespace, Name: node + "_0b5e7c1e-55aa-4c0e-9d0e-2f6a1c3d4e5f"}
			meta.CreationTimestamp.Time = now.Add(-time.Duration(rapid.IntRange(1, 3).Draw(t, "age")) * time.Second)
			annotate(meta, v1alpha1.PriorityAnnotation, "", "", "1", "2", "-1", "high")
			annotate(meta, v1alpha1.PriorityUntilAnnotation, ends...)
			annotate(meta, v1alpha1.IneligibleAnnotation, "", "", "", "maintenance")
			annotate(meta, v1alpha1.IneligibleUntilAnnotation, ends...)
			annotate(&lease.ObjectMeta, protocol.DrainAnnotation(node), "", "",
				`{"node":"`+node+`"}`, `{"node":"`+node+`","allowSkew":true}`, `{"node":"`+node+`","until":"2020-01-01T00:00:00Z"}`)
			candidates = append(candidates, strategy.NewCandidate(meta, strategy.Spec{
				LeaseName: key.Name, Strategy: asked, RenewTime: &metav1.MicroTime{Time: now},
				BinaryVersion: versions.Draw(t, "binary"), EmulationVersion: versions.Draw(t, "emulation"),
			}))
		}
		s := &Snapshot{Now: now, Key: key, Lease: lease, Settings: &policy.Settings{Strategies: registry, CandidateTTL: time.Hour}}
		s.Observed, s.Candidates = FromStamps(lease, candidates, now)
		verdicts, _, _ := Rank(s)
		verdicts = slices.DeleteFunc(verdicts, func(v Verdict) bool { return v.Inadmissible != "" })
		peers := map[string]*strategy.Merit{}
		for _, p := range candidacy.Peers(candidates, lease, now) {
			peers[p.Name] = &p.Merit
		}
		if len(peers) != len(verdicts) {
			t.Fatalf("the library admits %d candidates, and the coordinator %d", len(peers), len(verdicts))
		}
		for _, a := range verdicts {
			for _, b := range verdicts {
				if got, want := cmp.Compare(peers[a.Name].Compare(peers[b.Name]), 0), cmp.Compare(merit(&a, &b), 0); got != want {
					t.Fatalf("%s against %s: %d for the library, %d for the coordinator", a.Name, b.Name, got, want)
				}
			}
		}
	})
}
