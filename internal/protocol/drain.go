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
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// Drain keeps leadership off a node (rule 27). Each drain is a separate annotation on the Lease, so that operators who drain different
// nodes do not overwrite each other's drains.
type Drain struct {
	// Node is the name of a node, or of one candidate.
	Node string `json:"node"`
	// Hosts are other names of the node, and of the candidates on the node. A coordinator that does not watch Nodes needs these names.
	Hosts []string `json:"hosts,omitempty"`
	// Since is when the drain began. Until is when the drain expires; zero if it never does.
	Since time.Time `json:"since,omitzero"`
	Until time.Time `json:"until,omitzero"`
	// Reason is a free-text explanation.
	Reason string `json:"reason,omitempty"`
	// AllowSkew lets candidates of a newer version lead instead of the drained candidates.
	AllowSkew bool `json:"allowSkew,omitempty"`
	// Announced is set if a coordinator wrote the drain, because the node's stop was announced. A coordinator changes no other drain before
	// it expires.
	Announced bool `json:"announced,omitempty"`
	// Guard is set if that announcement was the eviction of the node's guard Pod, and not its kube-apiserver's.
	Guard bool `json:"guard,omitempty"`
}

// DrainAnnotation returns the name of the annotation that drains a node.
func DrainAnnotation(node string) string {
	if name := v1alpha1.DrainAnnotationPrefix + node; len(validation.IsQualifiedName(name)) == 0 {
		return name
	}
	return fmt.Sprintf("%s%.16x", v1alpha1.DrainAnnotationPrefix, sha256.Sum256([]byte(node)))
}

// Text returns the value of the annotation. The reason is cut to 253 bytes.
func (d Drain) Text() (string, error) {
	d.Reason = Shorten(d.Reason, maxText)
	text, err := json.Marshal(d)
	return string(text), err
}

// IsDrained returns "is drained" with the reason, if there is one, as the rest of a sentence about a candidate.
func IsDrained(reason string) string {
	if reason == "" {
		return "is drained"
	}
	return "is drained (" + Shorten(reason, maxText) + ")"
}

// Covers reports whether the drain applies to a candidate. names are the candidate's name, host name and Node name.
func (d Drain) Covers(names ...string) bool {
	return slices.ContainsFunc(names, func(name string) bool { return name != "" && (name == d.Node || slices.Contains(d.Hosts, name)) })
}

// Expired reports whether the drain has ended by that time.
func (d Drain) Expired(now time.Time) bool { return !d.Until.IsZero() && !now.Before(d.Until) }

// Drains returns the drains on a Lease, and the names of the drain annotations that are invalid. Both lists are sorted. The Lease may be
// nil.
func Drains(lease *coordinationv1.Lease) (drains []Drain, invalidAnnotations []string) {
	if lease == nil {
		return nil, nil
	}
	for name, text := range lease.Annotations { //ordered: sorted below
		if !strings.HasPrefix(name, v1alpha1.DrainAnnotationPrefix) {
			continue
		}
		var d Drain
		if json.Unmarshal([]byte(text), &d) != nil || d.Node == "" || DrainAnnotation(d.Node) != name {
			invalidAnnotations = append(invalidAnnotations, name)
		} else {
			drains = append(drains, d)
		}
	}
	slices.SortFunc(drains, func(a, b Drain) int { return strings.Compare(a.Node, b.Node) })
	slices.Sort(invalidAnnotations)
	return drains, invalidAnnotations
}
