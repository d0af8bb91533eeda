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

// Package controller is the thin shell around internal/election/ledger: it records what the watches show, asks for decisions,
// and carries them out by compare-and-swap. A conflict is not an error: the lease is read and enqueued again. No rule
// of the protocol lives here.
//
// The example in example_test.go follows two candidates through a reconcile, to the preferredHolder of their Lease.
//
// Workers decide, which takes microseconds. Requests are made in the background (see requests), and enqueue their lease
// when they end. So a request delays only its own lease.
package controller
