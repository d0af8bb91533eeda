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

package strategy

import (
	"cmp"
	"fmt"
	"strconv"
	"time"

	"github.com/blang/semver/v4"

	"github.com/lease-coordinator/coordinator/internal/protocol"
)

// Value is what a Key compares. The types in this file are the only ones.
type Value interface {
	// compare orders values of one type, the smaller first. ok is false for a value of another type.
	compare(other Value) (order int, ok bool)
	// text returns the value for people.
	text() string
}

// The types of Value.
type (
	// Bool has false as the smaller value.
	Bool bool
	// Int is a signed number.
	Int int64
	// Uint is an unsigned number.
	Uint uint64
	// Float has NaN as the smallest value.
	Float float64
	// String is ordered by its bytes.
	String string
	// Time has the earlier time as the smaller value.
	Time time.Time
	// Duration has the shorter duration as the smaller value.
	Duration time.Duration
	// Semver is ordered as releases are.
	Semver struct{ *semver.Version }
)

func (v Bool) compare(other Value) (int, bool) {
	o, ok := other.(Bool)
	return falseFirst(bool(v), bool(o)), ok
}

func (v Int) compare(other Value) (int, bool)      { return compareOrdered(v, other) }
func (v Uint) compare(other Value) (int, bool)     { return compareOrdered(v, other) }
func (v Float) compare(other Value) (int, bool)    { return compareOrdered(v, other) }
func (v String) compare(other Value) (int, bool)   { return compareOrdered(v, other) }
func (v Duration) compare(other Value) (int, bool) { return compareOrdered(v, other) }

func (v Time) compare(other Value) (int, bool) {
	o, ok := other.(Time)
	return time.Time(v).Compare(time.Time(o)), ok
}

func (v Semver) compare(other Value) (int, bool) {
	if o, ok := other.(Semver); ok {
		return compareVersions(v.Version, o.Version), true
	}
	return 0, false
}

func compareOrdered[T cmp.Ordered](v T, other Value) (int, bool) {
	o, ok := other.(T)
	return cmp.Compare(v, o), ok
}

func (v Bool) text() string     { return fmt.Sprint(bool(v)) }
func (v Int) text() string      { return fmt.Sprint(int64(v)) }
func (v Uint) text() string     { return fmt.Sprint(uint64(v)) }
func (v Float) text() string    { return fmt.Sprint(float64(v)) }
func (v String) text() string   { return strconv.Quote(string(v)) }
func (v Time) text() string     { return time.Time(v).UTC().Format(time.RFC3339Nano) }
func (v Duration) text() string { return time.Duration(v).String() }

func (v Semver) text() string {
	if protocol.IsUnreleased(v.String()) {
		return none
	}
	return v.String()
}

// compareValues is total: where the types differ, which no strategy should cause, their names decide.
func compareValues(a, b Value) int {
	if order, ok := a.compare(b); ok {
		return order
	}
	return cmp.Compare(fmt.Sprintf("%T", a), fmt.Sprintf("%T", b))
}
