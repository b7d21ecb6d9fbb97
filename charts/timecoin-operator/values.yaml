# With 2, one is the leader and the other a standby with warm caches. 1 is enough for a development cluster.
replicas: 1

image:
  repository: timecoin/operator
  # Empty means the chart's appVersion. TAG@sha256:... pins the image, as digest does.
  tag: ""
  # sha256:... If set, it pins the image and overrides the tag.
  digest: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# The namespace whose networks the operator manages; it has no permissions in any other. Empty means the release's
# namespace. "*" means all namespaces, which lets the operator read and change any Secret in the cluster by name.
watchNamespace: ""

# The operator manages the networks with this spec.operatorClass.
operatorClass: default

# The cluster's DNS domain.
clusterDomain: cluster.local

logLevel: info

# Number of networks reconciled concurrently.
workers: 2

# Deny the deletion of a Mainnet, and of treasuries, keys and claims in use, unless an annotation confirms it, and the
# restore of pods from before 0.2.0 that would sign from an empty volume. Whoever installs the chart needs permission
# to create admission policies.
deletionGuard: true

# Allow `via: ChaosMesh` in experiments (docs/guides/testing/experiments.md#inject-faults-with-chaos-mesh). This lets the operator create NetworkChaos objects
# in the watched namespaces. It does not install Chaos Mesh.
chaosMesh: false

# The operator's memory grows with the number of members. The default is meant for up to 1,000.
resources:
  requests: {cpu: 50m, memory: 192Mi}
  limits: {memory: 384Mi}

# Extra metadata for the operator's pods, e.g. for a service mesh.
podLabels: {}
podAnnotations: {}

# UID and GID of the operator's pods. If unset, OpenShift assigns a UID, and elsewhere the image runs as 1000.
# runAsUser: 1000

# Scheduling of the operator's pods, as in a pod spec. Unless your tolerations say otherwise, a pod is replaced 30 s
# after Kubernetes finds its worker down.
nodeSelector: {}
tolerations: []
affinity: {}
priorityClassName: ""

# Who may read the operator's metrics. Kubelet probes are always allowed. The default matches the labels that
# Prometheus gets from its own operator and charts.
networkPolicy:
  enabled: true
  metricsFrom:
    - namespaceSelector: {}
      podSelector: {matchLabels: {app.kubernetes.io/name: prometheus}}
  # Egress rules, as in a NetworkPolicy. The default allows everything, also in a namespace that denies all egress:
  # the chart cannot know the address of the API server, or what a sidecar needs. [] leaves egress to other policies.
  egress: [{}]

# A PodMonitor for the operator and one for the members of all networks, if the cluster has that kind.
podMonitor:
  enabled: true
  # The labels by which your Prometheus selects monitors, e.g. {release: kube-prometheus-stack}.
  # Here, in alerts.labels and in dashboards.labels, yours replace the chart's own of the same name.
  labels: {}
  interval: 30s

# A PrometheusRule with the alerts for the watched namespaces, if the cluster has that kind.
# docs/runbooks/README.md lists them with their defaults.
alerts:
  # If unset, it follows podMonitor.enabled.
  # enabled: true
  # Labels of the PrometheusRule, in addition to podMonitor.labels.
  labels: {}
  # Labels added to every alert, e.g. {team: chain}.
  alertLabels: {}
  # Where your copy of docs/runbooks is served. If set, every alert gets the annotation runbook_url.
  runbookUrl: ""
  # How long alerts stay muted after a suspension or an experiment.
  settle: 3m
  # Changes to single alerts: enabled, severity, for, window, threshold.
  # For example {TimeCoinClockOff: {enabled: false}, TimeCoinFinalitySlow: {threshold: 5, for: 5m}}.
  rules: {}

# Three Grafana dashboards as ConfigMaps. Enable them in one release only: Grafana refuses duplicates.
dashboards:
  enabled: true
  # The labels by which Grafana's sidecar finds dashboards.
  labels: {grafana_dashboard: "1"}
  # For example {grafana_folder: TimeCoin}.
  annotations: {}
  # Empty means the release's namespace.
  namespace: ""
