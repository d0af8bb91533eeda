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
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/cli/fencingpolicy"
)

// NewFencingPolicy returns the command fencing-policy, which needs no cluster.
func NewFencingPolicy(streams Streams) *cobra.Command {
	var f fencingFlags
	command := &cobra.Command{
		Use:   "fencing-policy --lease LEASE --service-account NAME --resources LIST",
		Short: "Print admission policies that reject writes from former leaders",
		Long: `Print ValidatingAdmissionPolicies and their bindings, with which kube-apiserver rejects an application's writes to
the given resources unless they come from its leader. Other users and
applications are normally not affected. However, while the application's Lease does not exist, no client can create or
change the protected objects.

With --by=pod, the policy recognizes the leader by the Pod that sends the request. The application's writes need no
change. This project's library and its 'candidate' command record the leader's Pod in the Lease. For an unmodified
controller that uses plain leader election, adopted or not, the holder's identity must begin with the name of its Pod or
node. A request whose token names no Pod is rejected.

Standby replicas are rejected too, so list only the resources that the leader alone writes.

With --by=token, the policy recognizes the leader by its fencing token, a number that grows with each new leader. In every
write, the application must put that number in the annotation lease-coordinator.dev/fencing-token. A request that does
not change that annotation, such as a deletion, must come from the leader's Pod. An unmodified controller has no token.

The policies are named after the Lease and what they protect, so those of another command add to them.

Exit codes: 0 done, 1 failed, 2 invalid flags.`,
		Example: `  coordinator fencing-policy --lease=shop/importer --resources=configmaps \
    --service-account=shop/importer --namespaces=shop | kubectl apply -f -`,
		Args: cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			application, err := f.application()
			if err != nil {
				return err
			}
			if err := fencingpolicy.Write(streams.Out, application); err != nil {
				return cmdbase.Failed(err)
			}
			return nil
		},
	}
	fs := command.Flags()
	fs.SortFlags = false
	fs.StringVar(&f.lease, "lease", "", "Lease that the application's leader holds, as namespace/name. Required.")
	fs.StringSliceVar(&f.resources, "resources", nil, "Resources that the application writes, by their plural names, such as 'configmaps' or 'orders.shop.example.com'. Required.")
	fs.StringVar(&f.account, "service-account", "", "Service account of the application, as namespace/name. Required.")
	fs.StringSliceVar(&f.by, "by", []string{"pod"}, "How the policy recognizes the leader: 'pod', 'token' or both.")
	fs.StringSliceVar(&f.namespaces, "namespaces", nil, "Protect only the objects in these namespaces. If you set this flag, cluster-scoped objects are not protected. Default: all namespaces.")
	fs.StringVarP(&f.selector, "selector", "l", "", "Protect only the objects that match this label selector. Default: all objects.")
	return command
}

// fencingFlags are as they were given.
type fencingFlags struct {
	lease, account, selector  string
	resources, by, namespaces []string
}

// application returns what the flags say, or all that is wrong with them.
func (f *fencingFlags) application() (fencingpolicy.Application, error) {
	var a fencingpolicy.Application
	var faults []error
	fault := func(format string, args ...any) { faults = append(faults, fmt.Errorf(format, args...)) }
	var ok bool
	if a.Lease, ok = parseKey(f.lease); !ok {
		fault("--lease=%q is not namespace/name", f.lease)
	}
	if f.account == "" {
		fault("--service-account is required: add --service-account=NAMESPACE/NAME, with the serviceAccountName of the application's Pods")
	} else if a.Account, ok = parseKey(f.account); !ok {
		fault("--service-account=%q is not namespace/name", f.account)
	}
	if len(f.resources) == 0 {
		fault("--resources is required: what does the application write?")
	}
	for _, name := range f.resources {
		r := schema.ParseGroupResource(name)
		if len(validation.IsDNS1123Label(r.Resource)) > 0 || r.Group != "" && len(validation.IsDNS1123Subdomain(r.Group)) > 0 {
			fault("--resources: %q is not a resource such as 'configmaps' or 'orders.shop.example.com'", name)
			continue
		}
		if r.Group == coordinationv1.GroupName || r.Group == v1alpha1.Group {
			fault("--resources: %s are written by those who do not lead yet, too", r)
		} else if err := fencingpolicy.CheckResource(r, len(f.namespaces) > 0); err != nil {
			fault("--resources: %w", err)
		} else if builtIn(r.Group) && len(f.namespaces) == 0 && f.selector == "" {
			fault("--resources: %s are not the application's alone, and while the Lease does not exist, nobody could create any: restrict them by --namespaces or --selector", r)
		}
		a.Resources = append(a.Resources, r)
	}
	for _, namespace := range f.namespaces {
		if len(validation.IsDNS1123Label(namespace)) > 0 {
			fault("--namespaces: %q is not the name of a namespace", namespace)
		}
	}
	a.Namespaces = f.namespaces
	if f.selector != "" {
		var err error
		if a.Objects, err = metav1.ParseToLabelSelector(f.selector); err != nil {
			fault("--selector=%q: %w", f.selector, err)
		}
	}
	a.ByPod, a.ByToken = slices.Contains(f.by, "pod"), slices.Contains(f.by, "token")
	if known := []string{"pod", "token"}; len(f.by) == 0 || slices.ContainsFunc(f.by, func(by string) bool { return !slices.Contains(known, by) }) {
		fault("--by=%q must be 'pod', 'token' or 'pod,token'", strings.Join(f.by, ","))
	}
	return a, errors.Join(faults...)
}

// parseKey reads namespace/name.
func parseKey(text string) (types.NamespacedName, bool) {
	namespace, name, _ := strings.Cut(text, "/")
	ok := len(validation.IsDNS1123Label(namespace)) == 0 && len(validation.IsDNS1123Subdomain(name)) == 0
	return types.NamespacedName{Namespace: namespace, Name: name}, ok
}

// builtIn reports whether a group is Kubernetes' own. Others have a dot, and may not end in k8s.io.
func builtIn(group string) bool {
	return !strings.Contains(group, ".") || strings.HasSuffix(group, ".k8s.io")
}
