# Each member keeps only the links to its two neighbours, so members must forward each other's messages.
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinChaos
metadata: { name: ring }
spec:
  baseline: 5s
  load: { ratePerSecond: 20 }
  steps:
    - name: ring
      for: 20s
      faults:
        - target: { all: true }
          partition: { from: AllButNeighbours }
