apiVersion: v1
kind: ServiceAccount
metadata:
  name: quickstart-node
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: quickstart
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: quickstart
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: quickstart
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: 9a5bfeae8634aeb3e257657efab342baa81e1e6394e5644e297c1435bad5c672
automountServiceAccountToken: false
---
apiVersion: v1
kind: Service
metadata:
  name: quickstart-p2p
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: quickstart
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: quickstart
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: quickstart
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: e4a593c5cc4ccd3b8fd610042693f498296642fa030ca58a7399d23573e531ff
spec:
  selector:
    timecoin.dev/network: quickstart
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
  name: quickstart-rpc
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: quickstart
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: quickstart
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: quickstart
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: 38ace8e963243cacaf29e0da64b10940550d723bb33f5f65ea20cdbee5367662
spec:
  selector:
    timecoin.dev/network: quickstart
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
  name: quickstart-node
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: quickstart
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: quickstart
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: quickstart
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: d0838e7fbba62746b86a6be72bd3014219bda7419f686ef19bbf9b45b99c1317
spec:
  podSelector:
    matchLabels:
      timecoin.dev/network: quickstart
  policyTypes:
    - Ingress
  ingress:
    - from:
        - podSelector:
            matchLabels:
              timecoin.dev/network: quickstart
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
  name: quickstart-validators
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: quickstart
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: quickstart
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: quickstart
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: da81ebbbcc1ac017b8aabf11c0ac31afc155f5f7e543ab89ab61b3346135fcea
spec:
  minAvailable: 3
  selector:
    matchLabels:
      timecoin.dev/network: quickstart
      timecoin.dev/role: Validator
  unhealthyPodEvictionPolicy: AlwaysAllow
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: quickstart-genesis
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: quickstart
  annotations:
    timecoin.dev/genesis-hash: 9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f9f
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: quickstart
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
immutable: true
data:
  genesis.json: '{"golden": "stands for the genesis"}'
  first-claims.json: |
    {"val-0":"val-0-claim","val-1":"val-1-claim","val-2":"val-2-claim","val-3":"val-3-claim"}
---
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinNode
metadata:
  name: quickstart-val-0
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: quickstart
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: quickstart
    app.kubernetes.io/component: validator
    timecoin.dev/member: val-0
    timecoin.dev/role: Validator
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: quickstart
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: 511f5d7483af8a5a2ce1a17572d997073534549f5c83d5cb82bab7f41d7b58eb
spec:
  networkRef:
    name: quickstart
  member: val-0
  role: Validator
---
apiVersion: v1
kind: Secret
metadata:
  name: quickstart-val-0-keys
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: quickstart
    app.kubernetes.io/component: validator
    timecoin.dev/member: val-0
    timecoin.dev/role: Validator
    timecoin.dev/public-key: "0101010101010101010101010101010101010101"
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: quickstart
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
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
  name: quickstart-val-0-data
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: quickstart
    app.kubernetes.io/component: validator
    timecoin.dev/member: val-0
    timecoin.dev/role: Validator
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: quickstart
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
    timecoin.dev/intent: 9e38beaf7f9b15941eb15164f0916571c5f2ffcca000689da570a21b04b78e72
spec:
  accessModes:
    - ReadWriteOnce
  resources:
    requests:
      storage: 1Gi
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: quickstart-val-0
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: quickstart
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: quickstart
    app.kubernetes.io/component: validator
    timecoin.dev/member: val-0
    timecoin.dev/role: Validator
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: quickstart
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: f9244c497cf39e9823db1e1ee44d0b6281b294de922d006f348f970e97ffec8d
spec:
  replicas: 1
  serviceName: quickstart-p2p
  podManagementPolicy: Parallel
  revisionHistoryLimit: 1
  updateStrategy:
    type: OnDelete
  selector:
    matchLabels:
      timecoin.dev/network: quickstart
      timecoin.dev/member: val-0
  template:
    metadata:
      labels:
        app.kubernetes.io/name: timecoin-node
        app.kubernetes.io/instance: quickstart
        app.kubernetes.io/part-of: timecoin
        app.kubernetes.io/managed-by: timecoin-operator
        timecoin.dev/network: quickstart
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
            advertise: quickstart-val-0-0.quickstart-p2p.chain.svc.cluster.local.:24100
            peers:
              - 6666666666666666666666666666666666666666@quickstart-val-1-0.quickstart-p2p.chain.svc.cluster.local.:24100
              - 6767676767676767676767676767676767676767@quickstart-val-2-0.quickstart-p2p.chain.svc.cluster.local.:24100
              - 6868686868686868686868686868686868686868@quickstart-val-3-0.quickstart-p2p.chain.svc.cluster.local.:24100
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
        timecoin.dev/template: befc41351353fbaa48a9335dd122ae6ceaa696cbb069f889d945334284a24e15
    spec:
      serviceAccountName: quickstart-node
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
              timecoin.dev/network: quickstart
              timecoin.dev/role: Validator
      containers:
        - name: timed
          image: timecoin/timed:0.1.0
          imagePullPolicy: IfNotPresent
          args:
            - run
            - --config
            - /etc/timecoin/config.yaml
          env:
            - name: NODE_OPTIONS
              value: --max-old-space-size=716
          ports:
            - name: p2p
              containerPort: 24100
            - name: rpc
              containerPort: 24101
            - name: ops
              containerPort: 24103
          resources:
            requests:
              cpu: 50m
              memory: 96Mi
            limits:
              cpu: "1"
              memory: 1Gi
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
                  name: quickstart-genesis
                  items:
                    - key: genesis.json
                      path: genesis.json
              - secret:
                  name: quickstart-val-0-keys
                  items:
                    - key: validator.json
                      path: keys/validator.json
                    - key: node.json
                      path: keys/node.json
        - name: data
          persistentVolumeClaim:
            claimName: quickstart-val-0-data
---
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinNode
metadata:
  name: quickstart-val-1
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: quickstart
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: quickstart
    app.kubernetes.io/component: validator
    timecoin.dev/member: val-1
    timecoin.dev/role: Validator
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: quickstart
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: e34576457eee3e25a5c4227f58e6d96f014c226e965fd497039c47d56bb44fcf
spec:
  networkRef:
    name: quickstart
  member: val-1
  role: Validator
---
apiVersion: v1
kind: Secret
metadata:
  name: quickstart-val-1-keys
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: quickstart
    app.kubernetes.io/component: validator
    timecoin.dev/member: val-1
    timecoin.dev/role: Validator
    timecoin.dev/public-key: "0202020202020202020202020202020202020202"
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: quickstart
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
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
  name: quickstart-val-1-data
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: quickstart
    app.kubernetes.io/component: validator
    timecoin.dev/member: val-1
    timecoin.dev/role: Validator
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: quickstart
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
    timecoin.dev/intent: 5ac2d4d1f4168bad12669a06dd932cf70b795bbbe6be155011ce3a14297bb7c8
spec:
  accessModes:
    - ReadWriteOnce
  resources:
    requests:
      storage: 1Gi
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: quickstart-val-1
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: quickstart
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: quickstart
    app.kubernetes.io/component: validator
    timecoin.dev/member: val-1
    timecoin.dev/role: Validator
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: quickstart
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: 16ebbf957125db6d25c322d977ac89df2d4dbe18f316a667ff9ee1725ae6eee6
spec:
  replicas: 1
  serviceName: quickstart-p2p
  podManagementPolicy: Parallel
  revisionHistoryLimit: 1
  updateStrategy:
    type: OnDelete
  selector:
    matchLabels:
      timecoin.dev/network: quickstart
      timecoin.dev/member: val-1
  template:
    metadata:
      labels:
        app.kubernetes.io/name: timecoin-node
        app.kubernetes.io/instance: quickstart
        app.kubernetes.io/part-of: timecoin
        app.kubernetes.io/managed-by: timecoin-operator
        timecoin.dev/network: quickstart
        app.kubernetes.io/component: validator
        timecoin.dev/member: val-1
        timecoin.dev/role: Validator
        timecoin.dev/public-key: "0202020202020202020202020202020202020202"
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
            advertise: quickstart-val-1-0.quickstart-p2p.chain.svc.cluster.local.:24100
            peers:
              - 6767676767676767676767676767676767676767@quickstart-val-2-0.quickstart-p2p.chain.svc.cluster.local.:24100
              - 6868686868686868686868686868686868686868@quickstart-val-3-0.quickstart-p2p.chain.svc.cluster.local.:24100
              - 6565656565656565656565656565656565656565@quickstart-val-0-0.quickstart-p2p.chain.svc.cluster.local.:24100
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
        timecoin.dev/template: d1a77b15bc1410ad24117a507aa9b9d03025ef5f7715e18def402c4e5f92729a
    spec:
      serviceAccountName: quickstart-node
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
              timecoin.dev/network: quickstart
              timecoin.dev/role: Validator
      containers:
        - name: timed
          image: timecoin/timed:0.1.0
          imagePullPolicy: IfNotPresent
          args:
            - run
            - --config
            - /etc/timecoin/config.yaml
          env:
            - name: NODE_OPTIONS
              value: --max-old-space-size=716
          ports:
            - name: p2p
              containerPort: 24100
            - name: rpc
              containerPort: 24101
            - name: ops
              containerPort: 24103
          resources:
            requests:
              cpu: 50m
              memory: 96Mi
            limits:
              cpu: "1"
              memory: 1Gi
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
                  name: quickstart-genesis
                  items:
                    - key: genesis.json
                      path: genesis.json
              - secret:
                  name: quickstart-val-1-keys
                  items:
                    - key: validator.json
                      path: keys/validator.json
                    - key: node.json
                      path: keys/node.json
        - name: data
          persistentVolumeClaim:
            claimName: quickstart-val-1-data
---
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinNode
metadata:
  name: quickstart-val-2
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: quickstart
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: quickstart
    app.kubernetes.io/component: validator
    timecoin.dev/member: val-2
    timecoin.dev/role: Validator
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: quickstart
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: 1c6b0945589c2544759f7495f5e85774cb637d88416215382956d0298acfd80c
spec:
  networkRef:
    name: quickstart
  member: val-2
  role: Validator
---
apiVersion: v1
kind: Secret
metadata:
  name: quickstart-val-2-keys
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: quickstart
    app.kubernetes.io/component: validator
    timecoin.dev/member: val-2
    timecoin.dev/role: Validator
    timecoin.dev/public-key: "0303030303030303030303030303030303030303"
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: quickstart
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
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
  name: quickstart-val-2-data
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: quickstart
    app.kubernetes.io/component: validator
    timecoin.dev/member: val-2
    timecoin.dev/role: Validator
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: quickstart
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
    timecoin.dev/intent: acb1ed28e37952582f5c96935e6c015716eba4301853583bbe4ee856263ada96
spec:
  accessModes:
    - ReadWriteOnce
  resources:
    requests:
      storage: 1Gi
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: quickstart-val-2
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: quickstart
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: quickstart
    app.kubernetes.io/component: validator
    timecoin.dev/member: val-2
    timecoin.dev/role: Validator
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: quickstart
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: 8a2c6f454fe425250424dee2447403423831e15fe3ee72823f28b3a63b2f99bc
spec:
  replicas: 1
  serviceName: quickstart-p2p
  podManagementPolicy: Parallel
  revisionHistoryLimit: 1
  updateStrategy:
    type: OnDelete
  selector:
    matchLabels:
      timecoin.dev/network: quickstart
      timecoin.dev/member: val-2
  template:
    metadata:
      labels:
        app.kubernetes.io/name: timecoin-node
        app.kubernetes.io/instance: quickstart
        app.kubernetes.io/part-of: timecoin
        app.kubernetes.io/managed-by: timecoin-operator
        timecoin.dev/network: quickstart
        app.kubernetes.io/component: validator
        timecoin.dev/member: val-2
        timecoin.dev/role: Validator
        timecoin.dev/public-key: "0303030303030303030303030303030303030303"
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
            advertise: quickstart-val-2-0.quickstart-p2p.chain.svc.cluster.local.:24100
            peers:
              - 6868686868686868686868686868686868686868@quickstart-val-3-0.quickstart-p2p.chain.svc.cluster.local.:24100
              - 6565656565656565656565656565656565656565@quickstart-val-0-0.quickstart-p2p.chain.svc.cluster.local.:24100
              - 6666666666666666666666666666666666666666@quickstart-val-1-0.quickstart-p2p.chain.svc.cluster.local.:24100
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
        timecoin.dev/template: 38887c474427702578a5121d60b61f6bfbd4ec52393307bb69d7f1adc2f8f946
    spec:
      serviceAccountName: quickstart-node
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
              timecoin.dev/network: quickstart
              timecoin.dev/role: Validator
      containers:
        - name: timed
          image: timecoin/timed:0.1.0
          imagePullPolicy: IfNotPresent
          args:
            - run
            - --config
            - /etc/timecoin/config.yaml
          env:
            - name: NODE_OPTIONS
              value: --max-old-space-size=716
          ports:
            - name: p2p
              containerPort: 24100
            - name: rpc
              containerPort: 24101
            - name: ops
              containerPort: 24103
          resources:
            requests:
              cpu: 50m
              memory: 96Mi
            limits:
              cpu: "1"
              memory: 1Gi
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
                  name: quickstart-genesis
                  items:
                    - key: genesis.json
                      path: genesis.json
              - secret:
                  name: quickstart-val-2-keys
                  items:
                    - key: validator.json
                      path: keys/validator.json
                    - key: node.json
                      path: keys/node.json
        - name: data
          persistentVolumeClaim:
            claimName: quickstart-val-2-data
---
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinNode
metadata:
  name: quickstart-val-3
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: quickstart
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: quickstart
    app.kubernetes.io/component: validator
    timecoin.dev/member: val-3
    timecoin.dev/role: Validator
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: quickstart
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: e1328876df826caa47b10acb5bd4914742648414ee605e102e8060d6c7defd9a
spec:
  networkRef:
    name: quickstart
  member: val-3
  role: Validator
---
apiVersion: v1
kind: Secret
metadata:
  name: quickstart-val-3-keys
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: quickstart
    app.kubernetes.io/component: validator
    timecoin.dev/member: val-3
    timecoin.dev/role: Validator
    timecoin.dev/public-key: "0404040404040404040404040404040404040404"
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: quickstart
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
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
  name: quickstart-val-3-data
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: quickstart
    app.kubernetes.io/component: validator
    timecoin.dev/member: val-3
    timecoin.dev/role: Validator
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: quickstart
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
    timecoin.dev/intent: 1a2e44ab28caedbcfcfe218b41d482495af0e14b7ddbf00148a42ad283fbdbef
spec:
  accessModes:
    - ReadWriteOnce
  resources:
    requests:
      storage: 1Gi
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: quickstart-val-3
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: quickstart
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: quickstart
    app.kubernetes.io/component: validator
    timecoin.dev/member: val-3
    timecoin.dev/role: Validator
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: quickstart
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: 3d9bec5c89c06fb6cac7bb2880b8222b169bc6a8769d424487d415fde7d8afb0
spec:
  replicas: 1
  serviceName: quickstart-p2p
  podManagementPolicy: Parallel
  revisionHistoryLimit: 1
  updateStrategy:
    type: OnDelete
  selector:
    matchLabels:
      timecoin.dev/network: quickstart
      timecoin.dev/member: val-3
  template:
    metadata:
      labels:
        app.kubernetes.io/name: timecoin-node
        app.kubernetes.io/instance: quickstart
        app.kubernetes.io/part-of: timecoin
        app.kubernetes.io/managed-by: timecoin-operator
        timecoin.dev/network: quickstart
        app.kubernetes.io/component: validator
        timecoin.dev/member: val-3
        timecoin.dev/role: Validator
        timecoin.dev/public-key: "0404040404040404040404040404040404040404"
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
            advertise: quickstart-val-3-0.quickstart-p2p.chain.svc.cluster.local.:24100
            peers:
              - 6565656565656565656565656565656565656565@quickstart-val-0-0.quickstart-p2p.chain.svc.cluster.local.:24100
              - 6666666666666666666666666666666666666666@quickstart-val-1-0.quickstart-p2p.chain.svc.cluster.local.:24100
              - 6767676767676767676767676767676767676767@quickstart-val-2-0.quickstart-p2p.chain.svc.cluster.local.:24100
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
        timecoin.dev/template: 84ed1b8988b0bd75cb5fe9d11993d9c5d884b0e09ed1de8a64c7904bbcd5fb23
    spec:
      serviceAccountName: quickstart-node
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
              timecoin.dev/network: quickstart
              timecoin.dev/role: Validator
      containers:
        - name: timed
          image: timecoin/timed:0.1.0
          imagePullPolicy: IfNotPresent
          args:
            - run
            - --config
            - /etc/timecoin/config.yaml
          env:
            - name: NODE_OPTIONS
              value: --max-old-space-size=716
          ports:
            - name: p2p
              containerPort: 24100
            - name: rpc
              containerPort: 24101
            - name: ops
              containerPort: 24103
          resources:
            requests:
              cpu: 50m
              memory: 96Mi
            limits:
              cpu: "1"
              memory: 1Gi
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
                  name: quickstart-genesis
                  items:
                    - key: genesis.json
                      path: genesis.json
              - secret:
                  name: quickstart-val-3-keys
                  items:
                    - key: validator.json
                      path: keys/validator.json
                    - key: node.json
                      path: keys/node.json
        - name: data
          persistentVolumeClaim:
            claimName: quickstart-val-3-data
