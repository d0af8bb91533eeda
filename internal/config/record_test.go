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

package config

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"
	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

func flagsOf(t *testing.T, args ...string) *Flags {
	t.Helper()
	flags, fs := NewFlags(), pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.Add(fs)
	if err := fs.Parse(args); err != nil {
		t.Fatal(err)
	}
	return flags
}

// lockWith returns the lock of a coordinator with that file and those flags.
func lockWith(t *testing.T, file string, args ...string) *coordinationv1.Lease {
	t.Helper()
	c, err := flagsOf(t, args...).LoadContent([]byte("apiVersion: config.lease-coordinator.dev/v1alpha1\nkind: CoordinatorConfiguration\n" + file))
	if err != nil {
		t.Fatal(err)
	}
	text, err := c.Record("active")
	if err != nil || len(text) > maxRecordBytes {
		t.Fatalf("recorded %d bytes: %v", len(text), err)
	}
	return &coordinationv1.Lease{
		Annotations: map[string]string{v1alpha1.SettingsAnnotation: text},
		Spec:        coordinationv1.LeaseSpec{HolderIdentity: new("active")},
	}
}

func TestRecordKeepsSettings(t *testing.T) {
	lock := lockWith(t, `
customStrategies: [{name: example.com/Mine, eligible: "true"}]
leaseStrategies: [{lease: b, strategy: example.com/Mine}]
election: {minTerm: 1m, candidateTTL: 1h}`, "--lease-strategy=a=Sticky", "--min-term=2m", "--election-duration=7s", "--cordon-taints=", "--kubeconfig=/private")
	text := lock.Annotations[v1alpha1.SettingsAnnotation]
	if strings.Contains(text, "/private") {
		t.Errorf("the record has a path: %s", text)
	}
	lock.Annotations[v1alpha1.SettingsAnnotation] = strings.Replace(text, `"configuration":{`, `"configuration":{"ofALaterRelease":1,`, 1)
	c, err := flagsOf(t, "--election-duration=9s").LoadRecorded([]*coordinationv1.Lease{lock}, "apps")
	if err != nil {
		t.Fatal(err)
	}
	if c.MinTerm != 2*time.Minute || c.CandidateTTL != time.Hour || c.ElectionDuration != 9*time.Second || len(c.CordonTaints) > 0 {
		t.Errorf("loaded %+v", c.Values)
	}
	for lease, want := range map[string]strategy.Source{"a": strategy.SourceFlag, "b": strategy.SourceConfigFile} {
		if _, got, _ := c.overrides.For("apps", lease); got != want {
			t.Errorf("the strategy of %s is set by %q, want %q", lease, got, want)
		}
	}
}

func TestNamespacesHandledBy(t *testing.T) {
	type locks = []*coordinationv1.Lease
	shop := lockWith(t, "namespaces: [shop, apps]")
	for name, test := range map[string]struct {
		locks locks
		want  string
	}{
		"two divide them":      {locks{shop, lockWith(t, "", "--namespaces=billing,apps")}, "apps,billing,shop"},
		"one handles all":      {locks{shop, lockWith(t, "")}, ""},
		"one has not recorded": {locks{shop, {}}, ""},
	} {
		if got := strings.Join(NamespacesHandledBy(test.locks), ","); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestWhichRecordCounts(t *testing.T) {
	many := func(field, entry string) string {
		var b strings.Builder
		for i := range 1000 {
			fmt.Fprintf(&b, "\n- {lease: apps/l%d, %s}", i, entry)
		}
		return field + ":" + b.String()
	}
	lock := func(args ...string) *coordinationv1.Lease { return lockWith(t, "", args...) }
	const ours = "--min-term=1m"
	taken, garbled := lock(ours), lock(ours)
	taken.Spec.HolderIdentity, garbled.Annotations[v1alpha1.SettingsAnnotation] = new("earlier-release"), "{"
	for name, test := range map[string]struct {
		locks []*coordinationv1.Lease
		fault string
	}{
		"other namespaces":    {locks: []*coordinationv1.Lease{lock("--namespaces=other"), lock(ours, "--namespaces=apps")}},
		"shards":              {locks: []*coordinationv1.Lease{lock(ours, "--shard=1/2"), lock(ours, "--shard=2/2")}},
		"a dry run":           {locks: []*coordinationv1.Lease{lock("--dry-run"), lock(ours)}},
		"many adopted leases": {locks: []*coordinationv1.Lease{lockWith(t, many("adoptedLeases", "selector: a=b"), ours, "--watch-pods")}},
		"too large":           {[]*coordinationv1.Lease{lockWith(t, many("leaseStrategies", "strategy: Sticky"))}, "16 KiB"},
		"disagreement":        {[]*coordinationv1.Lease{lock(), lock(ours)}, "different settings"},
		"only others":         {[]*coordinationv1.Lease{lock("--namespaces=other")}, "no active coordinator handles"},
		"a former holder's":   {[]*coordinationv1.Lease{taken}, "has not recorded"},
		"garbled":             {[]*coordinationv1.Lease{garbled}, "invalid annotation"},
	} {
		t.Run(name, func(t *testing.T) {
			switch c, err := NewFlags().LoadRecorded(test.locks, "apps"); {
			case test.fault == "" && (err != nil || c.MinTerm != time.Minute):
				t.Errorf("loaded %+v: %v", c, err)
			case test.fault != "" && (err == nil || !strings.Contains(err.Error(), test.fault)):
				t.Errorf("error %v, want %q", err, test.fault)
			}
		})
	}
}
