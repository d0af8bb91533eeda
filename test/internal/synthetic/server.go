// Copyright The lease-coordinator Authors.
//
// Licensed under the Apache License, Version 2.0 (the "License");
// you may not use this file except in compliance with the License.
// You may obtain a copy of the License at
//
//	http://www.apache.org/licenses/LICENSE-2.0
//
// Unless required by applicable law or agreed to in writing, software
// distributed under the License is distributed on an "AS IS" BASIS,
// WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
// See the License for the specific language governing permissions and
// limitations under the License.

package synthetic

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strings"
	"sync"
	"time"

	jsonpatch "github.com/evanphx/json-patch/v5"
	authorizationv1 "k8s.io/api/authorization/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/sharding"
	"k8s.io/apimachinery/pkg/types"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/apimachinery/pkg/version"
	"k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
)

// Server is the API server, as a handler of HTTP requests. Its fields may be set before it serves.
type Server struct {
	// Latency is how long a client's write to a namespace takes; nil means no time.
	Latency func(namespace string) time.Duration
	// PodLatency is how long a list of one Pod takes.
	PodLatency time.Duration
	// Unsharded makes the server ignore shard selectors, as kube-apiserver does unless ShardedListAndWatch is on.
	Unsharded bool

	*store
	// wrote is called after a client's write, of which before or after is nil if it has created or deleted the object.
	wrote func(r *resource, before, after client.Object)

	mu     sync.Mutex
	writes int
	// away is closed when the server goes away, and replaced when it is back.
	away chan struct{}
}

// NewServer returns a server without objects.
func NewServer() *Server {
	return &Server{store: newStore(), wrote: func(*resource, client.Object, client.Object) {}, away: make(chan struct{})}
}

// ClientWrites returns how many writes clients have made.
func (s *Server) ClientWrites() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.writes
}

// Away makes the server answer nobody until back is called, and ends all watches.
func (s *Server) Away() (back func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	close(s.away)
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.away = make(chan struct{})
	}
}

func (s *Server) leaving() <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.away
}

// ServeHTTP implements http.Handler.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	select {
	case <-s.leaving():
		panic(http.ErrAbortHandler)
	default:
	}
	as := negotiate(r.Header.Get("Accept"))
	object, err := s.answer(w, r, as)
	if err != nil {
		status := apierrors.APIStatus(apierrors.NewInternalError(err))
		if is, ok := err.(apierrors.APIStatus); ok {
			status = is
		}
		answer := status.Status()
		answer.TypeMeta = metav1.TypeMeta{APIVersion: "v1", Kind: "Status"}
		as = negotiate(runtime.ContentTypeJSON)
		object = &answer
	}
	if object == nil {
		return // It has been answered.
	}
	body, err := as.encode(object)
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", as.MediaType)
	if status, is := object.(*metav1.Status); is && status.Code != 0 {
		w.WriteHeader(int(status.Code))
	}
	_, _ = w.Write(body)
}

// path is /apis/GROUP/VERSION/namespaces/NAMESPACE/RESOURCE/NAME/status, of which the end may be missing, or the namespace. The core
// group is /api.
var path = regexp.MustCompile(`^/(?:apis/([^/]+)|api)/([^/]+)(?:/namespaces/([^/]+))?/([^/]+)(?:/([^/]+)(?:/status)?)?$`)

func (s *Server) answer(w http.ResponseWriter, r *http.Request, as encoding) (runtime.Object, error) {
	if raw, known := s.discovery(r.URL.Path); known {
		w.Header().Set("Content-Type", runtime.ContentTypeJSON)
		return nil, json.NewEncoder(w).Encode(raw)
	}
	parts := path.FindStringSubmatch(r.URL.Path)
	if parts == nil {
		http.NotFound(w, r)
		return nil, nil
	}
	switch parts[4] {
	case "selfsubjectaccessreviews":
		review := &authorizationv1.SelfSubjectAccessReview{Status: authorizationv1.SubjectAccessReviewStatus{Allowed: true}}
		review.SetGroupVersionKind(authorizationv1.SchemeGroupVersion.WithKind("SelfSubjectAccessReview"))
		return review, nil
	case "selfsubjectrulesreviews":
		all := []string{"*"}
		review := &authorizationv1.SelfSubjectRulesReview{Status: authorizationv1.SubjectRulesReviewStatus{
			ResourceRules: []authorizationv1.ResourceRule{{Verbs: all, APIGroups: all, Resources: all}}, NonResourceRules: []authorizationv1.NonResourceRule{},
		}}
		review.SetGroupVersionKind(authorizationv1.SchemeGroupVersion.WithKind("SelfSubjectRulesReview"))
		return review, nil
	case "events":
		return decode(r.Body)
	}
	of := s.resources[parts[4]]
	if of == nil || of.Group != parts[1] || of.Version != parts[2] {
		http.NotFound(w, r)
		return nil, nil
	}
	key := types.NamespacedName{Namespace: parts[3], Name: parts[5]}
	query := r.URL.Query()
	switch {
	case r.Method == http.MethodGet && key.Name != "":
		return s.get(of, key)
	case r.Method == http.MethodGet:
		selects, err := s.selector(key.Namespace, query.Get("labelSelector"), query.Get("fieldSelector"), query.Get("shardSelector"))
		if err != nil {
			return nil, apierrors.NewBadRequest(err.Error())
		}
		if query.Get("watch") == "true" || query.Get("watch") == "1" {
			return nil, s.watch(w, r, of, as, selects)
		}
		if name, one := strings.CutPrefix(query.Get("fieldSelector"), "metadata.name="); one && of.plural == pods {
			return s.listPod(r.Context(), types.NamespacedName{Namespace: key.Namespace, Name: name}, selects)
		}
		items, version := s.list(of, key.Namespace, selects)
		return of.newList(items, version), nil
	}
	return s.write(r, of, key)
}

// listPod looks at one key, as kube-apiserver does for a list by name.
func (s *Server) listPod(ctx context.Context, key types.NamespacedName, selects func(client.Object) bool) (runtime.Object, error) {
	select {
	case <-time.After(s.PodLatency):
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	of := s.resources[pods]
	return of.newList(s.listOne(of, key, selects)), nil
}

func (s *Server) discovery(path string) (any, bool) {
	switch path {
	case "/version":
		return version.Info{Major: "1", Minor: "37", GitVersion: "v1.37.0-synthetic"}, true
	case "/apis/coordination.k8s.io":
		return metav1.APIGroup{Name: "coordination.k8s.io", Versions: []metav1.GroupVersionForDiscovery{{Version: "v1"}, {Version: "v1beta1"}}}, true
	}
	for _, r := range s.resources {
		if path == "/apis/"+r.GroupVersion().String() {
			return metav1.APIResourceList{GroupVersion: r.GroupVersion().String(), APIResources: []metav1.APIResource{{Name: r.plural, Kind: r.Kind, Namespaced: true}}}, true
		}
	}
	return nil, false
}

// shardRange is one range of a shard selector.
var shardRange = regexp.MustCompile(`^shardRange\(([a-z.]+), '(0x[0-9a-f]{16,17})', '(0x[0-9a-f]{16,17})'\)$`)

// selector returns what a list or watch shows.
func (s *Server) selector(namespace, byLabel, byField, byShard string) (func(client.Object) bool, error) {
	label, err := labels.Parse(byLabel)
	if err != nil {
		return nil, err
	}
	field, err := fields.ParseSelector(byField)
	if err != nil {
		return nil, err
	}
	shard := sharding.Everything()
	if byShard != "" && !s.Unsharded {
		var ranges []sharding.ShardRangeRequirement
		for text := range strings.SplitSeq(byShard, " || ") {
			m := shardRange.FindStringSubmatch(text)
			if m == nil {
				return nil, fmt.Errorf("shardSelector: %q is no range", text)
			}
			ranges = append(ranges, sharding.ShardRangeRequirement{Key: m[1], Start: m[2], End: m[3]})
		}
		shard = sharding.NewSelector(ranges...)
	}
	return func(o client.Object) bool {
		if namespace != "" && o.GetNamespace() != namespace || !field.Matches(fields.Set{"metadata.namespace": o.GetNamespace(), "metadata.name": o.GetName()}) {
			return false
		}
		in, err := shard.Matches(o)
		return in && err == nil && label.Matches(labels.Set(o.GetLabels()))
	}, nil
}

// watch shows changes until the client has gone.
func (s *Server) watch(w http.ResponseWriter, r *http.Request, of *resource, as encoding, selects func(client.Object) bool) error {
	query := r.URL.Query()
	follower, err := s.follow(of, query.Get("resourceVersion"), query.Get("sendInitialEvents") == "true", selects)
	if err != nil {
		return err
	}
	defer s.unfollow(of, follower)
	w.Header().Set("Content-Type", as.streamType)
	w.WriteHeader(http.StatusOK)
	flush, leaving := http.NewResponseController(w).Flush, s.leaving()
	for {
		if err := flush(); err != nil {
			return nil //nolint:nilerr // The client has gone.
		}
		select {
		case <-r.Context().Done():
			return nil
		case <-leaving:
			return nil
		case <-follower.more:
		}
		for _, c := range follower.take() {
			frame, err := c.frame(as)
			if err != nil {
				return err
			}
			if _, err := w.Write(frame); err != nil {
				return nil
			}
		}
	}
}

// write carries out a create, update, patch or delete.
func (s *Server) write(r *http.Request, of *resource, key types.NamespacedName) (runtime.Object, error) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return nil, err
	}
	dry := r.URL.Query().Has("dryRun")
	if s.Latency != nil && !dry {
		select {
		case <-time.After(s.Latency(key.Namespace)):
		case <-r.Context().Done():
			return nil, r.Context().Err()
		}
	}
	var before client.Object
	var next func(now client.Object) (client.Object, error)
	switch r.Method {
	case http.MethodPost, http.MethodPut:
		object, err := decode(bytes.NewReader(body))
		if err != nil {
			return nil, apierrors.NewBadRequest(err.Error())
		}
		sent, ok := object.(client.Object)
		if !ok {
			return nil, apierrors.NewBadRequest(fmt.Sprintf("a %T is no object", object))
		}
		if dry {
			return sent, nil
		}
		key.Name = sent.GetName()
		sent.SetNamespace(key.Namespace)
		next = func(now client.Object) (client.Object, error) {
			if r.Method == http.MethodPost {
				if now != nil {
					return nil, apierrors.NewAlreadyExists(of.groupResource(), key.Name)
				}
				return sent, nil
			}
			return s.replace(of, now, sent, key)
		}
	case http.MethodPatch:
		next = func(now client.Object) (client.Object, error) {
			if now == nil {
				return nil, apierrors.NewNotFound(of.groupResource(), key.Name)
			}
			text, err := json.Marshal(now)
			if err != nil {
				return nil, err
			}
			if text, err = patched(text, body, types.PatchType(r.Header.Get("Content-Type"))); err != nil {
				return nil, apierrors.NewBadRequest(err.Error())
			}
			object, err := decode(bytes.NewReader(text))
			if err != nil {
				return nil, apierrors.NewBadRequest(err.Error())
			}
			return s.replace(of, now, object.(client.Object), key)
		}
	case http.MethodDelete:
		next = func(now client.Object) (client.Object, error) {
			if now == nil {
				return nil, apierrors.NewNotFound(of.groupResource(), key.Name)
			}
			return nil, nil
		}
	}
	s.mu.Lock()
	s.writes++
	s.mu.Unlock()
	after, err := s.change(of, key, func(now client.Object) (client.Object, error) { before = now; return next(now) })
	if err != nil {
		return nil, err
	}
	s.wrote(of, before, after)
	if after == nil {
		return &metav1.Status{APIVersion: "v1", Kind: "Status", Status: metav1.StatusSuccess}, nil
	}
	return after, nil
}

func patched(object, patch []byte, as types.PatchType) ([]byte, error) {
	if as != types.JSONPatchType {
		return jsonpatch.MergePatch(object, patch)
	}
	operations, err := jsonpatch.DecodePatch(patch)
	if err != nil {
		return nil, err
	}
	return operations.Apply(object)
}

// replace checks that an object is based on the one that is there.
func (*Server) replace(of *resource, now, sent client.Object, key types.NamespacedName) (client.Object, error) {
	switch {
	case now == nil:
		return nil, apierrors.NewNotFound(of.groupResource(), key.Name)
	case sent.GetResourceVersion() != "" && sent.GetResourceVersion() != now.GetResourceVersion(), sent.GetUID() != "" && sent.GetUID() != now.GetUID():
		return nil, apierrors.NewConflict(of.groupResource(), key.Name, fmt.Errorf("it is at version %s", now.GetResourceVersion()))
	}
	sent.SetUID(now.GetUID())
	sent.SetCreationTimestamp(now.GetCreationTimestamp())
	return sent, nil
}

// decoder knows the built-in kinds and this project's.
var decoder = func() runtime.Decoder {
	kinds := runtime.NewScheme()
	utilruntime.Must(errors.Join(scheme.AddToScheme(kinds), v1alpha1.AddToScheme(kinds)))
	return serializer.NewCodecFactory(kinds).UniversalDeserializer()
}()

func decode(body io.Reader) (runtime.Object, error) {
	text, err := io.ReadAll(body)
	if err != nil {
		return nil, err
	}
	object, _, err := decoder.Decode(text, nil, nil)
	return object, err
}

// encoding is one in which objects are sent.
type encoding struct {
	runtime.SerializerInfo
	streamType string
}

// encodings of one change, made when the first watch asks for them.
type encodings struct {
	mu     sync.Mutex
	frames map[string][]byte
}

func negotiate(accept string) encoding {
	want := runtime.ContentTypeJSON
	if strings.Contains(accept, runtime.ContentTypeProtobuf) {
		want = runtime.ContentTypeProtobuf
	}
	info, ok := runtime.SerializerInfoForMediaType(scheme.Codecs.SupportedMediaTypes(), want)
	if !ok {
		panic("client-go has no serializer for " + want)
	}
	return encoding{info, want + ";stream=watch"}
}

func (e encoding) encode(object runtime.Object) ([]byte, error) {
	var b bytes.Buffer
	err := e.Serializer.Encode(object, &b)
	return b.Bytes(), err
}

// frame returns the change as a watch shows it.
func (c *change) frame(as encoding) ([]byte, error) {
	c.encoded.mu.Lock()
	defer c.encoded.mu.Unlock()
	if frame := c.encoded.frames[as.MediaType]; frame != nil {
		return frame, nil
	}
	raw, err := as.encode(c.object)
	if err != nil {
		return nil, err
	}
	var event, b bytes.Buffer
	if err := as.StreamSerializer.Encode(&metav1.WatchEvent{Type: string(c.kind), Object: runtime.RawExtension{Raw: raw}}, &event); err != nil {
		return nil, err
	}
	if _, err := as.StreamSerializer.NewFrameWriter(&b).Write(event.Bytes()); err != nil {
		return nil, err
	}
	if c.encoded.frames == nil {
		c.encoded.frames = map[string][]byte{}
	}
	c.encoded.frames[as.MediaType] = b.Bytes()
	return b.Bytes(), nil
}
