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

package generated

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"sigs.k8s.io/yaml"

	configv1alpha1 "github.com/lease-coordinator/coordinator/api/config/v1alpha1"
	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/config"
	"github.com/lease-coordinator/coordinator/test/internal/framework"
)

// The custom strategies besides the samples'.
const (
	nearAndNewest = "example.com/NearAndNewest"
	failsForAll   = "example.com/NewestThenRack"
	failsForB     = "example.com/OldestThenRow"
)

// Configuration returns the configuration file of a coordinator for these clusters.
func Configuration(clusters ...Cluster) ([]byte, error) {
	root, err := framework.RepositoryRoot()
	if err != nil {
		return nil, err
	}
	samples, err := os.ReadFile(filepath.Join(root, "config/samples/strategies.yaml"))
	if err != nil {
		return nil, err
	}
	var file configv1alpha1.CoordinatorConfiguration
	if err := yaml.UnmarshalStrict(samples, &file); err != nil {
		return nil, fmt.Errorf("reading the sample strategies: %w", err)
	}
	const major, minor = "semver(candidate.binaryVersion).major()", "semver(candidate.binaryVersion).minor()"
	file.WatchPods = true
	file.CustomStrategies = append(file.CustomStrategies,
		configv1alpha1.CustomStrategy{Name: nearAndNewest, Prefer: []string{"candidate.zone == 'eu-central-1a' ? 0 : 1", "-" + major, "-" + minor}},
		configv1alpha1.CustomStrategy{Name: failsForAll, Prefer: []string{"-" + major, "candidate.labels['example.com/rack']"}},
		configv1alpha1.CustomStrategy{Name: failsForB, Prefer: []string{"semver(candidate.emulationVersion)", "candidate.labels['example.com/row']"}},
	)
	used := map[string]bool{}
	for _, c := range clusters {
		switch c.Situation {
		case CordonsIgnored:
			file.IgnoreCordons = true
		case PodsNotWatched:
			file.WatchPods = false
		case UnusedPattern:
			file.LeaseStrategies = append(file.LeaseStrategies, configv1alpha1.LeaseStrategy{Lease: "team-*/*", Strategy: string(v1alpha1.Sticky)})
		}
		for _, w := range c.workloads() {
			used[w.effectiveStrategy()] = true
		}
		for _, w := range slices.DeleteFunc(c.workloads(), func(w workload) bool { return w.override == "" }) {
			file.LeaseStrategies = append(file.LeaseStrategies, configv1alpha1.LeaseStrategy{Lease: c.Namespace() + "/" + w.name + "*", Strategy: w.override})
		}
	}
	// Compiling them is most of the work of a command.
	file.CustomStrategies = slices.DeleteFunc(file.CustomStrategies, func(s configv1alpha1.CustomStrategy) bool { return !used[s.Name] })
	return json.Marshal(file)
}

// Lock returns the Lease of the cluster's coordinator, with the settings that it has recorded. With NoCoordinator, the last one has released it.
func (c Cluster) Lock(now time.Time, leaseDuration time.Duration) (*coordinationv1.Lease, error) {
	const holder = v1alpha1.CoordinatorIdentityPrefix + "host_" + processID
	file, err := Configuration(c)
	if err != nil {
		return nil, err
	}
	configuration, err := config.NewFlags().LoadContent(file)
	if err != nil {
		return nil, err
	}
	settings, err := configuration.Record(holder)
	if err != nil {
		return nil, err
	}
	key := configuration.LockKey()
	lock := &coordinationv1.Lease{
		Namespace: key.Namespace, Name: key.Name, Annotations: map[string]string{v1alpha1.SettingsAnnotation: settings},
		Spec: heldBy(holder, now.Add(-age), now, leaseDuration),
	}
	if c.Situation == NoCoordinator {
		lock.Spec = heldBy("", now.Add(-age/2), now.Add(-age/2), time.Second)
	}
	return lock, nil
}
