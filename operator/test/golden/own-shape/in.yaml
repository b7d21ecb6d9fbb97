# All that may be shaped: access, placement, labels, resources and storage, with one group that differs.
metadata: {name: shaped}
spec:
  image:
    repository: registry.example/timed
    tag: 1.4.0
    digest: sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
  chain: {id: shaped-1, profile: Devnet}
  validators: {replicas: 1, allowNoFaultTolerance: true}
  expose:
    rpc:
      type: LoadBalancer
      loadBalancerClass: example.com/internal
      servedBy: FullNodes
      corsOrigins: [https://shop.example]
      annotations: {example.com/scheme: internal}
      ingress:
        host: rpc.example.org
        className: traefik
        tlsSecretName: rpc-tls
        annotations: {cert-manager.io/cluster-issuer: ca}
      trustedProxies: [10.244.0.0/16]
      from: [{ipBlock: {cidr: 192.0.2.0/24}}]
    metrics: {from: [{namespaceSelector: {matchLabels: {team: observability}}}]}
  history: {enabled: false}
  logLevel: debug
  restartedAt: "2026-11-22T10:00:00Z"
  fullNodes:
    - name: archive
      replicas: 1
      archive: true
      template:
        metadata: {labels: {team: data}}
        settings: {rpc.maxConnections: 2000}
        serviceAccountName: archive
        env: [{name: TZ, value: UTC}]
        envFrom: [{prefix: APP_, configMapRef: {name: app}}]
        volumes: [{name: scratch, emptyDir: {}}]
        volumeMounts: [{name: scratch, mountPath: /tmp}]
        initContainers: [{name: prepare, image: "prepare:1", volumeMounts: [{name: scratch, mountPath: /out}]}]
        sidecars:
          - name: agent
            image: agent:1
            ports: [{name: agent, containerPort: 9000}]
            resources: {limits: {cpu: 0.5, memory: 64Mi}}
            securityContext: {readOnlyRootFilesystem: false}
        resources: {requests: {cpu: 2, memory: 1.5Gi}, limits: {cpu: "2.5", memory: 4G}}
        storage: {size: 0.5Ti}
  template:
    settings: {mempool: {maxTxs: 50000}}
    metadata:
      labels: {team: chain}
      annotations: {example.com/owner: platform}
    scheduling:
      nodeSelector: {pool: chain}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector: {matchLabels: {app: noisy}}
      tolerations: [{key: chain, operator: Exists, effect: NoSchedule}]
      topologySpread:
        - {topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule}
        - {topologyKey: kubernetes.io/hostname}
      priorityClassName: chain
    storage: {size: 100Gi, className: fast, retainBlocks: 100000, grow: {max: 1Ti}}
