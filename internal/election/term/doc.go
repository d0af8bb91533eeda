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

// Package term records who has led a lease: when each term (one holder's uninterrupted leadership) began, when and why it ended, and which
// gaps in its renewals it survived. LeaseHistories, events and metrics all read this record. The package is pure, and no election depends
// on it.
//
// A cause is stated only with evidence: the kubelet's report, the coordinator's own requests, or the renewals of other leases. A period
// that the coordinator did not watch is no evidence of a gap, or of why a failover waited.
package term
