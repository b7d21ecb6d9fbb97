# Fifty validators and fifty full nodes, which follow the chain and serve RPC. `npm run stress -- --full-nodes 50`
# starts it and measures it; with your own image and cluster `kubectl apply` does as well.
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinNetwork
metadata:
  name: stress
spec:
  image: { repository: timecoin/timed, tag: 0.4.0 }
  chain:
    id: stress-100
    # With this profile, the timeouts allow for validators that share two cores.
    profile: Devnet
    genesis:
      create: { blockInterval: 2s, emptyBlockInterval: 2s }
  validators:
    replicas: 50
  fullNodes:
    - { name: follow, replicas: 50 }
  # This level logs blocks, failed rounds and links, which explain a long gap. The level warn takes less CPU time.
  logLevel: info
  template:
    resources:
      # This CPU request fits any cluster. `npm run stress` raises it to a share of the free cores, up to 40m,
      # because a busy machine divides its time by the requests.
      requests: { cpu: 5m, memory: 96Mi }
      limits: { memory: 384Mi }
    storage: { size: 1Gi, deletionPolicy: Delete }
