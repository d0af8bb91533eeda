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
	"maps"
	"slices"
	"time"
)

const renewCertificateRemedy = "Generate that coordinator's kubeconfig again (" + manual + "tasks/static-pod.md#renewing-the-certificate). `kubeadm certs renew` does not renew it."

var (
	certificateExpiring = &Outcome{
		ID: "certificate-expiring", Severity: Warning,
		When:   "A coordinator's client certificate expires within 30 days, and is in the last quarter of its life.",
		Impact: "Once the certificate has expired, that coordinator can neither coordinate nor take over from another.",
		Remedy: renewCertificateRemedy,
	}
	certificateExpired = &Outcome{
		ID: "certificate-expired", Severity: Error,
		When:   "A coordinator warned about its client certificate until that expired, and has reported no new one.",
		Impact: "That coordinator can neither coordinate nor take over from another.",
		Remedy: renewCertificateRemedy,
	}
	staticPodUnready = &Outcome{
		ID: "static-pod-unready", Severity: Warning,
		When:   "A coordinator's static Pod has not been ready for ten minutes.",
		Impact: "That coordinator may be unable to take over from another. One possible cause is an expired client certificate, with which it cannot record a warning.",
		Remedy: "Read its log: `kubectl -n NAMESPACE logs NAME`. If its requests are Unauthorized, renew its certificate (" + manual + "tasks/static-pod.md#renewing-the-certificate).",
	}
)

var certificateChecks = []Check{
	{ID: "certificates", Question: "Is the client certificate of any coordinator about to expire? An expired one may show only as a static Pod that is not ready.", Outcomes: []*Outcome{certificateExpiring, certificateExpired, staticPodUnready}, needs: parts(PartSettings, PartPods, PartEvents, PartLocks), run: checkCertificates},
}

const (
	// warningValidity is how long a warning event about a certificate stays relevant. A running coordinator repeats the event every ten
	// minutes.
	warningValidity = 30 * time.Minute
	// staticPodUnreadyThreshold is how long a static Pod may be unready before doctor warns. It exceeds a restart of the node or its
	// kube-apiserver.
	staticPodUnreadyThreshold = 10 * time.Minute
)

func checkCertificates(exam *examination, f *findings) {
	for _, e := range latestCertificateEvents(exam.Events.List) {
		lock := object{"Lease", e.Namespace, e.Lease}
		expiry := e.Certificate.Expiry
		expiryText := expiry.UTC().Format(time.RFC3339)
		switch {
		case !e.Certificate.Due:
		case expiry.After(exam.Now) && exam.Now.Sub(e.Last) < warningValidity:
			f.add(certificateExpiring, lock, fmt.Sprintf("the client certificate of %s expires at %s", e.By, expiryText))
		case !expiry.After(exam.Now) && expiry.Sub(e.Last) < warningValidity:
			f.add(certificateExpired, lock, fmt.Sprintf("the client certificate of %s expired at %s", e.By, expiryText))
		}
	}
	for _, p := range exam.Pods.UnreadyStatic {
		if exam.Now.Sub(p.Since) >= staticPodUnreadyThreshold {
			f.add(staticPodUnready, object{"Pod", p.Namespace, p.Name}, "not ready since "+p.Since.UTC().Format(time.RFC3339))
		}
	}
	switch cause := cmp.Or(exam.Events.Unknown, exam.Pods.Unknown); {
	case cause != "":
		f.unchecked(cluster, cause)
	case len(f.list) > 0:
	case exam.Events.Only != "" && exam.Events.Only != exam.OwnLock.Key.Namespace:
		f.fine("no warning in namespace " + exam.Events.Only + "; you may not list the events of the coordinator's lock")
	default:
		f.fine("no coordinator warns of an expiry")
	}
}

// latestCertificateEvents returns each coordinator's last event about its certificate, sorted by the coordinator's name.
func latestCertificateEvents(events []Event) []Event {
	latest := map[string]Event{}
	for _, e := range events {
		if key := e.By + "/" + e.Namespace + "/" + e.Lease; e.Certificate != nil && e.Last.After(latest[key].Last) {
			latest[key] = e
		}
	}
	var sorted []Event
	for _, key := range slices.Sorted(maps.Keys(latest)) {
		sorted = append(sorted, latest[key])
	}
	return sorted
}
