apiVersion: v1
kind: ServiceAccount
metadata:
  name: demo-node
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: demo
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: demo
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: demo
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: d2efe3515a8cbeb324c8d07b5917648ddda7e65b109d5e7ba9a2ca47b2f89146
automountServiceAccountToken: false
---
apiVersion: v1
kind: Service
metadata:
  name: demo-p2p
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: demo
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: demo
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: demo
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: 1da0025db11850d2b17c8244a657e5a7e0ac1b827319199834477815fcb9ebfc
spec:
  selector:
    timecoin.dev/network: demo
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
  name: demo-rpc
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: demo
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: demo
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: demo
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: cffe51271e219bd80bc164829d9aefb131e5561beff4907e8d8e4c8a48055c69
spec:
  selector:
    timecoin.dev/network: demo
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
  name: demo-node
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: demo
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: demo
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: demo
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: fb3ad8398daa72e68fb53f13a5333ea4fe2168a04e36923490f59c9bc3dc5274
spec:
  podSelector:
    matchLabels:
      timecoin.dev/network: demo
  policyTypes:
    - Ingress
    - Egress
  egress:
    - to:
        - podSelector:
            matchLabels:
              timecoin.dev/network: demo
      ports:
        - protocol: TCP
          port: 24100
    - to:
        - podSelector:
            matchLabels:
              timecoin.dev/signer-of: demo
      ports:
        - protocol: TCP
          port: 24006
    - ports:
        - protocol: UDP
          port: 53
        - protocol: TCP
          port: 53
    - to:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: openshift-dns
      ports:
        - protocol: UDP
          port: 5353
        - protocol: TCP
          port: 5353
  ingress:
    - from:
        - podSelector:
            matchLabels:
              timecoin.dev/network: demo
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
  name: demo-validators
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: demo
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: demo
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: demo
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: 664349a273f56c2895bfa1048c6d6379ad0172b8cc5b5591d2dfe3fb7c023225
spec:
  minAvailable: 1
  selector:
    matchLabels:
      timecoin.dev/network: demo
      timecoin.dev/role: Validator
  unhealthyPodEvictionPolicy: AlwaysAllow
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: demo-genesis
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: demo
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
  name: demo-val-0
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: demo
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: demo
    app.kubernetes.io/component: validator
    timecoin.dev/member: val-0
    timecoin.dev/role: Validator
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: demo
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: d52f7998a494bf8c5981cbf11d6081e75f27837bf73d8e529d065e50a24e8943
spec:
  networkRef:
    name: demo
  member: val-0
  role: Validator
---
apiVersion: v1
kind: Secret
metadata:
  name: demo-val-0-keys
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: demo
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
  name: demo-val-0-data
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: demo
    app.kubernetes.io/component: validator
    timecoin.dev/member: val-0
    timecoin.dev/role: Validator
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
    timecoin.dev/intent: 8914d6b4201abe9d36088bb0d1d3b9b8d239aa5f0c803c052bd8e8a791dad371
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
  name: demo-val-0
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-node
    app.kubernetes.io/instance: demo
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: demo
    app.kubernetes.io/component: validator
    timecoin.dev/member: val-0
    timecoin.dev/role: Validator
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: demo
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: ef29cee52e755637c7cc7590ec1204c0994f20534ecd78122fcd91a51af784f3
spec:
  replicas: 1
  serviceName: demo-p2p
  podManagementPolicy: Parallel
  revisionHistoryLimit: 1
  updateStrategy:
    type: OnDelete
  selector:
    matchLabels:
      timecoin.dev/network: demo
      timecoin.dev/member: val-0
  template:
    metadata:
      labels:
        app.kubernetes.io/name: timecoin-node
        app.kubernetes.io/instance: demo
        app.kubernetes.io/part-of: timecoin
        app.kubernetes.io/managed-by: timecoin-operator
        timecoin.dev/network: demo
        app.kubernetes.io/component: validator
        timecoin.dev/member: val-0
        timecoin.dev/role: Validator
        timecoin.dev/public-key: "0101010101010101010101010101010101010101"
      annotations:
        timecoin.dev/signer: aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa@demo-val-0-signer.chain.svc.cluster.local.:24006
        timecoin.dev/signer-template: a89a9c36b1f9a1c9139f31cbba6b4b25583797f7f304072a66516803609bfb6e
        timecoin.dev/key-reference: |
          {"type":"timecoin/key-reference/1","publicKey":"0101010101010101010101010101010101010101010101010101010101010101","signer":"aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa@demo-val-0-signer.chain.svc.cluster.local.:24006"}
        timecoin.dev/config: |
          profile: Devnet
          dataDir: /var/lib/timecoin
          genesisFile: /etc/timecoin/genesis.json
          keys:
            validatorKeyFile: /etc/timecoin/keys/validator.json
            nodeKeyFile: /etc/timecoin/keys/node.json
          p2p:
            host: 0.0.0.0
            advertise: demo-val-0-0.demo-p2p.chain.svc.cluster.local.:24100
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
        timecoin.dev/template: bebfad5a8e007cf1cbdd70df2868a77fdf55472cd93f253b818c97213f341b59
    spec:
      serviceAccountName: demo-node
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
              timecoin.dev/network: demo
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
                  name: demo-genesis
                  items:
                    - key: genesis.json
                      path: genesis.json
              - secret:
                  name: demo-val-0-keys
                  items:
                    - key: node.json
                      path: keys/node.json
              - downwardAPI:
                  items:
                    - path: keys/validator.json
                      fieldRef:
                        fieldPath: metadata.annotations['timecoin.dev/key-reference']
              - secret:
                  name: demo-val-0-keys
                  optional: true
                  items:
                    - key: vault.json
                      path: keys/vault.json
        - name: data
          persistentVolumeClaim:
            claimName: demo-val-0-data
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: demo-val-0-signer
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-signer
    app.kubernetes.io/instance: demo
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: demo
    app.kubernetes.io/component: signer
    timecoin.dev/signer-of: demo
    timecoin.dev/member: val-0-signer
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: demo
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: e554085f5243bbb89c3b45f514d5f167d4947538e42be53eaed1e889bc523ba1
spec:
  podSelector:
    matchLabels:
      timecoin.dev/signer-of: demo
      timecoin.dev/member: val-0-signer
  ingress:
    - from:
        - podSelector:
            matchLabels:
              timecoin.dev/network: demo
              timecoin.dev/member: val-0
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: timecoin-system
          podSelector:
            matchLabels:
              app.kubernetes.io/name: timecoin-operator
      ports:
        - protocol: TCP
          port: 24006
  policyTypes:
    - Ingress
    - Egress
  egress:
    - ports:
        - protocol: UDP
          port: 53
        - protocol: TCP
          port: 53
    - to:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: openshift-dns
      ports:
        - protocol: UDP
          port: 5353
        - protocol: TCP
          port: 5353
    - ports:
        - protocol: TCP
          port: 443
        - protocol: TCP
          port: 8200
---
apiVersion: v1
kind: Service
metadata:
  name: demo-val-0-signer
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-signer
    app.kubernetes.io/instance: demo
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: demo
    app.kubernetes.io/component: signer
    timecoin.dev/signer-of: demo
    timecoin.dev/member: val-0-signer
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: demo
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: aa67723995a061259cf160fbf0ecd2a7cffc42702a3e696f1ba36af61c08203f
spec:
  type: ClusterIP
  publishNotReadyAddresses: true
  selector:
    timecoin.dev/signer-of: demo
    timecoin.dev/member: val-0-signer
  ports:
    - name: signer
      port: 24006
      targetPort: signer
      protocol: TCP
      appProtocol: tcp
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: demo-val-0-signer
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-signer
    app.kubernetes.io/instance: demo
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: demo
    app.kubernetes.io/component: signer
    timecoin.dev/signer-of: demo
    timecoin.dev/member: val-0-signer
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: demo
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: feac246a818058454a956aa4c7b9e54fb45ce401f951abe0ec5bb6a038f4339a
automountServiceAccountToken: false
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: demo-val-0-signer
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-signer
    app.kubernetes.io/instance: demo
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: demo
    app.kubernetes.io/component: signer
    timecoin.dev/signer-of: demo
    timecoin.dev/member: val-0-signer
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: demo
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: 8804745ae8a28ead2b6a76556d15114ff44d338b2fe7046e8b810a0aa4412bd8
spec:
  accessModes:
    - ReadWriteOnce
  resources:
    requests:
      storage: 64Mi
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: demo-val-0-signer
  namespace: chain
  labels:
    app.kubernetes.io/name: timecoin-signer
    app.kubernetes.io/instance: demo
    app.kubernetes.io/part-of: timecoin
    app.kubernetes.io/managed-by: timecoin-operator
    timecoin.dev/network: demo
    app.kubernetes.io/component: signer
    timecoin.dev/signer-of: demo
    timecoin.dev/member: val-0-signer
  ownerReferences:
    - apiVersion: timecoin.dev/v1alpha1
      kind: TimeCoinNetwork
      name: demo
      uid: 00000000-0000-4000-8000-000000000001
      controller: true
      blockOwnerDeletion: true
  annotations:
    timecoin.dev/intent: ba5630d810da07db1b2bbd4cb04d7c5a8f41cea3b9ed69f46c53b91c7c53970c
spec:
  replicas: 1
  serviceName: demo-val-0-signer
  podManagementPolicy: Parallel
  revisionHistoryLimit: 1
  updateStrategy:
    type: OnDelete
  selector:
    matchLabels:
      timecoin.dev/signer-of: demo
      timecoin.dev/member: val-0-signer
  template:
    metadata:
      labels:
        app.kubernetes.io/name: timecoin-signer
        app.kubernetes.io/instance: demo
        app.kubernetes.io/part-of: timecoin
        app.kubernetes.io/managed-by: timecoin-operator
        app.kubernetes.io/component: signer
        timecoin.dev/signer-of: demo
        timecoin.dev/member: val-0-signer
      annotations:
        timecoin.dev/signer-id: aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
        timecoin.dev/template: a89a9c36b1f9a1c9139f31cbba6b4b25583797f7f304072a66516803609bfb6e
    spec:
      serviceAccountName: demo-val-0-signer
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
              timecoin.dev/signer-of: demo
      affinity:
        podAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    timecoin.dev/network: demo
                    timecoin.dev/member: val-0
      containers:
        - name: timed
          image: registry.example/timed:1.4.0
          imagePullPolicy: IfNotPresent
          args:
            - signer
            - --data-dir=/var/lib/timecoin
            - --node=6565656565656565656565656565656565656565
            - --admin=bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb
            - --host=0.0.0.0
            - --ops-port=24007
            - --vault-address=https://vault.example
            - --vault-key=east.chain.demo-val-0-signer.6565656565656565
            - --vault-mount=keys
            - --vault-namespace=team-a
            - --vault-role=timecoin
            - --vault-auth-mount=clusters/east
            - --identity=/etc/timecoin/identity.json
            - --key=/etc/timecoin/keys/validator.json
            - --vault-jwt-file=/etc/timecoin/vault-jwt
            - --vault-ca-file=/etc/timecoin/vault-ca.crt
          env:
            - name: NODE_OPTIONS
              value: --max-old-space-size=128
          ports:
            - name: signer
              containerPort: 24006
            - name: probes
              containerPort: 24007
          resources:
            requests:
              cpu: 20m
              memory: 64Mi
            limits:
              memory: 256Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
          terminationMessagePolicy: FallbackToLogsOnError
          startupProbe:
            httpGet:
              path: /healthz
              port: probes
            periodSeconds: 1
            timeoutSeconds: 10
            failureThreshold: 600
          livenessProbe:
            httpGet:
              path: /healthz
              port: probes
            periodSeconds: 30
            timeoutSeconds: 300
            failureThreshold: 2
          readinessProbe:
            httpGet:
              path: /healthz
              port: probes
            periodSeconds: 3
            timeoutSeconds: 10
            failureThreshold: 3
          volumeMounts:
            - name: etc
              mountPath: /etc/timecoin
              readOnly: true
            - name: state
              mountPath: /var/lib/timecoin
      volumes:
        - name: etc
          projected:
            defaultMode: 288
            sources:
              - secret:
                  name: demo-val-0-signer
                  items:
                    - key: identity.json
                      path: identity.json
              - secret:
                  name: demo-val-0-keys
                  items:
                    - key: validator.json
                      path: keys/validator.json
              - serviceAccountToken:
                  path: vault-jwt
                  audience: vault
                  expirationSeconds: 3600
              - configMap:
                  name: vault-ca
                  items:
                    - key: ca.crt
                      path: vault-ca.crt
        - name: state
          persistentVolumeClaim:
            claimName: demo-val-0-signer
