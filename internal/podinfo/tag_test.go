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

package podinfo

import "testing"

func TestVersionOfImage(t *testing.T) {
	for reference, want := range map[string]string{
		"app:1.2.3":                    "1.2.3",
		"app:v1.2.3@sha256:00":         "v1.2.3",
		"registry:5000/team/app:1.2.3": "1.2.3",
		"registry:5000/team/app":       "",
		"app":                          "",
		"app@sha256:00":                "",
		"app:1.2.3-alpine":             "1.2.3+alpine",
		"app:1.2-slim_bookworm":        "1.2.0+slim-bookworm",
		"app:v2024.01":                 "v2024.01",
		"app:v2024.01-debian-12-r5":    "v2024.01.0+debian-12-r5",
		"app:1.2.3-4":                  "1.2.3+4",
		"app:1.2.3-rc.1":               "1.2.3-rc.1",
		"app:1.2.34":                   "1.2.34",
		"python:3.14.0rc2-slim":        "3.14.0-rc2-slim",
		"app:1.2.3-SNAPSHOT":           "1.2.3-SNAPSHOT",
		"app:v1.34.1-eks-1-34-9":       "v1.34.1-eks-1-34-9",
		"app:latest":                   "latest",
		"app:20240115":                 "20240115",
		"app:1.2.3.4":                  "1.2.3+4",
		"app:v1.34.3.1.2-amd64":        "v1.34.3+1.2-amd64",
		"app:1.2.3.Final":              "1.2.3+Final",
		"app:1.2.3.rc1":                "1.2.3-rc1",
		"app:V1.2.3":                   "1.2.3",
		"app:release-1.2":              "1.2",
		"app:linux-amd64-v1.2.3.4":     "1.2.3+4",
		"app:v1.2.3-helm-v3.1":         "v1.2.3+helm-v3.1",
		"app:alpine-3.19":              "alpine-3.19",
		"app:release-2024":             "release-2024",
		"app:5f2b1c0d9e8a7b6c5d4e3f2a1b0c9d8e7f6a": "5f2b1c0d9e8a7b6c5d4e3f2a1b0c9d8e7f6a",
	} {
		if got := VersionOfTag(TagOf(reference)); got != want {
			t.Errorf("%s: %q, not %q", reference, got, want)
		}
	}
}
