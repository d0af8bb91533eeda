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

package config

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	configv1alpha1 "github.com/lease-coordinator/coordinator/api/config/v1alpha1"
	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/kube/sharding"
	"github.com/lease-coordinator/coordinator/internal/protocol"
	"github.com/lease-coordinator/coordinator/internal/version"
)

// maxRecordBytes limits the size of a settingsRecord, because the annotation is sent with each renewal of the coordinator's lock.
const maxRecordBytes = 16 << 10

// settingsRecord is the value of v1alpha1.SettingsAnnotation. Other releases read it, so never rename or remove a field.
type settingsRecord struct {
	// Holder is the identity of the coordinator that wrote the record. It reveals a stale record: an earlier release or a kube-apiserver that
	// takes over the lock leaves the annotation in place.
	Holder string `json:"holder"`
	// Version is that coordinator's.
	Version string `json:"version,omitempty"`
	// Configuration combines the flags and the configuration file; nil if the record would be too large.
	Configuration *configv1alpha1.CoordinatorConfiguration `json:"configuration,omitempty"`
	// LeaseStrategyFlags are the values of --lease-strategy, which take precedence over leaseStrategies in the configuration file.
	LeaseStrategyFlags []string `json:"leaseStrategyFlags,omitempty"`
	Unapplied
}

// Unapplied says how the configuration file differs from what its coordinator goes by.
type Unapplied struct {
	// Refusal says why the file is refused, in at most maxRefusalBytes; "" if it is not.
	Refusal string `json:"refusal,omitempty"`
	// AwaitingRestart has the fields whose new values need a restart.
	AwaitingRestart []string `json:"awaitingRestart,omitempty"`
}

const maxRefusalBytes = 512

// UnappliedBy returns what the holder of a coordinators' lock has recorded about its file. An earlier release records nothing.
func UnappliedBy(lock *coordinationv1.Lease) Unapplied {
	// A record that is too large for the settings still has this part.
	if r, _ := readRecord(lock); r.Holder == protocol.HolderOf(lock) {
		return r.Unapplied
	}
	return Unapplied{}
}

// Holder is what the holder of a coordinators' lock has recorded about itself.
type Holder struct {
	// Version is "" if it is not recorded.
	Version string
	// Settings is nil if they are not recorded. Read-only.
	Settings *configv1alpha1.CoordinatorConfiguration
}

// HolderOf returns what the present holder of the lock has recorded.
func HolderOf(lock *coordinationv1.Lease) Holder {
	if r, _ := readRecord(lock); r.Holder == protocol.HolderOf(lock) {
		return Holder{Version: r.Version, Settings: r.Configuration}
	}
	return Holder{}
}

// NamespacesHandledBy returns the namespaces that the holders of these locks coordinate between them, in order. It returns none, which
// stands for all, if one of them handles every namespace or has not recorded its settings.
func NamespacesHandledBy(locks []*coordinationv1.Lease) (namespaces []string) {
	for _, lock := range locks {
		r, err := readRecord(lock)
		if err != nil || len(r.Configuration.Namespaces) == 0 {
			return nil
		}
		namespaces = append(namespaces, r.Configuration.Namespaces...)
	}
	slices.Sort(namespaces)
	return slices.Compact(namespaces)
}

// Record returns the value of v1alpha1.SettingsAnnotation for the coordinator's lock with the given holder. The value contains the settings
// that affect decisions, and no file path or network address.
func (c *Configuration) Record(holder string) (string, error) { return c.record(holder, Unapplied{}) }

func (c *Configuration) record(holder string, unapplied Unapplied) (string, error) {
	recorded := configv1alpha1.CoordinatorConfiguration{
		LeaderElection: configv1alpha1.LeaderElectionConfiguration{ResourceNamespace: c.LockNamespace, ResourceName: c.LockName},
		Namespaces:     c.Namespaces, Shard: c.ShardText, InTree: c.InTree, DryRun: c.DryRun, Strategies: c.Strategies, Strategy: c.Strategy,
		WatchPods: c.WatchPods, IgnoreCordons: c.IgnoreCordons, CordonTaints: append([]string{}, c.CordonTaints...),
		DrainOnAPIServerShutdown: c.DrainOnAPIServerShutdown,
		Election: configv1alpha1.ElectionConfiguration{
			ElectionDuration: &metav1.Duration{Duration: c.ElectionDuration}, CandidateTTL: &metav1.Duration{Duration: c.CandidateTTL},
			TakeUpTimeout: metav1.Duration{Duration: c.TakeUpTimeout}, MinTerm: metav1.Duration{Duration: c.MinTerm},
		},
	}
	if c.file != nil {
		fromFile := c.file.says
		recorded.LeaseStrategies = fromFile.LeaseStrategies
		recorded.CustomStrategies = fromFile.CustomStrategies
		recorded.AdoptedLeases = fromFile.AdoptedLeases
	}
	// If the record is too large, omit the adopted leases first, because each adopted Lease also names its Pods.
	withoutAdopted := recorded
	withoutAdopted.AdoptedLeases = nil
	for _, configuration := range []*configv1alpha1.CoordinatorConfiguration{&recorded, &withoutAdopted} {
		text, err := json.Marshal(settingsRecord{Holder: holder, Version: version.String(), Configuration: configuration, LeaseStrategyFlags: c.flags.LeaseStrategies, Unapplied: unapplied})
		if err != nil || len(text) <= maxRecordBytes {
			return string(text), err
		}
	}
	text, err := json.Marshal(settingsRecord{Holder: holder, Version: version.String(), Unapplied: unapplied})
	return string(text), err
}

// LoadRecorded is like Load, but reads the settings that the active coordinators have recorded on their locks instead of the configuration
// file. It uses the coordinators that handle the namespace, or all coordinators if namespace is "". It returns an error if their election
// settings differ.
func (f *Flags) LoadRecorded(locks []*coordinationv1.Lease, namespace string) (*Configuration, error) {
	var records []settingsRecord
	for _, lock := range locks {
		r, err := readRecord(lock)
		if err != nil {
			return nil, fmt.Errorf("the coordinator that holds Lease %s/%s %w", lock.Namespace, lock.Name, err)
		}
		if namespace == "" || r.handlesNamespace(namespace) {
			records = append(records, r)
		}
	}
	withoutDryRuns := slices.DeleteFunc(slices.Clone(records), func(r settingsRecord) bool { return r.Configuration.DryRun })
	if len(withoutDryRuns) > 0 {
		records = withoutDryRuns
	}
	switch {
	case len(records) == 0:
		return nil, fmt.Errorf("no active coordinator handles namespace %q", namespace)
	case slices.ContainsFunc(records, func(r settingsRecord) bool { return !reflect.DeepEqual(r.electionRules(), records[0].electionRules()) }):
		return nil, errors.New("several coordinators are active, with different settings")
	}
	c, err := f.loadRecord(records[0])
	if err != nil {
		return nil, fmt.Errorf("the settings that the coordinator has recorded cannot be used: %w", err)
	}
	return c, nil
}

// MayHandle reports whether the coordinator that holds the lock coordinates the namespace, or does not say.
func MayHandle(lock *coordinationv1.Lease, namespace string) bool {
	r, err := readRecord(lock)
	return err != nil || r.handlesNamespace(namespace)
}

// readRecord returns the settings recorded on a coordinator's lock. It ignores fields that a later release has added.
func readRecord(lock *coordinationv1.Lease) (r settingsRecord, _ error) {
	text, found := lock.Annotations[v1alpha1.SettingsAnnotation]
	if found {
		if err := json.Unmarshal([]byte(text), &r); err != nil {
			return r, fmt.Errorf("has an invalid annotation %s: %w", v1alpha1.SettingsAnnotation, err)
		}
	}
	switch {
	case !found || r.Holder != protocol.HolderOf(lock):
		return r, errors.New("has not recorded its settings")
	case r.Configuration == nil:
		return r, fmt.Errorf("has more settings than the %d KiB that it records", maxRecordBytes>>10)
	}
	return r, nil
}

func (r settingsRecord) handlesNamespace(namespace string) bool {
	// loadRecord reports an invalid shard.
	shard, _ := sharding.Parse(r.Configuration.Shard)
	return shard.Has(namespace) && (len(r.Configuration.Namespaces) == 0 || slices.Contains(r.Configuration.Namespaces, namespace))
}

// electionRules returns the record without the fields that normally differ between the coordinators of one cluster.
func (r settingsRecord) electionRules() settingsRecord {
	c := *r.Configuration
	c.LeaderElection = configv1alpha1.LeaderElectionConfiguration{}
	c.Namespaces = nil
	c.Shard = ""
	c.AdoptedLeases = nil
	return settingsRecord{Configuration: &c, LeaseStrategyFlags: r.LeaseStrategyFlags}
}

func (f *Flags) loadRecord(r settingsRecord) (*Configuration, error) {
	r.Configuration.SetGroupVersionKind(configv1alpha1.SchemeGroupVersion.WithKind("CoordinatorConfiguration"))
	content, err := json.Marshal(r.Configuration)
	if err != nil {
		return nil, err
	}
	flags := *f
	flags.ConfigFile = v1alpha1.SettingsAnnotation
	if !f.given("lease-strategy") {
		flags.LeaseStrategies = r.LeaseStrategyFlags
	}
	return flags.LoadContent(content)
}
