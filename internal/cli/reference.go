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
	// namespace is "" unless the argument has one.
	namespace, name string
	// isCandidate is set if its TYPE rules out a node.
	isCandidate bool
}

// readTarget reads the objects for an argument of the form NAME, NAMESPACE/NAME or TYPE/NAME. A prefix that could be either is a
// namespace if that has coordinated leases.
func (o *operation) readTarget(ctx context.Context, argument string) (*cmdbase.Objects, target, error) {
	name, isCandidate := cmdbase.CutType(argument, candidateTypes)
	if !isCandidate {
		name, _ = cmdbase.CutType(argument, nodeTypes)
	}
	t := target{isCandidate: isCandidate}
	if t.namespace, t.name = cmdbase.Qualified("", name); t.name == "" {
		return nil, t, fmt.Errorf("the name in %q is empty", argument)
	}
	on, err := o.ReadAll(ctx, name)
	if err != nil {
		return nil, t, err
	}
	prefix, _, _ := strings.Cut(argument, "/")
	mayBeNamespace := name != argument && t.namespace == "" && (o.Namespace() == "" || o.Namespace() == prefix)
	switch {
	case mayBeNamespace && len(on.Coordinated(prefix)) > 0:
		cmdbase.Warn(o.Streams, "%q means %s in namespace %s, since that namespace has coordinated leases", argument, t.name, prefix)
		return on, target{namespace: prefix, name: t.name}, nil
	case t.namespace != "" && len(on.Leases(t.namespace))+len(on.Coordinated(t.namespace)) == 0:
		return nil, t, fmt.Errorf("in %q, %q is neither node, pod, leasecandidate, nor a namespace that has leases", argument, t.namespace)
	}
	return on, t, nil
}
