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

package main

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lease-coordinator/coordinator/api/config/v1alpha1"
)

// configSchema returns the JSON schema of the coordinator's configuration file. A running coordinator goes on with its former
// configuration if a new one is wrong, so the mistake would show only when it restarts.
func configSchema() string {
	schema, err := json.Marshal(schemaOf(reflect.TypeFor[v1alpha1.CoordinatorConfiguration]()))
	if err != nil {
		panic(err)
	}
	return string(schema)
}

// constraints are by name of the field.
var constraints = map[string]fields{
	"apiVersion":  {"const": "config.lease-coordinator.dev/v1alpha1"},
	"kind":        {"const": "CoordinatorConfiguration"},
	"inTree":      {"enum": []any{"", "yield", "replace", nil}},
	"format":      {"enum": []string{"", "text", "json"}},
	"shard":       {"pattern": `^([1-9][0-9]*/[1-9][0-9]*)?$`},
	"bindAddress": {"pattern": `^(0|.*:[0-9]+)$`},
	"namespaces":  {"uniqueItems": true, "items": fields{"type": "string", "pattern": `^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`}},
}

func schemaOf(t reflect.Type) map[string]any {
	if t == reflect.TypeFor[metav1.Duration]() {
		return map[string]any{"type": "string", "pattern": `^(0|([0-9.]+(ns|us|µs|ms|s|m|h))+)$`}
	}
	switch t.Kind() {
	case reflect.Pointer:
		return schemaOf(t.Elem())
	case reflect.Slice:
		return map[string]any{"type": "array", "items": schemaOf(t.Elem())}
	case reflect.String:
		return map[string]any{"type": "string"}
	case reflect.Bool:
		return map[string]any{"type": "boolean"}
	case reflect.Int32:
		return map[string]any{"type": "integer", "minimum": 0}
	case reflect.Float32:
		return map[string]any{"type": "number", "minimum": 0}
	case reflect.Struct:
		properties := map[string]any{}
		for _, field := range reflect.VisibleFields(t) {
			if name, _, _ := strings.Cut(field.Tag.Get("json"), ","); name != "" {
				schema := schemaOf(field.Type)
				maps.Copy(schema, constraints[name])
				properties[name] = schema
			}
		}
		return map[string]any{"type": "object", "additionalProperties": false, "properties": properties}
	}
	panic(fmt.Sprintf("a configuration has a %s", t))
}
