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
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	configv1alpha1 "github.com/lease-coordinator/coordinator/api/config/v1alpha1"
)

func TestDecode(t *testing.T) {
	f, err := decode("x.yaml", []byte(header+`
clientConnection: {kubeconfig: k, qps: 1.5, burst: 2}
leaderElection: {leaderElect: false, resourceNamespace: ns, leaseDuration: 1m, retryPeriod: null}
inTree: replace
dryRun: true
election: {minTerm: 0s, takeUpTimeout: 1h30m}
strategies: ["*", -a]
leaseStrategies: [{lease: "ns/l*", strategy: x/A}]
customStrategies: [{name: x/A, eligible: "true", prefer: ["1", "2"]}]
metrics: {secure: false}
logging: {verbosity: 3}
---
`))
	if err != nil {
		t.Fatal(err)
	}
	want := &configv1alpha1.CoordinatorConfiguration{
		APIVersion: "config.lease-coordinator.dev/v1alpha1", Kind: "CoordinatorConfiguration",
		ClientConnection: configv1alpha1.ClientConnectionConfiguration{Kubeconfig: "k", QPS: 1.5, Burst: 2},
		LeaderElection: configv1alpha1.LeaderElectionConfiguration{
			LeaderElect: new(false), ResourceNamespace: "ns", LeaseDuration: &metav1.Duration{Duration: time.Minute},
		},
		InTree: "replace", DryRun: true,
		Election:         configv1alpha1.ElectionConfiguration{TakeUpTimeout: metav1.Duration{Duration: 90 * time.Minute}},
		Strategies:       []string{"*", "-a"},
		LeaseStrategies:  []configv1alpha1.LeaseStrategy{{Lease: "ns/l*", Strategy: "x/A"}},
		CustomStrategies: []configv1alpha1.CustomStrategy{{Name: "x/A", Eligible: "true", Prefer: []string{"1", "2"}}},
		Metrics:          configv1alpha1.MetricsConfiguration{Secure: new(false)},
		Logging:          configv1alpha1.LoggingConfiguration{Verbosity: 3},
	}
	configv1alpha1.SetDefaults(want)
	if !equality.Semantic.DeepEqual(f.says, want) {
		t.Errorf("got %+v\nwant %+v", f.says, want)
	}
	for path, want := range map[string]bool{
		"election.minTerm": true, "election.candidateTTL": false, "leaderElection.retryPeriod": false, "leaderElection.leaderElect": true,
		"strategies": true, "health.bindAddress": false, "metrics.secure": true, "inTree": true,
	} {
		if got := f.sets(path); got != want {
			t.Errorf("sets %s: %t", path, got)
		}
	}
	if (*file)(nil).sets("inTree") {
		t.Error("no file sets a field")
	}
}

// JSON is YAML.
func TestDecodeJSON(t *testing.T) {
	f, err := decode("x.json", []byte(`{"kind": "CoordinatorConfiguration", "apiVersion": "config.lease-coordinator.dev/v1alpha1", "dryRun": true}`))
	if err != nil || !f.says.DryRun {
		t.Error(f, err)
	}
}

func TestDecodeSaysWhatIsWrong(t *testing.T) {
	const (
		ours     = `apiVersion "config.lease-coordinator.dev/v1alpha1" and kind "CoordinatorConfiguration"`
		several  = "has several YAML documents where one is expected"
		duration = `: must be a duration such as "15s" or "1h30m"`
		whole    = ": must be a whole number of at most 32 bits"
	)
	for name, test := range map[string]struct{ content, fault string }{
		"empty":             {"", "is empty"},
		"comments only":     {"# nothing\n", "is empty"},
		"empty documents":   {"---\n---\n", "is empty"},
		"null":              {"null", "is empty"},
		"a word":            {"word", "must be a mapping with " + ours},
		"a list":            {"[]", "must be a mapping with " + ours},
		"no apiVersion":     {"kind: CoordinatorConfiguration", `has apiVersion "" and kind "CoordinatorConfiguration": must have ` + ours},
		"no kind":           {"apiVersion: config.lease-coordinator.dev/v1alpha1", `has apiVersion "config.lease-coordinator.dev/v1alpha1" and kind "": must have ` + ours},
		"another kind":      {"apiVersion: v1\nkind: ConfigMap\ndata: {}", `has apiVersion "v1" and kind "ConfigMap": must have ` + ours},
		"another version":   {"apiVersion: config.lease-coordinator.dev/v1\nkind: CoordinatorConfiguration", `has apiVersion "config.lease-coordinator.dev/v1" and kind "CoordinatorConfiguration": must have ` + ours},
		"kind is no string": {"apiVersion: 1\nkind: []", "must be a mapping with " + ours},

		"in a Markdown fence": {"```yaml\n" + header + "```\n",
			"yaml: found character that cannot start any token (it has a Markdown code fence: keep only the lines inside the fence)"},

		"two documents":           {header + "---\n" + header, several},
		"two, with a comment":     {header + "--- # second\n" + header, several},
		"two, the first is empty": {"---\n---\n" + header, several},
		"two, on one line":        {header + "--- {}\n", several},
		"second cannot be read":   {header + "---\na: {", "yaml: line 4: did not find expected node content"},

		"a tab":           {header + "\tdryRun: true", "yaml: line 3: found a tab character that violates indentation"},
		"not UTF-8":       {"\xff", "yaml: invalid leading UTF-8 octet"},
		"binary":          {"k8s\x00", "yaml: control characters are not allowed"},
		"infinite":        {header + "clientConnection: {qps: .inf}", "json: unsupported value: +Inf"},
		"a list as a key": {header + "[a]: b", `yaml: invalid map key: []interface {}{"a"}`},

		"duplicate keys": {header + "dryRun: true\ndryRun: false\nelection:\n  minTerm: 1s\n  minTerm: 2s",
			`yaml: line 4: key "dryRun" already set in map; line 7: key "minTerm" already set in map`},
		"duplicate keys in JSON": {`{"kind": "a", "kind": "b"}`, `yaml: line 1: key "kind" already set in map`},

		"unknown field":               {header + "election: {minTrem: 1s}", `unknown field "election.minTrem"`},
		"unknown field at the top":    {header + "elections: {}", `unknown field "elections"`},
		"unknown field in a list":     {header + "leaseStrategies: [{lease: a}, {leese: b}]", `unknown field "leaseStrategies[1].leese"`},
		"unknown by its case":         {header + "election: {MinTerm: 1s}", `unknown field "election.MinTerm"`},
		"unknown field, set to null":  {header + "elections: null", `unknown field "elections"`},
		"a key that is a number":      {header + "1: a", `unknown field "1"`},
		"a duration that is none":     {header + "election: {minTerm: soon}", "election.minTerm" + duration},
		"a duration without a unit":   {header + "election: {minTerm: 5}", "election.minTerm" + duration},
		"a duration that is too long": {header + "election: {minTerm: 9999999h}", "election.minTerm" + duration},
		"pointer to a duration":       {header + "leaderElection: {leaseDuration: [1s]}", "leaderElection.leaseDuration" + duration},
		"no number":                   {header + "clientConnection: {qps: fast}", "clientConnection.qps: must be a number of at most 32 bits"},
		"too large a number":          {header + "clientConnection: {qps: 1e39}", "clientConnection.qps: must be a number of at most 32 bits"},
		"no whole number":             {header + "clientConnection: {burst: 1.5}", "clientConnection.burst" + whole},
		"too large a whole number":    {header + "logging: {verbosity: 2147483648}", "logging.verbosity" + whole},
		"much too large":              {header + "logging: {verbosity: 99999999999999999999}", "logging.verbosity" + whole},
		"no boolean":                  {header + "dryRun: 'true'", "dryRun: must be true or false"},
		"no string":                   {header + "inTree: 7", "inTree: must be a string"},
		"no string in a list":         {header + "strategies: ['*', {}]", "strategies[1]: must be a string"},
		"no list":                     {header + "strategies: '*'", "strategies: must be a list"},
		"no mapping":                  {header + "election: 5s", "election: must be a mapping"},
		"no mapping in a list":        {header + "customStrategies: [a]", "customStrategies[0]: must be a mapping"},
	} {
		t.Run(name, func(t *testing.T) {
			f, err := decode("x.yaml", []byte(test.content))
			if want := `configuration file "x.yaml": ` + test.fault; err == nil || err.Error() != want {
				t.Errorf("got  %+v, %v\nwant %s", f, err, want)
			}
		})
	}
}

// The decoder reads a null as an empty value, which no list accepts.
func TestNullInAListIsRefused(t *testing.T) {
	for _, list := range []string{"namespaces", "strategies", "cordonTaints", "leaseStrategies", "adoptedLeases", "customStrategies"} {
		if _, err := load(t, header+"watchPods: true\n"+list+": [null]"); err == nil || !strings.Contains(err.Error(), list) {
			t.Errorf("%s: %v", list, err)
		}
	}
}

// An empty value is no value, as when a template leaves it out.
func TestNullIsTheDefault(t *testing.T) {
	got, err := decode("x.yaml", []byte(header+"dryRun:\nelection:\n  minTerm:\n  candidateTTL:\nleaderElection:\n  leaseDuration:\nmetrics:\n"))
	want, _ := decode("x.yaml", []byte(header))
	if err != nil || !equality.Semantic.DeepEqual(got.says, want.says) {
		t.Errorf("got %+v, %v", got, err)
	}
}

func TestRead(t *testing.T) {
	folder := t.TempDir()
	name := filepath.Join(folder, "x.yaml")
	if _, err := readFile(name); err == nil || err.Error() != `reading configuration file "`+name+`": no such file or directory` {
		t.Error(err)
	}
	if _, err := readFile(folder); err == nil || err.Error() != `reading configuration file "`+folder+`": is a directory` {
		t.Error(err)
	}
	for size, admitted := range map[int]bool{0: true, maxSize: true, maxSize + 1: false} {
		want := bytes.Repeat([]byte("#"), size)
		if err := os.WriteFile(name, want, 0o600); err != nil {
			t.Fatal(err)
		}
		got, err := readFile(name)
		switch {
		case admitted && (err != nil || !bytes.Equal(got, want)):
			t.Errorf("%d bytes: got %d, %v", size, len(got), err)
		case !admitted && (err == nil || err.Error() != `reading configuration file "`+name+`": more than 1048576 bytes`):
			t.Errorf("%d bytes: %v", size, err)
		}
	}
}

// escaped escapes the characters that JSON allows as they are, but YAML folds or refuses.
func escaped(content []byte) []byte {
	var b bytes.Buffer
	for _, r := range string(content) {
		if r < 0x7f || r > 0xffff {
			b.WriteRune(r)
		} else {
			fmt.Fprintf(&b, `\u%04x`, r)
		}
	}
	return b.Bytes()
}

// FuzzConfiguration decodes whatever a file may hold: what is accepted is the same when written and decoded again.
func FuzzConfiguration(f *testing.F) {
	for _, seed := range []string{
		"", "a: b", header, "---\n" + header + "---\n", header + "---\n" + header,
		header + "election: {minTerm: 1h, electionDuration: 500ms, candidateTTL: null}",
		header + "leaseStrategies: [{lease: 'kube-*/[a-z]*', strategy: x/A}]\nstrategies: ['*', -x/B]",
		header + "customStrategies:\n- name: x/A\n  eligible: |\n    candidate.name != \"a\"\n  prefer: [candidate.labels['x']]",
		header + "clientConnection: {qps: 1e3, burst: 0x10}\nlogging: {verbosity: -1, format: \"\\x85\"}",
		header + "metrics: &a {bindAddress: '0'}\nhealth: *a",
		header + "election: {<<: {minTerm: 5s}}", header + "dryRun: yes", header + "inTree: !!binary AAEC",
		`{"apiVersion":"config.lease-coordinator.dev/v1alpha1","kind":"CoordinatorConfiguration","dryRun":true}`,
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, content []byte) {
		first, err := decode("x.yaml", content)
		if err != nil {
			for line := range strings.SplitSeq(err.Error(), "\n") {
				if strings.Contains(line, "Go struct field") || strings.Contains(line, "Go value") {
					t.Errorf("names a Go type: %s", line)
				}
			}
			return
		}
		written, err := json.Marshal(first.says)
		if err != nil {
			t.Fatalf("writing %+v: %v", first.says, err)
		}
		written = escaped(written)
		second, err := decode("x.yaml", written)
		if err != nil {
			t.Fatalf("decoding again:\n%s\n%v", written, err)
		}
		if !equality.Semantic.DeepEqual(first.says, second.says) {
			t.Errorf("%+v\nbecame %+v\nby way of\n%s", first.says, second.says, written)
		}
	})
}
