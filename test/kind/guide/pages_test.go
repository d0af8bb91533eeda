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

package guide

import (
	"reflect"
	"strings"
	"testing"
)

func read(t *testing.T, path string) Page {
	t.Helper()
	page, err := Read(path)
	if err != nil {
		t.Fatal(err)
	}
	return page
}

// Kubespray itself is never run, so its variables must give the flags with which kubeadm is.
func TestEverySetUpHasTheSameFlags(t *testing.T) {
	tools := read(t, "docs/tasks/upgrade-tools.md")
	want, err := tools.FlagsAfter("add the shutdown delay")
	if err != nil || len(want.APIServer.ExtraArgs) == 0 {
		t.Fatalf("kubeadm's set-up has %+v: %v", want, err)
	}
	if got, err := read(t, "docs/tasks/feature-gates.md").FlagsAfter("add the shutdown delay"); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("the set-up with gates has %+v, want %+v: %v", got, want, err)
	}
	variables, err := tools.Block("## Kubespray", "yaml")
	if err != nil {
		t.Fatal(err)
	}
	if got, err := ParseKubesprayFlags(variables); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("Kubespray's variables give %+v, want %+v: %v", got, want, err)
	}
	if got, err := ParseKubesprayFlags(strings.Replace(variables, "controller_extra", "controller_manager_extra", 1)); err == nil {
		t.Errorf("a variable that Kubespray does not have gives %+v", got)
	}
}

// etcd announces no stop, and under NewestBinaryVersion only the plugin's drain moves a leader off an upgraded node.
func TestEtcdIsReplacedOnADrainedNode(t *testing.T) {
	const drain, replace, undrain = "kubectl lease-coordinator drain", "kubeadm upgrade node phase control-plane\n", "kubectl lease-coordinator undrain"
	for path, commands := range map[string][]string{
		"docs/tasks/check-etcd.md":    {"etcdctl snapshot save", drain, replace, undrain},
		"docs/tasks/upgrade-tools.md": {"(check-etcd.md)", "kubeadm upgrade apply", drain, replace, "systemctl restart kubelet", undrain},
	} {
		rest := read(t, path).text
		for _, command := range commands {
			var found bool
			if _, rest, found = strings.Cut(rest, command); !found {
				t.Fatalf("%s: %q is missing, or comes too early", path, command)
			}
		}
	}
}
