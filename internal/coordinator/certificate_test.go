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

package coordinator

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestCertificateMonitor(t *testing.T) {
	const day, year = 24 * time.Hour, 365 * 24 * time.Hour
	// A certificate is in use for a while. It has that age and that much time left when it is loaded.
	type certificate struct{ age, left, used time.Duration }
	for name, test := range map[string]struct {
		certificates []certificate
		want         []string
	}{
		"no certificate": {},
		"new":            {[]certificate{{0, year, time.Hour}}, []string{"0s valid"}},
		"a month ahead, and again before the event expires": {
			[]certificate{{335 * day, 30*day + time.Minute, 25 * time.Minute}}, []string{"0s valid", "1m0s due", "11m0s due", "21m0s due"},
		},
		"renewed":                {[]certificate{{year, day, time.Minute}, {0, year, time.Hour}}, []string{"0s due", "1m0s valid"}},
		"replaced by one as old": {[]certificate{{year, day, time.Minute}, {year, 2 * day, time.Minute}}, []string{"0s due", "1m0s due"}},
		"short-lived and rotated": {
			[]certificate{{0, time.Hour, 40 * time.Minute}, {0, time.Hour, 40 * time.Minute}}, []string{"0s valid", "40m0s valid"},
		},
		"short-lived and not rotated": {[]certificate{{0, time.Hour, 50 * time.Minute}}, []string{"0s valid", "45m0s due"}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				began := time.Now()
				var got []string
				m := &certificateMonitor{Tell: func(_ context.Context, _ time.Time, due bool) {
					got = append(got, fmt.Sprint(time.Since(began), " ", map[bool]string{true: "due", false: "valid"}[due]))
				}}
				var notBefore, expiry time.Time
				next, waiting := began, test.certificates
				m.Validity = func() (_, _ time.Time) {
					if now := time.Now(); len(waiting) > 0 && !now.Before(next) {
						expiry = now.Add(waiting[0].left)
						notBefore = now.Add(-waiting[0].age)
						next = now.Add(waiting[0].used)
						waiting = waiting[1:]
					}
					return notBefore, expiry
				}
				total := time.Second
				for _, c := range test.certificates {
					total += c.used
				}
				ctx, cancel := context.WithTimeout(t.Context(), total)
				defer cancel()
				if err := m.Start(ctx); err != nil || !slices.Equal(got, test.want) {
					t.Errorf("told %q and ended with %v, want %q", got, err, test.want)
				}
			})
		})
	}
}
