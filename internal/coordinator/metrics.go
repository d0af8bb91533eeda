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

// metricsOptions returns options that make the manager's metrics server use the given handler for /metrics. A filter is the only way to
// replace controller-runtime's built-in handler.
func metricsOptions(configuration *config.Configuration, metrics http.Handler) metricsserver.Options {
	filterProvider := func(apiConfig *rest.Config, client *http.Client) (metricsserver.Filter, error) {
		if !configuration.MetricsSecure {
			return func(_ logr.Logger, fallback http.Handler) (http.Handler, error) {
				return withMetrics(metrics, fallback), nil
			}, nil
		}
		authorize, err := filters.WithAuthenticationAndAuthorization(apiConfig, client)
		if err != nil {
			return nil, err
		}
		return func(logger logr.Logger, fallback http.Handler) (http.Handler, error) {
			return authorize(logger, withMetrics(metrics, fallback))
		}, nil
	}
	return metricsserver.Options{BindAddress: configuration.MetricsAddress, SecureServing: configuration.MetricsSecure, FilterProvider: filterProvider}
}

func withMetrics(metrics, fallback http.Handler) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("/metrics", metrics)
	mux.Handle("/", fallback)
	return mux
}
