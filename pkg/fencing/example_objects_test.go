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
	"bytes"
	"context"
	"crypto/md5"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"golang.org/x/net/webdav"

	"github.com/lease-coordinator/coordinator/pkg/fencing"
)

// docs/tasks/fencing.md links to this recipe for object stores.

// object is what is stored. The token is part of the content, so that leaders of different terms never write the same: many stores
// derive the ETag from the content, and would take the one for the other.
type object struct {
	Token fencing.Token `json:"token"`
	Data  string        `json:"data"`
}

// save changes an object as the leader with this mandate. The client signs requests, if the store demands that.
func save(ctx context.Context, client *http.Client, url string, m fencing.Mandate, change func(data string) string) error {
	for {
		status, etag, content, err := send(ctx, client, http.MethodGet, url, nil, nil)
		if err != nil {
			return err
		}
		var now object
		condition := http.Header{"If-None-Match": {"*"}}
		switch {
		case status == http.StatusNotFound:
		case status != http.StatusOK || etag == "":
			return fmt.Errorf("reading %s: status %d, ETag %q", url, status, etag)
		default:
			if err := json.Unmarshal(content, &now); err != nil {
				return fmt.Errorf("reading %s, status %d: %w", url, status, err)
			}
			condition = http.Header{"If-Match": {etag}}
		}
		if now.Token.Compare(m.Token) > 0 {
			return &fencing.StaleError{Lease: m.Lease, Presented: m.Token, Accepted: now.Token}
		}
		content, err = json.Marshal(object{m.Token, change(now.Data)})
		if err != nil {
			return err
		}
		status, _, _, err = send(ctx, client, http.MethodPut, url, condition, content)
		switch {
		case err != nil:
			return err
		case status == http.StatusPreconditionFailed || status == http.StatusConflict:
			// Somebody has written in between, perhaps a later leader.
		case status >= 300:
			return fmt.Errorf("writing %s: status %d", url, status)
		default:
			return nil
		}
	}
}

// probe returns an error if the store ignores conditions. Then it fences nothing. It writes to an object of its own.
func probe(ctx context.Context, client *http.Client, url string) error {
	if _, _, _, err := send(ctx, client, http.MethodPut, url, nil, []byte("probe")); err != nil {
		return err
	}
	for _, wrong := range []http.Header{{"If-None-Match": {"*"}}, {"If-Match": {`"00000000000000000000000000000000"`}}} {
		status, _, _, err := send(ctx, client, http.MethodPut, url, wrong, []byte("probe"))
		if err != nil {
			return err
		}
		if status != http.StatusPreconditionFailed {
			return fmt.Errorf("%s does not heed %v: it answered with status %d instead of 412", url, wrong, status)
		}
	}
	return nil
}

func send(ctx context.Context, client *http.Client, method, url string, header http.Header, body []byte) (status int, etag string, content []byte, err error) {
	request, err := http.NewRequestWithContext(ctx, method, url, bytes.NewReader(body))
	if err != nil {
		return 0, "", nil, err
	}
	if header != nil {
		request.Header = header
	}
	answer, err := client.Do(request)
	if err != nil {
		return 0, "", nil, err
	}
	defer answer.Body.Close()
	content, err = io.ReadAll(answer.Body)
	return answer.StatusCode, answer.Header.Get("ETag"), content, err
}

// bucket treats conditions as S3 does, and derives ETags from the content as S3 does.
type bucket struct {
	mu      sync.Mutex
	objects map[string][]byte
	// beforePut, if set, is called once, as if the writer had been suspended there.
	beforePut func()
	// fault, if set, is what it answers once instead of an object.
	fault int
}

func (b *bucket) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if suspended := b.beforePut; r.Method == http.MethodPut && suspended != nil {
		b.beforePut = nil
		suspended()
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if fault := b.fault; r.Method == http.MethodGet && fault != 0 {
		b.fault = 0
		w.WriteHeader(fault)
		_, _ = w.Write([]byte("{}"))
		return
	}
	content, exists := b.objects[r.URL.Path]
	etag := fmt.Sprintf(`"%x"`, md5.Sum(content))
	switch match := r.Header.Get("If-Match"); {
	case r.Method == http.MethodGet && !exists, match != "" && !exists:
		w.WriteHeader(http.StatusNotFound)
	case r.Method == http.MethodGet:
		w.Header().Set("ETag", etag)
		_, _ = w.Write(content)
	case match != "" && match != etag, r.Header.Get("If-None-Match") == "*" && exists:
		w.WriteHeader(http.StatusPreconditionFailed)
	default:
		b.objects[r.URL.Path], _ = io.ReadAll(r.Body)
	}
}

func TestObjectStore(t *testing.T) {
	store := &bucket{objects: map[string][]byte{}}
	server := httptest.NewTestServer(t, store)
	if err := probe(t.Context(), server.Client(), server.URL+"/probe"); err != nil {
		t.Error(err)
	}
	add := func(token, entry string) error {
		m := fencing.Mandate{Lease: "shop/ledger", Token: fencing.MustParseToken(token)}
		return save(t.Context(), server.Client(), server.URL+"/ledger", m, func(data string) string { return data + entry })
	}
	for _, existed := range []bool{false, true} {
		former, successor := "41", "57"
		if existed {
			former, successor = "57", "60"
			// The successor writes what is there already, so that only the token differs.
			if err := add(former, ""); err != nil {
				t.Fatal(err)
			}
		}
		store.beforePut = func() {
			if err := add(successor, ""); err != nil {
				t.Errorf("the successor: %v", err)
			}
		}
		var stale *fencing.StaleError
		if err := add(former, "late"); !errors.As(err, &stale) || stale.Accepted.String() != successor {
			t.Errorf("the former leader: %v", err)
		}
	}
	store.fault = http.StatusServiceUnavailable
	if err := add("60", "lost"); err == nil {
		t.Error("what could not be read was overwritten")
	}
	if got := string(store.objects["/ledger"]); got != `{"token":"60","data":""}` {
		t.Errorf("the object is %s", got)
	}
}

// A store that ignores conditions: this one is known to, as a comment in its source says.
func TestProbeFindsStoreThatIgnoresConditions(t *testing.T) {
	server := httptest.NewTestServer(t, &webdav.Handler{FileSystem: webdav.NewMemFS(), LockSystem: webdav.NewMemLS()})
	if err := probe(t.Context(), server.Client(), server.URL+"/probe"); err == nil || !strings.Contains(err.Error(), "does not heed") {
		t.Errorf("the probe found %v", err)
	}
}
