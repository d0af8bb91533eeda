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

package released

import (
	"os"
	"path"
	"regexp"
	"strings"

	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

var (
	// imageName leaves out the tag, as the field images of an overlay does.
	imageName = regexp.MustCompile(`"image":"([^":@]+)`)
	// contentHash ends the name of a generated object. An overlay names the object without it.
	contentHash = regexp.MustCompile(`-[2456789bcdfghkmt]{10}$`)
)

// addKustomized adds the names of objects and images that an overlay of the folder can refer to. For a component, these are what it adds.
func (s surface) addKustomized(folder string) error {
	text, err := os.ReadFile(path.Join("../..", folder, "kustomization.yaml"))
	if err != nil {
		return err
	}
	base, components, inBase := folder, []string(nil), surface{}
	if strings.Contains(string(text), "\nkind: Component\n") {
		base, components = "config/default", []string{folder}
		switch folder {
		case "config/namespaced/metrics":
			base = "config/namespaced"
		case "config/critical":
			// config/default has it already.
			base = "config/manager"
		}
		if inBase, err = namesIn(base); err != nil {
			return err
		}
	}
	names, err := namesIn(base, components...)
	for name := range names {
		if !inBase[name] {
			s.add("kustomize", folder, name)
		}
	}
	return err
}

func namesIn(folder string, components ...string) (surface, error) {
	objects, err := framework.BuildKustomization(folder, components...)
	if err != nil {
		return nil, err
	}
	names := surface{}
	for _, object := range objects {
		names.add(object.GetKind(), contentHash.ReplaceAllString(object.GetName(), ""))
		text, err := object.MarshalJSON()
		if err != nil {
			return nil, err
		}
		for _, image := range imageName.FindAllSubmatch(text, -1) {
			names.add("image", string(image[1]))
		}
	}
	return names, nil
}
