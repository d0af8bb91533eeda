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
{{- if .Values.adopt.enabled }}{{ $_ := set .Values.pods "enabled" true }}{{ end }}
{{- end }}

{{- define "lease-coordinator.adopterFlags" -}}
{{- $flags := ternary (list "--control-plane") (list) (.Values.adopt.controlPlane | default false) }}
{{- range .Values.adopt.namespaces }}{{ $flags = append $flags (print "--namespaces=" .) }}{{ end }}
{{- range .Values.adopt.excludeNamespaces }}{{ $flags = append $flags (print "--exclude-namespaces=" .) }}{{ end }}
{{- toJson $flags }}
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
{{ omit (include "lease-coordinator.config" . | fromYaml) "dryRun" "election" "strategies" "strategy" "leaseStrategies" "customStrategies" "adoptedLeases" | toJson | sha256sum }}
{{- end }}

{{- /* The configuration file. */}}
{{- define "lease-coordinator.config" -}}
{{- $mode := include "lease-coordinator.inTree" . | splitList " " | first }}
{{- toYaml (set (deepCopy .Values.config) "inTree" $mode) }}
{{- end }}

{{- /* The value of inTree in that file, and then the reason for it. */}}
{{- define "lease-coordinator.inTree" -}}
{{- $config := .Values.config }}
{{- $args := join " " .Values.extraArgs | replace "_" "-" }}
{{- $served := .Capabilities.APIVersions }}
{{- $excluded := include "lease-coordinator.excludesReplace" . }}
{{- if regexMatch `(^| )--in-tree[= ]` $args }}{{ $config.inTree | default "yield" }} extraArgs sets it
{{- else if $config.inTree }}{{ $config.inTree }} config.inTree sets it
{{- else if not (or $config.strategy $config.leaseStrategies (regexMatch `(^| )--(lease-)?strategy[= ][^ ]` $args)) }}yield no strategy is set
{{- else if not (or ($served.Has "coordination.k8s.io/v1beta1/LeaseCandidate") ($served.Has "coordination.k8s.io/v1alpha2/LeaseCandidate")) -}}
yield the cluster does not serve Kubernetes' own LeaseCandidates
{{- else if $excluded }}yield {{ $excluded }} excludes replace
{{- else }}replace a strategy is set, and kube-apiserver's own coordinator would ignore it
{{- end }}
{{- end }}

{{- /*
Names a setting beside which the chart must not choose replace. The coordinator refuses the first four with it. It would ignore a lock of
the user's, and would leave without any coordinator the leases of a strategy that is not enabled.
*/}}
{{- define "lease-coordinator.excludesReplace" -}}
{{- $config := .Values.config }}
{{- $election := $config.leaderElection | default dict }}
{{- $args := without .Values.extraArgs "--dry-run=false" "--leader-elect" "--leader-elect=true" | join " " | replace "_" "-" }}
{{- if $config.shard }}config.shard
{{- else if $config.namespaces }}config.namespaces
{{- else if $config.dryRun }}config.dryRun
{{- else if not (dig "leaderElect" true $election) }}config.leaderElection.leaderElect
{{- else if or $election.resourceName $election.resourceNamespace }}a lock in config.leaderElection
{{- else if include "lease-coordinator.isDisabled" (list $config "OldestEmulationVersion") }}config.strategies
{{- else }}{{ regexFind `(^| )--(shard|namespaces|dry-run|leader-elect|leader-elect-resource-name(space)?|strategies|config)([= ]|$)` $args | trimAll " =" }}
{{- end }}
{{- end }}

{{- /* Takes a configuration and a strategy's name. Not empty if config.strategies leaves that strategy out. */}}
{{- define "lease-coordinator.isDisabled" -}}
{{- $name := last . | trimPrefix "lease-coordinator.dev/" }}
{{- $list := list }}
{{- range (first .).strategies | default (list "*") }}{{ $list = append $list (replace "lease-coordinator.dev/" "" .) }}{{ end }}
{{- if or (has (print "-" $name) $list) (not (or (has "*" $list) (has $name $list))) }}true{{ end }}
{{- end }}

{{- /* Not empty if the coordinator runs with --in-tree=replace. */}}
{{- define "lease-coordinator.replaces" -}}
{{- $byFlag := regexMatch `(^| )--in[-_]tree[= ]replace( |$)` (join " " .Values.extraArgs) }}
{{- if or $byFlag (include "lease-coordinator.inTree" . | hasPrefix "replace") }}true{{ end }}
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

{{- /* A running coordinator keeps its former configuration if a strategy is unknown, and would crash only at its next start. */}}
{{- define "lease-coordinator.validateStrategies" -}}
{{- $config := .Values.config }}
{{- $known := BUILT_IN_STRATEGIES }}
{{- range $config.customStrategies }}{{ $known = append $known .name }}{{ end }}
{{- $named := dict "config.strategy" $config.strategy }}
{{- range $i, $entry := $config.leaseStrategies }}{{ $_ := set $named (printf "config.leaseStrategies[%d].strategy" $i) $entry.strategy }}{{ end }}
{{- range $value, $name := $named }}
{{- if not $name }}
{{- else if not (or (has $name $known) (has (print "lease-coordinator.dev/" $name) $known)) }}
{{- fail (printf "%s: %q is neither built in nor in config.customStrategies; there are %s" $value $name (join ", " $known)) }}
{{- else if and (include "lease-coordinator.isDisabled" (list $config $name)) (not (regexMatch `(^| )--strategies[= ]` (join " " $.Values.extraArgs))) }}
{{- fail (printf "%s: %q is not enabled by config.strategies" $value $name) }}
{{- end }}
{{- end }}
{{- end }}

{{- define "lease-coordinator.validate" -}}
{{- include "lease-coordinator.validateStrategies" . }}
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
{{- else if and $alone .Values.adopt.enabled }}
{{- fail "adopt.enabled needs leader election, since the coordinator records its settings on its lock" }}
{{- else if and $alone (gt (int .Values.replicaCount) 1) }}
{{- fail "config.leaderElection.leaderElect=false needs replicaCount=1" }}
{{- else if not (regexMatch $anyAddress $config.health.bindAddress) }}
{{- fail "config.health.bindAddress must be :PORT, so that the kubelet can probe it" }}
{{- else if and .Values.prometheus.monitor (not (regexMatch $anyAddress $config.metrics.bindAddress)) }}
{{- fail "config.metrics.bindAddress must be :PORT, so that prometheus.monitor can reach it" }}
{{- end }}
{{- end }}
