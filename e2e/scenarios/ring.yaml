# Each member keeps only its two neighbours. They must pass on what the others say.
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
