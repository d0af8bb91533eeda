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

package doctor

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	coordinationv1beta1 "k8s.io/api/coordination/v1beta1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	apiversion "k8s.io/apimachinery/pkg/version"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"

	"github.com/lease-coordinator/coordinator/internal/console"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
	"github.com/lease-coordinator/coordinator/internal/kube/rbac"
)

// server is an API server, or several behind one address.
type server struct {
	*httptest.Server
	// kept says which connections reach a server that keeps fields.
	kept func(connection int) bool
	// allowed says which requests are allowed.
	allowed func(r *http.Request) bool
	// pages are the pages of the list of Leases; with expire, the second one expires once.
	pages  [][]coordinationv1.Lease
	expire bool
	// renew makes locks appear renewed at each read.
	renew bool

	mu       sync.Mutex
	requests []string
	reads    int
	// probed are the connections on which a Lease was created by dry run.
	probed map[int]bool
	// permitted is the only user whom a SubjectAccessReview allows anything; "" for everybody.
	permitted string
	// hangs is the method whose requests are never answered.
	hangs string
}

type connectionKey struct{}

func newServer(t *testing.T) *server {
	s := &server{kept: func(int) bool { return true }, allowed: func(*http.Request) bool { return true }, renew: true, probed: map[int]bool{}}
	var connections atomic.Int32
	s.Server = httptest.NewUnstartedServer(s)
	s.Config.ConnContext = func(ctx context.Context, _ net.Conn) context.Context {
		return context.WithValue(ctx, connectionKey{}, int(connections.Add(1)))
	}
	s.Start()
	t.Cleanup(s.Close)
	return s
}

func (s *server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	s.requests = append(s.requests, r.Method+" "+r.URL.String())
	s.mu.Unlock()
	answer := func(code int, v any) {
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(code)
		_ = json.NewEncoder(w).Encode(v)
	}
	refuse := func(code int32, reason metav1.StatusReason, message string) {
		answer(int(code), metav1.Status{APIVersion: "v1", Kind: "Status", Status: "Failure", Code: code, Reason: reason, Message: message})
	}
	if r.Method == s.hangs {
		_, _ = io.Copy(io.Discard, r.Body)
		<-r.Context().Done()
		return
	}
	if !s.allowed(r) {
		refuse(403, metav1.StatusReasonForbidden, `things are forbidden: User "jane" cannot`)
		return
	}
	resources := func(gv string, names ...string) metav1.APIResourceList {
		list := metav1.APIResourceList{APIVersion: "v1", Kind: "APIResourceList", GroupVersion: gv}
		for _, n := range names {
			list.APIResources = append(list.APIResources, metav1.APIResource{Name: n, Namespaced: true})
		}
		return list
	}
	const group = "/apis/coordination.k8s.io"
	path := r.URL.Path
	switch {
	case path == "/version":
		answer(200, apiversion.Info{Major: "1", Minor: "37", GitVersion: "v1.37.2"})
	case path == group:
		answer(200, metav1.APIGroup{APIVersion: "v1", Kind: "APIGroup", Name: "coordination.k8s.io", Versions: []metav1.GroupVersionForDiscovery{
			{GroupVersion: "coordination.k8s.io/v1", Version: "v1"}, {GroupVersion: "coordination.k8s.io/v1alpha2", Version: "v1alpha2"}, {GroupVersion: "coordination.k8s.io/v1beta1", Version: "v1beta1"},
		}})
	case path == group+"/v1":
		answer(200, resources("coordination.k8s.io/v1", "leases"))
	case path == group+"/v1beta1", path == group+"/v1alpha2":
		answer(200, resources(strings.TrimPrefix(path, "/apis/"), "leasecandidates"))
	case r.Method == http.MethodPost && strings.HasSuffix(path, "/leases") && r.URL.Query().Get("dryRun") == "All":
		l := coordinationv1.Lease{APIVersion: "coordination.k8s.io/v1", Kind: "Lease"}
		connection := r.Context().Value(connectionKey{}).(int)
		s.mu.Lock()
		s.probed[connection] = true
		s.mu.Unlock()
		if s.kept(connection) {
			text := "x"
			l.Spec.Strategy, l.Spec.PreferredHolder = (*coordinationv1.CoordinatedLeaseStrategy)(&text), &text
		}
		answer(201, l)
	case r.Method == http.MethodPost && strings.HasPrefix(path, "/apis/authorization.k8s.io/v1/"):
		kind := "SubjectAccessReview"
		if strings.Contains(path, "self") {
			kind = "SelfSubjectAccessReview"
		}
		allowed := true
		if s.permitted != "" && kind == "SubjectAccessReview" {
			body, _ := io.ReadAll(r.Body)
			var review authorizationv1.SubjectAccessReview
			_, _, err := scheme.Codecs.UniversalDeserializer().Decode(body, nil, &review)
			allowed = err == nil && review.Spec.User == s.permitted
		}
		answer(201, map[string]any{"apiVersion": "authorization.k8s.io/v1", "kind": kind, "status": map[string]any{"allowed": allowed}})
	case strings.HasSuffix(path, "/validatingwebhookconfigurations"):
		answer(200, json.RawMessage(`{"apiVersion": "admissionregistration.k8s.io/v1", "kind": "ValidatingWebhookConfigurationList", "items": [{"metadata": {"name": "guard"}, "webhooks": [
			{"name": "all.example.com", "rules": [{"apiGroups": ["*"], "apiVersions": ["*"], "resources": ["*"], "operations": ["CREATE", "UPDATE"]}]},
			{"name": "pods.example.com", "rules": [{"apiGroups": ["*"], "apiVersions": ["*"], "resources": ["pods"], "operations": ["*"]}]}]}]}`))
	case path == "/api/v1/events":
		told := metav1.NewMicroTime(now)
		answer(200, corev1.EventList{APIVersion: "v1", Kind: "EventList", Items: []corev1.Event{
			{InvolvedObject: corev1.ObjectReference{Kind: "Lease", Namespace: "apps", Name: "a"}, Message: "told", EventTime: told, ReportingController: "lease-coordinator", ReportingInstance: "lease-coordinator-x",
				Series: &corev1.EventSeries{Count: 3, LastObservedTime: told}},
			{InvolvedObject: corev1.ObjectReference{Kind: "Lease", Namespace: "apps", Name: "a"}, Message: "became leader", ReportingController: "kube-scheduler"},
		}})
	case path == group+"/v1/leases":
		page := 0
		if token := r.URL.Query().Get("continue"); token != "" {
			_, _ = fmt.Sscan(token, &page)
		}
		s.mu.Lock()
		expire := s.expire && page > 0
		s.expire = s.expire && !expire
		s.mu.Unlock()
		if expire {
			refuse(410, metav1.StatusReasonExpired, "the continue token is too old")
			return
		}
		list := coordinationv1.LeaseList{APIVersion: "coordination.k8s.io/v1", Kind: "LeaseList"}
		switch {
		case r.URL.Query().Get("limit") == "":
			list.Items = slices.Concat(s.pages...)
		case page < len(s.pages):
			list.Items = s.pages[page]
			if page+1 < len(s.pages) {
				list.Continue = fmt.Sprint(page + 1)
			}
		}
		answer(200, list)
	case path == group+"/v1beta1/leasecandidates":
		w.Header().Set("Warning", `299 - "coordination.k8s.io/v1beta1 LeaseCandidate is deprecated in v1.36+, unavailable in v1.39+"`)
		answer(200, coordinationv1beta1.LeaseCandidateList{
			APIVersion: "coordination.k8s.io/v1beta1", Kind: "LeaseCandidateList",
			Items: []coordinationv1beta1.LeaseCandidate{{
				APIVersion: "coordination.k8s.io/v1beta1", Kind: "LeaseCandidate",
				Namespace: "apps", Name: "n1",
				Spec: coordinationv1beta1.LeaseCandidateSpec{LeaseName: "job", BinaryVersion: "1.37.0"},
			}},
		})
	case strings.HasSuffix(path, "/leases/lease-coordinator"):
		s.mu.Lock()
		defer s.mu.Unlock()
		l := lease("lease-coordinator-system", "lease-coordinator", "lease-coordinator_n1_1f")
		l.TypeMeta = metav1.TypeMeta{APIVersion: "coordination.k8s.io/v1", Kind: "Lease"}
		if s.renew {
			s.reads++
			renewed := metav1.NewMicroTime(now.Add(time.Duration(s.reads) * time.Second))
			l.Spec.RenewTime = &renewed
		}
		answer(200, l)
	default:
		refuse(404, metav1.StatusReasonNotFound, "there is no "+path)
	}
}

func (s *server) gather(t *testing.T, watch time.Duration) (*checks.Facts, error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	return Gather(ctx, &rest.Config{Host: s.URL}, Options{
		Settings: settings(t), Lock: types.NamespacedName{Namespace: "lease-coordinator-system", Name: "lease-coordinator"},
		Namespace: "default", CoordinatorUser: "system:serviceaccount:a:b", Watch: watch, Sample: []types.NamespacedName{{Namespace: "apps", Name: "a"}},
		Rights: []rbac.Right{{Verb: "patch", Group: "coordination.k8s.io", Resource: "leases"}},
	})
}

func (s *server) must(t *testing.T, watch time.Duration) *checks.Facts {
	t.Helper()
	f, err := s.gather(t, watch)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// wroteNothing asserts that no request stores anything.
func (s *server) wroteNothing(t *testing.T) {
	t.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, r := range s.requests {
		if !strings.HasPrefix(r, "GET ") && !strings.Contains(r, "dryRun=All") && !strings.HasPrefix(r, "POST /apis/authorization.k8s.io/v1/") {
			t.Errorf("%s is no dry run and no access review", r)
		}
	}
}

func outcomes(f *checks.Facts) map[string]string {
	found := map[string]string{}
	for _, x := range checks.Examine(f) {
		if x.Outcome != "" {
			found[x.Outcome] = x.Found
		}
	}
	return found
}

func TestGather(t *testing.T) {
	s := newServer(t)
	// Annotations of one page's first lease must not appear on the next page's.
	first := *lease("apps", "a", "n1")
	first.Annotations = map[string]string{"of": "a"}
	s.pages = [][]coordinationv1.Lease{{first, *lease("apps", "b", "n1")}, {*lease("apps", "c", "n1")}}
	f := s.must(t, time.Minute)
	if len(f.Answers) != connections || !f.OwnLock.Renewed || f.InTreeLock.Lease != nil || f.InTreeLock.Unknown != "" {
		t.Errorf("%+v", f)
	}
	for _, a := range f.Answers {
		if want := (checks.Answer{Version: "v1.37.2", FieldsKept: true, Native: []string{"v1beta1", "v1alpha2"}, Ahead: a.Ahead, WriteTook: a.WriteTook}); fmt.Sprint(a) != fmt.Sprint(want) || a.WriteTook <= 0 {
			t.Errorf("answer %+v, want %+v", a, want)
		}
	}
	if f.Removals["v1beta1"] != (checks.Release{Major: 1, Minor: 39}) || f.Removals["v1alpha2"] != (checks.Release{Major: 1, Minor: 38}) {
		t.Errorf("removals %v", f.Removals)
	}
	if len(f.Leases.List) != 3 || f.Leases.List[0].Name != "a" || f.Leases.List[2].Name != "c" || f.Leases.List[0].Annotations["of"] != "a" || f.Leases.List[2].Annotations["of"] != "" {
		t.Errorf("leases %v", f.Leases)
	}
	if len(f.Candidates.List) != 1 || f.Candidates.List[0].LeaseName != "job" || f.Candidates.List[0].Resource != "leasecandidates.coordination.k8s.io" {
		t.Errorf("candidates %v", f.Candidates)
	}
	if want := (checks.Event{Namespace: "apps", Lease: "a", By: "lease-coordinator-x", Count: 3, Last: now}); len(f.Events.List) != 1 || f.Events.List[0].Last.Compare(now) != 0 || f.Events.List[0].MissedTakeUp != want.MissedTakeUp || f.Events.List[0].By != want.By || f.Events.List[0].Count != want.Count {
		t.Errorf("events %+v", f.Events)
	}
	if len(f.ServerWarnings) != 1 || !strings.Contains(f.ServerWarnings[0], "v1.39+") {
		t.Errorf("warnings %q", f.ServerWarnings)
	}
	if len(f.Rights.Reviews) != 1 || !f.Rights.Reviews[0].Allowed {
		t.Errorf("rights %+v", f.Rights)
	}
	s.wroteNothing(t)
}

// TestGatherMixed: behind one address are kube-apiservers with the gate and without.
func TestGatherMixed(t *testing.T) {
	s := newServer(t)
	s.kept = func(connection int) bool { return connection%2 == 0 }
	if found := outcomes(s.must(t, 0)); found["gate-mixed"] == "" {
		t.Errorf("found %q", found)
	}
	if len(s.probed) != connections {
		t.Errorf("%d connections were asked, not %d", len(s.probed), connections)
	}
}

func TestGatherExpiredPage(t *testing.T) {
	s := newServer(t)
	s.pages = [][]coordinationv1.Lease{{*lease("apps", "a", "n1")}, {*lease("apps", "b", "n1")}}
	s.expire = true
	if f := s.must(t, 0); len(f.Leases.List) != 2 || s.expire {
		t.Errorf("leases %v", f.Leases)
	}
}

func TestGatherSilentLock(t *testing.T) {
	s := newServer(t)
	s.renew = false
	f := s.must(t, 2*pollPeriod)
	if f.OwnLock.Renewed || f.OwnLock.Watched < 2*pollPeriod || f.OwnLock.Lease == nil {
		t.Errorf("lock %+v", f.OwnLock)
	}
}

// TestGatherForbidden: even a user without any rights gets a report.
func TestGatherForbidden(t *testing.T) {
	for name, allowed := range map[string]func(*http.Request) bool{
		"all but discovery": func(r *http.Request) bool {
			return r.URL.Path == "/version" || strings.HasPrefix(r.URL.Path, "/apis/coordination.k8s.io") && !strings.Contains(r.URL.Path, "leases") && !strings.Contains(r.URL.Path, "leasecandidates")
		},
		"everything": func(*http.Request) bool { return false },
	} {
		t.Run(name, func(t *testing.T) {
			s := newServer(t)
			s.allowed = allowed
			f := s.must(t, time.Minute)
			unchecked := 0
			for _, x := range checks.Examine(f) {
				switch {
				case x.Severity == checks.Unchecked && strings.Contains(x.Found, `User "jane" cannot`):
					unchecked++
				case x.Severity == checks.Warning || x.Severity == checks.Error:
					t.Errorf("found %+v", x)
				}
			}
			if unchecked < 15 {
				t.Errorf("only %d checks were refused", unchecked)
			}
			if code := NewReport("", "", f).ExitCode(); code != ExitUnchecked {
				t.Errorf("exit code %d", code)
			}
		})
	}
}

// TestGatherImpersonating: a user who may not create SubjectAccessReviews may be able to impersonate the coordinator.
func TestGatherImpersonating(t *testing.T) {
	s := newServer(t)
	s.allowed = func(r *http.Request) bool { return !strings.HasSuffix(r.URL.Path, "/subjectaccessreviews") }
	if f := s.must(t, 0); len(f.Rights.Reviews) != 1 || !f.Rights.Reviews[0].Allowed || f.Rights.How != "checked by impersonation" {
		t.Errorf("rights %+v", f.Rights)
	}
	s.wroteNothing(t)
}

func TestGatherNoAnswer(t *testing.T) {
	s := newServer(t)
	s.Close()
	if _, err := s.gather(t, time.Minute); err == nil || strings.Count(err.Error(), "asking") != 1 {
		t.Errorf("%v", err)
	}
}

// Without a Pod to tell, the coordinator's user is the one of the shipped installations that has permissions.
func TestGuessedUser(t *testing.T) {
	const account = "system:serviceaccount:kube-system:lease-coordinator"
	for runsAs, want := range map[string]string{account: account, "lease-coordinator": "lease-coordinator", "somebody-else": account} {
		t.Run(runsAs, func(t *testing.T) {
			s := newServer(t)
			s.permitted = runsAs
			f, err := Gather(t.Context(), &rest.Config{Host: s.URL}, Options{
				Settings: settings(t), Lock: types.NamespacedName{Namespace: "lease-coordinator-system", Name: "lease-coordinator"},
				Namespace: "default", InstalledIn: "kube-system", Watch: time.Minute,
				Rights: []rbac.Right{{Verb: "patch", Group: "coordination.k8s.io", Resource: "leases"}},
			})
			if err != nil {
				t.Fatal(err)
			}
			if f.Rights.Subject != want {
				t.Errorf("checked %s, want %s", f.Rights.Subject, want)
			}
			var report strings.Builder
			if err := NewReport("", "", f).Print(&report, console.JSON); err != nil {
				t.Fatal(err)
			}
			asks := strings.Contains(report.String(), "pass its username with --coordinator-user")
			if strings.Contains(report.String(), `"rights-missing"`) || asks != (runsAs != want) {
				t.Errorf("report:\n%s", &report)
			}
		})
	}
}

// While creations or updates hang, doctor waits neither for them, nor for access reviews, nor for the coordinator's renewal.
func TestGatherWhileWritesHang(t *testing.T) {
	for _, method := range []string{http.MethodPost, http.MethodPatch} {
		t.Run(method, func(t *testing.T) {
			t.Parallel()
			s := newServer(t)
			s.hangs, s.renew = method, false
			found := outcomes(s.must(t, time.Hour))["writes-slow"]
			if !strings.Contains(found, "all.example.com (ValidatingWebhookConfiguration guard)") || strings.Contains(found, "pods.example.com") {
				t.Errorf("found %q", found)
			}
			s.wroteNothing(t)
		})
	}
}
