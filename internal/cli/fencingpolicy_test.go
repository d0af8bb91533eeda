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
	"bytes"
	"strings"
	"testing"

	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
)

func TestFencingPolicy(t *testing.T) {
	for file, args := range map[string][]string{
		"custom_resources.yaml": {"--lease=shop/importer", "--service-account=shop/importer", "--resources=orders.shop.example.com,bills.shop.example.com"},
		"names_stay_text.yaml":  {"--lease=123/null", "--service-account=123/null", "--resources=endpoints,namespaces", "--namespaces=true"},
		"by_both.yaml": {"--lease=shop/importer", "--service-account=jobs/importer", "--resources=configmaps,deployments.apps", "--by=pod,token",
			"--namespaces=shop,stock", "--selector=app=importer,tier"},
	} {
		t.Run(file, func(t *testing.T) {
			golden(t, "testdata/fencing/"+file, append([]string{"fencing-policy"}, args...)...)
		})
	}
}

func TestFencingPolicyFaults(t *testing.T) {
	fine := []string{"--lease=shop/importer", "--resources=orders.shop.example.com"}
	for name, test := range map[string]struct {
		args   []string
		stderr []string
	}{
		"nothing given":       {nil, []string{`--lease="" is not namespace/name`, "--resources is required"}},
		"no namespace":        {[]string{"--lease=importer", fine[1]}, []string{`--lease="importer" is not namespace/name`}},
		"an expression":       {[]string{fine[0], fine[1], "--service-account=shop/x' || 'x"}, []string{`--service-account="shop/x' || 'x" is not namespace/name`}},
		"a subresource":       {[]string{fine[0], "--resources=orders/status"}, []string{`--resources: "orders/status" is not a resource`}},
		"everybody's objects": {[]string{fine[0], "--resources=pods,roles.rbac.authorization.k8s.io"}, []string{"--resources: pods are not the application's alone", "--resources: roles.rbac.authorization.k8s.io are not"}},
		"no group":            {[]string{fine[0], "--namespaces=shop", "--resources=deployments"}, []string{"did you mean deployments.apps?"}},
		"no such resource":    {[]string{fine[0], "--namespaces=shop", "--resources=cm,job.batch,jobs.v1.batch,ingresses.extensions"}, []string{`no resource "cm"`, `no resource "job.batch"`, `no resource "jobs.v1.batch"`, "ingresses.networking.k8s.io?"}},
		"cluster-scoped":      {[]string{fine[0], "--namespaces=shop", "--resources=nodes"}, []string{"nodes are cluster-scoped"}},
		"the election's":      {[]string{fine[0], "--namespaces=shop", "--resources=leases.coordination.k8s.io,leasecandidates.lease-coordinator.dev"}, []string{"--resources: leases.coordination.k8s.io are written by", "--resources: leasecandidates.lease-coordinator.dev are written by"}},
		"no account":          {fine, []string{"--service-account is required"}},
		"selector":            {append(fine, "--selector=a=b=c"), []string{`--selector="a=b=c": `}},
		"namespace":           {append(fine, "--namespaces=a b"), []string{`--namespaces: "a b" is not the name of a namespace`}},
		"known by nothing":    {append(fine, "--by="), []string{`--by="" must be`}},
		"known by its name":   {append(fine, "--by=pod,name"), []string{`--by="pod,name" must be`}},
	} {
		t.Run(name, func(t *testing.T) {
			var stdout, stderr bytes.Buffer
			if code := run(t.Context(), append([]string{"fencing-policy"}, test.args...), &stdout, &stderr); code != cmdbase.ExitUsage || stdout.Len() > 0 {
				t.Errorf("exit code %d, stdout %q", code, &stdout)
			}
			for _, part := range test.stderr {
				if !strings.Contains(stderr.String(), part) {
					t.Errorf("stderr:\n%s\nwant:\n%s", &stderr, part)
				}
			}
		})
	}
}
