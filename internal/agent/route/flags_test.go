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

package route

import (
	"strings"
	"testing"

	"github.com/spf13/pflag"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/client-go/rest"

	"github.com/lease-coordinator/coordinator/pkg/candidate"
)

var inPod = map[string]string{"POD_NAME": "web-1", "POD_UID": "uid-1", "POD_IPS": "10.0.0.1,fd00::1"}

func router(t *testing.T, env map[string]string, args ...string) (*Router, error) {
	t.Helper()
	var f Flags
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	f.AddFlags(flags)
	if err := flags.Parse(args); err != nil {
		t.Fatal(err)
	}
	return f.Router(candidate.Config{RestConfig: &rest.Config{}, Namespace: "ns", LeaseName: "web"}, func(name string) string { return env[name] })
}

func TestFaults(t *testing.T) {
	for _, test := range []struct {
		name string
		env  map[string]string
		args []string
		// want are parts of the error; none for valid flags.
		want []string
	}{
		{"none", nil, nil, nil},
		{"a Service", inPod, []string{"--service=web"}, nil},
		{"a Service with a port", inPod, []string{"--service=web:8080"}, nil},
		{"a Service with named ports", inPod, []string{"--service=web:http=8080,metrics=9090"}, nil},
		{"the highest port", inPod, []string{"--service=web:65535"}, nil},
		{"a port above that", inPod, []string{"--service=web:65536"}, []string{"--service=web:65536: ", `port "65536"`, "between 1 and 65535"}},
		{"no number", inPod, []string{"--service=web:http"}, []string{"--service=web:http: ", `port "http"`, "number"}},
		{"an empty port", inPod, []string{"--service=web:"}, []string{"--service=web:: ", `port ""`}},
		{"a port's name that is none", inPod, []string{"--service=web:H=1"}, []string{`port "H=1"`, "lowercase"}},
		{"two ports without names", inPod, []string{"--service=web:1,2"}, []string{`port "2"`, "name of its own"}},
		{"two ports of one name", inPod, []string{"--service=web:a=1,a=2"}, []string{`port "a=2"`, "name of its own"}},
		{"a Service's name that is none", inPod, []string{"--service=Web"}, []string{"--service=Web: ", "lowercase"}},
		{"no address", nil, []string{"--service=web"}, []string{"--service=web: ", "POD_IPS", "status.podIPs"}},
		{"the older variable", map[string]string{"POD_IP": "10.0.0.1"}, []string{"--service=web"}, nil},
		{"an address that is none", map[string]string{"POD_IPS": "10.0.0"}, []string{"--service=web"}, []string{`POD_IPS "10.0.0"`}},
		{"a label", inPod, []string{"--leader-label=example.com/leader=true"}, nil},
		{"a label without a value", inPod, []string{"--leader-label=leader="}, nil},
		{"a key alone", inPod, []string{"--leader-label=leader"}, []string{"--leader-label=leader: ", "KEY=VALUE"}},
		{"a value that is none", inPod, []string{"--leader-label=a=b/c"}, []string{"--leader-label=a=b/c: ", "valid label"}},
		{"no Pod", nil, []string{"--leader-label=a=b"}, []string{"--leader-label=a=b: ", "POD_NAME", "POD_UID"}},
		{"all faults at once", inPod, []string{"--service=A", "--leader-label=b"}, []string{"--service=A: ", "--leader-label=b: "}},
	} {
		t.Run(test.name, func(t *testing.T) {
			r, err := router(t, test.env, test.args...)
			if len(test.want) == 0 {
				if err != nil || len(r.signs) < len(test.args) {
					t.Errorf("%+v, %v", r, err)
				}
				return
			}
			if err == nil {
				t.Fatal("accepted")
			}
			for _, part := range test.want {
				if !strings.Contains(err.Error(), part) {
					t.Errorf("%q is not in: %v", part, err)
				}
			}
		})
	}
}

func TestPorts(t *testing.T) {
	_, ports, err := parseService("web:http=8080,metrics=9090")
	if err != nil {
		t.Fatal(err)
	}
	want := []discoveryv1.EndpointPort{
		{Name: new("http"), Port: new(int32(8080))},
		{Name: new("metrics"), Port: new(int32(9090))},
	}
	if !equality.Semantic.DeepEqual(ports, want) {
		t.Errorf("%v, want %v", ports, want)
	}
}
