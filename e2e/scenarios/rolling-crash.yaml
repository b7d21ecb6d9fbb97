# The tolerated number of members are killed at once, different ones each time. The next round starts only when all are
# back.
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinChaos
metadata: { name: rolling-crash }
spec:
  baseline: 5s
  load: { ratePerSecond: 20 }
  steps:
    - name: crash
      for: 5s
      repeat: 5
      faults:
        - target: { size: MaxTolerated }
          process: { action: Kill }
