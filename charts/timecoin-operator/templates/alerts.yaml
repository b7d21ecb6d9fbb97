{{- /* `helm upgrade --reuse-values` adds no new defaults, so every value may be absent. */}}
{{- $values := .Values.alerts | default dict }}
{{- if and (dig "enabled" .Values.podMonitor.enabled $values) (.Capabilities.APIVersions.Has "monitoring.coreos.com/v1/PrometheusRule") }}
{{- $shipped := .Files.Get "files/alerts.yaml" | fromYaml }}
{{- /* The copy of a rehearsal raises no alert. */}}
{{- $scope := `timecoin_dev_network!="", timecoin_dev_network!~"rehearsal-[0-9a-f]{8}"` }}
{{- with include "timecoin-operator.watched" . }}{{ $scope = printf "namespace=%q, %s" . $scope }}{{ end }}
{{- $rules := list }}
{{- range $shipped.alerts }}
{{- $own := dig "rules" .rule.alert dict $values }}
{{- if dig "enabled" true $own }}
{{- $expr := .rule.expr
  | replace "$(scope)" $scope
  | replace "$(operatorScope)" (printf "{namespace=%q}" $.Release.Namespace)
  | replace "$(settle)" (dig "settle" $shipped.settle $values)
  | replace "$(window)" (dig "window" .window $own | toString)
  | replace "$(threshold)" (dig "threshold" .threshold $own | toString) }}
{{- $_ := set .rule "expr" $expr }}
{{- $_ := set .rule "for" (dig "for" .rule.for $own) }}
{{- $_ := set .rule.labels "severity" (dig "severity" .rule.labels.severity $own) }}
{{- $_ := merge .rule.labels (dig "alertLabels" dict $values) }}
{{- if $values.runbookUrl }}
{{- $_ := set .rule.annotations "runbook_url" (printf "%s/%s" (trimSuffix "/" $values.runbookUrl) (base .rule.annotations.runbook)) }}
{{- end }}
{{- $rules = append $rules .rule }}
{{- end }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ .Release.Name | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- mergeOverwrite (include "timecoin-operator.labels" . | fromYaml) .Values.podMonitor.labels (dig "labels" dict $values) | toYaml | nindent 4 }}
spec:
  groups:
    - name: timecoin
      rules: {{- toYaml $rules | nindent 8 }}
{{- end }}
