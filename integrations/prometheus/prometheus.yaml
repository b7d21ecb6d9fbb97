# For a Prometheus in the cluster that has no Prometheus Operator. Copy the two jobs and the rules file.
# Its account must be able to list and watch pods, and its pod needs the label app.kubernetes.io/name: prometheus.
global:
  scrape_interval: 30s
  evaluation_interval: 30s

rule_files: [rules.yaml]

scrape_configs:
  - job_name: timecoin-members
    kubernetes_sd_configs:
      - role: pod
        selectors: [{ role: pod, label: app.kubernetes.io/name=timecoin-node }]
    relabel_configs:
      - { action: keep, source_labels: [__meta_kubernetes_pod_container_port_name], regex: ops }
      - {
          action: labelmap,
          regex: "__meta_kubernetes_pod_label_(timecoin_dev_(network|member|role))",
        }
      - { source_labels: [__meta_kubernetes_namespace], target_label: namespace }
      - { source_labels: [__meta_kubernetes_pod_name], target_label: pod }

  - job_name: timecoin-operator
    # The label namespace of a network's series must stay that of the network.
    honor_labels: true
    kubernetes_sd_configs:
      - role: pod
        selectors: [{ role: pod, label: app.kubernetes.io/name=timecoin-operator }]
    relabel_configs:
      - { action: keep, source_labels: [__meta_kubernetes_pod_container_port_name], regex: http }
      - { source_labels: [__meta_kubernetes_namespace], target_label: namespace }
      - { source_labels: [__meta_kubernetes_pod_name], target_label: pod }
