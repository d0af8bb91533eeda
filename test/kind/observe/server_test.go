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

package observe

import (
	"errors"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/version"
	discovery "k8s.io/client-go/discovery/fake"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/client-go/rest"
	clienttesting "k8s.io/client-go/testing"
)

func TestServer(t *testing.T) {
	const lease = "kube-system/kube-scheduler"
	object := &coordinationv1.Lease{Namespace: "kube-system", Name: "kube-scheduler"}
	client := fake.NewClientset(object)
	served := client.Discovery().(*discovery.FakeDiscovery)
	served.FakedServerVersion = &version.Info{GitVersion: "v1.36.3"}
	away := false
	client.PrependReactor("list", "leases", func(clienttesting.Action) (bool, runtime.Object, error) {
		return away, nil, errors.New("etcd is away")
	})
	server := ask(client, lease)
	for _, step := range []struct {
		name   string
		change func()
		want   []Line
	}{
		{"the first answer", func() {}, []Line{{Kind: Answers, Program: "kube-apiserver", Text: "v1.36.3"}}},
		{"a holder", func() { hold(t, client, object, "n1_x") }, []Line{{Kind: Holds, Lease: lease, Text: "n1_x"}}},
		{"nothing new", func() {}, nil},
		{"no answer", func() { away = true }, []Line{{Kind: Silent, Program: "kube-apiserver", Text: "listing leases: etcd is away"}}},
		{"still none", func() {}, nil},
		{"another version", func() { away, served.FakedServerVersion = false, &version.Info{GitVersion: "v1.37.2"} },
			[]Line{{Kind: Answers, Program: "kube-apiserver", Text: "v1.37.2"}}},
	} {
		step.change()
		got := server.Ask(t.Context())
		for i := range got {
			if got[i].Time.IsZero() {
				t.Errorf("%s: %+v has no time", step.name, got[i])
			}
			got[i].Time = time.Time{}
		}
		if !slices.Equal(got, step.want) {
			t.Errorf("%s: got %+v, want %+v", step.name, got, step.want)
		}
	}
}

// A slow answer is no silence as long as a leader would wait for it.
func TestSlowAnswers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var takes time.Duration
		client, err := kubernetes.NewForConfig(&rest.Config{Transport: roundTripper(func(r *http.Request) (*http.Response, error) {
			body := `{"gitVersion": "v1.36.3"}`
			if strings.HasSuffix(r.URL.Path, "/leases") {
				body = `{}`
				select {
				case <-time.After(takes):
				case <-r.Context().Done():
					return nil, r.Context().Err()
				}
			}
			return &http.Response{
				StatusCode: http.StatusOK, Header: http.Header{"Content-Type": {"application/json"}}, Body: io.NopCloser(strings.NewReader(body)),
			}, nil
		})})
		if err != nil {
			t.Fatal(err)
		}
		server := ask(client)
		type seen struct {
			kind Kind
			// after is counted from the question.
			after, took time.Duration
		}
		const s = time.Second
		for _, step := range []struct {
			name  string
			takes time.Duration
			want  []seen
		}{
			{"the first answer", 0, []seen{{Answers, 0, 0}}},
			{"a prompt answer", s, nil},
			{"a slow answer", 4 * s, []seen{{Late, 4 * s, 4 * s}}},
			{"too slow for a leader", 6 * s, []seen{{Silent, 0, 0}}},
			{"a slow answer ends the silence", 3 * s, []seen{{Answers, 3 * s, 0}}},
		} {
			takes = step.takes
			asked := time.Now()
			var got []seen
			for _, l := range server.Ask(t.Context()) {
				got = append(got, seen{l.Kind, l.Time.Sub(asked), l.Took})
			}
			if !slices.Equal(got, step.want) {
				t.Errorf("%s: got %+v, want %+v", step.name, got, step.want)
			}
		}
	})
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func hold(t *testing.T, client *fake.Clientset, lease *coordinationv1.Lease, holder string) {
	t.Helper()
	lease.Spec.HolderIdentity = &holder
	if _, err := client.CoordinationV1().Leases(lease.Namespace).Update(t.Context(), lease, metav1.UpdateOptions{}); err != nil {
		t.Fatal(err)
	}
}
