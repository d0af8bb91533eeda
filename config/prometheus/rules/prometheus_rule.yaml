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

# Tested in hack/alerts. Times are for scrapes every minute, or more often.
#
# A failed scrape ends a gauge's series, which would resolve its alert and start the wait again. So the part of an expression that
# reads [5m] holds the alert while there is no newer sample, for as long as LeaseCoordinatorDown takes to fire.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: lease-coordinator
  namespace: lease-coordinator-system
  labels:
    app.kubernetes.io/name: lease-coordinator
spec:
  groups:
  - name: lease-coordinator
    rules:
    - alert: LeaseCoordinatorDown
      # There are no labels, since nothing is known about a coordinator that is missing.
      expr: absent(coordinated_leader_election_active)
      for: 5m
      labels:
        severity: critical
      annotations:
        summary: No coordinator is scraped.
        description: Either no coordinator runs, or Prometheus cannot reach it. Without a coordinator, no strategy applies, and client-go's coordinated candidates elect no new leader.
        runbook_url: https://github.com/lease-coordinator/coordinator/blob/main/docs/reference/alerts.md#leasecoordinatordown
    - alert: LeaseCoordinatorNotActive
      # By job: several installations, each with its own lock, are several jobs.
      expr: |-
        sum by (job) (coordinated_leader_election_active) == 0
        or sum by (job) (max_over_time(coordinated_leader_election_active[5m])) == 0
      for: 2m
      labels:
        severity: critical
      annotations:
        summary: Coordinators are scraped, but none of them is active.
        description: The coordinators of job {{ $labels.job }} all stand by, or Prometheus cannot reach the active one. Until one is active, no strategy applies, and client-go's coordinated candidates elect no new leader.
        runbook_url: https://github.com/lease-coordinator/coordinator/blob/main/docs/reference/alerts.md#leasecoordinatornotactive
    - alert: LeaseCoordinatorSeveralActive
      # Longer than it takes to scrape both sides of a take-over. It is not held: the last sample of a coordinator that crashed says 1.
      expr: sum by (job) (coordinated_leader_election_active) > 1
      for: 5m
      labels:
        severity: critical
      annotations:
        summary: More than one coordinator is active.
        description: "{{ $value }} coordinators of job {{ $labels.job }} are active at once. Every write is a compare-and-swap, so leases stay safe, but the coordinators may undo each other's decisions."
        runbook_url: https://github.com/lease-coordinator/coordinator/blob/main/docs/reference/alerts.md#leasecoordinatorseveralactive
    - alert: LeaseCoordinatorWritesForbidden
      expr: sum by (job, pod) (increase(coordinated_leader_election_failures_total{reason="forbidden"}[10m])) > 0
      for: 1m
      labels:
        severity: critical
      annotations:
        summary: The API server forbids the coordinator's writes.
        description: "{{ $labels.pod }} lacks a permission; its log and /readyz/coordinating name verb, resource and namespace."
        runbook_url: https://github.com/lease-coordinator/coordinator/blob/main/docs/reference/alerts.md#leasecoordinatorwritesforbidden
    - alert: LeaseCoordinatorWritesFailing
      expr: sum by (job, pod) (rate(coordinated_leader_election_failures_total{reason="error"}[10m])) > 0.05
      for: 10m
      labels:
        severity: warning
      annotations:
        summary: The coordinator's writes keep failing.
        description: "{{ $labels.pod }} has {{ $value | humanize }} failing writes a second. Elections take longer or do not end."
        runbook_url: https://github.com/lease-coordinator/coordinator/blob/main/docs/reference/alerts.md#leasecoordinatorwritesfailing
    - alert: LeaseCoordinatorWritesConflicting
      # Occasional conflicts are normal. A steady rate means that somebody else keeps writing the same leases.
      expr: sum by (job, pod) (rate(coordinated_leader_election_failures_total{reason="conflict"}[10m])) > 1
      for: 15m
      labels:
        severity: warning
      annotations:
        summary: Another client keeps writing the leases that the coordinator writes.
        description: "{{ $labels.pod }} has {{ $value | humanize }} conflicts a second."
        runbook_url: https://github.com/lease-coordinator/coordinator/blob/main/docs/reference/alerts.md#leasecoordinatorwritesconflicting
    - alert: LeaseCoordinatorConfigurationRefused
      expr: |-
        coordinated_leader_election_configuration_last_reload_successful == 0
        or max_over_time(coordinated_leader_election_configuration_last_reload_successful[5m]) == 0 and on (job, instance) up == 0
      for: 5m
      labels:
        severity: warning
      annotations:
        summary: The coordinator refuses its configuration file.
        description: "{{ $labels.pod }} goes on with the previous configuration. It would not start again with this file."
        runbook_url: https://github.com/lease-coordinator/coordinator/blob/main/docs/reference/alerts.md#leasecoordinatorconfigurationrefused
    - alert: LeaseCoordinatorFieldsDropped
      # Only if they were kept before: with the gate always off, this is the normal state. Each coordinator is compared
      # only with its own past, since another may talk to a kube-apiserver that has had the gate turned on first.
      expr: |-
        (
          coordinated_leader_election_lease_fields_kept == 0
          or max_over_time(coordinated_leader_election_lease_fields_kept[5m]) == 0 and on (job, instance) up == 0
        ) and on (job, instance) max_over_time(coordinated_leader_election_lease_fields_kept[6h]) == 1
      for: 10m
      labels:
        severity: warning
      annotations:
        summary: kube-apiserver no longer keeps strategy and preferredHolder on Leases.
        description: Reported by {{ $labels.pod }}. Its feature gate CoordinatedLeaderElection was turned off, or is off in one of several kube-apiservers. Hand-offs between client-go candidates now take a lease duration.
        runbook_url: https://github.com/lease-coordinator/coordinator/blob/main/docs/reference/alerts.md#leasecoordinatorfieldsdropped
    - alert: LeaseCoordinatorStrategyFailing
      expr: sum by (job, strategy) (increase(coordinated_leader_election_strategy_failures_total[10m])) > 0
      for: 10m
      labels:
        severity: warning
      annotations:
        summary: A strategy cannot rank some candidates.
        description: Strategy {{ $labels.strategy }} fails for some candidates, which therefore cannot lead.
        runbook_url: https://github.com/lease-coordinator/coordinator/blob/main/docs/reference/alerts.md#leasecoordinatorstrategyfailing
    - alert: LeaseWithoutLeader
      # Only the active coordinator serves this metric, so there is one series for each lease that is not idle.
      # The average bridges the short terms of a crash loop.
      expr: |-
        max by (job, namespace, lease) (coordinated_leader_election_lease_led) == 0
        or max by (job, namespace, lease) (
          avg_over_time(coordinated_leader_election_lease_led[10m])
          and coordinated_leader_election_lease_led and changes(coordinated_leader_election_lease_led[10m]) > 2
        ) < 0.4
        or max by (job, namespace, lease) (max_over_time(coordinated_leader_election_lease_led[5m])) == 0
          unless on (job) coordinated_leader_election_active == 1
      for: 5m
      labels:
        severity: critical
      annotations:
        summary: A lease has no leader.
        description: Lease {{ $labels.namespace }}/{{ $labels.lease }} has had no leader for five minutes, apart from short terms.
        runbook_url: https://github.com/lease-coordinator/coordinator/blob/main/docs/reference/alerts.md#leasewithoutleader
    - alert: LeaseNotCoordinated
      expr: |-
        max by (job, namespace, lease) (coordinated_leader_election_lease_blocked) == 1
        or max by (job, namespace, lease) (min_over_time(coordinated_leader_election_lease_blocked[5m])) == 1
          unless on (job) coordinated_leader_election_active == 1
      for: 15m
      labels:
        severity: warning
      annotations:
        summary: The coordinator does not coordinate a lease that has candidates or is adopted.
        description: The events of Lease {{ $labels.namespace }}/{{ $labels.lease }} with reason NotCoordinated say why.
        runbook_url: https://github.com/lease-coordinator/coordinator/blob/main/docs/reference/alerts.md#leasenotcoordinated
    - alert: LeasePolicyNotReady
      # Without the reason, so that a change of reason does not start the wait again. A policy may be deployed before its Lease
      # exists, so it is ready then. If the Lease never comes, its name is probably misspelt.
      expr: |-
        max by (job, namespace, policy) (coordinated_leader_election_policy_ready == 0 or coordinated_leader_election_policy_ready{reason="LeaseNotFound"})
        or max by (job, namespace, policy) (
          max_over_time(coordinated_leader_election_policy_ready[5m]) == 0
          or last_over_time(coordinated_leader_election_policy_ready{reason="LeaseNotFound"}[5m])
        ) unless on (job) coordinated_leader_election_active == 1
      for: 15m
      labels:
        severity: warning
      annotations:
        summary: A LeasePolicy does not work.
        description: LeasePolicy {{ $labels.namespace }}/{{ $labels.policy }} is not ready, or names a Lease that does not exist. The message of its condition Ready says why.
        runbook_url: https://github.com/lease-coordinator/coordinator/blob/main/docs/reference/alerts.md#leasepolicynotready
    - alert: LeaseLeadershipUnstable
      expr: sum by (job, namespace, lease) (increase(coordinated_leader_election_leader_changes_total[30m])) > 6
      for: 5m
      labels:
        severity: warning
      annotations:
        summary: The leader of a lease keeps changing.
        description: Lease {{ $labels.namespace }}/{{ $labels.lease }} changed hands {{ $value | humanize }} times in half an hour.
        runbook_url: https://github.com/lease-coordinator/coordinator/blob/main/docs/reference/alerts.md#leaseleadershipunstable
    - alert: LeaseCandidatesSuspect
      # The candidate of a process that is gone is deleted after 30 min by default.
      expr: |-
        max by (job, namespace, lease) (coordinated_leader_election_lease_candidates{state="Suspect"}) > 0
        or max by (job, namespace, lease) (min_over_time(coordinated_leader_election_lease_candidates{state="Suspect"}[5m])) > 0
          unless on (job) coordinated_leader_election_active == 1
      for: 45m
      labels:
        severity: warning
      annotations:
        summary: Candidates of a lease do not answer.
        description: "{{ $value }} candidates of lease {{ $labels.namespace }}/{{ $labels.lease }} do not answer pings and could not take over."
        runbook_url: https://github.com/lease-coordinator/coordinator/blob/main/docs/reference/alerts.md#leasecandidatessuspect
    - alert: LeaseElectionsSlow
      expr: histogram_quantile(0.9, sum by (job, le) (rate(coordinated_leader_election_leaderless_duration_seconds_bucket[1h]))) > 30
      for: 5m
      labels:
        severity: warning
      annotations:
        summary: Changes of leader take long.
        description: In one change of leader out of ten, according to the coordinators of job {{ $labels.job }}, the lease had no leader for more than 30 seconds.
        runbook_url: https://github.com/lease-coordinator/coordinator/blob/main/docs/reference/alerts.md#leaseelectionsslow
    - alert: LeaseVersionSkewLasts
      # The range bridges a restart of a candidate, or of the coordinator.
      expr: max by (job, namespace, lease) (max_over_time(coordinated_leader_election_lease_mixed_versions[15m])) == 1
      for: 24h
      labels:
        severity: info
      annotations:
        summary: Candidates of different versions have competed for a day.
        description: The candidates of lease {{ $labels.namespace }}/{{ $labels.lease }} have had different versions since yesterday, so the upgrade is not finished.
        runbook_url: https://github.com/lease-coordinator/coordinator/blob/main/docs/reference/alerts.md#leaseversionskewlasts
    - alert: LeaseLeaderTooNew
      # Probation and the hand-off after it take five minutes at most. The series is absent without skew, so the offset shows that it has lasted.
      expr: |-
        max by (job, namespace, lease) (coordinated_leader_election_lease_version_skew) == 1
        or max by (job, namespace, lease) (last_over_time(coordinated_leader_election_lease_version_skew[5m])) == 1
          and max by (job, namespace, lease) (last_over_time(coordinated_leader_election_lease_version_skew[5m] offset 5m))
          unless on (job) coordinated_leader_election_active == 1
      for: 6m
      labels:
        severity: warning
      annotations:
        summary: A leader is newer than a live candidate.
        description: The strategy of lease {{ $labels.namespace }}/{{ $labels.lease }} prefers the oldest version, but a newer one leads.
        runbook_url: https://github.com/lease-coordinator/coordinator/blob/main/docs/reference/alerts.md#leaseleadertoonew
    - alert: LeaseCoordinatorCertificateExpiring
      expr: |-
        ((
          coordinated_leader_election_client_certificate_expiration_timestamp_seconds
          or last_over_time(coordinated_leader_election_client_certificate_expiration_timestamp_seconds[5m]) and on (job, instance) up == 0
        ) > 0) - time() < 7 * 24 * 3600
      for: 5m
      labels:
        severity: warning
      annotations:
        summary: A coordinator's client certificate expires within a week.
        description: The certificate of {{ $labels.pod }} expires in {{ $value | humanizeDuration }}.
        runbook_url: https://github.com/lease-coordinator/coordinator/blob/main/docs/reference/alerts.md#leasecoordinatorcertificateexpiring
