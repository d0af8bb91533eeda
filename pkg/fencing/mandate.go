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

package fencing

import (
	"context"
	"fmt"
	"strings"
)

// Header is the HTTP header in which a request presents a Mandate.
const Header = "Lease-Fencing-Token"

// Mandate is what a leader presents to a receiver: the lease that it leads, and the fencing token of its term.
type Mandate struct {
	// Lease is "namespace/name".
	Lease string
	Token Token
}

// ParseMandate reads what String returns.
func ParseMandate(text string) (Mandate, error) {
	lease, digits, ok := strings.Cut(text, ";")
	namespace, name, named := strings.Cut(lease, "/")
	if !ok || !named || namespace == "" || name == "" || strings.Contains(name, "/") {
		return Mandate{}, fmt.Errorf("%.300q is not a mandate: it must be namespace/name;token", text)
	}
	token, err := ParseToken(digits)
	if err != nil {
		return Mandate{}, fmt.Errorf("reading the mandate for lease %s: %w", lease, err)
	}
	return Mandate{Lease: lease, Token: token}, nil
}

// String returns "namespace/name;token", the value of Header.
func (m Mandate) String() string { return m.Lease + ";" + m.Token.String() }

type mandateKey struct{}

// NewContext returns a context that carries the mandate. The context that a candidate's Lead is called with does so.
func NewContext(ctx context.Context, m Mandate) context.Context {
	return context.WithValue(ctx, mandateKey{}, m)
}

// MandateFromContext returns the mandate that ctx carries, also after its term has ended.
func MandateFromContext(ctx context.Context) (Mandate, bool) {
	m, ok := ctx.Value(mandateKey{}).(Mandate)
	return m, ok
}

// FromContext returns the fencing token that ctx carries. See MandateFromContext.
func FromContext(ctx context.Context) (Token, bool) {
	m, ok := MandateFromContext(ctx)
	return m.Token, ok
}
