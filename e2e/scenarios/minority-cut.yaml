# The tolerated number of members are partitioned from the rest. The rest continue, and the minority catches up
# afterwards.
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinChaos
metadata: { name: minority-cut }
spec:
  baseline: 5s
  load: { ratePerSecond: 20 }
  steps:
    - name: cut
      for: 20s
      faults:
        - target: { size: MaxTolerated }
          partition: { from: Rest }
