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

// Package config has the settings of a coordinator. Flags and a configuration file go in; one valid, immutable
// Configuration comes out, which Reloader replaces as a whole when the file changes.
//
// Guarantees:
//   - Flags take precedence over the file, and the file over the defaults, setting by setting.
//   - A file is read strictly: an unknown field, a duplicate key or a value of a wrong type is a fault, and ends the reading.
//   - All other faults are reported at once, each with its values and the flag, or the file and field, that set them. With a fault
//     there is no Configuration.
//   - Settings that a running coordinator cannot change keep their values until it is restarted, and are reported.
//
// It opens no connection, and does not know how the settings are used.
package config
