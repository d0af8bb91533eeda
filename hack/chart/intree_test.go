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

package main

import (
	"strings"
	"testing"
)

func TestChoiceOfInTreeMode(t *testing.T) {
	const (
		gated    = "--api-versions=coordination.k8s.io/v1beta1/LeaseCandidate"
		strategy = "--set=config.strategy=OldestMinorVersion"
	)
	for _, test := range []struct {
		flags    []string
		replaces bool
	}{
		{[]string{gated, strategy}, true},
		{[]string{"--api-versions=coordination.k8s.io/v1alpha2/LeaseCandidate", strategy}, true},
		{[]string{gated, "--set=config.leaseStrategies[0].lease=a,config.leaseStrategies[0].strategy=Sticky"}, true},
		{[]string{gated, "--set=extraArgs={--strategy=Sticky}"}, true},
		{[]string{gated, "--set=extraArgs={--lease-strategy,a=Sticky,--dry-run=false,--leader-elect-lease-duration=20s}"}, true},
		{[]string{"--set=config.inTree=replace"}, true},

		{[]string{gated}, false},
		{[]string{strategy}, false},
		{[]string{gated, "--set=extraArgs={--strategies=*}"}, false},
		{[]string{gated, strategy, "--set=config.inTree=yield"}, false},
		{[]string{gated, strategy, "--set=extraArgs={--in-tree=yield}"}, false},
		{[]string{gated, strategy, "--set=config.dryRun=true"}, false},
		{[]string{gated, strategy, "--set=extraArgs={--dry-run}"}, false},
		{[]string{gated, strategy, "--set=config.shard=1/2"}, false},
		{[]string{gated, strategy, "--set=extraArgs={--shard=$(SHARD)}"}, false},
		{[]string{gated, strategy, "--set=extraArgs={--namespaces,a}"}, false},
		{[]string{gated, strategy, "--set=config.leaderElection.leaderElect=false,replicaCount=1"}, false},
		{[]string{gated, strategy, "--set=extraArgs={--leader-elect=false}"}, false},
		{[]string{gated, strategy, "--set=config.leaderElection.resourceName=mine"}, false},
		{[]string{gated, strategy, "--set=config.strategies={OldestMinorVersion}"}, false},
	} {
		objects := rendered(t, committed, test.flags...)
		want := map[bool]string{true: "inTree:replace", false: "inTree:yield"}[test.replaces]
		if file := objects["ConfigMap "+namespace+"/lease-coordinator"]; !strings.Contains(file, want) || (objects[inTreeLockObjects[0]] != "") != test.replaces {
			t.Errorf("%s: want %s, and a Role in kube-system only for replace:\n%s", test.flags, want, file)
		}
	}
	const deployment = "Deployment " + namespace + "/lease-coordinator"
	if rendered(t, committed, gated)[deployment] == rendered(t, committed, gated, strategy)[deployment] {
		t.Error("the Pods are not replaced, although the mode changes only at a restart")
	}
}

func TestStrategiesMustExist(t *testing.T) {
	for values, refusal := range map[string]string{
		"config.strategy=OldestMinor": `config.strategy: "OldestMinor" is neither built in`,
		"config.leaseStrategies[0].lease=a,config.leaseStrategies[0].strategy=example.com/X": "config.leaseStrategies[0].strategy",
		"config.strategy=lease-coordinator.dev/OldestEmulationVersion":                       "is neither built in",
		"config.strategy=Sticky,config.strategies={*,-Sticky}":                               "is not enabled",

		"config.strategy=OldestEmulationVersion":                                      "",
		"config.strategy=lease-coordinator.dev/Sticky,config.strategies={Sticky}":     "",
		"config.strategy=example.com/X,config.customStrategies[0].name=example.com/X": "",
	} {
		if _, err := helmTemplate(t, committed, "--set="+values); (err == nil) != (refusal == "") || err != nil && !strings.Contains(err.Error(), refusal) {
			t.Errorf("%s: %v, want %q", values, err, refusal)
		}
	}
}
