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
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/lease-coordinator/coordinator/internal/inspect/doctor"
	"github.com/lease-coordinator/coordinator/internal/inspect/doctor/checks"
)

func findingsOf(t *testing.T, result commandResult) []checks.Finding {
	t.Helper()
	var report doctor.Report
	if err := json.Unmarshal([]byte(result.stdout), &report); err != nil {
		t.Fatalf("no report (%v): %+v", err, result)
	}
	return report.Findings
}

func isUnchecked(f checks.Finding) bool { return f.Severity == checks.Unchecked }

// Each request takes a second, so the seconds count the requests that wait for one another.
func TestRequestsThatWaitForOneAnother(t *testing.T) {
	const mostInFlight = 40
	for name, test := range map[string]struct {
		namespaces, unrelatedPods int
		outage                    bool
		// rounds has the limit for each command line.
		rounds map[string]int
	}{
		"ten adopted namespaces": {namespaces: 10, rounds: map[string]int{
			"doctor -o json": 10, "list -A": 9, "explain -A": 9, "explain team-0/operator": 11, "drain a --yes --wait=false": 13,
		}},
		"forty adopted namespaces": {namespaces: 40, rounds: map[string]int{
			"doctor -o json": 11, "list -A": 10, "explain -A": 10, "explain team-0/operator": 11, "drain a --yes --wait=false": 18,
		}},
		"forty adopted namespaces among many other Pods": {namespaces: 40, unrelatedPods: 2000, rounds: map[string]int{"doctor -o json": 13, "list -A": 12}},
		"two hundred adopted namespaces":                 {namespaces: 200, rounds: map[string]int{"doctor -o json": 11, "list -A": 10}},
		"forty adopted namespaces whose Pods are gone":   {namespaces: 40, outage: true, rounds: map[string]int{"doctor -o json": 20, "list -A": 19}},
	} {
		for commandLine, limit := range test.rounds {
			t.Run(name+"/"+commandLine, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					s := newSlowServer(t, time.Second)
					for i := range test.namespaces {
						s.addAdopted(fmt.Sprint("team-", i), !test.outage)
					}
					for i := range test.unrelatedPods {
						s.addPod(fmt.Sprint("team-", i%50), fmt.Sprint("web", i), "b")
					}
					result := s.run(t, commandLine)
					rounds := int(result.took / time.Second)
					t.Logf("%d requests in %d rounds, at most %d at once", len(s.requests), rounds, s.mostInFlight)
					if rounds > limit || s.mostInFlight > mostInFlight {
						t.Errorf("want at most %d rounds, and %d requests at once", limit, mostInFlight)
					}
					if test.unrelatedPods > 0 && s.podsSent > 2*test.namespaces+1 {
						t.Errorf("%d Pods were transferred, although only %d are candidates", s.podsSent, 2*test.namespaces)
					}
					if !strings.HasPrefix(commandLine, "doctor") {
						if result.code != 0 || result.stderr != "" && !test.outage {
							t.Errorf("%+v", result)
						}
						return
					}
					vacant := 0
					for _, f := range findingsOf(t, result) {
						if f.Outcome == "lease-vacant" {
							vacant++
						} else if isUnchecked(f) || f.Severity == checks.Error {
							t.Errorf("found %+v", f)
						}
					}
					if test.outage && vacant != test.namespaces || !test.outage && vacant != 0 {
						t.Errorf("%d leases have no leader", vacant)
					}
				})
			})
		}
	}
}

// Only their Pods say where these candidates run.
func TestDrainLocatesCandidatesConcurrently(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSlowServer(t, time.Second)
		for i := range 40 {
			s.addRegistered(fmt.Sprint("team-", i))
		}
		if result := s.run(t, "drain a --dry-run"); result.code != 0 || result.stderr != "" || result.took > 15*time.Second {
			t.Errorf("%+v", result)
		}
	})
}

// The in-tree lock is found missing at once. That must not become an error when another request runs out of time.
func TestListDoesWithoutTheSteeringBinding(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSlowServer(t, time.Millisecond)
		s.addAdopted("shop", true)
		s.hangs = func(r *http.Request) bool { return strings.Contains(r.URL.Path, "validatingadmissionpolicybindings") }
		if result := s.run(t, "list -A"); result.code != 0 || !strings.Contains(result.stdout, "shop") {
			t.Errorf("%+v", result)
		}
	})
}

// newTroubledServer returns a server with a healthy lease, and one of each kind without a leader.
func newTroubledServer(t *testing.T, delay time.Duration) *slowServer {
	t.Helper()
	s := newSlowServer(t, delay)
	s.addAdopted("healthy", true)
	s.addAdopted("gone", false)
	s.addRegistered("stuck")
	return s
}

var durations = regexp.MustCompile(`[0-9][0-9.hm]* ?(s|ms|m|min|h)\b`)

// namesTheDelay matches the advice, or else what doctor says about writes that take longer than reads, which more time would not help.
var namesTheDelay = regexp.MustCompile(`--request-timeout|a dry run in time|access reviews too slowly`)

// claimOf returns what a finding says, apart from durations.
func claimOf(f checks.Finding) string {
	return fmt.Sprint(f.Check, " ", f.Severity, " ", f.Outcome, " ", f.Object, ": ", durations.ReplaceAllString(f.Found, "some time"))
}

// requireHonest checks that a partial report claims nothing that the whole one does not, and that it marks each check that lacks a claim.
func requireHonest(t *testing.T, partial commandResult, whole []checks.Finding) {
	t.Helper()
	// Those say how slow the server is, and how many connections it has answered.
	isAboutSlowness := func(f checks.Finding) bool { return f.Check == "server" || f.Check == "gate" }
	findings := slices.DeleteFunc(findingsOf(t, partial), isAboutSlowness)
	has := func(in []checks.Finding, f checks.Finding) bool {
		return slices.ContainsFunc(in, func(other checks.Finding) bool { return claimOf(other) == claimOf(f) })
	}
	for _, f := range findings {
		// An error may lack its last clause.
		saysMore := func(other checks.Finding) bool { return strings.HasPrefix(claimOf(other), claimOf(f)+", ") }
		if !isUnchecked(f) && !has(whole, f) && (f.Severity != checks.Error || !slices.ContainsFunc(whole, saysMore)) {
			t.Errorf("only the partial report says: %s", claimOf(f))
		}
	}
	for _, f := range whole {
		isMarked := slices.ContainsFunc(findings, func(other checks.Finding) bool {
			return other.Check == f.Check && isUnchecked(other) && namesTheDelay.MatchString(other.Found)
		})
		if !isAboutSlowness(f) && !has(findings, f) && !isMarked {
			t.Errorf("the partial report silently lacks: %s", claimOf(f))
		}
	}
}

func TestDoctorClaimsNothingAboutWhatItDidNotRead(t *testing.T) {
	const commandLine = "doctor -o json"
	var whole []checks.Finding
	var requests []string
	synctest.Test(t, func(t *testing.T) {
		s := newTroubledServer(t, time.Millisecond)
		whole, requests = findingsOf(t, s.run(t, commandLine)), s.distinctRequests()
		if i := slices.IndexFunc(whole, isUnchecked); i >= 0 {
			t.Fatalf("a fast server leaves a check unmade: %+v", whole[i])
		}
	})
	for _, request := range requests {
		for _, flags := range []string{"", " --request-timeout=2s"} {
			t.Run(request+" hangs"+flags, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					s := newTroubledServer(t, time.Millisecond)
					s.hangs = func(r *http.Request) bool { return r.Method+" "+r.URL.Path == request }
					requireHonest(t, s.run(t, commandLine+flags), whole)
				})
			})
		}
	}
	for second := 1; second <= 15; second++ {
		t.Run(fmt.Sprintf("the server stops answering after %d s", second), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s, stop := newTroubledServer(t, time.Second), time.Now().Add(time.Duration(second)*time.Second)
				s.hangs = func(*http.Request) bool { return !time.Now().Before(stop) }
				requireHonest(t, s.run(t, commandLine), whole)
			})
		})
	}
	t.Run("the advice gives the whole report", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			s := newTroubledServer(t, 7*time.Second)
			requireHonest(t, s.run(t, commandLine), whole)
			patient := s.run(t, commandLine+" --request-timeout=5m")
			requireHonest(t, patient, whole)
			if slices.ContainsFunc(findingsOf(t, patient), isUnchecked) {
				t.Errorf("%+v", patient)
			}
		})
	})
}

func TestDoctorPrintsWhatItFoundInTime(t *testing.T) {
	for name, test := range map[string]struct {
		hangs string
		says  []string
	}{
		"events":                       {"/api/v1/events", []string{"Lease gone/operator: no leader", "Lease stuck/worker: no leader"}},
		"the Pods of one namespace":    {"/api/v1/namespaces/healthy/pods", []string{"Lease gone/operator: no leader", "in 1 namespace (healthy)"}},
		"the workloads of a namespace": {"/apis/apps/v1/namespaces/stuck/deployments", []string{"Lease gone/operator: no leader", "in 1 namespace (stuck)"}},
		"Leases":                       {"/apis/coordination.k8s.io/v1/leases", []string{"The report is incomplete"}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newTroubledServer(t, time.Millisecond)
				s.hangs = func(r *http.Request) bool { return r.URL.Path == test.hangs }
				result := s.run(t, "doctor")
				text := strings.Join(strings.Fields(result.stdout), " ")
				for _, want := range append(test.says, "--request-timeout") {
					if !strings.Contains(text, want) {
						t.Errorf("the report lacks %q:\n%s", want, result.stdout)
					}
				}
				if result.code == 0 || result.took > 45*time.Second || strings.Contains(text, "No problems found.") {
					t.Errorf("%+v", result)
				}
			})
		})
	}
}

// Neither a failed nor a hung request for something else hides an outage that the Leases show.
func TestDoctorReportsAnOutageBesideAFailedRequest(t *testing.T) {
	for _, path := range []string{"/nodes", "/leasehistories", "/replicasets", "/events", "/gone/pods"} {
		for _, hangs := range []bool{false, true} {
			t.Run(fmt.Sprint(path, " hangs ", hangs), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					s := newTroubledServer(t, time.Millisecond)
					s.fails = func(r *http.Request) bool { return strings.HasSuffix(r.URL.Path, path) }
					if hangs {
						s.hangs = s.fails
					}
					result := s.run(t, "doctor -o json")
					isOutage := func(f checks.Finding) bool { return f.Outcome == "lease-vacant" && f.Object == "Lease gone/operator" }
					speaksOfUnreadPods := path == "/gone/pods" && strings.Contains(result.stdout, "wants 2 replicas, but no candidate runs")
					if result.code != 4 || !slices.ContainsFunc(findingsOf(t, result), isOutage) || speaksOfUnreadPods {
						t.Errorf("%+v", result)
					}
				})
			})
		}
	}
}

func TestDoctorReportsASilentCoordinatorWithoutItsPod(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newTroubledServer(t, time.Millisecond)
		s.silenceCoordinator()
		s.fails = func(r *http.Request) bool { return strings.HasSuffix(r.URL.Path, "/pods") }
		result := s.run(t, "doctor -o json")
		isSilent := func(f checks.Finding) bool { return f.Outcome == "coordinator-silent" }
		if result.code != 4 || !slices.ContainsFunc(findingsOf(t, result), isSilent) {
			t.Errorf("%+v", result)
		}
	})
}

func TestListDoesNotWaitLongForOptionalPods(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSlowServer(t, time.Millisecond)
		s.addRegistered("team")
		s.hangs = func(r *http.Request) bool { return strings.HasSuffix(r.URL.Path, "/team/pods") }
		if result := s.run(t, "list -n team"); result.code != 0 || result.took > 6*time.Second {
			t.Errorf("%+v", result)
		}
	})
}

// A lock that was read at the start looks expired by the time that a slow server has sent the Leases.
func TestDoctorWithoutWatchOnASlowServer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSlowServer(t, 3*time.Second)
		s.addAdopted("healthy", true)
		for _, f := range findingsOf(t, s.run(t, "doctor -o json --watch=0 --request-timeout=5m")) {
			if isUnchecked(f) || f.Severity == checks.Error {
				t.Errorf("found %+v", f)
			}
		}
	})
}

// A user may be allowed to list the Leases of all namespaces, but Pods only namespace by namespace.
func TestPodsAreListedByNamespaceIfTheClusterIsForbidden(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSlowServer(t, time.Second)
		for i := range 40 {
			s.addAdopted(fmt.Sprint("team-", i), true)
		}
		s.forbids = func(r *http.Request) bool {
			return r.URL.Path == "/api/v1/pods" || r.URL.Path == "/api/v1/namespaces/team-7/pods"
		}
		result := s.run(t, "list -A")
		if result.code != 0 || strings.Count(result.stderr, "\n") != 1 || !strings.Contains(result.stderr, "adopted lease team-7/operator") {
			t.Errorf("%+v", result)
		}
	})
}

func TestListNamesTheFlagWhenTimeRunsOut(t *testing.T) {
	for path, code := range map[string]int{"/apis/coordination.k8s.io/v1/leases": 1, "/api/v1/namespaces/healthy/pods": 0, "/api/v1/nodes": 0} {
		t.Run(path, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newTroubledServer(t, time.Millisecond)
				s.hangs = func(r *http.Request) bool { return r.URL.Path == path }
				if result := s.run(t, "list -A"); result.code != code || !strings.Contains(result.stderr, "--request-timeout") {
					t.Errorf("%+v", result)
				}
			})
		})
	}
}

func TestDrainStartsNoWriteAfterARefusal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const leases = 40
		s := newSlowServer(t, time.Second)
		for i := range leases {
			s.addAdopted(fmt.Sprint("team-", i), true)
		}
		s.forbids = func(r *http.Request) bool { return r.Method == http.MethodPatch }
		result := s.run(t, "drain a --yes --wait=false")
		patches := slices.DeleteFunc(s.requests, func(r string) bool { return !strings.HasPrefix(r, http.MethodPatch) })
		if result.code != 3 || len(patches) >= leases || !strings.Contains(result.stderr, "team-0/operator") {
			t.Errorf("%d patches: %+v", len(patches), result)
		}
	})
}
