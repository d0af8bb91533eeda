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

package framework

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
)

// keyRange is a request to etcd's JSON gateway: for the keys from Key to just before End, or else for Key alone.
type keyRange struct {
	Key []byte `json:"key"`
	End []byte `json:"range_end,omitempty"`
}

// objects returns all that kube-apiserver has stored, by key.
func (e *Etcd) objects(ctx context.Context) (map[string]string, error) {
	// "0" is the character after "/".
	body, err := e.call(ctx, "range", keyRange{Key: []byte("/registry/"), End: []byte("/registry0")})
	if err != nil {
		return nil, fmt.Errorf("listing etcd's keys: %w", err)
	}
	var response struct{ KVs []struct{ Key, Value []byte } }
	if err := json.Unmarshal(body, &response); err != nil {
		return nil, fmt.Errorf("decoding etcd's keys: %w", err)
	}
	objects := map[string]string{}
	for _, kv := range response.KVs {
		objects[string(kv.Key)] = string(kv.Value)
	}
	return objects, nil
}

// delete removes an object regardless of finalizers and admission. kube-apiserver's watches see an ordinary deletion.
func (e *Etcd) delete(ctx context.Context, key string) error {
	if _, err := e.call(ctx, "deleterange", keyRange{Key: []byte(key)}); err != nil {
		return fmt.Errorf("deleting %s from etcd: %w", key, err)
	}
	return nil
}

func (e *Etcd) call(ctx context.Context, method string, keys keyRange) ([]byte, error) {
	encoded, err := json.Marshal(keys)
	if err != nil {
		return nil, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, e.Endpoint+"/v3/kv/"+method, bytes.NewReader(encoded))
	if err != nil {
		return nil, err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s: %.300s", response.Status, body)
	}
	return body, err
}
