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

package simulation

import (
	"errors"
	"maps"

	coordinationv1beta1 "k8s.io/api/coordination/v1beta1"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/candidacy"
	"github.com/lease-coordinator/coordinator/internal/protocol"
)

func (l *library) watchObject() {
	l.objects.closeIfOpen()
	c := l.c
	name := c.name
	see := func(object *coordinationv1beta1.LeaseCandidate, version uint64) {
		l.object = object
		l.feed(func(at candidacy.Instant) []candidacy.Effect {
			return l.machine.SeeRegistration(l.registration(object, version), at)
		})
	}
	var listed *coordinationv1beta1.LeaseCandidate
	var version uint64
	l.objects = c.listAndWatch(
		func(ch change) bool { return ch.candidate != nil && ch.candidate.Name == name },
		func() {
			if listed, version = c.w.server.candidates[name], c.w.server.version; listed != nil {
				version = protocol.Number(listed.ResourceVersion)
			}
		},
		func() { see(listed, version) },
		func(ch change) {
			if ch.deleted {
				see(nil, ch.version)
				return
			}
			see(ch.candidate, ch.version)
		})
}

// registration returns what the machine needs to know about the candidate's object; nil stands for none.
func (l *library) registration(object *coordinationv1beta1.LeaseCandidate, version uint64) candidacy.Registration {
	r := candidacy.Registration{Known: true, Kind: "LeaseCandidate", Version: version}
	if object == nil {
		return r
	}
	r.Exists = true
	r.Ping, r.Renewed = protocol.StampOf(object.Spec.PingTime), protocol.StampOf(object.Spec.RenewTime)
	why, marked := object.Annotations[v1alpha1.IneligibleAnnotation]
	r.Resigned, r.Ineligible = marked && why == libraryResigning, marked && why != libraryResigning
	if r.Renewed == 0 {
		r.LeftBecause = protocol.Resignation(object.Annotations[v1alpha1.ResignationAnnotation])
	}
	want, is := l.spec(0), object.Spec
	is.PingTime, is.RenewTime = nil, nil
	labelled := maps.Equal(object.Labels, l.c.onHost())
	r.Current = is == want && labelled && object.Annotations[v1alpha1.SignalAnnotation] == v1alpha1.SignalByAnnotations
	return r
}

func (l *library) spec(renewed protocol.Stamp) coordinationv1beta1.LeaseCandidateSpec {
	return coordinationv1beta1.LeaseCandidateSpec{
		LeaseName: l.c.For, BinaryVersion: l.c.Binary, EmulationVersion: l.c.Emulation, Strategy: l.c.Strategy, RenewTime: renewed.MicroTime(),
	}
}

func (l *library) writeObject(e candidacy.WriteRegistration) {
	seen := l.object
	var after *coordinationv1beta1.LeaseCandidate
	l.c.write(l.c.name, l.requestTimeout(), func() (err error) {
		after, err = l.changeObject(e, seen)
		return err
	}, func(err error) {
		l.unlessRefused(err, func() {
			l.feed(func(at candidacy.Instant) []candidacy.Effect { return l.objectWritten(e, after, err, at) })
		})
	})
}

// changeObject is carried out by the server. It returns the object as it is then; nil if there is none.
func (l *library) changeObject(e candidacy.WriteRegistration, seen *coordinationv1beta1.LeaseCandidate) (*coordinationv1beta1.LeaseCandidate, error) {
	server, name := l.c.w.server, l.c.name
	if e.Why == candidacy.Create {
		notes := map[string]string{v1alpha1.SignalAnnotation: v1alpha1.SignalByAnnotations}
		maps.Copy(notes, l.c.Annotations)
		renewed := e.Renewed
		if e.Resignation != "" {
			notes[v1alpha1.ResignationAnnotation] = string(e.Resignation)
			renewed = 0
		}
		return server.createCandidate(&coordinationv1beta1.LeaseCandidate{
			Namespace: namespace, Name: name, Labels: l.c.onHost(), Annotations: notes, Spec: l.spec(renewed)})
	}
	old := server.candidates[name]
	switch {
	case seen == nil:
		return nil, errNotFound
	case e.Why == candidacy.Delete:
		if old != nil && old.UID == seen.UID {
			server.deleteCandidate(name)
		}
		return nil, nil
	case old == nil:
		return nil, errNotFound
	}
	object := old.DeepCopy()
	if object.Annotations == nil {
		object.Annotations = map[string]string{}
	}
	object.ResourceVersion = seen.ResourceVersion
	switch e.Why {
	case candidacy.Update:
		ping := object.Spec.PingTime
		object.Labels = l.c.onHost()
		object.Spec = l.spec(e.Renewed)
		object.Spec.PingTime = ping
		delete(object.Annotations, v1alpha1.ResignationAnnotation)
		object.Annotations[v1alpha1.SignalAnnotation] = v1alpha1.SignalByAnnotations
		if object.Annotations[v1alpha1.IneligibleAnnotation] == libraryResigning {
			delete(object.Annotations, v1alpha1.IneligibleAnnotation)
		}
	case candidacy.Ack:
		object.ResourceVersion = ""
		object.Spec.RenewTime = e.Renewed.MicroTime()
	case candidacy.Resign:
		if _, marked := seen.Annotations[v1alpha1.IneligibleAnnotation]; marked {
			return seen, nil
		}
		object.Annotations[v1alpha1.IneligibleAnnotation] = libraryResigning
		if e.Resignation != "" {
			object.Annotations[v1alpha1.ResignationAnnotation] = string(e.Resignation)
		}
	case candidacy.Leave:
		object.ResourceVersion = ""
		object.Annotations[v1alpha1.ResignationAnnotation] = string(e.Resignation)
		object.Spec.RenewTime, object.Spec.PingTime = nil, nil
	}
	return server.updateCandidate(object)
}

func (l *library) objectWritten(e candidacy.WriteRegistration, after *coordinationv1beta1.LeaseCandidate, err error, at candidacy.Instant) []candidacy.Effect {
	switch {
	case errors.Is(err, errTimeout), errors.Is(err, errRefused), errors.Is(err, errUnreachable):
		l.watchObject()
		return l.machine.RegistrationWritten(candidacy.Failed, candidacy.Registration{}, at)
	case err != nil:
		// What is there now is news.
		l.watchObject()
		return l.machine.RegistrationWritten(candidacy.Conflicted, candidacy.Registration{}, at)
	case after == nil:
		var version uint64
		if l.object != nil {
			version = protocol.Number(l.object.ResourceVersion)
		}
		l.object = nil
		return l.machine.RegistrationWritten(candidacy.Succeeded, candidacy.Registration{Version: version}, at)
	}
	if l.object == nil || !older(after, l.object) {
		l.object = after
	}
	r := l.registration(after, protocol.Number(after.ResourceVersion))
	// Also if it is an operator's mark that says so.
	r.Resigned = r.Resigned || e.Why == candidacy.Resign
	return l.machine.RegistrationWritten(candidacy.Succeeded, r, at)
}
