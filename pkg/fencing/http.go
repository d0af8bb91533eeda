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
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"
)

// Transport presents the Mandate in a request's context to the receiver. A request without one is sent as it is.
type Transport struct {
	// Base sends the requests. Default: http.DefaultTransport.
	Base http.RoundTripper
}

// RoundTrip implements http.RoundTripper.
func (t Transport) RoundTrip(r *http.Request) (*http.Response, error) {
	base := t.Base
	if base == nil {
		base = http.DefaultTransport
	}
	if m, ok := MandateFromContext(r.Context()); ok {
		r = r.Clone(r.Context())
		r.Header.Set(Header, m.String())
	}
	return base.RoundTrip(r)
}

// Need says whether a request has to present a mandate.
type Need bool

const (
	// Required refuses requests without a mandate.
	Required Need = true
	// Optional lets them pass unchecked, such as while not all clients present one yet.
	Optional Need = false
)

// Middleware passes on the requests of whoever leads by the lease, "namespace/name". Their context carries the mandate. Of others, it
// refuses
//
//   - with 412 (Precondition Failed) those of a former leader,
//   - with 428 (Precondition Required) those without a mandate, if one is required,
//   - with 400 (Bad Request) those with a mandate for another lease, or one that cannot be read,
//   - with 503 (Service Unavailable) all that present a mandate while the gate's store does not answer.
//
// The body of the answer is a problem of RFC 9457 that has the tokens. A request that is still being handled when a later leader comes is
// cut off, as Gate.Do does it: its context ends, and so do reads of its body and writes of its answer.
func Middleware(gate *Gate, lease string, need Need, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		presented := r.Header.Values(Header)
		if len(presented) == 0 {
			if need == Required {
				refuse(w, problem{Status: http.StatusPreconditionRequired, Detail: "only the leader of lease " + lease + " may do this, and it must send the header " + Header})
				return
			}
			next.ServeHTTP(w, r)
			return
		}
		m, err := ParseMandate(strings.Join(presented, ", "))
		if err == nil && m.Lease != lease {
			err = fmt.Errorf("the token must be for lease %s, not %s", lease, m.Lease)
		}
		if err != nil {
			refuse(w, problem{Status: http.StatusBadRequest, Detail: err.Error()})
			return
		}
		err = gate.do(r.Context(), lease, m.Token, func(ctx, term context.Context) error {
			defer cutOff(term, w)()
			next.ServeHTTP(w, r.WithContext(NewContext(ctx, m)))
			return nil
		})
		if stale, ok := errors.AsType[*StaleError](err); ok {
			refuse(w, problem{Status: http.StatusPreconditionFailed, Detail: err.Error(), Lease: lease, Presented: stale.Presented, Accepted: stale.Accepted})
		} else if err != nil {
			refuse(w, problem{Status: http.StatusServiceUnavailable, Detail: err.Error()})
		}
	})
}

// cutOff ends reads and writes of the handler when the term ends: it may be waiting for a client that is suspended. The function that
// it returns has to be called before the handler returns.
func cutOff(term context.Context, w http.ResponseWriter) func() {
	done := make(chan struct{})
	stop := context.AfterFunc(term, func() {
		defer close(done)
		// Where this is not supported, the handler has only its context.
		connection, past := http.NewResponseController(w), time.Unix(1, 0)
		_ = connection.SetReadDeadline(past)
		_ = connection.SetWriteDeadline(past)
	})
	return func() {
		if !stop() {
			<-done
		}
	}
}

// problem is the body of an answer, as in RFC 9457.
type problem struct {
	Title     string `json:"title"`
	Status    int    `json:"status"`
	Detail    string `json:"detail"`
	Lease     string `json:"lease,omitempty"`
	Presented Token  `json:"presented,omitzero"`
	Accepted  Token  `json:"accepted,omitzero"`
}

func refuse(w http.ResponseWriter, p problem) {
	p.Title = http.StatusText(p.Status)
	w.Header().Set("Content-Type", "application/problem+json")
	w.WriteHeader(p.Status)
	_ = json.NewEncoder(w).Encode(p)
}
