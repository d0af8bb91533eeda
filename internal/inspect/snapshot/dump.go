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

package snapshot

import (
	"bytes"
	"cmp"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	strictjson "sigs.k8s.io/json"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/console"
	"github.com/lease-coordinator/coordinator/internal/kube/leaseapi"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// Expected describes a dump, for people.
const Expected = "expected what '" + DumpCommand + "' prints, or the same as JSON"

// contents describes a dump, for users who miss something in it.
type contents struct {
	// kinds counts the objects of each kind.
	kinds map[string]int
	// unusable are the LeaseCandidates that count for no lease, with the reasons.
	unusable []string
	// unknownFields has a sentence for each field of a LeasePolicy that was left out.
	unknownFields []string
	// missesKinds is set if listing some kind was forbidden.
	missesKinds bool
}

// Contents says, for people, what was read: "1 LeaseList, 6 Lease".
func (c *Cluster) Contents() string {
	if len(c.read.kinds) == 0 {
		return "nothing"
	}
	var parts []string
	for _, kind := range slices.Sorted(maps.Keys(c.read.kinds)) {
		parts = append(parts, fmt.Sprintf("%d %s", c.read.kinds[kind], kind))
	}
	return strings.Join(parts, ", ")
}

// Unusable returns the LeaseCandidates that were read but count for no lease, each with the reason.
func (c *Cluster) Unusable() []string { return c.read.unusable }

// MissesKinds reports whether the user may not list LeaseCandidates or LeasePolicies, so that a coordinated lease may look like another.
func (c *Cluster) MissesKinds() bool { return c.read.missesKinds }

// UnknownFields names, for people, each field of a LeasePolicy that this program does not know.
func (c *Cluster) UnknownFields() []string { return c.read.unknownFields }

// list is a v1 List, as kubectl prints it, or a list of one kind, as the API server returns it.
type list struct {
	metav1.TypeMeta `json:",inline"`
	Items           []span `json:"items"`
}

// Read reads a dump: one or more outputs of DumpCommand, in YAML or JSON, or single objects. Objects that have nothing to do with
// elections are ignored.
func Read(r io.Reader) (*Cluster, error) {
	c := NewCluster()
	if err := c.Add(r); err != nil {
		return nil, err
	}
	return c, nil
}

// AddFile reads a file into the cluster or, from a folder, all .yaml, .yml and .json files that mention a kind that decides elections.
func (c *Cluster) AddFile(name string) error {
	if info, err := os.Stat(name); err != nil || !info.IsDir() {
		return c.addFile(name, false)
	}
	var unreadable error
	before := maps.Clone(c.read.kinds)
	err := filepath.WalkDir(name, func(file string, entry fs.DirEntry, err error) error {
		if err != nil {
			return fmt.Errorf("opening the dump: %w", err)
		}
		if extension := filepath.Ext(file); entry.IsDir() || extension != ".yaml" && extension != ".yml" && extension != ".json" {
			return nil
		}
		if err := c.addFile(file, true); err != nil {
			unreadable = err
			// The other files may have everything that matters.
			c.read.unusable = append(c.read.unusable, err.Error())
		}
		return nil
	})
	if err == nil && maps.Equal(before, c.read.kinds) {
		err = errors.Join(fmt.Errorf("%s: no .yaml, .yml or .json file in this folder has a Lease or a Pod that can be read; %s", name, Expected), unreadable)
	}
	return err
}

// ofElections matches a text that may have one of the kinds of DumpCommand.
var ofElections = regexp.MustCompile(regexp.QuoteMeta(coordinationv1.GroupName) + "|" + regexp.QuoteMeta(v1alpha1.Group) +
	`|kind"?: *"?(Pod|Node|ValidatingAdmissionPolicyBinding)(List)?\b`)

// addFile reads a file. If it is one of many, it is skipped unless it matches ofElections.
func (c *Cluster) addFile(name string, ofMany bool) error {
	file, err := os.Open(name)
	if err != nil {
		return fmt.Errorf("opening the dump: %w", err)
	}
	defer file.Close()
	content, err := readLimited(file)
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	if ofMany && !ofElections.Match(content) {
		return nil
	}
	if err := c.addText(content); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return nil
}

// MaxDump is how many bytes one file or stream may have.
const MaxDump = 128 << 20

func readLimited(r io.Reader) ([]byte, error) {
	raw, err := io.ReadAll(io.LimitReader(console.PlainText(r), MaxDump+1))
	if len(raw) > MaxDump {
		return nil, fmt.Errorf("it is larger than %d MiB; save each namespace in a file of its own", MaxDump>>20)
	}
	return raw, err
}

// Add reads a dump into the cluster.
func (c *Cluster) Add(r io.Reader) error {
	content, err := readLimited(r)
	if err != nil {
		return fmt.Errorf("reading the dump: %w", err)
	}
	return c.addText(content)
}

func (c *Cluster) addText(content []byte) error {
	if err := c.addDocuments(content); err != nil {
		return fmt.Errorf("reading the dump: %w%s; %s", err, guess(content), Expected)
	}
	return nil
}

func (c *Cluster) addDocuments(content []byte) error {
	number := 0
	for d, err := range documents(content) {
		if number++; err != nil {
			return fmt.Errorf("document %d is not valid YAML or JSON: %w", number, err)
		}
		if string(bytes.TrimSpace(d.json)) == "null" {
			continue
		}
		if err := c.addDocument(d, metav1.TypeMeta{}, false); err != nil {
			return fmt.Errorf("document %d: %w", number, err)
		}
	}
	return nil
}

func (c *Cluster) add(raw []byte, implied metav1.TypeMeta, isItem bool) error {
	return c.addDocument(document{json: raw}, implied, isItem)
}

// addDocument adds an object, or the items of a list. Items of a list of one kind need not state their kind, which is then
// implied.
func (c *Cluster) addDocument(d document, implied metav1.TypeMeta, isItem bool) error {
	raw := d.json
	var head struct {
		APIVersion string `json:"apiVersion"`
		Kind       string `json:"kind"`
		Items      span   `json:"items"`
	}
	// Case matters: "kubectl describe" prints YAML, too, with a "Kind".
	if err := jsonv2.Unmarshal(raw, &head, jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true)); err != nil {
		return errors.New("is not a Kubernetes object: it is not a mapping with an apiVersion and a kind")
	}
	kind := metav1.TypeMeta{APIVersion: head.APIVersion, Kind: head.Kind}
	if kind.Kind == "" && kind.APIVersion == "" {
		kind = implied
	}
	switch {
	case kind.Kind == "" && head.Items != nil:
		// kubectl prints the kind after the items.
		return errors.New("is a list without a kind: was it cut off?")
	case kind.Kind == "":
		return errors.New("is not a Kubernetes object: it has no kind")
	}
	c.read.kinds[kind.Kind]++
	switch {
	case !isItem && strings.HasSuffix(kind.Kind, "List"):
		return c.addList(d, kind)
	case kind.GroupVersionKind() == coordinationv1.SchemeGroupVersion.WithKind("Lease"):
		lease := &coordinationv1.Lease{}
		if err := decode(raw, kind, lease); err != nil {
			return err
		}
		c.addLease(lease)
		return nil
	case kind.GroupVersionKind() == corev1.SchemeGroupVersion.WithKind("Pod"):
		// Most Pods of a dump have nothing to do with a lease.
		if pod := (&corev1.Pod{}); c.tolerate(decode(raw, kind, pod)) {
			c.addPod(pod)
		}
		return nil
	case kind.GroupVersionKind() == corev1.SchemeGroupVersion.WithKind("Node"):
		if node := (&corev1.Node{}); c.tolerate(decode(raw, kind, node)) {
			c.addNode(node)
		}
		return nil
	case kind.Kind == "ValidatingAdmissionPolicyBinding":
		c.hasBinding = c.hasBinding || nameOf(raw) == protocol.SteeringPolicy
		return nil
	case kind.GroupVersionKind() == v1alpha1.SchemeGroupVersion.WithKind("LeasePolicy"):
		return c.readPolicy(raw, kind)
	case kind.GroupVersionKind() == v1alpha1.SchemeGroupVersion.WithKind("LeaseHistory"):
		history := &v1alpha1.LeaseHistory{}
		if err := decode(raw, kind, history); err != nil {
			return err
		}
		c.Terms[client.ObjectKeyFromObject(history)] = history.Status.Terms
		return nil
	}
	candidates := leaseapi.KindOf(kind.GroupVersionKind())
	if candidates == nil {
		c.skip(raw, kind)
		return nil
	}
	object := candidates.New()
	if err := decode(raw, kind, object); err != nil {
		return err
	}
	if !slices.Contains(c.candidateAPIs, kind.APIVersion) {
		c.candidateAPIs = append(c.candidateAPIs, kind.APIVersion)
	}
	c.addCandidate(candidates.Candidate(object))
	return nil
}

// readPolicy adds a LeasePolicy, and notes its unknown fields. People write policies by hand, so such a field may be misspelt. It
// is no error, because it may also belong to a newer API.
func (c *Cluster) readPolicy(raw []byte, kind metav1.TypeMeta) error {
	policy := &v1alpha1.LeasePolicy{}
	if err := decode(raw, kind, policy); err != nil {
		return err
	}
	// People write neither times nor a status.
	var exact struct {
		metav1.TypeMeta `json:",inline"`
		Metadata        struct {
			metav1.ObjectMeta `json:",inline"`
			Created           span `json:"creationTimestamp"`
			Deleted           span `json:"deletionTimestamp"`
			ManagedFields     span `json:"managedFields"`
		} `json:"metadata"`
		Spec   v1alpha1.LeasePolicySpec `json:"spec"`
		Status span                     `json:"status"`
	}
	unknown, err := strictjson.UnmarshalStrict(raw, &exact, strictjson.DisallowUnknownFields)
	if err != nil {
		return fmt.Errorf("%s %s: %w", kind.Kind, nameOf(raw), err)
	}
	for _, field := range unknown {
		c.read.unknownFields = append(c.read.unknownFields,
			fmt.Sprintf("LeasePolicy %s: %v is ignored; it is misspelt, or newer than this program", client.ObjectKeyFromObject(policy), field))
	}
	// Case matters to the API server, but not to decode.
	policy.Spec = exact.Spec
	c.addPolicy(policy)
	return nil
}

// tolerate turns an error into a warning, and reports whether there was none.
func (c *Cluster) tolerate(err error) bool {
	if err != nil {
		c.read.unusable = append(c.read.unusable, err.Error())
	}
	return err == nil
}

// skip warns of an object that may decide an election, but is of an unknown kind or version.
func (c *Cluster) skip(raw []byte, kind metav1.TypeMeta) {
	group := kind.GroupVersionKind().Group
	switch {
	case slices.Contains([]string{"Lease", "LeaseCandidate", "LeasePolicy", "LeaseHistory"}, kind.Kind), group == "" && (kind.Kind == "Pod" || kind.Kind == "Node"):
		c.read.unusable = append(c.read.unusable, fmt.Sprintf("%s %s is of %s, which this program does not understand", kind.Kind, nameOf(raw), cmp.Or(kind.APIVersion, "no apiVersion")))
	case (group == coordinationv1.GroupName || group == v1alpha1.Group) && c.read.kinds[kind.Kind] == 1:
		c.read.unusable = append(c.read.unusable, fmt.Sprintf("the dump has objects of kind %s of %s, which this program does not know and leaves out", kind.Kind, kind.APIVersion))
	}
}

func (c *Cluster) addList(d document, kind metav1.TypeMeta) error {
	var l list
	if err := json.Unmarshal(d.json, &l); err != nil {
		return fmt.Errorf("%s: %w", kind.Kind, err)
	}
	implied := metav1.TypeMeta{APIVersion: kind.APIVersion, Kind: strings.TrimSuffix(kind.Kind, "List")}
	for i, item := range append(l.Items, d.items...) {
		if err := c.add(item, implied, true); err != nil {
			return fmt.Errorf("item %d: %w", i+1, err)
		}
	}
	return nil
}

// decode reads an object. Unknown fields belong to a newer API. Anything else that the API server would not have stored
// is an error, except for the forms that other programs give to times.
func decode(raw []byte, kind metav1.TypeMeta, into client.Object) error {
	if string(raw) == "null" {
		return fmt.Errorf("%s without a name: it is empty; was the list cut off?", kind.Kind)
	}
	if err := jsonv2.Unmarshal(raw, into, lenient); err != nil {
		return fmt.Errorf("%s %s: %w", kind.Kind, nameOf(raw), err)
	}
	// The items of a list may lack their kind.
	into.GetObjectKind().SetGroupVersionKind(kind.GroupVersionKind())
	// The plugin needs to know which program renews a Lease, and which tool applies a LeasePolicy.
	if kind.Kind != "Lease" && kind.Kind != "LeasePolicy" {
		into.SetManagedFields(nil)
	}
	if into.GetName() == "" {
		return fmt.Errorf("%s has no metadata.name", kind.Kind)
	}
	if into.GetNamespace() == "" {
		// As kubectl does.
		into.SetNamespace(metav1.NamespaceDefault)
	}
	return nil
}

// nameOf returns the name of an object that does not decode, if it has one.
func nameOf(raw []byte) string {
	var h struct {
		Metadata struct {
			Namespace any `json:"namespace"`
			Name      any `json:"name"`
		} `json:"metadata"`
	}
	if err := json.Unmarshal(raw, &h); err != nil || h.Metadata.Name == nil {
		return "without a name"
	}
	if h.Metadata.Namespace == nil {
		return fmt.Sprint(h.Metadata.Name)
	}
	return fmt.Sprintf("%v/%v", h.Metadata.Namespace, h.Metadata.Name)
}
