# All members are killed at once, as by a power cut. No final block may be lost.
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinChaos
metadata: { name: all-crash }
spec:
  allowQuorumLoss: true
  baseline: 5s
  load: { ratePerSecond: 20 }
  steps:
    - name: power-cut
      for: 3s
      faults:
        - target: { all: true }
          process: { action: Kill }
  recovery: { within: 60s }
