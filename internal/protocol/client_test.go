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
	"testing"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestClientOf(t *testing.T) {
	const (
		second  Stamp = 1_800_000_000_000_000
		both          = `{"f:spec":{"f:acquireTime":{},"f:renewTime":{}}}`
		acquire       = `{"f:spec":{"f:acquireTime":{}}}`
		renew         = `{"f:spec":{"f:renewTime":{}}}`
	)
	type entries = []metav1.ManagedFieldsEntry
	update := func(manager, fields string) metav1.ManagedFieldsEntry {
		return metav1.ManagedFieldsEntry{Manager: manager, Operation: metav1.ManagedFieldsOperationUpdate, FieldsV1: metav1.NewFieldsV1(fields)}
	}
	apply := update("kubert", acquire)
	apply.Operation = metav1.ManagedFieldsOperationApply
	micros, millis, seconds := [2]Stamp{1001, 2_000_002}, [2]Stamp{1000, 2_002_000}, [2]Stamp{0, 2_000_000}
	for name, test := range map[string]struct {
		stamps  [2]Stamp
		managed entries
		vacant  bool
		want    Client
	}{
		"client-go":                      {stamps: micros, managed: entries{update("helm", `{"f:metadata":{}}`), update("manager", both)}, want: RetryingClient},
		"one whole millisecond":          {stamps: [2]Stamp{1000, 2_000_002}, managed: entries{update("manager", both)}, want: RetryingClient},
		"saved without managedFields":    {stamps: micros, want: RetryingClient},
		"whole seconds":                  {stamps: seconds, want: RetryingClient},
		"Java":                           {stamps: millis, managed: entries{update("Kubernetes Java Client", both)}, want: JavaClient},
		"Java without a name":            {stamps: millis, managed: entries{update("unknown", both)}, want: JavaClient},
		"before the first renewal":       {stamps: [2]Stamp{1000, 1000}, managed: entries{update("manager", both)}},
		"vacant":                         {stamps: millis, vacant: true},
		"Node.js":                        {stamps: millis, managed: entries{update("node-fetch", both)}, want: OtherClient},
		"the official JavaScript client": {stamps: millis, managed: entries{update("kubernetes-client-javascript", both)}, want: OtherClient},
		"fabric8 on Java 8":              {stamps: millis, managed: entries{update("fabric8-kubernetes-client", both)}, want: OtherClient},
		"kube-rs before a renewal":       {stamps: [2]Stamp{1001, 1001}, managed: entries{update("unknown", both)}, want: OtherClient},
		"kube-leader-election":           {stamps: micros, managed: entries{update("web-1", both)}, want: OtherClient},
		"kubert":                         {stamps: micros, managed: entries{apply, update("kubert", renew)}, want: OtherClient},
		"in a term that was reserved":    {stamps: micros, managed: entries{update("lease-coordinator", acquire), update("kubert", renew)}, want: OtherClient},
		"an entry that lists no fields":  {stamps: micros, managed: entries{{Manager: "unknown"}}, want: RetryingClient},
	} {
		l := &coordinationv1.Lease{ManagedFields: test.managed}
		written := Lease{Holder: "web-1", Acquired: second + test.stamps[0], Renewed: second + test.stamps[1]}
		if test.vacant {
			written.Holder = ""
		}
		written.Apply(l)
		if got := ClientOf(l); got != test.want {
			t.Errorf("%s: got %d, want %d", name, got, test.want)
		}
		TrimManagedFields(l)
		if got := ClientOf(l); got != test.want || got != OtherClient && l.ManagedFields != nil {
			t.Errorf("%s: trimmed to %v, got %d, want %d", name, l.ManagedFields, got, test.want)
		}
	}
}
