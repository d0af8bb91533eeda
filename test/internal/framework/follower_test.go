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
	"context"
	"errors"
	"testing"
	"testing/synctest"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

func TestOnlyAListThatHangsIsRepeated(t *testing.T) {
	refused := errors.New("refused")
	for _, tt := range []struct {
		name     string
		first    func(context.Context) error
		attempts int
		want     error
	}{
		{"it is answered", func(context.Context) error { return nil }, 1, nil},
		{"it is refused", func(context.Context) error { return refused }, 1, refused},
		{"it hangs", func(ctx context.Context) error { <-ctx.Done(); return ctx.Err() }, 2, nil},
	} {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				attempts := 0
				s := source{list: func(ctx context.Context) (runtime.Object, error) {
					attempts++
					if attempts == 1 {
						return &coordinationv1.LeaseList{}, tt.first(ctx)
					}
					return &coordinationv1.LeaseList{}, ctx.Err()
				}}
				if _, err := s.listWithRetry(t.Context()); !errors.Is(err, tt.want) || attempts != tt.attempts {
					t.Errorf("got %v after %d attempts, want %v after %d", err, attempts, tt.want, tt.attempts)
				}
			})
		})
	}
}
