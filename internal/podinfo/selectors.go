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

package podinfo

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/selection"
)

// CoveringSelector returns a label selector that matches every object that any of the selectors matches, so that one request can serve all
// of them. It returns "", which matches everything, if the selectors differ and do not all list values for a common label.
func CoveringSelector(selectors []labels.Selector) string {
	if len(selectors) == 0 {
		return ""
	}
	if !slices.ContainsFunc(selectors, func(s labels.Selector) bool { return s.String() != selectors[0].String() }) {
		return selectors[0].String()
	}
	var terms []string
	requirements, _ := selectors[0].Requirements()
	for _, r := range requirements {
		if values := allowedValues(selectors, r.Key()); values != nil {
			terms = append(terms, r.Key()+" in ("+strings.Join(values, ",")+")")
		}
	}
	return strings.Join(slices.Compact(terms), ",")
}

// allowedValues returns all values that the selectors allow for the label key; nil if any selector does not list values for the key.
func allowedValues(selectors []labels.Selector, key string) (values []string) {
	listsValues := func(r labels.Requirement) bool {
		return r.Key() == key && slices.Contains([]selection.Operator{selection.Equals, selection.DoubleEquals, selection.In}, r.Operator())
	}
	for _, s := range selectors {
		requirements, _ := s.Requirements()
		i := slices.IndexFunc(requirements, listsValues)
		if i < 0 {
			return nil
		}
		values = append(values, requirements[i].ValuesUnsorted()...)
	}
	slices.Sort(values)
	return slices.Compact(values)
}

// changingLabel matches the keys of labels that differ between the replicas or the releases of one workload.
var changingLabel = regexp.MustCompile(`hash|checksum|version|revision|rev$|generation|chart|pod-name|pod-index|^topology\.`)

// DistinguishingTerm returns a term of a label selector that all own Pods match, and none of the others; "" if no lasting label gives one.
func DistinguishingTerm(own, others []*corev1.Pod) string {
	if len(own) == 0 || len(others) == 0 {
		return ""
	}
	for _, key := range slices.Concat(slices.Sorted(maps.Keys(own[0].Labels)), slices.Sorted(maps.Keys(others[0].Labels))) {
		term := "!" + key
		if value, isSet := own[0].Labels[key]; isSet {
			term = key + "=" + value
		}
		selector, err := labels.Parse(term)
		matches := func(pod *corev1.Pod) bool { return selector.Matches(labels.Set(pod.Labels)) }
		misses := func(pod *corev1.Pod) bool { return !matches(pod) }
		if err == nil && !changingLabel.MatchString(key) && !slices.ContainsFunc(others, matches) && !slices.ContainsFunc(own, misses) {
			return term
		}
	}
	return ""
}
