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

// Package kstatus tests the status of a LeasePolicy with the library by which Helm 4 and Flux decide whether a deploy has
// succeeded. It holds no code of its own.
//
// It is a Go module of its own, so that programs that import the candidate library do not inherit that requirement.
package kstatus
