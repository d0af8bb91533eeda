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

// Package protocol is what coordinators and candidates have to agree on: what a Lease says, for how long a claim on it
// holds, what an appointment, a renewal and a release look like, and how terms are numbered. The cores of both sides,
// internal/election and internal/candidacy, decide by it, so that neither can read a Lease in a way of its own.
//
// It decides nothing. Its trackers are the only code that computes when a claim ends, and which phase a lease is in. The rules that
// it cites are those of docs/contributing/rules.md.
package protocol
