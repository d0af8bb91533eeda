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

# The two lists of checks, for .ci/run and the GitHub workflows. Each line has a list, the name of a stage, and its arguments for make.
# A stage needs no other stage. docs/contributing/testing.md says what belongs in which list.

# The newest release of Kubernetes that is prebuilt everywhere, and the release of go.mod.
prebuilt=1.34 newest=1.37
seed=${SEED:-$(date -u +%Y%m%d)}
longest='^(TestChaos|TestRunbook|TestPublish|TestChartUpgrades|TestThousandPoliciesAtRest|TestMassFailover)$$'

landing  verify                 verify LIST=landing --jobs=2 --output-sync=target
landing  test                   test K8S=$prebuilt
landing  packages               test-packages LIST=landing
landing  mutants                test-mutants
landing  comparison             test-comparison K8S=$prebuilt SKIP=TestPluginAgrees
landing  e2e                    test-e2e LIST=landing K8S=$prebuilt E2E_TIMEOUT=30m

periodic verify-all             verify verify-darwin verify-windows
periodic vulncheck              vulncheck
periodic race                   test-race
periodic tools                  test-tools
periodic e2e-rest               test-e2e LIST=periodic K8S=$prebuilt E2E_TIMEOUT=90m
periodic e2e-newest             test-e2e K8S=$newest E2E_TIMEOUT=90m
periodic e2e-race               test-e2e K8S=$newest E2E_TIMEOUT=120m RACE=1
periodic e2e-delays             test-e2e K8S=$prebuilt E2E_TIMEOUT=90m SKIP="$longest" DELAY=300ms SEED="$seed" SHUFFLE="$seed"
periodic comparison-stories     test-comparison K8S=$prebuilt RUN=TestSame/story FIRST="${seed}000" STORIES=400 UNIT_TIMEOUT=60m
periodic agreement              test-comparison K8S=$prebuilt RUN=TestPluginAgrees
periodic agreement-delays       test-comparison K8S=$prebuilt RUN=TestPluginAgrees DELAY=300ms SEED="$seed"
periodic releases               test-releases
periodic releases-recent        test-releases RELEASES='1.35 1.36 1.37' UPGRADE_TO=1.37
periodic releases-next          test-releases RELEASES=1.38 UPGRADE_TO=1.38
periodic simulate               simulate FIRST="${seed}00000"
periodic chaos                  chaos SEED="$seed"
periodic fuzz                   fuzz

# The stages whose names begin with kind- need a Docker engine.
periodic kind-deployment        test-kind RUN='TestDeployment|TestNothing'
periodic kind-pages             test-kind RUN='TestFailover|TestGettingStarted|TestKEPWalkthrough|TestKubebuilder'
periodic kind-installing        test-kind RUN='TestInstalling|TestPublished'
periodic kind-adoption          test-kind RUN='TestAdoption|TestLostNode'
periodic kind-kubelet           test-kind RUN='TestKubeletModel|TestWrappedProbes|TestWrappedBrokenRelease'
periodic kind-soak              test-kind RUN=TestSoak
periodic kind-machine-removal   test-kind RUN=TestMachineRemoval
periodic kind-runbook           test-kind RUN=TestUpgrade E2E_TIMEOUT=150m
periodic kind-runbook-own-node  test-kind RUN=TestUpgrade E2E_TIMEOUT=150m TOPOLOGY=own-node ORDER=leader-last
periodic kind-runbook-adopted   test-kind RUN=TestUpgrade E2E_TIMEOUT=150m SYSTEMS=adopted
periodic kind-upgrade           test-upgrade
periodic kind-upgrade-adopted   test-upgrade INSTALLATION=adopted
periodic kind-upgrade-plain     test-upgrade INSTALLATION=plain TRIALS=1
