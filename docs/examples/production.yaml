# A production network: seven validators on seven workers, and two archives that serve RPC behind an Ingress.
# Two validators may fail, or one while another is upgraded.
# It follows docs/start/production-checklist.md. Give it its own namespace. Every field is in docs/reference/crd.md.
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinNetwork
metadata:
  name: production
spec:
  # Change: your node image. The digest, sha256:…, decides what runs.
  image:
    repository: registry.example/timecoin/timed
    tag: 0.4.0
    digest: IMAGE_DIGEST
  # Add this once the chain exists, so that this manifest can never begin a second chain.
  # expectedGenesisHash: …
  # Nothing in `chain` can change once the genesis exists.
  chain:
    # Change: the name of your chain.
    id: production-1
    profile: Mainnet
    genesis:
      create:
        blockInterval: 1s
        allocations:
          # Change: a TIME1 address whose key you hold, and the initial supply.
          - address: WALLET_ADDRESS
            amount: "1000000"
            # With several coins, a wallet can make payments in parallel.
            coins: 20
  validators:
    replicas: 7
    # Keys and, below, data survive the deletion of the network.
    keys:
      deletionPolicy: Retain
  fullNodes:
    # They keep every block. The validators prune only while one of them keeps up.
    - name: archive
      replicas: 2
      archive: true
      template:
        storage:
          size: 100Gi
          grow: { max: 1200Gi }
  disruption:
    # An evicted validator waits for its worker. For workers with local disks that you discard, use Replace.
    onDrain: Wait
  upgrade:
    # Three validators get a new image first, so every quorum includes one. If one fails or finality degrades, they
    # return to the old image.
    canary: 3
    observe: 2m
    onDegraded: Rollback
  template:
    scheduling:
      topologySpread:
        - topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
        # The chain survives the loss of a zone that has at most two validators, which takes four zones.
        - topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
    resources:
      # No CPU limit: a throttled validator votes late.
      requests: { cpu: 1, memory: 1Gi }
      limits: { memory: 1Gi }
    storage:
      # Change: a StorageClass with fast fsync and allowVolumeExpansion. The class is permanent; the size can grow.
      className: fast
      # These sizes and the archive's last for five years of 10 payments a second, and 5 million unspent outputs.
      size: 30Gi
      grow: { max: 100Gi }
      # 30 days.
      retainBlocks: 2592000
      deletionPolicy: Retain
  # A snapshot of the state each night, and the new blocks every 5 s. Exclude the validators' volumes from other backup tools.
  backup:
    schedule: "0 2 * * *"
    # You can restore to any time of the last 30 days. The blocks themselves are never deleted.
    keepFor: 30d
    keys:
      # Change: the public recipient of your age identity. The chain starts once its keys are in the bucket.
      recipients: [AGE_RECIPIENT]
    # Change: your bucket, and a Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
    # The Secret needs the label grant.timecoin.dev/production=true.
    bucket:
      endpoint: https://s3.example.org
      name: timecoin-backups
      secretRef: { name: production-bucket }
  expose:
    rpc:
      # Only an archive can prove the value of a coin of any age, and show every old payment. For more clients, add replicas.
      servedBy: Groups
      groups: [archive]
      # Change: your host, IngressClass and certificate.
      # For a Gateway, use httpRoute instead (docs/guides/kubernetes/public-rpc.md).
      ingress:
        host: rpc.example.org
        className: traefik
        tlsSecretName: rpc-example-org
        # Change: RPC has no authentication, so limit its rate. This names a Traefik Middleware with `rateLimit`.
        annotations:
          traefik.ingress.kubernetes.io/router.middlewares: traefik-rate-limit@kubernetescrd
      # Change: the namespace of your Ingress controller.
      from:
        - namespaceSelector:
            matchLabels: { kubernetes.io/metadata.name: traefik }
      # Change: the range of your pods' addresses, so that the limits count each client and not the controller.
      trustedProxies: [10.244.0.0/16]
