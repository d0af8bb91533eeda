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
	"slices"
	"strings"
	"testing"
)

func TestReadCommandLine(t *testing.T) {
	for name, test := range map[string]struct{ args, settings string }{
		"a node's own flags are left out":    {"--kubeconfig=/a --metrics-bind-address 10.0.0.1:10272 -v 2 --leader-elect-retry-period=1s", ""},
		"a default is left out":              {"--watch-pods=false --min-term=" + NewFlags().MinTerm.String(), ""},
		"a switch has one spelling":          {"/coordinator --watch-pods", "--watch-pods=true"},
		"a duration has one spelling":        {"--min-term 420s", "--min-term=7m0s"},
		"the last value counts":              {"--min-term=1h --min-term=2h", "--min-term=2h0m0s"},
		"lists are sorted":                   {"--namespaces=b,a --lease-strategy=y=Sticky --lease-strategy x=Spread", "--lease-strategy=x=Spread --lease-strategy=y=Sticky --namespaces=a --namespaces=b"},
		"an emptied list is not the default": {"--cordon-taints=", "--cordon-taints="},
		"the file is named, and not read":    {"--config=/nowhere.yaml", "--config=/nowhere.yaml"},
		"a later release's flag is skipped":  {"--later=1 --dry-run", "--dry-run=true"},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := ReadCommandLine(strings.Fields(test.args))
			if err != nil || !slices.Equal(got.Settings, strings.Fields(test.settings)) || got.Lock != NewFlags().LockKey() {
				t.Errorf("got %+v, %v; want %s", got, err, test.settings)
			}
		})
	}
	if got, err := ReadCommandLine([]string{"--in-tree=replace"}); err != nil || got.Lock.String() != "kube-system/leader-election-controller" {
		t.Errorf("in kube-apiserver's place: %+v, %v", got, err)
	}
	if got, err := ReadCommandLine([]string{"--shard=1/2"}); err != nil || got.Lock == NewFlags().LockKey() {
		t.Errorf("a shard: %+v, %v", got, err)
	}
	if _, err := ReadCommandLine([]string{"--min-term=soon"}); err == nil || !strings.Contains(err.Error(), "--min-term") {
		t.Errorf("an invalid value: %v", err)
	}
}
