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

package fencing_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"

	"github.com/lease-coordinator/coordinator/pkg/fencing"
)

// docs/tasks/fencing.md shows parts of these examples.

// termOf returns a context as a candidate's Lead gets it in the term with this token.
func termOf(token string) context.Context {
	return fencing.NewContext(context.Background(), fencing.Mandate{Lease: "shop/ledger", Token: fencing.MustParseToken(token)})
}

// A service refuses requests that a former leader has sent late.
func ExampleMiddleware() {
	service := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "written") })

	gate := &fencing.Gate{Store: fencing.NewMemoryStore()}
	handler := fencing.Middleware(gate, "shop/ledger", fencing.Required, service)

	server := httptest.NewServer(handler)
	defer server.Close()
	url := server.URL

	client := &http.Client{Transport: fencing.Transport{}}
	lead := func(ctx context.Context) error {
		request, err := http.NewRequestWithContext(ctx, http.MethodPost, url, nil)
		if err != nil {
			return err
		}
		answer, err := client.Do(request)
		if err != nil {
			return err
		}
		defer answer.Body.Close()
		text, err := io.ReadAll(answer.Body)
		fmt.Println(answer.StatusCode, string(text))
		return err
	}

	for _, token := range []string{"41", "57", "41"} {
		if err := lead(termOf(token)); err != nil {
			fmt.Println(err)
		}
	}
	// Output:
	// 200 written
	// 200 written
	// 412 {"title":"Precondition Failed","status":412,"detail":"lease shop/ledger has a newer leader: fencing token 41 is lower than 57","lease":"shop/ledger","presented":"41","accepted":"57"}
}

// Whatever else a program receives, such as unary calls of gRPC or messages of a queue, it can check as well.
func ExampleGate_Do() {
	gate := &fencing.Gate{Store: fencing.NewMemoryStore()}

	receive := func(ctx context.Context, mandate fencing.Mandate, message string) error {
		return gate.Do(ctx, mandate.Lease, mandate.Token, func(ctx context.Context) error {
			fmt.Println("doing", message)
			return ctx.Err()
		})
	}

	for _, token := range []string{"41", "57", "41"} {
		err := receive(context.Background(), fencing.Mandate{Lease: "shop/ledger", Token: fencing.MustParseToken(token)}, "what "+token+" says")
		if stale, ok := errors.AsType[*fencing.StaleError](err); ok {
			fmt.Println("refusing", stale.Presented, "after", stale.Accepted)
		}
	}
	// Output:
	// doing what 41 says
	// doing what 57 says
	// refusing 41 after 57
}
