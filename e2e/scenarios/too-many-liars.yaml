# One more member than the network tolerates votes twice. The chain may halt, and must not fork. The Byzantine
# validators must be ejected permanently, which leaves two of four. These must continue.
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
