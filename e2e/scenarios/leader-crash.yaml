# The leader is killed just when it is to propose, three times. One of four may fail: blocks go on, and no payment is
# lost. After each time the member comes back and signs again.
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinChaos
metadata: { name: leader-crash }
spec:
  baseline: 5s
  load: { ratePerSecond: 20, conflictingPermille: 20, invalidPermille: 20 }
  steps:
    - name: crash
      for: 10s
      repeat: 3
      faults:
        - target: { leader: Current }
          process: { action: Kill }
  slo: { blockIntervalP99: 10s, finalityP99: 10s, noProgress: 15s, viewChange: 5s }
