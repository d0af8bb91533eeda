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

package cli

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/lease-coordinator/coordinator/internal/cli/cmdbase"
	"github.com/lease-coordinator/coordinator/internal/inspect/snapshot"
)

// TestDumpsOfAllSorts: what people save with kubectl and other programs, and where they find it.
func TestDumpsOfAllSorts(t *testing.T) {
	for name, args := range map[string][]string{
		"times_without_fraction.txt":  {"-f", "testdata/dumps/times_without_fraction.yaml"},
		"times_unquoted.txt":          {"-f", "testdata/dumps/times_unquoted.yaml"},
		"times_of_python.txt":         {"-f", "testdata/dumps/times_of_python.yaml"},
		"lists_of_one_kind.txt":       {"-f", "testdata/dumps/lists_of_one_kind.yaml"},
		"control_characters.txt":      {"-f", "testdata/dumps/control_characters.json"},
		"control_characters.json":     {"-f", "testdata/dumps/control_characters.json", "-o=json"},
		"control_characters.yaml.txt": {"-f", "testdata/dumps/control_characters.json", "-o=yaml"},
	} {
		t.Run(name, func(t *testing.T) {
			golden(t, filepath.Join("testdata", "dumps", "golden", name), append([]string{"explain"}, args...)...)
		})
	}
}

// TestDumpsInOtherForms: one dump, in whatever form it comes, is one dump.
func TestDumpsInOtherForms(t *testing.T) {
	content, err := os.ReadFile("testdata/dumps/lists_of_one_kind.yaml")
	if err != nil {
		t.Fatal(err)
	}
	want, err := os.ReadFile("testdata/dumps/golden/lists_of_one_kind.txt")
	if err != nil {
		t.Fatal(err)
	}
	inUTF16 := func(order binary.AppendByteOrder, text string) []byte {
		var b []byte
		for _, unit := range utf16.Encode([]rune(text)) {
			b = order.AppendUint16(b, unit)
		}
		return b
	}
	text, folder := string(content), t.TempDir()
	withBreaks := strings.ReplaceAll(text, "\n", "\r\n")
	args := map[string][]string{
		"two files": {
			"-f", "testdata/dumps/must-gather/cluster/openshift-kube-scheduler/leases.yaml",
			"-f", "testdata/dumps/must-gather/cluster/openshift-kube-scheduler/leasecandidates.yaml",
		},
		"a folder with other things": {"-f", "testdata/dumps/must-gather"},
	}
	for name, form := range map[string][]byte{
		"a byte order mark":    []byte("\ufeff" + withBreaks),
		"PowerShell's":         inUTF16(binary.LittleEndian, "\ufeff"+withBreaks),
		"UTF-16, big end":      inUTF16(binary.BigEndian, "\ufeff"+text),
		"a warning before it":  []byte("Warning: coordination.k8s.io/v1beta1 LeaseCandidate is deprecated in v1.36+, unavailable in v1.39+\n" + text),
		"joined to itself":     []byte("\ufeff" + text + "---\n\ufeff" + text),
		"appended to itself":   []byte(strings.Repeat(regexp.MustCompile(`(?m)^(#.*|---)\n`).ReplaceAllString(text, ""), 2)),
		"an older copy behind": []byte(text + "---\n" + strings.ReplaceAll(text, "2022-02-09T18", "2022-02-09T17")),
	} {
		file := filepath.Join(folder, name)
		if err := os.WriteFile(file, form, 0o600); err != nil {
			t.Fatal(err)
		}
		args[name] = []string{"-f", file}
	}
	for name, args := range args {
		t.Run(name, func(t *testing.T) {
			var stdout, stderr bytes.Buffer
			if code := run(t.Context(), append([]string{"explain"}, args...), &stdout, &stderr); code != 0 || stderr.Len() > 0 || !bytes.Equal(stdout.Bytes(), want) {
				t.Errorf("exit code %d\n%s\n%s", code, &stderr, &stdout)
			}
		})
	}
}

// TestNoDumps: input that is not a dump, or has no candidate, is refused, with what was read and what was expected.
func TestNoDumps(t *testing.T) {
	steady, err := os.ReadFile("testdata/explain/steady.yaml")
	if err != nil {
		t.Fatal(err)
	}
	read := func(name string) string {
		content, err := os.ReadFile(filepath.Join("testdata", "dumps", name))
		if err != nil {
			t.Fatal(err)
		}
		return string(content)
	}
	var compressed bytes.Buffer
	w := gzip.NewWriter(&compressed)
	if _, err := w.Write(steady); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	lease, _, _ := strings.Cut(string(steady), "- apiVersion: coordination.k8s.io/v1beta1")
	for name, test := range map[string]struct {
		content string
		want    []string
	}{
		"nothing":           {"", []string{"it holds nothing"}},
		"blanks":            {"\n---\n\n", []string{"it holds nothing"}},
		"describe":          {read("describe.txt"), []string{"it has no kind", "'kubectl describe'"}},
		"a table":           {"NAMESPACE     NAME             HOLDER   AGE\nkube-system   kube-scheduler   n1       3d\n", []string{"a table"}},
		"a message":         {"Error from server (Forbidden): leases.coordination.k8s.io is forbidden\n", []string{"a message of kubectl"}},
		"compressed":        {compressed.String(), []string{"has to be unpacked"}},
		"an archive":        {"dumps/\x00\x00\x000000755\x00", []string{"has to be unpacked"}},
		"tabs":              {"apiVersion: v1\nkind: List\nitems:\n\t- kind: Lease\n", []string{"indented by tabs"}},
		"UTF-16, no mark":   {strings.Join(strings.Split(string(steady), ""), "\x00") + "\x00", []string{"UTF-16 with a byte order mark"}},
		"lone CRs":          {strings.ReplaceAll(string(steady)+"---\n"+string(steady), "\n", "\r"), []string{"a carriage return alone"}},
		"joined by hand":    {"kind: List\napiVersion: v1\nitems: []\n" + string(steady), []string{`key "apiVersion" already set`, "put a line with '---' between them"}},
		"joined marks":      {strings.Repeat("\ufeff"+read("control_characters.json"), 2), []string{"joined with their byte order marks"}},
		"shortened":         {string(steady) + "...\n" + string(steady), []string{"shortened with '...'"}},
		"a fence":           {"```yaml\n" + string(steady) + "```\n", []string{"Markdown code fence"}},
		"a fence in prose":  {"Here it is:\r\r~~~\r" + string(steady) + "~~~\r", []string{"Markdown code fence"}},
		"a closing fence":   {string(steady) + "```\n", []string{"Markdown code fence"}},
		"JSON in a fence":   {"```json\n" + read("control_characters.json") + "\n```", []string{"Markdown code fence"}},
		"a prompt":          {"$ kubectl get leases -o yaml\n" + string(steady), []string{"a shell's prompt"}},
		"no-break spaces":   {strings.ReplaceAll(string(steady), "  ", "\u00a0\u00a0"), []string{"non-breaking spaces"}},
		"cut off":           {string(steady[:len(steady)*2/3]), []string{"document 1"}},
		"cut off at a line": {string(steady[:bytes.LastIndex(steady, []byte("kind: List"))]), []string{"was it cut off?"}},
		"JSON cut off":      {`{"apiVersion":"v1","kind":"List","items":[{"apiVersion"`, []string{"document 1"}},
		"leases alone":      {lease + "kind: List\n", []string{"it holds 1 Lease, 1 List"}},
		"other objects":     {"apiVersion: v1\nkind: Pod\nmetadata: {name: p}\n", []string{"it holds 1 Pod"}},
		"v1alpha1":          {read("v1alpha1.yaml"), []string{"host-a_0b7c is of coordination.k8s.io/v1alpha1"}},
		"v1alpha1, no time": {read("v1alpha1_without_times.yaml"), []string{"kube-controller-manager is of coordination.k8s.io/v1alpha1"}},
		"no lease's name":   {read("without_lease_name.yaml"), []string{"some-custom-controller-0001a names no lease"}},
	} {
		t.Run(name, func(t *testing.T) {
			file := filepath.Join(t.TempDir(), "dump")
			if err := os.WriteFile(file, []byte(test.content), 0o600); err != nil {
				t.Fatal(err)
			}
			for _, args := range [][]string{{"explain", "-f", file}, {"plan", "-f", file, "n1=1.38.0"}} {
				var stdout, stderr bytes.Buffer
				if code := run(t.Context(), args, &stdout, &stderr); code != cmdbase.ExitFailed || stdout.Len() > 0 {
					t.Errorf("%s: exit code %d\n%s", args[0], code, &stdout)
				}
				for _, want := range append(test.want, "expected what '"+snapshot.DumpCommand+"'") {
					if !strings.Contains(stderr.String(), want) {
						t.Errorf("%s does not say %q:\n%s", args[0], want, &stderr)
					}
				}
			}
		})
	}
}

// TestUnreadableCandidate: in a cluster, too, an object that cannot be read affects no others.
func TestUnreadableCandidate(t *testing.T) {
	steady, err := os.ReadFile("testdata/explain/steady.yaml")
	if err != nil {
		t.Fatal(err)
	}
	const broken = "items:\n- {apiVersion: coordination.k8s.io/v1beta1, kind: LeaseCandidate, metadata: {name: odd, namespace: kube-system}, " +
		"spec: {leaseName: kube-controller-manager, renewTime: soon}}\n"
	dump := filepath.Join(t.TempDir(), "dump.yaml")
	if err := os.WriteFile(dump, bytes.Replace(steady, []byte("items:\n"), []byte(broken), 1), 0o600); err != nil {
		t.Fatal(err)
	}
	want := goldenWithLock(t, "steady.json")
	server := newAPIServer(t, dump, false, true)
	var stdout, stderr bytes.Buffer
	code := run(t.Context(), []string{"explain", "-o=json", "--now=2026-03-02T10:00:00Z", "--kubeconfig=" + server.kubeconfig(t, "kube-system")}, &stdout, &stderr)
	if code != 0 || !bytes.Equal(stdout.Bytes(), want) || !strings.HasPrefix(stderr.String(), "warning: LeaseCandidate kube-system/odd: parsing time") {
		t.Errorf("exit code %d\n%s\n%s", code, &stderr, &stdout)
	}
}

// TestFolderWithUnreadableFile: one truncated file does not hide the others.
func TestFolderWithUnreadableFile(t *testing.T) {
	steady, err := os.ReadFile("testdata/explain/steady.yaml")
	if err != nil {
		t.Fatal(err)
	}
	folder := t.TempDir()
	for name, content := range map[string][]byte{"all.yaml": steady, "again.yml": steady[:len(steady)/2], "log.txt": []byte("coordination.k8s.io: [")} {
		if err := os.WriteFile(filepath.Join(folder, name), content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile("testdata/explain/golden/steady.txt")
	if err != nil {
		t.Fatal(err)
	}
	var stdout, stderr bytes.Buffer
	code := run(t.Context(), []string{"explain", "-f", folder}, &stdout, &stderr)
	if code != 0 || !bytes.Equal(stdout.Bytes(), want) || !strings.HasPrefix(stderr.String(), "warning: "+folder+"/again.yml: ") || strings.Count(stderr.String(), "\n") != 1 {
		t.Errorf("exit code %d\n%s\n%s", code, &stderr, &stdout)
	}
}
