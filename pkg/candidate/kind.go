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

package candidate

import (
	"context"
	"errors"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/candidacy"
)

const candidateResource = candidacy.LeaseCandidates

// otherForm is the one of the API server's own kinds that has different fields.
var otherForm = schema.GroupVersionResource{Group: coordinationv1.GroupName, Version: "v1alpha1", Resource: candidateResource}

var (
	// errUnserved says that the API server serves no kind of LeaseCandidate.
	errUnserved = errors.New("the API server serves no LeaseCandidate in any version of " + coordinationv1.GroupName +
		" that this library knows, nor in " + v1alpha1.SchemeGroupVersion.String())
	// errUnfit says that the API server serves no kind that allows the candidate's name.
	errUnfit = errors.New("the candidate cannot be registered")
	// errElsewhere says that another kind is to be used from now on.
	errElsewhere = errors.New("the API server serves another kind of LeaseCandidate")
)

// unserved reports whether the API server does not have the resource at all, as opposed to a single object. In that case
// the answer is not a Status.
func unserved(err error) bool {
	return apierrors.IsNotFound(err) && apierrors.IsUnexpectedServerError(err)
}

// candidateKind returns the kind of LeaseCandidate to use: the API server's own, in its most stable and newest version, or
// else ours. The error is errUnserved if there is none. After any other error, the next call continues where this one failed.
func (a *api) candidateKind(ctx context.Context) (schema.GroupVersionResource, error) {
	for _, group := range []string{coordinationv1.GroupName, v1alpha1.Group} {
		of := schema.GroupResource{Group: group, Resource: candidateResource}
		for version, err := range a.discovery.Versions(ctx, of) {
			if err != nil {
				return schema.GroupVersionResource{}, err
			}
			if kind := of.WithVersion(version); kind != otherForm {
				a.progress.reset()
				return kind, nil
			}
		}
	}
	a.progress.reset()
	return schema.GroupVersionResource{}, errUnserved
}
