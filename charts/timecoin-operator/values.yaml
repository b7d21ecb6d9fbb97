# Two replicas: one acts, the other reads along and takes over. One is enough for a developer's cluster.
replicas: 1

image:
  repository: timecoin/operator
  # Empty: the chart's appVersion. TAG@sha256:... pins the image, as digest does.
  tag: ""
  # sha256:... If set, the pods run this image whatever the tag says.
  digest: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# The one namespace whose networks the operator serves; it has no rights in any other. Empty: the namespace of
# the release. "*": all namespaces, and then the operator may read and change every Secret of the cluster by its name.
watchNamespace: ""

# The operator serves the networks that have this spec.operatorClass.
operatorClass: default

# The cluster's DNS domain.
clusterDomain: cluster.local

logLevel: info

# Networks worked on at once.
workers: 2

# Refuse to delete treasuries, keys and claims in use, unless an annotation confirms it. It needs
# the right to make admission policies at the installation.
deletionGuard: true

# Experiments may say `via: ChaosMesh` (docs/chaos/faults.md). It gives the operator the right to create NetworkChaos
# objects where it serves networks. It does not install Chaos Mesh.
chaosMesh: false

# The operator takes 107 MB with 50 members, and 174 MB with 1,000.
resources:
  requests: {cpu: 50m, memory: 192Mi}
  limits: {memory: 384Mi}

# Of the operator's pods, e.g. for a service mesh.
podLabels: {}
podAnnotations: {}

# UID and GID of the operator's pods. Without it OpenShift assigns a UID, and elsewhere the image runs as 1000.
# runAsUser: 1000

# Where the operator's pods run, as in the spec of a pod.
nodeSelector: {}
tolerations: []
affinity: {}
priorityClassName: ""

# Who may call the operator's port: metrics only. Probes always pass. The default is how Prometheus is labelled
# by its own operator and charts.
networkPolicy:
  enabled: true
  metricsFrom:
    - namespaceSelector: {}
      podSelector: {matchLabels: {app.kubernetes.io/name: prometheus}}
  # Egress rules, as in a NetworkPolicy. The default allows everything, also in a namespace that denies all egress:
  # the chart cannot know the address of the API server, or what a sidecar needs. [] leaves egress to other policies.
  egress: [{}]

# A PodMonitor for the operator and one for the members of all networks, where the cluster has that kind.
podMonitor:
  enabled: true
  # What your Prometheus selects monitors by, e.g. {release: kube-prometheus-stack}.
  labels: {}
  interval: 30s
