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

package route

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/lease-coordinator/coordinator/internal/podinfo"
	"github.com/lease-coordinator/coordinator/pkg/fencing"
)

// label is on the Pod of the leader. An annotation of the same name says of which lease and term: others in the namespace
// may use the same label, for a lease of their own.
type label struct {
	key, value string
	// lease is "namespace/name".
	lease string
	pod   pod
}

func (l *label) selector() string { return labels.Set{l.key: l.value}.String() }

// token returns the token of the term for which a Pod was last given or denied the label, or "" if that was never done for
// this lease.
func (l *label) token(p *corev1.Pod) string {
	lease, token, _ := strings.Cut(p.Annotations[l.key], " ")
	if lease != l.lease {
		return ""
	}
	return token
}

// formerOf returns the Pods among those with the label that had it as leaders of the lease, and the replicas of this Pod that got
// it in another way, as from their template.
func (l *label) formerOf(pods []corev1.Pod) []corev1.Pod {
	var former []corev1.Pod
	own := slices.IndexFunc(pods, func(p corev1.Pod) bool { return p.UID == l.pod.uid })
	for _, p := range pods {
		stray := own >= 0 && p.Annotations[l.key] == "" && podinfo.Replicas(p.Labels, pods[own].Labels)
		if p.UID != l.pod.uid && (l.token(&p) != "" || stray) {
			former = append(former, p)
		}
	}
	return former
}

// plan returns what to write for a Pod to have the label in the term of that token or, unless leads, not to have it; nil if
// that is so already.
func (l *label) plan(there *corev1.Pod, token string, leads bool) (patch, error) {
	if written := l.token(there); fencing.Later(written, token) {
		return nil, fmt.Errorf("%w: annotation %s of Pod %s is %q, and the token of this one %s", errLater, l.key, there.Name, there.Annotations[l.key], token)
	}
	value, labelled := there.Labels[l.key]
	if l.token(there) == token && labelled == leads && (!leads || value == l.value) {
		return nil, nil
	}
	var want any
	if leads {
		want = l.value
	}
	return patch{"metadata": patch{
		"resourceVersion": there.ResourceVersion,
		"labels":          patch{l.key: want},
		"annotations":     patch{l.key: l.lease + " " + token},
	}}, nil
}
