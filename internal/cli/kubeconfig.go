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

package cli

import (
	"github.com/spf13/pflag"
	"k8s.io/client-go/tools/clientcmd"
)

// kubeconfig has kubectl's flags, and finds the cluster as kubectl or a Pod does. ConfigFlags would bring kustomize along.
type kubeconfig struct {
	path      string
	overrides clientcmd.ConfigOverrides
}

// Kubeconfig returns a Cluster with the flags that kubectl has.
func Kubeconfig() Cluster { return &kubeconfig{} }

// AddFlags implements Cluster.
func (k *kubeconfig) AddFlags(fs *pflag.FlagSet) {
	fs.StringVar(&k.path, "kubeconfig", "", "Path to a kubeconfig file. Default: $KUBECONFIG, ~/.kube/config, or the Pod's service account.")
	flags := clientcmd.RecommendedConfigOverrideFlags("")
	flags.CurrentContext.Description = "Context of the kubeconfig file."
	// As in kubectl, there are no flags for passwords, which lists of processes would show.
	flags.AuthOverrideFlags.Username, flags.AuthOverrideFlags.Password = clientcmd.FlagInfo{}, clientcmd.FlagInfo{}
	clientcmd.BindOverrideFlags(&k.overrides, fs, flags)
}

// ToRawKubeConfigLoader implements Cluster.
func (k *kubeconfig) ToRawKubeConfigLoader() clientcmd.ClientConfig {
	rules := clientcmd.NewDefaultClientConfigLoadingRules()
	rules.ExplicitPath = k.path
	return clientcmd.NewNonInteractiveDeferredLoadingClientConfig(rules, &k.overrides)
}
