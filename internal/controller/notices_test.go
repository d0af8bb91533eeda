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

package controller

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	coordinationv1beta1 "k8s.io/api/coordination/v1beta1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/election/ledger"
	"github.com/lease-coordinator/coordinator/internal/telemetry"
)

// notices are the reasons of the events that tell of something once.
var notices = []string{telemetry.EventInvalidAnnotation, telemetry.EventPriorityEnded, telemetry.EventCandidateHeldOff, telemetry.EventUnknownStrategy}

// told returns the events of those reasons since the last call.
func (s *server) told() string {
	var told []string
	for {
		select {
		case e := <-s.events.Events:
			if slices.ContainsFunc(notices, func(reason string) bool { return strings.Contains(e, reason) }) {
				told = append(told, e)
			}
		default:
			return strings.Join(told, "\n")
		}
	}
}

// annotate changes an annotation of a candidate, and has the watch show it.
func (s *server) annotate(name, annotation, value string) {
	s.Helper()
	obj := native.New()
	s.must(s.api.Get(s.Context(), types.NamespacedName{Namespace: leaseKey.Namespace, Name: name}, obj))
	annotations := obj.GetAnnotations()
	if annotations == nil {
		annotations = map[string]string{}
	}
	annotations[annotation] = value
	obj.SetAnnotations(annotations)
	s.must(s.api.Update(s.Context(), obj))
	s.syncCandidates()
}

func TestInvalidAnnotationsAreToldOnce(t *testing.T) {
	withServer(t, func(t *testing.T, s *server) {
		s.join("a", "1.36.0")
		s.annotate("a", v1alpha1.PriorityAnnotation, "high")
		s.reconcile()
		if got := s.told(); !strings.Contains(got, `"high" is not a whole number`) || strings.Count(got, "\n") != 0 {
			t.Fatalf("told %q", got)
		}
		s.syncCandidates()
		s.reconcile()
		if got := s.told(); got != "" {
			t.Errorf("told again: %q", got)
		}
		s.annotate("a", v1alpha1.PriorityAnnotation, "-7")
		s.reconcile()
		if got := s.told(); !strings.Contains(got, `"-7"`) || strings.Contains(got, "high") {
			t.Errorf("after another change: told %q", got)
		}
		s.annotate("a", v1alpha1.PriorityAnnotation, "7")
		s.reconcile()
		if got := s.told(); got != "" {
			t.Errorf("after it was mended: told %q", got)
		}

		lease := s.stored()
		metav1.SetMetaDataAnnotation(&lease.ObjectMeta, v1alpha1.PausedAnnotation, "maybe")
		s.must(s.api.Update(s.Context(), lease))
		s.syncLease()
		s.reconcile()
		if got := s.told(); !strings.Contains(got, `"maybe" is not "true"`) {
			t.Errorf("of the lease: told %q", got)
		}
		s.reconcile()
		if got := s.told(); got != "" {
			t.Errorf("of the lease: told again: %q", got)
		}
	})
}

// distinct is a recorder that finds events which client-go would drop, taking them for one that was there before.
type distinct struct {
	testing.TB
	notes map[string]string
}

func (d distinct) Eventf(regarding, _ runtime.Object, eventType, reason, action, note string, args ...any) {
	about := regarding.(metav1.Object)
	key := strings.Join([]string{eventType, reason, action, about.GetName(), string(about.GetUID()), about.GetResourceVersion()}, " ")
	note = fmt.Sprintf(note, args...)
	if before, known := d.notes[key]; known {
		d.Errorf("two events of the key %q: %q and %q", key, before, note)
	}
	d.notes[key] = note
}

func (s *server) versionOf(candidate string) int {
	s.Helper()
	obj := native.New()
	s.must(s.api.Get(s.Context(), types.NamespacedName{Namespace: leaseKey.Namespace, Name: candidate}, obj))
	version, err := strconv.Atoi(obj.GetResourceVersion())
	s.must(err)
	return version
}

func (d distinct) says(parts ...string) {
	d.Helper()
	for _, note := range d.notes {
		if !slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(note, part) }) {
			return
		}
	}
	d.Errorf("no event says all of %q: %q", parts, d.notes)
}

// TestEventsAreNotTakenForOneAnother: whether there is a Lease or not, and however many values are invalid at once.
func TestEventsAreNotTakenForOneAnother(t *testing.T) {
	withServer(t, func(t *testing.T, s *server) {
		d := distinct{t, map[string]string{}}
		s.r.Outcomes.Events.Recorder = d
		newest := 0
		// newer makes the candidate the newest object of all: the server in memory counts the versions of each by itself.
		newer := func(name string) {
			for newest += 10; s.versionOf(name) < newest; {
				s.annotate(name, "example.com/version", strconv.Itoa(s.versionOf(name)))
			}
		}
		s.join("a", "1.36.0")
		s.annotate("a", v1alpha1.IneligibleAnnotation, "backup")
		s.reconcile()
		d.says("no candidate may lead", "a is marked never to lead: backup")
		s.join("b", "1.36.0")
		newer("b")
		s.annotate("b", v1alpha1.IneligibleAnnotation, "false")
		s.reconcile()
		d.says("no candidate may lead", "backup", "b is marked never to lead: false")
		d.says(`"false" keeps the candidate from leading`)
		s.annotate("b", v1alpha1.IneligibleAnnotation, "no")
		s.reconcile()
		d.says(`"no" keeps the candidate from leading`)

		lease := &coordinationv1.Lease{Namespace: leaseKey.Namespace, Name: leaseKey.Name, Annotations: map[string]string{
			v1alpha1.PausedAnnotation: "yes", v1alpha1.PreemptionAnnotation: "sometimes",
		}}
		s.must(s.api.Create(t.Context(), lease))
		s.syncLease()
		s.reconcile()
		d.says(`"yes" is not "true"`, `"sometimes" is not "never"`)
		// Nobody renews this lease.
		newer("a")
		s.annotate("a", v1alpha1.IneligibleAnnotation, "backup of a")
		s.reconcile()
		d.says("no candidate may lead", "backup of a")
	})
}

func TestEndOfAPriorityIsToldOnce(t *testing.T) {
	withServer(t, func(t *testing.T, s *server) {
		s.join("a", "1.36.0")
		end := time.Now().Add(time.Minute)
		s.annotate("a", v1alpha1.PriorityAnnotation, "5")
		s.annotate("a", v1alpha1.PriorityUntilAnnotation, end.UTC().Format(time.RFC3339))
		s.reconcile()
		if got := s.told(); got != "" {
			t.Fatalf("before its end: told %q", got)
		}
		s.elapse(time.Minute)
		s.reconcile()
		if got := s.told(); !strings.Contains(got, telemetry.EventPriorityEnded) || !strings.Contains(got, "priority 5 expired at "+end.UTC().Format(time.RFC3339)) {
			t.Errorf("at its end: told %q", got)
		}
		s.reconcile()
		if got := s.told(); got != "" {
			t.Errorf("told again: %q", got)
		}
		// A coordinator that starts now has not seen it count, and has nothing to tell.
		other := newServer(t)
		other.elapse(time.Hour)
		other.join("a", "1.36.0")
		other.annotate("a", v1alpha1.PriorityAnnotation, "5")
		other.annotate("a", v1alpha1.PriorityUntilAnnotation, end.UTC().Format(time.RFC3339))
		other.reconcile()
		if got := other.told(); got != "" {
			t.Errorf("by a coordinator that came later: %q", got)
		}
	})
}

// TestHoldOffIsToldOnce: a better candidate that comes and goes is told of when it is held off, with the end of that,
// and not each time that it comes.
func TestHoldOffIsToldOnce(t *testing.T) {
	withServer(t, func(t *testing.T, s *server) {
		s.hold("a")
		held := s.stored()
		metav1.SetMetaDataAnnotation(&held.ObjectMeta, v1alpha1.RecordAnnotation, fmt.Sprintf(
			`{"losses":[{"candidate":"b","at":%q,"count":9}]}`, time.Now().UTC().Format(time.RFC3339)))
		s.must(s.api.Update(t.Context(), held))
		s.syncLease()
		s.join("a", "1.37.0")
		s.join("b", "1.36.0")
		s.reconcile()
		until := time.Now().Add(4 * time.Minute).UTC().Format(time.RFC3339)
		if got := s.told(); strings.Count(got, telemetry.EventCandidateHeldOff) != 1 || !strings.Contains(got, "is held off until "+until) {
			t.Errorf("told %q, want %s", got, until)
		}
		for range 3 {
			gone := native.New()
			s.must(s.api.Get(t.Context(), types.NamespacedName{Namespace: leaseKey.Namespace, Name: "b"}, gone))
			s.must(s.api.Delete(t.Context(), gone))
			s.r.Update(func(l *ledger.Ledger, now time.Time) { l.SeeCandidateDeleted(native.Candidate(gone), now) })
			s.reconcile()
			s.join("b", "1.36.0")
			s.reconcile()
		}
		if got := s.told(); strings.Contains(got, telemetry.EventCandidateHeldOff) {
			t.Errorf("told again: %q", got)
		}
	})
}

// TestUnknownStrategyIsTold: one candidate with a mistyped strategy stops nobody, and is named.
func TestUnknownStrategyIsTold(t *testing.T) {
	withServer(t, func(t *testing.T, s *server) {
		s.join("a", "1.36.0")
		s.join("b", "1.36.0")
		b := native.New().(*coordinationv1beta1.LeaseCandidate)
		s.must(s.api.Get(t.Context(), types.NamespacedName{Namespace: leaseKey.Namespace, Name: "b"}, b))
		b.Spec.Strategy = "example.com/foo"
		s.must(s.api.Update(t.Context(), b))
		s.syncCandidates()
		s.reconcile()
		if lease := s.stored(); lease == nil || lease.Spec.HolderIdentity == nil || *lease.Spec.HolderIdentity != "a" {
			t.Errorf("lease %v", lease)
		}
		if got := s.told(); strings.Count(got, telemetry.EventUnknownStrategy) != 1 || !strings.Contains(got, `asks for strategy "example.com/foo"`) {
			t.Errorf("told %q", got)
		}
		seen := slices.Collect(s.r.Explanations)
		if len(seen) != 1 || len(seen[0].Strangers) != 1 || seen[0].Strangers[0].Name != "b" {
			t.Errorf("monitoring sees %+v", seen)
		}
		s.reconcile()
		if got := s.told(); strings.Contains(got, telemetry.EventUnknownStrategy) {
			t.Errorf("told again: %q", got)
		}
	})
}
