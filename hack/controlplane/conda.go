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

package main

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"strings"
)

// condaVersions are the releases of conda-forge's kubernetes-server, newest first.
var condaVersions = []string{"v1.34.3", "v1.33.4", "v1.32.3", "v1.31.4", "v1.30.3"}

// installWithConda installs both sets, since kubernetes-server depends on kubernetes-node.
func installWithConda(ctx context.Context, version, prefix string) error {
	for _, name := range []string{"micromamba", "mamba", "conda"} {
		if _, err := exec.LookPath(name); err != nil {
			continue
		}
		cmd := exec.CommandContext(ctx, name, "create", "--quiet", "--yes", "--prefix", prefix, "--override-channels",
			"--channel", "conda-forge", "kubernetes-server="+strings.TrimPrefix(version, "v"),
			"kubernetes-client="+strings.TrimPrefix(version, "v"), "etcd")
		if out, err := cmd.CombinedOutput(); err != nil {
			return fmt.Errorf("%s: %w\n%s", cmd, err, indent(string(out)))
		}
		return nil
	}
	return errors.New("neither micromamba nor conda is installed")
}
