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

// Package latewrites shows what happens if a leader is suspended, and writes when its successor already has: to a table, an HTTP
// service and a ConfigMap.
package latewrites

import (
	"bytes"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/lib/pq"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/cli/fencingpolicy"
	"github.com/lease-coordinator/coordinator/pkg/fencing"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
	"github.com/lease-coordinator/coordinator/test/internal/latewrites/write"
	"github.com/lease-coordinator/coordinator/test/support/postgresql"
)

// All are the names of the receivers.
var All = []string{write.Ledger, write.Service, write.ConfigMap}

// DatabaseSetting is for the ledger's database. A leader that is suspended in a transaction keeps others waiting for that long.
const DatabaseSetting = "idle_in_transaction_session_timeout=500ms"

// The ledger tells of each line once it is committed, in that order.
const ledgerTable = `
CREATE TABLE IF NOT EXISTS ledger (lease text, line text);
CREATE OR REPLACE RULE tell AS ON INSERT TO ledger DO ALSO SELECT pg_notify('ledger', NEW.lease || ' ' || NEW.line)`

// Receivers are a table, an HTTP service and the ConfigMaps of a namespace. They take fencing tokens and can do without. Each takes
// down what it accepts, in its own order.
type Receivers struct {
	node      *framework.Node
	namespace string
	database  *postgresql.Server
	url       string
	close     []func()

	mu sync.Mutex
	// taken is by receiver and lease.
	taken map[[2]string]taken
	// fault is set if something was not taken down.
	fault error
}

// taken is what a receiver has accepted by one lease.
type taken struct {
	writes, late int
	// highest is the token of the latest leader that has written, who is writer.
	highest fencing.Token
	writer  string
}

// Open opens receivers for workers that lead by leases in the namespace.
func Open(ctx context.Context, node *framework.Node, namespace string, database *postgresql.Server) (_ *Receivers, err error) {
	r := &Receivers{node: node, namespace: namespace, database: database, taken: map[[2]string]taken{}}
	defer func() {
		if err != nil {
			r.Close()
		}
	}()
	for _, open := range []func(context.Context) error{r.openLedger, r.serve, r.fenceConfigMaps, r.watchConfigMaps} {
		if err := open(ctx); err != nil {
			return nil, err
		}
	}
	return r, nil
}

// Close closes them.
func (r *Receivers) Close() {
	for _, c := range slices.Backward(r.close) {
		c()
	}
}

func (r *Receivers) openLedger(ctx context.Context) error {
	db, err := sql.Open("postgres", r.database.Connection())
	if err != nil {
		return fmt.Errorf("opening the ledger: %w", err)
	}
	defer func() { _ = db.Close() }()
	if _, err := db.ExecContext(ctx, fencing.PostgreSQLTable+";"+ledgerTable); err != nil {
		return fmt.Errorf("making the ledger: %w", err)
	}
	listener := pq.NewListener(r.database.Connection(), time.Second, time.Second, nil)
	r.close = append(r.close, func() { _ = listener.Close() })
	if err := listener.Listen("ledger"); err != nil {
		return fmt.Errorf("listening to the ledger: %w", err)
	}
	go func() {
		for said := range listener.NotificationChannel() {
			if said == nil {
				r.fail(errors.New("the connection to the ledger was lost for a while"))
				continue
			}
			lease, line, _ := strings.Cut(said.Extra, " ")
			r.take(write.Ledger, lease, line)
		}
	}()
	return nil
}

func (r *Receivers) serve(context.Context) error {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return fmt.Errorf("serving: %w", err)
	}
	gate := &fencing.Gate{Store: fencing.NewMemoryStore()}
	server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		lease := strings.TrimPrefix(request.URL.Path, "/")
		fencing.Middleware(gate, lease, fencing.Optional, http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
			line, err := io.ReadAll(request.Body)
			if err != nil {
				return // Whoever sends it was suspended.
			}
			r.take(write.Service, lease, string(line))
			w.WriteHeader(http.StatusNoContent)
		})).ServeHTTP(w, request)
	})}
	r.url = "http://" + listener.Addr().String()
	r.close = append(r.close, func() { _ = server.Close() })
	go func() { _ = server.Serve(listener) }()
	return nil
}

// fenceConfigMaps has kube-apiserver refuse to lower a fencing token on a ConfigMap, and waits until it does.
func (r *Receivers) fenceConfigMaps(ctx context.Context) error {
	var text bytes.Buffer
	if err := fencingpolicy.Write(&text, fencingpolicy.Application{
		Lease: types.NamespacedName{Namespace: r.namespace, Name: "any"}, Account: types.NamespacedName{Namespace: r.namespace},
		Resources: []schema.GroupResource{{Resource: "configmaps"}}, Namespaces: []string{r.namespace}, ByToken: true,
	}); err != nil {
		return err
	}
	objects, err := framework.ReadObjects(&text)
	if err != nil {
		return err
	}
	// The other one is for service accounts, which workers have not.
	objects = slices.DeleteFunc(objects, func(o *unstructured.Unstructured) bool { return !strings.HasPrefix(o.GetName(), "fencing-marks.") })
	if err := r.node.Cluster().Apply(ctx, objects...); err != nil {
		return err
	}
	configMaps := r.node.Clientset().CoreV1().ConfigMaps(r.namespace)
	marked := &corev1.ConfigMap{Name: "marked", Annotations: map[string]string{v1alpha1.FencingTokenAnnotation: "10"}}
	if _, err := configMaps.Create(ctx, marked, metav1.CreateOptions{}); err != nil {
		return fmt.Errorf("creating a ConfigMap: %w", err)
	}
	lower := fmt.Appendf(nil, `{"metadata":{"annotations":{%q:"9"}}}`, v1alpha1.FencingTokenAnnotation)
	return framework.WaitFor(ctx, "the policy to be in effect", func(ctx context.Context) (bool, error) {
		_, err := configMaps.Patch(ctx, marked.Name, types.MergePatchType, lower, metav1.PatchOptions{DryRun: []string{metav1.DryRunAll}})
		if apierrors.IsForbidden(err) {
			return true, nil
		}
		return false, err
	})
}

func (r *Receivers) watchConfigMaps(ctx context.Context) error {
	w, err := r.node.Clientset().CoreV1().ConfigMaps(r.namespace).Watch(ctx, metav1.ListOptions{ResourceVersion: framework.AnyVersion})
	if err != nil {
		return fmt.Errorf("watching the ConfigMaps: %w", err)
	}
	r.close = append(r.close, w.Stop)
	go func() {
		for event := range w.ResultChan() {
			if c, ok := event.Object.(*corev1.ConfigMap); ok && c.Data["line"] != "" {
				r.take(write.ConfigMap, c.Namespace+"/"+c.Name, c.Data["line"])
			}
		}
		r.fail(errors.New("the watch of the ConfigMaps has ended"))
	}()
	return nil
}

// take takes down an accepted line, which begins with the fencing token and the name of the writer.
func (r *Receivers) take(receiver, lease, line string) {
	digits, writer, _ := strings.Cut(line, " ")
	token, err := fencing.ParseToken(digits)
	if err != nil {
		r.fail(err)
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	t := r.taken[[2]string{receiver, lease}]
	t.writes++
	if token.Compare(t.highest) < 0 {
		t.late++
	} else {
		t.highest, t.writer = token, writer
	}
	r.taken[[2]string{receiver, lease}] = t
}

func (r *Receivers) fail(err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.fault = errors.Join(r.fault, err)
}

// by returns what each receiver has accepted by a lease.
func (r *Receivers) by(lease string) (map[string]taken, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	all := map[string]taken{}
	for _, receiver := range All {
		all[receiver] = r.taken[[2]string{receiver, lease}]
	}
	return all, r.fault
}

// Writer returns what writes to a receiver with the admin's rights, by a lease that nobody else leads by.
func (r *Receivers) Writer(ctx context.Context, fenced bool) (func(ctx context.Context, receiver string) error, error) {
	m := fencing.Mandate{Lease: fmt.Sprintf("%s/fenced-%t", r.namespace, fenced), Token: fencing.MustParseToken("1000000")}
	to, err := write.Receivers(write.Options{Database: r.database.Connection(), URL: r.url, API: r.node.Config(), Fenced: fenced})
	if err != nil {
		return nil, err
	}
	return func(ctx context.Context, receiver string) error {
		return to[receiver](ctx, m, m.Token.String()+" admin")
	}, r.makeConfigMap(ctx, m.Lease)
}

func (r *Receivers) makeConfigMap(ctx context.Context, lease string) error {
	_, name, _ := strings.Cut(lease, "/")
	_, err := r.node.Clientset().CoreV1().ConfigMaps(r.namespace).Create(ctx, &corev1.ConfigMap{Name: name}, metav1.CreateOptions{})
	if err != nil {
		return fmt.Errorf("creating the ConfigMap of lease %s: %w", lease, err)
	}
	return nil
}
