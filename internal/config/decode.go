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

package config

import (
	"bytes"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	configv1alpha1 "github.com/lease-coordinator/coordinator/api/config/v1alpha1"
	"github.com/lease-coordinator/coordinator/internal/console"
)

// decode decodes the content of a file strictly, and stops at the first fault.
func decode(name string, content []byte) (*file, error) {
	asJSON, err := console.YAMLToJSON(content)
	if err != nil {
		return nil, ofFile(name, fmt.Errorf("%w%s", err, console.PasteHint(content)))
	}
	if err := checkKind(asJSON); err != nil {
		return nil, ofFile(name, err)
	}
	configuration := &configv1alpha1.CoordinatorConfiguration{}
	if err := json.Unmarshal(asJSON, configuration, json.RejectUnknownMembers(true), json.WithUnmarshalers(nullDurations)); err != nil {
		return nil, ofFile(name, withFieldPath(err))
	}
	configv1alpha1.SetDefaults(configuration)
	return &file{name: name, content: content, says: configuration, set: fieldsSetIn(asJSON)}, nil
}

// nullDurations leaves a duration without a value unset, as any other field. metav1.Duration itself refuses null.
var nullDurations = json.UnmarshalFromFunc(func(value *jsontext.Decoder, _ *metav1.Duration) error {
	if value.PeekKind() == jsontext.KindNull {
		return value.SkipValue()
	}
	return errors.ErrUnsupported
})

// checkKind comes first, because the fields of some other file would mean nothing.
func checkKind(asJSON jsontext.Value) error {
	if asJSON.Kind() == jsontext.KindNull {
		return errors.New("is empty")
	}
	var got metav1.TypeMeta
	want := metav1.TypeMeta{APIVersion: configv1alpha1.SchemeGroupVersion.String(), Kind: configv1alpha1.Kind}
	if err := json.Unmarshal(asJSON, &got); err != nil {
		return fmt.Errorf("must be a mapping with apiVersion %q and kind %q", want.APIVersion, want.Kind)
	}
	if got != want {
		return fmt.Errorf("has apiVersion %q and kind %q: must have apiVersion %q and kind %q", got.APIVersion, got.Kind, want.APIVersion, want.Kind)
	}
	return nil
}

// withFieldPath words the decoder's error with the file's field, instead of a Go type.
func withFieldPath(err error) error {
	fault, ok := errors.AsType[*json.SemanticError](err)
	if !ok {
		return err
	}
	path := fieldPath(fault.JSONPointer)
	if errors.Is(err, json.ErrUnknownName) {
		return fmt.Errorf("unknown field %q", path)
	}
	if fault.GoType == reflect.TypeFor[metav1.Duration]() {
		return fmt.Errorf(`%s: must be a duration such as "15s" or "1h30m"`, path)
	}
	return fmt.Errorf("%s: must be %s", path, map[reflect.Kind]string{
		reflect.Struct: "a mapping", reflect.Slice: "a list", reflect.String: "a string", reflect.Bool: "true or false",
		reflect.Int32: "a whole number of at most 32 bits", reflect.Float32: "a number of at most 32 bits",
	}[fault.GoType.Kind()])
}

var listIndex = regexp.MustCompile(`/(\d+)\b`)

// fieldPath turns /leaseStrategies/0/lease into leaseStrategies[0].lease.
func fieldPath(pointer jsontext.Pointer) string {
	return strings.ReplaceAll(listIndex.ReplaceAllString(strings.TrimPrefix(string(pointer), "/"), "[$1]"), "/", ".")
}

// fieldsSetIn returns the paths of the fields that have a value other than null.
func fieldsSetIn(asJSON []byte) map[string]bool {
	set := map[string]bool{}
	for tokens := jsontext.NewDecoder(bytes.NewReader(asJSON)); ; {
		token, err := tokens.ReadToken()
		if err != nil {
			return set
		}
		set[fieldPath(tokens.StackPointer())] = token.Kind() != jsontext.KindNull
	}
}
