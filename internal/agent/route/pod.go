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

package route

import (
	"fmt"
	"net/netip"
	"strings"

	"k8s.io/apimachinery/pkg/types"
)

// pod is where this program runs, as the downward API says.
type pod struct {
	namespace, name, node string
	uid                   types.UID
	// addresses are of one IP family each.
	addresses []netip.Addr
}

func podFrom(getenv func(string) string) (pod, error) {
	p := pod{namespace: getenv("POD_NAMESPACE"), name: getenv("POD_NAME"), node: getenv("NODE_NAME"), uid: types.UID(getenv("POD_UID"))}
	variable := "POD_IPS"
	if getenv(variable) == "" {
		variable = "POD_IP"
	}
	for text := range strings.SplitSeq(getenv(variable), ",") {
		if text == "" {
			continue
		}
		address, err := netip.ParseAddr(text)
		if err != nil {
			return p, fmt.Errorf("%s %q: %w", variable, getenv(variable), err)
		}
		// A Pod has at most one address of each family.
		p.addresses = append(p.addresses, address.Unmap())
	}
	return p, nil
}
