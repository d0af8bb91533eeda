{{- /*
helm upgrade --reuse-values replaces this chart's defaults with those of the installed chart, so the values that were added since
are missing. Every template therefore begins by restoring them.

A value that the user has set to null is missing too, and must stay so. Only the first chart lacks the keys below: the second
does not render without them.
*/}}
{{- define "lease-coordinator.restoreDefaults" -}}
{{- if not (and (hasKey .Values "podDisruptionBudget") (hasKey .Values "pods") (hasKey .Values "serviceAccount") (hasKey .Values "extraVolumes")) }}
{{- include "lease-coordinator.fill" (list .Values DEFAULTS_OF_SECOND_CHART) }}
{{- end }}
{{- include "lease-coordinator.fill" (list .Values DEFAULTS_ADDED_LATER) }}
{{- include "lease-coordinator.dropNulls" .Values }}
{{- end }}

{{- /* Helm drops a null together with the default that it removes. With --reuse-values, that default is gone, and the null stays. */}}
{{- define "lease-coordinator.dropNulls" -}}
{{- $values := . }}
{{- range $name, $value := omit $values "global" }}
{{- if kindIs "invalid" $value }}
{{- $_ := unset $values $name }}
{{- else if kindIs "map" $value }}
{{- include "lease-coordinator.dropNulls" $value }}
{{- end }}
{{- end }}
{{- end }}

{{- /* Adds to the first map what only the second one has. merge would also replace false and 0. */}}
{{- define "lease-coordinator.fill" -}}
{{- $values := first . }}
{{- range $name, $default := last . }}
{{- if not (hasKey $values $name) }}
{{- $_ := set $values $name $default }}
{{- else if and (kindIs "map" $default) (kindIs "map" (get $values $name)) }}
{{- include "lease-coordinator.fill" (list (get $values $name) $default) }}
{{- end }}
{{- end }}
{{- end }}

{{- define "lease-coordinator.name" -}}
{{ .Values.fullnameOverride | default .Values.nameOverride | default "lease-coordinator" }}
{{- end }}

{{- define "lease-coordinator.serviceAccount" -}}
{{ .Values.serviceAccount.name | default (include "lease-coordinator.name" .) }}
{{- end }}

{{- define "lease-coordinator.image" -}}
{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}{{ with .Values.image.digest }}@{{ . }}{{ end }}
{{- end }}

{{- define "lease-coordinator.lock" -}}
{{ dig "leaderElection" "resourceName" "" .Values.config | default "lease-coordinator" }}{{ with .Values.config.shard }}-{{ replace "/" "-of-" . }}{{ end }}
{{- end }}

{{- /* Pods are replaced when a setting changes that needs a restart. */}}
{{- define "lease-coordinator.checksum" -}}
{{ omit .Values.config "dryRun" "election" "strategies" "strategy" "leaseStrategies" "customStrategies" "adoptedLeases" | toJson | sha256sum }}
{{- end }}

{{- /* Not empty if the values ask for --in-tree=replace. */}}
{{- define "lease-coordinator.replaces" -}}
{{- $byFlag := regexMatch `(^| )--in[-_]tree[= ]replace( |$)` (join " " .Values.extraArgs) }}
{{- if or $byFlag (eq (.Values.config.inTree | default "") "replace") }}true{{ end }}
{{- end }}

{{- /* Also not empty if the mode comes from where the chart cannot see it: a variable, or another configuration file. */}}
{{- define "lease-coordinator.mayReplace" -}}
{{- include "lease-coordinator.replaces" . }}
{{- if regexMatch `(^| )(--config[= ]|(--in[-_]tree=)?\$\()` (join " " .Values.extraArgs) }}true{{ end }}
{{- range .Values.extraVolumeMounts }}
{{- if eq (clean (.mountPath | default "")) "/etc/lease-coordinator/config.yaml" }}true{{ end }}
{{- end }}
{{- end }}

{{- /* Not empty if a guard could be scheduled on a cordoned node. */}}
{{- define "lease-coordinator.guardToleratesCordon" -}}
{{- range .Values.guard.tolerations }}
{{- if and (has (.key | default "") (list "" "node.kubernetes.io/unschedulable")) (has (.effect | default "") (list "" "NoSchedule")) }}true{{ end }}
{{- end }}
{{- end }}

{{- define "lease-coordinator.validate" -}}
{{- $config := .Values.config }}
{{- $alone := not (dig "leaderElection" "leaderElect" true $config) }}
{{- $anyAddress := `^(0\.0\.0\.0|\[::\])?:[0-9]+$` }}
{{- if and $config.adoptedLeases (not (or .Values.pods.enabled $config.watchPods)) }}
{{- fail "config.adoptedLeases needs pods.enabled=true" }}
{{- else if and (has "--watch-pods" .Values.extraArgs) (not .Values.pods.enabled) }}
{{- fail "extraArgs: --watch-pods needs permissions; set pods.enabled=true instead" }}
{{- else if and $config.drainOnAPIServerShutdown (not (or .Values.pods.enabled $config.watchPods)) }}
{{- fail "config.drainOnAPIServerShutdown needs pods.enabled=true" }}
{{- else if and (has "--drain-on-apiserver-shutdown" .Values.extraArgs) (not $config.drainOnAPIServerShutdown) }}
{{- fail "extraArgs: --drain-on-apiserver-shutdown needs permissions; set config.drainOnAPIServerShutdown=true instead" }}
{{- else if and .Values.guard.enabled (not (or .Values.pods.enabled $config.watchPods)) }}
{{- fail "guard.enabled needs pods.enabled=true" }}
{{- else if and .Values.guard.enabled $config.ignoreCordons }}
{{- fail "guard.enabled cannot be combined with config.ignoreCordons" }}
{{- else if and .Values.guard.enabled (include "lease-coordinator.guardToleratesCordon" .) }}
{{- fail "guard.tolerations must not tolerate a cordon, or Cluster API's drains would never end; give each toleration the key of one of your taints" }}
{{- else if and (eq ($config.inTree | default "") "replace") (or $config.shard $config.namespaces $config.dryRun $alone) }}
{{- fail "config.inTree=replace needs leader election, and cannot be combined with config.shard, config.namespaces or config.dryRun" }}
{{- else if and $alone (gt (int .Values.replicaCount) 1) }}
{{- fail "config.leaderElection.leaderElect=false needs replicaCount=1" }}
{{- else if not (regexMatch $anyAddress $config.health.bindAddress) }}
{{- fail "config.health.bindAddress must be :PORT, so that the kubelet can probe it" }}
{{- else if and .Values.prometheus.monitor (not (regexMatch $anyAddress $config.metrics.bindAddress)) }}
{{- fail "config.metrics.bindAddress must be :PORT, so that prometheus.monitor can reach it" }}
{{- end }}
{{- end }}
