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

package protocol

import (
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"
)

// ContainerVariable is the environment variable from which a process learns the name of its container.
const ContainerVariable = "CONTAINER_NAME"

// Pod is where a process runs. The zero value is that it is in none, or that this is not known.
type Pod struct{ Name, UID, Container string }

// Of returns what a holder that runs in the Pod writes about itself; "" if it is in none.
func (p Pod) Of(holder string) string {
	if p == (Pod{}) {
		return ""
	}
	// ContainerVariable may mean something else to the program. Such a value must not make the Pod unreadable.
	if len(validation.IsDNS1123Label(p.Container)) > 0 {
		p.Container = ""
	}
	return strings.TrimSpace(strings.Join([]string{holder, p.Name, p.UID, p.Container}, " "))
}

// Pod returns where the holder runs, if it has said so. Others leave what an earlier holder wrote, which may have had the
// same name: an appointment says nothing about the appointee's Pod.
func (l Lease) Pod() Pod {
	holder, where, _ := strings.Cut(l.HolderPod, " ")
	if holder == "" || holder != l.Holder || l.Appointment() {
		return Pod{}
	}
	var p Pod
	p.Name, where, _ = strings.Cut(where, " ")
	var contained bool
	p.UID, p.Container, contained = strings.Cut(where, " ")
	// Anybody who may write the Lease may have written it, and whoever reads it may pass it on.
	if len(validation.IsDNS1123Subdomain(p.Name)) > 0 || len(validation.IsDNS1123Label(p.UID)) > 0 ||
		contained && len(validation.IsDNS1123Label(p.Container)) > 0 {
		return Pod{}
	}
	return p
}
