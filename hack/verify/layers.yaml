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

# What each folder may import, from the bottom up, and who may read a clock. make verify-rules has golangci-lint apply this to all code.
version: "2"
run:
  relative-path-mode: gitroot
issues:
  max-same-issues: 0
linters:
  default: none
  enable: [depguard, forbidigo]
  exclusions:
    rules:
    - {text: now is an argument, path-except: "^internal/(candidacy|election|inspect/doctor/checks|inspect/report|inspect/status|kube/rbac|podcandidate|podinfo|protocol|shell|strategy)/"}
    - {text: now is an argument, path: _test\.go$}
    - {text: wait for the event, path-except: "_test\\.go$|^internal/(candidacy|election|inspect/doctor/checks|inspect/report|inspect/status|kube/rbac|podcandidate|podinfo|protocol|shell|strategy)/"}
  settings:
    forbidigo:
      analyze-types: true
      forbid:
      - {pattern: "^time\\.(After|AfterFunc|NewTicker|NewTimer|Now|Since|Tick|Until)$", msg: now is an argument}
      - {pattern: "^time\\.Sleep$", msg: wait for the event itself}
    depguard:
      rules:
        pure:
          files: ["!$test", "${base-path}/internal/{candidacy,election,inspect/doctor/checks,inspect/report,inspect/status,kube/rbac,podcandidate,podinfo,protocol,shell,strategy}/**"]
          deny:
          - {pkg: k8s.io/client-go, desc: pure code has no client}
          - {pkg: sigs.k8s.io/controller-runtime, desc: pure code has no client}
          - {pkg: net, desc: pure code has no client}
          - {pkg: github.com/go-logr/logr, desc: pure code has no logger}
          - {pkg: k8s.io/component-base, desc: pure code has no logger}
          - {pkg: k8s.io/klog, desc: pure code has no logger}
          - {pkg: log, desc: pure code has no logger}
          - {pkg: crypto/rand, desc: pure code has no randomness}
          - {pkg: math/rand, desc: pure code has no randomness}
          - {pkg: k8s.io/utils/clock, desc: pure code has no clock}
          - {pkg: os, desc: pure code has no environment}
          - {pkg: syscall, desc: pure code has no environment}
          - {pkg: sync, desc: pure code has no goroutine}
        no-pods:
          files: ["${base-path}/internal/{protocol,strategy}/**", "!$test"]
          deny: [{pkg: k8s.io/api/core, desc: only podinfo and podcandidate read Pods and Nodes}]
        # Other people's programs inherit the modules of these.
        api-modules:
          files: ["!$test", "${base-path}/api/v1alpha1/**"]
          allow: [$gostd, k8s.io/api/, k8s.io/apimachinery/]
        fencing-modules:
          files: ["!$test", "${base-path}/pkg/fencing/**"]
          allow: [$gostd, k8s.io/apimachinery/]
        discovery-modules:
          files: ["!$test", "${base-path}/internal/kube/discovery/**"]
          allow: [$gostd, k8s.io/api/, k8s.io/apimachinery/, k8s.io/client-go/]
        # A new folder imports nothing of ours until it has a rule.
        unplaced: &layer
          list-mode: lax
          deny: [{pkg: github.com/lease-coordinator/coordinator/, desc: see hack/verify/layers.yaml}]
          files:
          - "!$test"
          - "!${base-path}/{api,cmd,examples,hack,pkg/candidate,test}/**"
          - "!${base-path}/internal/{agent,candidacy,cli,config,controller,coordinator,election,inspect,kube,podcandidate,podinfo,protocol,standing,strategy,telemetry}/**"
        api:
          <<: *layer
          files: ["!$test", "${base-path}/api/**"]
        pkg-fencing:
          <<: *layer
          files: ["!$test", "${base-path}/pkg/fencing/**"]
        console:
          <<: *layer
          files: ["!$test", "${base-path}/internal/console/**"]
        shell:
          <<: *layer
          files: ["!$test", "${base-path}/internal/shell/**"]
        version:
          <<: *layer
          files: ["!$test", "${base-path}/internal/version/**"]
        protocol:
          <<: *layer
          files: ["!$test", "${base-path}/internal/protocol/**"]
          allow: [&api github.com/lease-coordinator/coordinator/api]
        strategy:
          <<: *layer
          files: ["!$test", "${base-path}/internal/strategy/**"]
          allow: [*api, &protocol github.com/lease-coordinator/coordinator/internal/protocol, &strategy github.com/lease-coordinator/coordinator/internal/strategy]
        candidacy:
          <<: *layer
          files: ["!$test", "${base-path}/internal/candidacy/**"]
          allow: [*api, *protocol, *strategy]
        standing:
          <<: *layer
          files: ["!$test", "${base-path}/internal/standing/**"]
          allow: [*api, *strategy]
        podinfo:
          <<: *layer
          files: ["!$test", "${base-path}/internal/podinfo/**"]
          allow: [*api, *protocol]
        podcandidate:
          <<: *layer
          files: ["!$test", "${base-path}/internal/podcandidate/**"]
          allow: [*api, &podinfo github.com/lease-coordinator/coordinator/internal/podinfo, *protocol, *strategy]
        kube:
          <<: *layer
          files: ["!$test", "${base-path}/internal/kube/**"]
          allow: [*api, &kube github.com/lease-coordinator/coordinator/internal/kube, *protocol, *strategy]
        kube-sharding:
          <<: *layer
          files: ["!$test", "${base-path}/internal/kube/sharding/**"]
        kube-discovery-rbac:
          <<: *layer
          files: ["!$test", "${base-path}/internal/kube/{discovery,rbac}/**"]
          allow: [*api]
        election:
          <<: *layer
          files: ["!$test", "${base-path}/internal/election/*.go"]
          allow: [*api, &trial github.com/lease-coordinator/coordinator/internal/candidacy/trial, github.com/lease-coordinator/coordinator/internal/election/announced, github.com/lease-coordinator/coordinator/internal/election/policy$, github.com/lease-coordinator/coordinator/internal/election/turns, &podcandidate github.com/lease-coordinator/coordinator/internal/podcandidate, *podinfo, *protocol, *strategy]
        election-term:
          <<: *layer
          files: ["!$test", "${base-path}/internal/election/term/**"]
          allow: [*api, *podcandidate, *podinfo, *protocol, *strategy]
        election-turns:
          <<: *layer
          files: ["!$test", "${base-path}/internal/election/turns/**"]
          allow: [*strategy]
        election-announced:
          <<: *layer
          files: ["!$test", "${base-path}/internal/election/announced/**"]
          allow: [*podcandidate, *podinfo, *protocol, *strategy]
        election-policy:
          <<: *layer
          files: ["!$test", "${base-path}/internal/election/policy/*.go"]
          allow: [*api, *protocol, *strategy]
        election-leadership:
          <<: *layer
          files: ["!$test", "${base-path}/internal/election/leadership/**"]
          allow: [*api, github.com/lease-coordinator/coordinator/internal/election$, *podinfo, *protocol, *strategy]
        election-policy-status:
          <<: *layer
          files: ["!$test", "${base-path}/internal/election/policy/status/**"]
          allow: [*api, github.com/lease-coordinator/coordinator/internal/election$, github.com/lease-coordinator/coordinator/internal/election/leadership, github.com/lease-coordinator/coordinator/internal/election/policy$, *podcandidate, *podinfo, *protocol, *strategy]
        election-ledger:
          <<: *layer
          files: ["!$test", "${base-path}/internal/election/ledger/**"]
          allow: [*api, &election github.com/lease-coordinator/coordinator/internal/election, *kube, *podcandidate, *podinfo, *protocol, *strategy]
        telemetry:
          <<: *layer
          files: ["!$test", "${base-path}/internal/telemetry/**"]
          allow: [*api, &console github.com/lease-coordinator/coordinator/internal/console, *election, *kube, *podinfo, *protocol, *strategy]
        config:
          <<: *layer
          files: ["!$test", "${base-path}/internal/config/**"]
          allow: [*api, *console, *election, *kube, *protocol, *strategy, &telemetry github.com/lease-coordinator/coordinator/internal/telemetry, github.com/lease-coordinator/coordinator/internal/version]
        inspect:
          <<: *layer
          files: ["!$test", "${base-path}/internal/inspect/**"]
          allow: [*api, *console, github.com/lease-coordinator/coordinator/internal/controller/workloads, *election, &inspect github.com/lease-coordinator/coordinator/internal/inspect, *kube, *podcandidate, *podinfo, *protocol, &shell github.com/lease-coordinator/coordinator/internal/shell, *strategy, *trial, &standing github.com/lease-coordinator/coordinator/internal/standing]
        inspect-doctor-checks:
          <<: *layer
          files: ["!$test", "${base-path}/internal/inspect/doctor/checks/**"]
          allow: [*api, *election, *kube, *podcandidate, *podinfo, *protocol, github.com/lease-coordinator/coordinator/internal/inspect/stale, *shell, *strategy, *trial, *standing]
        inspect-stale:
          <<: *layer
          files: ["!$test", "${base-path}/internal/inspect/stale/**"]
          allow: [*api, *election, *podcandidate, *podinfo, *protocol, *shell, *strategy]
        controller:
          <<: *layer
          files: ["!$test", "${base-path}/internal/controller/**"]
          allow: [*api, &controller github.com/lease-coordinator/coordinator/internal/controller, *election, *kube, *podcandidate, *podinfo, *protocol, *strategy, *telemetry]
        controller-history:
          <<: *layer
          files: ["!$test", "${base-path}/internal/controller/history/**"]
          allow: [*api, *election, *kube, *protocol]
        coordinator:
          <<: *layer
          files: ["!$test", "${base-path}/internal/coordinator/**"]
          allow: [*api, &config github.com/lease-coordinator/coordinator/internal/config, *console, *controller, &coordinator github.com/lease-coordinator/coordinator/internal/coordinator, *election, *inspect, *kube, *protocol, *strategy, *telemetry, &version github.com/lease-coordinator/coordinator/internal/version]
        coordinator-transport:
          <<: *layer
          files: ["!$test", "${base-path}/internal/coordinator/transport/**"]
          allow: [*kube]
        coordinator-capabilities:
          <<: *layer
          files: ["!$test", "${base-path}/internal/coordinator/capabilities/**"]
          allow: [*api, *kube, *strategy]
        coordinator-leaderlock:
          <<: *layer
          files: ["!$test", "${base-path}/internal/coordinator/leaderlock/**"]
          allow: [*api, *protocol, *telemetry]
        cli:
          <<: *layer
          files: ["!$test", "${base-path}/internal/cli/**"]
          allow: [*api, &cli github.com/lease-coordinator/coordinator/internal/cli, *config, *console, *controller, *election, *inspect, *kube, *podcandidate, *podinfo, *protocol, *shell, *strategy, *version, *standing]
        cli-cmdbase:
          <<: *layer
          files: ["!$test", "${base-path}/internal/cli/cmdbase/**"]
          allow: [*api, *config, *console, github.com/lease-coordinator/coordinator/internal/controller/history, *election, *inspect, *kube, *podinfo, *protocol, *shell, *strategy, *version]
        cli-adopt:
          <<: *layer
          files: ["!$test", "${base-path}/internal/cli/adopt/**"]
          allow: [*api, github.com/lease-coordinator/coordinator/internal/cli/cmdbase, *console, *election, *inspect, *kube, *podcandidate, *podinfo, *protocol, *shell, *strategy, *standing, github.com/lease-coordinator/coordinator/internal/controller/workloads]
        cli-fencingpolicy:
          <<: *layer
          files: ["!$test", "${base-path}/internal/cli/fencingpolicy/**"]
          allow: [*api]
        pkg-candidate:
          <<: *layer
          files: ["!$test", "${base-path}/pkg/candidate/**"]
          allow: [*api, &candidacy github.com/lease-coordinator/coordinator/internal/candidacy, &discovery github.com/lease-coordinator/coordinator/internal/kube/discovery, &httpclient github.com/lease-coordinator/coordinator/internal/kube/httpclient, &pkg github.com/lease-coordinator/coordinator/pkg, *protocol, github.com/lease-coordinator/coordinator/internal/kube/rbac, *strategy]
        agent:
          <<: *layer
          files: ["!$test", "${base-path}/internal/agent/**"]
          allow: [&agent github.com/lease-coordinator/coordinator/internal/agent, *api, *candidacy, *console, *httpclient, github.com/lease-coordinator/coordinator/internal/kube/discovery, github.com/lease-coordinator/coordinator/internal/kube/rbac, *pkg, *podinfo, *protocol, *strategy, *version]
        cmd:
          <<: *layer
          files: ["!$test", "${base-path}/cmd/**"]
          allow: [*agent, *cli, *console, *coordinator]
        examples:
          <<: *layer
          files: ["!$test", "${base-path}/examples/**"]
          allow: [*api, *pkg]
        hack-docs:
          <<: *layer
          files: ["!$test", "${base-path}/hack/docs/**"]
          allow: [*api, github.com/lease-coordinator/coordinator/test/support/catalogue, &compatibility github.com/lease-coordinator/coordinator/test/e2e/compatibility, github.com/lease-coordinator/coordinator/internal/cli/cmdbase, *election, *inspect, *telemetry]
        hack-verify:
          <<: *layer
          files: ["!$test", "${base-path}/hack/verify/**"]
          allow: [*api, *config, &hack github.com/lease-coordinator/coordinator/hack/internal]
        hack-chart:
          <<: *layer
          files: ["!$test", "${base-path}/hack/chart/**"]
          allow: [*api, *hack, *strategy]
        hack:
          <<: *layer
          files: ["!$test", "${base-path}/hack/**", "!${base-path}/hack/{chart,docs,verify}/**"]
          allow: [*hack]
