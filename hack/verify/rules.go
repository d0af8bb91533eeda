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

// This file is all there is to change when a rule changes. The checks in the other files only apply it.

// room is a folder of this module with the packages in it and below it, unless they have a room of their own.
type room struct {
	folder string
	why    string
	// only, if given, is all that it may import, and what is below that. Otherwise the house's order says it.
	only []string
}

// house is this module from the roof down. A package may import those of the rooms below its own. A package without a room is an
// error, so that a new one gets its place on purpose; a room may be empty. Test files may import what they like.
var house = []room{
	{"hack/docs", "it writes down what is defined there, and what the tests tell", []string{"internal/inspect/doctor/checks", "internal/election", "internal/telemetry", "test/e2e/compatibility"}},
	{"hack/verify", "it asks whether the flags in config/ exist, and knows nothing else of the product but its names", []string{"api", "hack/internal", "internal/config"}},
	{"hack/chart", "it asks what a configuration file may have, and knows nothing else of the product", []string{"api/config", "hack/internal"}},
	{"hack", "tools of the repository are apart from the product", []string{"hack/internal"}},
	{"test", "it drives the real code; no product code may import it", nil},
	{"test/simulation", "it drives the real code; no product code may import it", nil},
	{"examples", "they show what other people's programs can do", []string{"api", "pkg"}},

	{"cmd", "streams in, exit code out; nothing else", []string{"internal/cli", "internal/console", "internal/coordinator", "internal/agent"}},
	{"internal/agent", "it makes candidates of programs that know nothing of elections, by the library alone",
		[]string{"api", "pkg", "internal/console", "internal/version"}},
	{"internal/cli", "programs that run no coordinator offer these commands, too", nil},
	{"internal/coordinator", "it wires, and is what cmd calls", nil},
	{"internal/controller/history", "it writes down who led, and no election depends on it", []string{"api", "internal/election", "internal/kube/leaseapi", "internal/protocol"}},
	{"internal/cli/fencingpolicy", "it writes policies, and knows neither clusters nor elections", []string{"api"}},
	{"internal/coordinator/leaderlock", "it decides which coordinator is active, and knows nothing of what that one does", []string{"api", "internal/telemetry"}},
	{"internal/controller", "it feeds the ledger, and carries out what comes of that", nil},
	{"internal/inspect/doctor", "it asks a cluster and says what was found; it decides nothing and stores nothing", nil},
	{"internal/inspect/explain", "it tells what election decides, of objects that anybody may have read", nil},
	{"internal/inspect/doctor/checks", "facts in, findings out", nil},
	{"internal/config", "it says what the coordinator is told, and knows nothing of how that is done", nil},
	{"internal/coordinator/capabilities", "it finds out what an API server does; others work by that", nil},
	{"internal/telemetry", "it describes decisions and takes none", nil},
	{"internal/election/ledger", "it gathers what election decides on, for whoever watches a cluster, or plays one", nil},
	{"internal/election", "every rule of the protocol is here, and runs without a cluster", []string{"api", "internal/protocol", "internal/strategy"}},
	{"internal/kube/leaseapi", "it hides the cluster's flavour and decides nothing", nil},

	{"pkg/candidate", "the library and the coordinator share the protocol only", []string{"api", "internal/candidacy", "internal/kube/discovery", "internal/protocol", "pkg/fencing"}},
	{"internal/kube/discovery", "it reads clusters for all who need it, candidates in other people's programs too", nil},
	{"internal/coordinator/transport", "it knows nothing of what requests are for", nil},
	{"internal/kube/rbac", "it says what a coordinator must be allowed to do, for the coordinator and for whoever checks one", nil},
	{"internal/console", "it runs commands, whatever they do", nil},
	{"internal/version", "it says which build this is", nil},

	{"internal/kube/sharding", "it says which namespaces are whose, and nothing of what is in them", []string{}},
	{"internal/strategy", "a strategy sees candidates and nothing else", []string{"api"}},
	{"internal/candidacy", "a candidate's state machine knows nothing of the coordinator", nil},
	{"internal/protocol", "both cores agree on it", nil},
	{"pkg/fencing", "receivers of a leader's actions import it", nil},
	{"api/config", "it is the form of a file; what the file means is for the coordinator to say", nil},
	{"api", "candidates in other people's programs import it", nil},
}

// reservation is of functions and types that only some packages may use or write down, besides those that they are of.
type reservation struct {
	names []string
	to    []string
	why   string
}

// reserved keeps decisions in the cores, and what they depend on in the ledger: the simulation, explanations and doctor run the
// same code as the coordinator, or they would prove and tell something else.
var reserved = []reservation{
	{[]string{"internal/election.Decide"}, []string{"internal/election/ledger", "test/simulation"}, "the ledger asks for decisions"},
	{[]string{"internal/election.Decision", "internal/candidacy.StartWork", "internal/candidacy.WriteLease", "internal/candidacy.WriteRegistration"},
		nil, "only the cores decide"},
	{[]string{"internal/election.Snapshot", "internal/election.Candidate", "internal/election.Observations", "internal/election.CandidateObservations",
		"internal/election.Appointment"}, []string{"internal/election/ledger"}, "the ledger says what a decision depends on"},
}

// otherModules are all the modules, besides this one and the standard library, that the packages of a folder may import.
// Who imports an API takes all of them along.
var otherModules = map[string][]string{
	"api/v1alpha1":            {"k8s.io/api", "k8s.io/apimachinery"},
	"internal/kube/discovery": {"k8s.io/api", "k8s.io/apimachinery", "k8s.io/client-go"},
	"pkg/fencing":             {"k8s.io/apimachinery"},
}

// A program that imports the library gets no more modules than one that has the controllerImports alone.
var (
	library           = modulePath + "/pkg/candidate"
	controllerImports = []string{"k8s.io/api/coordination/v1", "k8s.io/client-go/kubernetes", "sigs.k8s.io/controller-runtime"}
	controllerModules = []string{"k8s.io/api", "k8s.io/client-go", "sigs.k8s.io/controller-runtime"}
)

// graphOnly are modules that our go.mod names and an importer's never does, and why they are there.
var graphOnly = map[string]string{
	"github.com/cockroachdb/datadriven":      "scenario files of the tests",
	"github.com/lib/pq":                      "tests write to PostgreSQL",
	"github.com/mattn/go-sqlite3":            "tests write to SQLite",
	"pgregory.net/rapid":                     "property tests",
	"sigs.k8s.io/kustomize/api":              "tests render config/",
	"sigs.k8s.io/kustomize/kyaml":            "of kustomize",
	"github.com/go-errors/errors":            "of kustomize",
	"github.com/monochromegane/go-gitignore": "of kustomize",
	"github.com/xlab/treeprint":              "of kustomize",
}

// purePackages compute: snapshot in, decision out. They own no client, clock, random source or goroutine, which
// is what lets the controller, the simulation and an explanation run the very same code. Their test files are free.
var purePackages = []string{
	"internal/kube/rbac",
	"internal/candidacy",
	"internal/inspect/doctor/checks",
	"internal/election",
	"internal/election/ledger",
	"internal/protocol",
	"internal/strategy",
}

// impureImports are not for pure packages, nor are the packages below them.
var impureImports = map[string]string{
	"crypto/rand":                    "same input, same output",
	"github.com/go-logr/logr":        "no logger: the decision's sentence says it",
	"k8s.io/client-go":               "no client",
	"k8s.io/component-base":          "no logger, no metrics: decorators measure",
	"k8s.io/klog":                    "no logger: the decision's sentence says it",
	"k8s.io/utils/clock":             "now is an argument",
	"log":                            "no logger: the decision's sentence says it",
	"math/rand":                      "same input, same output",
	"net":                            "no network",
	"os":                             "no environment",
	"sigs.k8s.io/controller-runtime": "no client",
	"sync":                           "no goroutine, so nothing to guard",
	"syscall":                        "no environment",
}

// clockCalls are the functions of package time that read a clock or wait for it.
var clockCalls = map[string]bool{
	"After": true, "AfterFunc": true, "NewTicker": true, "NewTimer": true, "Now": true,
	"Since": true, "Sleep": true, "Tick": true, "Until": true,
}

// orderedMark, with a reason after it, on the line of a loop over a map or on the one above, says that the
// order of the map's keys cannot be seen in the result.
const orderedMark = "//ordered:"

// allowedSleeps are the test files that may call time.Sleep, and why. A sleep makes a test slow, or flaky, or
// both; wait for what is waited for, or use testing/synctest.
var allowedSleeps = map[string]string{}

// largestFile is more than anybody writes by hand: what is bigger was built, and forgotten.
const largestFile = 512 << 10

// bannedPackageNames say nothing about what is in the package.
var bannedPackageNames = map[string]bool{
	"base": true, "common": true, "helper": true, "helpers": true, "lib": true, "misc": true,
	"shared": true, "util": true, "utils": true,
}
