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

package comparison

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// storyClock is a clock that also knows when its objects were written. The API server stamps them with the real time, in whole seconds, so
// their order would be chance.
type storyClock interface {
	clock
	Created(types.UID) (time.Time, bool)
	IsRenewed(lease types.NamespacedName) bool
}

// restamped names the resources whose timestamps the plugin reads.
var restamped = []string{"pods", "leases", "leasepolicies"}

// askForJSON has the API server answer in a form that restamp can edit. client-go decodes either.
func askForJSON(request *http.Request) {
	if slices.Contains(restamped, resourceOf(request.URL.Path)) {
		request.Header.Set("Accept", strings.ReplaceAll(request.Header.Get("Accept"), "application/vnd.kubernetes.protobuf", "application/json"))
		request.Header.Del("Accept-Encoding")
	}
}

// restamp gives the objects of a response the story's timestamps. With renew, each running holder has renewed once more.
func restamp(response *http.Response, story storyClock, renew bool) error {
	if !slices.Contains(restamped, resourceOf(response.Request.URL.Path)) {
		return nil
	}
	var body map[string]any
	decoder := json.NewDecoder(response.Body)
	decoder.UseNumber()
	if err := errors.Join(decoder.Decode(&body), response.Body.Close()); err != nil {
		return err
	}
	objects, isList := body["items"].([]any)
	if !isList {
		objects = []any{body}
	}
	for _, object := range objects {
		if err := restampObject(&unstructured.Unstructured{Object: object.(map[string]any)}, story, renew); err != nil {
			return err
		}
	}
	edited, err := json.Marshal(body)
	response.Body, response.ContentLength = io.NopCloser(bytes.NewReader(edited)), int64(len(edited))
	response.Header.Del("Content-Length")
	return err
}

func restampObject(object *unstructured.Unstructured, story storyClock, renew bool) (err error) {
	written, isOfStory := story.Created(object.GetUID())
	if isOfStory {
		object.SetCreationTimestamp(metav1.NewTime(written))
	}
	spec, _ := object.Object["spec"].(map[string]any)
	switch renewTime, isLease := spec["renewTime"].(string); {
	case isLease && !isOfStory:
		// The API server's own heartbeat.
		written = story.Now()
	case isLease:
		if written, err = time.Parse(time.RFC3339, renewTime); renew && story.IsRenewed(client.ObjectKeyFromObject(object)) {
			written = written.Add(time.Microsecond)
		}
	case !isOfStory:
		return nil
	}
	if spec["renewTime"] != nil {
		spec["renewTime"] = written.UTC().Format(metav1.RFC3339Micro)
	}
	managers := object.GetManagedFields()
	for i := range managers {
		managers[i].Time = new(metav1.NewTime(written))
	}
	object.SetManagedFields(managers)
	return err
}
