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

# Strategies of your own, written in CEL, for the coordinator's configuration file. Take those that you need: a strategy
# is used where a candidate, leaseStrategies or an annotation on a Lease names it.
#
# eligible says who may lead. prefer says by what those who may are ranked: the first expression that differs counts, and
# the smaller value leads. Where none differs, the holder stays, and without one the oldest candidate leads.
#
# A label or annotation that may be missing is read as labels[?"key"].orValue("default"). With plain labels["key"], a
# candidate that lacks it cannot lead, and the coordinator says why.
apiVersion: config.lease-coordinator.dev/v1alpha1
kind: CoordinatorConfiguration
customStrategies:

# Whoever runs in zone eu-central-1a leads, near the database. Without anyone there, anybody does.
- name: example.com/NearDatabase
  prefer:
  - 'candidate.zone == "eu-central-1a" ? 0 : 1'

# A canary leads as soon as there is one, so that a new version proves itself while replicas of the old one stand by. Of
# several canaries, the newest version. The version is negated by its parts, since the smaller value leads.
- name: example.com/CanaryFirst
  prefer:
  - 'candidate.labels[?"example.com/track"].orValue("stable") == "canary" ? 0 : 1'
  - '-semver(candidate.binaryVersion).major()'
  - '-semver(candidate.binaryVersion).minor()'
  - '-semver(candidate.binaryVersion).patch()'

# Nobody leads on a spot node, which may go at any moment. The candidate's Pod has to pass the node's label on to the
# candidate.
- name: example.com/NeverOnSpot
  eligible: 'candidate.labels[?"example.com/capacity-type"].orValue("") != "spot"'

# The biggest machine leads: most memory first, then most CPUs. Negation puts the larger number first. Who does not say
# comes last; who says something that is no quantity, or no number, cannot lead.
- name: example.com/BiggestMachine
  prefer:
  - 'candidate.labels[?"example.com/memory"].optMap(m, -quantity(m).asInteger()).orValue(0)'
  - 'candidate.annotations[?"example.com/cpus"].optMap(n, -int(n)).orValue(0)'

# Site a leads. Site b stands by, and leads only while somebody has decided that it may: from site b, a site a that is cut
# off looks like one that is gone.
#
#   kubectl annotate lease -n example my-lease example.com/failover=allowed
#
# While it is allowed, site a leads as soon as it is back. Put 'candidate.isHolder ? 0 : 1' first to stay at site b until
# the annotation is removed, or site b goes as well.
- name: example.com/ActivePassive
  eligible: |-
    candidate.labels["example.com/site"] == "a" ||
      lease.annotations[?"example.com/failover"].orValue("") == "allowed"
  prefer:
  - 'candidate.labels["example.com/site"] == "a" ? 0 : 1'
