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

// Command release completes a release, given its binaries: for each a bill of materials, and for each program a container image.
// Same binaries, same files. It is what hack/release.sh calls, needs no container daemon, and
// publishes nothing. With -image, it makes only an image, of any static binary, that container engines load.
package main

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// The files of a release besides its binaries.
const (
	sbomSuffix  = ".cdx.json"
	imageSuffix = "-image.tar" // after the image's title
)

// pluginProgram needs no image.
const pluginProgram = "leasectl"

// loadableSuffix is of an image's archive that container engines load. It is no part of a release.
const loadableSuffix = "-image.tar"

func main() {
	dockerfile := flag.String("dockerfile", "Dockerfile", "take the images' configuration from the stages of this `file` that begin from scratch")
	version := flag.String("version", "", "`version` that the binaries have in them; also the image's tag")
	image := flag.String("image", "", "make only BINARY"+loadableSuffix+", which `docker load` takes for the image of this `name:tag`")
	flag.Usage = func() {
		fmt.Fprintln(flag.CommandLine.Output(), "Usage: release -version=v1.2.3 FOLDER/PROGRAM-PLATFORM...\n"+
			"       release -version=v1.2.3 -image=name:tag FOLDER/PROGRAM-ANYTHING")
		flag.PrintDefaults()
	}
	flag.Parse()
	if *version == "" || flag.NArg() == 0 || *image != "" && flag.NArg() != 1 {
		flag.Usage()
		os.Exit(2)
	}
	var err error
	if *image != "" {
		err = writeLoadable(*dockerfile, *version, *image, flag.Arg(0))
	} else {
		err = complete(*dockerfile, *version, flag.Args())
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "release:", err)
		os.Exit(1)
	}
}

// complete writes the files of a release beside its binaries.
func complete(dockerfile, version string, binaries []string) error {
	folder := filepath.Dir(binaries[0])
	recipes, err := readDockerfile(dockerfile, version)
	if err != nil {
		return err
	}
	images := map[*recipe][]string{}
	for _, binary := range binaries {
		if filepath.Dir(binary) != folder {
			return fmt.Errorf("binaries in two folders, %s and %s", folder, filepath.Dir(binary))
		}
		if err := writeSBOM(binary, version); err != nil {
			return err
		}
		if programOf(binary) == pluginProgram {
			continue
		}
		r, err := recipeOf(binary, recipes)
		if err != nil {
			return err
		}
		images[r] = append(images[r], binary)
	}
	for r, of := range images {
		index, err := r.index(of)
		if err != nil {
			return err
		}
		archive := filepath.Join(folder, r.config.Labels["org.opencontainers.image.title"]+imageSuffix)
		if err := writeArchive(archive, index, version); err != nil {
			return err
		}
	}
	return nil
}

// readDockerfile reads what images are to be like.
func readDockerfile(dockerfile, version string) ([]*recipe, error) {
	text, err := os.ReadFile(dockerfile)
	if err != nil {
		return nil, fmt.Errorf("reading what images are like: %w", err)
	}
	recipes, err := readRecipes(string(text), version)
	if err != nil {
		return nil, fmt.Errorf("reading %s: %w", dockerfile, err)
	}
	return recipes, nil
}

// programOf returns what precedes the first hyphen in the name of a binary.
func programOf(binary string) string {
	program, _, _ := strings.Cut(filepath.Base(binary), "-")
	return program
}

// recipeOf returns the recipe for a binary.
func recipeOf(binary string, recipes []*recipe) (*recipe, error) {
	program := programOf(binary)
	for _, r := range recipes {
		if r.binary == "/"+program {
			return r, nil
		}
	}
	return nil, fmt.Errorf("making an image of %s: the Dockerfile has none of /%s", binary, program)
}
