# Copyright The lease-coordinator Authors.
#
# Licensed under the Apache License, Version 2.0 (the "License");
# you may not use this file except in compliance with the License.
# You may obtain a copy of the License at
#
#     http://www.apache.org/licenses/LICENSE-2.0
#
# Unless required by applicable law or agreed to in writing, software
# distributed under the License is distributed on an "AS IS" BASIS,
# WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
# See the License for the specific language governing permissions and
# limitations under the License.

# make help-all lists every target; hack/verify fails where it does not.

SHELL := /usr/bin/env bash -o pipefail
.SHELLFLAGS := -ec
.DEFAULT_GOAL := help

GO ?= go
KUBECTL ?= kubectl
CONTAINER_TOOL ?= docker

# Go compiles every package again for each set of flags. So demos, tests, checks, the control plane and hack/build.sh all use
# these. Only the race detector needs others, and a C compiler. Debug information takes a sixth of the compiler's time, and
# only a debugger reads it. The caller's flags come last, since the last -gcflags wins.
export CGO_ENABLED := 0
BUILD_FLAGS := -buildvcs=false -trimpath -gcflags=all=-dwarf=false
export GOFLAGS := $(strip $(BUILD_FLAGS) $(filter-out $(BUILD_FLAGS),$(shell $(GO) env GOFLAGS)))

# What `coordinator --version` and the other programs say.
VERSION ?= $(shell git describe --tags --match 'v*' --dirty 2>/dev/null || echo v0.0.0-$$(git rev-parse --short=12 HEAD 2>/dev/null || echo unknown))

# LIST=landing narrows verify, test-packages and test-e2e to what a landing adds to make test. LIST=periodic narrows test-e2e to the rest.
LIST :=
ifneq ($(filter-out landing periodic,$(LIST)),)
$(error LIST is landing or periodic, not "$(LIST)")
endif
LANDING := $(filter landing,$(LIST))

# ./... reaches no other module than the one it is said in.
SIDE_MODULES := $(patsubst %/go.mod,%,$(wildcard hack/*/go.mod))
# hack/controlplane has a go.mod for each release of Kubernetes that it builds.
MODULE_FILES = go.mod $(if $(LANDING),,$(wildcard hack/*/*.mod))
in-each-module = $(foreach module,. $(ANALYZED_MODULES),(cd $(module) && $(1)) &&) true
# Analyzing hack/alerts means compiling Prometheus and a second client-go, so a landing does it only if the module has new code.
alerts-are-released = $(shell git diff --quiet $$(cat test/released/commit) -- 'hack/alerts/*.go' && [[ -z $$(git ls-files --others 'hack/alerts/*.go') ]] && echo true)
ANALYZED_MODULES = $(filter-out $(and $(LANDING),$(alerts-are-released),hack/alerts),$(SIDE_MODULES))

# How long make test-e2e and make fuzz may take, and what they run. End-to-end tests mostly wait for leases to run
# out, so many more of them than there are cores run at once. With the race detector, each takes more CPU.
E2E_TIMEOUT ?= 60m
# How long the tests of one package may take. go test then fails, and names the test that hangs.
UNIT_TIMEOUT ?= 15m
E2E_PARALLEL ?= $(if $(RACE),6,8)
FUZZTIME ?= 1m
E2E_FLAGS = -count=1 -p=1 -parallel=$(E2E_PARALLEL) -timeout=$(E2E_TIMEOUT) $(if $(SHUFFLE),-shuffle=$(SHUFFLE))
# These need CGO_ENABLED=1. What the tests build in turn does not.
RACE_FLAGS := -race -exec='env CGO_ENABLED=0'
E2E = CGO_ENABLED=1 $(GO) test $(RACE_FLAGS) $(E2E_FLAGS)
RACE ?=
DELAY ?=
SHUFFLE ?=
RUN ?=
PKG ?= ./internal/controller

# These targets are for an image of your own, so there is no default.
need-img = @[[ -n '$(IMG)' ]] || { echo "which image? make $@ IMG=registry/name:tag"; exit 1; }

# No target is a file.
.PHONY: $(shell sed -n 's/^\([a-z][a-z0-9-]*\):.*/\1/p' $(firstword $(MAKEFILE_LIST)))

##@ General

# What a contributor needs first.
FIRST_TARGETS := demo build test-short test test-e2e fmt generate verify

# Lists the targets $(1), or all, under their headings, with names $(2) wide. Lines that begin with #> continue the next target's text.
list-targets = awk -v only='$(1)' -v width=$(2) -f hack/help.awk $(MAKEFILE_LIST)

help: ## Show the targets that a contributor needs first.
	@$(call list-targets,$(FIRST_TARGETS),13)
	@printf '\nmake help-all also lists the other demos, tests, measurements and checks.\n'

help-all: ## Show every target.
	@$(call list-targets,,22)

##@ Try it

# Sets the variable by which tests and demos find Kubernetes $(1), or else the release that is quickest to get; only $(2), if given.
get-servers = $(GO) run -C hack/controlplane . get $(if $(1),-version v$(1)) $(2)
with-servers = folder=$$($(get-servers)) && export LEASE_COORDINATOR_SERVERS="$$folder" &&
# The same for a demo, after compiling the packages $(3) too. hack/controlplane comes first, or two go commands would each compile the
# standard library. The pipe carries nothing: it lets the compiler work during the download, and Ctrl-C stop both.
# With TERM=dumb, the download reports in whole lines, as the compiler does.
compile = GO=$(GO) hack/compile.sh
with-servers-and-demo = $(compile) 'the tool that gets Kubernetes' hack/controlplane . && \
  folder=$$($(compile) 'the coordinator and the demo' . ./test/demo ./cmd/coordinator $(3) | TERM=dumb $(get-servers)) && export LEASE_COORDINATOR_SERVERS="$$folder" &&

demo: ## Show a crash, a hand-off and an upgrade beside plain election; minutes. OUT=file.svg draws the upgrade.
	@$(call with-servers-and-demo,$(K8S),,./test/programs/candidate) $(GO) run ./test/demo $(if $(OUT),-o '$(OUT)')

demo-exec: ## Show three copies of a shell script, of which one runs at a time; a minute.
	@$(call with-servers-and-demo,$(K8S),etcd kube-apiserver,./cmd/candidate) $(GO) run ./test/demo exec

demo-fencing: ## Show a database, a service and kube-apiserver refusing what a suspended leader writes late; a minute, needs PostgreSQL.
	@$(call with-servers-and-demo,$(K8S),etcd kube-apiserver,./test/programs/worker) $(GO) run ./test/demo fencing

run: ## Play the steps of KEP-4355 on a control plane, and leave it running, to try kubectl on; Ctrl-C ends it.
	@$(GO) build -o bin/demo ./test/demo
# As a job of its own, it gets Ctrl-C alone. make, and go run as well, would call that an error.
	@set -m; $(call with-servers,$(K8S),etcd kube-apiserver) bin/demo run; exit

# VERSION is the coordinator's unless somebody gives it, and then it is meant for Kubernetes here.
kind = $(GO) run -C hack/kind .
kind-name = $(if $(NAME),-name '$(NAME)')

kind-up: ## Make a cluster of NODES=1 or 3 control planes with kind, of Kubernetes VERSION=; hack/kind/README.md has more.
	@$(kind) up $(kind-name) $(if $(NODES),-nodes $(NODES)) $(if $(filter file,$(origin VERSION)),,-version '$(VERSION)')

kind-load: ## Put the image IMG=, or the archive of images IMG=path, on the nodes of that cluster.
	$(need-img)
	@if [[ -f '$(IMG)' ]]; then $(kind) load $(kind-name) '$(abspath $(IMG))'; else \
	  archive=$$(mktemp) && trap 'rm -f "$$archive"' EXIT && $(CONTAINER_TOOL) save -o "$$archive" '$(IMG)' && $(kind) load $(kind-name) "$$archive"; fi

kind-down: ## Delete that cluster, and stop the Docker engine if make kind-up started it.
	@$(kind) down $(kind-name)

##@ Measure

bench: servers ## Put this coordinator, the in-tree one and none through the same scenarios; minutes. BENCH=quick, OUT=docs/reference/benchmarks.
	$(GO) run ./test/benchmark bench $(if $(filter quick,$(BENCH)),-quick -n=8 -slow=4) $(if $(OUT),-o='$(OUT)' -results='$(OUT).json')

candidates: ## Measure what a candidate costs its process and the API server, and a leader's writes with fencing tokens; minutes.
scale: ## Measure coordinators with up to 40,000 leases, and mass failovers, beside the in-tree one, on a synthetic API server; minutes.
upgrades: ## Measure what upgrades and rollbacks of a control plane do to a component, with each way of electing; minutes.
upgrade-tools: ## Measure the upgrades of kubeadm, Cluster API, kOps, Kubespray and Talos, replayed on real API servers; thirteen minutes.
flavours: ## Measure the library's hand-offs on API servers of every flavour, side by side; minutes.
programs: ## Measure hand-offs of a wrapped shell script, a sidecar's memory, and how soon 1,000 clients know who leads; minutes.
fencing: ## Suspend leaders 1,000 times, and count what receivers accept from them afterwards; minutes, needs PostgreSQL.
footprint: ## Measure install to first coordinated lease, and a coordinator when idle and with 10,000 leases; minutes.
diagnosis: ## Measure the plugin's reading commands on a slow API server, and in large clusters; minutes.
candidates scale upgrades upgrade-tools flavours programs fencing footprint diagnosis: servers
	$(GO) run ./test/benchmark $@ $(if $(OUT),-results='$(OUT).json')

##@ Build

build: ## Build bin/coordinator, bin/candidate and bin/leasectl, for this machine or GOOS= and GOARCH=.
	@for program in coordinator candidate leasectl; do GO=$(GO) VERSION=$(VERSION) hack/build.sh bin/$$program$$($(GO) env GOEXE) $$program; done

docs: ## Build the manual's site into bin/docs. Needs npm, and micromamba or Python.
	@hack/mkdocs/build.sh bin/docs && echo "open bin/docs/index.html"

release: ## Build what a release has into bin/release: binaries for ARCHES="amd64 arm64", images, and what installs IMG=.
	@rm -rf bin/release
	@GO=$(GO) VERSION=$(VERSION) IMG='$(IMG)' hack/release.sh bin/release && cat bin/release/sha256sums

publish: ## Build the tag VERSION=, push its images and chart to REGISTRY=ghcr.io, and make a GitHub release, a draft unless DRAFT=false.
	@rm -rf bin/release
	@GO=$(GO) VERSION='$(VERSION)' IMG='$(IMG)' hack/publish.sh bin/release

reproduce: ## Make a release twice, once with an empty build cache, and compare them bit for bit; minutes.
	@GO=$(GO) VERSION=$(VERSION) IMG='$(IMG)' hack/reproduce.sh

controlplane: ## Build etcd and the Kubernetes components of the release that go.mod names (once; minutes when cold).
	@$(GO) run -C hack/controlplane . build >/dev/null

servers: ## Build only etcd and kube-apiserver, which is enough for the measurements.
	@$(GO) run -C hack/controlplane . build etcd kube-apiserver >/dev/null

PREVIOUS := $(basename $(notdir $(lastword $(sort $(wildcard hack/controlplane/v*.mod)))))

controlplane-previous: ## Build those of the release before as well, for the upgrade test that needs them (once; minutes when cold).
	@$(GO) run -C hack/controlplane . build -version $(PREVIOUS) >/dev/null

# There is an image of each program.
target = --target=$(or $(PROGRAM),coordinator)

docker-build: ## Build the container image IMG=registry/name:tag, of the coordinator or PROGRAM=candidate.
	$(need-img)
	$(CONTAINER_TOOL) build $(target) --build-arg VERSION=$(VERSION) -t $(IMG) .

docker-buildx: ## The same for linux/amd64 and linux/arm64, and push it.
	$(need-img)
	$(CONTAINER_TOOL) buildx build $(target) --platform=linux/amd64,linux/arm64 --build-arg VERSION=$(VERSION) -t $(IMG) --push .

docker-push: ## Push the container image IMG=registry/name:tag.
	$(need-img)
	$(CONTAINER_TOOL) push $(IMG)

clean: ## Remove bin/ and artifacts/, but not the control plane's binaries (hack/controlplane/README.md).
	rm -rf bin artifacts

##@ Test

# go test with a line for each package, in folder $(2) or here, and with the race detector unless $(3) is empty. It keeps the
# results under the name $(1), for hack/tally. go vet is left to make verify, since it would read all dependencies again.
RESULTS := bin/test-results
gotest = gotestsum=$$(CGO_ENABLED=0 $(GO) tool -modfile=hack/tools/go.mod -n gotestsum) && cd $(or $(2),.) && $(if $(3),CGO_ENABLED=1) \
  "$$gotestsum" --format-hide-empty-pkg --hide-summary=skipped --jsonfile='$(CURDIR)/$(RESULTS)/$(1).json' -- -vet=off $(if $(3),$(RACE_FLAGS))
# Fails if RUN has selected no test. The files $(1) have the output of go test.
check-selected = $(if $(RUN),hack/selected.sh '$(RUN)' $(1),true)
# Runs the go test -v command $(1), and checks the same.
run-selected = output=$$(mktemp) && trap 'rm -f "$$output"' EXIT && $(1) | tee "$$output" && $(call check-selected,"$$output")
# Prints the tests or the packages of that name. The script has every choice of tests.
tests = $$(GO=$(GO) .ci/tests.sh $(1))
# Many unit tests wait for processes or sockets.
UNIT_FLAGS := -parallel=8

test-short: ## Run the quick unit tests of the product, for the edit loop.
	$(GO) test -vet=off -short $(UNIT_FLAGS) -skip "$(call tests,slow-tests)" ./api/... ./cmd/... ./internal/... ./pkg/...

# Tests that wait leave a core idle, so more packages than there are cores run at once.
test: ## Run the quick unit tests, a short simulation, and end-to-end tests of each product on Kubernetes K8S=1.34; minutes.
	@echo "make test: 1 of 3, compiling and running the unit tests"
	@$(call gotest,test-unit) -short -p=$$(($$(getconf _NPROCESSORS_ONLN) + 2)) $(UNIT_FLAGS) \
	  -skip "$(call tests,slow-tests)" $(call tests,quick-packages)
	@echo "make test: 2 of 3, the simulation"
	@$(call gotest,test-simulation) -short -run "$(call tests,quick-simulation-tests)" ./test/simulation
	@echo "make test: 3 of 3, end-to-end tests"
	@$(call with-servers,$(K8S),etcd kube-apiserver) $(call gotest,test-e2e) $(E2E_FLAGS) -parallel=12 \
	  -run "$(call tests,everyday-e2e-tests)" ./test/e2e
	@$(GO) run ./hack/tally $(RESULTS)/test-*.json

test-all: ## Run test-unit, test-comparison, test-e2e with the race detector, and test-releases; over an hour, and needs a C compiler.
	@$(MAKE) --no-print-directory -j1 test-unit test-comparison test-e2e test-releases RACE=1 K8S=$(NEWEST)
	@$(GO) run ./hack/tally $(RESULTS)/test-unit.json $(RESULTS)/all-*.json

PACKAGE_FLAGS = $(UNIT_FLAGS) -timeout=$(UNIT_TIMEOUT)
# Continues a regular expression for -skip.
OR_SKIP = $(if $(SKIP),'|$(SKIP)')

test-packages: ## Run the unit tests of the main module, except those that match SKIP=regexp. LIST=landing runs those that make test leaves.
ifdef LANDING
	@$(call gotest,rest) $(PACKAGE_FLAGS) -p=3 -skip "$(call tests,scripted-simulation-tests)"$(OR_SKIP) \
	  ./test/simulation $(call tests,remaining-packages)
	@$(call gotest,slow) $(PACKAGE_FLAGS) -p=8 -run "$(call tests,slow-tests)" -skip '$(SKIP)' $(call tests,slow-packages)
	@$(call gotest,framework) $(PACKAGE_FLAGS) -short -skip '$(SKIP)' ./test/internal/framework
	@export CGO_ENABLED=1 CGO_CFLAGS=-O0 && $(call gotest,sqlite) -run 'SQLite|^ExampleAdmitTx$$' -skip '$(SKIP)' ./pkg/fencing ./test/released/fencingtable
else
	@$(call gotest,test-unit) $(PACKAGE_FLAGS) $(if $(SKIP),-skip '$(SKIP)') $(call tests,unit-packages)
endif

test-race: ## Run the unit tests of the packages that start goroutines with the race detector, and those of SQLite; needs a C compiler.
	@$(call gotest,all-unit,,race) $(UNIT_FLAGS) -timeout=$(UNIT_TIMEOUT) $(call tests,concurrent-packages)
# A simulated run has one goroutine, and a few runs side by side show whether they share anything.
	@$(call gotest,all-simulation-race,,race) -short -run '^TestRandomRuns$$' ./test/simulation

# The modules that have goroutines to race. The others test files of the main module: Go does not notice when these change, and
# would show an old result.
CONCURRENT_TOOLS := hack/controlplane hack/kind

test-tools: ## Run the tests of the modules in hack/: alerts, release, control plane and more; needs a C compiler.
	@$(foreach module,$(SIDE_MODULES),(tested=$$($(GO) list -C $(module) -f '{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}' ./...) && \
	  if [[ -n $$tested ]]; then $(call gotest,all-$(notdir $(module)),$(module),$(filter $(CONCURRENT_TOOLS),$(module))) -count=1 -timeout=$(UNIT_TIMEOUT) $$tested; fi) &&) true

test-unit: ## Run test-packages, test-race and test-tools.
	@$(MAKE) --no-print-directory -j1 test-packages test-race test-tools

# Compiling beside the end-to-end tests would take the processors from those that watch the clock.
e2e-programs: ## Get Kubernetes K8S=1.34, and compile everything else that the end-to-end tests run, so that they find it in Go's cache.
	$(call with-servers,$(K8S)) if [[ ! -x $$folder/kubectl ]]; then $(GO) build -C hack/controlplane -o /dev/null k8s.io/kubernetes/cmd/kubectl; fi
	$(compile) 'the programs of the tests' . ./cmd/... ./examples/... ./test/demo ./test/programs/... ./hack/chart ./hack/render
	released=$$(hack/released.sh) && $(compile) 'the last release' "$$released" ./cmd/... ./pkg/... ./test/programs/worker
	hack/tool.sh helm >/dev/null
ifndef LANDING
	VERSION=$(VERSION) hack/build.sh /dev/null
	hack/tool.sh helm3 >/dev/null
ifeq ($(findstring TestPublish,$(SKIP)),)
	for tool in crane cyclonedx-gomod; do $(GO) tool -C hack/release -n $$tool >/dev/null; done
	hack/tool.sh goreleaser >/dev/null
endif
endif

# The release of go.mod. Every end-to-end test runs on it, and docs/reference/compatibility.md tells what they see there.
NEWEST := $(shell sed -n 's,^[[:space:]]*k8s.io/api v0\(\.[0-9]*\).*,1\1,p' go.mod)

E2E_SKIPPED = $(if $(filter periodic,$(LIST)),other-stages-e2e-tests,releases-e2e-tests)

test-e2e: export LEASE_COORDINATOR_DELAY ?= $(DELAY)
test-e2e: export LEASE_COORDINATOR_DELAY_SEED ?= $(SEED)
#> RUN=regexp, SKIP=regexp, or LIST=landing or periodic chooses tests. RACE=1 adds the race detector.
#> DELAY=300ms delays coordinators and recorders at random, by SEED. SHUFFLE=on or a seed changes the order.
test-e2e: $(if $(RUN),,e2e-programs) ## Run the end-to-end tests on Kubernetes K8S=1.34, within E2E_TIMEOUT=60m.
ifdef RUN
	$(call with-servers,$(K8S)) $(call run-selected,$(if $(RACE),$(E2E),$(GO) test $(E2E_FLAGS)) -vet=off -v -run '$(RUN)' ./test/e2e/... ./test/internal/framework)
else
	@$(call with-servers,$(K8S)) $(call gotest,all-e2e,,$(RACE)) $(E2E_FLAGS) \
	  $(if $(LANDING),-run "$(call tests,landing-e2e-tests)") -skip "$(call tests,$(E2E_SKIPPED))"$(OR_SKIP) ./test/e2e/... ./test/internal/framework
ifeq ($(K8S)$(LIST),$(NEWEST))
	@$(GO) run ./hack/docs compatibility $(CHECK) docs/reference/compatibility.md <$(RESULTS)/all-e2e.json >/dev/null
endif
endif

test-comparison: export LEASE_COORDINATOR_DELAY ?= $(DELAY)
test-comparison: export LEASE_COORDINATOR_DELAY_SEED ?= $(SEED)
#> FROM= names another commit. RUN= and SKIP= choose tests. STORIES= and FIRST= choose seeds, and TRANSCRIPT=1 logs their commands.
test-comparison: ## Compare the plugin's answers with the last release's, and with what the coordinator does; minutes.
# With other dependencies than today's, this takes minutes, which must not count against the tests' timeout.
	@released=$$(hack/released.sh $(if $(FROM),'$(FROM)')) && $(compile) 'the released plugin' "$$released" ./cmd/leasectl
	@$(call with-servers,$(K8S),etcd kube-apiserver) $(call gotest,all-comparison) -count=1 -timeout=$(UNIT_TIMEOUT) $(if $(RUN),-run '$(RUN)') \
	  $(if $(SKIP),-skip '$(SKIP)') ./test/released/comparison $(if $(FROM),-from='$(FROM)') \
	  $(if $(STORIES),-stories='$(STORIES)') $(if $(FIRST),-first='$(FIRST)') $(if $(TRANSCRIPT),-transcript)
	@$(call check-selected,$(RESULTS)/all-comparison.json)

# conda-forge has neither 1.35 nor 1.36, and each takes minutes to compile.
RELEASES ?= 1.30 1.31 1.32 1.33 1.34 1.37
UPGRADE_TO ?= 1.34

test-releases: ## Install and use everything on the real binaries of RELEASES="1.30 ...", and upgrade real binaries to UPGRADE_TO=1.34.
	@for release in $(RELEASES) 1.$$(($(UPGRADE_TO:1.%=%) - 1)); do $(call get-servers,$$release) >/dev/null; done
	@$(call with-servers,$(UPGRADE_TO)) $(call gotest,all-releases) $(E2E_FLAGS) -parallel=4 \
	  -run "$(call tests,releases-e2e-tests)" ./test/e2e -releases='$(RELEASES)'
	@$(GO) run ./hack/docs compatibility $(CHECK) docs/reference/compatibility.md <$(RESULTS)/all-releases.json >/dev/null

# Empty, it has the tests write what they see into docs/reference/compatibility.md, instead of comparing the two.
CHECK ?= -check

#> INSTALLATION=adopted uses no gates, and plain no coordinator. FLAGS=preset makes the cluster with the flags.
#> TRIALS=5 adds everyday events, or those of RUN=servers. DOCKERD=1 starts an engine if need be.
test-upgrade: ## Follow docs/tasks/feature-gates.md on kind, with its kubeadm upgrade; about half an hour.
	$(call run-selected,LEASE_COORDINATOR_KIND=1 $(GO) test -count=1 -v -timeout=$(if $(TRIALS),3h,$(E2E_TIMEOUT)) -run '^TestUnattendedUpgrade$$$(if $(RUN),/$(RUN))' ./test/kind)

test-kind: ## Run the suites on kind clusters: all, or those that match RUN=regexp. KEEP=1 leaves their clusters.
	@$(call gotest,kind-engine,hack/kind) -count=1 -run '$(or $(RUN),TestNothing)' .
	LEASE_COORDINATOR_KIND=1 $(GO) test -count=1 -json -parallel=10 -timeout=$(E2E_TIMEOUT) $(if $(RUN),-run '$(RUN)') ./test/kind \
	  | tee $(RESULTS)/kind.json | $(GO) run ./hack/docs compatibility -kind $(CHECK) docs/reference/compatibility.md
	@$(call check-selected,$(RESULTS)/kind-engine.json $(RESULTS)/kind.json)

#> VULNDB= is the URL of another database, such as file:///path/to/vulndb/data/osv.
vulncheck: ## Look for known vulnerabilities in what is shipped; downloads the Go vulnerability database.
	$(GO) tool -modfile=hack/tools/go.mod govulncheck $(if $(VULNDB),-db '$(VULNDB)') ./cmd/... ./pkg/... ./api/...

fuzz: ## Run every fuzz target for FUZZTIME=1m.
	@GO=$(GO) hack/fuzz.sh $(FUZZTIME)

test-mutants: ## Remove each safety rule from the code in turn, and check that a test fails; minutes.
	$(GO) test -vet=off ./test/simulation -run TestSourceMutants -count=1 -timeout=$(UNIT_TIMEOUT) -source-mutants

simulate: ## Play RUNS=10000 long and as many dense random elections inside the fault model, and as many rollouts, from seed FIRST=1 on; minutes.
	$(GO) test ./test/simulation -run '^Test(DenseRuns|RandomRuns|Rollouts|WrongAdoptions)$$' -v -timeout 0 -first $(or $(FIRST),1) -runs $(or $(RUNS),10000)

chaos: controlplane ## Break real processes, connections and etcd at random for CHAOS=10m, SEED=1, and look for what should never happen.
	$(E2E) -v -run '^TestChaos$$' ./test/e2e -chaos=$(or $(CHAOS),10m) -chaos-seed=$(or $(SEED),1) -chaos-leases=30

deflake: ## Run the tests of PKG=./folder, all or RUN=regexp, with the race detector until one fails.
	@GO=$(GO) hack/deflake.sh $(PKG) $(if $(RUN),'$(RUN)')

##@ Change the tree

fmt: ## Format the Go code.
	gofmt -w $$(git ls-files --cached --others --exclude-standard '*.go')

generate: ## Update all generated files: CRDs, roles, the chart, DeepCopy methods and reference pages.
	GO=$(GO) hack/generate.sh
	$(GO) test ./test/released -run TestSurfaceIsListed -update

compatibility: controlplane ## Generate docs/reference/compatibility.md from what the end-to-end tests see; minutes.
	$(GO) test $(E2E_FLAGS) -json -run "$(call tests,compatibility-e2e-tests)" ./test/e2e \
	  | $(GO) run ./hack/docs compatibility docs/reference/compatibility.md

##@ Check the tree
# These only read, so make -j may run them at once. To add one: write
# verify-<what>, and name it in VERIFY. What writes the tree belongs in the section above.

VERIFY := verify-format verify-lint verify-modules verify-generated verify-rules verify-api verify-workflows verify-docs

# With --jobs and an empty cache, these would each compile the same packages at the same time.
ifeq ($(LANDING) $(MAKECMDGOALS),landing verify)
verify-generated verify-rules verify-api: | verify-lint
endif

# A check that writes, or a generator that leaves something behind, shows as a change of the tree. Work in
# progress is a change as well, so that can be seen only where the tree was clean to begin with. CI starts from a
# fresh checkout and must find it clean.
TREE_AT_START := $(if $(filter verify,$(MAKECMDGOALS)),$(if $(CI),,$(shell git status --porcelain 2>&1 | head -1)))

verify: $(VERIFY) ## Check format, lint, modules, generated files, conventions, Go API, workflows and docs. It changes nothing.
	@if [[ -n '$(subst ','\'',$(TREE_AT_START))' ]]; then \
	  echo "verify: all checks passed; the tree had changes from the start, so whether it stays clean was not checked"; \
	elif left=$$(git status --porcelain) && [[ -z $$left ]]; then \
	  echo "verify: all checks passed, and the tree is clean"; \
	else \
	  echo "verify: the tree is not clean:"; echo "$$left"; exit 1; \
	fi

verify-format: ## Check that gofmt has nothing to change.
	@bad=$$(gofmt -l $$(git ls-files --cached --others --exclude-standard '*.go')) && \
	  if [[ -n $$bad ]]; then echo "not formatted (run make fmt):"; echo "$$bad"; exit 1; fi

verify-lint: ## Run go vet and staticcheck, and golangci-lint on new code.
	$(call in-each-module,$(GO) vet ./...)
ifndef LANDING
	staticcheck=$$($(GO) tool -modfile=hack/tools/go.mod -n staticcheck) && $(call in-each-module,"$$staticcheck" ./...)
endif
	lint=$$(hack/tool.sh golangci-lint) && $(call in-each-module,"$$lint" run --allow-serial-runners --config='$(CURDIR)/.golangci.yaml' ./...)

verify-darwin: ## Run go vet on the code and the tests as macOS compiles them; minutes, so make verify leaves it out.
	GOOS=darwin $(GO) vet ./...
	GOOS=darwin $(GO) vet -C hack/controlplane .

verify-windows: ## Compile the kubectl plugin for Windows, which a release includes; minutes, so make verify leaves it out.
	GOOS=windows GOARCH=amd64 $(GO) build -o /dev/null ./cmd/leasectl

verify-api: ## Check that the Go API of pkg/ and api/ is compatible with the last release.
	GO=$(GO) hack/apidiff.sh

verify-workflows: ## Check the GitHub workflows with actionlint.
	actionlint=$$(hack/tool.sh actionlint) && "$$actionlint"

verify-docs: ## Check that the manual's site builds, with every page in the menu and no broken link or anchor.
	@site=$$(mktemp -d) && trap 'rm -rf "$$site"' EXIT && hack/mkdocs/build.sh "$$site"

verify-modules: ## Check that go.mod and go.sum are tidy.
	$(foreach file,$(MODULE_FILES),(cd $(dir $(file)) && $(GO) mod tidy -diff -modfile=$(notdir $(file))) &&) true

verify-generated: ## Check that generated files are up to date.
	@GO=$(GO) hack/generate.sh -check

verify-rules: ## Check import rules, purity, licences, manifests, this help and more (hack/verify).
	$(GO) run ./hack/verify
	lint=$$(hack/tool.sh golangci-lint) && $(call in-each-module,"$$lint" run --allow-serial-runners --config='$(CURDIR)/hack/verify/layers.yaml' ./...)

##@ Deploy

render: ## Print config/default, with IMG=registry/name:tag if given.
	@$(GO) run ./hack/render $(if $(IMG),-image '$(IMG)') default

chart: ## Make bin/chart.tgz, a Helm chart that installs IMG=registry/name:tag.
	$(need-img)
	@mkdir -p bin && $(GO) run ./hack/chart -version '$(VERSION)' -image '$(IMG)' bin/chart.tgz

deploy: ## Deploy IMG=registry/name:tag to the cluster that kubectl points at.
	$(need-img)
	$(GO) run ./hack/render -image '$(IMG)' default | $(KUBECTL) apply -f -

undeploy: ## Remove what make deploy made. Leases and native LeaseCandidates stay; ours go with their definition.
	$(GO) run ./hack/render default | $(KUBECTL) delete --ignore-not-found -f -
