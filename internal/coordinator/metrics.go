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

package coordinator

import (
	"net/http"

	"github.com/go-logr/logr"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/metrics/filters"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/lease-coordinator/coordinator/internal/config"
)

// metricsOptions has the manager's metrics server serve /metrics by that handler. Only a filter can replace its own.
func metricsOptions(o *config.Configuration, metrics http.Handler) metricsserver.Options {
	provider := func(api *rest.Config, client *http.Client) (metricsserver.Filter, error) {
		if !o.MetricsSecure {
			return func(_ logr.Logger, others http.Handler) (http.Handler, error) {
				return withMetrics(metrics, others), nil
			}, nil
		}
		authorize, err := filters.WithAuthenticationAndAuthorization(api, client)
		if err != nil {
			return nil, err
		}
		return func(logger logr.Logger, others http.Handler) (http.Handler, error) {
			return authorize(logger, withMetrics(metrics, others))
		}, nil
	}
	return metricsserver.Options{BindAddress: o.MetricsAddress, SecureServing: o.MetricsSecure, FilterProvider: provider}
}

func withMetrics(metrics, others http.Handler) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("/metrics", metrics)
	mux.Handle("/", others)
	return mux
}
