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

// Package listwatch lists and watches all kinds that the coordinator reads. It is independent of what the objects are used for.
//
// Guarantees:
//   - An error never appears as an empty list. A Store keeps its contents until a list succeeds, and applies each list as a whole.
//   - A failed request is retried after about a second. An informer's back-off grows to a minute, which is longer than a lease lasts.
//   - A refusal is reported only if it persists, because a starting API server forbids everything until it has loaded its RBAC roles.
//   - A watch that resumes from a resourceVersion ahead of the API server's, as after a restore of etcd, is detected. Such a watch would
//     otherwise stay open without delivering events.
//   - A watch that stays silent although there is evidence of something to deliver is restarted from its last resourceVersion, without a
//     list. Silence alone restarts nothing, and neither does a watch that lags but makes progress. See expectations.
//   - Lists are read in pages, so that only the part of each object that a Store caches stays in memory.
package listwatch
