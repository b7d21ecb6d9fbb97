apiVersion: v1
kind: ServiceAccount
metadata:
  name: shaped-node
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: shaped
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: shaped
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: shaped
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: 22d51cd237e706f915c39ad333158a336080948a707a6134e83bc87d8e42cb11
automountServiceAccountToken: false
---
apiVersion: v1
kind: Service
metadata:
  name: shaped-p2p
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: shaped
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: shaped
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: shaped
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: e53488f50ba1125e46d4131d52d09fd47fc948a8e999973cdeeaf2f43caa05e6
spec:
  selector:
    timecoin.dev/network: shaped
  type: ClusterIP
  clusterIP: None
  publishNotReadyAddresses: true
  ports:
    - name: p2p
      port: 24100
      targetPort: p2p
      protocol: TCP
      appProtocol: tcp
    - name: rpc
      port: 24101
      targetPort: rpc
      protocol: TCP
      appProtocol: tcp
    - name: ops
      port: 24103
      targetPort: ops
      protocol: TCP
      appProtocol: tcp
---
apiVersion: v1
kind: Service
metadata:
  name: shaped-rpc
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: shaped
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: shaped
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: shaped
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    example.com/scheme: internal
    timecoin.dev/intent: c33d5f0891199dc4b0df6e60158c7c19e8d8ed45052d0d36e6f70f50dd88f26e
spec:
  selector:
    timecoin.dev/network: shaped
    timecoin.dev/role: FullNode
  type: LoadBalancer
  loadBalancerClass: example.com/internal
  externalTrafficPolicy: Local
  loadBalancerSourceRanges:
    - 192.0.2.0/24
  ports:
    - name: rpc
      port: 24101
      targetPort: rpc
      protocol: TCP
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: shaped-rpc
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: shaped
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: shaped
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: shaped
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    cert-manager.io/cluster-issuer: ca
    timecoin.dev/intent: 2d93bb580a606558ee9051348b659e9960a9f71ea4f87d37023995e2b70a1779
spec:
  ingressClassName: traefik
  tls:
    - hosts:
        - rpc.example.org
      secretName: rpc-tls
  rules:
    - host: rpc.example.org
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: shaped-rpc
                port:
                  name: rpc
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: shaped-rpc
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: shaped
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: shaped
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: shaped
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: a7ccb7ecdc6f97d3e3688180b70ea0c69f0809b2ef7b418c7a5ac34df8e0c08b
spec:
  podSelector:
    matchLabels:
      timecoin.dev/network: shaped
      timecoin.dev/role: FullNode
  policyTypes:
    - Ingress
  ingress:
    - from:
        - ipBlock:
            cidr: 192.0.2.0/24
      ports:
        - protocol: TCP
          port: 24101
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: shaped-node
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: shaped
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: shaped
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: shaped
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: 06b2860a6ba8c8037f5513c5cec4d24b56b7ca69f189b1184c1aa504102d69e3
spec:
  podSelector:
    matchLabels:
      timecoin.dev/network: shaped
  policyTypes:
    - Ingress
  ingress:
    - from:
        - podSelector:
            matchLabels:
              timecoin.dev/network: shaped
      ports:
        - protocol: TCP
          port: 24100
    - from:
        - podSelector: {}
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: timecoin-system
          podSelector:
            matchLabels:
              app.kubernetes.io/name: timecoin-operator
      ports:
        - protocol: TCP
          port: 24101
    - from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: timecoin-system
          podSelector:
            matchLabels:
              app.kubernetes.io/name: timecoin-operator
        - namespaceSelector:
            matchLabels:
              team: observability
      ports:
        - protocol: TCP
          port: 24103
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: shaped-validators
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: shaped
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: shaped
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: shaped
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: 8ae826fbcaa5890caee73854cc37847e933f38ce5cff8909234d5000c4c94ce4
spec:
  minAvailable: 1
  selector:
    matchLabels:
      timecoin.dev/network: shaped
      timecoin.dev/role: Validator
  unhealthyPodEvictionPolicy: AlwaysAllow
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: shaped-full-nodes
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: shaped
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: shaped
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: shaped
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: 4dbf5a38b26eb17e26a44500d6c2603e2f8520e05a067468dadb628068fc0767
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      timecoin.dev/network: shaped
      timecoin.dev/role: FullNode
  unhealthyPodEvictionPolicy: AlwaysAllow
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: shaped-genesis
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: shaped
  annotations:
    timecoin.dev/genesis-hash: 9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
immutable: true
data:
  genesis.json: '{"golden": "stands for the genesis"}'
  first-claims.json: |
    {"val-0":"val-0-claim"}
---
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinNode
metadata:
  name: shaped-val-0
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: shaped
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: shaped
    app.kubernetes.io/component: validator
    timecoin.dev/member: val-0
    timecoin.dev/role: Validator
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: shaped
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: 3763945d2f4e16bfc5653f33f1a5a7488305cced6b0bbffcc45bcf781ad121cd
spec:
  networkRef:
    name: shaped
  member: val-0
  role: Validator
---
apiVersion: v1
kind: Secret
metadata:
  name: shaped-val-0-keys
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: shaped
    app.kubernetes.io/component: validator
    timecoin.dev/member: val-0
    timecoin.dev/role: Validator
    timecoin.dev/public-key: "0101010101010101010101010101010101010101"
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
immutable: true
type: timecoin.dev/keys
data:
  validator.json: e30=
  node.json: e30=
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: shaped-val-0-data
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: shaped
    app.kubernetes.io/component: validator
    timecoin.dev/member: val-0
    timecoin.dev/role: Validator
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
    timecoin.dev/intent: 910a583c832336e2d2bde749a5c8017c2f10d3f0db7d8a08a769653d63db1c93
spec:
  accessModes:
    - ReadWriteOnce
  storageClassName: fast
  resources:
    requests:
      storage: 100Gi
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: shaped-val-0
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: shaped
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: shaped
    app.kubernetes.io/component: validator
    timecoin.dev/member: val-0
    timecoin.dev/role: Validator
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: shaped
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: 4d5374bcc8d77b8c12210ce79cf34e55cc93504785184198fdda7134ca092b29
spec:
  replicas: 1
  serviceName: shaped-p2p
  podManagementPolicy: Parallel
  revisionHistoryLimit: 1
  updateStrategy:
    type: OnDelete
  selector:
    matchLabels:
      timecoin.dev/network: shaped
      timecoin.dev/member: val-0
  template:
    metadata:
      labels:
        team: chain
        app.kubernetes.io/name: timecoin-node
        app.kubernetes.io/instance: shaped
        app.kubernetes.io/part-of: timecoin
        app.kubernetes.io/managed-by: timecoin-operator
        timecoin.dev/network: shaped
        app.kubernetes.io/component: validator
        timecoin.dev/member: val-0
        timecoin.dev/role: Validator
        timecoin.dev/public-key: "0101010101010101010101010101010101010101"
      annotations:
        example.com/owner: platform
        timecoin.dev/restarted-at: 2026-11-22T10:00:00Z
        timecoin.dev/config: |
          profile: Devnet
          dataDir: /var/lib/timecoin
          genesisFile: /etc/timecoin/genesis.json
          store:
            retainBlocks: 100000
          keys:
            validatorKeyFile: /etc/timecoin/keys/validator.json
            nodeKeyFile: /etc/timecoin/keys/node.json
          p2p:
            host: 0.0.0.0
            advertise: shaped-val-0-0.shaped-p2p.chain.svc.cluster.local.:24100
            peers: []
            clusterRanges:
              - 10.0.0.0/8
              - 100.64.0.0/10
              - 172.16.0.0/12
              - 192.168.0.0/16
              - fc00::/7
          rpc:
            host: 0.0.0.0
            corsOrigins:
              - https://shop.example
          history:
            enabled: false
          ops:
            host: 0.0.0.0
          log:
            level: debug
          mempool:
            maxTxs: 50000
        timecoin.dev/settings: a8cde00de087e0c9
        timecoin.dev/genesis-hash: 9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f
        timecoin.dev/template: 2da744cef0abb456ff624b9ae432802f6084a621dcf0dff65166dcfa5d9b7d52
    spec:
      serviceAccountName: shaped-node
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      nodeSelector:
        pool: chain
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app: noisy
      tolerations:
        - key: chain
          operator: Exists
          effect: NoSchedule
      priorityClassName: chain
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels:
              timecoin.dev/network: shaped
              timecoin.dev/role: Validator
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              timecoin.dev/network: shaped
              timecoin.dev/role: Validator
      containers:
        - name: timed
          image: registry.example/timed:1.4.0@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
          imagePullPolicy: IfNotPresent
          args:
            - run
            - --config
            - /etc/timecoin/config.yaml
          env:
            - name: NODE_OPTIONS
              value: --max-old-space-size=358
          ports:
            - name: p2p
              containerPort: 24100
            - name: rpc
              containerPort: 24101
            - name: ops
              containerPort: 24103
          resources:
            requests:
              cpu: 100m
              memory: 256Mi
            limits:
              memory: 512Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
          startupProbe:
            httpGet:
              path: /startupz
              port: ops
            periodSeconds: 1
            timeoutSeconds: 5
            failureThreshold: 1800
          livenessProbe:
            httpGet:
              path: /livez
              port: ops
            periodSeconds: 30
            timeoutSeconds: 300
            failureThreshold: 2
          readinessProbe:
            httpGet:
              path: /readyz
              port: ops
            periodSeconds: 3
            timeoutSeconds: 5
            failureThreshold: 3
          volumeMounts:
            - name: etc
              mountPath: /etc/timecoin
              readOnly: true
            - name: data
              mountPath: /var/lib/timecoin
      volumes:
        - name: etc
          projected:
            defaultMode: 288
            sources:
              - downwardAPI:
                  items:
                    - path: config.yaml
                      fieldRef:
                        fieldPath: metadata.annotations['timecoin.dev/config']
              - configMap:
                  name: shaped-genesis
                  items:
                    - key: genesis.json
                      path: genesis.json
              - secret:
                  name: shaped-val-0-keys
                  items:
                    - key: validator.json
                      path: keys/validator.json
                    - key: node.json
                      path: keys/node.json
              - downwardAPI:
                  items:
                    - path: archived-height
                      fieldRef:
                        fieldPath: metadata.annotations['timecoin.dev/archived-height']
        - name: data
          persistentVolumeClaim:
            claimName: shaped-val-0-data
---
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinNode
metadata:
  name: shaped-archive-0
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: shaped
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: shaped
    app.kubernetes.io/component: full-node
    timecoin.dev/member: archive-0
    timecoin.dev/role: FullNode
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: shaped
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: aded45fda433341d0e999dd4a95d4988d743e2a85bc617480057ef232d0de03a
spec:
  networkRef:
    name: shaped
  member: archive-0
  role: FullNode
---
apiVersion: v1
kind: Secret
metadata:
  name: shaped-archive-0-keys
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: shaped
    app.kubernetes.io/component: full-node
    timecoin.dev/member: archive-0
    timecoin.dev/role: FullNode
    timecoin.dev/public-key: "0202020202020202020202020202020202020202"
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
immutable: true
type: timecoin.dev/keys
data:
  node.json: e30=
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: shaped-archive-0-data
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: shaped
    app.kubernetes.io/component: full-node
    timecoin.dev/member: archive-0
    timecoin.dev/role: FullNode
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
    timecoin.dev/intent: 528fee1d39b5e02a9d865806cdb49968f27f009ffe01c1adeb599b35c744d385
spec:
  accessModes:
    - ReadWriteOnce
  storageClassName: fast
  resources:
    requests:
      storage: 0.5Ti
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: shaped-archive-0
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: shaped
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: shaped
    app.kubernetes.io/component: full-node
    timecoin.dev/member: archive-0
    timecoin.dev/role: FullNode
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: shaped
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: 33a1ec49db0b599187238bfc778cd836f42989d053ce5842e2e0d0d2d957e524
spec:
  replicas: 1
  serviceName: shaped-p2p
  podManagementPolicy: Parallel
  revisionHistoryLimit: 1
  updateStrategy:
    type: OnDelete
  selector:
    matchLabels:
      timecoin.dev/network: shaped
      timecoin.dev/member: archive-0
  template:
    metadata:
      labels:
        team: data
        app.kubernetes.io/name: timecoin-node
        app.kubernetes.io/instance: shaped
        app.kubernetes.io/part-of: timecoin
        app.kubernetes.io/managed-by: timecoin-operator
        timecoin.dev/network: shaped
        app.kubernetes.io/component: full-node
        timecoin.dev/member: archive-0
        timecoin.dev/role: FullNode
        timecoin.dev/public-key: "0202020202020202020202020202020202020202"
      annotations:
        kubectl.kubernetes.io/default-container: timed
        timecoin.dev/restarted-at: 2026-11-22T10:00:00Z
        timecoin.dev/config: |
          profile: Devnet
          dataDir: /var/lib/timecoin
          genesisFile: /etc/timecoin/genesis.json
          keys:
            nodeKeyFile: /etc/timecoin/keys/node.json
          p2p:
            host: 0.0.0.0
            advertise: shaped-archive-0-0.shaped-p2p.chain.svc.cluster.local.:24100
            peers:
              - 6565656565656565656565656565656565656565@shaped-val-0-0.shaped-p2p.chain.svc.cluster.local.:24100
            clusterRanges:
              - 10.0.0.0/8
              - 100.64.0.0/10
              - 172.16.0.0/12
              - 192.168.0.0/16
              - fc00::/7
          rpc:
            host: 0.0.0.0
            corsOrigins:
              - https://shop.example
            trustedProxies:
              - 10.244.0.0/16
            maxConnections: 2000
          history:
            enabled: false
          ops:
            host: 0.0.0.0
          log:
            level: debug
          mempool:
            maxTxs: 50000
        timecoin.dev/settings: b318a4ae59cf9bcf
        timecoin.dev/genesis-hash: 9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f
        timecoin.dev/template: 81a8277125f73df3eb64a0e038090a41493a5366b8f8d47abca44838f8acb473
    spec:
      serviceAccountName: archive
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      nodeSelector:
        pool: chain
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app: noisy
      tolerations:
        - key: chain
          operator: Exists
          effect: NoSchedule
      priorityClassName: chain
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels:
              timecoin.dev/network: shaped
              timecoin.dev/role: FullNode
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              timecoin.dev/network: shaped
              timecoin.dev/role: FullNode
      initContainers:
        - name: prepare
          image: prepare:1
          volumeMounts:
            - name: scratch
              mountPath: /out
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
      containers:
        - name: timed
          image: registry.example/timed:1.4.0@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
          imagePullPolicy: IfNotPresent
          args:
            - run
            - --config
            - /etc/timecoin/config.yaml
          env:
            - name: NODE_OPTIONS
              value: --max-old-space-size=2670
            - name: TZ
              value: UTC
          ports:
            - name: p2p
              containerPort: 24100
            - name: rpc
              containerPort: 24101
            - name: ops
              containerPort: 24103
          resources:
            requests:
              cpu: "2"
              memory: 1.5Gi
            limits:
              cpu: "2.5"
              memory: 4G
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
          startupProbe:
            httpGet:
              path: /startupz
              port: ops
            periodSeconds: 1
            timeoutSeconds: 5
            failureThreshold: 1800
          livenessProbe:
            httpGet:
              path: /livez
              port: ops
            periodSeconds: 30
            timeoutSeconds: 300
            failureThreshold: 2
          readinessProbe:
            httpGet:
              path: /readyz
              port: ops
            periodSeconds: 3
            timeoutSeconds: 5
            failureThreshold: 3
          volumeMounts:
            - name: etc
              mountPath: /etc/timecoin
              readOnly: true
            - name: data
              mountPath: /var/lib/timecoin
            - name: scratch
              mountPath: /tmp
          envFrom:
            - prefix: APP_
              configMapRef:
                name: app
        - name: agent
          image: agent:1
          ports:
            - containerPort: 9000
              name: agent
          resources:
            limits:
              cpu: "0.5"
              memory: 64Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: false
            capabilities:
              drop:
                - ALL
      volumes:
        - name: etc
          projected:
            defaultMode: 288
            sources:
              - downwardAPI:
                  items:
                    - path: config.yaml
                      fieldRef:
                        fieldPath: metadata.annotations['timecoin.dev/config']
              - configMap:
                  name: shaped-genesis
                  items:
                    - key: genesis.json
                      path: genesis.json
              - secret:
                  name: shaped-archive-0-keys
                  items:
                    - key: node.json
                      path: keys/node.json
        - name: data
          persistentVolumeClaim:
            claimName: shaped-archive-0-data
        - name: scratch
          emptyDir: {}
