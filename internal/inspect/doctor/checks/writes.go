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

package checks

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/types"
)

// SlowWrite is the duration from which doctor reports a write as slow.
const SlowWrite = time.Second

// Update is the result of a dry-run update of a Lease. A dry run passes through the same admission control as a renewal.
type Update struct {
	Lease types.NamespacedName
	// Took is how long the request took, or how long doctor waited for it. Failure is the error message, or "" on success.
	Took    time.Duration
	Failure string
}

// Webhooks lists the cluster's admission webhooks. Unknown says why they could not be read.
type Webhooks struct {
	Unknown string
	List    []Webhook
}

// Webhook is one entry of a MutatingWebhookConfiguration or ValidatingWebhookConfiguration.
type Webhook struct {
	Kind, Configuration, Name string
	Rules                     []admissionregistrationv1.RuleWithOperations
}

const repairWebhookRemedy = "Repair the webhook, or take the API group coordination.k8s.io out of its rules."

var (
	writesSlow = &Outcome{
		ID: "writes-slow", Severity: Warning,
		When:   "Dry-run requests to create or update a Lease took a second or more, each time. doctor names the admission webhooks whose rules cover Leases.",
		Impact: "Lease renewals are just as slow, and so are changes of leader. If a write takes as long as a leader's renew deadline, that leader loses its lease.",
		Remedy: "A webhook that does not answer delays each write by its timeout, even with `failurePolicy: Ignore`. " + repairWebhookRemedy + " If no webhook is at fault, check kube-apiserver's load and etcd's disk.",
	}
	writesFail = &Outcome{
		ID: "writes-fail", Severity: Error,
		When:   "A dry-run request to write a Lease failed, because kube-apiserver could not call an admission webhook.",
		Impact: "Leases that this webhook covers cannot be written, so their leaders lose them.",
		Remedy: repairWebhookRemedy,
	}
)

func (x *examination) checkWrites(f *findings) {
	var failures []string
	hasTiming := x.gate != gateUnknown
	for _, a := range x.Answers {
		failures = append(failures, a.FieldsUnknown)
	}
	for _, u := range x.Updates {
		failures = append(failures, u.Failure)
		hasTiming = hasTiming || u.Failure == ""
	}
	slowMessage := x.SlowWrites()
	if slowMessage != "" {
		f.add(writesSlow, cluster, slowMessage+"; "+x.Webhooks.describeLeaseWebhooks())
	}
	// Match the message, because the API server has no reason code for a failed webhook call.
	if i := slices.IndexFunc(failures, func(text string) bool { return strings.Contains(text, "failed calling webhook") }); i >= 0 {
		f.add(writesFail, cluster, failures[i])
	} else if failure := cmp.Or(failures...); !hasTiming && slowMessage == "" && failure != "" {
		f.unchecked(cluster, "how long writes take, because doctor could not write a Lease even as a dry run: "+failure)
	}
}

// SlowWrites describes the dry-run writes that were slow. It returns "" if writes are not slow.
func (f *Facts) SlowWrites() string {
	if fastest := f.fastestCreate(); fastest >= SlowWrite {
		return fmt.Sprintf("the fastest of %s took %s or more", plural(len(f.Answers), "write"), seconds(fastest))
	}
	var slowUpdates []string
	for _, u := range f.Updates {
		if u.Took >= SlowWrite {
			slowUpdates = append(slowUpdates, fmt.Sprintf("a write to Lease %s took %s or more", u.Lease, seconds(u.Took)))
		}
	}
	return few(slowUpdates)
}

// fastestCreate returns how long the fastest dry-run creation of a Lease took, or 0 if all of them failed immediately.
func (f *Facts) fastestCreate() time.Duration {
	var fastest time.Duration
	for _, a := range f.Answers {
		if a.WriteTook > 0 && (fastest == 0 || a.WriteTook < fastest) {
			fastest = a.WriteTook
		}
	}
	return fastest
}

// describeLeaseWebhooks names the webhooks whose rules cover Leases. It does not evaluate the webhooks' selectors and match conditions.
func (w Webhooks) describeLeaseWebhooks() string {
	var names []string
	for _, hook := range w.List {
		if slices.ContainsFunc(hook.Rules, coversLeases) {
			names = append(names, fmt.Sprintf("%s (%s %s)", hook.Name, hook.Kind, hook.Configuration))
		}
	}
	var parts []string
	if len(names) > 0 {
		parts = append(parts, "the rules of these webhooks cover Leases: "+strings.Join(names, ", "))
	}
	if w.Unknown != "" {
		parts = append(parts, "doctor could not read the webhook configurations, so ask an administrator which of them cover Leases: "+w.Unknown)
	}
	return cmp.Or(strings.Join(parts, "; "), "no admission webhook covers Leases")
}

func coversLeases(r admissionregistrationv1.RuleWithOperations) bool {
	return hasAny(r.APIGroups, "*", coordinationv1.GroupName) && hasAny(r.APIVersions, "*", "v1") && hasAny(r.Resources, "*", "*/*", "leases", "leases/*") &&
		hasAny(r.Operations, admissionregistrationv1.OperationAll, admissionregistrationv1.Create, admissionregistrationv1.Update) &&
		(r.Scope == nil || *r.Scope != admissionregistrationv1.ClusterScope)
}

func hasAny[T comparable](list []T, wanted ...T) bool {
	return slices.ContainsFunc(wanted, func(w T) bool { return slices.Contains(list, w) })
}
