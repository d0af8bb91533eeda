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

// Package listwatch is how the coordinator lists and watches every kind. It does not know what the objects are for.
//
// Guarantees:
//   - An error is never an empty list. A Store keeps what it has until a list has succeeded, and takes each list as a whole.
//   - Whatever has failed is tried again after about a second. An informer's back-off grows to a minute, which is longer than a lease lasts.
//   - A refusal counts only once it has lasted, because a starting API server refuses everything until it has read its roles.
//   - A watch that is resumed from a version which the API server no longer has reached, as after a restore of etcd, is noticed. Such a
//     watch stays open and silent.
//   - Lists are read in pages, so that only what a Store keeps of each object stays in memory.
package listwatch
