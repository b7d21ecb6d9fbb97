apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "timecoin-operator.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels: {{- include "timecoin-operator.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "timecoin-operator.labels" . | nindent 8 }}
        {{- $own := include "timecoin-operator.labels" . | fromYaml }}
        {{- range $name, $value := .Values.podLabels }}
        {{- if hasKey $own $name }}{{ fail (printf "podLabels: the chart sets %s itself" $name) }}{{ end }}
        {{ $name | quote }}: {{ $value | quote }}
        {{- end }}
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ .Release.Name | quote }}
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      securityContext:
        runAsNonRoot: true
        {{- with .Values.runAsUser }}
        runAsUser: {{ int64 . }}
        runAsGroup: {{ int64 . }}
        {{- end }}
        seccompProfile: {type: RuntimeDefault}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      tolerations:
        {{- with .Values.tolerations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- /* The first toleration that matches a taint counts, so the user's come first. Kubernetes' default is 300 s. */}}
        - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
        - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
      {{- with .Values.affinity }}
      affinity: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . | quote }}
      {{- end }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "timecoin-operator.selector" . | nindent 14 }}
      containers:
        - name: operator
          image: {{ include "timecoin-operator.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: TIMECOIN_OPERATOR_POD_IPS
              valueFrom: {fieldRef: {fieldPath: status.podIPs}}
            - {name: TIMECOIN_OPERATOR_WATCH_NAMESPACE, value: {{ include "timecoin-operator.watched" . | quote }}}
            - {name: TIMECOIN_OPERATOR_CLASS, value: {{ .Values.operatorClass | quote }}}
            - {name: TIMECOIN_OPERATOR_CLUSTER_DOMAIN, value: {{ .Values.clusterDomain | quote }}}
            - {name: TIMECOIN_OPERATOR_IMAGE, value: {{ include "timecoin-operator.image" . | quote }}}
            - {name: TIMECOIN_OPERATOR_LOG_LEVEL, value: {{ .Values.logLevel | quote }}}
            - {name: TIMECOIN_OPERATOR_WORKERS, value: {{ .Values.workers | quote }}}
          ports:
            - {name: http, containerPort: 8080}
          # A starved machine needs minutes to start a process. Killing it would not make it faster.
          startupProbe:
            httpGet: {path: /healthz, port: http}
            periodSeconds: 1
            timeoutSeconds: 5
            failureThreshold: 600
          # A late response counts, for the same reason.
          livenessProbe:
            httpGet: {path: /healthz, port: http}
            periodSeconds: 10
            timeoutSeconds: 100
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: http}
            periodSeconds: 2
            timeoutSeconds: 5
          resources: {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
{{- if gt (int .Values.replicas) 1 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "timecoin-operator.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {{- include "timecoin-operator.selector" . | nindent 6 }}
{{- end }}
