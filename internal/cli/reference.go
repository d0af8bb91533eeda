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
	"errors"
	"fmt"
	"slices"
	"strings"
)

// The words that kubectl accepts as the TYPE of TYPE/NAME.
var (
	leaseTypes     = []string{"lease", "leases", "leasehistory", "leasehistories", "lhist"}
	nodeTypes      = []string{"node", "nodes", "no"}
	candidateTypes = []string{"pod", "pods", "po", "leasecandidate", "leasecandidates"}
)

// cutType returns the NAME of TYPE/NAME if TYPE is one of the types, and otherwise the argument. As in kubectl, case does not matter,
// and a version and group may follow.
func cutType(argument string, types []string) (name string, found bool) {
	prefix, name, qualified := strings.Cut(argument, "/")
	resource, _, _ := strings.Cut(strings.ToLower(prefix), ".")
	if qualified && slices.Contains(types, resource) {
		return name, true
	}
	return argument, false
}

// leaseIn returns the lease that the first argument names, as NAME or NAMESPACE/NAME; "" if there is no argument.
func leaseIn(args []string) (string, error) {
	if len(args) == 0 {
		return "", nil
	}
	name, _ := cutType(args[0], leaseTypes)
	if name == "" {
		return "", errors.New("the lease's name is empty")
	}
	return name, nil
}

// qualified splits NAMESPACE/NAME. A bare name is in the given namespace.
func qualified(namespace, name string) (string, string) {
	if of, rest, found := strings.Cut(name, "/"); found {
		return of, rest
	}
	return namespace, name
}

// target is the node or candidate that an argument names.
type target struct {
	// namespace is "" unless the argument has one.
	namespace, name string
	// isCandidate is set if its TYPE rules out a node.
	isCandidate bool
}

// readTarget reads the objects for an argument of the form NAME, NAMESPACE/NAME or TYPE/NAME. A prefix that could be either is a
// namespace if that has coordinated leases.
func (r *reading) readTarget(ctx context.Context, argument string) (*objects, target, error) {
	name, isCandidate := cutType(argument, candidateTypes)
	if !isCandidate {
		name, _ = cutType(argument, nodeTypes)
	}
	t := target{isCandidate: isCandidate}
	if t.namespace, t.name = qualified("", name); t.name == "" {
		return nil, t, fmt.Errorf("the name in %q is empty", argument)
	}
	on, err := r.readAll(ctx, name)
	if err != nil {
		return nil, t, err
	}
	prefix, _, _ := strings.Cut(argument, "/")
	mayBeNamespace := name != argument && t.namespace == "" && (r.namespace() == "" || r.namespace() == prefix)
	switch {
	case mayBeNamespace && len(on.Coordinated(prefix)) > 0:
		warn(r.streams, "%q means %s in namespace %s, since that namespace has coordinated leases", argument, t.name, prefix)
		return on, target{namespace: prefix, name: t.name}, nil
	case t.namespace != "" && len(on.Leases(t.namespace))+len(on.Coordinated(t.namespace)) == 0:
		return nil, t, fmt.Errorf("in %q, %q is neither node, pod, leasecandidate, nor a namespace that has leases", argument, t.namespace)
	}
	return on, t, nil
}
