apiVersion: v1
kind: ServiceAccount
metadata:
  name: solo-node
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: solo
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: solo
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: solo
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: 461c28c70cf9d0eaef7034d2775a21e2af5f5aecf0bd0be0aa8d76c5a58dcf64
automountServiceAccountToken: false
---
apiVersion: v1
kind: Service
metadata:
  name: solo-p2p
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: solo
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: solo
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: solo
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: ae1de3ef5945e99f977989017371444f359b79ac3003f749b08495b0848f664f
spec:
  selector:
    timecoin.dev/network: solo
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
  name: solo-rpc
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: solo
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: solo
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: solo
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: 0c473f7d1db8777c02be2b35283b580e44339c192630cee4877322111aaf7a7f
spec:
  selector:
    timecoin.dev/network: solo
  type: ClusterIP
  ports:
    - name: rpc
      port: 24101
      targetPort: rpc
      protocol: TCP
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: solo-node
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: solo
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: solo
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: solo
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: 95f05584d0bb51ba9586daebdad8797704e967721701f9ef83d886a52c7dd66b
spec:
  podSelector:
    matchLabels:
      timecoin.dev/network: solo
  policyTypes:
    - Ingress
  ingress:
    - from:
        - podSelector:
            matchLabels:
              timecoin.dev/network: solo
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
        - namespaceSelector: {}
          podSelector:
            matchLabels:
              app.kubernetes.io/name: prometheus
      ports:
        - protocol: TCP
          port: 24103
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: solo-validators
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: solo
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: solo
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: solo
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: c131051234c342c5f80e0f1e79d1f1f02b8daa952a9e713a0e53fba9c887a9dd
spec:
  minAvailable: 1
  selector:
    matchLabels:
      timecoin.dev/network: solo
      timecoin.dev/role: Validator
  unhealthyPodEvictionPolicy: AlwaysAllow
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: solo-genesis
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: solo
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
  name: solo-val-0
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: solo
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: solo
    app.kubernetes.io/component: validator
    timecoin.dev/member: val-0
    timecoin.dev/role: Validator
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: solo
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: b33a8ab7367e5b587f9407a4f4f5d71ff817cfe1590f02b0840ed08cf2997788
spec:
  networkRef:
    name: solo
  member: val-0
  role: Validator
---
apiVersion: v1
kind: Secret
metadata:
  name: solo-val-0-keys
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: solo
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
  name: solo-val-0-data
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: solo
    app.kubernetes.io/component: validator
    timecoin.dev/member: val-0
    timecoin.dev/role: Validator
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
    timecoin.dev/intent: 6722582a8033ef7624b5f521c6a1964389a70bcc0957ef9d24f29ce6465360a8
spec:
  accessModes:
    - ReadWriteOnce
  resources:
    requests:
      storage: 10Gi
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: solo-val-0
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: solo
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: solo
    app.kubernetes.io/component: validator
    timecoin.dev/member: val-0
    timecoin.dev/role: Validator
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: solo
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: 823c255570d928f31ad8d30b03fc0b958efedbf6bbccbe5bd9c9c531e9230932
spec:
  replicas: 1
  serviceName: solo-p2p
  podManagementPolicy: Parallel
  revisionHistoryLimit: 1
  updateStrategy:
    type: OnDelete
  selector:
    matchLabels:
      timecoin.dev/network: solo
      timecoin.dev/member: val-0
  template:
    metadata:
      labels:
        app.kubernetes.io/name: timecoin-node
        app.kubernetes.io/instance: solo
        app.kubernetes.io/part-of: timecoin
        app.kubernetes.io/managed-by: timecoin-operator
        timecoin.dev/network: solo
        app.kubernetes.io/component: validator
        timecoin.dev/member: val-0
        timecoin.dev/role: Validator
        timecoin.dev/public-key: "0101010101010101010101010101010101010101"
      annotations:
        timecoin.dev/config: |
          profile: Devnet
          dataDir: /var/lib/timecoin
          genesisFile: /etc/timecoin/genesis.json
          keys:
            validatorKeyFile: /etc/timecoin/keys/validator.json
            nodeKeyFile: /etc/timecoin/keys/node.json
          p2p:
            host: 0.0.0.0
            advertise: solo-val-0-0.solo-p2p.chain.svc.cluster.local.:24100
            peers: []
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
        timecoin.dev/template: 08c95ac3d5a9b4174cb9122b05fccb3dba5e3781cfa3dc89d7d8b076b430e997
    spec:
      serviceAccountName: solo-node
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
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              timecoin.dev/network: solo
              timecoin.dev/role: Validator
      containers:
        - name: timed
          image: registry.example/timed:1.4.0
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
                  name: solo-genesis
                  items:
                    - key: genesis.json
                      path: genesis.json
              - secret:
                  name: solo-val-0-keys
                  items:
                    - key: validator.json
                      path: keys/validator.json
                    - key: node.json
                      path: keys/node.json
        - name: data
          persistentVolumeClaim:
            claimName: solo-val-0-data
