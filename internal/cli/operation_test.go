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
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/yaml"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/cli/cliruntime"
	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/election"
)

// liveServer is an API server in which one lease changes hands. It answers as newAPIServer does, and stores annotations. Once some
// were written, the Lease goes through the states that the test gives.
type liveServer struct {
	*apiServer
	mu      sync.Mutex
	lease   *coordinationv1.Lease
	then    []func(*coordinationv1.Lease)
	patches []string
	refuse  bool
	events  []corev1.Event
}

func newLiveServer(t *testing.T, then ...func(*coordinationv1.Lease)) *liveServer {
	t.Helper()
	s := &liveServer{apiServer: newAPIServer(t, "testdata/explain/steady.yaml", false, true), then: then}
	var list struct{ Items []*coordinationv1.Lease }
	dump, err := os.ReadFile("testdata/explain/steady.yaml")
	if err == nil {
		err = yaml.Unmarshal(dump, &list)
	}
	if err != nil {
		t.Fatal(err)
	}
	s.lease = list.Items[0]
	others := s.Config.Handler
	s.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s.mu.Lock()
		defer s.mu.Unlock()
		w.Header().Set("Content-Type", "application/json")
		answer := json.NewEncoder(w)
		switch {
		case r.Method == http.MethodPatch && s.refuse:
			w.WriteHeader(http.StatusForbidden)
			status := apierrors.NewForbidden(coordinationv1.Resource("leases"), s.lease.Name, errors.New(`User "jane" cannot patch resource "leases"`)).Status()
			status.TypeMeta = metav1.TypeMeta{APIVersion: "v1", Kind: "Status"}
			_ = answer.Encode(status)
		case r.Method == http.MethodPatch:
			body, _ := io.ReadAll(r.Body)
			s.patches = append(s.patches, r.URL.RawQuery+" "+string(body))
			_ = answer.Encode(s.lease)
		case r.Method == http.MethodPost && strings.HasSuffix(r.URL.Path, "/selfsubjectreviews"):
			_ = answer.Encode(authenticationv1.SelfSubjectReview{Status: authenticationv1.SelfSubjectReviewStatus{UserInfo: authenticationv1.UserInfo{Username: "jane"}}})
		case strings.HasSuffix(r.URL.Path, "/events"):
			_ = answer.Encode(corev1.EventList{Items: s.events})
		case r.URL.Query().Get("watch") != "":
			for _, change := range s.then {
				s.lease = s.lease.DeepCopy()
				s.lease.ResourceVersion += "0"
				change(s.lease)
				_ = answer.Encode(map[string]any{"type": watch.Modified, "object": s.lease})
			}
			s.then = nil
			w.(http.Flusher).Flush()
			s.mu.Unlock()
			<-r.Context().Done()
			s.mu.Lock()
		case strings.HasPrefix(r.URL.Query().Get("fieldSelector"), metav1.ObjectNameField+"="):
			_ = answer.Encode(coordinationv1.LeaseList{ResourceVersion: s.lease.ResourceVersion, Items: []coordinationv1.Lease{*s.lease}})
		default:
			others.ServeHTTP(w, r)
		}
	})
	return s
}

// The states through which a Lease goes.
func toldToYield(l *coordinationv1.Lease) { l.Spec.PreferredHolder = new("n2") }

func appointed(holder string) func(*coordinationv1.Lease) {
	return func(l *coordinationv1.Lease) {
		l.Spec.HolderIdentity, l.Spec.PreferredHolder = &holder, nil
		l.Spec.AcquireTime = new(metav1.NewMicroTime(l.Spec.RenewTime.Add(time.Minute)))
		l.Spec.RenewTime = l.Spec.AcquireTime
	}
}

func renewed(l *coordinationv1.Lease) {
	l.Spec.RenewTime = new(metav1.NewMicroTime(l.Spec.RenewTime.Add(time.Second)))
}

// TestOperations: what becomes of a change in a cluster.
func TestOperations(t *testing.T) {
	done := []func(*coordinationv1.Lease){toldToYield, appointed("n2"), renewed}
	const asks, bars = "Go ahead? [y/N] ", `{"metadata":{"annotations":{"lease-coordinator.dev/ineligible":"barred by jane","lease-coordinator.dev/ineligible-until":null}}}`
	for name, test := range map[string]struct {
		args, answer string
		then         []func(*coordinationv1.Lease)
		refuse       bool
		code         int
		says         []string
		patches      []string
	}{
		"done":             {"bar n1 --yes", "", done, false, 0, []string{"n1 was told to yield to n2", "n2 was appointed", "n2 leads"}, []string{" " + bars}},
		"asked":            {"bar n1", "y\n", done, false, 0, []string{asks, "n2 leads"}, []string{" " + bars}},
		"declined":         {"bar n1", "n\n", nil, false, cmdbase.ExitRefused, []string{asks, "nothing was changed"}, nil},
		"nobody answers":   {"bar n1", "", nil, false, cmdbase.ExitUsage, []string{asks, "--yes"}, nil},
		"no time to wait":  {"bar n1 --yes --timeout=0", "", nil, false, cmdbase.ExitUnderWay, []string{"after 0s: the Lease was not read again"}, []string{" " + bars}},
		"in progress":      {"bar n1 --yes --timeout=300ms", "", done[:1], false, cmdbase.ExitUnderWay, []string{"still in progress after 300ms: n1 was told to yield to n2"}, []string{" " + bars}},
		"not waited for":   {"bar n1 --yes --wait=false", "", nil, false, 0, []string{"n1 -> n2"}, []string{" " + bars}},
		"client's dry run": {"bar n1 --dry-run=client", "", nil, false, 0, []string{"n1 -> n2"}, nil},
		"server's dry run": {"bar n1 --dry-run=server", "", nil, false, 0, []string{"n1 -> n2"}, []string{"dryRun=All " + bars}},
		"unknown dry run":  {"bar n1 --dry-run=maybe", "", nil, false, cmdbase.ExitUsage, []string{`--dry-run="maybe" must be`}, nil},
		"no right":         {"bar n1 --yes", "", nil, true, cmdbase.ExitRefused, []string{`cannot patch resource "leases"`}, nil},
		"no leader moves":  {"pause kube-controller-manager --yes", "", nil, false, 0, []string{"No leader changes."}, []string{` {"metadata":{"annotations":{"lease-coordinator.dev/paused":"true"}}}`}},
	} {
		t.Run(name, func(t *testing.T) {
			s := newLiveServer(t, test.then...)
			s.refuse = test.refuse
			var said bytes.Buffer
			streams := Streams{In: strings.NewReader(test.answer), Out: &said, ErrOut: &said}
			args := append(strings.Fields(test.args), "--allow-skew", "--now=2026-03-02T10:00:00Z", "--kubeconfig="+s.kubeconfig(t, "kube-system"))
			if code := Execute(t.Context(), NewPlugin(streams, pluginName, cliruntime.New), streams, args); code != test.code {
				t.Errorf("exit code %d, want %d", code, test.code)
			}
			for _, says := range test.says {
				if !strings.Contains(said.String(), says) {
					t.Errorf("it does not say %q", says)
				}
			}
			if !slices.Equal(s.patches, test.patches) {
				t.Errorf("it writes %q, want %q", s.patches, test.patches)
			}
			if t.Failed() {
				t.Logf("it says:\n%s", &said)
			}
		})
	}
}

// operate runs a command against the server, and returns its exit code and all that it says.
func (s *liveServer) operate(t *testing.T, args string) (int, string) {
	t.Helper()
	var said bytes.Buffer
	code := runPlugin(t.Context(), append(strings.Fields(args), "--yes", "--now=2026-03-02T10:00:00Z", "--kubeconfig="+s.kubeconfig(t, "kube-system")), &said, &said)
	return code, said.String()
}

// The server's Lease never shows the request, as if a coordinator had removed it at once.
func TestRefusalPrintsItsReason(t *testing.T) {
	s := newLiveServer(t)
	event := func(version, message string) corev1.Event {
		return corev1.Event{
			Annotations:    map[string]string{v1alpha1.EventReasonAnnotation: string(election.ReasonRequestRefused)},
			InvolvedObject: corev1.ObjectReference{ResourceVersion: version}, Message: message,
		}
	}
	s.events = []corev1.Event{event(s.lease.ResourceVersion+"0", "n2 does not answer pings"), event("1", "an earlier refusal")}
	code, said := s.operate(t, "handoff kube-controller-manager --to n2 --allow-skew")
	if want := "cannot hand off kube-system/kube-controller-manager: n2 does not answer pings"; code != cmdbase.ExitRefused || !strings.Contains(said, want) {
		t.Errorf("exit code %d, want %d and %q:\n%s", code, cmdbase.ExitRefused, want, said)
	}
}

// The watch shows the predicted hand-off, but every list still shows the leader on the node.
func TestDrainChecksItsOutcome(t *testing.T) {
	s := newLiveServer(t, toldToYield, appointed("n2"), renewed)
	s.lease.Annotations = map[string]string{v1alpha1.HandoffToAnnotation: v1alpha1.HandoffToAnyone}
	code, said := s.operate(t, "drain n1 --allow-skew --timeout=1s")
	if want := "kube-system/kube-controller-manager is held by n1"; code != cmdbase.ExitUnderWay || !strings.Contains(said, "n2 leads") || !strings.Contains(said, want) {
		t.Errorf("exit code %d, want %d and %q:\n%s", code, cmdbase.ExitUnderWay, want, said)
	}
}

// A hand-off of the API's virtual IP leaves the address without a server for some seconds.
func TestWaitOutlastsAnUnreachableAPIServer(t *testing.T) {
	const awaitedLease, allCandidates = "fieldSelector=metadata.name", "/leasecandidates"
	for name, test := range map[string]struct {
		args string
		// After the change is written, this many requests whose URL contains unreachable find no server.
		unreachable string
		failures    int64
		code        int
		says        string
	}{
		"while it follows the lease":  {"bar n1", awaitedLease, 1, 0, "n2 leads"},
		"while it checks the outcome": {"drain n1 --timeout=2s", allCandidates, 1, cmdbase.ExitUnderWay, "is held by n1"},
		"until the timeout":           {"bar n1 --timeout=1500ms", awaitedLease, 1000, cmdbase.ExitFailed, "connection refused"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newLiveServer(t, toldToYield, appointed("n2"), renewed)
			s.lease.Annotations = map[string]string{v1alpha1.HandoffToAnnotation: v1alpha1.HandoffToAnyone}
			gone := httptest.NewServer(http.NotFoundHandler())
			gone.Close()
			var failuresLeft atomic.Int64
			others := s.Config.Handler
			s.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if r.Method == http.MethodPatch {
					failuresLeft.Store(test.failures)
				}
				if strings.Contains(r.URL.String(), test.unreachable) && failuresLeft.Add(-1) >= 0 {
					http.Redirect(w, r, gone.URL, http.StatusTemporaryRedirect)
					return
				}
				others.ServeHTTP(w, r)
			})
			code, said := s.operate(t, test.args+" --allow-skew")
			if code != test.code || !strings.Contains(said, test.says) || strings.Count(said, "trying again") != 1 {
				t.Errorf("exit code %d, want %d, one warning and %q:\n%s", code, test.code, test.says, said)
			}
		})
	}
}

// TestOperationWithoutTerminal: a script that does not say --yes must not hang, nor change anything.
func TestOperationWithoutTerminal(t *testing.T) {
	s := newLiveServer(t)
	in, out, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer in.Close()
	defer out.Close()
	var said bytes.Buffer
	streams := Streams{In: in, Out: &said, ErrOut: &said}
	args := []string{"pause", "kube-controller-manager", "--kubeconfig=" + s.kubeconfig(t, "kube-system")}
	if code := Execute(t.Context(), NewPlugin(streams, pluginName, cliruntime.New), streams, args); code != cmdbase.ExitUsage || !strings.Contains(said.String(), "--yes") || s.patches != nil {
		t.Errorf("exit code %d, %q written: %s", code, s.patches, &said)
	}
}

// TestWatch shows changes of the leader and nothing else.
func TestWatch(t *testing.T) {
	s := newLiveServer(t, renewed, toldToYield, appointed("n2"), renewed, renewed)
	ctx, cancel := context.WithCancel(t.Context())
	var said bytes.Buffer
	streams := Streams{In: strings.NewReader(""), Out: writer(func(p []byte) (int, error) {
		if bytes.Contains(p, []byte("n2 leads")) {
			cancel()
		}
		return said.Write(p)
	}), ErrOut: &said}
	code := Execute(ctx, NewPlugin(streams, pluginName, cliruntime.New), streams, []string{"watch", "kube-controller-manager", "--kubeconfig=" + s.kubeconfig(t, "kube-system")})
	var lines []string
	for line := range strings.Lines(said.String()) {
		_, what, _ := strings.Cut(strings.TrimSpace(line), ": ")
		lines = append(lines, what)
	}
	if want := []string{"n1 leads", "n1 was told to yield to n2", "n2 was appointed", "n2 leads"}; code != 0 || !slices.Equal(lines, want) {
		t.Errorf("exit code %d, %q, want %q", code, lines, want)
	}
}

type writer func([]byte) (int, error)

func (w writer) Write(p []byte) (int, error) { return w(p) }
