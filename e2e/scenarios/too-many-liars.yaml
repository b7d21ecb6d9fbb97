# One member more than the network tolerates votes twice. The chain may stand still, and must not fork. The liars must
# be ejected, for good: of four validators two are left. These must go on.
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinChaos
metadata: { name: too-many-liars }
spec:
  allowQuorumLoss: true
  baseline: 5s
  load: { ratePerSecond: 20 }
  steps:
    - name: two-faced
      for: 15s
      faults:
        - target: { size: MinBreaking }
          byzantine: { behaviour: DoubleVote }
