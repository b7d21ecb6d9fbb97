# The smallest network that tolerates a fault, for a developer's cluster. `npm start` puts this build's
# image and one allocation to a key of its own in; nothing else is changed.
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinNetwork
metadata:
  name: quickstart
spec:
  image: { repository: timecoin/timed, tag: 0.4.0 }
  upgrade: { observe: 5s }
  chain:
    id: quickstart-1
    profile: Devnet
    genesis:
      create:
        emptyBlockInterval: 1s
        # Experiments may run on it (docs/guides/testing/tutorial.md).
        faultInjection: true
        # No well-known key: `npm start` generates the faucet's and adds its address here.
        allocations: []
  validators:
    replicas: 4
  template:
    resources:
      requests: { cpu: 50m, memory: 96Mi }
    storage: { size: 1Gi }
