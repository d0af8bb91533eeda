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

package framework

import (
	"context"
	"crypto/rand"
	"strings"

	"github.com/lease-coordinator/coordinator/internal/cli"
	"github.com/lease-coordinator/coordinator/internal/cli/cliruntime"
)

// Leasectl runs the kubectl plugin in this process, as the administrator, and returns its exit code and all that it prints.
func (n *Node) Leasectl(ctx context.Context, args ...string) (code int, output string) {
	kubeconfig, err := n.kubeconfig(n.cluster.admin, "leasectl-"+rand.Text())
	if err != nil {
		return 1, err.Error()
	}
	var said strings.Builder
	streams := cli.Streams{In: strings.NewReader(""), Out: &said, ErrOut: &said}
	code = cli.Execute(ctx, cli.NewPlugin(streams, "leasectl", cliruntime.New), streams, append(args, "--kubeconfig="+kubeconfig))
	return code, said.String()
}
