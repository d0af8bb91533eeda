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
	"context"
	"fmt"
	"strings"

	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
)

// The words that kubectl accepts as the TYPE of TYPE/NAME.
var (
	nodeTypes      = []string{"node", "nodes", "no"}
	candidateTypes = []string{"pod", "pods", "po", "leasecandidate", "leasecandidates"}
)

// target is the node or candidate that an argument names.
type target struct {
	// namespace is empty unless the argument includes a namespace.
	namespace, name string
	// isCandidate is true if the argument's TYPE is pod or leasecandidate, so that the target cannot be a node.
	isCandidate bool
}

// readTarget parses an argument of the form NAME, NAMESPACE/NAME or TYPE/NAME, and reads the objects. A prefix that is a valid TYPE is
// taken as a namespace instead if a namespace of that name has coordinated leases.
func readTarget(ctx context.Context, operation *cmdbase.Operation, argument string) (*cmdbase.Objects, target, error) {
	name, isCandidate := cmdbase.CutType(argument, candidateTypes)
	if !isCandidate {
		name, _ = cmdbase.CutType(argument, nodeTypes)
	}
	parsed := target{isCandidate: isCandidate}
	if parsed.namespace, parsed.name = cmdbase.Qualified("", name); parsed.name == "" {
		return nil, parsed, fmt.Errorf("the name in %q is empty", argument)
	}
	objects, err := operation.ReadAll(ctx, name)
	if err != nil {
		return nil, parsed, err
	}
	prefix, _, _ := strings.Cut(argument, "/")
	mayBeNamespace := name != argument && parsed.namespace == "" && (operation.Namespace() == "" || operation.Namespace() == prefix)
	switch {
	case mayBeNamespace && len(objects.Coordinated(prefix)) > 0:
		cmdbase.Warn(operation.Streams, "%q means %s in namespace %s, since that namespace has coordinated leases", argument, parsed.name, prefix)
		return objects, target{namespace: prefix, name: parsed.name}, nil
	case parsed.namespace != "" && len(objects.Leases(parsed.namespace))+len(objects.Coordinated(parsed.namespace)) == 0:
		return nil, parsed, fmt.Errorf("in %q, %q is neither node, pod, leasecandidate, nor a namespace that has leases", argument, parsed.namespace)
	}
	return objects, parsed, nil
}
