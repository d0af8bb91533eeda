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

package sidecar

import (
	"cmp"
	"encoding/json"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/pkg/candidate"
)

// answer says who leads. It can be compared with ==.
type answer struct {
	// Name is the leader's Pod, or its identity if it has not said where it runs. It is the first key, and all that clients
	// of the leader-elector of 2016 read: they compare it with their hostname.
	Name     string `json:"name"`
	Identity string `json:"identity"`
	// Leader is set if this Pod leads.
	Leader bool `json:"leader"`
	// Since is when the term began, and Token its fencing token. They are empty if that is not known.
	Since string `json:"since"`
	Token string `json:"token"`
	Lease string `json:"lease"`
	// LastUpdate is when the API server last confirmed this.
	LastUpdate string `json:"last_update"`
	// Stale is set if it is not known who leads. If nobody does, only Name is empty.
	Stale bool `json:"stale"`
}

// answerOf says what is known of the holder of the lease to the clients of the candidate self.
func answerOf(h candidate.Holder, self, lease string) answer {
	return answer{
		Name: cmp.Or(h.Pod, h.Identity), Identity: h.Identity, Leader: h.Identity != "" && h.Identity == self,
		Since: stamp(h.Since), Token: h.Token.String(), Lease: lease, LastUpdate: stamp(h.Seen), Stale: h.Stale,
	}
}

func stamp(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.UTC().Format(metav1.RFC3339Micro)
}

func encode(v any) []byte {
	encoded, err := json.Marshal(v)
	if err != nil {
		panic(err) // strings and numbers only
	}
	return encoded
}

// news is an answer as GET /events sends it. id is the resourceVersion with which somebody began to lead. Without a leader
// there is none: whoever reconnects is then told in any case.
type news struct {
	answer
	id   string
	text string
	// old is closed once there are newer ones.
	old chan struct{}
}

func newsOf(a answer, version string) *news {
	n := &news{answer: a, old: make(chan struct{})}
	if a.Identity != "" {
		n.id = version
	}
	n.text = fmt.Sprintf("id: %s\ndata: %s\n\n", n.id, encode(a))
	return n
}

// says reports whether the news are the same as those of the answer, whenever it was confirmed.
func (n *news) says(a answer) bool {
	a.LastUpdate = n.LastUpdate
	return n.answer == a
}
