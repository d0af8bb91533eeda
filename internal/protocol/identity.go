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

	"k8s.io/apimachinery/pkg/util/validation"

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
	return endsHost(identity, len(host))
}

// endsHost reports whether a host name at the start of the identity may have that length.
func endsHost(identity string, length int) bool {
	if len(identity) == length {
		return true
	}
	nextByte := normalizeByte(identity[length])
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

// HostKey returns the same text for all host names that HostMatchLength treats as equal.
func HostKey(host string) string {
	key := []byte(host)
	for i, c := range key {
		key[i] = normalizeByte(c)
	}
	return string(key)
}

// HostKeysIn returns the HostKey of every host name that would match the identity.
func HostKeysIn(identity string) (keys []string) {
	key := HostKey(identity)
	for end := 1; end <= min(len(key), validation.DNS1123SubdomainMaxLength); end++ {
		if endsHost(key, end) {
			keys = append(keys, key[:end])
		}
	}
	return keys
}
