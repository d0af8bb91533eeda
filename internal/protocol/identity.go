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

package protocol

import (
	"uuid"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// HostMatchLength returns the length of the longest host name that is a prefix of the identity and ends at a separator or at the identity's end; 0 if
// there is none. It ignores case, and treats dots and dashes as equal. The admission policy in config/pods matches hosts in the same way.
func HostMatchLength(identity string, hosts ...string) (longest int) {
	if identity == v1alpha1.RevokedHolder {
		return 0
	}
	for _, host := range hosts {
		if startsWithHost(identity, host) {
			longest = max(longest, len(host))
		}
	}
	return longest
}

func startsWithHost(identity, host string) bool {
	if len(identity) < len(host) {
		return false
	}
	for i := range len(host) {
		if normalizeByte(identity[i]) != normalizeByte(host[i]) {
			return false
		}
	}
	if len(identity) == len(host) {
		return true
	}
	nextByte := normalizeByte(identity[len(host)])
	return (nextByte < 'a' || nextByte > 'z') && (nextByte < '0' || nextByte > '9')
}

func normalizeByte(c byte) byte {
	switch {
	case c == '.':
		return '-'
	case 'A' <= c && c <= 'Z':
		return c - 'A' + 'a'
	}
	return c
}

// IsUUID reports whether the text is a UUID, as electors append to a host's name.
func IsUUID(text string) bool {
	_, err := uuid.Parse(text)
	return err == nil
}
