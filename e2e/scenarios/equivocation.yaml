# The tolerated number of leaders each propose two different blocks. The chain must not fork, and they must be ejected.
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinChaos
metadata: { name: equivocation }
spec:
  baseline: 5s
  load: { ratePerSecond: 20 }
  steps:
    - name: two-blocks
      for: 20s
      faults:
        - target: { size: MaxTolerated }
          byzantine: { behaviour: Equivocate }
