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

package candidate

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"

	"k8s.io/client-go/transport"
)

// ErrNotLeading says that a WriteGate has refused a write, or cut it off.
var ErrNotLeading = errors.New("this process does not lead")

// errCutOff is the ErrNotLeading of a request that was under way.
var errCutOff = fmt.Errorf("%w any more, and what was in progress may have been carried out", ErrNotLeading)

// WriteGate returns a wrapper for the transport of clients that must write only while this candidate leads:
//
//	restConfig.Wrap(c.WriteGate())
//
// A write is sent only if the claim holds at that moment by the clock, so a process that was suspended sends none when it goes on,
// even before anything in it has noticed. What is under way when the claim ends is cut off. The error then wraps ErrNotLeading.
// A session in a Pod (exec, attach, port-forward) that has begun is not: run it with the context of the work.
// While the work is stopping, it may still write. A request whose context carries a former Term of this candidate is refused in a
// later one.
//
// Requests to read pass at any time, so informers and caches work on a standby, too. So do the reviews of Kubernetes, such as
// SubjectAccessReviews. Everything else is a write, including events, and commands that are run in Pods. The requests of the
// candidate itself do not go through the gate: it has copied its configuration.
//
// The gate saves receivers what they would have to refuse, and protects those that cannot refuse anything. It is no fencing: what
// was sent in time may arrive late, and a virtual machine may be paused without its clocks. See package fencing.
func (c *Candidate) WriteGate() transport.WrapperFunc {
	return gateOf(func(ctx context.Context) *claim {
		held := c.claim.Load()
		if t, ok := TermFromContext(ctx); ok && t.claim.candidate == c && t.claim != held {
			return nil
		}
		return held
	})
}

// WriteGate is Candidate.WriteGate for clients that are made anew for each term, as with RunManager: they write only in this one.
func (t Term) WriteGate() transport.WrapperFunc {
	return gateOf(func(context.Context) *claim { return t.claim })
}

func gateOf(claim func(context.Context) *claim) transport.WrapperFunc {
	return func(next http.RoundTripper) http.RoundTripper { return &writeGate{next, claim} }
}

// writeGate is a transport for those who lead.
type writeGate struct {
	next http.RoundTripper
	// claim returns the one that a request with this context needs, or nil if there is none.
	claim func(context.Context) *claim
}

func (g *writeGate) RoundTrip(r *http.Request) (*http.Response, error) {
	if reads(r) {
		return g.next.RoundTrip(r)
	}
	held := g.claim(r.Context())
	if !held.holds() {
		if r.Body != nil {
			_ = r.Body.Close()
		}
		return nil, ErrNotLeading
	}
	ctx, cancel := context.WithCancelCause(r.Context())
	answered := context.AfterFunc(held.over, func() { cancel(errCutOff) })
	response, err := g.next.RoundTrip(held.guard(r.WithContext(ctx)))
	answered()
	switch {
	case err != nil:
		if context.Cause(ctx) == errCutOff {
			err = errCutOff
		}
		cancel(nil)
		return nil, err
	case response.StatusCode != http.StatusSwitchingProtocols:
		response.Body = &openResponse{response.Body, cancel}
	}
	return response, nil
}

// WrappedRoundTripper lets client-go find the transport below.
func (g *writeGate) WrappedRoundTripper() http.RoundTripper { return g.next }

var (
	// questions are asked by POST, and change nothing.
	questions = regexp.MustCompile(`/apis/(authentication|authorization)\.k8s\.io/`)
	// sessions may begin with a GET, and run commands.
	sessions = regexp.MustCompile(`/pods/[^/]+/(attach|exec|portforward)$`)
)

// reads reports whether a request changes nothing.
func reads(r *http.Request) bool {
	switch r.Method {
	case "", http.MethodGet, http.MethodHead, http.MethodOptions:
		return !sessions.MatchString(r.URL.Path)
	case http.MethodPost:
		return questions.MatchString(r.URL.Path)
	}
	return false
}

// guard has the claim checked again whenever the request's body is read, which is the last thing before the request is sent. Until
// then it may have waited for a connection, or the process may have been suspended.
func (c *claim) guard(r *http.Request) *http.Request {
	if r.Body == nil || r.Body == http.NoBody {
		return r
	}
	r.Body = &guarded{r.Body, c}
	if again := r.GetBody; again != nil {
		r.GetBody = func() (io.ReadCloser, error) {
			body, err := again()
			return &guarded{body, c}, err
		}
	}
	return r
}

// guarded is the body of a request that is to be sent only while the claim holds.
type guarded struct {
	io.ReadCloser
	claim *claim
}

func (b *guarded) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	if !b.claim.holds() {
		return 0, ErrNotLeading
	}
	return n, err
}

// openResponse is the body of a response, which needs the request's context until it is closed.
type openResponse struct {
	io.ReadCloser
	done context.CancelCauseFunc
}

func (r *openResponse) Close() error {
	defer r.done(nil)
	return r.ReadCloser.Close()
}
