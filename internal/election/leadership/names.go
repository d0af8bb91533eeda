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

package leadership

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/internal/strategy"
)

// PodOfIdentity returns the identity without the suffix by which an elector tells its processes apart.
func PodOfIdentity(identity string) string {
	return podinfo.HostPart(cmp.Or(strategy.HostOf(identity), identity))
}

// generatedChar matches one character of a hash or a random suffix in the name of a Pod.
const generatedChar = `[bcdfghjklmnpqrstvwxz2456789]`

// deploymentSuffix is the ReplicaSet's hash and the Pod's own suffix. They have no vowels, so that they spell no words.
const deploymentSuffix = generatedChar + `{1,10}-` + generatedChar + `{5}`

// PodOfDeployment matches the names of a Deployment's Pods, and captures the Deployment's name.
var PodOfDeployment = regexp.MustCompile(`^(.+)-` + deploymentSuffix + `$`)

// podSuffixes has, for each kind of workload, the pattern of what follows "<workload name>-" in the names of its Pods.
var podSuffixes = map[string]*regexp.Regexp{
	"Deployment":  regexp.MustCompile(`^` + deploymentSuffix + `$`),
	"ReplicaSet":  regexp.MustCompile(`^` + generatedChar + `{5}$`),
	"DaemonSet":   regexp.MustCompile(`^` + generatedChar + `{5}$`),
	"StatefulSet": regexp.MustCompile(`^[0-9]+$`),
}

// truncatedSuffix matches what is left of the suffix in a Pod name that the API server has shortened.
var truncatedSuffix = regexp.MustCompile(`^` + generatedChar + `{5,15}$`)

// couldOwnPod reports whether the Pod's name has the form that the workload gives to its Pods.
func (w Workload) couldOwnPod(podName string) bool {
	// The API server keeps at most 58 characters of metadata.generateName, and appends five random characters.
	const longestPrefix = 58
	const longestName = longestPrefix + 5
	prefix := w.Name + "-"
	suffix, found := strings.CutPrefix(podName, prefix[:min(len(prefix), longestPrefix)])
	return found && (podSuffixes[w.Kind].MatchString(suffix) || len(podName) == longestName && truncatedSuffix.MatchString(suffix))
}

// campaignsFor reports whether one of the containers names the lease in --election, as the wrapper and the sidecar do.
func campaignsFor(lease types.NamespacedName, containers []corev1.Container) bool {
	return slices.ContainsFunc(containers, func(c corev1.Container) bool {
		words := strings.Fields(strings.ReplaceAll(podinfo.CommandLine(c), "=", " "))
		i := slices.Index(words, "--election")
		return i >= 0 && i+1 < len(words) && (words[i+1] == lease.Name || words[i+1] == lease.String())
	})
}
