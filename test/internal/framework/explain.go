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

package framework

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"

	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/inspect/explain"
)

// Explain returns the coordinator's own explanation of a lease.
func (c *Coordinator) Explain(ctx context.Context, lease types.NamespacedName) (*explain.Explanation, error) {
	url := strings.TrimSuffix(c.metricsURL, "/metrics") + explain.HandlerPath + "/" + lease.String() + "?o=json"
	body, err := httpGet(ctx, http.DefaultClient, url, "")
	if err != nil {
		return nil, fmt.Errorf("asking %s about %s: %w", c.Name(), lease, err)
	}
	var x explain.Explanation
	return &x, json.Unmarshal(body, &x)
}
