{{- /*
The admission policy that guards keys needs Kubernetes 1.30. Chart.yaml sets no kubeVersion, because a helm built
without its release flags assumes 1.20.0 whenever it has no cluster, as in `helm template`.
*/ -}}
{{- $version := .Capabilities.KubeVersion.Version }}
{{- if and (semverCompare "<1.30.0-0" $version) (ne $version "v1.20.0") }}
{{- fail (printf "TimeCoin needs Kubernetes 1.30 or newer, and this cluster has %s" $version) }}
{{- end }}
