# The leader is killed just before it proposes, three times. One of four may fail, so the chain continues and no payment
# is lost. Each time the member restarts and signs again.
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
