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

package options

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/lease-coordinator/coordinator/api/v1alpha1"
	"github.com/lease-coordinator/coordinator/pkg/candidate"
)

// parse returns what the flags make of an environment that has a cluster in the kubeconfig.
func parse(t *testing.T, env map[string]string, args ...string) (candidate.Config, error) {
	t.Helper()
	t.Setenv("KUBERNETES_SERVICE_HOST", "")
	t.Setenv("KUBECONFIG", kubeconfig(t))
	var o Options
	flags := pflag.NewFlagSet("test", pflag.ContinueOnError)
	o.AddFlags(flags)
	if err := flags.Parse(args); err != nil {
		t.Fatal(err)
	}
	return o.Config("exec", func(name string) string { return env[name] })
}

func kubeconfig(t *testing.T) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "kubeconfig")
	content := `{apiVersion: v1, kind: Config, current-context: c, clusters: [{name: c, cluster: {server: "https://192.0.2.1"}}],
		contexts: [{name: c, context: {cluster: c, namespace: of-context}}]}`
	if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

func TestConfig(t *testing.T) {
	const s = time.Second
	pod := map[string]string{"POD_NAMESPACE": "of-pod", "POD_NAME": "web-0", "VERSION": "v1.4"}
	for _, test := range []struct {
		name string
		env  map[string]string
		args []string
		want candidate.Config // besides the defaults
	}{
		{"a name is enough", nil, []string{"--election=l"}, candidate.Config{Namespace: "of-context"}},
		{"in a Pod", pod, []string{"--election=l"}, candidate.Config{Namespace: "of-pod", Identity: "web-0"}},
		{"in another namespace", pod, []string{"--election=ns/l"}, candidate.Config{Namespace: "ns", Identity: "web-0"}},
		{"as in 2016", pod, []string{"--election=l", "--election-namespace=ns", "--id=me", "--ttl=20s", "--use-cluster-credentials=true"},
			candidate.Config{Namespace: "ns", Identity: "me", LeaseDuration: 20 * s, RenewDeadline: 10 * s, RetryPeriod: 5 * s}},
		{"the same namespace twice", nil, []string{"--election=ns/l", "--election-namespace=ns"}, candidate.Config{Namespace: "ns"}},
		{"ttl beside a duration of its own", nil, []string{"--election=l", "--ttl=20s", "--retry-period=3s"},
			candidate.Config{Namespace: "of-context", LeaseDuration: 20 * s, RenewDeadline: 10 * s, RetryPeriod: 3 * s}},
		{"versions", nil, []string{"--election=l", "--binary-version=1.3", "--emulation-version=1.2"},
			candidate.Config{Namespace: "of-context", BinaryVersion: "1.3", EmulationVersion: "1.2"}},
		{"a version from the environment", pod, []string{"--election=ns/l", "--id=a", "--version-from-env=VERSION"},
			candidate.Config{Namespace: "ns", Identity: "a", BinaryVersion: "v1.4"}},
		{"a version from the image", nil, []string{"--election=ns/l", "--version-from-image=r:5000/app:1.2-alpine"},
			candidate.Config{Namespace: "ns", BinaryVersion: "1.2.0+alpine"}},
		{"a short name of a strategy", nil, []string{"--election=ns/l", "--strategy=NewestBinaryVersion"},
			candidate.Config{Namespace: "ns", Strategy: "lease-coordinator.dev/NewestBinaryVersion"}},
		{"everything else", nil, []string{"--election=ns/l", "--strategy=a.b/C", "--label=a=b", "--label=c=d", "--lease-duration=40s",
			"--drain-limit=30s", "--fallback-after=-1s", "--health-url=http://localhost/healthz", "--health-period=1s"},
			candidate.Config{Namespace: "ns", Strategy: "a.b/C", Labels: map[string]string{"a": "b", "c": "d"}, LeaseDuration: 40 * s,
				DrainLimit: 30 * s, FallbackAfter: -s, HealthPeriod: s}},
	} {
		t.Run(test.name, func(t *testing.T) {
			got, err := parse(t, test.env, test.args...)
			if err != nil {
				t.Fatal(err)
			}
			if got.RestConfig.Host != "https://192.0.2.1" || !got.Logger.Enabled() || got.Logger.V(1).Enabled() {
				t.Errorf("API server %q, logger %+v", got.RestConfig.Host, got.Logger)
			}
			if (got.Healthy != nil) != (test.name == "everything else") {
				t.Errorf("a check of the health: %t", got.Healthy != nil)
			}
			got.RestConfig, got.Logger, got.Healthy = nil, test.want.Logger, nil
			want := test.want
			want.LeaseName = "l"
			want.Labels = labels.Merge(want.Labels, labels.Set{v1alpha1.WrapperLabel: "exec"})
			orElse(&want.BinaryVersion, "0.0.1")
			orElse(&want.LeaseDuration, 15*s)
			orElse(&want.RenewDeadline, 10*s)
			orElse(&want.RetryPeriod, 2*s)
			orElse(&want.HealthPeriod, 5*s)
			if !reflect.DeepEqual(got, want) {
				t.Errorf("got  %+v\nwant %+v", got, want)
			}
		})
	}
}

func orElse[T comparable](value *T, standard T) {
	if *value == *new(T) {
		*value = standard
	}
}

func TestFaults(t *testing.T) {
	const notAVersion = `not a version: at least major and minor are needed, as in "1.29"; give the version with --binary-version=1.2.3, or none at all`
	for _, test := range []struct {
		name string
		args []string
		want []string // beginnings of lines
	}{
		{"nothing", nil, []string{"--election=: the name of a Lease is required"}},
		{"no name", []string{"--election=ns/"}, []string{"--election=ns/: the name of a Lease is required"}},
		{"no namespace", []string{"--election=/l"}, []string{`--election=/l: the namespace "": `}},
		{"a bad name", []string{"--election=My_App"}, []string{`--election "My_App": a lowercase RFC 1123 subdomain must consist of`}},
		{"a bad namespace", []string{"--election=l", "--election-namespace=a.b"}, []string{`--election-namespace "a.b": `}},
		{"two namespaces", []string{"--election=a/l", "--election-namespace=b"},
			[]string{"--election=a/l and --election-namespace=b name different namespaces; leave out one"}},
		{"a bad identity", []string{"--election=l", "--id=a/b"}, []string{`--id "a/b": `}},
		{"a commit for a version", []string{"--election=l", "--binary-version=abc1234"}, []string{`--binary-version "abc1234": ` + notAVersion}},
		{"an empty version", []string{"--election=l", "--binary-version="}, []string{`--binary-version "": a version is required; give the version`}},
		{"no tag", []string{"--election=l", "--version-from-image=r:5000/app@sha256:00"},
			[]string{"--version-from-image=r:5000/app@sha256:00: the image has no tag; give the version with --binary-version"}},
		{"a tag that is no version", []string{"--election=l", "--version-from-image=app:7f3"},
			[]string{`--version-from-image=app:7f3: the tag "7f3": ` + notAVersion}},
		{"an unset variable", []string{"--election=l", "--version-from-env=NONE"}, []string{"--version-from-env=NONE: the variable is not set, or empty; "}},
		{"a variable that is no version", []string{"--election=l", "--version-from-env=WORD"}, []string{`--version-from-env=WORD: "Identity1": ` + notAVersion}},
		{"two versions", []string{"--election=l", "--binary-version=1.2", "--version-from-env=WORD"},
			[]string{"--binary-version=1.2, --version-from-env=WORD: use only one of these flags to set the version"}},
		{"emulation only", []string{"--election=l", "--emulation-version=1.2"}, []string{"--emulation-version=1.2: the program's own version is needed, too"}},
		{"emulation above the program's own", []string{"--election=l", "--emulation-version=1.3", "--binary-version=1.2"},
			[]string{`--emulation-version "1.3" must not be higher than --binary-version "1.2"`}},
		{"a name that is also a field's", []string{"--election=l", "--strategy=Identity"}, []string{`--strategy "Identity": must be`}},
		{"a bad label", []string{"--election=l", "--label=a b=c"}, []string{`--label: Invalid value: "a b": `}},
		{"a short lease", []string{"--election=l", "--lease-duration=10s"}, []string{"--lease-duration 10s must be longer than --renew-deadline 10s"}},
		{"a ttl that is no whole number", []string{"--election=l", "--ttl=1500ms"}, []string{"--ttl 1.5s must be a whole number of seconds"}},
		{"zero", []string{"--election=l", "--retry-period=0", "--ttl=0"}, []string{"--retry-period=0s: must not be zero", "--ttl=0s: must not be zero"}},
		{"no URL", []string{"--election=l", "--health-url=localhost:8080"},
			[]string{"--health-url=localhost:8080: must be a URL such as http://localhost:8080/healthz"}},
		{"a negative period", []string{"--election=l", "--health-period=-1s"}, []string{"--health-period -1s must be positive"}},
		{"no such kubeconfig", []string{"--election=l", "--kubeconfig=/none"}, []string{"--kubeconfig=/none: "}},
		{"all at once", []string{"--election=L", "--kubeconfig=/none", "--id=/", "--binary-version=x", "--strategy=x", "--lease-duration=1s"},
			[]string{"--kubeconfig=/none: ", `--election "L"`, `--id "/"`, `--binary-version "x"`, `--strategy "x"`, "--lease-duration 1s"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			_, err := parse(t, map[string]string{"WORD": "Identity1"}, test.args...)
			if err == nil {
				t.Fatal("accepted")
			}
			lines := strings.Split(err.Error(), "\n")
			if len(lines) != len(test.want) {
				t.Fatalf("%d faults, not %d:\n%s", len(lines), len(test.want), err)
			}
			for i, line := range lines {
				if !strings.HasPrefix(line, test.want[i]) {
					t.Errorf("got  %s\nwant %s", line, test.want[i])
				}
			}
		})
	}
}

func TestNoCluster(t *testing.T) {
	t.Setenv("KUBERNETES_SERVICE_HOST", "")
	t.Setenv("KUBECONFIG", filepath.Join(t.TempDir(), "none"))
	var o Options
	o.AddFlags(pflag.NewFlagSet("test", pflag.ContinueOnError))
	o.election = "ns/l"
	_, err := o.Config("exec", os.Getenv)
	if want := "finding the API server: not running in a Pod, and there is no kubeconfig; give one with --kubeconfig"; err == nil || err.Error() != want {
		t.Errorf("got  %v\nwant %s", err, want)
	}
	t.Setenv("KUBERNETES_SERVICE_HOST", "192.0.2.1")
	t.Setenv("KUBERNETES_SERVICE_PORT", "443")
	if _, err = o.Config("exec", os.Getenv); err == nil || !strings.Contains(err.Error(), "automountServiceAccountToken") {
		t.Error(err)
	}
}

func TestPodNamespace(t *testing.T) {
	file := filepath.Join(t.TempDir(), "namespace")
	env := map[string]string{}
	getenv := func(name string) string { return env[name] }
	if got := podNamespace(getenv, file); got != "" {
		t.Errorf("without a Pod: %q", got)
	}
	if err := os.WriteFile(file, []byte("of-file\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if got := podNamespace(getenv, file); got != "of-file" {
		t.Errorf("with a service account: %q", got)
	}
	env["POD_NAMESPACE"] = "of-env"
	if got := podNamespace(getenv, file); got != "of-env" {
		t.Errorf("with both: %q", got)
	}
}
