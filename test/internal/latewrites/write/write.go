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

// Package write is how leaders write to the receivers of package latewrites. It is apart for the programs that do it.
package write

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"

	_ "github.com/lib/pq"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/transport"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/pkg/fencing"
)

// Receivers of a leader's writes.
const (
	Ledger    = "ledger"
	Service   = "service"
	ConfigMap = "configmap"
)

// Options say where a leader writes, and how.
type Options struct {
	// Database is a connection string of PostgreSQL, and URL that of the service.
	Database, URL string
	// API is where the ConfigMap is, which has the name of the Lease.
	API *rest.Config
	// Gate wraps the HTTP clients, if it is given.
	Gate transport.WrapperFunc
	// Fenced presents the fencing token with each write.
	Fenced bool
}

// To writes a line to a receiver.
type To func(ctx context.Context, m fencing.Mandate, line string) error

// Refusal is the error of a receiver that recognises a former leader.
type Refusal struct{ error }

// Receivers returns how to write to each, by its name.
func Receivers(o Options) (map[string]To, error) {
	db, err := sql.Open("postgres", o.Database)
	if err != nil {
		return nil, fmt.Errorf("opening the ledger: %w", err)
	}
	api := rest.CopyConfig(o.API)
	api.QPS = -1
	service := http.DefaultTransport
	if o.Fenced {
		service = fencing.Transport{}
	}
	if o.Gate != nil {
		api.Wrap(o.Gate)
		service = o.Gate(service)
	}
	configMaps, err := typedcorev1.NewForConfig(api)
	if err != nil {
		return nil, fmt.Errorf("making a client for ConfigMaps: %w", err)
	}
	return map[string]To{
		Ledger:    toLedger(db, o.Fenced),
		Service:   toService(&http.Client{Transport: service}, o.URL),
		ConfigMap: toConfigMap(configMaps, o.Fenced),
	}, nil
}

func toLedger(db *sql.DB, fenced bool) To {
	return func(ctx context.Context, m fencing.Mandate, line string) error {
		tx, err := db.BeginTx(ctx, nil)
		if err != nil {
			return err
		}
		defer func() { _ = tx.Rollback() }()
		if fenced {
			if err := fencing.AdmitTx(ctx, tx, m.Lease, m.Token); errors.As(err, new(*fencing.StaleError)) {
				return Refusal{err}
			} else if err != nil {
				return err
			}
		}
		if _, err := tx.ExecContext(ctx, `INSERT INTO ledger (lease, line) VALUES ($1, $2)`, m.Lease, line); err != nil {
			return err
		}
		return tx.Commit()
	}
}

func toService(client *http.Client, url string) To {
	return func(ctx context.Context, m fencing.Mandate, line string) error {
		request, err := http.NewRequestWithContext(fencing.NewContext(ctx, m), http.MethodPost, url+"/"+m.Lease, strings.NewReader(line))
		if err != nil {
			return err
		}
		response, err := client.Do(request)
		if err != nil {
			return err
		}
		defer func() { _ = response.Body.Close() }()
		body, err := io.ReadAll(response.Body)
		switch {
		case err != nil:
			return err
		case response.StatusCode == http.StatusPreconditionFailed:
			var problem struct{ Detail string }
			if err := json.Unmarshal(body, &problem); err != nil {
				return err
			}
			return Refusal{fmt.Errorf("%s: %s", response.Status, problem.Detail)}
		case response.StatusCode != http.StatusNoContent:
			return fmt.Errorf("%s: %s", response.Status, body)
		}
		return nil
	}
}

func toConfigMap(client typedcorev1.ConfigMapsGetter, fenced bool) To {
	return func(ctx context.Context, m fencing.Mandate, line string) error {
		change := map[string]any{"data": map[string]string{"line": line}}
		if fenced {
			change["metadata"] = map[string]any{"annotations": map[string]string{v1alpha1.FencingTokenAnnotation: m.Token.String()}}
		}
		patch, err := json.Marshal(change)
		if err != nil {
			return err
		}
		namespace, name, _ := strings.Cut(m.Lease, "/")
		_, err = client.ConfigMaps(namespace).Patch(ctx, name, types.MergePatchType, patch, metav1.PatchOptions{})
		if apierrors.IsForbidden(err) {
			return Refusal{err}
		}
		return err
	}
}
