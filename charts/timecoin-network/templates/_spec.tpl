{{- /*
Merges the values with manual changes, such as `kubectl scale`: a field whose value is unchanged since the last release
keeps its live value. Helm's client-side patch of a custom resource does this by itself. Its server-side apply sends
every field, so in that mode the template has to fill in the live value.

Under Flux the merge is off by default. Flux enforces the rendered manifest, so a merged change would override Git.
*/ -}}

{{- define "timecoin-network.name" -}}
{{ .Values.name | default .Release.Name }}
{{- end }}

{{- /* Changes .spec in place. .last has the values of the last release, and .live the cluster's. */ -}}
{{- define "timecoin-network.keepChanges" -}}
{{- range $name, $wanted := .spec }}
  {{- $last := get $.last $name }}
  {{- $live := get $.live $name }}
  {{- if and (kindIs "map" $wanted) (kindIs "map" $last) (kindIs "map" $live) }}
    {{- include "timecoin-network.keepChanges" (dict "spec" $wanted "last" $last "live" $live) }}
  {{- else if and (hasKey $.last $name) (eq (toJson $wanted) (toJson $last)) }}
    {{- if hasKey $.live $name }}
      {{- $_ := set $.spec $name $live }}
    {{- else }}
      {{- $_ := unset $.spec $name }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}

{{- /* The spec to send. Without a cluster, as in `helm template`, it comes from the values alone. */ -}}
{{- define "timecoin-network.spec" -}}
{{- $spec := deepCopy .Values.spec }}
{{- $name := include "timecoin-network.name" . }}
{{- $network := dict }}
{{- if .Release.IsUpgrade }}
  {{- $network = lookup "timecoin.dev/v1alpha1" "TimeCoinNetwork" .Release.Namespace $name }}
{{- end }}
{{- if $network }}
  {{- $isServerSide := false }}
  {{- $isScaledByHand := false }}
  {{- $keepsChanges := true }}
  {{- range $network.metadata.managedFields }}
    {{- if eq .manager "helm-controller" }}
      {{- $keepsChanges = false }}
    {{- end }}
    {{- if eq .operation "Apply" }}
      {{- $isServerSide = or $isServerSide (hasPrefix "helm" .manager) }}
    {{- else if not (hasPrefix "helm" .manager) }}
      {{- $isScaledByHand = or $isScaledByHand (hasKey (dig "f:spec" "f:validators" dict .fieldsV1) "f:replicas") }}
    {{- end }}
  {{- end }}
  {{- if kindIs "bool" .Values.keepManualChanges }}
    {{- $keepsChanges = .Values.keepManualChanges }}
  {{- end }}
  {{- $wanted := int $spec.validators.replicas }}
  {{- $live := int $network.spec.validators.replicas }}
  {{- $last := dig "annotations" "timecoin.dev/chart-values" "{}" $network.metadata | fromJson }}
  {{- /* Without a record of the last values, a lower number is assumed to be unchanged. A client-side patch
  would send it if it did change, so in that mode it is refused. */ -}}
  {{- $isUnsafe := false }}
  {{- if and (not $last) $isScaledByHand (lt $wanted $live) }}
    {{- $last = dict "validators" (dict "replicas" $wanted) }}
    {{- $isUnsafe = not $isServerSide }}
  {{- end }}
  {{- $before := int (dig "validators" "replicas" $live $last) }}
  {{- $setsReplicas := or (ne $wanted $before) (and $isServerSide (not $keepsChanges)) }}
  {{- if or $isUnsafe (and $setsReplicas (ne $live $before) (lt $wanted $live)) }}
    {{- $advice := printf "To remove them, run this first: kubectl scale tcn/%s -n %s --replicas %d" $name .Release.Namespace $wanted }}
    {{- if lt $wanted 4 }}
      {{- $advice = "To remove some, use kubectl scale first. A chain cannot shrink below 4 validators, unless it began with fewer" }}
    {{- end }}
    {{- fail (printf "network %s was scaled to %d validators outside of Helm, and spec.validators.replicas=%d could remove some of them. Set it to %d. %s" $name $live $wanted $live $advice) }}
  {{- end }}
  {{- if and $isServerSide $keepsChanges }}
    {{- include "timecoin-network.keepChanges" (dict "spec" $spec "last" $last "live" $network.spec) }}
  {{- end }}
{{- end }}
{{- toYaml $spec }}
{{- end }}
