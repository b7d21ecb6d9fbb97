# The network is split into two parts, neither of which has a quorum. Both must halt. After healing, they continue as
# one chain.
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinChaos
metadata: { name: split }
spec:
  allowQuorumLoss: true
  baseline: 5s
  load: { ratePerSecond: 20, conflictingPermille: 100 }
  steps:
    - name: split
      for: 20s
      faults:
        - target: { powerPercent: 50 }
          partition: { from: Rest }
  recovery: { within: 60s }
