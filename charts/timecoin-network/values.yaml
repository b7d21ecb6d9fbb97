# Name of the network. Empty means the release name. At most 24 characters.
name: ""

# Whether an upgrade keeps a field that was changed by hand and not in these values. If unset, Helm keeps such a change,
# and Flux reverts it: docs/guides/kubernetes/gitops.md#changes-by-hand.
# keepManualChanges: false

# The whole spec of the TimeCoinNetwork: docs/reference/crd.md lists every field. The API server validates it.
spec:
  image: {repository: timecoin/timed, tag: 0.4.0}
  chain:
    id: timecoin-1
    profile: Testnet
  validators:
    replicas: 4
  # Node settings and added parts of the members' pods: docs/guides/kubernetes/configure.md#add-sidecars-volumes-and-variables. The operator validates these, so
  # install with --wait, or read the condition Accepted.
  # template:
  #   settings: {mempool: {maxTxs: 50000}}
  #   env: [{name: TZ, value: Europe/Berlin}]
  #   volumes: [{name: agent-config, configMap: {name: agent}}]
  #   sidecars:
  #     - name: agent
  #       image: registry.example/agent:1.2
  #       volumeMounts: [{name: agent-config, mountPath: /etc/agent}]
  #   serviceAccountName: chain-metrics
