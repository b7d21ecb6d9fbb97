kind: Pod
name: demo-state-00000000
labels:
  app.kubernetes.io/name: timecoin-backup
  app.kubernetes.io/instance: demo
  app.kubernetes.io/part-of: timecoin
  app.kubernetes.io/managed-by: timecoin-operator
  timecoin.dev/bucket-of: demo
  velero.io/exclude-from-backup: "true"
spec:
  serviceAccountName: readers
  automountServiceAccountToken: false
  enableServiceLinks: false
  terminationGracePeriodSeconds: 0
  securityContext:
    runAsNonRoot: true
    runAsUser: 1000
    runAsGroup: 1000
    fsGroup: 1000
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile:
      type: RuntimeDefault
  restartPolicy: Never
  initContainers:
    - image: registry.example/timed:1.4.0
      imagePullPolicy: IfNotPresent
      resources:
        requests:
          cpu: 10m
          memory: 96Mi
        limits:
          memory: 512Mi
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities:
          drop:
            - ALL
      terminationMessagePolicy: FallbackToLogsOnError
      name: read
      args:
        - state
        - create
        - --out=/work/state
        - --json
        - --bucket=s3://chains
        - --endpoint=https://s3.example
        - --credentials-dir=/etc/bucket
        - --sts-endpoint=https://sts.example:8443
        - --role-arn=arn:aws:iam::111122223333:role/readers
        - --web-identity-token-file=/etc/bucket/web-identity-token
        - --genesis-hash=0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a
        - --report-file=/dev/termination-log
        - --id=20270301T100500Z-000000000070-00000000000000000001-production
        - --until-height=70
        - --last-hash=bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb70
      volumeMounts:
        - name: work
          mountPath: /work
        - name: bucket
          mountPath: /etc/bucket
          readOnly: true
  containers:
    - name: timed
      image: registry.example/timed:1.4.0
      imagePullPolicy: IfNotPresent
      resources:
        requests:
          cpu: 10m
          memory: 96Mi
        limits:
          memory: 512Mi
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities:
          drop:
            - ALL
      terminationMessagePolicy: FallbackToLogsOnError
      args:
        - state
        - send
        - --state=/work/state
        - --wait=86400
        - --to=http://demo-val-0-0.demo-p2p.chain.svc.cluster.local.:24103
        - --to=http://demo-val-1-0.demo-p2p.chain.svc.cluster.local.:24103
        - --to=http://demo-val-2-0.demo-p2p.chain.svc.cluster.local.:24103
        - --to=http://demo-val-3-0.demo-p2p.chain.svc.cluster.local.:24103
      volumeMounts:
        - name: work
          mountPath: /work
  volumes:
    - name: work
      emptyDir: {}
    - name: bucket
      projected:
        defaultMode: 288
        sources:
          - serviceAccountToken:
              path: web-identity-token
              audience: sts.amazonaws.com
              expirationSeconds: 3600
---
kind: NetworkPolicy
name: demo-bucket
labels:
  app.kubernetes.io/name: timecoin-node
  app.kubernetes.io/instance: demo
  app.kubernetes.io/part-of: timecoin
  app.kubernetes.io/managed-by: timecoin-operator
  timecoin.dev/network: demo
spec:
  podSelector:
    matchLabels:
      timecoin.dev/bucket-of: demo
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
          port: 24103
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
    - ports:
        - protocol: TCP
          port: 8443
---
kind: NetworkPolicy
name: demo-node
labels:
  app.kubernetes.io/name: timecoin-node
  app.kubernetes.io/instance: demo
  app.kubernetes.io/part-of: timecoin
  app.kubernetes.io/managed-by: timecoin-operator
  timecoin.dev/network: demo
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
    - from:
        - podSelector:
            matchLabels:
              timecoin.dev/runs-on: demo
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: timecoin-system
          podSelector:
            matchLabels:
              app.kubernetes.io/name: timecoin-operator
      ports:
        - protocol: TCP
          port: 24103
        - protocol: TCP
          port: 24104
    - from:
        - podSelector:
            matchLabels:
              timecoin.dev/bucket-of: demo
      ports:
        - protocol: TCP
          port: 24103
