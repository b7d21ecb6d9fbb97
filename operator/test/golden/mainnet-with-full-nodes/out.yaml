apiVersion: v1
kind: ServiceAccount
metadata:
  name: main-node
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: main
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: main
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: main
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: 9a5a1400b8bc248a88e72a3dabee2dbbef77428466894b6b7844da6fcb821d9f
automountServiceAccountToken: false
---
apiVersion: v1
kind: Service
metadata:
  name: main-p2p
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: main
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: main
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: main
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: c21f137673007fa1961b89d01ca9bc9176ffaf1f00b3992ee8b631f3090d7a65
spec:
  selector:
    timecoin.dev/network: main
  type: ClusterIP
  clusterIP: None
  publishNotReadyAddresses: true
  ports:
    - name: p2p
      port: 24000
      targetPort: p2p
      protocol: TCP
      appProtocol: tcp
    - name: rpc
      port: 24001
      targetPort: rpc
      protocol: TCP
      appProtocol: tcp
    - name: ops
      port: 24003
      targetPort: ops
      protocol: TCP
      appProtocol: tcp
---
apiVersion: v1
kind: Service
metadata:
  name: main-rpc
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: main
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: main
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: main
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: 0a6642ffed883a68690e88cfd07c1424b1d21d5bfff97c77536915630f0759c7
spec:
  selector:
    timecoin.dev/network: main
  type: ClusterIP
  ports:
    - name: rpc
      port: 24001
      targetPort: rpc
      protocol: TCP
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: main-node
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: main
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: main
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: main
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: f544e77685f6b7a2cacbd17d1cff363a16aa3d47b2471ecfbc15accf56c19612
spec:
  podSelector:
    matchLabels:
      timecoin.dev/network: main
  policyTypes:
    - Ingress
  ingress:
    - from:
        - podSelector:
            matchLabels:
              timecoin.dev/network: main
      ports:
        - protocol: TCP
          port: 24000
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
          port: 24001
    - from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: timecoin-system
          podSelector:
            matchLabels:
              app.kubernetes.io/name: timecoin-operator
        - namespaceSelector: {}
          podSelector:
            matchLabels:
              app.kubernetes.io/name: prometheus
      ports:
        - protocol: TCP
          port: 24003
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: main-validators
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: main
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: main
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: main
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: 7cf6d243b8a5ab9dd71b40a0a4556d497853133d2c6d5880914fff7d76ebcf43
spec:
  minAvailable: 3
  selector:
    matchLabels:
      timecoin.dev/network: main
      timecoin.dev/role: Validator
  unhealthyPodEvictionPolicy: AlwaysAllow
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: main-full-nodes
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: main
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: main
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: main
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: c1bbe9b68fc2ace5da19b66b552711790b1aaeb875a7643bc75c74aeadade866
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      timecoin.dev/network: main
      timecoin.dev/role: FullNode
  unhealthyPodEvictionPolicy: AlwaysAllow
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: main-genesis
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: main
  annotations:
    timecoin.dev/genesis-hash: 9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
immutable: true
data:
  genesis.json: '{"golden": "stands for the genesis"}'
  first-claims.json: |
    {"val-0":"val-0-claim","val-1":"val-1-claim","val-2":"val-2-claim","val-3":"val-3-claim"}
---
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinNode
metadata:
  name: main-val-0
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: main
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: main
    app.kubernetes.io/component: validator
    timecoin.dev/member: val-0
    timecoin.dev/role: Validator
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: main
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: 793ad35e7b41fac76deccb6a1d845ead38611a59ad95973826af4525c350507f
spec:
  networkRef:
    name: main
  member: val-0
  role: Validator
---
apiVersion: v1
kind: Secret
metadata:
  name: main-val-0-keys
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: main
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
  name: main-val-0-data
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: main
    app.kubernetes.io/component: validator
    timecoin.dev/member: val-0
    timecoin.dev/role: Validator
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
    timecoin.dev/intent: 56b43bd9e00e946170a364dc494b3c7cce6069b144bdc237d0b37ea84133282a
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
  name: main-val-0
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: main
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: main
    app.kubernetes.io/component: validator
    timecoin.dev/member: val-0
    timecoin.dev/role: Validator
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: main
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: 61aeaa8df7e066e0927a2c62143ed9985fa1e2cfe37202c705fea89c214f039d
spec:
  replicas: 1
  serviceName: main-p2p
  podManagementPolicy: Parallel
  revisionHistoryLimit: 1
  updateStrategy:
    type: OnDelete
  selector:
    matchLabels:
      timecoin.dev/network: main
      timecoin.dev/member: val-0
  template:
    metadata:
      labels:
        app.kubernetes.io/name: timecoin-node
        app.kubernetes.io/instance: main
        app.kubernetes.io/part-of: timecoin
        app.kubernetes.io/managed-by: timecoin-operator
        timecoin.dev/network: main
        app.kubernetes.io/component: validator
        timecoin.dev/member: val-0
        timecoin.dev/role: Validator
        timecoin.dev/public-key: "0101010101010101010101010101010101010101"
      annotations:
        timecoin.dev/config: |
          profile: Mainnet
          dataDir: /var/lib/timecoin
          genesisFile: /etc/timecoin/genesis.json
          keys:
            validatorKeyFile: /etc/timecoin/keys/validator.json
            nodeKeyFile: /etc/timecoin/keys/node.json
          p2p:
            host: 0.0.0.0
            advertise: main-val-0-0.main-p2p.chain.svc.cluster.local.:24000
            peers:
              - 6666666666666666666666666666666666666666@main-val-1-0.main-p2p.chain.svc.cluster.local.:24000
              - 6767676767676767676767676767676767676767@main-val-2-0.main-p2p.chain.svc.cluster.local.:24000
              - 6868686868686868686868686868686868686868@main-val-3-0.main-p2p.chain.svc.cluster.local.:24000
            clusterRanges:
              - 10.0.0.0/8
              - 100.64.0.0/10
              - 172.16.0.0/12
              - 192.168.0.0/16
              - fc00::/7
          rpc:
            host: 0.0.0.0
          ops:
            host: 0.0.0.0
        timecoin.dev/genesis-hash: 9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f
        timecoin.dev/template: cd6458ba55697774bea4e02245e4ab29131345c4e51f993fc3680b02c59eff02
    spec:
      serviceAccountName: main-node
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      imagePullSecrets:
        - name: regcred
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              timecoin.dev/network: main
              timecoin.dev/role: Validator
      containers:
        - name: timed
          image: registry.example:5000/timed:1.4.0
          imagePullPolicy: Always
          args:
            - run
            - --config
            - /etc/timecoin/config.yaml
          env:
            - name: NODE_OPTIONS
              value: --max-old-space-size=358
          ports:
            - name: p2p
              containerPort: 24000
            - name: rpc
              containerPort: 24001
            - name: ops
              containerPort: 24003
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
                  name: main-genesis
                  items:
                    - key: genesis.json
                      path: genesis.json
              - secret:
                  name: main-val-0-keys
                  items:
                    - key: validator.json
                      path: keys/validator.json
                    - key: node.json
                      path: keys/node.json
        - name: data
          persistentVolumeClaim:
            claimName: main-val-0-data
---
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinNode
metadata:
  name: main-val-1
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: main
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: main
    app.kubernetes.io/component: validator
    timecoin.dev/member: val-1
    timecoin.dev/role: Validator
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: main
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: e6f7b25dc2e63040d64f8da14c68be86749e2756f29dbb233ce50990fb8efab5
spec:
  networkRef:
    name: main
  member: val-1
  role: Validator
---
apiVersion: v1
kind: Secret
metadata:
  name: main-val-1-keys
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: main
    app.kubernetes.io/component: validator
    timecoin.dev/member: val-1
    timecoin.dev/role: Validator
    timecoin.dev/public-key: "0202020202020202020202020202020202020202"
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
  name: main-val-1-data
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: main
    app.kubernetes.io/component: validator
    timecoin.dev/member: val-1
    timecoin.dev/role: Validator
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
    timecoin.dev/intent: 4a7c00863083596269b59b8de6d8204938060d7efdf72050ab562b407d9c7e7b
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
  name: main-val-1
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: main
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: main
    app.kubernetes.io/component: validator
    timecoin.dev/member: val-1
    timecoin.dev/role: Validator
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: main
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: ae00d8fb372bef4bc6c2e290113b4441e5b6f4c4d0cad7a1df48aab6171a71ca
spec:
  replicas: 1
  serviceName: main-p2p
  podManagementPolicy: Parallel
  revisionHistoryLimit: 1
  updateStrategy:
    type: OnDelete
  selector:
    matchLabels:
      timecoin.dev/network: main
      timecoin.dev/member: val-1
  template:
    metadata:
      labels:
        app.kubernetes.io/name: timecoin-node
        app.kubernetes.io/instance: main
        app.kubernetes.io/part-of: timecoin
        app.kubernetes.io/managed-by: timecoin-operator
        timecoin.dev/network: main
        app.kubernetes.io/component: validator
        timecoin.dev/member: val-1
        timecoin.dev/role: Validator
        timecoin.dev/public-key: "0202020202020202020202020202020202020202"
      annotations:
        timecoin.dev/config: |
          profile: Mainnet
          dataDir: /var/lib/timecoin
          genesisFile: /etc/timecoin/genesis.json
          keys:
            validatorKeyFile: /etc/timecoin/keys/validator.json
            nodeKeyFile: /etc/timecoin/keys/node.json
          p2p:
            host: 0.0.0.0
            advertise: main-val-1-0.main-p2p.chain.svc.cluster.local.:24000
            peers:
              - 6767676767676767676767676767676767676767@main-val-2-0.main-p2p.chain.svc.cluster.local.:24000
              - 6868686868686868686868686868686868686868@main-val-3-0.main-p2p.chain.svc.cluster.local.:24000
              - 6565656565656565656565656565656565656565@main-val-0-0.main-p2p.chain.svc.cluster.local.:24000
            clusterRanges:
              - 10.0.0.0/8
              - 100.64.0.0/10
              - 172.16.0.0/12
              - 192.168.0.0/16
              - fc00::/7
          rpc:
            host: 0.0.0.0
          ops:
            host: 0.0.0.0
        timecoin.dev/genesis-hash: 9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f
        timecoin.dev/template: 0ec1b12c1bff667c659500b4640220690303de87e171a83da884d863359fa998
    spec:
      serviceAccountName: main-node
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      imagePullSecrets:
        - name: regcred
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              timecoin.dev/network: main
              timecoin.dev/role: Validator
      containers:
        - name: timed
          image: registry.example:5000/timed:1.4.0
          imagePullPolicy: Always
          args:
            - run
            - --config
            - /etc/timecoin/config.yaml
          env:
            - name: NODE_OPTIONS
              value: --max-old-space-size=358
          ports:
            - name: p2p
              containerPort: 24000
            - name: rpc
              containerPort: 24001
            - name: ops
              containerPort: 24003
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
                  name: main-genesis
                  items:
                    - key: genesis.json
                      path: genesis.json
              - secret:
                  name: main-val-1-keys
                  items:
                    - key: validator.json
                      path: keys/validator.json
                    - key: node.json
                      path: keys/node.json
        - name: data
          persistentVolumeClaim:
            claimName: main-val-1-data
---
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinNode
metadata:
  name: main-val-2
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: main
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: main
    app.kubernetes.io/component: validator
    timecoin.dev/member: val-2
    timecoin.dev/role: Validator
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: main
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: c05e02e2e14a3fef287fadac42753c51db8a1ab3a3bcb251a2b8bf770b60eee5
spec:
  networkRef:
    name: main
  member: val-2
  role: Validator
---
apiVersion: v1
kind: Secret
metadata:
  name: main-val-2-keys
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: main
    app.kubernetes.io/component: validator
    timecoin.dev/member: val-2
    timecoin.dev/role: Validator
    timecoin.dev/public-key: "0303030303030303030303030303030303030303"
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
  name: main-val-2-data
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: main
    app.kubernetes.io/component: validator
    timecoin.dev/member: val-2
    timecoin.dev/role: Validator
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
    timecoin.dev/intent: 8ea989dc220ab424487cf9f65a9d66c2d2f9eb5f42b21a9cb1c1319ba2fb1d17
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
  name: main-val-2
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: main
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: main
    app.kubernetes.io/component: validator
    timecoin.dev/member: val-2
    timecoin.dev/role: Validator
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: main
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: aae1cb6d6f07c03c50f9d5c0860963f4604eb442b26f01b5cc5f699d76d1660d
spec:
  replicas: 1
  serviceName: main-p2p
  podManagementPolicy: Parallel
  revisionHistoryLimit: 1
  updateStrategy:
    type: OnDelete
  selector:
    matchLabels:
      timecoin.dev/network: main
      timecoin.dev/member: val-2
  template:
    metadata:
      labels:
        app.kubernetes.io/name: timecoin-node
        app.kubernetes.io/instance: main
        app.kubernetes.io/part-of: timecoin
        app.kubernetes.io/managed-by: timecoin-operator
        timecoin.dev/network: main
        app.kubernetes.io/component: validator
        timecoin.dev/member: val-2
        timecoin.dev/role: Validator
        timecoin.dev/public-key: "0303030303030303030303030303030303030303"
      annotations:
        timecoin.dev/config: |
          profile: Mainnet
          dataDir: /var/lib/timecoin
          genesisFile: /etc/timecoin/genesis.json
          keys:
            validatorKeyFile: /etc/timecoin/keys/validator.json
            nodeKeyFile: /etc/timecoin/keys/node.json
          p2p:
            host: 0.0.0.0
            advertise: main-val-2-0.main-p2p.chain.svc.cluster.local.:24000
            peers:
              - 6868686868686868686868686868686868686868@main-val-3-0.main-p2p.chain.svc.cluster.local.:24000
              - 6565656565656565656565656565656565656565@main-val-0-0.main-p2p.chain.svc.cluster.local.:24000
              - 6666666666666666666666666666666666666666@main-val-1-0.main-p2p.chain.svc.cluster.local.:24000
            clusterRanges:
              - 10.0.0.0/8
              - 100.64.0.0/10
              - 172.16.0.0/12
              - 192.168.0.0/16
              - fc00::/7
          rpc:
            host: 0.0.0.0
          ops:
            host: 0.0.0.0
        timecoin.dev/genesis-hash: 9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f
        timecoin.dev/template: 66d5b667fe91592713cf62e3e9ae58f833da242e8ca73d511dc8e1d636613d9d
    spec:
      serviceAccountName: main-node
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      imagePullSecrets:
        - name: regcred
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              timecoin.dev/network: main
              timecoin.dev/role: Validator
      containers:
        - name: timed
          image: registry.example:5000/timed:1.4.0
          imagePullPolicy: Always
          args:
            - run
            - --config
            - /etc/timecoin/config.yaml
          env:
            - name: NODE_OPTIONS
              value: --max-old-space-size=358
          ports:
            - name: p2p
              containerPort: 24000
            - name: rpc
              containerPort: 24001
            - name: ops
              containerPort: 24003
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
                  name: main-genesis
                  items:
                    - key: genesis.json
                      path: genesis.json
              - secret:
                  name: main-val-2-keys
                  items:
                    - key: validator.json
                      path: keys/validator.json
                    - key: node.json
                      path: keys/node.json
        - name: data
          persistentVolumeClaim:
            claimName: main-val-2-data
---
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinNode
metadata:
  name: main-val-3
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: main
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: main
    app.kubernetes.io/component: validator
    timecoin.dev/member: val-3
    timecoin.dev/role: Validator
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: main
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: a541bb3e8f61e7e23645335a0bcd7208d3242622cbab88c87da20391cd1ade25
spec:
  networkRef:
    name: main
  member: val-3
  role: Validator
---
apiVersion: v1
kind: Secret
metadata:
  name: main-val-3-keys
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: main
    app.kubernetes.io/component: validator
    timecoin.dev/member: val-3
    timecoin.dev/role: Validator
    timecoin.dev/public-key: "0404040404040404040404040404040404040404"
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
  name: main-val-3-data
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: main
    app.kubernetes.io/component: validator
    timecoin.dev/member: val-3
    timecoin.dev/role: Validator
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
    timecoin.dev/intent: f22dcd418f7784d811dd25509d1b91bd935dbcc73dfe170dcb58e8bbaa383e41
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
  name: main-val-3
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: main
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: main
    app.kubernetes.io/component: validator
    timecoin.dev/member: val-3
    timecoin.dev/role: Validator
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: main
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: 4c0768e0f2d7a771f14bc81ec782305c5e1f0b1b689b445e96aed722881539de
spec:
  replicas: 1
  serviceName: main-p2p
  podManagementPolicy: Parallel
  revisionHistoryLimit: 1
  updateStrategy:
    type: OnDelete
  selector:
    matchLabels:
      timecoin.dev/network: main
      timecoin.dev/member: val-3
  template:
    metadata:
      labels:
        app.kubernetes.io/name: timecoin-node
        app.kubernetes.io/instance: main
        app.kubernetes.io/part-of: timecoin
        app.kubernetes.io/managed-by: timecoin-operator
        timecoin.dev/network: main
        app.kubernetes.io/component: validator
        timecoin.dev/member: val-3
        timecoin.dev/role: Validator
        timecoin.dev/public-key: "0404040404040404040404040404040404040404"
      annotations:
        timecoin.dev/config: |
          profile: Mainnet
          dataDir: /var/lib/timecoin
          genesisFile: /etc/timecoin/genesis.json
          keys:
            validatorKeyFile: /etc/timecoin/keys/validator.json
            nodeKeyFile: /etc/timecoin/keys/node.json
          p2p:
            host: 0.0.0.0
            advertise: main-val-3-0.main-p2p.chain.svc.cluster.local.:24000
            peers:
              - 6565656565656565656565656565656565656565@main-val-0-0.main-p2p.chain.svc.cluster.local.:24000
              - 6666666666666666666666666666666666666666@main-val-1-0.main-p2p.chain.svc.cluster.local.:24000
              - 6767676767676767676767676767676767676767@main-val-2-0.main-p2p.chain.svc.cluster.local.:24000
            clusterRanges:
              - 10.0.0.0/8
              - 100.64.0.0/10
              - 172.16.0.0/12
              - 192.168.0.0/16
              - fc00::/7
          rpc:
            host: 0.0.0.0
          ops:
            host: 0.0.0.0
        timecoin.dev/genesis-hash: 9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f
        timecoin.dev/template: 27a93e0f114d52f04e42cb96413808466ef68311e8eb9e9aa3331a52f9360252
    spec:
      serviceAccountName: main-node
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      imagePullSecrets:
        - name: regcred
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              timecoin.dev/network: main
              timecoin.dev/role: Validator
      containers:
        - name: timed
          image: registry.example:5000/timed:1.4.0
          imagePullPolicy: Always
          args:
            - run
            - --config
            - /etc/timecoin/config.yaml
          env:
            - name: NODE_OPTIONS
              value: --max-old-space-size=358
          ports:
            - name: p2p
              containerPort: 24000
            - name: rpc
              containerPort: 24001
            - name: ops
              containerPort: 24003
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
                  name: main-genesis
                  items:
                    - key: genesis.json
                      path: genesis.json
              - secret:
                  name: main-val-3-keys
                  items:
                    - key: validator.json
                      path: keys/validator.json
                    - key: node.json
                      path: keys/node.json
        - name: data
          persistentVolumeClaim:
            claimName: main-val-3-data
---
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinNode
metadata:
  name: main-rpc-0
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: main
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: main
    app.kubernetes.io/component: full-node
    timecoin.dev/member: rpc-0
    timecoin.dev/role: FullNode
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: main
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: bfca92f608c4ca0d60b91516010f63ce71ac116757f2e7996c8f724fdd7299d3
spec:
  networkRef:
    name: main
  member: rpc-0
  role: FullNode
---
apiVersion: v1
kind: Secret
metadata:
  name: main-rpc-0-keys
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: main
    app.kubernetes.io/component: full-node
    timecoin.dev/member: rpc-0
    timecoin.dev/role: FullNode
    timecoin.dev/public-key: "0505050505050505050505050505050505050505"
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
  name: main-rpc-0-data
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: main
    app.kubernetes.io/component: full-node
    timecoin.dev/member: rpc-0
    timecoin.dev/role: FullNode
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
    timecoin.dev/intent: f2b14df41cb52e412435456218e0c16e5128b64693a6ab18d306fe53f552eacc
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
  name: main-rpc-0
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: main
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: main
    app.kubernetes.io/component: full-node
    timecoin.dev/member: rpc-0
    timecoin.dev/role: FullNode
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: main
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: 0b6f28a94bd25f30312c9defb34a6e8e45cc1d243ced2831e9191cd3403f0520
spec:
  replicas: 1
  serviceName: main-p2p
  podManagementPolicy: Parallel
  revisionHistoryLimit: 1
  updateStrategy:
    type: OnDelete
  selector:
    matchLabels:
      timecoin.dev/network: main
      timecoin.dev/member: rpc-0
  template:
    metadata:
      labels:
        app.kubernetes.io/name: timecoin-node
        app.kubernetes.io/instance: main
        app.kubernetes.io/part-of: timecoin
        app.kubernetes.io/managed-by: timecoin-operator
        timecoin.dev/network: main
        app.kubernetes.io/component: full-node
        timecoin.dev/member: rpc-0
        timecoin.dev/role: FullNode
        timecoin.dev/public-key: "0505050505050505050505050505050505050505"
      annotations:
        timecoin.dev/config: |
          profile: Mainnet
          dataDir: /var/lib/timecoin
          genesisFile: /etc/timecoin/genesis.json
          keys:
            nodeKeyFile: /etc/timecoin/keys/node.json
          p2p:
            host: 0.0.0.0
            advertise: main-rpc-0-0.main-p2p.chain.svc.cluster.local.:24000
            peers:
              - 6565656565656565656565656565656565656565@main-val-0-0.main-p2p.chain.svc.cluster.local.:24000
              - 6666666666666666666666666666666666666666@main-val-1-0.main-p2p.chain.svc.cluster.local.:24000
              - 6767676767676767676767676767676767676767@main-val-2-0.main-p2p.chain.svc.cluster.local.:24000
              - 6868686868686868686868686868686868686868@main-val-3-0.main-p2p.chain.svc.cluster.local.:24000
            clusterRanges:
              - 10.0.0.0/8
              - 100.64.0.0/10
              - 172.16.0.0/12
              - 192.168.0.0/16
              - fc00::/7
          rpc:
            host: 0.0.0.0
          ops:
            host: 0.0.0.0
        timecoin.dev/genesis-hash: 9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f
        timecoin.dev/template: 4be5fe01f16c826723eed8d87afb6c40b0faaae5811d22f67e21a5243942cd17
    spec:
      serviceAccountName: main-node
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      imagePullSecrets:
        - name: regcred
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              timecoin.dev/network: main
              timecoin.dev/role: FullNode
      containers:
        - name: timed
          image: registry.example:5000/timed:1.4.0
          imagePullPolicy: Always
          args:
            - run
            - --config
            - /etc/timecoin/config.yaml
          env:
            - name: NODE_OPTIONS
              value: --max-old-space-size=358
          ports:
            - name: p2p
              containerPort: 24000
            - name: rpc
              containerPort: 24001
            - name: ops
              containerPort: 24003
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
                  name: main-genesis
                  items:
                    - key: genesis.json
                      path: genesis.json
              - secret:
                  name: main-rpc-0-keys
                  items:
                    - key: node.json
                      path: keys/node.json
        - name: data
          persistentVolumeClaim:
            claimName: main-rpc-0-data
---
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinNode
metadata:
  name: main-rpc-1
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: main
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: main
    app.kubernetes.io/component: full-node
    timecoin.dev/member: rpc-1
    timecoin.dev/role: FullNode
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: main
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: 72b237c77dd8e770f42abb0fc8522e61aaf252c0c3bdc42b782fe08aa3f48bad
spec:
  networkRef:
    name: main
  member: rpc-1
  role: FullNode
---
apiVersion: v1
kind: Secret
metadata:
  name: main-rpc-1-keys
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: main
    app.kubernetes.io/component: full-node
    timecoin.dev/member: rpc-1
    timecoin.dev/role: FullNode
    timecoin.dev/public-key: "0606060606060606060606060606060606060606"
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
  name: main-rpc-1-data
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: main
    app.kubernetes.io/component: full-node
    timecoin.dev/member: rpc-1
    timecoin.dev/role: FullNode
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
    timecoin.dev/intent: f596d0a9f8511dae0e4984fd29693b8bf60b58dd637ec532de35f05e95e1acd4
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
  name: main-rpc-1
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: main
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: main
    app.kubernetes.io/component: full-node
    timecoin.dev/member: rpc-1
    timecoin.dev/role: FullNode
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: main
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: c855afbefaa5a9662b86d7e84c3830703ad320c085a9d27b3b0542bcd548b78f
spec:
  replicas: 1
  serviceName: main-p2p
  podManagementPolicy: Parallel
  revisionHistoryLimit: 1
  updateStrategy:
    type: OnDelete
  selector:
    matchLabels:
      timecoin.dev/network: main
      timecoin.dev/member: rpc-1
  template:
    metadata:
      labels:
        app.kubernetes.io/name: timecoin-node
        app.kubernetes.io/instance: main
        app.kubernetes.io/part-of: timecoin
        app.kubernetes.io/managed-by: timecoin-operator
        timecoin.dev/network: main
        app.kubernetes.io/component: full-node
        timecoin.dev/member: rpc-1
        timecoin.dev/role: FullNode
        timecoin.dev/public-key: "0606060606060606060606060606060606060606"
      annotations:
        timecoin.dev/config: |
          profile: Mainnet
          dataDir: /var/lib/timecoin
          genesisFile: /etc/timecoin/genesis.json
          keys:
            nodeKeyFile: /etc/timecoin/keys/node.json
          p2p:
            host: 0.0.0.0
            advertise: main-rpc-1-0.main-p2p.chain.svc.cluster.local.:24000
            peers:
              - 6666666666666666666666666666666666666666@main-val-1-0.main-p2p.chain.svc.cluster.local.:24000
              - 6767676767676767676767676767676767676767@main-val-2-0.main-p2p.chain.svc.cluster.local.:24000
              - 6868686868686868686868686868686868686868@main-val-3-0.main-p2p.chain.svc.cluster.local.:24000
              - 6565656565656565656565656565656565656565@main-val-0-0.main-p2p.chain.svc.cluster.local.:24000
            clusterRanges:
              - 10.0.0.0/8
              - 100.64.0.0/10
              - 172.16.0.0/12
              - 192.168.0.0/16
              - fc00::/7
          rpc:
            host: 0.0.0.0
          ops:
            host: 0.0.0.0
        timecoin.dev/genesis-hash: 9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f
        timecoin.dev/template: d2ed4f1bfb6b507d992d5581461d544ad41aaf1ae079bf31a2e70c010aacf921
    spec:
      serviceAccountName: main-node
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      imagePullSecrets:
        - name: regcred
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              timecoin.dev/network: main
              timecoin.dev/role: FullNode
      containers:
        - name: timed
          image: registry.example:5000/timed:1.4.0
          imagePullPolicy: Always
          args:
            - run
            - --config
            - /etc/timecoin/config.yaml
          env:
            - name: NODE_OPTIONS
              value: --max-old-space-size=358
          ports:
            - name: p2p
              containerPort: 24000
            - name: rpc
              containerPort: 24001
            - name: ops
              containerPort: 24003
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
                  name: main-genesis
                  items:
                    - key: genesis.json
                      path: genesis.json
              - secret:
                  name: main-rpc-1-keys
                  items:
                    - key: node.json
                      path: keys/node.json
        - name: data
          persistentVolumeClaim:
            claimName: main-rpc-1-data
---
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinNode
metadata:
  name: main-archive-0
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: main
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: main
    app.kubernetes.io/component: full-node
    timecoin.dev/member: archive-0
    timecoin.dev/role: FullNode
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: main
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: dab93627da11e2aa3c11fef32383685642c9cda52b5da228114366d0e7d293e4
spec:
  networkRef:
    name: main
  member: archive-0
  role: FullNode
---
apiVersion: v1
kind: Secret
metadata:
  name: main-archive-0-keys
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: main
    app.kubernetes.io/component: full-node
    timecoin.dev/member: archive-0
    timecoin.dev/role: FullNode
    timecoin.dev/public-key: "0707070707070707070707070707070707070707"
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
  name: main-archive-0-data
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: main
    app.kubernetes.io/component: full-node
    timecoin.dev/member: archive-0
    timecoin.dev/role: FullNode
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
    timecoin.dev/intent: 8cc4b988a9fde518d78dfa0fc67b74796986fe8be02b0e2593bf4e78a20905df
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
  name: main-archive-0
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: main
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: main
    app.kubernetes.io/component: full-node
    timecoin.dev/member: archive-0
    timecoin.dev/role: FullNode
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: main
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: 1b7fa47da5379c34ce730d498f9fc292e5cd8147eeab68c8f577b6f19a203a4c
spec:
  replicas: 1
  serviceName: main-p2p
  podManagementPolicy: Parallel
  revisionHistoryLimit: 1
  updateStrategy:
    type: OnDelete
  selector:
    matchLabels:
      timecoin.dev/network: main
      timecoin.dev/member: archive-0
  template:
    metadata:
      labels:
        app.kubernetes.io/name: timecoin-node
        app.kubernetes.io/instance: main
        app.kubernetes.io/part-of: timecoin
        app.kubernetes.io/managed-by: timecoin-operator
        timecoin.dev/network: main
        app.kubernetes.io/component: full-node
        timecoin.dev/member: archive-0
        timecoin.dev/role: FullNode
        timecoin.dev/public-key: "0707070707070707070707070707070707070707"
      annotations:
        timecoin.dev/config: |
          profile: Mainnet
          dataDir: /var/lib/timecoin
          genesisFile: /etc/timecoin/genesis.json
          keys:
            nodeKeyFile: /etc/timecoin/keys/node.json
          p2p:
            host: 0.0.0.0
            advertise: main-archive-0-0.main-p2p.chain.svc.cluster.local.:24000
            peers:
              - 6565656565656565656565656565656565656565@main-val-0-0.main-p2p.chain.svc.cluster.local.:24000
              - 6666666666666666666666666666666666666666@main-val-1-0.main-p2p.chain.svc.cluster.local.:24000
              - 6767676767676767676767676767676767676767@main-val-2-0.main-p2p.chain.svc.cluster.local.:24000
              - 6868686868686868686868686868686868686868@main-val-3-0.main-p2p.chain.svc.cluster.local.:24000
            clusterRanges:
              - 10.0.0.0/8
              - 100.64.0.0/10
              - 172.16.0.0/12
              - 192.168.0.0/16
              - fc00::/7
          rpc:
            host: 0.0.0.0
          ops:
            host: 0.0.0.0
        timecoin.dev/genesis-hash: 9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f
        timecoin.dev/template: 28f94043a00921341c9062e004d04834d5539d963fe097da6687919147961dbe
    spec:
      serviceAccountName: main-node
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      imagePullSecrets:
        - name: regcred
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              timecoin.dev/network: main
              timecoin.dev/role: FullNode
      containers:
        - name: timed
          image: registry.example:5000/timed:1.4.0
          imagePullPolicy: Always
          args:
            - run
            - --config
            - /etc/timecoin/config.yaml
          env:
            - name: NODE_OPTIONS
              value: --max-old-space-size=358
          ports:
            - name: p2p
              containerPort: 24000
            - name: rpc
              containerPort: 24001
            - name: ops
              containerPort: 24003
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
                  name: main-genesis
                  items:
                    - key: genesis.json
                      path: genesis.json
              - secret:
                  name: main-archive-0-keys
                  items:
                    - key: node.json
                      path: keys/node.json
        - name: data
          persistentVolumeClaim:
            claimName: main-archive-0-data
