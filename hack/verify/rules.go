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

// This file is all there is to change when a rule changes. The checks in the other files only apply it. The rules for
// imports and clocks are in layers.yaml.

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
	{decisionTypes, nil, "only the cores decide"},
	{[]string{"internal/election.Snapshot", "internal/election.Candidate", "internal/election.Observations", "internal/election.CandidateObservations"},
		[]string{"internal/election/ledger"}, "the ledger says what a decision depends on"},
	{[]string{"internal/protocol.Appointment", "internal/protocol.Status"}, []string{"internal/election"}, "the tracker says which phase a lease is in"},
}

// Outside the package that declares them, no code may modify a field of the decisionTypes, except for the modifiableFields.
var (
	decisionTypes = []string{"internal/election.Decision", "internal/candidacy.StartWork", "internal/candidacy.WriteLease", "internal/candidacy.WriteRegistration"}
	// modifiableFields lists, by folder, the fields whose modification changes no decision.
	modifiableFields = map[string][]string{
		// The ledger schedules the next decision, and splits a decision to collect into one task for each dead candidate.
		"internal/election/ledger": {"internal/election.Decision.RevisitAt", "internal/election.Decision.Dead"},
		// The simulation describes the creation of an empty Lease to its invariants as an offer. Nothing executes that copy.
		"test/simulation": {"internal/election.Decision.Action"},
	}
)

// A program that imports the library gets no more modules than one that has the controllerImports alone.
var (
	library           = modulePath + "/pkg/candidate"
	controllerImports = []string{"k8s.io/api/coordination/v1", "k8s.io/client-go/kubernetes", "sigs.k8s.io/controller-runtime"}
	controllerModules = []string{"k8s.io/api", "k8s.io/client-go", "sigs.k8s.io/controller-runtime"}
)

// alsoRequired is the exception. The library ranks candidates with the coordinator's own code, which compares versions with this
// module. It must be one that controller-runtime brings into the program's module graph anyway.
const alsoRequired = "github.com/blang/semver/v4"

// ofNewerReleases come with a later release of a module that the program has anyway, and are listed with that module.
var ofNewerReleases = map[string]string{"github.com/pandatix/go-abnf": "github.com/prometheus/common"}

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
	"k8s.io/cli-runtime":                     "flags and printers of leasectl",
	"github.com/liggitt/tabwriter":           "of cli-runtime",
	"github.com/moby/term":                   "of cli-runtime",
	"github.com/Azure/go-ansiterm":           "of cli-runtime",
	"go.opentelemetry.io/otel/log":           "of the OpenTelemetry release that mends GO-2026-6974",
	"github.com/cenkalti/backoff/v7":         "of OpenTelemetry's exporter",
}

// purePackages compute: snapshot in, decision out. They own no client, clock, random source or goroutine, which
// is what lets the controller, the simulation and an explanation run the very same code. Their test files are free.
var purePackages = []string{
	"internal/kube/rbac",
	"internal/candidacy",
	"internal/inspect/doctor/checks",
	"internal/inspect/report",
	"internal/inspect/status",
	"internal/election",
	"internal/podcandidate",
	"internal/podinfo",
	"internal/protocol",
	"internal/standing",
	"internal/strategy",
}

// orderedMark, with a reason after it, on the line of a loop over a map or on the one above, says that the
// order of the map's keys cannot be seen in the result.
const orderedMark = "//ordered:"

// largestFile is more than anybody writes by hand: what is bigger was built, and forgotten.
const largestFile = 512 << 10

// bannedPackageNames say nothing about what is in the package.
var bannedPackageNames = map[string]bool{
	"base": true, "common": true, "helper": true, "helpers": true, "lib": true, "misc": true,
	"shared": true, "util": true, "utils": true,
}
