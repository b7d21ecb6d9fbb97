{{- if .Values.deletionGuard }}
{{- $name := printf "%s-%s-restore-guard" .Release.Namespace .Release.Name }}
{{- $watched := include "timecoin-operator.watched" . }}
# A backup from before 0.2.0 may hold pods and StatefulSets that create a new sign state on whatever volume they find.
# The kubelet would start them before any operator could act. An older operator may still create its own.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}
  labels: {{- include "timecoin-operator.labels" . | nindent 4 }}
spec:
  failurePolicy: Ignore
  matchConstraints:
    {{- if $watched }}
    namespaceSelector:
      matchLabels: {kubernetes.io/metadata.name: {{ $watched | quote }}}
    {{- end }}
    objectSelector:
      matchLabels: {app.kubernetes.io/managed-by: timecoin-operator}
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [pods]
      - apiGroups: [apps]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [statefulsets]
  matchConditions:
    - name: not-by-the-statefulset-controller
      expression: >-
        !(request.userInfo.username in
        ['system:kube-controller-manager', 'system:serviceaccount:kube-system:statefulset-controller'])
    - name: not-by-an-operator
      expression: "object.metadata.?managedFields.orValue([]).map(f, f.manager) != ['timecoin-operator']"
  variables:
    - name: pod
      expression: "request.kind.kind == 'Pod' ? dyn(object).spec : dyn(object).spec.template.spec"
  validations:
    # A pod that checks its own UID is harmless as a copy.
    - expression: >-
        variables.pod.?initContainers.orValue([]).exists(c, c.name == 'check-uid') ||
        variables.pod.containers.all(c, c.?args.orValue([]).all(a, a != '--init' && a != '--signed-up-to'))
      reason: Forbidden
      messageExpression: >-
        object.metadata.name + ' would let a validator sign from an empty volume. Leave it out of the restore:
        the operator creates what the network needs'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}
  labels: {{- include "timecoin-operator.labels" . | nindent 4 }}
spec:
  policyName: {{ $name }}
  validationActions: [Deny]
{{- end }}
