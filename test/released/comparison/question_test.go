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
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
)

// The plugin's exit codes.
const (
	exitFailed  = 1
	exitUsage   = 2
	exitRefused = 3
)

// question is a command, and how to read its output.
type question struct {
	name string
	// read is nil if the output is for people, so that only the exit code is compared.
	read func([]byte) (answer, error)
	args []string
	// inputFrom is a command of the same plugin whose output this one reads, or nil.
	inputFrom []string
	// mayExitWith is the exit code of a failure that the cluster gives a reason for, or 0. That is an answer even without output.
	mayExitWith int
}

// compare returns the differences between two plugins' answers. It is an error if neither answers, since they would agree about nothing.
func (q question) compare(ctx context.Context, released, today plugin) ([]string, error) {
	before, releasedErr := q.run(ctx, released)
	after, err := q.run(ctx, today)
	if err := errors.Join(releasedErr, err); err != nil {
		return nil, err
	}
	if !q.isAnsweredBy(before) && !q.isAnsweredBy(after) {
		return nil, fmt.Errorf("neither plugin answers %q: exit codes %d and %d: %s", q.args, before.code, after.code, after.warnings)
	}
	was, releasedErr := q.answerIn(before)
	is, err := q.answerIn(after)
	if err := errors.Join(releasedErr, err); err != nil {
		return nil, fmt.Errorf("reading the output of %q: %w", q.args, err)
	}
	return differences(was, is), nil
}

func (q question) run(ctx context.Context, p plugin) (result, error) {
	if q.inputFrom == nil {
		return p(ctx, nil, q.args...)
	}
	first, err := p(ctx, nil, q.inputFrom...)
	if err != nil {
		return result{}, err
	}
	if first.code != 0 {
		return result{}, fmt.Errorf("%q exits with %d: %s", q.inputFrom, first.code, first.warnings)
	}
	return p(ctx, first.out, q.args...)
}

func (q question) isAnsweredBy(r result) bool {
	switch {
	case r.code == exitUsage:
		return false
	case r.code != 0 && r.code == q.mayExitWith:
		return true
	case q.read == nil:
		return r.code == 0
	}
	return len(r.out) > 0
}

func (q question) answerIn(r result) (a answer, err error) {
	a = answer{}
	if q.read != nil && len(r.out) > 0 {
		if a, err = q.read(r.out); err != nil {
			return nil, err
		}
	}
	a[exitCode] = fmt.Sprint(r.code)
	for resource, count := range r.requests {
		a[requestsFor+resource] = fmt.Sprint(count)
	}
	return a, nil
}

func TestWhatCountsAsAnAnswer(t *testing.T) {
	prints := func(out string, code int) plugin {
		return func(context.Context, []byte, ...string) (result, error) {
			return result{out: []byte(out), code: code}, nil
		}
	}
	// pipes prints first for the command with arguments, and otherwise its input.
	pipes := func(first string) plugin {
		return func(_ context.Context, input []byte, args ...string) (result, error) {
			if len(args) > 0 {
				return result{out: []byte(first)}, nil
			}
			return result{out: input}, nil
		}
	}
	report := question{read: readJSON}
	dryRun := question{mayExitWith: exitRefused}
	piped := question{read: readJSON, inputFrom: []string{"first"}}
	for name, test := range map[string]struct {
		question        question
		released, today plugin
		want            []string
		isError         bool
	}{
		"two failures without output":  {report, prints("", exitFailed), prints("", exitFailed), nil, true},
		"two successes without output": {report, prints("", 0), prints("", 0), nil, true},
		"two usage errors":             {report, prints("{}", exitUsage), prints("{}", exitUsage), nil, true},
		"two failures with output":     {report, prints(`{"a":1}`, exitFailed), prints(`{"a":1}`, exitFailed), nil, false},
		"a new failure":                {report, prints(`{"a":1}`, 0), prints("", exitFailed), []string{".a: 1 -> absent", "exit code: 0 -> 1"}, false},
		"unreadable output":            {report, prints("{}", 0), prints("{", 0), nil, true},
		"a dry run in other words":     {dryRun, prints("a", 0), prints("b", 0), nil, false},
		"two expected refusals":        {dryRun, prints("", exitRefused), prints("", exitRefused), nil, false},
		"two unexpected refusals":      {question{}, prints("", exitRefused), prints("", exitRefused), nil, true},
		"two failed dry runs":          {dryRun, prints("a", exitFailed), prints("a", exitFailed), nil, true},
		"a new refusal":                {dryRun, prints("a", 0), prints("", exitRefused), []string{"exit code: 0 -> 3"}, false},
		"each plugin's own input":      {piped, pipes(`{"a":1}`), pipes(`{"a":2}`), []string{".a: 1 -> 2"}, false},
		"input from a failed command":  {piped, prints("{}", exitFailed), prints("{}", exitFailed), nil, true},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := test.question.compare(t.Context(), test.released, test.today)
			if !slices.Equal(got, test.want) || (err != nil) != test.isError {
				t.Errorf("got %q and the error %v, want %q and an error: %t", got, err, test.want, test.isError)
			}
		})
	}
}
