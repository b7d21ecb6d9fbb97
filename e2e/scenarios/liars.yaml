# The tolerated number of members sign nothing, and then as many vote for two blocks at once. The chain must continue,
# the evidence must be committed, and no honest validator may be convicted.
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinChaos
metadata: { name: liars }
spec:
  baseline: 5s
  load: { ratePerSecond: 20, conflictingPermille: 100 }
  steps:
    - name: silent
      for: 15s
      faults:
        - target: { size: MaxTolerated }
          byzantine: { behaviour: Silent }
    - name: two-faced
      for: 15s
      faults:
        - target: { size: MaxTolerated }
          byzantine: { behaviour: DoubleVote }
