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

package cluster

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// Image is a container image in an archive.
type Image struct {
	// Name has a tag.
	Name string
	// Archive is the path of the file, for Load.
	Archive string
}

// CoordinatorImage builds the coordinator's image as it is shipped, with that version, into a folder. It needs no engine.
func CoordinatorImage(ctx context.Context, folder, version string) (Image, error) {
	root, err := framework.RepositoryRoot()
	if err != nil {
		return Image{}, err
	}
	binary := filepath.Join(folder, "coordinator-"+version)
	cmd := exec.CommandContext(ctx, filepath.Join(root, "hack", "build.sh"), binary)
	cmd.Dir = root
	cmd.Env = append(os.Environ(), "GOOS=linux", "VERSION="+version)
	if out, err := cmd.CombinedOutput(); err != nil {
		return Image{}, fmt.Errorf("building the coordinator: %w\n%s", err, out)
	}
	return Pack(ctx, binary, filepath.Join(root, "Dockerfile"), "lease-coordinator", version)
}

// operatorDockerfile is what people would write for examples/operator, whose program is built as its documentation says.
const operatorDockerfile = `FROM scratch
COPY --from=build /operator /operator
USER 65532:65532
ENTRYPOINT ["/operator"]
`

// OperatorImage builds an image of examples/operator, which registers that version, into a folder.
func OperatorImage(ctx context.Context, folder, version string) (Image, error) {
	return goImage(ctx, folder, "./examples/operator", "example-operator", version)
}

func goImage(ctx context.Context, folder, pkg, name, version string) (Image, error) {
	root, err := framework.RepositoryRoot()
	if err != nil {
		return Image{}, err
	}
	binary := filepath.Join(folder, "operator-"+version) // as operatorDockerfile calls it
	cmd := exec.CommandContext(ctx, "go", "build", "-ldflags", "-X main.version="+version, "-o", binary, pkg)
	cmd.Dir = root
	cmd.Env = append(os.Environ(), "GOOS=linux", "CGO_ENABLED=0")
	if out, err := cmd.CombinedOutput(); err != nil {
		return Image{}, fmt.Errorf("building the operator: %w\n%s", err, out)
	}
	dockerfile := binary + ".Dockerfile"
	if err := os.WriteFile(dockerfile, []byte(operatorDockerfile), 0o644); err != nil {
		return Image{}, fmt.Errorf("building the operator's image: %w", err)
	}
	return Pack(ctx, binary, dockerfile, name, version)
}

// Pack makes an image of a static binary, by a Dockerfile that copies it into scratch.
func Pack(ctx context.Context, binary, dockerfile, name, version string) (Image, error) {
	root, err := framework.RepositoryRoot()
	if err != nil {
		return Image{}, err
	}
	image := Image{Name: name + ":" + version, Archive: binary + "-image.tar"}
	cmd := exec.CommandContext(ctx, "go", "run", "-C", filepath.Join(root, "hack", "release"), ".",
		"-dockerfile", dockerfile, "-version", version, "-image", image.Name, binary)
	if out, err := cmd.CombinedOutput(); err != nil {
		return Image{}, fmt.Errorf("making image %s: %w\n%s", image.Name, err, out)
	}
	return image, nil
}

// ProgramImage builds an image of one of test/programs into a folder.
func ProgramImage(ctx context.Context, folder, name string) (Image, error) {
	return goImage(ctx, folder, "./test/programs/"+name, "test-"+name, "1.0.0")
}
